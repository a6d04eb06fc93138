/** Which integrations may have the key `send_acknowledged`, and how the key is stored and shown. */

import { expect, test } from 'vitest';
import { alertmanagerConfig } from '../../../src/io/config/alertmanager-text.ts';
import { configOf, problemsOf } from './reading.ts';

const TWILIO = `account_sid: AC${'1'.repeat(32)}, auth_token: t, from: '+15005550006', to: '+15005550009'`;
const HOOK = "url: 'http://127.0.0.1:1'";

function fileWith(type: string, keys: string): string {
  return `route: {receiver: team}\nreceivers: [{name: team, ${type}_configs: [{${keys}}]}]\n`;
}

test.each([
  ['webhook', HOOK],
  ['twilio', TWILIO],
])('%s stores the key only if it is true, and keeps its other settings', (type, keys) => {
  const [without, off, on] = ['', ', send_acknowledged: false', ', send_acknowledged: true'].map(
    (key) => configOf(fileWith(type, keys + key)).receivers[0]?.integrations[0],
  );
  expect(off).toStrictEqual(without);
  expect(on).toStrictEqual({ ...without, sendAcknowledged: true });
});

test.each([
  ['twilio', `${TWILIO}, type: call`, 'a call cannot have send_acknowledged'],
  ['pagerduty', 'routing_key: k', 'pagerduty cannot have send_acknowledged'],
  ['opsgenie', 'api_key: k', 'opsgenie cannot have send_acknowledged'],
  ['forward', "urls: ['http://127.0.0.1:1']", 'forward cannot have send_acknowledged'],
])('%s with %s refuses the key', (type, keys, expected) => {
  expect(problemsOf(fileWith(type, `${keys}, send_acknowledged: true`))).toEqual([
    expect.stringContaining(expected),
  ]);
});

test('the text for amtool has none of the keys that Tocsin adds to an integration', () => {
  const added = 'send_acknowledged: true, interactive: true, socket_token: s, socket_token_file: f';
  expect(alertmanagerConfig(fileWith('slack', `channel: ops, ${added}`))).toBe(
    alertmanagerConfig(fileWith('slack', 'channel: ops')),
  );
  expect(
    alertmanagerConfig(fileWith('pushover', 'sound: a, api_url: u, known_people_only: true')),
  ).toBe(alertmanagerConfig(fileWith('pushover', 'sound: a')));
});
