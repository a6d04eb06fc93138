/** What the channels of Hosted Graphite's API are told. */

import { describe, expect, test } from 'vitest';
import {
  RELEASED_MESSAGE_TEXT,
  WEBHOOK_PAYLOAD,
} from '../../../../../src/io/base/lib/channel-texts.ts';
import { keyHashOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { INTEGRATIONS } from '../../../../../src/io/connectors/notify/registry.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { alert, notification } from '../../../connectors/notify/notifications.ts';
import { sendThrough } from '../../../connectors/notify/send-through.ts';
import { HOOK, LOAD, openClient } from './client.ts';

interface Message {
  readonly text: string;
  readonly readable: { readonly title: string; readonly text: string };
}

async function openChannels() {
  const client = await openClient();
  const { harness, get, pass } = client;
  /** Delivers what is due after the next tick of the groups. */
  const sent = async (): Promise<readonly Message[]> => {
    pass(5);
    harness.node.decide(INTEGRATIONS.map(({ schema }) => schema.type));
    const all: Message[] = [];
    for (const [id, { status }] of entries(harness.node.view().state.notifications)) {
      if (status !== 'owed') continue;
      const path = `/tocsin/v1/notifications/${id}/message`;
      all.push(...((await get(path)) as { messages: Message[] }).messages);
      const attempt = { notification: id, try: 1 };
      harness.node.fold([
        { kind: 'attempt', ...attempt, node: 'n1' },
        { kind: 'outcome', ...attempt, result: 'delivered', status: 200, detail: '', tookMs: 1 },
      ]);
    }
    return all;
  };
  /** The bodies of a webhook, each as `NAME METRIC STATUS VALUE`. */
  const told = async (): Promise<readonly string[]> =>
    (await sent()).map(({ text }) => {
      const { metric, name, status, value } = JSON.parse(text) as Record<string, unknown>;
      return [name, metric, status, value].map(String).join(' ');
    });
  return { ...client, sent, told };
}

const ROUTES = [{ receiver: 'hook', group_wait: '0s', group_interval: '5s' }];
const above = (value: number, more = {}) => ({ type: 'above', above_value: value, ...more });

describe('a channel in the route of an ordinary check', () => {
  test('a webhook gets each alert with its own status, and the firing ones last', async () => {
    const { create, observe, ok, told } = await openChannels();
    await create('notifications', HOOK);
    await ok('PUT', '/tocsin/v1/checks/Cpu', { series: 'cpu.*', above: 5, routes: ROUTES });
    await observe({ 'cpu.a': 9, 'cpu.b': 9, 'cpu.c': 9 });
    expect(await told()).toEqual(['a', 'b', 'c'].map((host) => `Cpu cpu.${host} alerting null`));
    await observe({ 'cpu.a': 1, 'cpu.c': 1 });
    expect(await told()).toEqual([
      'Cpu cpu.a recovered null',
      'Cpu cpu.c recovered null',
      'Cpu cpu.b alerting null',
    ]);
  });

  test.each(['slack', 'msteams', 'victorops', 'opsgenie', 'released slack'])(
    '%s names each alert with its own status',
    async (type) => {
      const { create, observe, ok, sent } = await openChannels();
      if (type === 'released slack') {
        const slack_configs = [
          { api_url: HOOK.destination, text: RELEASED_MESSAGE_TEXT, send_resolved: true },
        ];
        await ok('PUT', '/tocsin/v1/receivers/hook', { slack_configs });
      } else {
        await create('notifications', { ...HOOK, type, auto_resolve: true });
      }
      const check = { series: { cpu: 'cpu.<host>' }, above: 5, routes: ROUTES };
      await ok('PUT', '/tocsin/v1/checks/Cpu', check);
      await observe({ 'cpu.a': 9, 'cpu.b': 9 });
      await sent();
      await observe({ 'cpu.a': 1 });
      const [message] = await sent();
      expect(message?.readable.text).toContain('Alerting: Cpu host=b\nRecovered: Cpu host=a');
    },
  );

  test('each request has its own idempotency key, and the last counts what is left out', async () => {
    const alerts = Array.from({ length: 1_002 }, (_, i) =>
      alert({ alertname: 'Cpu', series: `cpu.${i}` }, { fingerprint: `f${i}` }),
    );
    const { requests, result } = await sendThrough(
      'webhook',
      `{url: 'http://127.0.0.1:1/', payload: ${JSON.stringify(WEBHOOK_PAYLOAD)}}`,
      () => ({ status: 200, body: '' }),
      { notification: notification({ alerts }) },
    );
    expect(result.result).toBe('delivered');
    expect(new Set(requests.map(({ headers }) => headers['idempotency-key'])).size).toBe(1_001);
    expect(JSON.parse(requests.at(-1)?.body ?? '')).toMatchObject({
      name: '2 more alerts',
      status: 'alerting',
    });
  });

  test('the texts by which stored channels are recognised are those of release 0.2.0', () => {
    expect([WEBHOOK_PAYLOAD, RELEASED_MESSAGE_TEXT].map((text) => keyHashOf(text)))
      .toMatchInlineSnapshot(`
      [
        "dbad5d302414f39beae7dbccb7f205edd35c6f00538df05746fec90aabbcabb9",
        "b266341416c8460c7e38c9723ba0a514b3cdeb2c869f05918dfbf286f057a224",
      ]
    `);
  });
});

describe('a metric with functions', () => {
  const QUERY = 'sumSeries(web.*.rps)';

  test.each(['email', 'slack', 'msteams', 'victorops', 'opsgenie', 'pagerduty', 'webhook'])(
    '%s shows the name that Graphite returns, and no id',
    async (type) => {
      const { create, observe, sent } = await openChannels();
      const destination = type === 'email' ? 'a@example.test' : HOOK.destination;
      await create('notifications', { ...HOOK, type, destination });
      const id = await create('alerts', {
        ...LOAD,
        metric: QUERY,
        notification_channels: ['hook'],
      });
      await observe({ [`hg.${id}.a.sumSeries(web%2E*%2Erps)`]: 9, [`hg-${id}-a.up`]: 0 });
      const messages = await sent();
      expect(messages.map(({ readable }) => readable.title).sort()).toEqual([
        `[FIRING:1] Load ${QUERY}`,
        `[FIRING:1] Load: query failed ${QUERY}`,
      ]);
      expect(JSON.stringify(messages)).not.toContain(id);
    },
  );

  test('the return of Graphite is not the recovery of the alert', async () => {
    const { create, observe, told } = await openChannels();
    await create('notifications', HOOK);
    const id = await create('alerts', {
      ...LOAD,
      metric: 'f({x})',
      additional_criteria: { b: above(1, { metric: QUERY }) },
      expression: 'a || b',
      notification_channels: ['hook'],
    });
    await observe({ [`hg.${id}.b.web%2Esum`]: 9 });
    expect(await told()).toEqual(['Load web.sum alerting 9']);
    await observe({ [`hg-${id}-a.up`]: 0 });
    expect(await told()).toEqual(['Load: query failed f({x}) alerting null']);
    await observe({ [`hg-${id}-a.up`]: 1 });
    expect(await told()).toEqual(['Load: query failed f({x}) recovered null']);
  });
});

describe('a composite alert', () => {
  async function composite(expression: string, b: object) {
    const client = await openChannels();
    await client.create('notifications', HOOK);
    const id = await client.create('alerts', {
      ...LOAD,
      metric: 'a',
      additional_criteria: { b },
      expression,
      notification_type: 'state_change',
      notification_channels: ['hook'],
    });
    return { ...client, id };
  }

  test.each([
    ['a || b', above(5, { metric: 'b' }), { b: 9 }, 'b alerting 9'],
    ['a || b', above(5, { metric: 'b:max', time_period: 0.02 }), { b: 9 }, 'b alerting 9'],
    ['a || b', { type: 'missing', time_period: 0.02, metric: 'b' }, {}, 'b alerting null'],
    ['!a && b', above(5, { metric: 'b' }), { b: 9 }, 'b alerting 9'],
    ['a || !b', above(5, { metric: 'b' }), { b: 2 }, 'b alerting 2'],
    [
      'a || b',
      { type: 'outside_bounds', below_value: 1, above_value: 5, metric: 'b.*' },
      { 'b.x': 3, 'b.y': 0 },
      'b.y alerting 0',
    ],
  ])('%s with %j names the series that triggers it', async (expression, b, readings, body) => {
    const { observe, told } = await composite(expression, b);
    await observe({ a: 1, ...readings });
    await observe({ a: 1 });
    expect(await told()).toEqual([`Load ${body}`]);
  });

  test('keeps its cause while that lasts, and recovers with the last one', async () => {
    const { get, observe, told } = await composite('a || b', above(5, { metric: 'b' }));
    const named = async (): Promise<unknown> =>
      ((await get('/api/v2/alerts')) as { annotations: { metric: string } }[])[0]?.annotations
        .metric;
    await observe({ a: 9, b: 1 });
    expect(await told()).toEqual(['Load a alerting 9']);
    await observe({ b: 9 });
    expect(await named()).toBe('a');
    await observe({ a: 1 });
    expect([await named(), await told()]).toEqual(['b', []]);
    await observe({ b: 2 });
    expect(await told()).toEqual(['Load b recovered 2']);
  });

  test('keeps its cause through edits, which are one entry each and no recovery', async () => {
    const { create, harness, id, observe, ok, told } = await composite(
      'a || b',
      above(5, { metric: 'f(b)' }),
    );
    await create('notifications', { ...HOOK, description: 'other' });
    const b = `hg.${id}.b.b`;
    await observe({ a: 1, [b]: 9 });
    expect(await told()).toEqual(['Load b alerting 9']);
    const edited = async (fields: object): Promise<readonly string[]> => {
      const { index } = harness.node.view();
      await ok('PUT', `alerts/${id}`, fields);
      expect(harness.node.view().index).toBe(index + 1);
      return told();
    };
    expect(await edited({ alert_criteria: above(7) })).toEqual([]);
    expect(await edited({ name: 'New' })).toEqual(['New b alerting 9']);
    expect(await edited({ notification_channels: ['other'] })).toEqual(['New b alerting 9']);
    await observe({ [b]: 2 });
    expect(await told()).toContain('New b recovered 2');
  });

  test('becomes simple, and composite again, without a recovery', async () => {
    const b = above(5, { metric: 'b' });
    const { id, observe, ok, told } = await composite('a || b', b);
    await ok('PUT', `alerts/${id}`, { metric: 'f(a)' });
    await observe({ [`hg.${id}.a.v2-x`]: 9, b: 1 });
    expect(await told()).toEqual(['Load x alerting 9']);
    for (const fields of [
      { additional_criteria: {} },
      { additional_criteria: { b }, expression: 'a || b' },
    ]) {
      await ok('PUT', `alerts/${id}`, fields);
      expect((await told()).filter((body) => body !== 'Load x alerting 9')).toEqual([]);
    }
    await observe({ [`hg.${id}.a.v2-x`]: 1, b: 1 });
    expect(await told()).toContain('Load x recovered 1');
  });
});
