# What `tocsin demo` and `npm start` run: one node that monitors its machine, and notifies a small inbox
# (examples/inbox.mjs), which prints every notification in the same terminal.

route:
  receiver: inbox
  group_by: [alertname]
  group_wait: 1s        # how long a new group waits for more alerts
  group_interval: 5s    # how often a group may be notified again after a change
  repeat_interval: 4h   # how often it is notified again without a change

receivers:
  - name: inbox
    webhook_configs:
      - url: http://127.0.0.1:9095/

monitors:
  # Samples this host and sends it as carbon lines, together with a demo wave: 0 to 100 and back in
  # 40 seconds, so that an alert fires and resolves within a minute.
  - {name: host, host: {interval: 1s, demo: true}}

checks:
  # Always firing on purpose: when its notifications stop, the pipeline from readings to receivers is broken.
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
