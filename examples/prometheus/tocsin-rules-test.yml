# Tests that each alert of tocsin-rules.yml fires in the situation that it describes, and in no other.
# Run them with: promtool test rules tocsin-rules-test.yml
rule_files: [tocsin-rules.yml]
evaluation_interval: 1m

tests:
  - name: all is well
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="b"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="c"}', values: '1x30'}
      - {series: 'tocsin_members{job="tocsin", instance="a"}', values: '3x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="no-leader"}', values: '0x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="removed"}', values: '0x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="etcd-unreachable"}', values: '0x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="etcd-other-cluster"}', values: '0x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="refused-sender"}', values: '0x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="secret-file"}', values: '0x30'}
      - {series: 'tocsin_ready{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="a", role="leader"}', values: '1x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="b", role="leader"}', values: '0x30'}
      - {series: 'tocsin_config_last_reload_successful{job="tocsin", instance="a"}', values: '1x30'}
      - series: 'tocsin_delivery_failing_seconds{job="tocsin", instance="a", receiver="team", integration="webhook", index="0"}'
        values: '0x30'
      - series: 'tocsin_delivery_owed_seconds{job="tocsin", instance="a", receiver="team", integration="webhook", index="0"}'
        values: '0 2 0x28'
      - {series: 'tocsin_notifications_total{job="tocsin", instance="a", integration="webhook", outcome="rejected"}', values: '4x30'}
      - {series: 'tocsin_notifications_total{job="tocsin", instance="a", integration="webhook", outcome="delivered"}', values: '4+1x30'}
      - {series: 'tocsin_notifications_unreadable_total{job="tocsin", instance="a", integration="webhook"}', values: '0x30'}
      - {series: 'tocsin_observations_dropped_total{job="tocsin", instance="a", reason="late"}', values: '0+5x30'}
      - {series: 'tocsin_observations_dropped_total{job="tocsin", instance="a", reason="queue-full"}', values: '0x30'}
      - {series: 'tocsin_group_tick_overdue_seconds{job="tocsin", instance="a"}', values: '0 3 0x28'}
      - {series: 'tocsin_integrations_unsupported{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_refusing_all_input{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_member_heap_used_ratio{job="tocsin", instance="a", member="a"}', values: '0.6x30'}
      - {series: 'tocsin_notification_alerts_omitted_total{job="tocsin", instance="a", limit="group-size"}', values: '5x30'}
      - {series: 'tocsin_state_refused_total{job="tocsin", instance="a", limit="max_alerts"}', values: '5x30'}
      - {series: 'tocsin_alerts{job="tocsin", instance="a", state="deferred"}', values: '0x30'}
      - {series: 'prometheus_notifications_errors_total{job="prometheus", instance="p", alertmanager="a"}', values: '7x30'}
      - {series: 'prometheus_notifications_dropped_total{job="prometheus", instance="p"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TocsinWatchdog"}', value: 1}]

  - name: no member answers
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="TocsinGone"}', value: 1}]

  - name: a slow receiver, whose waiting notifications are replaced at each group_interval
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - series: 'tocsin_delivery_owed_seconds{job="tocsin", instance="a", receiver="slow", integration="webhook", index="0"}'
        values: '0+60x4 0+60x4 0+60x4'
      - series: 'tocsin_delivery_owed_seconds{job="tocsin", instance="a", receiver="catches-up", integration="webhook", index="0"}'
        values: '0 60 0 0 0 0 60 0 0 0 0 60 0'
    promql_expr_test:
      - expr: count by (receiver) (ALERTS{alertstate="firing", alertname="TocsinNotificationsLate"})
        eval_time: 11m
        exp_samples: [{labels: '{receiver="slow"}', value: 1}]

  - name: a leader that decides nothing, and a follower that lags
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="a", role="leader"}', values: '1x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="b", role="leader"}', values: '0x30'}
      - {series: 'tocsin_group_tick_overdue_seconds{job="tocsin", instance="a"}', values: '0+60x30'}
      - {series: 'tocsin_group_tick_overdue_seconds{job="tocsin", instance="b"}', values: '0+60x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="TocsinDecidesNothing", instance="a"}', value: 1}]

  - name: one member refuses all input, and another only new series
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_member_heap_used_ratio{job="tocsin", instance="a", member="a"}', values: '0.86x30'}
      - {series: 'tocsin_member_heap_used_ratio{job="tocsin", instance="b", member="a"}', values: '0.86x30'}
      - {series: 'tocsin_refusing_all_input{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_refusing_all_input{job="tocsin", instance="b"}', values: '0x30'}
      - {series: 'tocsin_state_refused_total{job="tocsin", instance="a", limit="memory"}', values: '0+9x30'}
      - {series: 'tocsin_state_refused_total{job="tocsin", instance="b", limit="memory"}', values: '0+9x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="TocsinRefusesAllInput", instance="a"}', value: 1}
          - {labels: '{alertname="TocsinStateFull", instance="b"}', value: 1}
          - {labels: '{alertname="TocsinHeapFilling"}', value: 1}

  - name: one member has merged into the cluster of another that was recovered
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x90'}
      - {series: 'tocsin_cluster_last_merge_timestamp_seconds{job="tocsin", instance="a"}', values: '0 60x89'}
      - {series: 'tocsin_cluster_last_merge_timestamp_seconds{job="tocsin", instance="b"}', values: '0x90'}
      - {series: 'tocsin_cluster_last_recovery_timestamp_seconds{job="tocsin", instance="a"}', values: '0x90'}
      - {series: 'tocsin_cluster_last_recovery_timestamp_seconds{job="tocsin", instance="b"}', values: '0 60x89'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="TocsinClusterMerged", instance="a"}', value: 1}
          - {labels: '{alertname="TocsinClusterRecovered", instance="b"}', value: 1}
      - expr: ALERTS{alertstate="firing", severity!="none"}
        eval_time: 70m
        exp_samples: []

  - name: a check, a monitor and rules that stay blind, and others that are so only at first
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_check_unmatched{job="tocsin", instance="a", check="Typo"}', values: '1x30'}
      - {series: 'tocsin_check_unmatched{job="tocsin", instance="b", check="Typo"}', values: '1x30'}
      - {series: 'tocsin_check_unmatched{job="tocsin", instance="a", check="New"}', values: '_x14 1x15'}
      - {series: 'tocsin_check_unknown{job="tocsin", instance="a", check="Stopped"}', values: '1x30'}
      - {series: 'tocsin_check_unknown{job="tocsin", instance="a", check="Edited"}', values: '_x14 1x15'}
      - {series: 'tocsin_monitor_failing{job="tocsin", instance="a", monitor="graphite"}', values: '1x17 stale'}
      - {series: 'tocsin_monitor_failing{job="tocsin", instance="b", monitor="graphite"}', values: '_x18 1x12'}
      - {series: 'tocsin_monitor_failing{job="tocsin", instance="b", monitor="site"}', values: '_x18 1x12'}
      - {series: 'tocsin_rules_failing{job="tocsin", instance="a"}', values: '2x30'}
      - {series: 'tocsin_alerts_reaching_nobody{job="tocsin", instance="a"}', values: '3x30'}
    promql_expr_test:
      - expr: count by (alertname, check, monitor) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TocsinCheckMatchesNothing", check="Typo"}', value: 1}
          - {labels: '{alertname="TocsinCheckHasNoValue", check="Stopped"}', value: 1}
          - {labels: '{alertname="TocsinMonitorFailing", monitor="graphite"}', value: 1}
          - {labels: '{alertname="TocsinRulesFailing"}', value: 1}
          - {labels: '{alertname="TocsinAlertsReachNobody"}', value: 1}

  - name: a member that does not answer is named
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="b"}', values: '0x30'}
      - {series: 'up{job="tocsin", instance="c"}', values: '1x30'}
      - {series: 'tocsin_members{job="tocsin", instance="a"}', values: '3x30'}
    alert_rule_test:
      - alertname: TocsinMemberMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: tocsin, severity: warning}
            exp_annotations:
              summary: Only 2 members of Tocsin answer; b is down
              description: A cluster needs a majority of its members. `tocsin status` shows each member.

  - name: a broken machine is named although its member is away
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="b"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="c"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="d"}', values: '0x30'}
      - {series: 'tocsin_members{job="tocsin", instance="a"}', values: '4 3x29'}
    alert_rule_test:
      - alertname: TocsinMemberMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: tocsin, severity: warning}
            exp_annotations:
              summary: Only 3 members of Tocsin answer; d is down
              description: A cluster needs a majority of its members. `tocsin status` shows each member.

  - name: everything that can go wrong in a cluster that answers
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'up{job="tocsin", instance="b"}', values: '0x30'}
      - {series: 'tocsin_members{job="tocsin", instance="a"}', values: '3x30'}
      - {series: 'tocsin_ready{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="a", role="leader"}', values: '0x30'}
      - {series: 'tocsin_config_last_reload_successful{job="tocsin", instance="a"}', values: '0x30'}
      - series: 'tocsin_delivery_failing_seconds{job="tocsin", instance="a", receiver="team", integration="webhook", index="0"}'
        values: '0+60x30'
      - series: 'tocsin_delivery_failing_seconds{job="tocsin", instance="a", receiver="slow", integration="webhook", index="0"}'
        values: '0x30'
      - series: 'tocsin_delivery_owed_seconds{job="tocsin", instance="a", receiver="team", integration="webhook", index="0"}'
        values: '0+60x30'
      - series: 'tocsin_delivery_owed_seconds{job="tocsin", instance="a", receiver="slow", integration="webhook", index="0"}'
        values: '0+60x30'
      - {series: 'tocsin_notifications_total{job="tocsin", instance="a", integration="webhook", outcome="rejected"}', values: '0+1x30'}
      - {series: 'tocsin_notifications_unreadable_total{job="tocsin", instance="a", integration="webhook"}', values: '0+1x30'}
      - {series: 'tocsin_observations_dropped_total{job="tocsin", instance="a", reason="queue-full"}', values: '0+9x30'}
      - {series: 'tocsin_state_refused_total{job="tocsin", instance="a", limit="max_series"}', values: '0+9x30'}
      - {series: 'tocsin_state_refused_total{job="tocsin", instance="a", limit="max_alerts"}', values: '0+9x30'}
      - {series: 'tocsin_alerts{job="tocsin", instance="a", state="deferred"}', values: '9x30'}
      - {series: 'tocsin_integrations_unsupported{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_notification_alerts_omitted_total{job="tocsin", instance="a", limit="body-bytes"}', values: '0 0 70x28'}
      - {series: 'prometheus_notifications_errors_total{job="prometheus", instance="p", alertmanager="a"}', values: '0+1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TocsinNoLeader"}', value: 1}
          - {labels: '{alertname="TocsinCannotNotify"}', value: 1}
          - {labels: '{alertname="TocsinNotificationsLate"}', value: 1}
          - {labels: '{alertname="TocsinNotificationsRejected"}', value: 1}
          - {labels: '{alertname="TocsinAnswersUnreadable"}', value: 1}
          - {labels: '{alertname="TocsinReadingsLost"}', value: 1}
          - {labels: '{alertname="PrometheusCannotReachTocsin"}', value: 1}
          - {labels: '{alertname="TocsinMemberMissing"}', value: 1}
          - {labels: '{alertname="TocsinNotReady"}', value: 1}
          - {labels: '{alertname="TocsinConfigRefused"}', value: 1}
          - {labels: '{alertname="TocsinStateFull"}', value: 1}
          - {labels: '{alertname="TocsinAlertsRefused"}', value: 1}
          - {labels: '{alertname="TocsinAlertsDeferred"}', value: 1}
          - {labels: '{alertname="TocsinIntegrationUnsupported"}', value: 1}
          - {labels: '{alertname="TocsinAlertsOmitted"}', value: 1}

  - name: the majority is lost
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="no-leader"}', values: '1x30'}
      - {series: 'tocsin_ready{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="b", role="leader"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinNoLeader"}', value: 1}]

  - name: one member is cut off
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="no-leader"}', values: '1x30'}
      - {series: 'tocsin_ready{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="b", role="leader"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinMemberCutOff"}', value: 1}]

  - name: a removed member still runs
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="removed"}', values: '1x30'}
      - {series: 'tocsin_ready{job="tocsin", instance="a"}', values: '0x30'}
      - {series: 'tocsin_raft_role{job="tocsin", instance="b", role="leader"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinMemberRemoved"}', value: 1}]

  - name: two members cannot use etcd
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="etcd-unreachable"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="b", kind="etcd-unreachable"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinEtcdUnreachable"}', value: 1}]

  - name: etcd names another cluster
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="etcd-other-cluster"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="b", kind="etcd-other-cluster"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinEtcdNamesOtherCluster"}', value: 1}]

  - name: the file of a secret is empty on two members
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="secret-file"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="b", kind="secret-file"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinSecretFileUnusable"}', value: 1}]

  - name: a member was started without --accounts
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="accounts-flag-missing"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinAccountsFlagMissing"}', value: 1}]

  - name: two members refuse a sender
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="refused-sender"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="b", kind="refused-sender"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TocsinSenderRefused"}', value: 1}]

  - name: the refused sender is this Prometheus
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_trouble{job="tocsin", instance="a", kind="refused-sender"}', values: '1x30'}
      - {series: 'prometheus_notifications_errors_total{job="prometheus", instance="p", alertmanager="a"}', values: '0+1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="PrometheusCannotReachTocsin"}', value: 1}]

  - name: one member has stopped writing backups, one writes them, and one has no --backup-dir
    interval: 5m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x340'}
      - {series: 'tocsin_backup_enabled{job="tocsin", instance="a"}', values: '1x340'}
      - {series: 'tocsin_backup_enabled{job="tocsin", instance="b"}', values: '1x340'}
      - {series: 'tocsin_backup_enabled{job="tocsin", instance="c"}', values: '0x340'}
      - {series: 'tocsin_backup_last_success_timestamp_seconds{job="tocsin", instance="a"}', values: '60x340'}
      - {series: 'tocsin_backup_last_success_timestamp_seconds{job="tocsin", instance="b"}', values: '60x288 86460x51'}
      - {series: 'tocsin_backup_last_success_timestamp_seconds{job="tocsin", instance="c"}', values: '0x340'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 25h
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 27h
        exp_samples: [{labels: '{alertname="TocsinBackupTooOld", instance="a"}', value: 1}]

  - name: the size shortens the journal
    interval: 1m
    input_series:
      - {series: 'up{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_journal_shortened{job="tocsin", instance="a"}', values: '1x30'}
      - {series: 'tocsin_journal_shortened{job="tocsin", instance="b"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity!="none"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TocsinJournalShortened"}', value: 1}]
