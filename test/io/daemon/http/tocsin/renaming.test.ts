/** Renames of checks, heartbeats, monitors and time intervals. `on-call-definitions.test.ts` has the other kinds. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { faultsOfDefinitions } from '../../../../support/invariants/definitions.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON, openHarness } from '../harness.ts';

const FILE = `
route: {receiver: team}
receivers: [{name: team}]
people: [{name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/fay'}]}]
checks: [{name: BlogDown, series: blog.up, below: 1}]
`;
const PROBE = { http: { url: 'http://127.0.0.1:1/' } };

/** Opens a cluster in which the API owns `definitions`, which are given by their paths. */
async function open(definitions: Readonly<Record<string, object>>, file = FILE) {
  const harness = await openHarness();
  const read = readConfig(file, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const send = (method: string, path: string, body?: unknown) =>
    harness.request(`/tocsin/v1/${path}`, { method, body: JSON.stringify(body) });
  for (const [path, body] of Object.entries(definitions)) {
    const { status, text } = await send('PUT', `definitions/${path}`, body);
    expect([status, text]).toEqual([201, text]);
  }
  return {
    harness,
    send,
    rename: async (path: string, name: string): Promise<string> => {
      const { status, text } = await send('POST', `definitions/${path}/rename`, { name });
      expect([...faultsOfDefinitions(harness.node.view().state)]).toEqual([]);
      if (status !== 200)
        return `${status} ${JSON.stringify(JSON.parse(text)).replaceAll('\\"', '"')}`;
      return ['renamed', ...warningsIn(JSON.parse(text))].join('\n');
    },
    exported: async (): Promise<unknown> => parse((await send('GET', 'definitions')).text),
  };
}

describe('a rename', () => {
  test('of a time interval changes the routes and rotations that use it', async () => {
    const rotation = { people: ['fay'], start: '2020-01-06T09:00', shift: '1w' };
    const { exported, rename } = await open({
      'time_intervals/night': { time_intervals: [{ weekdays: ['monday'] }] },
      'schedules/late': { rotations: [{ ...rotation, active_time_intervals: ['night'] }] },
      'checks/Load': { series: 'night', above: 8, routes: [{ mute_time_intervals: ['night'] }] },
    });
    expect(await rename('time_intervals/night', 'dark')).toBe('renamed');
    expect(await exported()).toMatchObject({
      checks: [{ series: 'night', routes: [{ mute_time_intervals: ['dark'] }] }],
      time_intervals: [{ name: 'dark' }],
      schedules: [{ rotations: [{ active_time_intervals: ['dark'] }] }],
    });
  });

  test('of a receiver changes the schedule that announces to it, which keeps it from being deleted', async () => {
    const rotations = [{ people: ['fay'], start: '2020-01-06T09:00', shift: '1w' }];
    const { exported, rename, send } = await open({
      'receivers/chat': { webhook_configs: [{ url: 'http://127.0.0.1:1/chat' }] },
      'schedules/late': { announce: { receiver: 'chat' }, rotations },
    });
    expect(await rename('receivers/chat', 'talk')).toBe('renamed');
    expect(await exported()).toMatchObject({ schedules: [{ announce: { receiver: 'talk' } }] });
    expect((await send('DELETE', 'definitions/receivers/talk')).status).toBe(409);
  });

  test('of a heartbeat keeps its key and its last ping', async () => {
    const key = 'a-key-that-nobody-can-guess';
    const { harness, rename, send } = await open({
      'heartbeats/job': { interval: '1h', grace: '1m', key },
    });
    expect((await harness.get(`/ping/${key}`)).status).toBe(200);
    expect(await rename('heartbeats/job', 'export')).toBe('renamed');
    expect((await send('GET', 'heartbeats/export')).json()).toMatchObject({
      status: { state: 'up' },
    });
    expect((await harness.get(`/ping/${key}`)).status).toBe(200);
  });

  test('of a check changes the matchers that name it, and no others', async () => {
    const others = ['alertname!="Load2"', 'alertname=~"Load|.*"', 'team="Load"'];
    const { exported, rename } = await open({
      'checks/Load': { series: 'a', above: 8, labels: { a: 'b', team: 'Load' } },
      'subscriptions/mine': {
        matchers: ['alertname="Load"', '{a="b", alertname = Load}', ...others],
        receiver: 'team',
      },
    });
    expect(await rename('subscriptions/mine', 'ours')).toBe('renamed');
    expect(await rename('checks/Load', 'Busy')).toMatch(
      /^renamed\nthe subscription "ours" now has .*Prometheus.*alertname=~"Load\|Busy"/,
    );
    const matchers = ['alertname="Busy"', '{a="b", alertname="Busy"}', ...others];
    expect(await exported()).toMatchObject({
      checks: [{ name: 'Busy' }],
      subscriptions: [{ name: 'ours', matchers }],
    });
  });

  test('of a monitor changes the patterns for its own series', async () => {
    const { exported, rename, send } = await open({
      'monitors/shop': PROBE,
      'checks/Down': { series: 'shop.up', below: 1 },
      'checks/Orders': { series: 'shop.orders', below: 1 },
    });
    expect(await rename('monitors/shop', 'store')).toBe('renamed');
    expect(await exported()).toMatchObject({ monitors: [{ name: 'store' }] });
    expect((await send('GET', 'checks/Down')).text).toContain('"series":"store.up"');
    expect((await send('GET', 'checks/Orders')).text).toContain('"series":"shop.orders"');
  });

  test('of a monitor is refused while a check of the file watches its series', async () => {
    const { rename } = await open({ 'monitors/blog': PROBE });
    expect(await rename('monitors/blog', 'news')).toMatch(/^409 .*BlogDown.*change its pattern/);
  });
});

const KEY = 'a-key-that-nobody-can-guess';
const CHECK = { series: 'disk', above: 8 };
const subscription = (...matchers: readonly string[]) => ({ matchers, receiver: 'team' });

describe('a pattern', () => {
  test.each([
    ['shop.*_errors', 'shop.*_errors', /^renamed$/],
    ['{blog,shop}.up', '{blog,store}.up', /^renamed$/],
    ['*.up', '*.up', /^renamed$/],
    ['shop.*', 'store.*', /\n.* is now store\.\* .*other senders/],
    ['sh*.up', 'sh*.up', /\n.*"Watch" matches shop\.up, but not store\.up/],
    ['st*.up', 'st*.up', /\n.*"Watch" matches store\.up, but not shop\.up/],
  ])('%s becomes %s', async (series, after, answer) => {
    const { exported, rename } = await open({
      'monitors/shop': PROBE,
      'checks/Watch': { series, below: 1 },
    });
    expect(await rename('monitors/shop', 'store')).toMatch(answer);
    expect(await exported()).toMatchObject({ checks: [{ series: after }] });
  });

  test('that also matches a series of another sender refuses the rename until it has both names', async () => {
    const { harness, rename, send } = await open({
      'monitors/shop': PROBE,
      'checks/Watch': { series: 'shop.*', below: 1 },
    });
    const readings = [{ series: 'shop.orders', value: 3 }];
    expect((await harness.post('/tocsin/v1/observations', readings)).status).toBe(200);
    expect(await rename('monitors/shop', 'store')).toMatch(/^409 .*the series shop\.orders/);
    await send('PUT', 'checks/Watch', { series: '{shop,store}.*', below: 1 });
    expect(await rename('monitors/shop', 'store')).toBe('renamed');
  });

  test('follows a heartbeat, and not a host monitor, whose series have fixed names', async () => {
    const { exported, rename } = await open({
      'monitors/host': { host: {} },
      'heartbeats/job': { interval: '1h', grace: '1m', key: KEY },
      'checks/Load': { series: 'host.load1', above: 8 },
      'checks/Slow': { series: 'job.duration_ms', above: 8 },
    });
    expect(await rename('monitors/host', 'machine')).toBe('renamed');
    expect(await rename('heartbeats/job', 'export')).toBe('renamed');
    expect(await exported()).toMatchObject({
      checks: [{ series: 'host.load1' }, { series: 'export.duration_ms' }],
    });
  });

  test('takes along an exclusion and a matcher for its series, but not a matcher for a capture', async () => {
    const { exported, rename, send } = await open({
      'monitors/shop': PROBE,
      'checks/Down': { series: '*.up', exclude: ['shop.up'], below: 1 },
      'subscriptions/mine': subscription('series="shop.latency_ms"'),
    });
    expect(await rename('monitors/shop', 'store')).toBe('renamed');
    expect(await exported()).toMatchObject({
      checks: [{ exclude: ['store.up'] }],
      subscriptions: [{ matchers: ['series="store.latency_ms"'] }],
    });
    await send('PUT', 'checks/Down', { series: { up: '<site>.up' }, when: 'up < 1' });
    await send('PUT', 'definitions/subscriptions/mine', subscription('site="store"'));
    expect(await rename('monitors/store', 'shop')).toMatch(/^409 .*site=~"store\|shop"/);
  });
});

describe('a matcher', () => {
  const SHARED = { 'checks/Full': CHECK, 'subscriptions/mine': subscription('alertname="Full"') };

  test.each([
    ['the heartbeat "Full"', { 'heartbeats/Full': { interval: '1h', grace: '1m' } }],
    ['the intake "Full"', { 'intakes/Full': { key: KEY } }],
    ['a client such as Prometheus', {}],
  ])(
    'for a name that %s shares refuses the rename until it has both names',
    async (other, more) => {
      const { harness, rename, send } = await open({ ...SHARED, ...more });
      if (other.includes('client'))
        await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Full' } }]);
      expect(await rename('checks/Full', 'Disk')).toContain(
        `alerts of ${other}: first change it to alertname=~"Full|Disk"`,
      );
      await send('PUT', 'definitions/subscriptions/mine', subscription('alertname=~"Full|Disk"'));
      expect(await rename('checks/Full', 'Disk')).toBe('renamed');
    },
  );

  test('that can see only the alerts of other sources stays', async () => {
    const routes = [{ matchers: ['alertname="Full"'], receiver: 'team' }];
    const { exported, rename } = await open({
      'checks/Full': CHECK,
      'intakes/grafana': { key: KEY, routes },
      'subscriptions/mine': subscription('alertname="Full"', 'job="node"'),
    });
    expect(await rename('checks/Full', 'Disk')).toBe('renamed');
    expect(await exported()).toMatchObject({
      intakes: [{ routes }],
      subscriptions: [{ matchers: ['alertname="Full"', 'job="node"'] }],
    });
  });

  test('follows without quotes, and under the key match', async () => {
    const { exported, rename } = await open({
      'checks/High Load': { ...CHECK, routes: [{ match: { alertname: 'High Load' } }] },
      'subscriptions/mine': subscription('alertname=High Load'),
    });
    expect(await rename('checks/High Load', 'Very "busy"')).toMatch(/^renamed/);
    expect(await exported()).toMatchObject({
      checks: [{ routes: [{ match: { alertname: 'Very "busy"' } }] }],
      subscriptions: [{ matchers: ['alertname="Very \\"busy\\""'] }],
    });
  });

  test.each([
    ['the subscription "z"', `subscriptions: [{name: z, matchers: [MATCHER], receiver: team}]`],
    ['a route', `route: {receiver: team, routes: [{routes: [{matchers: [MATCHER]}]}]}`],
    [
      'the inhibition rule 1',
      `inhibit_rules: [{source_matchers: [MATCHER], target_matchers: [a=b]}]`,
    ],
  ])('in %s of the file refuses, or warns if it is an expression', async (title, section) => {
    const rest = section.startsWith('route') ? FILE.replace('route: {receiver: team}', '') : FILE;
    const answerWith = async (matcher: string) => {
      const file = rest + section.replace('MATCHER', `'${matcher}'`);
      const { rename } = await open({ 'intakes/zabbix': { key: KEY } }, file);
      return rename('intakes/zabbix', 'nms');
    };
    const place = `${title} of the configuration file`;
    expect(await answerWith('intake="zabbix"')).toMatch(RegExp(`^409 .*${place} has the matcher`));
    expect(await answerWith('intake=~"zab.*"')).toContain(
      `renamed\n${place} matches intake="zabbix", but not intake="nms"`,
    );
    expect(await answerWith('intake="nms"')).toContain('matches intake="nms", but not');
    expect(await answerWith('intake="other"')).toBe('renamed');
  });

  test('of a silence refuses the rename until the silence ends', async () => {
    const { harness, rename } = await open({ 'intakes/zabbix': { key: KEY } });
    const posted = await harness.post('/api/v2/silences', {
      matchers: [{ name: 'intake', value: 'zabbix', isRegex: false }],
      startsAt: new Date(NOON).toISOString(),
      endsAt: new Date(NOON + 3_600_000).toISOString(),
      createdBy: 'fay',
      comment: 'upgrade',
    });
    const { silenceID } = posted.json() as { silenceID: string };
    expect(await rename('intakes/zabbix', 'nms')).toContain(
      `the silence ${silenceID} has the matcher`,
    );
    await harness.request(`/api/v2/silence/${silenceID}`, { method: 'DELETE' });
    expect(await rename('intakes/zabbix', 'nms')).toBe('renamed');
  });
});

test('a rename says which firing alerts have lost their policy', async () => {
  const { harness, rename } = await open({
    'intakes/zabbix': { key: KEY },
    'escalations/urgent': { steps: [{ notify: ['fay'] }] },
    'subscriptions/mine': { matchers: ['intake=~"zab.*"'], escalation: 'urgent' },
  });
  await harness.post(`/in/webhook/${KEY}`, { alert_uid: '1', title: 'Down' });
  expect(await rename('intakes/zabbix', 'nms')).toContain('no policy escalates 1 firing alert');
});
