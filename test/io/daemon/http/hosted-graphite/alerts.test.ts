import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { FILE, HOOK, LOAD, openClient } from './client.ts';

const above = (value: number, more = {}) => ({ type: 'above', above_value: value, ...more });
const B = { b: { ...above(1), metric: 'b' } };

describe('alerts', () => {
  test('are created, read, changed in part and deleted', async () => {
    const { defined, get, ok, send } = await openClient();
    const created = await send('POST', 'alerts/', LOAD);
    const { id } = created.json() as { id: string };
    expect([created.status, created.json()]).toEqual([201, { id, url: `/v2/alerts/${id}` }]);
    const shown = {
      ...LOAD,
      id,
      additional_criteria: {},
      expression: 'a',
      notification_channels: [],
      notification_type: ['every', 60],
      scheduled_mutes: [],
      currently_triggered_metrics: [],
      muted: false,
      status: 'healthy',
      info: null,
      on_query_failure: null,
      // Its metric has had no reading.
      unknown: true,
    };
    expect(await get('alerts/?')).toEqual({ alerts: [shown], next_page: false });
    await ok('PUT', `alerts/${id}/`, shown);
    await ok('PUT', `alerts/${id}/`, { name: 'a/b', notification_type: 'state_change' });
    expect(await get(`alerts/${id}`)).toEqual({
      ...shown,
      name: 'a/b',
      notification_type: ['state_change'],
    });
    expect(await defined('checks')).toEqual(['a/b']);
    for (const name of ['a/b', 'OfFile']) {
      expect((await send('POST', 'alerts', { ...LOAD, name })).status).toBe(409);
    }
    expect((await send('PUT', `alerts/${id}/`, { name: 'OfFile' })).status).toBe(409);
    expect((await send('PATCH', `alerts/${id}/`)).headers.get('allow')).toBe('GET, PUT, DELETE');
    await ok('DELETE', `alerts/${id}/`);
    for (const method of ['GET', 'PUT', 'DELETE']) {
      expect((await send(method, `alerts/${id}/`, method === 'PUT' ? {} : undefined)).status).toBe(
        404,
      );
    }
  });

  test('a mistake is a 400 that names its field, and changes nothing', async () => {
    const { defined, send } = await openClient(FILE.replace(/hosted_graphite.*/, ''));
    const mistakes: readonly (readonly [object, string])[] = [
      [{ name: undefined }, 'name: is required'],
      [{ metric: 'a.{b' }, 'metric: is not'],
      [{ metric: 'a:90pct' }, 'metric: percentiles'],
      [{ metric: 'sumSeries(a.*)' }, 'graphite_url'],
      [{ alert_criteria: { type: 'over' } }, 'alert_criteria.type'],
      [{ alert_criteria: { type: 'below', above_value: 1 } }, 'below_value: is required'],
      [{ alert_criteria: { type: 'missing' } }, 'time_period: is required'],
      [{ alert_criteria: above(1, { time_period: -1 }) }, 'time_period'],
      [{ alert_criteria: above(1, { time_perod: 1 }) }, 'did you mean time_period'],
      [{ alert_criteria: { ...above(1), type: 'outside_bounds', below_value: 2 } }, 'less than'],
      [{ additional_criteria: B }, 'expression: is required'],
      [{ additional_criteria: B, expression: 'a' }, 'lacks b'],
      [{ additional_criteria: B, expression: 'a && b || c' }, 'c is not in'],
      [{ additional_criteria: B, expression: 'a + b' }, 'expression: must be'],
      [{ additional_criteria: B, expression: '(a && b' }, 'expression: must be'],
      [{ additional_criteria: { a: B.b }, expression: 'a' }, 'from b to z'],
      [{ additional_criteria: { ...B, c: B.b, d: B.b, e: B.b } }, 'the limit is 3'],
      [{ notification_type: ['every'] }, 'notification_type'],
      [{ notification_channels: ['nobody'] }, 'notification_channels: "nobody"'],
      [{ scheduled_mutes: ['never'] }, 'scheduled_mutes: "never"'],
      [{ on_query_failure: 'retry' }, 'on_query_failure'],
    ];
    for (const [fields, words] of mistakes) {
      const { json, status } = await send('POST', 'alerts/', { ...LOAD, ...fields });
      expect([status, json()]).toEqual([400, expect.stringContaining(words)]);
    }
    expect(await defined('checks')).toEqual([]);
    for (const query of ['?page=0', '?max=101', '?max=x', 'history/?days=0']) {
      expect((await send('GET', `alerts/${query}`)).status).toBe(400);
    }
  });

  test('keep their other channels beside "Email me"', async () => {
    const { create, get } = await openClient();
    const hook = await create('notifications', HOOK);
    const id = await create('alerts', { ...LOAD, notification_channels: ['Email me', 'hook'] });
    expect(await get(`alerts/${id}`)).toMatchObject({ notification_channels: [hook] });
  });

  test('are searched and paged', async () => {
    const { create, get } = await openClient();
    await create('notifications', HOOK);
    const one = await create('alerts', { ...LOAD, name: 'one', notification_channels: ['hook'] });
    await create('alerts', { ...LOAD, name: 'two', metric: 'cpu' });
    await create('alerts', { ...LOAD, name: 'three', notification_channels: ['Email me'] });
    const found = async (query: string): Promise<string> => {
      const answer = (await get(`alerts/?${query}`)) as {
        alerts: { name: string }[];
        next_page: number;
      };
      return `${answer.alerts.map(({ name }) => name).join(' ')}, ${answer.next_page}`;
    };
    expect(await found(`name=two&id=${one}`)).toBe('one two, false');
    expect(await found(`name=two&id=${one}&search=load`)).toBe('one, false');
    expect(await found('search=hook')).toBe('one, false');
    expect(await found('max=2')).toBe('one three, 2');
    expect(await found('max=2&page=2')).toBe('two, false');
  });

  test.each([
    [above(5, { time_period: 0.1 }), 'm', 6, 5],
    [{ type: 'below', below_value: -1 }, 'm:avg', -2, 0],
    [{ type: 'outside_bounds', below_value: 1, above_value: 2 }, 'm', 0, 1.5],
    [{ type: 'missing', time_period: 0.1 }, 'm', 1, 1],
    [above(5), 'm:sum', 6, -6],
  ])('%j of %s triggers and recovers', async (alert_criteria, metric, bad, good) => {
    const { create, get, observe, pass } = await openClient();
    const id = await create('alerts', { name: 'A', metric, alert_criteria });
    const statusOf = (status: string, metrics: readonly string[]) => ({
      status,
      currently_triggered_metrics: metrics,
    });
    // A sum ends no alert before its window is full.
    if (metric === 'm:sum') await observe({ m: 0 }).then(() => pass(30));
    await observe({ m: bad });
    if ('time_period' in alert_criteria)
      expect(await get(`alerts/${id}`)).toMatchObject(statusOf('healthy', []));
    pass(5);
    expect(await get(`alerts/${id}`)).toMatchObject(statusOf('alerting', ['m']));
    await observe({ m: good });
    expect(await get(`alerts/${id}`)).toMatchObject(statusOf('healthy', []));
    // The pause after a recovery holds the alert back, and not its status.
    await observe({ m: bad });
    pass(5);
    expect(await get(`alerts/${id}`)).toMatchObject(statusOf('alerting', ['m']));
    expect(await get('/api/v2/alerts')).toEqual([]);
  });

  test('a composite binds && first, takes <x> as text, and recovers without a metric', async () => {
    const { create, get, observe, pass } = await openClient();
    const id = await create('alerts', {
      ...LOAD,
      additional_criteria: {
        b: { type: 'below', below_value: 20, time_period: 0.1, metric: 'free.<x>' },
        Z: { ...above(0), metric: 'never.sent' },
      },
      expression: 'z || A && B',
    });
    await observe({ 'load.a': 9, 'load.b': 1, 'free.y': 1 });
    pass(10);
    expect(await get(`alerts/${id}`)).toMatchObject({ status: 'healthy' });
    await observe({ 'free.<x>': 1 });
    pass(10);
    expect(await get(`alerts/${id}`)).toMatchObject({
      currently_triggered_metrics: ['free.<x>', 'load.a'],
    });
    expect(await get('/api/v2/alerts')).toMatchObject([
      { labels: { alertname: 'Load' }, annotations: { value: '9' } },
    ]);
    await observe({ 'load.a': 1 });
    expect(await get('/api/v2/alerts')).toEqual([]);
  });

  test('functions get monitors without an address, which go with them', async () => {
    const { create, defined, get, observe, ok } = await openClient();
    const metric = 'sumSeries(web.*)&from=-1y';
    const id = await create('alerts', { ...LOAD, metric });
    expect(await defined('checks')).toEqual(['Load', 'Load: query failed']);
    const graphite = {
      targets: [metric],
      series_prefix: `hg.${id}.a.`,
      interval: '10s',
      from: '-10min',
    };
    expect(await get(`/tocsin/v1/monitors/hg-${id}-a`)).toHaveProperty(
      'definition.graphite',
      graphite,
    );
    await observe({ [`hg.${id}.a.sum%2E100%25`]: 9, [`hg-${id}-a.up`]: 0 });
    expect(await get(`alerts/${id}`)).toMatchObject({
      currently_triggered_metrics: ['sum.100%'],
      on_query_failure: 'notify',
    });
    const firing = (await get('/api/v2/alerts')) as { annotations: { metric: string } }[];
    expect(firing.map(({ annotations }) => annotations.metric).sort()).toEqual([
      'sum.100%',
      metric,
    ]);
    await ok('PUT', `alerts/${id}`, { metric: 'maxSeries(web.*)', on_query_failure: 'ignore' });
    expect([await get('/api/v2/alerts'), await defined('checks')]).toEqual([[], ['Load']]);
    await ok('DELETE', `alerts/${id}`);
    expect([await defined('monitors'), await defined('checks')]).toEqual([[], []]);
  });

  test('one that is edited elsewhere, or taken over by the file, is no longer listed', async () => {
    const { apply, create, get, ok } = await openClient();
    await create('alerts', LOAD);
    await create('alerts', { ...LOAD, name: 'Moved' });
    await create('notifications', HOOK);
    const id = await create('alerts', { ...LOAD, name: 'Stays', notification_channels: ['hook'] });
    await ok('PUT', '/tocsin/v1/checks/Load', { series: 'x', above: 1 });
    apply(FILE.replace('OfFile', 'Moved').replace('{name: web}', '{name: web}, {name: hook}'));
    await ok('PUT', `alerts/${id}`, { info: 'changed' });
    expect(await get('alerts/')).toMatchObject({
      alerts: [{ id, notification_channels: ['hook'] }],
    });
    expect(await get('notifications/')).toMatchObject({ notifications: [] });
  });

  test('an export moves into the file, and its alerts go on', async () => {
    const { apply, create, defined, get, observe, send } = await openClient();
    const id = await create('alerts', {
      ...LOAD,
      metric: 'f(x)',
      info: '{{ x',
      notification_channels: ['web'],
    });
    await observe({ [`hg.${id}.a.x`]: 9 });
    const [before] = (await get('/api/v2/alerts')) as { startsAt: string }[];
    apply(FILE.replace(/checks:.*/, (await send('GET', '/tocsin/v1/definitions')).text));
    expect([await defined('checks'), await defined('monitors')]).toEqual([[], []]);
    expect(await get('/api/v2/alerts')).toMatchObject([
      { startsAt: before?.startsAt, annotations: { info: '{{ x' }, receivers: [{ name: 'web' }] },
    ]);
  });

  test('its channels do not inherit the escalation of the root', async () => {
    const policy = 'escalations: [{name: all, steps: [{notify: [web]}]}]\n';
    const { create, get } = await openClient(
      FILE.replace('  routes:', '  escalation: all\n  routes:') + policy,
    );
    await create('alerts', { ...LOAD, notification_channels: ['web'] });
    expect(await get('/tocsin/v1/checks/Load')).toMatchObject({
      definition: { routes: [{ escalation: '' }] },
    });
  });
});

describe('mutes', () => {
  test('are silences, which replace each other and follow a rename', async () => {
    const { create, get, observe, ok, pass, send } = await openClient();
    const id = await create('alerts', { ...LOAD, name: 'a"|.*' });
    const path = `alerts/${id}/muted/`;
    const silenced = async (): Promise<unknown> =>
      ((await get('/api/v2/silences?expired=false')) as { matchers: unknown }[]).map(
        (s) => s.matchers,
      );
    for (const body of [{}, { duration: 0 }, { duration: 'long' }]) {
      expect((await send('POST', path, body)).status).toBe(400);
    }
    await ok('POST', path, { duration: 60 });
    await observe({ 'load.a': 9 });
    await ok('POST', path, { duration: 1.5 });
    expect(await silenced()).toMatchObject([
      [{ name: 'alertname', value: 'a"|.*', isRegex: false }],
    ]);
    expect((await send('PUT', `alerts/${id}`, { name: 'OfFile' })).status).toBe(409);
    await ok('PUT', `alerts/${id}`, { name: 'New' });
    expect(await silenced()).toHaveLength(2);
    pass(30);
    expect(await get(path)).toEqual({
      id,
      name: 'New',
      muted: true,
      duration: 1,
      scheduled_mutes: [],
    });
    expect(await silenced()).toMatchObject([[{ value: 'New' }]]);
    await ok('DELETE', path);
    expect(await get(path)).toMatchObject({ muted: false, duration: 0 });
    await ok('POST', path, { duration: 60 });
    await ok('DELETE', `alerts/${id}`);
    expect([await silenced(), (await send('GET', path)).status]).toEqual([[], 404]);
  });

  test('in bulk, by ids, by a text, or all', async () => {
    const { create, get, ok, send } = await openClient();
    const [a] = [
      await create('alerts', { ...LOAD, name: 'A' }),
      await create('alerts', { ...LOAD, name: 'B' }),
    ];
    const muted = async (method: string, body?: object): Promise<unknown> => {
      await ok(method, 'alerts/muted/', body);
      return ((await get('alerts/')) as { alerts: { muted: boolean }[] }).alerts.map(
        (each) => each.muted,
      );
    };
    expect((await send('POST', 'alerts/muted/', { ids: [a, 'x'], duration: 1 })).status).toBe(404);
    expect((await send('POST', 'alerts/muted/', { name: 'A', duration: 1 })).status).toBe(400);
    expect(await muted('POST', { search: 'B', duration: 1 })).toEqual([false, true]);
    expect(await muted('POST', { ids: [], duration: 1 })).toEqual([true, true]);
    expect(await muted('DELETE', { ids: [a] })).toEqual([false, true]);
    expect(await muted('DELETE')).toEqual([false, false]);
  });
});

test('the API key is the basic user here only, and a page of another site changes nothing', async () => {
  const { harness } = await openClient();
  const hash = createHash('sha256').update('the-key').digest('hex');
  harness.use({
    ...OPEN,
    tokens: new Map([[hash, { name: 'script', scopes: ['read', 'define'] }]]),
  });
  const ask = (
    user: string,
    path: string,
    init: { method?: string; body?: string } = {},
    more = {},
  ) =>
    harness.request(path, { ...init, headers: { authorization: `Basic ${btoa(user)}`, ...more } });
  const post = { method: 'POST', body: JSON.stringify(LOAD) };
  const form = { 'content-type': 'application/x-www-form-urlencoded' };
  const answers = [
    await ask('the-key:', '/v2/alerts/', post, { origin: 'http://other.example', ...form }),
    await ask('the-key:', '/v2/alerts/', post, form),
    await ask('the-key:', '/v2/notifications/', post),
    await ask('the-key:', '/v2/alerts/muted/', post),
    await ask('the-key:', '/api/v2/alerts'),
    await ask('other:', '/v2/alerts/'),
  ];
  expect(answers.map(({ status }) => status)).toEqual([403, 201, 403, 403, 401, 401]);
  expect(answers.at(-1)?.headers.get('www-authenticate')).toContain('Basic');
});
