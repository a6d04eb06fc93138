/** What Tocsin's own API says about intakes and their alerts, and the definitions of intakes. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { stateChanges } from '../../../../../src/io/daemon/http/tocsin/state-changes.ts';
import { openDesk, type Desk } from '../harness.ts';
import { deskWithIntakes, event, KEY } from './intake-desk.ts';

const send = (desk: Desk, method: string, path: string, body?: unknown) =>
  desk.request(`/tocsin/v1/${path}`, { method, body: JSON.stringify(body) });
const read = async (desk: Desk, path: string) => (await desk.get(`/tocsin/v1/${path}`)).json();
const trigger = (desk: Desk, id: string) =>
  desk.post(`/in/webhook/${KEY}`, { alert_uid: id, title: 'Down' });

test("API v2 has the sender's text as it came, and links to the sender's URL if there is one", async () => {
  const desk = await deskWithIntakes();
  const annotations = { summary: '{{ 1 }} {{ $labels.severity }}', url: 'https://z.example.com/1' };
  desk.node.fold([event('trigger', '1', { annotations }), event('trigger', '2')]);
  const alertWith = async (id: string) =>
    (await desk.get(`/api/v2/alerts?filter=intake_id=${id}`)).json();
  expect(await alertWith('1')).toMatchObject([{ annotations, generatorURL: annotations.url }]);
  expect(await alertWith('2')).toMatchObject([
    { generatorURL: expect.stringContaining('#/alerts/') },
  ]);
});

describe('/attention', () => {
  test('lists an intake while it is at max_open', async () => {
    const desk = await deskWithIntakes(`{name: zabbix, key: ${KEY}, max_open: 1}`);
    desk.node.fold([event('trigger', '1')]);
    expect(await read(desk, 'attention')).toMatchObject({ fullIntakes: { names: ['zabbix'] } });
    desk.node.fold([event('close', '1')]);
    expect(await read(desk, 'attention')).not.toHaveProperty('fullIntakes');
  });

  test('lists an intake that has refused a request for a day, whatever it accepts later', async () => {
    const desk = await deskWithIntakes();
    desk.node.fold([{ ...event('close', ''), events: [], refusal: 'message is missing' }]);
    desk.clock.advance(86_399_000);
    desk.node.fold([event('close', '1')]);
    expect(await read(desk, 'attention')).toMatchObject({ refusingIntakes: { names: ['zabbix'] } });
    expect(await read(desk, 'intakes/zabbix')).toHaveProperty('status.hasRecentRefusal', true);
    desk.clock.advance(2_000);
    expect(await read(desk, 'attention')).not.toHaveProperty('refusingIntakes');
    expect(await read(desk, 'intakes/zabbix')).not.toHaveProperty('status.hasRecentRefusal');
  });

  test('counts requests with an unknown key for an hour, and neither shows the key nor appends to the log', async () => {
    const desk = await deskWithIntakes();
    const [wrong, { index }] = ['stale-key-0123456789', desk.node.view()];
    for (const key of ['admin', wrong, wrong])
      expect((await desk.post(`/in/webhook/${key}`, {})).status).toBe(401);
    await desk.post('/in/pagerduty/v2/enqueue', { routing_key: wrong });
    desk.clock.advance(3_599_000);
    const attention = await read(desk, 'attention');
    expect(attention).toMatchObject({
      unknownIntakeKeys: { count: 3, lastAddress: '127.0.0.1', lastFormat: 'pagerduty' },
    });
    const warnings = desk.logLines.filter((line) => line.includes('unknown key'));
    expect(warnings.map((line) => JSON.parse(line))).toMatchObject(
      ['webhook', 'webhook', 'pagerduty'].map((format) => ({ address: '127.0.0.1', format })),
    );
    expect(JSON.stringify([attention, desk.logLines])).not.toContain(wrong);
    expect(desk.node.view().index).toBe(index);
    desk.clock.advance(1_000);
    expect(await read(desk, 'attention')).not.toHaveProperty('unknownIntakeKeys');
    await desk.post(`/in/webhook/${wrong}`, {});
    expect(await read(desk, 'attention')).toMatchObject({ unknownIntakeKeys: { count: 1 } });
    expect((await trigger(desk, '1')).status).toBe(200);
  });

  test('ignores an unknown key if the cluster has no intakes', async () => {
    const desk = await openDesk();
    expect((await trigger(desk, '1')).status).toBe(401);
    expect(await read(desk, 'attention')).not.toHaveProperty('unknownIntakeKeys');
  });

  test('names the intake whose own route reaches nobody', async () => {
    const desk = await deskWithIntakes(
      `{name: zabbix, key: ${KEY}, routes: [{receiver: empty, escalation: unreachable}]}`,
    );
    desk.node.fold([event('trigger', '1', { labels: { alertname: 'HostDown' } })]);
    expect(await read(desk, 'attention')).toMatchObject({
      reachingNobody: { source: { kind: 'intakes', name: 'zabbix' }, matchers: null },
    });
  });
});

test('the event stream reports an event that changes only the status of its intake', async () => {
  const desk = await deskWithIntakes();
  const before = desk.node.view().state;
  desk.node.fold([event('close', 'not open')]);
  const after = desk.node.view().state;
  expect(stateChanges(before, after)).toMatchObject({ alerts: [], intakes: true });
  expect(stateChanges(after, after)).not.toHaveProperty('intakes');
});

test('the setup and the routing answers know the own route of an intake', async () => {
  const desk = await deskWithIntakes(`{name: zabbix, key: ${KEY}, routes: [{receiver: chat}]}`);
  expect(await read(desk, 'setup')).toMatchObject({ source: { kind: 'intakes', name: 'zabbix' } });
  expect((await desk.get('/tocsin/v1/routing/match?label=intake%3Dzabbix')).text).toContain(
    '"ownRouteOf":"zabbix"',
  );
});

describe('an intake of the API', () => {
  async function withOpenAlert(): Promise<Desk> {
    const desk = await deskWithIntakes('');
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
      expect((await send(desk, 'PUT', `definitions/${path}`, body)).status).toBe(201);
    expect((await trigger(desk, '1')).status).toBe(200);
    return desk;
  }

  test('never shows its key, and keeps the key if the mask is sent back', async () => {
    const desk = await withOpenAlert();
    for (const path of [
      'intakes',
      'intakes/kuma',
      'definitions',
      'config',
      'audit',
      'status',
      'routing',
    ])
      expect((await desk.get(`/tocsin/v1/${path}`)).text).not.toContain(KEY);
    const { definition } = (await read(desk, 'intakes/kuma')) as { definition: object };
    expect(definition).toMatchObject({ key: '<secret>' });
    expect((await send(desk, 'PUT', 'intakes/kuma', { ...definition, max_open: 5 })).status).toBe(
      200,
    );
    expect((await trigger(desk, '2')).status).toBe(200);
  });

  test('keeps its key, its alerts and its references through renames', async () => {
    const desk = await withOpenAlert();
    for (const [path, name] of [
      ['intakes/kuma', 'uptime'],
      ['receivers/ops', 'team'],
      ['escalations/urgent', 'now'],
    ])
      expect((await send(desk, 'POST', `definitions/${path}/rename`, { name })).status).toBe(200);
    expect(parse((await desk.get('/tocsin/v1/definitions')).text)).toMatchObject({
      intakes: [{ name: 'uptime', routes: [{ receiver: 'team', escalation: 'now' }] }],
      subscriptions: [{ matchers: ['intake="uptime"', 'alertname="uptime"', 'team="kuma"'] }],
    });
    expect((await trigger(desk, '2')).status).toBe(200);
    expect(await read(desk, 'intakes/uptime')).toMatchObject({ status: { open: 2 } });
  });

  test('says what its deletion would end', async () => {
    expect(await read(await withOpenAlert(), 'definitions/intakes/kuma/dependents')).toMatchObject({
      consequences: [
        '1 open alert will end without a recovery',
        expect.stringContaining('refused'),
      ],
    });
  });

  test('is refused until the upgrade is finalized', async () => {
    const answer = await send(await openDesk({}, {}, 9), 'PUT', 'intakes/kuma', { key: KEY });
    expect(answer).toMatchObject({ status: 409, text: expect.stringContaining('finalize') });
  });
});
