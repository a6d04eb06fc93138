/** A shard keeps its own series only, and a reload releases those that move. */

import { describe, expect, test } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { unmatchedChecks } from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { owns } from '../../../src/projections/fold/state/match/ownership.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { dueTimers } from '../../../src/projections/fold/state/store/timers.ts';
import { BASE, configOf, problemsOf, warningsOf } from '../../io/config/reading.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

// With the shards a, b and c: a owns h11.x, b owns h2.x and h3.x, c owns h1.x and job2.
const A = 'shard: {name: a, of: [a, b, c]}';
const B = 'shard: {name: b, of: [a, b, c]}';
const C = 'shard: {name: c, of: [a, b, c]}';
const STANDBY = 'shard: {name: d, of: [a, b, c], standby: true}';

const fileOf = (shard: string, rest: string): Config => configOf(`${BASE}${shard}\n${rest}`);
const scenarioOf = (config: Config): Scenario => new Scenario({ config });
const seriesIn = ({ state }: Scenario): string[] =>
  [...rowsOf(state.series)].map(([, name]) => name);
const HIGH = "checks: [{name: High, series: '*.x', above: 1}]";

const LITERAL = [
  'checks: [{name: M, series: h1.x, missing: 1m}]',
  "checks: [{name: M, series: h1.x, when: 'missing(series, 1m)'}]",
  "checks: [{name: M, series: {p: h1.x}, when: 'missing(p, 1m)'}]",
  'checks: [{name: M, series: {p: h1.x}, value: p, above: 1, no_data: fire, stale_after: 1m}]',
  'heartbeats: [{name: job2, interval: 30s, grace: 30s}]',
];

describe.each(LITERAL)('%s', (check) => {
  test('fires on its owner only', () => {
    const scenarios = [A, B, C, STANDBY].map((shard) =>
      scenarioOf(fileOf(shard, check)).at('10:00'),
    );
    expect(scenarios.map((scenario) => scenario.firing().length)).toEqual([0, 0, 1, 0]);
    expect(runToCompletion(unmatchedChecks((scenarios[0] as Scenario).state))).toEqual([]);
  });

  test('waits from the reload that moves it here, and leaves without an end', () => {
    const scenario = scenarioOf(fileOf(STANDBY, check)).at('10:00').config(fileOf(C, check));
    expect(scenario.at('10:59').firing()).toHaveLength(0);
    expect(scenario.at('12:00').firing()).toHaveLength(1);
    scenario.config(fileOf(A, check)).at('59:00');
    expect(scenario.state.alerts.size + scenario.state.groups.size).toBe(0);
    expect(scenario.notifications).toHaveLength(1);
  });
});

test('a reload releases what moves, and what stays goes on', () => {
  const scenario = scenarioOf(fileOf('', HIGH)).readings({ 'h1.x': 2, 'h2.x': 2 }).at('1:00');
  scenario.config(fileOf(B, HIGH));
  expect(scenario.timeline('resolved')).toEqual(['1:00 resolved High(h1.x): released']);
  // Both were on their way: one with the old id, and one with the name.
  const late = { kind: 'observe', source: 'carbon', values: Float64Array.of(9, 9) } as const;
  scenario.reading('h3.x', 0).append({ ...late, names: ['h1.x'], ids: Int32Array.of(0, -1) });
  scenario.at('20:00').reading('h2.x', 0).at('30:00');
  expect(seriesIn(scenario)).toEqual(['h3.x', 'h2.x']);
  expect(scenario.notified().map((line) => line.split(' | ').at(-1))).toEqual([
    'firing High(h1.x) High(h2.x)',
    'resolved High(h2.x)',
  ]);
});

test('an alert that moves back is notified again', () => {
  const scenario = scenarioOf(fileOf('', HIGH)).readings({ 'h1.x': 2, 'h2.x': 2 }).at('1:00');
  scenario.config(fileOf(B, HIGH)).config(fileOf('', HIGH)).reading('h1.x', 2).at('10:00');
  expect(scenario.notifications.map(({ alerts }) => alerts.length)).toEqual([2, 2]);
});

test('a monitor makes series on any shard, and a heartbeat is watched where it is pinged', () => {
  const scenario = scenarioOf(fileOf(A, `${HIGH}\n${LITERAL.at(-1)}`));
  const reading = { names: ['h1.x'], ids: Int32Array.of(-1), values: Float64Array.of(2) };
  scenario.append({ kind: 'observe', source: 'probe', ...reading });
  expect(scenario.at('5:00').ping('job2').at('5:59').firing()).toHaveLength(1);
  expect(scenario.at('6:01').firing()).toHaveLength(2);
});

test.each(thorough([1, 2, 3, 4, 5, 6], [1, 2, 3]))(
  'random reloads keep all invariants and notify no end (%i)',
  (seed) => {
    const random = new SeededRandom(seed);
    const pick = <T>(all: readonly T[]): T => all[Math.floor(random.next() * all.length)] as T;
    const rest = (forText: string): string => `route:
  receiver: team
  group_by: [${pick(['alertname', 'series'])}]
  group_wait: 5s
  group_interval: 20s
receivers:
  - name: team
    webhook_configs: [{url: 'http://hook.example.com/'}]
    ${['', 'resolved_contract: always', 'digest: {limit: 2, per: 1m}'][seed % 3]}
heartbeats: [{name: job, interval: 30s, grace: 10s}, {name: job2, cron: '* * * * *', grace: 5s}]
checks:
  - {name: High, series: '*.x', above: 1, for: ${forText}}
  - {name: Gone, series: '*.quiet', missing: 30s}
  - {name: Literal, series: never.seen, missing: 30s}
  - {name: Kept, series: '*.x', above: 1, keep_firing_for: 1m, for: ${forText}}
  - {name: Named, series: {p: '<host>.x'}, value: p, above: 1}
  - {name: One, series: {p: h1.x}, value: p, above: 1}
  - {name: None, series: {p: h2.never}, when: 'missing(p, 30s)'}
`;
    const shards = ['', A, B, C, STANDBY, 'shard: {name: b, of: [a, b]}'];
    const next = (): Config => configOf(`${rest(pick(['0s', '20s']))}${pick(shards)}`);
    const scenario = scenarioOf(next());
    for (let step = 0; step < 25; step++) {
      const host = (): string => `h${Math.ceil(random.next() * 12)}`;
      scenario.readings({
        [`${host()}.x`]: 2,
        [`${host()}.x`]: 3,
        [`${host()}.quiet`.replace('h', `s${step}h`)]: 0,
      });
      scenario.answers('team', pick(['ok', 'ok', 500])).wait(pick(['1s', '10s', '45s']));
      const config = next();
      if (step % 3 === 0) scenario.decidesWhile(() => scenario.config(config));
      else if (step % 3 === 1) scenario.config(config);
      const { shard } = scenario.state.config?.command.config ?? {};
      expect(seriesIn(scenario).filter((name) => !owns(shard, name))).toEqual([]);
    }
    expect(scenario.timeline('resolved').length).toBeGreaterThan(5);
    scenario.config(configOf(rest('0s') + STANDBY)).wait('2d');
    expect(scenario.notified().filter((line) => line.includes('| resolved'))).toEqual([]);
    expect([scenario.state.alerts.size, scenario.state.groups.size, seriesIn(scenario)]).toEqual([
      0,
      0,
      [],
    ]);
    const timers = [...dueTimers(scenario.state.foldTimers, Infinity, Infinity)].map(
      ({ key }) => key,
    );
    expect(timers.filter((key) => !key.startsWith('notification:'))).toEqual([]);
  },
);

describe('the reader', () => {
  const checkOf = (series: string, value = 'p + q'): string =>
    `checks: [{name: R, series: {${series}}, value: '${value}', above: 1}]`;

  test.each([
    [checkOf("p: '<h>.errors', q: '<h>.requests'"), 'p is on the owner of <h>.errors, q on'],
    [checkOf('p: h1.x, q: h2.x'), 'p is on shard c, q on shard b'],
    [checkOf("p: '<h>.x', q: h2.x"), 'q on shard b'],
    [checkOf("p: '*.x'", 'sum(p)'), 'p matches the series of any shard'],
  ])('refuses %s, unless there is one shard', (check, why) => {
    const [problem] = problemsOf(`${BASE}${B}\n${check}`);
    expect(problem).toMatch(/^tocsin.yml:6:.*several shards.*aggregate rule of the relay/);
    expect(problem).toContain(why);
    expect(fileOf('shard: {name: a, of: [a]}', check).expressionChecks).toHaveLength(1);
  });

  test.each([
    checkOf('p: h2.x, q: h3.x'),
    checkOf("p: '<h>.cpu;mode=user', q: '<h>.cpu;mode=system'"),
    checkOf("p: 'cpu;host=*'", 'sum(p)'),
  ])('accepts %s', (check) => {
    expect(fileOf(A, check).expressionChecks).toHaveLength(1);
  });

  test.each([
    ['{name: d, of: [a, b]}', 'd is not in "of"'],
    ['{name: a, of: [a, b, a]}', 'has a twice'],
    ['{name: a, of: []}', 'must have 1 to 256 names'],
    ['{name: a, of: [a], standby: true}', 'so it owns series'],
    ["{name: a, of: [a, 'b c']}", 'is not the name of a shard'],
    ['{name: 2, of: [2, 10, 1x]}', 'no definite order'],
    ['{name: 1, of: [1, 01]}', 'no definite order'],
  ])('refuses the shard %s', (shard, why) => {
    expect(problemsOf(`${BASE}shard: ${shard}`).join()).toContain(why);
  });

  test('warns of monitors and heartbeats', () => {
    const text = `${BASE}${A}\nmonitors: [{name: m, host: {}}]\n${LITERAL.at(-1)}`;
    expect(warningsOf(text).join()).toMatch(/polls them.*shard c expects its pings/);
  });
});
