global:
  resolve_timeout: 5m
  http_config:
    authorization: {type: Bearer, credentials: abc}
    follow_redirects: true
    enable_http2: true
    proxy_url: 'http://proxy.example.com:3128'
    tls_config: {ca_file: ca, cert_file: cert, key_file: key, server_name: s, insecure_skip_verify: true, min_version: TLS12}
  smtp_from: a@example.com
  smtp_hello: localhost
  smtp_smarthost: 'mail.example.com:25'
  smtp_auth_username: u
  smtp_auth_password: p
  smtp_auth_secret: s
  smtp_auth_identity: i
  smtp_require_tls: true
  slack_api_url: 'https://hooks.slack.example.com/a'
  victorops_api_key: k
  victorops_api_url: 'https://victorops.example.com/a'
  pagerduty_url: 'https://pagerduty.example.com/a'
  opsgenie_api_key: k
  opsgenie_api_url: 'https://opsgenie.example.com/'
  wechat_api_url: 'https://wechat.example.com/'
  wechat_api_secret: s
  wechat_api_corp_id: c
  telegram_api_url: 'https://telegram.example.com'
  webex_api_url: 'https://webex.example.com/'
route:
  receiver: a
  group_by: [alertname, cluster]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  continue: false
  match: {}
  match_re: {}
  matchers: []
  mute_time_intervals: []
  active_time_intervals: []
  routes:
    - receiver: b
      match: {severity: critical, team: web}
      match_re: {service: 'a|b'}
      matchers: ['cluster="x"', 'y=~"z.*"']
      group_by: ['...']
      group_wait: 1s
      group_interval: 1m
      repeat_interval: 1h30m
      continue: true
      mute_time_intervals: [nights]
      active_time_intervals: [office]
      routes:
        - matchers: [severity=info]
inhibit_rules:
  - source_match: {severity: critical}
    source_match_re: {service: 'a|b'}
    source_matchers: ['x=y']
    target_match: {severity: warning}
    target_match_re: {service: 'a|b'}
    target_matchers: ['x=z']
    equal: [cluster]
time_intervals:
  - name: nights
    time_intervals:
      - times: [{start_time: '22:00', end_time: '24:00'}]
        weekdays: ['monday:friday', sunday]
        days_of_month: ['1:5', '-1']
        months: ['january', '5:6']
        years: ['2026:2027']
        location: UTC
mute_time_intervals:
  - name: office
    time_intervals:
      - weekdays: ['monday:friday']
templates: ['*.tmpl']
receivers:
  - name: a
    webhook_configs:
      - send_resolved: true
        url: 'http://hook.example.com/a'
        max_alerts: 5
        http_config:
          basic_auth: {username: u, password: p}
          follow_redirects: false
          proxy_url: 'http://proxy.example.com:3128'
      - url: 'http://hook.example.com/a'
        http_config:
          basic_auth: {username: u, password_file: p}
      - url: 'http://hook.example.com/a'
        http_config:
          bearer_token: t
      - url: 'http://hook.example.com/a'
        http_config:
          bearer_token_file: t
      - url: 'http://hook.example.com/a'
        http_config:
          authorization: {credentials_file: f}
      - url: 'http://hook.example.com/b'
        http_config:
          oauth2:
            client_id: i
            client_secret: s
            scopes: [x, y]
            token_url: 'http://token.example.com'
            endpoint_params: {a: b}
            proxy_url: 'http://proxy.example.com:3128'
            tls_config: {insecure_skip_verify: true}
  - name: b
    email_configs: []
    slack_configs: []
    pagerduty_configs: []
    opsgenie_configs: []
    victorops_configs: []
    pushover_configs: []
    wechat_configs: []
    sns_configs: []
    telegram_configs: []
    discord_configs: []
    webex_configs: []
