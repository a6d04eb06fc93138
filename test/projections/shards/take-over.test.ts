/** A series with an alert moves to another shard while it is silent, or while its readings would not raise the alert. */

import { describe, expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { StateLimits } from '../../../src/commands/config/config.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { BASE, configOf } from '../../io/config/reading.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

// With the shards a, b and c: b owns h2.x, c owns h1.x and job2.
const CHECKS = `checks:
  - {name: High, series: '*.x', above: 5, for: 5m}
  - {name: Low, series: '*.x', below: 1}
  - {name: Silent, series: '*.x', missing: 10m}
`;

function shardC(limits?: Partial<StateLimits>): Scenario {
  const config = configOf(`${BASE}shard: {name: c, of: [a, b, c]}\n${CHECKS}`);
  return new Scenario({ config: null }).config(config, limits);
}

function moved(name: string, values: Readonly<Record<string, number>>): Command {
  const alerts = Object.entries(values).map(([alertname, value]) => ({
    fingerprint: fingerprint(labelsFrom(Object.entries({ alertname, series: name }))),
    value,
  }));
  return { kind: 'takeOver', series: [{ name, alerts }] };
}

const seriesIn = ({ state }: Scenario): string[] =>
  [...rowsOf(state.series)].map(([, name]) => name);

test('its alerts fire at once, and the next reading decides on them', () => {
  const scenario = shardC();
  scenario.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect(scenario.timeline('breach')).toEqual([
    '0:00 breach High h1.x=9',
    '0:00 breach Silent h1.x=null',
  ]);
  expect(scenario.firing()).toHaveLength(2);
  scenario.at('1:00').reading('h1.x', 7).at('2:00').reading('h1.x', 3).at('30:00');
  expect(scenario.timeline('resolved')).toEqual([
    '1:00 resolved Silent(h1.x): recovered',
    '2:00 resolved High(h1.x): recovered',
  ]);
  expect(scenario.timeline('firing').slice(2)).toEqual(['13:00 firing Silent(h1.x)']);
});

test('the other checks of the series begin', () => {
  const scenario = shardC();
  scenario.append(moved('h1.x', { High: 9 }));
  expect(scenario.at('30:00').timeline('firing')).toEqual([
    '0:00 firing High(h1.x)',
    '11:00 firing Silent(h1.x)',
  ]);
});

test('a reading wins, and so does an earlier copy', () => {
  const scenario = shardC().reading('h1.x', 3);
  scenario.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect(scenario.firing()).toEqual([]);

  const twice = shardC();
  twice.append(moved('h1.x', { High: 9 }), moved('h1.x', { High: 9, Low: 0 }));
  expect(twice.firing()).toHaveLength(1);
});

test('a series of another shard, or without a check, is not created', () => {
  const scenario = shardC();
  scenario.append(moved('h2.x', { High: 9 }), moved('job2', { High: 9 }));
  expect(seriesIn(scenario)).toEqual([]);
});

test('the limits of series and of alerts hold', () => {
  const full = shardC({ maxSeries: 1 }).reading('job2', 3);
  full.append(moved('h1.x', { High: 9 }));
  expect([seriesIn(full), full.timeline('ignored').length]).toEqual([['job2'], 1]);

  const scenario = shardC({ maxAlerts: 1 });
  scenario.append(moved('h1.x', { High: 9, Silent: 0 }));
  expect([scenario.firing().length, scenario.timeline('deferred').length]).toEqual([1, 1]);
});

function withExpression(check: string, labels: Readonly<Record<string, string>>): Scenario {
  const text = `${BASE}shard: {name: c, of: [a, b, c]}\nchecks: [{name: E, ${check}}]`;
  const scenario = new Scenario({ config: configOf(text) });
  const own = fingerprint(labelsFrom(Object.entries({ alertname: 'E', ...labels })));
  const series = [{ name: 'h1.x', alerts: [{ fingerprint: own, value: 9 }] }];
  return scenario.append({ kind: 'takeOver', series });
}

const OWN = { series: 'h1.x' };

test.each([
  ["series: '*.x', above: {warning: 5, critical: 50}, for: 5m", { ...OWN, severity: 'warning' }],
  ["series: '*.x', value: 'avg(series, 5m)', above: 5", OWN],
  ["series: '*.x', above: 5, for: 2 of 3", OWN],
  ["series: '*.x', above: 5, no_data: fire", OWN],
  ["series: '*.x', when: 'missing(series, 5m)'", OWN],
  ["series: {p: '<host>.x'}, value: p, above: 5", { host: 'h1' }],
  ["series: {p: '<host>.x'}, when: 'missing(p, 5m)'", { host: 'h1' }],
])('the alert of an expression check fires while its series is silent: %s', (check, labels) => {
  const scenario = withExpression(check, labels);
  expect(scenario.firing()).toHaveLength(1);
  expect(scenario.at('30:00').timeline('resolved')).toEqual([]);
  scenario.reading('h1.x', 0).at('30:10').reading('h1.x', 0).at('30:20');
  expect([scenario.timeline('firing').length, scenario.firing()]).toEqual([1, []]);
});

test.each([
  [2, []],
  [0, ['5:02 resolved E(h1.x): recovered']],
])('a window that is not full yet ends no alert: readings of %d', (value, ends) => {
  const scenario = withExpression("series: '*.x', value: 'sum(series, 5m)', above: 7", OWN);
  for (let minute = 0; minute < 10; minute++) scenario.at(`${minute}:30`).reading('h1.x', value);
  expect(scenario.timeline('resolved')).toEqual(ends);
});

test('a series that its check has created takes its alert over, unless it has had a reading', () => {
  const check = "checks: [{name: High, series: {p: h1.x}, when: 'p > 5 || missing(p, 1m)'}]";
  const config = configOf(`${BASE}shard: {name: c, of: [a, b, c]}\n${check}`);
  const alerts = [{ fingerprint: fingerprint(['alertname', 'High']), value: 1 }];
  const command: Command = { kind: 'takeOver', series: [{ name: 'h1.x', alerts }] };
  const scenario = (): Scenario => new Scenario({ config, reducers: 9 });
  expect(scenario().append(command, command).firing()).toHaveLength(1);
  expect(scenario().reading('h1.x', 1).append(command).firing()).toEqual([]);
});

test('an alert that an edit has replaced is released with its successor, so no end is forwarded', () => {
  const file = (of: string, severity: string): ReturnType<typeof configOf> =>
    configOf(`${BASE}shard: {name: b, of: [${of}]}
checks: [{name: High, series: '*.x', above: 5, severity: ${severity}}]`);
  const scenario = new Scenario({ config: file('b', 'warning') }).reading('h1.x', 9).at('1:00');
  expect(scenario.config(file('b', 'critical')).at('2:00').state.alerts.size).toBe(2);
  expect(scenario.config(file('a, b, c', 'critical')).state.alerts.size).toBe(0);
});

/** Checks with an alert that 80 keeps firing and does not raise, and that 10 ends. */
const WITH_RECOVER = [
  ["series: '*.x', above: 90, recover: 70", OWN],
  ["series: '*.x', above: 90, recover: 70, for: 1m", OWN],
  [
    "series: '*.x', above: {warning: 90, critical: 99}, recover: {warning: 70, critical: 95}",
    { ...OWN, severity: 'warning' },
  ],
  ["series: '*.x', above: 90, recover: 70, for: 2 of 3", OWN],
  ["series: '*.x', value: 'avg(series, 1m)', above: 90, recover: 70", OWN],
  ["series: '*.x', value: 'sum(series, 1m)', above: 900, recover: 350", OWN],
  ["series: '*.x', value: series, when: 'held(series > 50, 1m)', above: 90, recover: 70", OWN],
  ["series: {p: '<host>.x'}, value: p, above: 90, recover: 70", { host: 'h1' }],
] as const;

/** A shard that gets a reading of h1.x every ten seconds. */
class NewOwner extends Scenario {
  readonly #check: string;
  readonly #command: Command;

  constructor(check: string, labels: Readonly<Record<string, string>>, reducers = 9) {
    super({ config: NewOwner.#file(check, 'a, b, c'), reducers });
    this.#check = check;
    const own = fingerprint(labelsFrom(Object.entries({ alertname: 'E', ...labels })));
    const alerts = [{ fingerprint: own, value: 95 }];
    this.#command = { kind: 'takeOver', series: [{ name: 'h1.x', alerts }] };
  }

  static #file(check: string, of: string): ReturnType<typeof configOf> {
    return configOf(`${BASE}shard: {name: c, of: [${of}]}\nchecks: [{name: E, ${check}}]`);
  }

  reads(value: number, times: number): this {
    for (let i = 0; i < times; i++) this.reading('h1.x', value).wait('10s');
    return this;
  }

  takesOver(): this {
    return this.append(this.#command);
  }

  /** Keeps h1.x. */
  reloads(): this {
    return this.config(NewOwner.#file(this.#check, 'a, bb, c'));
  }

  get story(): string {
    return this.timeline('firing', 'resolved')
      .map((line) => line.split(' ')[1])
      .join(' ');
  }
}

describe.each(WITH_RECOVER)('an alert that only `recover` holds: %s', (check, labels) => {
  test.each(thorough([0, 1, 30], [1]))(
    'is taken over after %d readings, and ends once',
    (count) => {
      const scenario = new NewOwner(check, labels).reads(80, count).reloads().takesOver();
      expect(scenario.reads(80, 10).takesOver().story).toBe('firing');
      expect(scenario.reads(10, 10).reads(80, 10).takesOver().story).toBe('firing resolved');
    },
  );

  test('is not taken over after a recovery', () => {
    const scenario = new NewOwner(check, labels).reads(80, 2).reads(10, 10).reads(80, 10);
    expect(scenario.takesOver().story).toBe('');
  });

  test('does not begin anew after the shard has fired and resolved it', () => {
    const scenario = new NewOwner(check, labels).reads(check.includes('sum') ? 200 : 95, 10);
    expect(scenario.reads(10, 10).reads(80, 10).takesOver().story).toBe('firing resolved');
  });

  test('is not taken over after a reading before version 9', () => {
    expect(new NewOwner(check, labels, 8).reads(80, 1).takesOver().story).toBe('');
  });
});

test('`keep_firing_for` goes on, and counts from the first reading without a breach', () => {
  const scenario = (): NewOwner =>
    new NewOwner("series: '*.x', above: 90, keep_firing_for: 100s", OWN);
  expect(scenario().reads(10, 2).takesOver().reads(10, 7).reads(95, 1).reads(10, 9).story).toBe(
    'firing',
  );
  const silent = scenario().reads(10, 2).takesOver().wait('10m');
  expect(silent.timeline('resolved')).toEqual(['1:40 resolved E(h1.x): recovered']);
  expect(scenario().reads(10, 11).takesOver().story).toBe('');
});

test('`N of M` goes on until enough readings are without a breach', () => {
  const scenario = (): NewOwner => new NewOwner("series: '*.x', above: 90, for: 3 of 5", OWN);
  const taken = scenario().reads(10, 1).reads(95, 1).takesOver().reads(10, 1);
  expect([taken.story, taken.reads(10, 1).story]).toEqual(['firing', 'firing resolved']);
  expect(scenario().reads(10, 3).takesOver().story).toBe('');
});

test('a `held` that begins with a late first reading ends no alert', () => {
  const scenario = new NewOwner("series: '*.x', when: 'held(series > 50, 1m)'", OWN).takesOver();
  expect(scenario.wait('30s').reads(80, 12).story).toBe('firing');
  expect(scenario.reads(10, 1).story).toBe('firing resolved');
});

test('a series is undecided only until a reading decides, or until it moves away', () => {
  const check = "series: '*.x', above: 90, recover: 70";
  const scenario = (): NewOwner => new NewOwner(check, OWN).reads(80, 1);
  const rows = ({ state }: Scenario): number => [...rowsOf(state.undecided)].length;
  const standby = configOf(
    `${BASE}shard: {name: c, of: [a], standby: true}\nchecks: [{name: E, ${check}}]`,
  );
  const scenarios = [
    scenario(),
    scenario().reads(10, 1),
    scenario().reads(95, 1),
    scenario().config(standby),
  ];
  expect(scenarios.map((each) => rows(each))).toEqual([1, 0, 0, 0]);
});
