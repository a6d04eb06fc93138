config: tocsin.yml
tests:
  - name: a full disk pages db once, even when chat is silenced
    start: 2026-03-29T00:50:00Z            # time intervals and DST are testable
    interval: 10s
    series: {servers.a.disk.root.free_percent: '50x6 5x60 60x6'}
    alerts: [{at: 1m, for: 5m, labels: {alertname: DatacenterDown, dc: fra}}]
    people: [{at: 2m, silence: 'team="ops"', for: 10m, by: oncall-1}]
    receivers: {web-pager: {down: [1m, 4m]}}
    expect:
      pages: [{to: db-pager, at: 72s..75s, reason: first notification, firing: [DiskLow]}]
      none: [{to: web-pager}]
      withheld: [{to: ops-chat, by: silence, at: 3m}]
