# A configuration of Tocsin. The sections `route`, `receivers`, `inhibit_rules`, `time_intervals`
# and `global` are those of Prometheus Alertmanager, key by key; `monitors` and `checks` are ours.
#
#   tocsin check config examples/tocsin.yml      names file, line and mend of every mistake
#   tocsin start --config examples/tocsin.yml …  applies it; SIGHUP or POST /-/reload applies it anew

# --- What to watch -------------------------------------------------------------------------------
# Readings reach Tocsin in three ways: pushed in carbon's line format, pushed by Prometheus as
# alerts, or polled by the monitors below. A cluster needs only one of its nodes to get each one.
monitors:
  # Asks Graphite-web's render API; every series that comes back is a series here, with its name.
  - name: graphite
    graphite:
      url: http://graphite.example.com:8080
      targets: ['servers.*.load.*', 'servers.*.disk.*.free_percent']
      interval: 30s
      # For sums and summarize(): judge a point only after its step has ended.
      # skip_open_step: true
      # Tokens, headers, TLS and proxies, with the keys of a receiver's http_config.
      # http_config: {authorization: {credentials_file: graphite-token.txt}}

  # Requests a page; any 2xx within the timeout is healthy, unless expect_status says otherwise.
  - name: shop
    http:
      url: https://shop.example.com/health
      interval: 15s
      timeout: 5s
      expect_status: [200, 204]

# --- What may be remembered ------------------------------------------------------------------------
# Beyond a limit new series, alerts and silences are refused; what is known goes on. These are the defaults.
max_series: 2000000
max_alerts: 1000000
max_silences: 100000
# A series without a reading for so long is forgotten, and an alert about it ends.
series_expiry: 1d

# --- When to alert -------------------------------------------------------------------------------
# A check looks at every series that its pattern matches, each on its own. The alert has the
# labels `alertname` (the name of the check), `series` (the name that matched), `severity`, and
# those under `labels`. Two checks may share a name as long as some label differs.
checks:
  # * and ? stay between two dots, {a,b} is a choice, [0-9] a range.
  - name: HighLoad
    series: 'servers.*.load.{1min,5min}'
    above: 8
    # Once in breach, stay so until the value is at most this: no flapping around 8.
    recover: 6
    # The breach must last this long; shorter ones cause no notification.
    for: 5m
    severity: warning
    labels: {team: ops}
    # Annotations are templates, labels are not. $value is the newest reading in breach.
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

  # The same name, more urgent: the inhibition rule below then holds the warning back.
  - name: DiskAlmostFull
    series: 'servers.*.disk.*.free_percent'
    below: 3
    severity: critical
    labels: {team: ops}

  # Tagged series are written name;tag=value, and match when they have at least these tags.
  - name: RoomTemperature
    series: 'temperature.celsius;room=rack-*'
    outside: [15, 27]
    recover: [17, 25]
    for: 2m
    severity: critical
    labels: {team: ops}

  # No reading for this long: the machine, the network, or the agent on it is gone.
  - name: ServerSilent
    series: 'servers.*.load.1min'
    missing: 3m
    severity: critical
    labels: {team: ops}

# --- Whom to tell --------------------------------------------------------------------------------
# The tree is walked from the top; the deepest route that matches wins. The root takes the rest.
route:
  receiver: ops-chat
  # Alerts that agree in these labels go into one notification.
  group_by: [alertname, team]
  # Wait this long for others to join the first notification of a group …
  group_wait: 30s
  # … then tell about changes at most this often …
  group_interval: 5m
  # … and, without changes, again after this long.
  repeat_interval: 4h
  routes:
    - matchers: [severity = "critical"]
      receiver: ops-pager
      group_wait: 10s
      # Go on with the routes below, so that the chat gets the same notifications as the pager.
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
      # A URL in a file stays out of the log and out of every backup of it.
      - url_file: /etc/tocsin/pager-url
        http_config:
          authorization:
            credentials_file: /etc/tocsin/pager-token

# When every attempt to notify an integration has failed for five minutes, another receiver is notified. It
# should not depend on what the others depend on.
# delivery_failures: {receiver: ops-pager, after: 5m}

# While the critical alert of a series fires, its warning says nothing new.
inhibit_rules:
  - source_matchers: [severity = "critical"]
    target_matchers: [severity = "warning"]
    equal: [alertname, series]

time_intervals:
  - name: night
    time_intervals:
      # A range cannot go over midnight, so it is two.
      - times: [{start_time: '22:00', end_time: '24:00'}, {start_time: '00:00', end_time: '07:00'}]
        location: Europe/Berlin
