/**
 * Integrations as configuration files have them. Each sends the same notifications through the real
 * Alertmanager and through this build. Add the items of a new type here.
 */

export interface IntegrationCase {
  /** Unique; a header of the requests contains it. */
  readonly name: string;
  readonly type: string;
  /** The item of `<type>_configs` in YAML's flow form, without `http_config`. */
  readonly item: string;
}

const of = (type: string, items: Readonly<Record<string, string>>): readonly IntegrationCase[] =>
  Object.entries(items).map(([name, item]) => ({ name: `${type}: ${name}`, type, item }));

export const GLOBAL = `
  slack_api_url: 'https://hooks.slack.com/services/T0/B0/X'
  opsgenie_api_key: opsgenie-key
  victorops_api_key: victorops-key
  telegram_bot_token: '12:bot-token'
  wechat_api_secret: wechat-secret
  wechat_api_corp_id: corp
  rocketchat_token: rocket-token
  rocketchat_token_id: rocket-user
  jira_api_url: 'https://jira.example.com/rest/api/2'
`;

export const CASES: readonly IntegrationCase[] = [
  ...of('webhook', { defaults: `{url: 'http://hook.example.com/a?b=c'}` }),
  ...of('webhook', {
    'a templated URL and payload': `{
      url: 'http://{{ .CommonLabels.team }}.example.com/{{ .Status }}',
      payload: {number: '{{ len .Alerts }}', list: [a, '{{ .Status }}', 5, true, null], nested: {'{{ .Receiver }}': '{{ .CommonLabels | toJson }}'},
        text: 'a: b', empty: ''}}`,
    'a user in its URL': `{url: 'http://user:p%40ss@hook.example.com/'}`,
    'a payload that is a list': `{url: 'http://hook.example.com', payload: [1, x]}`,
  }),
  ...of('slack', {
    defaults: `{channel: '#ops', send_resolved: true}`,
    'every key': `{
      send_resolved: true, app_token: xoxb-1, app_url: 'https://slack.example.com/api/chat.postMessage',
      channel: '{{ .CommonLabels.team }}', username: u, color: '#123456', title: 'T {{ .Status }} <&>',
      title_link: 'http://t', pretext: p, text: '{{ range .Alerts }}{{ .Labels.instance }} {{ end }}',
      message_text: top, short_fields: true, footer: f, fallback: fb, callback_id: cb, icon_emoji: ':a:',
      icon_url: 'http://i', image_url: 'http://im', thumb_url: 'http://th', link_names: true, mrkdwn_in: [text],
      fields: [{title: a, value: '{{ .Receiver }}'}, {title: b, value: c, short: false}],
      actions: [{type: button, text: go, url: 'http://a', style: danger, name: n, value: v},
        {type: button, text: ask, name: n, value: v, confirm: {text: sure, title: t, ok_text: o, dismiss_text: d}}]}`,
    'a long title': `{send_resolved: true, title: '{{ reReplaceAll "." "ü👍" "${'x'.repeat(600)}" }}'}`,
    'one message': `{send_resolved: true, update_message: true, api_url: 'https://slack.com/api/chat.postMessage'}`,
  }),
  ...of('pagerduty', {
    'version 2': `{routing_key: '{{ "r" }}1'}`,
    'version 1': `{service_key: s1}`,
    'texts within JSON': `{routing_key: r, details: {build: '{"version": "1.10", "hint": "{{ "{{" }} 1 }}"}'}}`,
    'every key': `{
      routing_key: r, url: 'https://pagerduty.example.com/v2', client: c, client_url: 'http://c', description: d,
      source: s, severity: '{{ .CommonLabels.severity }}', class: cl, component: co, group: g,
      images: [{src: 'http://i', alt: a, href: h}, {alt: none}, {src: x}], links: [{href: 'http://l', text: t}, {text: none}],
      details: {number: '3', zero: '007', hex: '0x1F', flag: 'yes', word: nothing, empty: '', date: '2026-01-01',
        time: '2026-03-29T00:58:07Z', map: 'a: b', list: '[1, x, {y: z}]', colon: 'x:', tilde: '~', float: '1.50',
        broken: '{a', quoted: '"q"', comment: 'a #b', nested: {deep: ['{{ .Status }}', 5, true, null]},
        sexagesimal: '12:30:45', json: '{{ .CommonLabels | toJson }}', lines: "a\\nb", '{{ .Status }}': key, big: '12345678901234567890',
        exponent: '1e3', octal: '0o17', plus: '+5', underscore: '1_000', merge: '<<', minus: '-', star: '*a', tag: '!!str 5'}}`,
  }),
  ...of('opsgenie', {
    defaults: '{}',
    'every key': `{
      api_key: k, api_url: 'https://api.atlassian.com/jsm/ops/integration', message: m, description: d, source: s,
      details: {a: '{{ .Status }}', severity: own}, entity: e, actions: 'restart, look', tags: 'x,, y ,z', note: n,
      priority: P1, update_alerts: true, responders: [{name: 'a,b', type: teams}, {username: u, type: USER}, {id: i, type: escalation},
        {name: '{{ .CommonLabels.missing }}', type: team}]}`,
    'a long message': `{message: '{{ reReplaceAll "." "ü" "${'x'.repeat(200)}" }}', description: ''}`,
  }),
  ...of('victorops', {
    defaults: '{routing_key: r}',
    'every key': `{
      routing_key: '{{ .CommonLabels.team }}', api_key: k, api_url: 'https://victorops.example.com/a', message_type: '{{ "WARNING" }}',
      state_message: s, entity_display_name: e, monitoring_tool: m, custom_fields: {b: '{{ .Status }}', a: x}}`,
    'a type that does not exist': '{routing_key: r, message_type: critical}',
  }),
  ...of('pushover', {
    defaults: '{user_key: u, token: t}',
    'every key': `{
      user_key: u, token: t, title: ' t ', message: '<b>{{ .CommonLabels.path }}</b> ', url: 'http://u?a=b&c', url_title: 'a b',
      device: d, sound: s, priority: '1', retry: 90s, expire: 2h, ttl: 1h1s, html: true}`,
    'no text': `{user_key: u, token: t, message: '  ', monospace: true}`,
  }),
  ...of('telegram', {
    defaults: '{chat_id: -1001234567890}',
    'every key': `{
      chat_id: 5, bot_token: b, api_url: 'https://telegram.example.com', message: '*{{ .Status }}* <&>', message_thread_id: 9,
      disable_notifications: true, parse_mode: MarkdownV2}`,
    'no mode': `{chat_id: 5, parse_mode: '', message: '{{ reReplaceAll "." "üü" "${'x'.repeat(3_000)}" }}'}`,
  }),
  ...of('msteams', {
    defaults: `{webhook_url: 'https://teams.example.com/hook'}`,
    'every key': `{webhook_url: 'https://teams.example.com/hook', title: t, summary: s, text: '{{ .Status }}'}`,
  }),
  ...of('msteamsv2', {
    defaults: `{webhook_url: 'https://teams.example.com/workflow'}`,
    'every key': `{webhook_url: 'https://teams.example.com/workflow', title: t, text: '{{ .Status }}'}`,
  }),
  ...of('discord', {
    defaults: `{webhook_url: 'https://discord.example.com/hook'}`,
    'every key': `{
      webhook_url: 'https://discord.example.com/hook', title: '{{ reReplaceAll "." "ü" "${'x'.repeat(300)}" }}', content: c, message: m,
      username: u, avatar_url: 'http://a'}`,
  }),
  ...of('rocketchat', {
    defaults: '{send_resolved: true}',
    'every key': `{
      send_resolved: true, api_url: 'https://chat.example.com/', token: t, token_id: i, channel: '#{{ .CommonLabels.team }}', color: '#123',
      title: T, title_link: 'http://l', text: '{{ .Status }}', short_fields: true, emoji: ':a:', icon_url: 'http://i', image_url: 'http://im',
      thumb_url: 'http://th', link_names: true, fields: [{title: a, value: b}, {title: c, value: d, short: false}],
      actions: [{text: go, url: 'http://a', msg: m}]}`,
  }),
  ...of('mattermost', {
    defaults: `{webhook_url: 'https://mm.example.com/hooks/a'}`,
    'every key': `{
      webhook_url: 'https://mm.example.com/hooks/a', channel: '{{ .CommonLabels.team }}', username: u, text: t, fallback: f, color: '#123',
      pretext: p, author_name: an, author_link: 'http://al', author_icon: 'http://ai', title: T, title_link: 'http://l',
      fields: [{title: a, value: '{{ .Status }}'}, {title: b, value: c, short: true}], thumb_url: 'http://t', footer: fo, footer_icon: 'http://fi',
      image_url: 'http://im', icon_url: 'http://i', icon_emoji: ':a:', type: custom, props: {card: '{{ .Status }}'},
      priority: {priority: Urgent, requested_ack: true, persistent_notifications: true}}`,
    'its own attachments': `{
      webhook_url: 'https://mm.example.com/hooks/a', text: top, priority: {priority: important, requested_ack: true, persistent_notifications: true},
      attachments: [{title: a, text: '{{ .Status }}', fields: [{title: a, value: b}]}, {fallback: f}]}`,
    'a priority that does not exist': `{webhook_url: 'https://mm.example.com/hooks/a', priority: {priority: high, requested_ack: true}}`,
  }),
  ...of('webex', {
    defaults: `{room_id: room}`,
    // Alertmanager 0.33 itself crashes where such a message has characters of several bytes.
    'a long message': `{room_id: '{{ .CommonLabels.team }}', message: '${'x'.repeat(8_000)}'}`,
  }),
  ...of('wechat', {
    defaults: '{send_resolved: true}',
    'every key': `{
      send_resolved: true, api_secret: own, corp_id: c, api_url: 'https://wechat.example.com/cgi-bin', message: '{{ .Status }}', to_user: u,
      to_party: p, to_tag: t, agent_id: '7', message_type: markdown}`,
  }),
  // Each has a region of its own, by which its requests are known: they lack the header of the others.
  ...of('sns', {
    'a topic': `{topic_arn: 'arn:aws:sns:us-east-2:1:a', sigv4: {region: us-east-1, access_key: AKID, secret_key: secret}}`,
    'every key': `{
      topic_arn: 'arn:aws:sns:us-east-2:1:{{ .CommonLabels.team }}.fifo', api_url: 'https://sns.example.com', subject: '{{ .Status }}',
      message: 'a b+c&d', attributes: {severity: '{{ .CommonLabels.severity }}'},
      sigv4: {region: us-east-2, access_key: AKID, secret_key: secret}}`,
    'a phone': `{phone_number: '+49', message: '${'x'.repeat(1_700)}', sigv4: {region: eu-west-1, access_key: AKID, secret_key: secret}}`,
  }),
  ...of('jira', {
    'an open issue': `{project: OPS, issue_type: Bug, resolve_transition: Done, reopen_transition: Reopen}`,
    'a closed issue': `{
      project: OPS, issue_type: Bug, reopen_transition: Reopen, resolve_transition: Done, reopen_duration: 1h30m, wont_fix_resolution: "Won't Do"}`,
    'no issue': `{
      api_url: 'https://a.atlassian.net/rest/api/2', project: '{{ .CommonLabels.team }}', issue_type: '{{ .Status }}', summary: S, description: D,
      labels: [b, '{{ .CommonLabels.severity }}'], priority: High, fields: {customfield_1: {value: '{{ .Status }}'}, customfield_2: '5', a: [x]}}`,
    'texts that stay': `{
      project: OPS, issue_type: Bug, summary: {template: S, enable_update: false}, description: {template: D, enable_update: false}}`,
  }),
  ...of('incidentio', {
    defaults: `{url: 'https://api.incident.io/v2/alert_events/alertmanager/1', alert_source_token: t}`,
    'one alert': `{url: 'https://api.incident.io/v2/alert_events/alertmanager/1', alert_source_token: t, max_alerts: 1}`,
  }),
];

/** The name of the case that sent a request. */
export function caseOf(headers: Readonly<Record<string, string>>): string {
  const { 'x-case': name, authorization = '' } = headers;
  const region = /\/([^/]+)\/sns\/aws4_request/.exec(authorization)?.[1] ?? '-';
  return name ?? CASES.find(({ item }) => item.includes(`region: ${region},`))?.name ?? '';
}

/** A configuration that both read, whose integrations are reached through a proxy. */
export function configWith(cases: readonly IntegrationCase[], proxyUrl: string): string {
  const types = [...new Set(cases.map(({ type }) => type))];
  const lists = types.map((type) => {
    const items = cases
      .filter((each) => each.type === type)
      .map(({ name, item }) => {
        const hasToken = /^webex|a user in its URL/.test(name);
        const token = hasToken ? 'authorization: {credentials: webex-token}, ' : '';
        const http = `http_config: {${token}proxy_url: '${proxyUrl}', tls_config: {insecure_skip_verify: true}, http_headers: {X-Case: {values: ['${name}']}}}`;
        return `    - ${item.replace(/\s*\}$/, `${item === '{}' ? '' : ', '}${http}}`).replaceAll('\n', ' ')}\n`;
      });
    return `    ${type}_configs:\n${items.join('')}`;
  });
  return `global:${GLOBAL}
route: {receiver: 'all teams', group_by: [alertname], group_wait: 500ms, group_interval: 1s}
receivers:
  - name: 'all teams'
${lists.join('')}`;
}
