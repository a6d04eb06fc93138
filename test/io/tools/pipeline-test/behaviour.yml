config: tocsin.yml
tests:
  - name: a mute interval ends early where the clocks are put forward
    start: 2026-03-29T01:50 Europe/Berlin
    alerts: [{at: 0s, labels: {alertname: Backup, severity: minor}}]
    expect:
      withheld: [{to: ops-chat, by: interval, at: 9m, alerts: [Backup]}]
      # It is 03:00 ten minutes later.
      pages: [{to: ops-chat, at: 10m..10m10s}]

  - name: and an hour later where they are put back
    start: 2026-10-25T01:50:00+02:00
    alerts: [{at: 0s, labels: {alertname: Backup, severity: minor}}]
    expect:
      withheld: [{to: ops-chat, by: interval, at: 2h9m}]
      pages: [{to: ops-chat, at: 2h10m..2h10m10s}]

  - name: a receiver that is slow is told late, and once
    alerts: [{at: 10s, for: 1m, labels: {alertname: Shop, team: web}}]
    receivers: {web-pager: {latency: 5s}}
    end: 2m
    expect:
      pages:
        - {to: web-pager, at: 17s, firing: [Shop], resolved: []}
        - {to: 'web-pager/webhook[0]', at: 17s}
        - {to: web-pager, at: 1m17s, reason: all alerts resolved, firing: [], resolved: [Shop]}
        - {to: 'web-pager/webhook[0]', at: 1m17s}

  - name: a receiver that fails twice is told in between
    alerts: [{at: 10s, for: 1m, labels: {alertname: Shop, team: web}}]
    receivers: {web-pager: {down: [0s..20s, 1m..90s]}}
    end: 2m
    expect:
      pages:
        - {to: web-pager, at: 20s..30s, firing: [Shop]}
        - {to: web-pager, at: 90s..100s, resolved: [Shop]}

  - name: a silence that is expired
    alerts: [{at: 1m, labels: {alertname: Shop, team: web}}]
    people:
      - {at: 0s, silence: 'team="web"', for: 1h, by: ann}
      - {at: 5m, expire: 'team="web"'}
    expect:
      withheld: [{to: web-pager, by: silence, at: 4m}, {to: web-pager, by: every alert is muted}]
      pages: [{to: web-pager, at: 5m..5m10s}]

  - name: readings in two steps, and none for a while
    interval: 30s
    series:
      servers.a.cpu: '50x2 95x4 50 _x4 50'
    end: 7m
    expect:
      pages:
        - {to: web-pager, at: 2m2s, firing: [HighCpu]}
        - {to: web-pager, firing: [], resolved: [HighCpu]}
        - {to: web-pager, firing: ['{alertname="Silent", series=~"servers.*"}'], resolved: []}
        - {to: web-pager, resolved: [Silent]}
