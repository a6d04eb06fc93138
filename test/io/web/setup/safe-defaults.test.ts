/** The defaults that the forms and the guided setup give to new people, channels and schedules. */

import { expect, test } from 'vitest';
import {
  withSafeDefaults,
  withUpdatedDefaults,
} from '../../../../src/io/web/views/definitions/forms/safe-defaults.ts';
import {
  newPerson,
  ntfyServerOf,
  withPhone,
} from '../../../../src/io/web/views/setup/person-definition.ts';

const PROVIDERS = {
  sms: true,
  call: true,
  pushover: false,
  ntfy: { url: 'https://ntfy.example/' },
};
const to = '+15005550009';
const SMS = { to };
const CALL = { to, type: 'call' };

const channelsOf = (person: object): unknown =>
  withSafeDefaults('people', { ...person })['twilio_configs'];

test('the setup makes a push message, an SMS and a call of a topic and a number', () => {
  const phone = { server: 'https://ntfy.example', topic: 't' };
  expect(newPerson({ email: 'ana@example.com', number: to, phone }, PROVIDERS)).toEqual({
    email: 'ana@example.com',
    shift_notice: '12h',
    ntfy_configs: [{ topic: 't' }],
    twilio_configs: [
      { to, urgency: 'high' },
      { to, type: 'call', after: '5m' },
    ],
  });
});

test.each([
  ['no other channel', {}, undefined],
  ['ntfy', { ntfy_configs: [{}] }, 'high'],
  ['ntfy with a delay', { ntfy_configs: [{ after: '5m' }] }, undefined],
  ['ntfy for high urgency', { ntfy_configs: [{ urgency: 'high' }] }, undefined],
])(
  'beside %s, a call and a second SMS, an SMS has the urgency that loses no warning',
  (_, others, urgency) => {
    const [first, second] = channelsOf({ ...others, twilio_configs: [SMS, SMS, CALL] }) as {
      urgency?: string;
    }[];
    expect([first?.urgency, second?.urgency]).toEqual([urgency, urgency]);
  },
);

test('an SMS takes the quiet messages again when the user removes the other channel', () => {
  const after = { twilio_configs: [{ to, urgency: 'high', interactive: false }] };
  const before = { ...after, ntfy_configs: [{}] };
  expect(withUpdatedDefaults('people', { before, after, stored: null })).toEqual({
    twilio_configs: [{ to, interactive: false }],
  });
});

test('a stored person and their channels stay as they are, but a new channel gets its defaults', () => {
  const stored = { twilio_configs: [SMS] };
  const edit = (before: object, after: object) =>
    withUpdatedDefaults('people', { before: { ...before }, after: { ...after }, stored });
  const withPush = { ...stored, ntfy_configs: [{}] };
  expect(edit(stored, withPush)).toEqual(withPush);
  const renumbered = { ...withPush, twilio_configs: [{ to: '+15005550010' }] };
  expect(edit(withPush, renumbered)).toEqual(renumbered);
  expect(edit(withPush, { ...withPush, twilio_configs: [SMS, {}] })).toEqual({
    ...withPush,
    twilio_configs: [SMS, { urgency: 'high' }],
  });
});

test('a stored SMS takes the quiet messages when the last channel that took them is removed', () => {
  const urgent = { to, urgency: 'high' };
  const withoutPush = (twilio_configs: object[], others = {}) => {
    const after = { twilio_configs, ...others };
    const stored = { ...after, ntfy_configs: [{}] };
    return withUpdatedDefaults('people', { before: stored, after, stored });
  };
  expect(withoutPush([urgent])).toEqual({ twilio_configs: [{ to }] });
  expect(withoutPush([urgent], { email_configs: [{}] })).toMatchObject({
    twilio_configs: [urgent],
  });
  expect(withoutPush([urgent, { to }])).toEqual({ twilio_configs: [urgent, { to }] });
});

test('a new schedule tells the next shift which alerts are acknowledged', () => {
  expect(withSafeDefaults('schedules', {})).toEqual({ announce: { people: true } });
});

test('a token for a channel that inherits its server is sent to that server, and not to ntfy.sh', () => {
  const person = withPhone({ ntfy_configs: [{ topic: 't' }] }, { token: 'tk' }, PROVIDERS);
  expect(person).toEqual({
    ntfy_configs: [{ topic: 't', api_url: 'https://ntfy.example/', token: 'tk' }],
  });
  expect(ntfyServerOf({ ntfy_configs: [{ token: 'tk' }] }, PROVIDERS)).toBe('https://ntfy.sh');
});

test('a new chat of a receiver hears the whole story, and a stored chat stays as it is', () => {
  const stored = { slack_configs: [{ channel: '#old' }] };
  const after = { slack_configs: [...stored.slack_configs, {}] };
  expect(withUpdatedDefaults('receivers', { before: stored, after, stored })).toEqual({
    slack_configs: [
      { channel: '#old' },
      { send_resolved: true, send_acknowledged: true, username: 'Tocsin' },
    ],
  });
});

test('a new receiver with a chat hears the end of a silenced alert, and a stored receiver keeps its contract', () => {
  const edit = { before: {}, after: { slack_configs: [{}] } };
  const contracts = [null, {}].map(
    (stored) => withUpdatedDefaults('receivers', { ...edit, stored })['resolved_contract'],
  );
  expect(contracts).toEqual(['always', undefined]);
});
