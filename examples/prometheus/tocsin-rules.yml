# Alerts for Prometheus on every state in which Tocsin cannot deliver, or is about to.
#
#   scrape_configs:
#     - job_name: tocsin
#       static_configs: [{targets: ['a.example.com:9093', 'b.example.com:9093', 'c.example.com:9093']}]
#   rule_files: [tocsin-rules.yml]
#
# Send these alerts by a path that does not depend on the same cluster: a second entry under
# `alerting.alertmanagers` of Prometheus, and for TocsinWatchdog a service that alerts when it stops.
groups:
  - name: tocsin
    rules:
      # Always fires. When its notifications no longer arrive, the path from Prometheus to the receivers is broken.
      - alert: TocsinWatchdog
        expr: vector(1)
        labels: {severity: none}
        annotations:
          summary: The path from Prometheus through Tocsin to the receivers works

      # --- Nobody is notified of anything ---------------------------------------------------------
      - alert: TocsinGone
        expr: absent(up{job="tocsin"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member of Tocsin answers
          description: Nobody is notified. Start the members; what they had accepted is still there.

      - alert: TocsinNoLeader
        expr: sum by (job) (tocsin_raft_role{job="tocsin", role="leader"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The members of Tocsin have no leader
          description: >-
            Tocsin decides nothing and sends no notifications until a majority of the members runs and can reach each other.
            `tocsin status` shows who answers.

      # A new leader waits for its start delay: raise the 60 seconds if that is longer.
      - alert: TocsinDecidesNothing
        expr: >-
          tocsin_group_tick_overdue_seconds{job="tocsin"} > 60
          and on (job, instance) tocsin_raft_role{job="tocsin", role="leader"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'The leader {{ $labels.instance }} has left a group undecided for {{ $value | humanizeDuration }}'
          description: >-
            Its decisions are refused, or it has more groups than it can decide. Its log names refused decisions; a restart
            lets another member lead.

      # --- A receiver is not notified -------------------------------------------------------------
      - alert: TocsinCannotNotify
        expr: >-
          max by (job, receiver, integration, index) (tocsin_delivery_failing_seconds{job="tocsin"}) > 300
        labels: {severity: critical}
        annotations:
          summary: 'Every attempt to notify {{ $labels.receiver }} by {{ $labels.integration }} fails'
          description: >-
            For {{ $value | humanizeDuration }}. `tocsin status` shows the last answer. What is owed is sent once the receiver
            takes it.

      # Each tick of a group replaces its waiting notification, so the age stays below group_interval.
      - alert: TocsinNotificationsLate
        expr: >-
          max by (job, receiver, integration, index) (max_over_time(tocsin_delivery_owed_seconds{job="tocsin"}[2m])) > 20
          unless max by (job, receiver, integration, index) (tocsin_delivery_failing_seconds{job="tocsin"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Notifications for {{ $labels.receiver }} keep waiting, for {{ $value | humanizeDuration }} or longer'
          description: >-
            The receiver is slow, or takes only a part of what it gets. More can be sent to it at once with
            --send-concurrency.

      - alert: TocsinNotificationsRejected
        expr: >-
          max by (job, integration) (increase(tocsin_notifications_total{job="tocsin", outcome="rejected"}[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: 'A receiver has refused notifications by {{ $labels.integration }} for good'
          description: >-
            They are not tried again before their group decides anew.
            GET /tocsin/v1/notifications?status=rejected lists them with the answer.

      - alert: TocsinAnswersUnreadable
        expr: max by (job, integration) (increase(tocsin_notifications_unreadable_total{job="tocsin"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'A receiver answers notifications by {{ $labels.integration }} with what cannot be read'
          description: After three copies it gets one each repeat_interval, because it is unknown whether it accepts them.

      - alert: TocsinIntegrationUnsupported
        expr: tocsin_integrations_unsupported{job="tocsin"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The build on {{ $labels.instance }} cannot send to {{ $value }} integrations of the configuration'
          description: >-
            While it leads, they are not notified, with the reason "this build has no such integration". Upgrade this member.

      - alert: TocsinAlertsOmitted
        expr: sum by (job, limit) (increase(tocsin_notification_alerts_omitted_total{job="tocsin"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Notifications leave out alerts because of the limit {{ $labels.limit }}'
          description: The receiver is notified of the group, but not of all its alerts. Group by more labels.

      # --- What should be notified does not arrive -------------------------------------------------
      - alert: TocsinRefusesAllInput
        expr: max_over_time(tocsin_refusing_all_input{job="tocsin"}[2m]) == 1
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refuses all readings, alerts and silences: its heap is nearly full'
          description: >-
            Unless another member accepts them, new alerts are not notified, pushed alerts expire and `missing` checks fire.
            Raise --max-old-space-size in NODE_OPTIONS. See "Memory" in docs/limits.md.

      - alert: TocsinAlertsRefused
        expr: sum by (job, instance) (increase(tocsin_state_refused_total{job="tocsin", limit="max_alerts"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refuses new alerts because of max_alerts'
          description: Nobody is notified of them. Raise max_alerts, or find the sender that fires so many.

      # Every member shows the same. A short wait, until the leader has given more room, is usual in a storm.
      - alert: TocsinAlertsDeferred
        expr: max by (job) (tocsin_alerts{job="tocsin", state="deferred"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Tocsin has no room for {{ $value }} alerts of checks'
          description: >-
            Nobody is notified of them until there is room. The log of the leader names the limit: raise max_alerts, or
            --max-old-space-size in NODE_OPTIONS. See "Deferred alerts" in docs/limits.md.

      - alert: TocsinReadingsLost
        expr: >-
          sum by (job, reason)
          (increase(tocsin_observations_dropped_total{job="tocsin", reason=~"queue-full|not-committed|indeterminate"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Tocsin has lost readings: {{ $labels.reason }}'
          description: A breach that only they showed is not noticed.

      - alert: PrometheusCannotReachTocsin
        expr: >-
          sum by (job, instance) (rate(prometheus_notifications_errors_total[5m])) > 0
          or sum by (job, instance) (rate(prometheus_notifications_dropped_total[5m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Alerts of {{ $labels.instance }} are not accepted'
          description: The log of that Prometheus names the address and the answer.

      # --- One more fault stops all notifications --------------------------------------------------
      - alert: TocsinMemberMissing
        expr: count by (job) (up{job="tocsin"} == 1) < max by (job) (tocsin_members{job="tocsin"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Only {{ $value }} members of Tocsin answer'
          description: A cluster needs a majority of its members.

      - alert: TocsinNotReady
        expr: tocsin_ready{job="tocsin"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} runs and knows no leader, or lacks a part of the log'

      - alert: TocsinClusterRecovered
        expr: time() - (tocsin_cluster_last_recovery_timestamp_seconds{job="tocsin"} > 0) < 3600
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} continues alone, and may lack the last changes of its cluster'
          description: >-
            This is expected after --standalone, or a change to one replica. Its log says under "mayMiss" where its data
            ends. Check the silences of that time.

      - alert: TocsinClusterMerged
        expr: time() - (tocsin_cluster_last_merge_timestamp_seconds{job="tocsin"} > 0) < 3600
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has set its data aside and joined the cluster as a new node'
          description: >-
            This is expected after a change of the number of replicas. Its log says under "merged into the cluster" what was
            carried over, what was not, and where the old data is.

      - alert: TocsinConfigRefused
        expr: tocsin_config_last_reload_successful{job="tocsin"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has refused its configuration file'
          description: The configuration before it is still applied. `tocsin check config FILE` names the problem.

      - alert: TocsinHeapFilling
        expr: max by (job, member) (tocsin_member_heap_used_ratio{job="tocsin"}) >= 0.75
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The heap of {{ $labels.member }} is {{ $value | humanizePercentage }} full'
          description: >-
            From 80 % on new series are refused, and from 85 % on all input. Raise --max-old-space-size in NODE_OPTIONS.

      # A member that refuses what is known, too, has TocsinRefusesAllInput.
      - alert: TocsinStateFull
        expr: >-
          sum by (job, instance, limit) (rate(tocsin_state_refused_total{job="tocsin", limit!="max_alerts"}[5m])) > 0
          unless on (job, instance) max_over_time(tocsin_refusing_all_input{job="tocsin"}[5m]) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses input because of {{ $labels.limit }}'
          description: What is new is refused, and what is known goes on. See "State" in docs/limits.md.

      # --- Something looks healthy because it is not watched --------------------------------------
      # The first readings of a new check may take a while.
      - alert: TocsinCheckMatchesNothing
        expr: max by (job, check) (tocsin_check_unmatched{job="tocsin"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'A pattern of the check {{ $labels.check }} matches no series'
          description: >-
            The pattern has a mistake, or its series do not arrive. `tocsin definition ls checks` shows the nearest names.

      # An edited check is unknown until its next reading.
      - alert: TocsinCheckHasNoValue
        expr: max by (job, check) (tocsin_check_unknown{job="tocsin"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'No instance of the check {{ $labels.check }} has a value'
          description: >-
            Its series have stopped or report less often than stale_after, or its inputs do not join. `tocsin definition ls checks` shows the reason.

      - alert: TocsinMonitorFailing
        expr: max by (job, monitor) (tocsin_monitor_failing{job="tocsin"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Every poll of the monitor {{ $labels.monitor }} fails'
          description: Checks on its series may see no readings. `tocsin definition ls monitors` shows the last error.

      - alert: TocsinRulesFailing
        expr: max by (job) (tocsin_rules_failing{job="tocsin"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Tocsin cannot evaluate {{ $value }} of its Prometheus rules'
          description: Their alerts neither begin nor end. `tocsin status` names them, and /tocsin/v1/rules has the errors.
