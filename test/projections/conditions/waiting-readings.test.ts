/** Which readings may wait a second on their way to the log. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NO_TIME } from '../../../src/commands/input/observe.ts';
import { watchingOf } from '../../../src/projections/fold/state/match/checks.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { waitTestOf } from '../../../src/projections/views/conditions/waiting-readings.ts';
import { check, config, expressionCheck } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const CPU = 'servers.a.cpu';
const AVG = { value: 'avg(series, 1m)', above: 90 };
const CALM = Array(12).fill(10);
const HIGH = Array(12).fill(99);

const plain = (sketch) => config({ checks: [check(sketch)] });
const expression = (sketch) => config({ expressionChecks: [expressionCheck(sketch)] });

function mayWait({ state, now }, value, time = now, name = CPU) {
  const series = [...rowsOf(state.series)];
  const watchers = (checks) => series.map(([, each]) => watchingOf(checks, each));
  const id = series.find(([, each]) => each === name)?.[0] ?? -1;
  return waitTestOf({ state, watchers }, now)(id, value, time);
}

/** Sends one value every ten seconds. The scenario ends when the next value is due. */
function after(model, values, name = CPU) {
  const scenario = new Scenario({ config: model, skipsInvariants: true });
  for (const value of values) scenario.reading(name, value, scenario.now).wait('10s');
  return scenario;
}

describe('a reading under a plain check', () => {
  it.each([
    ['is healthy', {}, [10], 10],
    ['goes on with a firing breach', {}, [99], 95],
    ['is short of `recover`', { recover: 80 }, [99], 85],
    ['begins a breach with a long `for`', { for: '5m' }, [10], 99],
    ['ends a breach that is far from firing', { for: '5m' }, [99], 10],
    ['comes long before `missing` is due', { missing: '1m' }, [10], 10],
    ['belongs to no check', { series: 'other.*' }, [10], 99],
  ])('may wait if it %s', (_, sketch, before, value) => {
    expect(mayWait(after(plain(sketch), before), value)).toBe(true);
  });

  it.each([
    ['is the first of its series', {}, [], 10],
    ['fires an alert', {}, [10], 99],
    ['resolves an alert', {}, [99], 10],
    ['begins a breach with a short `for`', { for: '30s' }, [10], 99],
    ['ends a breach that is about to fire', { for: '61s' }, Array(6).fill(99), 10],
    ['prevents a `missing` that is due within two seconds', { missing: '10s' }, [10], 10],
    ['resolves a `missing`', { missing: '5s' }, [10], 10],
  ])('may not wait if it %s', (_, sketch, before, value) => {
    expect(mayWait(after(plain(sketch), before), value)).toBe(false);
  });

  it('may not wait if it begins or ends a breach that may have lasted for `for` at the sender', () => {
    const scenario = after(plain({ for: '5m' }), [10]).wait('6m');
    expect(mayWait(scenario, 99, scenario.now - 300_000)).toBe(false);
    scenario.reading(CPU, 99, scenario.now - 300_000);
    expect(mayWait(scenario, 10)).toBe(false);
  });

  it('may not wait if its series is stale', () => {
    expect(mayWait(after(plain({}), [10]).wait('1h'), 10)).toBe(false);
  });
});

describe('a reading under an expression check', () => {
  it.each([
    ['its window has only healthy points', AVG, 10],
    ['its instance has one named series', { ...AVG, series: { series: 'servers.<s>.cpu' } }, 10],
    ['`for` cannot pass', { ...AVG, for: '5m' }, 999],
    ['`for` cannot pass for a rate', { value: 'rate(series, 1m)', above: 1, for: '5m' }, 999],
    ['`no_data` is far away', { ...AVG, noData: 'fire' }, 10],
  ])('may wait if %s', (_, sketch, value) => {
    expect(mayWait(after(expression(sketch), CALM), value)).toBe(true);
  });

  const highest = { series: { all: 'servers.*.cpu' }, value: 'max(all)', above: 90 };
  it.each([
    ['it is beyond the threshold', AVG, CALM, 91],
    ['an earlier point is beyond the threshold', AVG, [...CALM, 200], 90],
    ['an alert fires', AVG, HIGH, 99],
    ['an alert is pending', { ...AVG, for: '5m' }, HIGH, 99],
    ['healthy points add up', { value: 'sum(series, 1m)', above: 90 }, CALM, 80],
    ['`no_data` is near', { ...AVG, noData: 'fire', staleAfter: '11s' }, CALM, 10],
    ['`missing` is near', { when: 'missing(series, 11s)', for: '5m' }, CALM, 10],
    ['it is one of several series', highest, CALM, 10],
  ])('may not wait if %s', (_, sketch, before, value) => {
    expect(mayWait(after(expression(sketch), before), value)).toBe(false);
  });

  it('may not wait if it would get the time of its entry', () => {
    const scenario = after(expression(AVG), CALM);
    expect(mayWait(scenario, 10, NO_TIME)).toBe(false);
    expect(mayWait(scenario, 10, scenario.now + 3_600_000)).toBe(false);
  });

  it('may not wait if it is a counter of statsd', () => {
    const name = 'stats_counts.errors';
    const scenario = after(expression({ ...AVG, series: name }), CALM, name);
    expect(mayWait(scenario, 10, scenario.now, name)).toBe(false);
  });
});

it('readings that may wait fire and resolve nothing, also when they share an entry', async () => {
  const lasts = fc.constantFrom('0s', '20s', '1m', '2m');
  const windows = ['avg', 'min', 'max', 'sum', 'rate', 'delta'].map((f) => `${f}(series, 30s)`);
  const models = fc.oneof(
    fc.record({ for: lasts, recover: fc.constantFrom(80, 90) }).map(plain),
    fc.record({ missing: fc.constantFrom('10s', '30s') }).map(plain),
    fc
      .record({
        value: fc.constantFrom('series', ...windows),
        above: fc.constantFrom(1, 90),
        for: fc.oneof(lasts, fc.constant([2, 3])),
        noData: fc.constantFrom('keep', 'fire', 'resolve'),
        staleAfter: fc.constantFrom('30s', '10m'),
        keepFiringFor: fc.constantFrom('0s', '1m'),
      })
      .map(expression),
  );
  const point = fc.record({
    value: fc.constantFrom(0, 0, 10, 85, 99, 500),
    behindMs: fc.constantFrom(0, 0, 0, 1_000, 10_000, 70_000, 200_000),
  });
  const arrivals = fc.array(
    fc.record({
      afterMs: fc.constantFrom(1_000, 10_000, 10_000, 10_000, 29_000, 59_000, 130_000),
      points: fc.array(point, { minLength: 1, maxLength: 3 }),
    }),
    { minLength: 20, maxLength: 40 },
  );
  let waited = 0;
  const property = fc.property(models, arrivals, (model, all) => {
    const scenario = after(model, Array(5).fill(0));
    for (const { afterMs, points } of all) {
      scenario.until(scenario.now + afterMs);
      const batch = points.map(({ value, behindMs }) => [CPU, value, scenario.now - behindMs]);
      const waits = batch.every(([, value, time]) => mayWait(scenario, value, time));
      const before = scenario.timeline('firing', 'resolved');
      if (waits) scenario.wait('1s');
      scenario.points(batch);
      if (!waits) continue;
      waited++;
      expect(scenario.timeline('firing', 'resolved')).toEqual(before);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
  expect(waited).toBeGreaterThan(100);
});
