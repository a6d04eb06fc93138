/** Expression checks in the fold: windows, named inputs, levels, absent data, flapping, gaps and reloads. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { seriesExpiryMs } from '../../../src/projections/decisions/series-expiry.ts';
import { valueOf } from '../../../src/projections/fold/alerting/alerts/values.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { readingConditionsOf } from '../../../src/projections/views/conditions/reading-conditions.ts';
import {
  check,
  config,
  expressionCheck,
  route,
  span,
  type ExpressionSketch,
} from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const CPU = 'servers.a.cpu';
const A = `HighCpu(${CPU})`;

function configWith(...sketches: readonly ExpressionSketch[]) {
  return config({ route: route({ wait: '0s' }), expressionChecks: sketches.map(expressionCheck) });
}

function scenarioWith(...sketches: readonly ExpressionSketch[]): Scenario {
  return new Scenario({ config: configWith(...sketches) });
}

const alertsOf = (scenario: Scenario) => scenario.timeline('firing', 'resolved');

const valuesOf = ({ state }: Scenario) =>
  [...entries(state.alerts)].map(([, alert]) => valueOf(state, alert));

/** One reading each ten seconds. */
function feed(scenario: Scenario, ...values: readonly number[]): Scenario {
  for (const value of values) scenario.reading(CPU, value).wait('10s');
  return scenario;
}

/** The same readings of several series, each ten seconds. */
function feedAll(scenario: Scenario, values: Record<string, number>, times: number): Scenario {
  for (let i = 0; i < times; i++) scenario.readings(values).wait('10s');
  return scenario;
}

describe('windows', () => {
  it('judge a young window on what it has, and end no alert while they only shrink', () => {
    const scenario = feed(scenarioWith({ value: 'avg(series, 100s)', above: 50 }), 100, 20);
    expect(alertsOf(scenario.at('5:00'))).toEqual([`0:00 firing ${A}`]);
  });

  it('take the new reading as the rise of a counter that fell', () => {
    const scenario = feed(scenarioWith({ value: 'rate(series, 1m)', above: 0 }), 1_000, 1_100, 300);
    expect(valuesOf(scenario)).toEqual([20]);
  });

  it('need no timer while silence would not begin a breach', () => {
    const scenario = feed(
      scenarioWith({ value: 'avg(series, 1m)', above: 50 }),
      1,
      2,
      3,
      4,
      5,
      6,
      7,
      8,
    );
    expect(scenario.state.foldTimers).toEqual({});
  });

  it('count an empty window as 0', () => {
    const scenario = feed(scenarioWith({ value: 'count(series, 100s)', below: 1 }), 1).at('5:00');
    expect(alertsOf(scenario)).toEqual([`5:00 firing ${A}`]);
  });
});

describe('named inputs', () => {
  const ratio = {
    name: 'Ratio',
    series: { errors: 'web.<dc>.*.errors', total: 'requests;dc=<dc>;host=*' },
    value: 'sum(errors) / sum(total)',
    above: 0.05,
  };

  it('give an alert for each value of the captures, with its newest value', () => {
    const values = {
      'web.eu.a.errors': 4,
      'web.eu.b.errors': 6,
      'web.us.a.errors': 1,
      'requests;dc=eu;host=a': 100,
      'requests;dc=us;host=a': 100,
    };
    const scenario = feedAll(scenarioWith(ratio), values, 5);
    expect(valuesOf(scenario)).toEqual([0.1]);
    expect(valuesOf(feedAll(scenario, { ...values, 'web.eu.a.errors': 14 }, 1))).toEqual([0.2]);
    expect(alertsOf(scenario)).toEqual(['0:30 firing Ratio(eu)']);
  });

  it('end an instance with its last series', () => {
    const scenario = feedAll(
      scenarioWith(ratio),
      { 'web.eu.a.errors': 9, 'requests;dc=eu;host=a': 10 },
      5,
    );
    scenario.at('1:00').forgets('requests;dc=eu;host=a').at('2:00').forgets('web.eu.a.errors');
    expect(alertsOf(scenario).at(-1)).toBe('2:00 resolved Ratio(eu): series forgotten');
    expect(scenario.state.instances.size).toBe(1);
  });

  it('let an input without captures, or with some of them, serve several instances', () => {
    for (const limit of ['a.limit', '<host>.limit']) {
      const scenario = scenarioWith({
        series: { used: '<host>.<disk>.used', limit },
        value: 'used / limit',
        above: 1,
      });
      scenario
        .readings({ 'a.x.used': 5, 'a.y.used': 8 })
        .at('0:00.500')
        .reading('a.limit', 6)
        .at('0:02');
      expect(alertsOf(scenario)).toEqual([
        expect.stringMatching(/^0:0[01].* firing HighCpu\(y,a\)/),
      ]);
    }
  });

  it('are judged together once a second where they share a function over many series', () => {
    const series = { cpu: '<host>.cpu', all: '*.load' };
    const scenario = scenarioWith({ series, value: 'cpu / avg(all)', above: 2 });
    const loads = Object.fromEntries(Array.from({ length: 1_500 }, (_, i) => [`h${i}.load`, 1]));
    feedAll(scenario, { ...loads, 'a.cpu': 1, 'b.cpu': 1 }, 5)
      .readings(loads)
      .at('0:50.100')
      .reading('h1.load', 1);
    scenario.at('0:50.200').reading('a.cpu', 3).at('0:50.300').reading('b.cpu', 3).at('0:55');
    expect(alertsOf(scenario)).toEqual(['0:51 firing HighCpu(a)', '0:51 firing HighCpu(b)']);
  });

  it('count a series for as long as a written stale_after keeps its value', () => {
    const scenario = scenarioWith({
      series: { cpu: '*.cpu' },
      value: 'count(cpu)',
      below: 2,
      staleAfter: '1m',
    });
    feedAll(feedAll(scenario, { 'a.cpu': 1, 'b.cpu': 1 }, 5), { 'a.cpu': 1 }, 12);
    expect(alertsOf(scenario)).toEqual([expect.stringMatching(/^2:05 firing/)]);
  });

  it('hold each series apart inside a function over series', () => {
    const scenario = scenarioWith({ series: { cpu: '*.cpu' }, when: 'max(held(cpu > 90, 1m))' });
    feedAll(feedAll(scenario, { 'a.cpu': 95, 'b.cpu': 1 }, 5), { 'a.cpu': 1, 'b.cpu': 95 }, 12);
    expect(alertsOf(scenario)).toEqual([expect.stringMatching(/^1:50 firing/)]);
  });

  it.each([
    ['its own input', 'b.<k>.*'],
    ['an input without captures', 'b.*.*'],
  ])('hold a series of %s from its start, also with the id of a forgotten one', (_, b) => {
    const scenario = scenarioWith({
      series: { a: 'a.<k>', b },
      value: 'sum(held(b > a, 1m))',
      above: 0,
    });
    const kept = { 'a.x': 0, 'b.x.kept': 1 };
    feedAll(scenario, { ...kept, 'b.x.old': 1 }, 4);
    // No evaluation lies between the end of one series and the start of the next.
    scenario.readings(kept).forgets('b.x.old').reading('b.x.new', 1).wait('10s');
    expect(valuesOf(feedAll(scenario, { ...kept, 'b.x.new': 1 }, 5))).toEqual([1]);
    expect(valuesOf(feedAll(scenario, { ...kept, 'b.x.new': 1 }, 2))).toEqual([2]);
  });
});

describe('levels and flapping', () => {
  it('keep the lower level firing when it gets worse', () => {
    const scenario = feed(scenarioWith({ above: { warning: 8, critical: 16 } }), 9, 17, 9);
    expect(alertsOf(scenario)).toEqual([
      `0:00 firing HighCpu(${CPU},warning)`,
      `0:10 firing HighCpu(${CPU},critical)`,
      `0:20 resolved HighCpu(${CPU},critical): recovered`,
    ]);
  });

  it('notify of the higher level alone while it fires', () => {
    const scenario = scenarioWith({ above: { warning: 8, critical: 16 } }).reading(CPU, 17);
    expect(scenario.notified()).toEqual([
      `0:00 team | first notification | firing HighCpu(${CPU},critical)`,
    ]);
  });

  it('fire while N of the last M readings were in breach', () => {
    const scenario = feed(scenarioWith({ above: 5, for: [3, 5] }), 9, 0, 9, 0, 9, 0, 0, 0, 0, 0);
    expect(alertsOf(scenario)).toEqual([`0:40 firing ${A}`, `0:50 resolved ${A}: recovered`]);
  });

  it('keep firing, then cool down', () => {
    const scenario = feed(
      scenarioWith({ above: 5, keepFiringFor: '15s', cooldown: '1m' }),
      9,
      0,
      9,
      0,
      0,
      9,
    );
    expect(alertsOf(scenario.at('3:00'))).toEqual([
      `0:00 firing ${A}`,
      `0:45 resolved ${A}: recovered`,
      `1:45 firing ${A}`,
    ]);
  });
});

describe('without data', () => {
  it.each([
    ['keep', 9, [`2:00 firing ${A}`]],
    ['resolve', 9, []],
    ['fire', 0, [`3:00.001 firing ${A}`]],
  ] as const)('%s', (noData, reading, expected) => {
    const scenario = scenarioWith({ above: 5, for: '2m', staleAfter: '1m', noData });
    expect(alertsOf(scenario.reading(CPU, reading).at('9:00'))).toEqual(expected);
  });

  it('an instance that never had a value waits first', () => {
    const scenario = scenarioWith({
      series: { a: 'a' },
      above: 5,
      staleAfter: '1m',
      noData: 'fire',
    });
    expect(alertsOf(scenario.at('9:00'))).toEqual([expect.stringMatching(/^1:00 firing/)]);
  });

  it('a series without wildcards is missing although it never had a reading', () => {
    const scenario = scenarioWith({ series: CPU, when: 'missing(series, 1m)' })
      .at('2:00')
      .forgets(CPU);
    expect(alertsOf(scenario)).toEqual([`1:00 firing ${A}`]);
  });

  it('a gap counts towards no duration', () => {
    const scenario = scenarioWith({ above: 5, for: '1m', staleAfter: '3m', noData: 'resolve' });
    scenario.reading(CPU, 9).at('0:30').dies().at('10:30').leads('b').at('20:00');
    expect(alertsOf(scenario)).toEqual([`11:00 firing ${A}`, `13:00.001 resolved ${A}: recovered`]);
  });
});

describe('a reload', () => {
  it('keeps an alert through another expression, and from and to a plain check', () => {
    const plain = config({ route: route({ wait: '0s' }), checks: [check({ above: 5 })] });
    const scenario = feed(new Scenario({ config: plain }), 9);
    feed(scenario.config(configWith({ value: 'avg(series, 1m)', above: 5, for: '1m' })), 9);
    feed(scenario.config(configWith({ value: 'max(series, 1m)', above: 5, for: [3, 5] })), 9);
    feed(scenario.config(plain), 9, 0);
    expect(alertsOf(scenario)).toEqual([`0:00 firing ${A}`, `0:40 resolved ${A}: recovered`]);
  });

  it('keeps the windows if only the threshold changes', () => {
    const scenario = feed(scenarioWith({ value: 'sum(series, 5m)', above: 100 }), 4, 4);
    feed(scenario.config(configWith({ value: 'sum(series, 5m)', above: 10 })), 4);
    expect(alertsOf(scenario)).toEqual([`0:20 firing ${A}`]);
  });

  it('judges a new check at once if its series is known to be missing', () => {
    const other = { name: 'Other', value: 'series + 1', above: 5 };
    const scenario = scenarioWith(other).reading(CPU, 1).at('5:00');
    scenario.config(configWith(other, { when: 'missing(series, 1m)' })).at('20:00');
    expect(alertsOf(scenario)).toEqual([`5:00 firing ${A}`]);
  });

  it('keeps the alert about an input that never had a series', () => {
    const scenario = scenarioWith({ series: { a: 'a' }, when: 'missing(a, 1m)' }).at('5:00');
    scenario.config(configWith({ series: { a: 'a' }, when: 'missing(a, 2m)' })).at('20:00');
    expect(alertsOf(scenario)).toEqual(['1:00 firing HighCpu']);
  });

  it('keeps the alert of a plain `missing` that gets a cooldown', () => {
    const plain = config({ checks: [check({ series: CPU, missing: '1h' })] });
    const scenario = new Scenario({ config: plain }).wait('2h');
    scenario
      .config(configWith({ series: CPU, when: 'missing(series, 1h)', cooldown: '1m' }))
      .wait('2h');
    expect(scenario.timeline('resolved')).toEqual([]);
  });

  it('judges the empty window of a silent series when it has lasted', () => {
    const scenario = scenarioWith({ above: 5, for: [1, 2] })
      .reading(CPU, 1)
      .at('1:00');
    scenario.config(configWith({ value: 'count(series, 30s)', below: 1 })).at('20:00');
    expect(alertsOf(scenario)).toEqual([`5:00 firing ${A}`]);
  });

  it('removes all rows of a removed check, and resolves its alerts', () => {
    const scenario = scenarioWith(
      { above: 5 },
      { name: 'Named', series: { cpu: 'servers.<h>.cpu' }, above: 5 },
    );
    feed(scenario, 9).config(config());
    expect(scenario.timeline('resolved')).toHaveLength(2);
    expect([scenario.state.tracks, scenario.state.instances.size]).toEqual([{}, 0]);
  });
});

describe('other parts', () => {
  it.each([
    [{ when: 'missing(series, 2d)' }, '4d'],
    [{ value: 'sum(series, 1d)', above: 1, for: '1d' }, '4d'],
    [{ above: 1, staleAfter: '3d', noData: 'fire' }, '6d'],
    [{ above: 1, staleAfter: '3d' }, '3d'],
  ] as const)('keep the series of %j for %s', (sketch, expiry) => {
    expect(seriesExpiryMs(scenarioWith(sketch).state)).toBe(span(expiry));
  });

  it('get the thresholds that judge single readings', () => {
    const { state } = scenarioWith(
      { above: { warning: 8, critical: 16 } },
      { name: 'Window', value: 'avg(series, 1m)', above: 1 },
      { name: 'Counted', above: 2, for: [2, 3] },
    );
    expect(readingConditionsOf(state, CPU).map(({ high }) => high)).toEqual([8, 16]);
  });

  it('give them the failures of integrations', () => {
    const series = { failures: 'tocsin.delivery_failures;integration=<integration>' };
    const scenario = scenarioWith({ name: 'Failing', series, above: 0 });
    scenario.answers('team', 500).push({ alertname: 'Down' });
    expect(alertsOf(scenario)).toContain('0:00 firing Failing(team/webhook[0])');
  });

  it.each([
    ['series_expiry: 1h', 'when: "missing(a, 2h)"', 'is not longer than "missing: 2h"'],
    ['delivery_failures: {receiver: team}', 'above: 1', 'the name TocsinDeliveryFailing is taken'],
  ])('are checked against %s', (section, condition, message) => {
    const read = readConfig(
      `route: {receiver: team}\nreceivers: [{name: team}]\n${section}\n` +
        `checks: [{name: TocsinDeliveryFailing, series: {a: a}, ${condition}}]`,
      { file: 'tocsin.yml', localZone: 'UTC' },
    );
    expect(read).toMatchObject({
      problems: [{ message: expect.stringContaining(message) as string }],
    });
  });
});
