/** What Tocsin's own API says about intakes and their alerts, and the definitions of intakes. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { stateChanges } from '../../../../../src/io/daemon/http/tocsin/state-changes.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { openHarness, type ApiHarness } from '../harness.ts';
import { harnessWithIntakes, event, KEY } from './intake-harness.ts';

const send = (harness: ApiHarness, method: string, path: string, body?: unknown) =>
  harness.request(`/tocsin/v1/${path}`, { method, body: JSON.stringify(body) });
const read = async (harness: ApiHarness, path: string) =>
  (await harness.get(`/tocsin/v1/${path}`)).json();
const trigger = (harness: ApiHarness, id: string) =>
  harness.post(`/in/webhook/${KEY}`, { alert_uid: id, title: 'Down' });

test("API v2 has the sender's text as it came, and links to the sender's URL if there is one", async () => {
  const harness = await harnessWithIntakes();
  const annotations = { summary: '{{ 1 }} {{ $labels.severity }}', url: 'https://z.example.com/1' };
  harness.node.fold([event('trigger', '1', { annotations }), event('trigger', '2')]);
  const alertWith = async (id: string) =>
    (await harness.get(`/api/v2/alerts?filter=intake_id=${id}`)).json();
  expect(await alertWith('1')).toMatchObject([{ annotations, generatorURL: annotations.url }]);
  expect(await alertWith('2')).toMatchObject([
    { generatorURL: expect.stringContaining('#/alerts/') },
  ]);
});

describe('/attention', () => {
  test('lists an intake while it is at max_open', async () => {
    const harness = await harnessWithIntakes(`{name: zabbix, key: ${KEY}, max_open: 1}`);
    harness.node.fold([event('trigger', '1')]);
    expect(await read(harness, 'attention')).toMatchObject({ fullIntakes: { names: ['zabbix'] } });
    harness.node.fold([event('close', '1')]);
    expect(await read(harness, 'attention')).not.toHaveProperty('fullIntakes');
  });

  test('lists an intake that has refused a request for a day, whatever it accepts later', async () => {
    const harness = await harnessWithIntakes();
    harness.node.fold([{ ...event('close', ''), events: [], refusal: 'message is missing' }]);
    harness.clock.advance(86_399_000);
    harness.node.fold([event('close', '1')]);
    expect(await read(harness, 'attention')).toMatchObject({
      refusingIntakes: { names: ['zabbix'] },
    });
    expect(await read(harness, 'intakes/zabbix')).toHaveProperty('status.hasRecentRefusal', true);
    harness.clock.advance(2_000);
    expect(await read(harness, 'attention')).not.toHaveProperty('refusingIntakes');
    expect(await read(harness, 'intakes/zabbix')).not.toHaveProperty('status.hasRecentRefusal');
  });

  test('counts requests with an unknown key for an hour, and neither shows the key nor appends to the log', async () => {
    const harness = await harnessWithIntakes();
    const wrong = 'stale-key-0123456789';
    const { index } = harness.node.view();
    for (const key of ['admin', wrong, wrong])
      expect((await harness.post(`/in/webhook/${key}`, {})).status).toBe(401);
    await harness.post('/in/pagerduty/v2/enqueue', { routing_key: wrong });
    harness.clock.advance(3_599_000);
    const attention = await read(harness, 'attention');
    expect(attention).toMatchObject({
      unknownIntakeKeys: { count: 3, lastAddress: '127.0.0.1', lastFormat: 'pagerduty' },
    });
    const warnings = harness.logLines.filter((line) => line.includes('unknown key'));
    expect(warnings.map((line) => JSON.parse(line))).toMatchObject(
      ['webhook', 'webhook', 'pagerduty'].map((format) => ({ address: '127.0.0.1', format })),
    );
    expect(JSON.stringify([attention, harness.logLines])).not.toContain(wrong);
    expect(harness.node.view().index).toBe(index);
    harness.clock.advance(1_000);
    expect(await read(harness, 'attention')).not.toHaveProperty('unknownIntakeKeys');
    await harness.post(`/in/webhook/${wrong}`, {});
    expect(await read(harness, 'attention')).toMatchObject({ unknownIntakeKeys: { count: 1 } });
    expect((await trigger(harness, '1')).status).toBe(200);
  });

  test('ignores an unknown key if the cluster has no intakes', async () => {
    const harness = await openHarness();
    expect((await trigger(harness, '1')).status).toBe(401);
    expect(await read(harness, 'attention')).not.toHaveProperty('unknownIntakeKeys');
  });

  test('names the intake whose own route reaches nobody', async () => {
    const harness = await harnessWithIntakes(
      `{name: zabbix, key: ${KEY}, routes: [{receiver: empty, escalation: unreachable}]}`,
    );
    harness.node.fold([event('trigger', '1', { labels: { alertname: 'HostDown' } })]);
    expect(await read(harness, 'attention')).toMatchObject({
      reachingNobody: { source: { kind: 'intakes', name: 'zabbix' }, matchers: null },
    });
  });
});

test('the event stream reports an event that changes only the status of its intake', async () => {
  const harness = await harnessWithIntakes();
  const before = harness.node.view().state;
  harness.node.fold([event('close', 'not open')]);
  const after = harness.node.view().state;
  expect(stateChanges(before, after)).toMatchObject({ alerts: [], intakes: true });
  expect(stateChanges(after, after)).not.toHaveProperty('intakes');
});

test('the setup and the routing answers know the own route of an intake', async () => {
  const harness = await harnessWithIntakes(
    `{name: zabbix, key: ${KEY}, routes: [{receiver: chat}]}`,
  );
  expect(await read(harness, 'setup')).toMatchObject({
    source: { kind: 'intakes', name: 'zabbix' },
  });
  expect((await harness.get('/tocsin/v1/routing/match?label=intake%3Dzabbix')).text).toContain(
    '"ownRouteOf":"zabbix"',
  );
});

describe('an intake of the API', () => {
  async function withOpenAlert(): Promise<ApiHarness> {
    const harness = await harnessWithIntakes('');
    const routes = [{ receiver: 'ops', escalation: 'urgent' }];
    for (const [path, body] of Object.entries({
      'receivers/ops': {},
      'escalations/urgent': { steps: [{ notify: ['ana'] }] },
      'intakes/kuma': { key: KEY, routes },
      'subscriptions/mine': {
        matchers: ['intake="kuma"', 'alertname="kuma"', 'team="kuma"'],
        receiver: 'chat',
      },
    }))
      expect((await send(harness, 'PUT', `definitions/${path}`, body)).status).toBe(201);
    expect((await trigger(harness, '1')).status).toBe(200);
    return harness;
  }

  test('never shows its key, and keeps the key if the mask is sent back', async () => {
    const harness = await withOpenAlert();
    for (const path of [
      'intakes',
      'intakes/kuma',
      'definitions',
      'config',
      'audit',
      'status',
      'routing',
    ])
      expect((await harness.get(`/tocsin/v1/${path}`)).text).not.toContain(KEY);
    const { definition } = (await read(harness, 'intakes/kuma')) as { definition: object };
    expect(definition).toMatchObject({ key: '<secret>' });
    expect(
      (await send(harness, 'PUT', 'intakes/kuma', { ...definition, max_open: 5 })).status,
    ).toBe(200);
    expect((await trigger(harness, '2')).status).toBe(200);
  });

  test('keeps its key, its alerts and its references through renames', async () => {
    const harness = await withOpenAlert();
    for (const [path, name] of [
      ['intakes/kuma', 'uptime'],
      ['receivers/ops', 'team'],
      ['escalations/urgent', 'now'],
    ])
      expect((await send(harness, 'POST', `definitions/${path}/rename`, { name })).status).toBe(
        200,
      );
    expect(parse((await harness.get('/tocsin/v1/definitions')).text)).toMatchObject({
      intakes: [{ name: 'uptime', routes: [{ receiver: 'team', escalation: 'now' }] }],
      subscriptions: [{ matchers: ['intake="uptime"', 'alertname="uptime"', 'team="kuma"'] }],
    });
    expect((await trigger(harness, '2')).status).toBe(200);
    expect(await read(harness, 'intakes/uptime')).toMatchObject({ status: { open: 2 } });
  });

  test('says what its deletion would end', async () => {
    expect(await read(await withOpenAlert(), 'definitions/intakes/kuma/dependents')).toMatchObject({
      consequenceParts: withSentences([
        '1 open alert will end without a recovery',
        expect.stringContaining('refused'),
      ]),
    });
  });
});
