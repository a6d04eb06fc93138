# The configuration of `tocsin demo` and `npm start`. One node monitors this machine and notifies a small inbox
# (examples/inbox.mjs), which prints every notification in the same terminal.

route:
  receiver: inbox
  group_by: [alertname]
  group_wait: 1s        # how long a new group waits for more alerts
  group_interval: 5s    # the shortest time between notifications about a group that changes
  repeat_interval: 4h   # the time until an unchanged group is notified again

receivers:
  - name: inbox
    webhook_configs:
      - url: http://127.0.0.1:9095/

monitors:
  # Samples the load, CPU, memory and disk of this machine. `demo` adds the series demo.wave, which goes
  # from 0 to 100 and back in 40 seconds, so that an alert fires and resolves within a minute.
  - {name: host, host: {interval: 1s, demo: true}}

checks:
  # This check always fires, on purpose. If its notifications stop, the path from readings to receivers is broken.
  - name: Watchdog
    series: host.uptime_seconds
    above: 0
    severity: none
    annotations: {summary: 'readings arrive and notifications leave'}

  - name: DemoWaveHigh
    series: demo.wave
    above: 80
    recover: 60           # stays in breach until the value is back at 60
    for: 2s
    severity: warning
    annotations: {summary: 'the demo wave is at {{ $value }}'}

  - name: HighLoad
    series: host.load1
    above: 8
    for: 1m
    severity: warning
    annotations: {summary: 'load of this host is {{ $value }}'}

  - name: DiskNearlyFull
    series: host.disk.used_percent
    above: 95
    recover: 93
    for: 30s
    severity: critical
    annotations: {summary: 'the disk is {{ $value }} % full'}
