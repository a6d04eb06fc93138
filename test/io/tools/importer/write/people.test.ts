/** How people get their identities and channels. */

import { expect, it } from 'vitest';
import type { NotificationRule } from '../../../../../src/io/tools/importer/account.ts';
import {
  converted,
  noted,
  person,
  PHONE,
  policy,
  rule,
  schedule,
  secretFor,
  step,
  TWILIO,
} from './accounts.ts';

const EMAIL = { email: { email_configs: [{}] } };
const SMS = { sms: { twilio_configs: [TWILIO] } };
const CALL = { call: { twilio_configs: [TWILIO] } };
const APP = { app: { ntfy_configs: [{ topic: '${name}-${secret}' }] } };

const mail = { to: 'ana@example.com' };
const sms = { ...TWILIO, to: PHONE };
const call = { ...sms, type: 'call' };
const push = { topic: `ana-${secretFor('person', 'ana')}` };

/** Converts an account in which Ana has the rules, and a policy has low urgency. */
function withRules(rules: readonly NotificationRule[], template?: object) {
  const policies = [policy('can-wait', [step(['ana'], 60)], { urgency: 'low' })];
  const conversion = converted({ people: [person('ana', { rules })], policies }, template);
  const {
    email: _email,
    name: _name,
    ...channels
  } = conversion.definitions.people[0] ?? { name: '' };
  return { channels, conversion };
}

it('each rule becomes a channel with its delay, once', () => {
  const rules = [rule('call', 5), rule('app'), rule('email'), rule('sms', 2), rule('sms', 2)];
  const { channels, conversion } = withRules(rules, { ...EMAIL, ...SMS, ...CALL, ...APP });
  expect(channels).toEqual({
    email_configs: [mail],
    ntfy_configs: [push],
    twilio_configs: [
      { ...sms, after: '2m' },
      { ...call, after: '5m' },
    ],
  });
  expect(conversion.notes).toMatchObject([
    { level: 'action', text: expect.stringContaining('subscribes') },
  ]);
});

it('a channel has an urgency only if its rules serve one urgency', () => {
  const rules = [
    rule('app', 0, 'high'),
    rule('app', 0, 'low'),
    rule('sms', 0, 'high'),
    rule('email', 0, 'low'),
    rule('email', 30, 'low'),
  ];
  const { channels, conversion } = withRules(rules, { ...EMAIL, ...SMS, ...APP });
  expect(channels).toEqual({
    email_configs: [{ ...mail, urgency: 'low' }],
    ntfy_configs: [push],
    twilio_configs: [{ ...sms, urgency: 'high' }],
  });
  expect(noted(conversion, 'approximated', 'low urgency')).toEqual(['ana']);
});

it('without a template, a person gets e-mail at once, and is named in one note', () => {
  const { channels, conversion } = withRules([rule('app'), rule('call', 5), rule('email', 10)]);
  expect(channels).toEqual({ email_configs: [mail] });
  expect(conversion.globalKeys).toEqual(['smtp_from', 'smtp_smarthost']);
  expect(noted(conversion, 'action', '')).toEqual(['ana: had app, call']);
  expect(noted(conversion, 'action', 'e-mail alone')).toHaveLength(1);
  expect(noted(conversion, 'dropped', '')).toEqual([]);
});

it('if the earliest rule has no counterpart, the other channels move forward together', () => {
  const rules = [rule('chat'), rule('sms', 3), rule('call', 10)];
  const { channels, conversion } = withRules(rules, { ...SMS, ...CALL });
  expect(channels).toEqual({ twilio_configs: [sms, { ...call, after: '7m' }] });
  expect(noted(conversion, 'approximated', 'notified earlier')).toEqual(['ana: by 3m']);
  expect(noted(conversion, 'dropped', 'rule is left out')).toEqual(['ana: chat']);
  expect(conversion.globalKeys).toEqual([]);
});

it("an SMS replaces the vendor's app if another rule reveals the number", () => {
  const rules = [rule('app'), rule('email'), rule('call', 5)];
  const { channels, conversion } = withRules(rules, { ...EMAIL, ...SMS, ...CALL });
  expect(channels).toEqual({
    email_configs: [mail],
    twilio_configs: [
      { ...sms, urgency: 'high' },
      { ...call, after: '5m' },
    ],
  });
  expect(noted(conversion, 'approximated', 'another method')).toEqual(['ana: SMS in place of app']);
  expect(noted(conversion, 'action', '')).toEqual([]);
});

it('a person who loses SMS and calls for lack of a phone number needs attention', () => {
  const hidden = [rule('sms'), rule('call', 5)].map((each) => ({ ...each, address: null }));
  const lost = (rules: readonly NotificationRule[], template: object) =>
    noted(withRules(rules, template).conversion, 'action', 'phone number');
  expect(lost(hidden, { ...APP, ...SMS, ...CALL })).toEqual(['ana: had call, SMS']);
  expect(lost(hidden, SMS)).toEqual(['ana: had call, SMS']);
  expect(lost(hidden, APP)).toEqual([]);
  expect(lost([...hidden, rule('sms', 9)], { ...APP, ...SMS })).toEqual([]);
});

it('a person whom no channel of the template can reach falls back to e-mail', () => {
  const { channels, conversion } = withRules([rule('app')], SMS);
  expect(channels).toEqual({ email_configs: [mail] });
  expect(conversion.globalKeys).toEqual(['smtp_from', 'smtp_smarthost']);
  expect(noted(conversion, 'action', 'e-mail alone')).toEqual(['ana: had app']);
});

it.each([[[]], [[rule('email')]]])(
  'a template with only an app reaches a person with the rules %j, and needs no mail server',
  (rules) => {
    const { channels, conversion } = withRules(rules, APP);
    expect(channels).toEqual({ ntfy_configs: [push] });
    expect(conversion.globalKeys).toEqual([]);
  },
);

it('a person who is only called gets e-mail from a policy of low urgency', () => {
  expect(withRules([rule('call')], CALL).channels).toEqual({
    twilio_configs: [call],
    email_configs: [{ ...mail, urgency: 'low' }],
  });
});

it("the template's own after and urgency hold", () => {
  const template = {
    twilio_configs: [
      { ...TWILIO, urgency: 'high' },
      { ...call, to: '${phone}', after: '5m' },
    ],
    ...APP,
  };
  expect(withRules([rule('app'), rule('sms'), rule('call', 1)], template).channels).toEqual({
    ntfy_configs: [push],
    twilio_configs: [
      { ...sms, urgency: 'high' },
      { ...call, after: '5m' },
    ],
  });
});

it('a person with chat alone is told that the phone needs a channel', () => {
  const ana = person('ana', { slackId: 'U123', rules: [rule('chat'), rule('app')] });
  const conversion = converted(
    { people: [ana] },
    { chat: { slack_configs: [{ channel: '${slack_id}' }] } },
  );
  expect(conversion.definitions.people).toEqual([
    { name: 'ana', email: ana.email, slack_id: 'U123', slack_configs: [{ channel: 'U123' }] },
  ]);
  expect(noted(conversion, 'action', 'still needs a channel')).toEqual(['ana: had app']);
});

it('an address is percent-encoded in a URL, and only there', () => {
  const ana = person('ana', { email: "o'a&b+c@example.com", rules: [rule('sms')] });
  const url = 'https://sms.example.com/{{ .Status }}?to=${phone}&by=${email}';
  const template = { webhook_configs: [{ url, payload: { to: 'Send to ${phone}' } }] };
  expect(converted({ people: [ana] }, template).definitions.people[0]?.['webhook_configs']).toEqual(
    [
      {
        url: "https://sms.example.com/{{ .Status }}?to=%2B15005550009&by=o'a%26b%2Bc%40example.com",
        payload: { to: `Send to ${PHONE}` },
      },
    ],
  );
});

it('an address that could be a template, a variable or a second address is never filled in', () => {
  const people = ['{{.Status}}@example.com', '${HOME}@example.com', 'a,b@example.com'].map(
    (address, i) => person(`p${i}`, { email: address, rules: [{ ...rule('email'), address }] }),
  );
  const conversion = converted({ people });
  expect(conversion.definitions.people.map((each) => each['email_configs'])).toEqual(
    people.map(({ login }) => [{ to: login }]),
  );
  expect(noted(conversion, 'dropped', 'not usable')).toHaveLength(3);
});

it('a channel that is invalid for one person is left out with a note', () => {
  const people = [person('ana', { login: `${'a'.repeat(40)}@example.com`, rules: [rule('app')] })];
  const conversion = converted({ people }, APP);
  expect(conversion.definitions.people[0]).not.toHaveProperty('ntfy_configs');
  expect(noted(conversion, 'action', 'is not valid')).toEqual([expect.stringContaining('topic')]);
});

it('a channel with one destination for everybody gets a note', () => {
  const people = [person('ana'), person('ben')];
  const conversion = converted({ people }, { ntfy_configs: [{ topic: 'ops' }] });
  expect(noted(conversion, 'action', 'no placeholder')).toEqual(['ntfy_configs']);
});

it('no two people have one email or slack_id, but both keep their channel', () => {
  const conversion = converted({
    people: [
      person('ana', { slackId: 'U1' }),
      person('admin', { email: 'ANA@example.com', slackId: 'U1' }),
    ],
  });
  expect(conversion.definitions.people).toEqual([
    { name: 'admin', email_configs: [{ to: 'ANA@example.com' }] },
    { name: 'ana', email: 'ana@example.com', email_configs: [mail] },
  ]);
  expect(noted(conversion, 'dropped', 'same e-mail')).toEqual(['admin: ANA@example.com']);
  expect(noted(conversion, 'dropped', 'same Slack')).toEqual(['admin: U1', 'ana: U1']);
});

it('a person without any channel is named with the schedules and policies that lose the person', () => {
  const conversion = converted({
    people: [person('ana'), person('ben', { login: 'ben', email: null, rules: [rule('app')] })],
    schedules: [schedule('primary', ['ana', 'ben']), schedule('other', ['ana'])],
    policies: [policy('urgent', [step(['ana', 'ben'], 5)])],
  });
  expect([...conversion.names.person.keys()]).toEqual(['ana']);
  expect(noted(conversion, 'action', 'has no channel')).toEqual(['ben: has shifts in primary']);
  expect(noted(conversion, 'action', 'not imported')).toEqual(
    expect.arrayContaining(['primary: ben', 'urgent: ben']),
  );
});

it('a note says that e-mail is left out only if the person gets no e-mail', () => {
  const reached = withRules([rule('email'), rule('sms')], SMS).conversion;
  const fallenBack = withRules([rule('email')], SMS).conversion;
  expect(noted(reached, 'dropped', 'gets no e-mail')).toEqual(['ana']);
  expect(noted(fallenBack, 'dropped', '')).toEqual([]);
});

it('a person keeps the earliest 64 channels, and a note asks for action', () => {
  const rules = Array.from({ length: 65 }, (_, minutes) => rule('email', minutes));
  const conversion = converted({ people: [person('ana', { rules })] });
  const channels = conversion.definitions.people[0]?.['email_configs'] as unknown[];
  expect([channels.length, channels.at(-1)]).toEqual([64, { ...mail, after: '1h3m' }]);
  expect(noted(conversion, 'action', 'more channels than fit')).toEqual(['ana']);
});
