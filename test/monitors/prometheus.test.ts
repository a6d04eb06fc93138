/** The `prometheus` monitor against servers that answer as Prometheus does, and as broken ones do. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as bodyOf } from 'node:stream/consumers';
import { asyncScheduler } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import type { Command } from '../../src/commands/command.ts';
import type { Monitor } from '../../src/commands/config.ts';
import { bytesOf } from '../../src/commands/entry-size.ts';
import type { Evaluation } from '../../src/commands/evaluation.ts';
import { labelPairs, type Labels } from '../../src/commands/labels.ts';
import { readConfigFile } from '../../src/io/config/files/file.ts';
import type { PollResult } from '../../src/io/monitors/polling.ts';
import { prometheusMonitor } from '../../src/io/monitors/prometheus/prometheus-monitor.ts';
import { TEMPLATE_LIMITS } from '../../src/io/template/limits.ts';
import { entries } from '../../src/projections/store/table.ts';
import { configFile, scratch } from '../blackbox/program.ts';
import { BASE } from '../config/reading.ts';
import { HandClock } from '../support/hand-clock.ts';
import { InstantNode } from '../support/instant-node.ts';

const START = 1_800_000_000_000;

/** A status and a body; null for no answer. */
type Reply = readonly [status: number, body: unknown] | null;

const result = (resultType: string, value: unknown): Reply => [
  200,
  {
    status: 'success',
    warnings: ['partial'],
    data: { resultType, result: value, stats: { a: { b: 1 } } },
  },
];
const vector = (...samples: readonly (readonly [object, string])[]): Reply =>
  result(
    'vector',
    samples.map(([metric, value]) => ({ metric, value: [1, value] })),
  );
const failure = (status: number, error: string): Reply => [status, { status: 'error', error }];

async function server(reply: (query: string) => Reply) {
  const asked: Readonly<Record<string, string | undefined>>[] = [];
  const http = createServer((request, response) => {
    void bodyOf(request).then((body) => {
      const { pathname, search } = new URL(request.url ?? '', 'http://a');
      const form = Object.fromEntries(new URLSearchParams(`${search}&${body}`));
      const { authorization } = request.headers;
      asked.push({ ...form, authorization, method: request.method, pathname });
      const [status, answer] = reply(form['query'] ?? '') ?? [];
      if (status === undefined) http.emit('silent');
      else
        response
          .writeHead(status)
          .end(typeof answer === 'string' ? answer : JSON.stringify(answer));
    });
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => http.close().closeAllConnections());
  return { asked, http, url: `http://127.0.0.1:${(http.address() as AddressInfo).port}` };
}

class RecordingNode extends InstantNode {
  readonly evaluations: Evaluation[] = [];
  /** Whether it refuses new label sets, as a node does at `max_series`. */
  isFull = false;

  override propose(commands: readonly Command[]): ReturnType<InstantNode['propose']> {
    const evaluations = commands.filter((each) => each.kind === 'evaluation');
    const adds = evaluations.some(({ results }) =>
      results.some(({ appeared }) => appeared.length > 0),
    );
    if (adds && this.isFull)
      return Promise.resolve({ ok: false, code: 'over-limit', message: 'full' });
    this.evaluations.push(...evaluations);
    return super.propose(commands);
  }
}

/** A node with one monitor, whose groups are evaluated each 10 s of a clock that the test moves. */
async function world(settings: object, ...groups: readonly object[]) {
  const folder = await scratch();
  const named = groups.map((group, i) => ({ name: `g${i}`, ...group }));
  await writeFile(`${folder}/rules.yml`, stringify({ groups: named }));
  const prometheus = { rule_files: ['rules.yml'], interval: '10s', timeout: '1s', ...settings };
  const file = await configFile(
    folder,
    BASE + stringify({ monitors: [{ name: 'p', prometheus }] }),
  );
  const read = await readConfigFile({ file });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const clock = new HandClock(START);
  const node = new RecordingNode(clock, 8);
  node.fold([{ kind: 'config', ...read.command }]);
  const [monitor] = read.command.config.monitors as [Monitor];
  const context = {
    clock,
    node,
    random: { next: () => 0, uuid: () => '' },
    scheduler: asyncScheduler,
    userAgent: 'test',
    lateAfterMs: 0,
    conditionsOf: () => [],
  };
  /** Runs one group, as the member that polls it. */
  const poller = (position = 0) => {
    const ruleGroups = monitor.ruleGroups?.slice(position, position + 1) ?? [];
    let onResult: (result: PollResult) => void = () => undefined;
    const running = prometheusMonitor
      .run({ ...monitor, ruleGroups }, context)
      .subscribe((each) => onResult(each));
    onTestFinished(() => running.unsubscribe());
    const after = async (ms: number) => {
      const polled = new Promise<PollResult>((resolve) => (onResult = resolve));
      clock.advance(ms);
      const { problem, readings } = await polled;
      return { problem, ...Object.fromEntries(readings) };
    };
    return { after, stop: () => running.unsubscribe() };
  };
  const results = () => node.evaluations.at(-1)?.results ?? [];
  const alerts = () => Array.from(entries(node.view().state.alerts), ([, alert]) => alert);
  return { alerts, clock, node, poller, results };
}

const objectOf = (list: Labels = []) => Object.fromEntries(labelPairs(list));
const rules = (...queries: readonly string[]) =>
  queries.map((expr, i) => ({ alert: `A${i}`, expr }));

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
    time: '1799999998.5',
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

test('the next URL is asked after a 5xx or no answer, but not after a 4xx', async () => {
  const replies: Readonly<Record<string, Reply>> = {
    a: [502, ''],
    b: failure(422, 'bad'),
    c: vector(),
  };
  const first = await server((query) => replies[query] ?? null);
  const second = await server(() => vector());
  const { clock, poller, results } = await world(
    { url: [first.url, second.url] },
    { rules: rules('a', 'b', 'c', 'd', 'e') },
  );
  first.http.on('silent', () => clock.advance(1_000));
  expect(await poller().after(0)).toMatchObject({ 'p.up': 1, 'p.failing_rules': 1 });
  expect(first.asked.map(({ query }) => query)).toEqual(['a', 'b', 'c', 'd']);
  const sources = results().map(({ generatorUrl }) => generatorUrl?.split('/graph')[0]);
  expect(sources).toEqual([second.url, undefined, first.url, second.url, second.url]);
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
  expect(await poller(1).after(0)).toMatchObject({ 'p.up': 1, 'p.failing_rules': 3 });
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
    time: '2027-01-15 08:00:00 +0000 UTC 1m30.5s',
    zmany: expect.stringContaining('different queries'),
  });
  expect(asked).toHaveLength(1 + TEMPLATE_LIMITS.ruleQueries);
});
