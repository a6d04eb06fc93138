/** What is watched, over HTTP and on the command line: definitions, instances, series, pending alerts and their metrics. */

import { describe, expect, it } from 'vitest';
import { evaluationLines } from '../../../../../src/io/base/lib/text/evaluation-text.ts';
import { definitionCommand } from '../../../../../src/io/cli/client/definition.ts';
import { status } from '../../../../../src/io/cli/client/status.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { stateChanges } from '../../../../../src/io/daemon/http/tocsin/state-changes.ts';
import type { DefinitionItem } from '../../../../../src/io/service/api/definitions.ts';
import { explanationSchema } from '../../../../../src/io/service/api/notifications.ts';
import {
  instancesSchema,
  pendingListSchema,
  seriesSearchSchema,
} from '../../../../../src/io/service/api/watched.ts';
import { inProcess } from '../../../../system/blackbox/in-process.ts';
import { Captured } from '../../../cli/recording.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const BASE = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

function apply(harness: ApiHarness, source: string): void {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
}

async function harnessWith(sections: string, base = BASE): Promise<ApiHarness> {
  const harness = await openHarness();
  apply(harness, base + sections);
  return harness;
}

const read = async (harness: ApiHarness, path: string): Promise<unknown> =>
  (await harness.get(`/tocsin/v1${path}`)).json();

const send = (harness: ApiHarness, ...lines: readonly string[]) =>
  harness.post('/tocsin/v1/observations', lines.join('\n'));

function pass(harness: ApiHarness, seconds: number): void {
  harness.clock.advance(seconds * 1_000);
  harness.node.fold([{ kind: 'clock' }]);
}

const instances = async (harness: ApiHarness, query: string) =>
  instancesSchema.parse(await read(harness, `/instances?check=${query}`));

const explained = async (harness: ApiHarness, matchers: string) =>
  explanationSchema.parse(await read(harness, `/explain?alert=${encodeURIComponent(matchers)}`));

const RATIO = `
  - name: ErrorRatio
    series: {errors: 'web.<dc>.*.errors', total: 'requests;dc=<dc>'}
    value: sum(rate(errors, 5m)) / rate(total, 5m)
    above: {warning: 0.05, critical: 0.5}
    when: rate(total, 5m) > 1
    for: 1m
`;

/** The points of round `n`. In `eu` a fifth of the requests fail, `us` has too few requests, and `ap` has no total. */
const counters = (n: number) => [
  `web.eu.a.errors ${10 * n}`,
  `web.eu.b.errors ${10 * n}`,
  `requests;dc=eu ${100 * n}`,
  `web.us.a.errors ${n}`,
  `requests;dc=us ${2 * n}`,
  `web.ap.a.errors ${n}`,
];

/** Sends the counters of the rounds `first` to `last`, 10 s apart. */
async function sendRounds(harness: ApiHarness, first: number, last: number): Promise<void> {
  for (let n = first; n <= last; n++) {
    if (n > 0) pass(harness, 9);
    await send(harness, ...counters(n));
    // An instance is evaluated at most once a second.
    pass(harness, 1);
  }
}

/** The instances are no longer young, and `eu` is pending. */
async function ratioHarness(): Promise<ApiHarness> {
  const harness = await harnessWith(`checks:${RATIO}`);
  await sendRounds(harness, 0, 3);
  return harness;
}

describe('definitions', () => {
  it('are as they were written, with numbers and flags, and without secrets', async () => {
    const harness = await harnessWith(
      `
checks:
  - name: disk / full
    series: {tokens: 'a.b'}
    above: 0.50
    labels: {code: 007, version: 1.10, on: yes}
    annotations: {note: 'not hunter2-hunter2'}
    routes: [{receiver: team, continue: yes}]
heartbeats: [{name: backup, interval: 1h, grace: 5m, key: 0123456789abcdef}]
monitors: [{name: site, http: {url: 'http://ann:pw@127.0.0.1:1/?token=t', expect_status: [204]}}]
mute_time_intervals: [{name: old, time_intervals: [{weekdays: [monday]}]}]
time_intervals: [{name: 404, time_intervals: []}]
`,
      `route: {receiver: team}
receivers:
  - name: team
    webhook_configs:
      - {url_file: hook, send_resolved: no, max_alerts: 1_000, http_config: {basic_auth: {username: u, password: hunter2-hunter2}}}
`,
    );
    const version = harness.node.view().state.config?.index;
    expect(await read(harness, `/checks/${encodeURIComponent('disk / full')}`)).toEqual({
      name: 'disk / full',
      owner: 'file',
      version,
      definition: {
        name: 'disk / full',
        series: { tokens: 'a.b' },
        above: 0.5,
        labels: { code: '007', version: '1.10', on: 'yes' },
        annotations: { note: 'not <secret>' },
        routes: [{ receiver: 'team', continue: true }],
      },
      status: {
        series: 0,
        pending: 0,
        firing: 0,
        unmatched: [{ input: 'tokens', pattern: 'a.b', nearest: [] }],
      },
    });
    const webhook = {
      send_resolved: false,
      max_alerts: 1_000,
      http_config: { basic_auth: { username: 'u', password: '<secret>' } },
    };
    expect(await read(harness, '/receivers')).toMatchObject([
      { definition: { webhook_configs: [webhook] }, status: {} },
    ]);
    expect(await read(harness, '/heartbeats/backup')).toMatchObject({
      definition: { key: '<secret>' },
      status: { state: 'new', lastPingAt: null, dueAt: new Date(NOON + 3_600_000).toISOString() },
    });
    const url = 'http://ann:<secret>@127.0.0.1:1/?token=<secret>';
    expect(await read(harness, '/monitors')).toMatchObject([
      { definition: { http: { url, expect_status: [204] } }, status: { problem: null } },
    ]);
    expect(await read(harness, '/time_intervals')).toMatchObject([
      { name: 'old' },
      { name: '404' },
    ]);
    const absent = await harness.get('/tocsin/v1/time_intervals/day');
    expect([absent.status, absent.jsonOrDetail()]).toEqual([404, 'time interval not found: day']);
  });

  it('give each of several checks with one name its own counts, through reloads and forgotten series', async () => {
    const checks = `checks:
  - {name: Cpu, series: 'a.*', above: 1, severity: low, cooldown: 1m, for: 1m}
  - {name: Cpu, series: 'a.*', above: 1, severity: high}
  - {name: Cpu, series: {x: 'a.*', y: 'a.one'}, when: 'sum(x) > y * 9'}
`;
    const harness = await harnessWith(checks);
    const counts = async () =>
      ((await read(harness, '/checks')) as DefinitionItem<'checks'>[]).map(
        ({ status: { firing, pending, series } }) => [series, pending, firing],
      );
    await send(harness, 'a.one 2', 'a.two 0', 'b.one 5');
    expect(await counts()).toEqual([
      [2, 1, 0],
      [2, 0, 1],
      [2, 0, 0],
    ]);
    expect(await read(harness, '/checks/Cpu')).toMatchObject({ definition: { severity: 'low' } });
    expect((await instances(harness, 'Cpu&position=1')).instances[0]?.state).toBe('firing');
    pass(harness, 2);
    const ids = Int32Array.of(harness.node.seriesId('a.two'));
    harness.node.fold([{ kind: 'forgetSeries', ids, knownUntil: harness.clock.now() }]);
    expect(await counts()).toEqual([
      [1, 1, 0],
      [1, 0, 1],
      [1, 0, 0],
    ]);
    apply(harness, `${BASE}checks: [{name: Other, series: '*.one', below: 0}]`);
    expect(await counts()).toEqual([[2, 0, 0]]);
  });
});

describe('a check that matches nothing', () => {
  it.each([
    ['sevrers.*.cpu', ['servers.a.cpu']],
    ['servers.*.cpuu', ['servers.a.cpu']],
    ['Servers.*.CPU', ['servers.a.cpu']],
    ['servers.*.{laod,idle}', ['servers.a.load']],
    ['db.*.free', ['db.one.disk.free']],
    ['db.*.disk.free.bytes', ['db.one.disk.free']],
    ['db.oen*.disk.free', ['db.one.disk.free']],
    ['requests', ['requests;dc=eu']],
    ['requests;cd=*', ['requests;dc=eu']],
    ['db.one.disk.free;dc=*', ['db.one.disk.free']],
    ['queue.*.depth', []],
  ])('%s suggests %j', async (pattern, nearest) => {
    const harness = await harnessWith(`checks: [{name: Typo, series: '${pattern}', above: 90}]`);
    await send(
      harness,
      'servers.a.cpu 97',
      'servers.a.load 1',
      'db.one.disk.free 1',
      'requests;dc=eu 1',
    );
    expect(await read(harness, '/checks/Typo')).toMatchObject({
      status: { series: 0, unmatched: [{ input: 'series', pattern, nearest }] },
    });
  });

  it('stands out in explain, the metrics, definition ls and status, as does a failing monitor', async () => {
    const harness = await harnessWith(`
delivery_failures: {receiver: team}
monitors: [{name: site, http: {url: 'http://127.0.0.1:1/'}}]
checks:
  - {name: HighCpu, series: 'sevrers.*.cpu', above: 90}
  - {name: Half, series: {a: servers.a.cpu, b: other}, value: a / b, above: 1}
  - {name: Fine, series: 'servers.*.cpu', below: 0}
`);
    const failing = { name: 'site', type: 'http', polls: 1, failures: 1, problem: 'status 502' };
    harness.monitors = [{ ...failing, dropped: [], shared: null }];
    const results = [{ monitor: 'site', part: '', problem: failing.problem }];
    harness.node.fold([{ kind: 'polls', node: 'n1', results }]);
    harness.metrics.watchMonitors(() => harness.monitors);
    await send(harness, 'servers.a.cpu 97');
    expect((await explained(harness, 'alertname=HighCpu')).hint).toBe(
      'The check HighCpu matches nothing with sevrers.*.cpu; nearest series: servers.a.cpu',
    );
    expect((await explained(harness, 'alertname=Half')).hint).toContain('other (input b)');
    expect((await explained(harness, 'alertname=HihgCpu')).hint).toMatch(
      /^No check.*mean HighCpu\?\nIf HihgCpu is a host: no series/,
    );
    const { text } = await harness.get('/metrics');
    expect(text.match(/^tocsin_(checks?_unmatched|monitors?_failing).*/gm)).toEqual([
      'tocsin_checks_unmatched 2',
      'tocsin_check_unmatched{check="HighCpu"} 1',
      'tocsin_check_unmatched{check="Half"} 1',
      'tocsin_monitors_failing 1',
      'tocsin_monitor_failing{monitor="site"} 1',
    ]);
    const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
    const flags = ['--url', harness.url, '--timeout', '1m'];
    await definitionCommand(io).parseAsync(['ls', '-o', 'wide', ...flags], { from: 'user' });
    expect(io.stdout.lines.join('\n')).toMatch(
      /HighCpu +file +\d+ +MATCHES NOTHING .*servers\.a\.cpu/,
    );
    expect(io.stdout.lines.join('\n')).toMatch(
      /Fine +file +\d+ +ok +1 series, 0 pending, 0 firing/,
    );
    expect(io.stdout.lines.join('\n')).toMatch(/site +file +\d+ +FAILING +status 502/);
    await status({ url: harness.url, timeout: 60_000, output: 'table' }, io);
    expect(io.stderr.lines).toEqual([
      'warning: 2 checks match nothing: HighCpu, Half (see tocsin definition ls checks)',
      'warning: 1 monitor fails: site (see tocsin definition ls monitors)',
    ]);
  });
});

describe('series and instances', () => {
  it('are searched and paged over several pages of the state, the urgent ones first', async () => {
    const harness = await harnessWith(`checks:
  - {name: Plain, series: 'h.*.cpu', above: 90, for: 1m}
  - {name: Window, series: 'h.*.cpu', value: 'avg(series, 5m)', above: 90, for: 1m}
`);
    const nameOf = (i: number) => `h.${String(i).padStart(4, '0')}.cpu`;
    await send(
      harness,
      ...Array.from({ length: 2_500 }, (_, i) => `${nameOf(2_499 - i)} ${i === 7 ? 95 : 1}`),
    );
    pass(harness, 60);
    await send(harness, `${nameOf(1)} 999`, `${nameOf(2_492)} 95`, 'other 1');
    for (const check of ['Plain', 'Window']) {
      const { count, instances: first } = await instances(harness, `${check}&limit=4`);
      expect([count, ...first.map(({ name, state }) => `${name} ${state}`)]).toEqual([
        2_500,
        'h.2492.cpu firing',
        'h.0001.cpu pending',
        'h.0000.cpu ok',
        'h.0002.cpu ok',
      ]);
      expect(first[1]?.levels[0]?.firesAt).toBe(new Date(NOON + 120_000).toISOString());
      const later = await instances(harness, `${check}&offset=1500&limit=1`);
      expect(later.instances.map(({ name }) => name)).toEqual([nameOf(1_499)]);
      expect((await instances(harness, `${check}&search=H.249`)).count).toBe(10);
    }
    expect(
      seriesSearchSchema.parse(await read(harness, '/series?match=h.<n>.cpu&search=00&limit=1')),
    ).toEqual({
      count: 142,
      series: [nameOf(0)],
      watchedBy: [['Plain', 'Window']],
      nearest: [],
    });
    expect(await read(harness, '/series?match=oth<x>r')).toMatchObject({ series: ['other'] });
    expect(await read(harness, '/series?match=other<x>')).toMatchObject({ count: 0 });
    expect(await read(harness, '/series?match=ohter')).toMatchObject({
      count: 0,
      nearest: ['other'],
    });
    for (const bad of [
      '/series?match=a.{b',
      '/series?limit=0',
      '/instances',
      '/pending?filter=(',
    ]) {
      expect(await harness.get(`/tocsin/v1${bad}`)).toMatchObject({ status: 400 });
    }
  });

  it('say why they fire or do not', async () => {
    const harness = await ratioHarness();
    const { instances: all } = await instances(harness, 'ErrorRatio');
    expect(all.map(({ name, text }) => `${name}: ${text}`)).toEqual([
      `dc=eu: pending, fires at ${new Date(NOON + 90_000).toISOString()} if the breach lasts: 0.2 is above 0.05`,
      'dc=ap: does not fire: no value, because total has no series (no_data: keep)',
      'dc=us: does not fire: 0.5 is above 0.05, but `rate(total, 5m) > 1` is false',
    ]);
    await sendRounds(harness, 4, 9);
    const { alerts, checks } = await explained(harness, 'alertname=ErrorRatio');
    const origin = alerts[0]?.origin;
    expect(origin).toMatchObject({ kind: 'expression', series: '', limits: { high: 0.05 } });
    const at = new Date(NOON + 90_000).toISOString();
    expect(origin?.evaluation && evaluationLines(origin.evaluation)).toEqual([
      `step: the 10s before ${new Date(NOON + 100_000).toISOString()}`,
      `errors: web.eu.a.errors = 90 at ${at}, rate(errors, 5m) = 1`,
      `errors: web.eu.b.errors = 90 at ${at}, rate(errors, 5m) = 1`,
      `total: requests;dc=eu = 900 at ${at}`,
      'sum(rate(errors, 5m)) = 2',
      'rate(total, 5m) = 10',
      'sum(rate(errors, 5m)) / rate(total, 5m) = 0.2',
      'rate(total, 5m) > 1 = 1',
      'warning: firing: 0.2 is above 0.05',
      'critical: does not fire: 0.2 is not above 0.5',
    ]);
    expect(checks?.[0]?.instances.map(({ name }) => name)).toEqual(['dc=ap', 'dc=us']);
  });

  it('name stale readings, a cooldown, keep_firing_for and N of M', async () => {
    const harness = await harnessWith(`checks:
  - {name: Flaps, series: a, above: 1, cooldown: 1h, keep_firing_for: 1m, stale_after: 5m}
  - {name: Counts, series: a, above: 1, for: 3 of 5}
`);
    const textOf = async (check: string) => (await instances(harness, check)).instances[0]?.text;
    await send(harness, 'a 2');
    expect(await textOf('Counts')).toBe(
      'pending: 2 is above 1; 1 of the last 5 readings in breach, and it takes 3',
    );
    expect(await read(harness, '/pending')).toMatchObject({
      pending: [
        { state: 'pending', firesAt: null, text: expect.stringMatching(/further readings/) },
      ],
    });
    await send(harness, 'a 0');
    expect(await textOf('Flaps')).toMatch(/^firing: 0 is not above 1; keep_firing_for ends at /);
    pass(harness, 60);
    await send(harness, 'a 2');
    expect(await textOf('Flaps')).toMatch(/^pending, .*; cooldown ends at /);
    pass(harness, 301);
    expect(await textOf('Flaps')).toContain('of series is older than stale_after (5m)');
  });
});

describe('pending alerts', () => {
  it('are shown by tocsin alert ls --pending', async () => {
    const { url } = await ratioHarness();
    const list = (matcher: string) =>
      inProcess('alert', 'ls', '--pending', matcher, '--url', url, '--timeout', '1m');

    expect((await list('dc=eu')).stdout).toMatch(/\nErrorRatio +pending +0\.2 .*dc="eu"/);
    expect((await list('dc=us')).stdout).not.toContain('ErrorRatio');
  });

  it('of levels are listed, counted and announced, and API v2 has none', async () => {
    const harness = await ratioHarness();
    const { pending } = pendingListSchema.parse(await read(harness, '/pending?filter=dc%3Deu'));
    expect(pending).toMatchObject([
      { kind: 'expression', labels: { severity: 'warning' }, value: 0.2 },
    ]);
    expect(await read(harness, '/pending?filter=dc%3Dus')).toEqual({ count: 0, pending: [] });
    expect((await harness.get('/api/v2/alerts')).json()).toEqual([]);
    expect((await harness.get('/metrics')).text).toContain('tocsin_alerts{state="pending"} 1');
    expect(
      (await explained(harness, pending[0]?.fingerprint ?? '')).pending[0]?.evaluation?.value,
    ).toBe(0.2);
    const before = harness.node.view().state;
    await send(harness, 'web.ap.a.errors 5');
    expect(stateChanges(before, harness.node.view().state).pending).toBe(false);
    await sendRounds(harness, 4, 9);
    expect(stateChanges(before, harness.node.view().state).pending).toBe(true);
  });

  it('of rules are listed once for each label set, and explain names their rule', async () => {
    const rule = {
      name: 'Down',
      expr: 'up == 0',
      forMs: 30_000,
      keepFiringMs: 0,
      labels: [],
      annotations: [],
    };
    const rules = ['a', 'b', 'c'].map((digit) => ({ ...rule, id: digit.repeat(16) }));
    const id = '1'.repeat(16);
    const group = {
      id,
      name: 'g',
      file: 'g.yml',
      intervalMs: 30_000,
      queryOffsetMs: 0,
      limit: 0,
      rules,
    };
    const monitor = { name: 'prom', intervalMs: 30_000, timeoutMs: 1_000, settings: '{}' };
    const harness = await openHarness(
      {},
      { monitors: [{ ...monitor, type: 'prometheus', ruleGroups: [group] }] },
    );
    expect((await explained(harness, 'alertname=Down')).hint).toContain(
      'has not been evaluated yet',
    );
    const evaluate = (previousAt: number): void => {
      const appeared = [{ labels: ['alertname', 'Down'], annotations: [], value: '7' }];
      const results = rules.map((each, i) => ({
        ...(i === 2 ? { error: 'timeout', appeared: [] } : { error: null, appeared }),
        rule: each.id,
        tookMs: 1,
        generatorUrl: null,
        updated: [],
        vanished: [],
        hasMore: false,
      }));
      const at = harness.clock.now();
      harness.node.fold([
        { kind: 'evaluation', group: id, at, previousAt, isAnswered: true, results },
      ]);
    };
    const before = harness.node.view().state;
    evaluate(0);
    expect(stateChanges(before, harness.node.view().state).pending).toBe(true);
    expect(await read(harness, '/pending')).toMatchObject({
      count: 1,
      pending: [{ kind: 'rule', value: 7, firesAt: new Date(NOON + 30_000).toISOString() }],
    });
    const { text } = await harness.get('/metrics');
    expect(text).toContain('tocsin_alerts{state="pending"} 1');
    expect(text).toContain('tocsin_rule_failing{rule="Down"} 1');
    pass(harness, 30);
    evaluate(NOON);
    expect((await explained(harness, 'alertname=Down')).alerts[0]?.origin).toMatchObject({
      kind: 'rule',
      series: '',
      text: expect.stringMatching(/^Its value is 7\. The rule Down .*: up == 0$/),
    });
  });

  it('include deferred levels and heartbeats', async () => {
    const harness = await harnessWith(`max_alerts: 1
heartbeats: [{name: sync, interval: 10s, grace: 1s}]
checks: [{name: Load, series: '*', above: {warning: 1}}]
`);
    await send(harness, 'a 2');
    await send(harness, 'b 2');
    pass(harness, 12);
    const { pending } = pendingListSchema.parse(await read(harness, '/pending'));
    expect(pending.map(({ check, limit, series }) => [check, series, limit])).toEqual([
      ['Load', 'b', 'max_alerts'],
      ['sync', '', 'max_alerts'],
    ]);
    expect((await harness.get('/metrics')).text).toContain('tocsin_alerts{state="deferred"} 2');
    expect((await explained(harness, 'alertname=sync')).pending).toMatchObject([
      { kind: 'heartbeat' },
    ]);
  });
});
