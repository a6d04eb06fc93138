# Tocsin's configuration: an Alertmanager file, plus checks. It works as it is.
# To page your team without an edit of this file, start Tocsin and open http://127.0.0.1:9093/#/setup.
# After an edit, run `tocsin reload`. If the file has a mistake, the running configuration stays.
# A restart applies the file too, but only a reload sends refused pages again after you replace a token file.

# Enter each provider once. A person then needs only a phone number, a topic or a user key.
# With the keys of Twilio, the setup offers SMS and calls. Uncomment `global:` and the keys that you need.
#
# global:
#   twilio_account_sid: AC00000000000000000000000000000000
#   twilio_auth_token_file: twilio-token.txt
#   twilio_from: '+15005550006'              # your number at Twilio
#   ntfy_api_url: https://ntfy.example.com/  # without it, pages go through the public ntfy.sh
#   ntfy_token_file: ntfy-token.txt
#   pushover_token_file: pushover-token.txt

route:
  receiver: default
  group_by: [alertname]   # alerts with the same name share a notification
  group_wait: 5s          # how long a new group waits for more alerts
  group_interval: 1m      # the pause before a changed group is notified again
  repeat_interval: 4h     # the pause before an unchanged group is notified again
  routes:
    # Prometheus sends Watchdog all the time. It needs no message, because Tocsin pages when it stops.
    - {matchers: [alertname="Watchdog"], receiver: nobody}

receivers:
  - name: nobody
  # This receiver gets every alert. To use it, uncomment a channel,
  # then try it with: tocsin check receiver default
  - name: default
    # webhook_configs: [{url: 'https://hooks.example.com/alerts'}]
    # slack_configs: [{api_url_file: slack-url.txt, channel: '#alerts', send_resolved: true, send_acknowledged: true}]
    # pagerduty_configs: [{routing_key_file: pagerduty-key.txt}]

# If a source stops, a channel fails or an alert reaches nobody, Tocsin raises the alert TocsinTrouble.
trouble_alerts: true

# Prometheus pushes its alerts to port 9093, and needs no check.
# Checks evaluate the Graphite lines that arrive on port 2003. To send a line from bash:
#   echo "servers.web1.cpu 97" > /dev/tcp/127.0.0.1/2003
#
# checks:
#   - name: HighCpu
#     series: 'servers.*.cpu'
#     above: 90             # or below: 10, outside: [10, 90], missing: 10m
#     severity: warning
#     annotations: {summary: '{{ $labels.series }} is at {{ $value }}'}
