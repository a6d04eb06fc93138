/** What Alertmanager 0.35 has added to its integrations, templates and time intervals. */

import { describe, expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { renderedTree } from '../../../../src/io/connectors/notify/template-tree.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { notification, STARTED } from './notifications.ts';
import { sendThrough } from './send-through.ts';

const URL = 'http://127.0.0.1:9';
const SLACK = `app_url: '${URL}/chat.postMessage', app_token: xoxb-1, channel: '#ops'`;
const OK = () => ({ status: 200, body: '{"ok": true, "success": true}' });

function read(receiver: string, more = '') {
  const source = `route: {receiver: team}\nreceivers: [{name: team, ${receiver}}]\n${more}`;
  return readConfig(source, { file: 'c.yml' });
}

function commandOf(receiver: string, more = '') {
  const result = read(receiver, more);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return { kind: 'config' as const, ...result.command };
}

describe('post_updates_to_thread of Slack', () => {
  const first = { channel: 'C1', ts: '1.0' };

  /** Each request is given as its method, and the message that it updates or replies to. A new message gets `ts` 2.0. */
  async function send(keys: string, others: Partial<Delivery>, refusal = '') {
    const { requests, result } = await sendThrough(
      'slack',
      `{${SLACK}, post_updates_to_thread: true${keys}}`,
      ({ body }) => {
        const isRefused = refusal !== '' && /"(?:thread_)?ts"/.test(body);
        const answer = isRefused
          ? { ok: false, error: refusal }
          : { ok: true, channel: 'C1', ts: '2.0' };
        return { status: 200, body: JSON.stringify(answer) };
      },
      others,
    );
    const calls = requests.map(({ body, url }) => {
      const { channel, thread_ts: thread, ts } = JSON.parse(body) as Record<string, string>;
      return [url.split('.').at(-1), channel, ts ?? thread ?? 'new'].join(' ');
    });
    return { calls, result: result.result, receipt: result.receipt };
  }

  it('makes every later notification a reply to the first message', async () => {
    expect(await send('', {})).toMatchObject({
      calls: ['postMessage #ops new'],
      receipt: { channel: 'C1', ts: '2.0' },
    });
    const second = await send('', { receipt: first });
    expect(second.receipt).toEqual({ channel: 'C1', ts: '2.0', thread_ts: '1.0' });
    const third = await send('', { receipt: second.receipt ?? {} });
    expect([...second.calls, ...third.calls]).toEqual(['postMessage C1 1.0', 'postMessage C1 1.0']);
  });

  it('with update_message updates the first message, and replies to it', async () => {
    expect(await send(', update_message: true', { receipt: first })).toEqual({
      calls: ['update C1 1.0', 'postMessage C1 1.0'],
      result: 'delivered',
      receipt: first,
    });
  });

  it.each([
    ['', 'cannot_reply_to_message'],
    [', update_message: true', 'message_not_found'],
  ])('starts a new thread if the first message is gone%s', async (keys, refusal) => {
    expect(await send(keys, { receipt: first }, refusal)).toEqual({
      calls: [expect.stringContaining('C1 1.0'), 'postMessage #ops new'],
      result: 'delivered',
      receipt: { channel: 'C1', ts: '2.0' },
    });
  });

  it('is refused for an incoming webhook, which returns no id of its message', () => {
    expect(
      read(`slack_configs: [{api_url: '${URL}', post_updates_to_thread: true}]`),
    ).toMatchObject({
      problems: [{ message: expect.stringContaining('post_updates_to_thread needs the URL') }],
    });
  });
});

it.each([
  [
    'rocketchat',
    `api_url: '${URL}', token: a, token_id: b, message_text: '{{ .Status }}'`,
    { text: 'firing' },
  ],
  [
    'incidentio',
    `url: '${URL}', alert_source_token: a, metadata: {host: '{{ .CommonLabels.host }}', tier: 1}`,
    { metadata: { host: 'a', tier: '1' }, version: '1' },
  ],
])('%s sends its new key, rendered', async (type, keys, expected) => {
  const { requests } = await sendThrough(type, `{${keys}}`, OK);
  expect(JSON.parse(requests[0]?.body ?? '')).toMatchObject(expected);
});

it('the timeout of Telegram becomes the time limit of its requests', () => {
  const { config } = commandOf("telegram_configs: [{bot_token: '1:a', chat_id: 1, timeout: 1.5s}]");
  expect(config.receivers[0]?.integrations[0]?.settings).toContain('"timeout_ms":1500');
});

it('a range of weekdays may pass the end of the week', () => {
  const interval =
    "time_intervals: [{name: w, time_intervals: [{weekdays: ['friday:monday', 'saturday:sunday']}]}]";
  const ranges = commandOf('', interval).config.timeIntervals[0]?.parts[0]?.weekdays;
  expect(ranges?.map(({ from, to }) => `${from}-${to}`)).toEqual(['5-6', '0-1', '6-6', '0-0']);
});

describe('a template', () => {
  const { exact } = notificationTexts(
    { notification: notification(), externalUrl: URL },
    { clock: patientClock, zones: timeZones },
  );
  const ofAlert = (pipeline: string): string =>
    exact(`{{ range .Alerts }}{{ ${pipeline} }}{{ end }}`);

  it.each([
    ['.StartsAt | addDuration "-30m"', String(STARTED - 1_800_000)],
    ['addDuration .StartsAt "1h0.5s" | printf "%d"', String(STARTED + 3_600_500)],
    ['list 1 "a" 2.5 true | join ", "', '1, a, 2.5, true'],
    ['list | join ", "', ''],
  ])('renders %s', (pipeline, expected) => {
    expect(ofAlert(pipeline)).toBe(expected);
  });

  it.each(['', '5', '1d', '1h-5m', '1..2s', 'm'])('fails for the duration "%s"', (text) => {
    expect(() => ofAlert(`addDuration "${text}" .StartsAt`)).toThrow('invalid duration');
  });

  it('of a JSON field gives a string for a number in quotes', () => {
    const values = ['"15129"', '15129', '"db" is down'].map((text) =>
      renderedTree(text, (same) => same),
    );
    expect(values).toEqual(['15129', 15_129n, '"db" is down']);
  });
});

it('a receiver stores its labels', () => {
  const command = commandOf('labels: {team: db, name: team}');
  expect(command.config.receivers[0]?.labels).toEqual(['team', 'db']);
});
