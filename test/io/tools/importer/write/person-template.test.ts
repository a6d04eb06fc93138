/** Reading the file of `--person-template`. */

import { expect, it } from 'vitest';
import { problemText } from '../../../../../src/io/config/problems.ts';
import { readPersonTemplate } from '../../../../../src/io/tools/importer/write/person-template.ts';
import { templateOf, TWILIO } from './accounts.ts';

const twilio = `account_sid: ${TWILIO.account_sid}, auth_token: token, from: '${TWILIO.from}'`;

function problemsIn(text: string): readonly string[] {
  const read = readPersonTemplate(text, 'person.yml');
  return read.ok ? [] : read.problems.map(problemText);
}

it('channels at the top level get their method and an absent to, also through anchors', () => {
  const template = templateOf(`
email_configs: [{send_resolved: yes}]
twilio_configs:
  - &sms {${twilio}}
  - {<<: *sms, type: call, after: 5m, urgency: high}
webhook_configs: [{url: 'https://sms.example.com/?to=\${phone}'}]
ntfy_configs: [{topic: '\${secret}'}]
`);
  expect(template).toMatchObject({
    email: [{ settings: { to: '${email}', send_resolved: true } }],
    sms: [{ settings: { ...TWILIO, to: '${phone}' } }, { list: 'webhook_configs' }],
    call: [{ settings: { type: 'call', to: '${phone}' }, afterMs: 300_000, urgency: 'high' }],
    app: [{ list: 'ntfy_configs', placeholders: ['secret'] }],
    chat: [],
  });
});

it('Twilio below call places a call', () => {
  const template = templateOf(`sms: &both {twilio_configs: [{${twilio}}]}\ncall: *both`);
  expect([template.sms, template.call].map(([only]) => only?.settings['type'])).toEqual([
    undefined,
    'call',
  ]);
});

it('a channel knows the keys of global that it needs', () => {
  const { app, email } = templateOf(`
email_configs: [{from: tocsin@example.com}, {from: tocsin@example.com, smarthost: 'mail:25'}]
slack_configs: [{channel: '\${slack_id}'}]
`);
  expect([...email, ...app].map(({ globalKeys }) => globalKeys)).toEqual([
    ['smtp_smarthost'],
    [],
    ['slack_app_token'],
  ]);
});

it('a group of a regular expression is no placeholder', () => {
  const title = '{{ reReplaceAll "(.*):.*" "${1}" .CommonLabels.instance }}';
  expect(problemsIn(JSON.stringify({ ntfy_configs: [{ topic: '${secret}', title }] }))).toEqual([]);
});

it.each([
  ['', /^person.yml:1:1: the file is empty .*ntfy_configs/],
  ['sms: {}', /^person.yml:1:1: the template has no channel/],
  ['\ncal: {}', /^person.yml:2:\d+: cal: unknown key .*did you mean "call"/],
  ['people: []', /people: unknown key .*the keys are email, sms, call, app, chat/],
  ["email: '${email}'", /^person.yml:1:8: email: must be a map with lists of channels/],
  ['app:\n  ntfy_config: []', /^person.yml:2:3: app.ntfy_config: unknown key .*"ntfy_configs"/],
  ['ntfy_configs: {topic: a}', /ntfy_configs: must be a list/],
  ['email_configs:\n  -', /email_configs\[0\]: must be a map/],
  ['email_configs: [{to: ${email}}]', /^person.yml:1:\d+: .*quotes/],
  [
    'ntfy_configs:\n  - topic: a\n    token: ${TOKEN}',
    /^person.yml:3:12: ntfy_configs\[0\].token: \$\{TOKEN\} is not a placeholder .*\$\{secret\}/,
  ],
  ['ntfy_configs:\n  - topic: ${name', /^person.yml:2:12: .*\$\{name is not a placeholder/],
  [
    'app:\n  ntfy_configs:\n    - topic: a\n      http_config: {basic_auth: {password_file: p}}',
    /^person.yml:4:\d+: app.ntfy_configs\[0\].http_config.basic_auth.password_file: .*cannot name a file .*as password\)/,
  ],
  [
    'ntfy_configs:\n  - {topic: a}\n  - {topic: a, titel: b}',
    /^person.yml:3:\d+: ntfy_configs\[1\].titel: unknown key .*"title"/,
  ],
  ['ntfy_configs:\n  - topic: ${email}', /^person.yml:2:12: .*topic: must be 1 to 64 letters/],
  ["ntfy_configs:\n  - {topic: a, title: '{{ .'}", /^person.yml:2:\d+: .*title: is not a template/],
  ['ntfy_configs:\n  - {topic: a, after: soon}', /^person.yml:2:\d+: .*after: "soon" is not a dur/],
  ['\ntwilio_configs: [{auth_token: t, from: Ops}]', /^person.yml:2:18: .*missing account_sid/],
])('the mistake in %j is reported with its place and a fix', (text, expected) => {
  expect(problemsIn(text)).toEqual([expect.stringMatching(expected)]);
});
