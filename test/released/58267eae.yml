monitors:
  - name: graphite
    graphite:
      url: http://graphite.example.com:8080
      targets: ['servers.*.load.*', 'servers.*.disk.*.free_percent']
      interval: 30s
  - name: shop
    http:
      url: https://shop.example.com/health
      interval: 15s
      timeout: 5s
      expect_status: [200, 204]
max_series: 2000000
max_alerts: 1000000
max_silences: 100000
series_expiry: 1d
checks:
  - name: HighLoad
    series: 'servers.*.load.{1min,5min}'
    above: 8
    recover: 6
    for: 5m
    severity: warning
    labels: {team: ops}
    annotations:
      summary: 'Load of {{ $labels.series }} is {{ $value }}'
  - name: DiskAlmostFull
    series: 'servers.*.disk.*.free_percent'
    below: 10
    recover: 15
    for: 10m
    severity: warning
    labels: {team: ops}
    annotations:
      summary: '{{ $labels.series }} is down to {{ $value }} percent'
  - name: DiskAlmostFull
    series: 'servers.*.disk.*.free_percent'
    below: 3
    severity: critical
    labels: {team: ops}
  - name: RoomTemperature
    series: 'temperature.celsius;room=rack-*'
    outside: [15, 27]
    recover: [17, 25]
    for: 2m
    severity: critical
    labels: {team: ops}
  - name: ServerSilent
    series: 'servers.*.load.1min'
    missing: 3m
    severity: critical
    labels: {team: ops}
route:
  receiver: ops-chat
  group_by: [alertname, team]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    - matchers: [severity = "critical"]
      receiver: ops-pager
      group_wait: 10s
      continue: true
    - matchers: [severity = "critical"]
    - matchers: [severity = "warning"]
      mute_time_intervals: [night]
receivers:
  - name: ops-chat
    webhook_configs:
      - url: http://chat-relay.example.com:8080/ops
  - name: ops-pager
    webhook_configs:
      - url_file: /etc/tocsin/pager-url
        http_config:
          authorization:
            credentials_file: /etc/tocsin/pager-token
inhibit_rules:
  - source_matchers: [severity = "critical"]
    target_matchers: [severity = "warning"]
    equal: [alertname, series]
time_intervals:
  - name: night
    time_intervals:
      - times: [{start_time: '22:00', end_time: '24:00'}, {start_time: '00:00', end_time: '07:00'}]
        location: Europe/Berlin
