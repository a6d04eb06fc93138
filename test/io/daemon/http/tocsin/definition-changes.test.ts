import { describe, expect, test } from 'vitest';
import { readConfig, whyUnstorable } from '../../../../../src/io/config/read.ts';
import { addNewRule, NOT_FINALIZED } from '../../../../support/new-rule.ts';
import { config, receiver } from '../../../../support/scenario-config.ts';
import { define, put as putModel } from '../../../../support/scenario-definitions.ts';
import { openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

const FILE = `
global: {smtp_from: a@example.test, smtp_smarthost: '127.0.0.1:25'}
route: {receiver: team}
receivers: [{name: team}]
checks: [{name: Disk, series: 'disk.*', above: 90}]
`;
const LOAD = { series: 'load.*', above: 8 };

function apply(harness: ApiHarness, source: string): void {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
}

async function open() {
  const harness = await openHarness();
  apply(harness, FILE);
  const send =
    (method: string) =>
    (path: string, body?: unknown, headers: Record<string, string> = {}): Promise<ApiResponse> =>
      harness.request(`/tocsin/v1/${path}`, { method, headers, body: JSON.stringify(body) });
  const stored = (list: 'receivers' | 'monitors'): string =>
    JSON.stringify(harness.node.view().state.config?.command.config[list]);
  return { harness, stored, get: send('GET'), put: send('PUT'), remove: send('DELETE') };
}

describe('PUT and DELETE', () => {
  test('create, replace and delete, with versions', async () => {
    const { get, put, remove } = await open();
    const created = await put('checks/Load', LOAD, { 'If-None-Match': '*' });
    expect([created.status, created.headers.get('ETag')]).toEqual([201, '"3"']);
    const item = { name: 'Load', owner: 'api', version: 3, definition: { name: 'Load', ...LOAD } };
    expect(created.json()).toMatchObject(item);
    expect((await get('checks/Load')).json()).toEqual(created.json());
    expect((await get('checks')).json()).toMatchObject([{ name: 'Disk', owner: 'file' }, item]);
    expect((await get('instances?check=Load')).status).toBe(200);
    expect((await put('checks/Load', LOAD, { 'If-None-Match': '*' })).status).toBe(412);
    expect((await put('checks/Load?onlyIfChanged=true', LOAD)).json()).toMatchObject(item);
    expect((await put('checks/Load', LOAD, { 'If-Match': '"1", W/"3"' })).status).toBe(200);
    expect((await put('checks/Load', LOAD, { 'If-Match': '"3"' })).status).toBe(412);
    expect((await remove('checks/Load', undefined, { 'If-Match': '"3"' })).status).toBe(412);
    expect((await remove('checks/Load')).json()).toEqual({ ok: true });
    expect((await remove('checks/Load')).status).toBe(404);
    expect((await put('checks/Load', LOAD, { 'If-Match': '*' })).status).toBe(412);
  });

  test('of many at once, one creates and one has the version', async () => {
    const { put } = await open();
    const statuses = async (headers: Record<string, string>): Promise<number[]> => {
      const all = Array.from({ length: 20 }, () => put('checks/Load', LOAD, headers));
      return (await Promise.all(all)).map(({ status }) => status).sort((a, b) => a - b);
    };
    expect(await statuses({})).toEqual([...Array<number>(19).fill(200), 201]);
    expect(await statuses({ 'If-Match': '"22"' })).toEqual([200, ...Array<number>(19).fill(412)]);
  });

  test('409 for a name of the file, and for what is in use', async () => {
    const { put, remove } = await open();
    expect((await put('checks/Disk', {})).status).toBe(409);
    expect((await remove('receivers/team')).status).toBe(409);
    await put('receivers/web', {});
    await put('checks/Load', { ...LOAD, routes: [{ receiver: 'web' }] });
    const used = await remove('receivers/web');
    expect([used.status, used.jsonOrDetail()]).toEqual([409, expect.stringContaining('"Load"')]);
  });

  test('a check can exclude series', async () => {
    const excluding = { ...LOAD, exclude: ['load.b'] };
    expect((await (await open()).put('checks/Load', excluding)).json()).toMatchObject({
      definition: excluding,
    });
  });

  test('400 names the key and changes nothing', async () => {
    const { harness, put } = await open();
    const key = 'k'.repeat(20);
    const large = { matchers: ['a=~"b{1000}"'] };
    const beat = { interval: '1m', grace: '1m' };
    const hook = (http_config: object) => ({ webhook_configs: [{ url: 'http://h', http_config }] });
    await put('heartbeats/first', { ...beat, key });
    await put('receivers/a', {});
    await put('receivers/b', { fallback: 'a', deliver_within: '1m' });
    const { index } = harness.node.view();
    const cases: readonly (readonly [string, unknown, RegExp])[] = [
      ['checks/C', [], /JSON object/],
      ['checks/C', { ...LOAD, above: '8' }, /^above: "8" is text/],
      ['checks/C', { ...LOAD, abve: 1 }, /^abve: unknown key/],
      ['checks/C', { ...LOAD, '<<': { for: '1m' } }, /unknown key/],
      ['checks/C', { ...LOAD, name: 'D' }, /^name: is not "C"/],
      ['checks/C', { series: 'a' }, /^the check: has no condition/],
      ['checks/C', { ...LOAD, labels: { a: '\ud800' } }, /^labels.a: /],
      ['checks/C', { ...LOAD, routes: [{ receiver: 'x' }] }, /^routes\[0\].receiver: .*"x"/],
      ['checks/C', { ...LOAD, routes: [{ mute_time_intervals: ['x'] }] }, /mute_time_intervals/],
      ['checks/C', { ...LOAD, routes: Array<object>(257).fill({}) }, /^routes: has 257/],
      ['checks/C', { ...LOAD, routes: Array<object>(40).fill(large) }, /^routes: its regular/],
      ['heartbeats/h', { ...beat, key_file: 'k' }, /^key_file: .*cannot name a file/],
      ['heartbeats/h', { ...beat, key }, /^key: the heartbeat "first" has the same key/],
      ['heartbeats/h', { ...beat, key: '<secret>' }, /^key: no secret is stored/],
      ['receivers/a', { fallback: 'b', deliver_within: '1m' }, /^fallback: .*cycle/],
      ['receivers/r', { webhook_configs: [{ url_file: 'u' }] }, /url_file: .*name a file/],
      ['receivers/r', hook({ tls_config: { ca_file: 'c' } }), /ca_file: .*name a file/],
      ['receivers/r', hook({ http_headers: { A: { files: ['f'] } } }), /A.files: .*name a file/],
      ['receivers/r', { sns_configs: [{ sigv4: { profile: 'p' } }] }, /profile: .*name a file/],
      ['receivers/r', { email_configs: [{ to: '{{ .X' }] }, /to: is not a template/],
      ['monitors/m', { prometheus: { rule_files: ['r'] } }, /rule_files: .*name a file/],
    ];
    for (const [path, body, message] of cases) {
      const answer = await put(path, body);
      expect([answer.status, answer.jsonOrDetail()]).toEqual([400, expect.stringMatching(message)]);
    }
    expect(harness.node.view().index).toBe(index);
  });

  test('any text is a name, and a label may be called like a setting', async () => {
    const { get, put } = await open();
    for (const name of ['a/b c', '__proto__', 'größe?', '100%', '%2F']) {
      const path = `checks/${encodeURIComponent(name)}`;
      expect((await put(path, { ...LOAD, labels: { log_file: '*x' } })).status).toBe(201);
      expect((await get(path)).json()).toMatchObject({ name });
    }
  });
});

test('a definition with a setting of a new fold rule gets 409 until the upgrade is finalized', async () => {
  addNewRule({
    setting: 'exclude of a check',
    usedBy: (command) => command.config.checks.some(({ exclude }) => exclude !== undefined),
  });
  const harness = await openHarness({}, {}, NOT_FINALIZED);
  const put = (body: object) =>
    harness.request('/tocsin/v1/definitions/checks/Load', {
      method: 'PUT',
      body: JSON.stringify(body),
    });
  const excluding = { ...LOAD, exclude: ['load.b'] };

  const early = await put(excluding);
  expect([early.status, early.jsonOrDetail()]).toEqual([
    409,
    expect.stringMatching(/^exclude of a check: .*finalize/),
  ]);
  expect((await put(LOAD)).status).toBe(201);

  harness.node.fold([{ kind: 'reducers', version: NOT_FINALIZED + 1 }]);
  expect((await put(excluding)).status).toBe(200);
});

test('a follower that is behind catches up before it refuses', async () => {
  const { harness, put } = await open();
  harness.node.linearizableRead = () => {
    harness.node.fold([define(putModel(receiver('web')))]);
    return Promise.resolve(null);
  };
  expect((await put('checks/Load', { ...LOAD, routes: [{ receiver: 'web' }] })).status).toBe(201);
});

test('a file can have over 4,096 routes and time intervals', () => {
  const many = Array.from({ length: 4_097 }, (_, i) => `t${i}`);
  const lists = [
    { timeIntervals: many.map((name) => ({ name, parts: [] })) },
    { route: { ...config().route, routes: many.map(() => config().route) } },
  ];
  for (const list of lists) {
    const command = { origin: '', source: '', externalUrl: null, config: { ...config(), ...list } };
    expect(whyUnstorable(command)).toBeNull();
  }
});

describe('secrets', () => {
  const slack = (channel: string, api_url = '<secret>') => ({ channel, api_url });

  test('never read back, and stay with their items when those move', async () => {
    const { get, put, stored } = await open();
    const both = [slack('#a', 'http://h/first'), slack('#b', 'http://h/second')];
    const texts = [await put('receivers/chat', { slack_configs: both })];
    texts.push(await get('receivers'), await get('definitions'));
    expect(texts.map(({ text }) => text).join()).not.toMatch(/first|second/);
    expect((await put('receivers/chat', { slack_configs: [slack('#c')] })).status).toBe(400);
    await put('receivers/chat', { slack_configs: [{ ...slack('#b'), title: 't' }, slack('#a')] });
    expect(stored('receivers')).toMatch(/second.*#b.*first.*#a/);
    await put('receivers/chat', { slack_configs: [slack('#a')] });
    expect(stored('receivers')).toMatch(/first.*#a/);
  });

  test('inside a URL they stay, and cannot be moved into view', async () => {
    const { put, stored } = await open();
    const monitor = (url: string) => put('monitors/m', { http: { url } });
    expect((await monitor('http://h/a?token=hunter22')).text).not.toContain('hunter22');
    expect((await monitor('http://h/b?x=1&token=<secret>')).status).toBe(200);
    expect(stored('monitors')).toContain('/b?x=1&token=hunter22');
    expect((await monitor('http://h/<secret>')).text).not.toContain('hunter22');
  });
});

test('the export gives the same models in the file', async () => {
  const { harness, get, put } = await open();
  expect((await get('definitions')).text).toBe('');
  const odd = ['on', 'null', '~', '007', '*a', "it's", 'a: b #c', 'a\nb', '\u0085\u007f', ''];
  const annotations = Object.fromEntries(odd.map((text, i) => [`${text}${i}`, text]));
  const labels = { '<<': 'x', ['k'.repeat(1_024)]: 1e21 };
  await put('checks/true', { ...LOAD, annotations, labels });
  await put('checks/Levels', { series: 'a.*', outside: { warning: [1, 2e-7 + 5] } });
  await put('heartbeats/sync', { cron: '* * * * *', grace: 0 });
  await put('monitors/self', { host: {} });
  await put('receivers/mail', { email_configs: [{ to: 'b@example.test', send_resolved: true }] });
  await put('time_intervals/night', {
    time_intervals: [{ times: [{ start_time: '00:00', end_time: '06:00' }] }],
  });
  const { defined: _, ...before } = harness.node.view().state.config?.command.config ?? {};
  expect(harness.node.view().state.definitions.size).toBe(6);
  const head = FILE.replace(/^(receivers|checks):.*$/gm, '');
  const exported = (await get('definitions')).text
    .replace('receivers:\n', '$&  - {name: team}\n')
    .replace('checks:\n', "$&  - {name: Disk, series: 'disk.*', above: 90}\n");
  apply(harness, head + exported);
  expect(harness.node.view().state.config?.command.config).toEqual(before);
  expect((await get('definitions')).text).toBe('');
});
