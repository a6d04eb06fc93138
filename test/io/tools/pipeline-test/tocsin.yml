# What the tests beside this file run on.
route:
  receiver: ops-chat
  group_by: [alertname]
  group_wait: 2s
  group_interval: 10s
  repeat_interval: 1h
  routes:
    - {matchers: ['team="web"'], receiver: web-pager}
    - {matchers: [alertname="DiskLow"], receiver: db-pager, continue: true}
    - {matchers: [severity="minor"], receiver: ops-chat, mute_time_intervals: [night]}
    - {matchers: [alertname="DiskLow"], receiver: ops-chat}

receivers:
  - {name: ops-chat, webhook_configs: [{url: 'http://chat.example.com/'}]}
  - {name: db-pager, webhook_configs: [{url: 'http://db.example.com/'}]}
  - {name: web-pager, webhook_configs: [{url: 'http://web.example.com/'}]}

checks:
  - {name: DiskLow, series: 'servers.*.disk.*.free_percent', below: 10, labels: {team: ops}}
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, for: 30s, labels: {team: web}}
  - {name: Silent, series: 'servers.*.cpu', missing: 2m, labels: {team: web}}

inhibit_rules:
  - {source_matchers: [alertname="DatacenterDown"], target_matchers: [alertname="InstanceDown"], equal: [dc]}

time_intervals:
  - name: night
    time_intervals:
      - {times: [{start_time: '00:00', end_time: '03:00'}], location: Europe/Berlin}
