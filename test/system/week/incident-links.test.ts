/** Takes the links out of delivered messages, and opens them in the history of the same node. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { clockDetail } from '../../../src/commands/cluster/clock-records.ts';
import { addressOfAlert } from '../../../src/io/base/lib/incident-link.ts';
import {
  incidentAddress,
  parseIncidentAddress,
} from '../../../src/io/base/lib/text/incident-id.ts';
import { timeZones } from '../../../src/io/base/lib/time/template-zones.ts';
import type { Notifier } from '../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { createNotifiers } from '../../../src/io/connectors/notify/notifiers.ts';
import { findIncident } from '../../../src/io/replay/incidents/lookup.ts';
import { withTimes } from '../../../src/io/replay/reader/times.ts';
import { temporaryFolder } from '../../io/cli/recording.ts';
import { NOON, openHarness } from '../../io/daemon/http/harness.ts';
import { logOf } from '../../io/daemon/http/noted-firings.ts';
import { recordingOf, writeJournal } from '../../io/replay/journal/journals.ts';
import { fingerprintOf, MINUTE } from '../../projections/on-call/scenario.ts';
import { Leader } from './leader.ts';
import { EXTERNAL_URL } from './team.ts';

const DAY = 1_440;
const SLACK = 'slack_configs: [{api_url: ORIGIN, channel: ops, send_resolved: true}]';
const PUSHOVER = 'pushover_configs: [{api_url: ORIGIN, user_key: ana, token: app}]';
const TELEGRAM =
  'telegram_configs: [{interactive: false, api_url: ORIGIN, bot_token: bot, chat_id: 1}]';

const host = (name: string, alertname = 'HostDown') => ({ alertname, instance: name });

/** Starts a server that passes on the query and the body of each request, and returns its origin. */
async function listen(onRequest: (text: string) => void): Promise<string> {
  const server = createServer((request, response) => {
    const query = [...new URL(request.url ?? '', 'http://sink').searchParams.values()];
    void textOf(request).then((body) => {
      onRequest([...query, body].join('\n'));
      response.end('ok');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Runs a leader whose receivers only keep what they get. All times are minutes after noon. */
async function company({ chat = SLACK, phone = PUSHOVER, route = 'repeat_interval: 3d' } = {}) {
  const harness = await openHarness();
  const file = `
route: {receiver: chat, group_by: [alertname], escalation: ops, ${route}}
receivers: [{name: chat, ${chat}}]
people: [{name: ana, ${phone}}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 10d}]}]
checks: [{name: DiskFull, series: '*.disk', above: 90}]`;
  const requests: string[] = [];
  const origin = await listen((text) => requests.push(text));
  const read = readConfig(file.replaceAll('ORIGIN', origin), {
    file: 'c.yml',
    externalUrl: EXTERNAL_URL,
  });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([
    { kind: 'config', ...read.command },
    { kind: 'linkKey', key: 'the key' },
  ]);
  const real = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
  onTestFinished(() => real.close());
  const attempts: { to: string; reason: string; text: string; isDelivered: boolean }[] = [];
  const service = { isDown: false };
  const keeping = (notifier: Notifier): Notifier => ({
    ...notifier,
    async send(delivery, signal) {
      const { reason, receiver: to } = delivery.notification;
      await notifier.send(delivery, signal);
      const text = requests.pop() ?? '';
      attempts.push({ to, reason, text, isDelivered: !service.isDown });
      return service.isDown
        ? { result: 'retry', status: 503, detail: '', retryAfterMs: 30 * MINUTE }
        : { result: 'delivered', status: 200, detail: '' };
    },
  });
  const leader = new Leader(
    harness,
    'n1',
    new Map([...real.byType].map(([type, each]) => [type, keeping(each)])),
  );

  /** The alerts whose sender will report a recovery, by the time of that recovery. */
  const recoveries = new Map<number, readonly object[]>();
  const push = (all: readonly object[], endsAt: number) =>
    harness.post(
      '/api/v2/alerts',
      all.map((labels) => ({ labels, endsAt: new Date(endsAt) })),
    );

  async function until(minute: number): Promise<void> {
    const { clock } = harness;
    const end = NOON + minute * MINUTE;
    while (clock.now() < end) {
      const recoveryAt = Math.min(...recoveries.keys());
      clock.advance(Math.max(1, Math.min(end, leader.wakeAt, recoveryAt) - clock.now()));
      if (clock.now() >= recoveryAt) {
        await push(recoveries.get(recoveryAt), clock.now());
        recoveries.delete(recoveryAt);
      }
      await leader.work();
    }
  }

  /** Lets alerts fire from the minute `from` to the minute `to`. */
  async function fire(from: number, to: number, ...all: readonly object[]): Promise<void> {
    await until(from);
    await push(all, NOON + (to + 5) * MINUTE);
    recoveries.set(NOON + to * MINUTE, all);
  }

  /** Names the incident that the first link of a text opens, by its first host and its start. */
  async function open(text: string): Promise<string> {
    const address = parseIncidentAddress(/#\/incidents\/([\w-]+)/.exec(text)?.[1] ?? '');
    if (address === null) return 'no link';
    const folder = await temporaryFolder();
    const log = logOf(harness.node);
    await writeJournal(folder, log);
    const recording = await withTimes(recordingOf(log, [folder]));
    const { incident } = await findIncident(recording, address, { onProgress: () => undefined });
    if (incident === null) return 'not found';
    return `${incident.first.labels.at(-1)} at ${Math.round((incident.first.seenAt - NOON) / MINUTE)}`;
  }

  const deliveredTo = (name: string) =>
    attempts.filter(({ isDelivered, to }) => isDelivered && to === name);
  const opened = (name: string) =>
    Promise.all(
      deliveredTo(name).map(async ({ reason, text }) => `${reason}: ${await open(text)}`),
    );
  return { attempts, deliveredTo, fire, harness, open, opened, service, until };
}

test('the first page, a repeat after three days and the resolution open one incident, and a later page opens the next', async () => {
  const { fire, opened, until } = await company({
    route: 'repeat_interval: 3d, group_interval: 3h',
  });
  await fire(1, 4 * DAY + 10, host('web1'));
  await fire(4 * DAY + 200, 5 * DAY, host('web1'));
  await until(4 * DAY + 400);

  expect(await opened('chat')).toEqual([
    'first notification: web1 at 1',
    'repeat interval elapsed: web1 at 1',
    'all alerts resolved: web1 at 1',
    'first notification: web1 at 5960',
  ]);
  expect((await opened('ana'))[0]).toBe('escalation step: web1 at 1');
});

test('in a group with an old and a new incident, the link opens the incident of the alert that caused the message', async () => {
  const { fire, opened, until } = await company();
  await fire(1, DAY, host('web1'));
  await fire(180, 200, host('web2'));
  await until(220);

  expect(await opened('chat')).toEqual([
    'first notification: web1 at 1',
    'new alerts added: web2 at 180',
    'some alerts resolved: web2 at 180',
  ]);
});

test('a message that is retried for hours keeps its text', async () => {
  const { attempts, fire, opened, service, until } = await company({ route: 'group_interval: 1d' });
  service.isDown = true;
  await fire(1, DAY, host('web1'));
  await until(300);
  service.isDown = false;
  await until(400);

  const texts = attempts.filter(({ to }) => to === 'chat').map(({ text }) => text);
  expect([texts.length > 5, new Set(texts).size]).toEqual([true, 1]);
  expect(await opened('chat')).toEqual(['first notification: web1 at 1']);
});

test('a bundle and a digest open the incident of the first alert that they name', async () => {
  const { deliveredTo, fire, open, until } = await company({
    chat: `${SLACK}, digest: {limit: 2, per: 1h}`,
  });
  await fire(
    1,
    20,
    ...'A B C D E F G H I J K L'.split(' ').map((name) => host(`host-${name}`, name)),
  );
  await until(200);

  const messages = [...deliveredTo('ana'), ...deliveredTo('chat')];
  expect(messages.map(({ reason }) => reason)).toEqual(
    expect.arrayContaining(['bundle', 'digest']),
  );
  for (const { text } of messages)
    expect(await open(text)).toBe(`${/host-\w/.exec(text)?.[0]} at 1`);
});

test('after the clock was set back by two hours, a link still opens its own incident', async () => {
  const { fire, harness, opened, until } = await company();
  await until(1);
  const detail = clockDetail('n1', -120 * MINUTE);
  harness.node.fold([
    {
      kind: 'admin',
      action: 'acceptClock',
      subject: 'n1',
      detail,
      actor: { kind: 'node', name: 'n1' },
    },
  ]);
  await fire(200, 210, host('web1'));
  await fire(310, 330, host('web1'));
  await until(320);

  // The wall clock gains one minute on log time in about a hundred minutes.
  expect(await opened('chat')).toEqual([
    'first notification: web1 at 82',
    'all alerts resolved: web1 at 82',
    'first notification: web1 at 193',
  ]);
});

test('the links of a message with many alerts search the audit for a clock record only once', async () => {
  const { node } = await openHarness();
  const actor = { kind: 'user', name: 'ana' } as const;
  const event = { kind: 'admin', action: 'acceptClock', subject: 'n1', detail: '', actor } as const;
  node.fold(Array.from({ length: 100 }, () => event));
  let reads = 0;
  const audit = new Proxy(node.view().state.audit, {
    get: (target, key) => (reads++, Reflect.get(target, key) as unknown),
  });
  const state = { ...node.view().state, audit };
  const alert = { endsAt: 0, fingerprint: fingerprintOf(host('web1')), resolved: false };

  addressOfAlert(alert, NOON + MINUTE, state);
  const readsForOneLink = reads;
  for (let i = 0; i < 50; i++) addressOfAlert(alert, NOON + MINUTE + i, state);

  expect(readsForOneLink).toBeGreaterThanOrEqual(100);
  expect(reads).toBe(readsForOneLink);
});

test.for([PUSHOVER, TELEGRAM])(
  "a responder's message says what is wrong and who asks, and its links open the incident: %s",
  async (phone) => {
    const { deliveredTo, fire, harness, open, until } = await company({ phone });
    await fire(1, DAY, host('web1'));
    await until(5);
    const incident = incidentAddress(NOON + MINUTE, fingerprintOf(host('web1')));
    await harness.post('/tocsin/v1/pages', {
      to: 'ana',
      summary: 'HostDown on web1',
      author: 'ben',
      incident,
    });
    await until(6);

    const { text = '' } = deliveredTo('ana').at(-1) ?? {};
    const page = await harness.get(/\/ack\/[\w-]+/.exec(text)?.[0] ?? '');
    expect(text).toContain('[FIRING:1] Page from ben to ana');
    expect(text).toMatch(/(?:ana: |\n)HostDown on web1(?:\n|\\n)Acknowledge/);
    expect([await open(text), await open(page.text)]).toEqual(['web1 at 1', 'web1 at 1']);
  },
);

test("the source of a check's alert is its incident", async () => {
  const { harness, opened, until } = await company({ phone: TELEGRAM });
  await until(1);
  harness.node.fold([
    {
      kind: 'observe',
      source: 'carbon',
      names: ['db1.disk'],
      ids: Int32Array.of(-1),
      values: Float64Array.of(97),
    },
  ]);
  await until(5);

  expect(await opened('ana')).toEqual(['escalation step: db1.disk at 1']);
});
