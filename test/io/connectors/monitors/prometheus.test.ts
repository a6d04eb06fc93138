/** The `prometheus` monitor against servers that answer as Prometheus does, and as broken ones do. */

import { expect, test } from 'vitest';
import { bytesOf } from '../../../../src/commands/entry-size.ts';
import { fingerprint } from '../../../../src/commands/labels.ts';
import { TEMPLATE_LIMITS } from '../../../../src/io/base/template/limits.ts';
import {
  firstEvaluationAt,
  nextEvaluationAt,
  slotsOf,
} from '../../../../src/io/connectors/monitors/prometheus/schedule.ts';
import {
  failure,
  marked,
  objectOf,
  result,
  rules,
  server,
  START,
  vector,
  world,
  type Reply,
} from './prometheus-world.ts';

test('the rules of a group are sent in order with one time, below the path of the URL', async () => {
  const { asked, url } = await server(() => vector());
  const long = `up{a="${'x'.repeat(5_000)}"}`;
  const settings = { url: `${url.replace('//', '//ann:pass@')}/prom/?dedup=true` };
  const { poller, results } = await world(settings, {
    query_offset: '1500ms',
    rules: rules('a + 1', long),
  });
  expect(await poller().after(0)).toEqual({ problem: null, 'p.up': 1, 'p.failing_rules': 0 });
  const common = {
    pathname: '/prom/api/v1/query',
    time: String((START - 1_500) / 1_000),
    partial_response: 'false',
    deny_partial_response: 'true',
    dedup: 'true',
    authorization: 'Basic YW5uOnBhc3M=',
  };
  expect(asked).toEqual([
    { ...common, method: 'GET', query: 'a + 1' },
    { ...common, method: 'POST', query: long },
  ]);
  expect(results()[0]?.generatorUrl).toBe(`${url}/prom/graph?g0.expr=a+%2B+1&g0.tab=1`);
});

test('labels are those of the sample, the rule, alertname, and external ones where absent', async () => {
  const metric = { __name__: 'm', alertname: 'x', dc: 'eu', gone: 'g', team: 'old', odd: '"}]{\\' };
  const { url } = await server(() => vector([metric, '1000000']));
  const labels = { team: '{{ $labels.team }}-{{ $externalLabels.env }}', gone: '', alertname: 'y' };
  const annotations = {
    summary: '{{ $labels.__name__ }} {{ $value }} {{ .Labels.dc }} {{ $externalURL }}',
    raw: '{{ "{{ $value }}" }}',
  };
  const settings = { url, external_labels: { env: 'prod', dc: 'us', gone: 'back', log_file: 'a' } };
  const { alerts, poller } = await world(settings, {
    rules: [{ alert: 'A', expr: 'm', labels, annotations }],
  });
  await poller().after(0);
  const [alert] = alerts();
  expect(objectOf(alert?.labels)).toEqual({
    alertname: 'A',
    dc: 'eu',
    env: 'prod',
    gone: 'back',
    log_file: 'a',
    odd: metric.odd,
    team: 'old-prod',
  });
  expect(objectOf(alert?.annotations)).toEqual({
    summary: `m 1e+06 eu ${url}`,
    raw: '{{ $value }}',
  });
});

test('scalars, NaN, infinities and histograms are samples', async () => {
  const histogram = [1, { count: '3', sum: '1.5', buckets: [[0, '0.5', '1', '3']] }];
  const replies: Readonly<Record<string, Reply>> = {
    scalar: result('scalar', [1, '0']),
    odd: vector([{ n: '1' }, 'NaN'], [{ n: '2' }, '+Inf'], [{ n: '3' }, '-Inf']),
    histogram: result('vector', [{ metric: {}, histogram }]),
    none: result('vector', null),
  };
  const { url } = await server((query) => replies[query] ?? null);
  const annotations = { value: '{{ $value }}' };
  const all = rules(...Object.keys(replies)).map((rule) => ({ ...rule, annotations }));
  const { poller, results } = await world({ url }, { rules: all });
  expect(await poller().after(0)).toMatchObject({ problem: null });
  expect(
    results().flatMap(({ appeared }) => appeared.map((each) => [each.value, each.annotations[1]])),
  ).toEqual([
    ['0', '0'],
    ['NaN', 'NaN'],
    ['+Inf', '+Inf'],
    ['-Inf', '-Inf'],
    ['0', '{count:3, sum:1.5, (0.5,1]:3}'],
  ]);
});

test.each<[Reply, string, number]>([
  [failure(400, 'parse error'), 'answered 400: parse error', 1],
  [
    marked({ warnings: ['receive series from Addr: store:10901: rpc error'] }),
    'incomplete data: receive series',
    1,
  ],
  [
    marked({ warnings: ['PromQL info: a remark', 'remote_read: connection refused'] }),
    'incomplete data: remote_read',
    1,
  ],
  [marked({ isPartial: true }), 'incomplete data: isPartial', 1],
  [[206, marked({})?.[1]], 'incomplete data', 1],
  [[429, 'too many requests'], 'answered 429', 1],
  [[401, 'who?'], 'answered 401', 1],
  [result('matrix', []), 'not a vector or scalar', 1],
  [vector([{ __name__: 'a' }, '1'], [{ __name__: 'b' }, '1']), 'same labelset', 1],
  [
    vector([{ n: '1' }, '1'], [{ n: '2' }, '1'], [{ n: '3' }, '1']),
    'exceeded limit of 2 with 3 alerts',
    1,
  ],
  [failure(503, 'query timed out'), 'answered 503: query timed out', 0],
  [[200, '<html>'], 'is this the URL of Prometheus?', 0],
  [vector([{}, 'one']), 'without a query result', 0],
])('%j is an error of the rule that changes no alert', async (reply, error, up) => {
  let next = vector([{}, '1']);
  const { url } = await server(() => next);
  const { alerts, poller } = await world({ url }, { limit: 2, rules: rules('a') });
  const { after } = poller();
  await after(0);
  const before = alerts();
  next = reply;
  const problem = expect.stringContaining(error);
  expect(await after(10_000)).toEqual({ problem, 'p.up': up, 'p.failing_rules': 1 });
  expect(alerts()).toMatchObject(before.map(({ labels, endsAt }) => ({ labels, endsAt })));
  expect(before).toHaveLength(1);
});

test('remarks of PromQL change nothing', async () => {
  const warnings = [
    'PromQL warning: bucket label "le" is missing',
    '3 more warning annotations omitted',
  ];
  const { url } = await server(() => marked({ warnings, infos: ['a note'], isPartial: false }));
  const { poller } = await world({ url }, { rules: rules('a') });
  expect(await poller().after(0)).toMatchObject({ problem: null });
});

test('a group can allow partial answers and add parameters, and those of the URL stay', async () => {
  const { asked, url } = await server(() => marked({ warnings: ['a store is away'] }));
  const { poller } = await world(
    { url: `${url}?deny_partial_response=1` },
    { partial_response_strategy: 'warn', params: { nocache: ['1'] }, rules: rules('a') },
  );
  expect(await poller().after(0)).toMatchObject({ problem: null });
  expect(asked).toMatchObject([
    { partial_response: 'true', deny_partial_response: '1', nocache: '1' },
  ]);
});

test('an incomplete answer to the query of a label is an error of the rule, not a new label', async () => {
  let owner = vector([{ team: 'db' }, '1']);
  const { url } = await server((query) => (query === 'a' ? vector([{}, '1']) : owner));
  const labels = { team: '{{ query "owner" | first | label "team" }}' };
  const { firing, poller } = await world({ url }, { rules: [{ alert: 'A', expr: 'a', labels }] });
  const { after } = poller();
  await after(0);
  for (owner of [
    marked({ isPartial: true }),
    failure(422, 'a store is away'),
    failure(429, 'busy'),
  ]) {
    expect(await after(10_000)).toMatchObject({ 'p.failing_rules': 1 });
    expect(firing('team')).toEqual(['db']);
  }
});

test.each([
  ['30s', 30_000],
  ['10m', 120_000],
])('by default a query of a group with the interval %s may take %i ms', async (interval, ms) => {
  const { http, url } = await server(() => null);
  const { clock, poller } = await world({ url, timeout: null }, { interval, rules: rules('a') });
  http.once('silent', () => clock.advance(ms));
  expect((await poller().after(1_000)).problem).toContain(`no answer within ${ms} ms`);
});

test('groups are spread over their interval, at the start and after a long outage', () => {
  const groups = Array.from({ length: 300 }, (_, i) =>
    slotsOf({
      id: fingerprint(['p', `g${i}`]),
      intervalMs: 30_000,
    }),
  );
  for (const lastAt of [0, START - 3_600_000]) {
    const times = groups.map((group) => firstEvaluationAt(group, groups.length, lastAt, START));
    const perSecond = Array.from(
      { length: 30 },
      (_, i) => times.filter((at) => Math.floor((at - START) / 1_000) === i).length,
    );
    expect(perSecond.reduce((sum, count) => sum + count)).toBe(300);
    expect(Math.max(...perSecond)).toBeLessThan(25);
  }
  // Groups that an earlier release evaluated in one second move to their slots.
  const seconds = groups.map((group) => Math.floor(nextEvaluationAt(group, START, START) / 1_000));
  expect(new Set(seconds).size).toBeGreaterThan(25);
});

test('templates have the functions and variables of vmalert', async () => {
  const { url } = await server(() => vector([{ path: 'a/b c:"d"' }, '1']));
  const annotations = {
    escaped:
      '{{ pathEscape $labels.path }} {{ queryEscape $labels.path }} {{ jsonEscape $labels.path }} {{ quotesEscape $labels.path }}',
    rule: '{{ $expr }} {{ $for }} {{ ($activeAt.Add (parseDurationTime "1s")).UnixMilli }} {{ now | formatTime "2006" }}',
  };
  const { alerts, poller } = await world(
    { url },
    { rules: [{ alert: 'A', expr: 'a > 0', for: '10s', annotations }] },
  );
  const { after } = poller();
  await after(0);
  await after(10_000);
  expect(objectOf(alerts()[0]?.annotations)).toEqual({
    escaped: 'a%2Fb%20c:%22d%22 a%2Fb+c%3A%22d%22 "a/b c:\\"d\\"" a/b c:\\"d\\"',
    rule: `a > 0 10s ${START + 1_000} 2027`,
  });
});

test('a silent server is not waited for by every rule of a group', async () => {
  const { asked, http, url } = await server(() => null);
  const { clock, poller } = await world(
    { url, timeout: '10s' },
    { rules: rules(...'abcdef'.split('')) },
  );
  http.on('silent', () => clock.advance(10_000));
  const { after, stop } = poller();
  expect(await after(0)).toMatchObject({ 'p.up': 0, 'p.failing_rules': 6 });
  stop();
  expect(asked.map(({ query }) => query)).not.toContain('d');
});

test('the series of the monitor count the groups that other members poll', async () => {
  const replies: Readonly<Record<string, Reply>> = { a: failure(400, 'bad'), b: [500, ''] };
  const { url } = await server((query) => replies[query] ?? null);
  const { poller } = await world({ url }, { rules: rules('a', 'a') }, { rules: rules('b') });
  await poller(0).after(0);
  expect(await poller(1).after(2_000)).toMatchObject({ 'p.up': 1, 'p.failing_rules': 3 });
});

test('evaluations stay on their interval when they are late and after a hand-over', async () => {
  const { url } = await server(() => vector([{}, '1']));
  const { alerts, node, poller } = await world(
    { url },
    { rules: [{ alert: 'A', expr: 'a', for: '30s' }] },
  );
  const first = poller();
  await first.after(0);
  await first.after(10_700);
  first.stop();
  const second = poller();
  await second.after(12_000);
  expect(alerts()).toEqual([]);
  await second.after(7_300);
  expect(alerts()).toHaveLength(1);
  expect(node.evaluations.map(({ at }) => at - START)).toEqual([0, 10_000, 20_000, 30_000]);
});

test('a single group begins at once, and moves to its slot when no alert is pending', async () => {
  const { url } = await server(() => vector([{}, '1']));
  const { clock, firing, node, poller } = await world(
    { url, timeout: null },
    { rules: [{ alert: 'A', expr: 'a', for: '20s' }] },
  );
  clock.advance(3_000);
  const first = poller();
  await first.after(1_000);
  first.stop();
  const { after } = poller();
  await after(10_000);
  await after(10_000);
  expect(firing()).toHaveLength(1);
  await after(6_000);
  const [start = 0, ...times] = node.evaluations.map(({ at }) => at - START);
  expect(times).toEqual([start + 10_000, start + 20_000, 30_000]);
});

test('only what changed is recorded, and a large result is spread over several commands', async () => {
  const samples = Array.from({ length: 3_000 }, (_, n) => [{ n: String(n) }, '1'] as const);
  let reply = vector(...samples);
  const { url } = await server(() => reply);
  const annotations = { text: `{{ $value }} ${'x'.repeat(200)}` };
  const { alerts, node, poller, results } = await world(
    { url },
    { rules: [{ alert: 'A', expr: 'a', annotations }] },
  );
  const { after } = poller();
  await after(0);
  expect(alerts()).toHaveLength(3_000);
  expect(node.evaluations.length).toBeGreaterThan(1);
  expect(Math.max(...node.evaluations.map((each) => bytesOf([each])))).toBeLessThan(300_000);
  reply = vector([{ n: 'new' }, '1'], [{ n: '1' }, '2'], ...samples.slice(2));
  await after(10_000);
  expect(results()).toMatchObject([
    {
      generatorUrl: null,
      appeared: [{ value: '1' }],
      updated: [{ value: '2' }],
      vanished: [expect.any(String)],
    },
  ]);
});

test('at a limit of the state alerts still end, and new ones are reported as left out', async () => {
  let reply = vector([{ n: 'old' }, '1']);
  const { url } = await server(() => reply);
  const { node, poller, results } = await world({ url }, { rules: rules('a') });
  const { after } = poller();
  await after(0);
  [node.isFull, reply] = [true, vector([{ n: 'new' }, '1'])];
  const problem = 'group g0: rule A0: new alerts are left out: full';
  expect(await after(10_000)).toEqual({ problem, 'p.up': 1, 'p.failing_rules': 1 });
  expect(results()).toMatchObject([{ appeared: [], vanished: [expect.any(String)] }]);
  node.isFull = false;
  expect(await after(10_000)).toMatchObject({ problem: null });
  expect(results()).toMatchObject([{ appeared: [{ value: '1' }] }]);
});

test('templates query once for each text, up to a limit, and show their errors', async () => {
  const replies: Readonly<Record<string, Reply>> = {
    a: vector([{ n: '1' }, '1'], [{ n: '2' }, '90.5']),
    b: vector([{ host: 'z' }, '1'], [{ host: 'y' }, '2']),
    bad: failure(400, 'parse error'),
  };
  const { asked, url } = await server((query) => replies[query] ?? vector());
  const annotations = {
    hosts: '{{ range query "b" | sortByLabel "host" }}{{ label "host" . }}={{ value . }} {{ end }}',
    bad: '{{ query "bad" }}',
    time: '{{ now | toTime }} {{ toDuration $value }}',
    zmany: `{{ range $i := ${TEMPLATE_LIMITS.ruleQueries} }}{{ $_ := query (print $i) }}{{ end }}`,
  };
  const { poller, results } = await world(
    { url },
    { rules: [{ alert: 'A', expr: 'a', annotations }] },
  );
  await poller().after(0);
  expect(objectOf(results()[0]?.appeared[1]?.annotations)).toEqual({
    hosts: 'y=2 z=1 ',
    bad: expect.stringMatching(/^<error expanding template: .* at <query "bad">: .*parse error>$/),
    time: expect.stringMatching(/^2027-01-15 08:00:[\d.]+ \+0000 UTC 1m30.5s$/),
    zmany: expect.stringContaining('different queries'),
  });
  expect(asked).toHaveLength(1 + TEMPLATE_LIMITS.ruleQueries);
});
