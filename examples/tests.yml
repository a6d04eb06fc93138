# Tests of examples/tocsin.yml: each gives some input, and says who must be notified. docs/guides/testing.md describes the keys.
#
#   tocsin test examples/tests.yml

config: tocsin.yml
tests:
  # The values of a series are written as for `promtool test rules`. One value arrives at each interval.
  - name: a silent server notifies the pager and the chat
    interval: 30s
    series: {servers.web-1.load.1min: '1x4 _x10'}
    end: 7m
    expect:
      # List all notifications of each receiver that you name. Any further notification fails the test.
      pages:
        - {to: ops-pager, at: 5m..5m40s, firing: [ServerSilent]}
        - {to: ops-chat, at: 5m30s..6m, reason: first notification, firing: [ServerSilent]}

  - name: a short peak of the load causes no notification
    series: {servers.web-1.load.1min: '2 9x3 5 2x10'}
    expect:
      none: [{}]

  - name: at night a notification about the load waits until seven
    start: 2026-03-02T06:30 Europe/Berlin
    series: {servers.web-1.load.1min: '9x60'}
    expect:
      pages: [{to: ops-chat, at: 30m..36m, firing: [HighLoad]}]
      withheld: [{to: ops-chat, by: interval, at: 20m}]

  - name: the critical alert of a disk inhibits its warning
    series: {servers.db-1.disk.root.free_percent: '20 9 8 7 6 5 4 2x20'}
    expect:
      pages:
        - {to: ops-pager, firing: ['{alertname="DiskAlmostFull", severity="critical"}']}
        - {to: ops-chat, firing: ['{alertname="DiskAlmostFull", severity="critical"}']}
      withheld: [{to: ops-chat, by: inhibition, at: 20m}]

  - name: a silence during a repair ends when the repair does
    alerts:
      - {at: 1m, labels: {alertname: ShopDown, severity: critical}}
    people:
      - {at: 0s, silence: alertname="ShopDown", by: ann}
      - {at: 20m, expire: alertname="ShopDown", by: ann}
    expect:
      pages: [{to: ops-pager, at: 20m..25m30s}]

  - name: notifications to a pager that was down are sent again
    alerts:
      - {at: 1m, labels: {alertname: ShopDown, severity: critical}}
    receivers:
      ops-pager: {down: [0s, 10m]}
    expect:
      pages: [{to: ops-pager, at: 10m..10m30s}]
