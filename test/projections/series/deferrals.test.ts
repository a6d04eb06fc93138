/** More series breach than there is room for alerts: the others wait, and none is lost. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deferredCount } from '../../../src/projections/fold/alerting/alerts/deferrals.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import { pendingAlerts } from '../../../src/projections/views/views.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import {
  calm,
  ends,
  histories,
  play,
  room,
  rules,
  trouble,
} from '../../support/scenario-histories.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const HIGH = config({ checks: [check({ name: 'High', series: '*' })] });

function scenarioWith(maxAlerts: number, model = HIGH, reducers = REDUCERS_MAX): Scenario {
  return new Scenario({ config: null, reducers }).config(model, { maxAlerts });
}

const firing = (scenario: Scenario): readonly string[] =>
  scenario
    .firing()
    .map(({ labels }) => labels['series'] ?? '')
    .toSorted();

const deferred = ({ state }: Scenario): readonly string[] =>
  [...pendingAlerts(state)]
    .filter((each) => each !== undefined)
    .flatMap(({ deferredBy, series }) => (deferredBy === null ? [] : [`${series}: ${deferredBy}`]));

describe('with room for two alerts', () => {
  it.each([
    ['at once', check({ series: '*' })],
    ['after for', check({ series: '*', for: '10s' })],
    ['by missing readings', check({ series: '*', missing: '10s' })],
  ])('the third that would fire %s is deferred', (_, each) => {
    const scenario = scenarioWith(2, config({ checks: [each] }));
    scenario.readings({ a: 99, b: 99, c: 99 }).at('1:00');
    expect([firing(scenario), deferred(scenario)]).toEqual([['a', 'b'], ['c: max_alerts']]);
  });

  it('it fires and is notified when a resolved alert is removed', () => {
    const scenario = scenarioWith(2).readings({ a: 99, b: 99, c: 99, d: 99 });
    scenario.at('1:00').reading('a', 1).at('30:00');
    expect(scenario.timeline('deferred', 'firing').slice(2)).toEqual([
      '0:00 deferred High c: max_alerts',
      '0:00 deferred High d: max_alerts',
      '16:00 firing High(c)',
    ]);
    expect(scenario.notified().at(-1)).toContain('firing High(b) High(c)');
  });

  it('it never fires if its breach ends, its series is forgotten or its check is removed', () => {
    const scenario = scenarioWith(2).readings({ a: 99, b: 99, c: 99, d: 99, e: 99 });
    scenario.reading('c', 1).forgets('d');
    expect(deferred(scenario)).toEqual(['e: max_alerts']);
    scenario.config(config({ checks: [check({ name: 'High', series: '{a,b}' })] }));
    expect([firing(scenario), deferred(scenario)]).toEqual([['a', 'b'], []]);
  });

  it('a reload with a higher limit fires it', () => {
    const scenario = scenarioWith(2)
      .readings({ a: 99, b: 99, c: 99 })
      .config(HIGH, { maxAlerts: 3 });
    expect(firing(scenario)).toEqual(['a', 'b', 'c']);
  });

  it('an alert that has just been resolved fires again in its own row', () => {
    const scenario = scenarioWith(2)
      .readings({ a: 99, b: 99, c: 99 })
      .reading('a', 1)
      .reading('a', 99);
    expect(firing(scenario)).toEqual(['a', 'b']);
  });

  it('pushed alerts and groups take room too', () => {
    const pushed = scenarioWith(2).push({ alertname: 'Down' }).readings({ a: 99, b: 99 });
    expect(deferred(pushed)).toEqual(['b: max_alerts']);
    const routes = [route({ by: ['series'], continue: true }), route({ when: ['series=a'] })];
    const routed = scenarioWith(2, { ...HIGH, route: route({ routes }) }).readings({
      a: 99,
      b: 99,
    });
    expect(deferred(routed)).toEqual(['b: max_alerts']);
  });

  it('all fire until every member can defer, and stay after the switch', () => {
    const scenario = scenarioWith(2, HIGH, 6).append({ kind: 'room', rows: 0 });
    scenario.readings({ a: 99, b: 99, c: 99 }).append({ kind: 'reducers', version: REDUCERS_MAX });
    scenario.reading('d', 99);
    expect([firing(scenario), deferred(scenario)]).toEqual([['a', 'b', 'c'], ['d: max_alerts']]);
  });
});

describe('the room that a leader has found in the heaps', () => {
  it('defers new alerts, leaves those that fire, and is used as soon as it grows', () => {
    const scenario = scenarioWith(100).reading('a', 99).append({ kind: 'room', rows: 0 });
    scenario.readings({ b: 99, c: 99 }).at('1:00');
    expect([firing(scenario), deferred(scenario)]).toEqual([['a'], ['b: memory', 'c: memory']]);
    scenario.append({ kind: 'room', rows: 6 });
    expect([firing(scenario), deferred(scenario)]).toEqual([['a', 'b'], ['c: memory']]);
  });

  it('is taken by a group as by four alerts', () => {
    const scenario = scenarioWith(100, { ...HIGH, route: route({ by: ['series'] }) });
    scenario.append({ kind: 'room', rows: 10 }).readings({ a: 99, b: 99, c: 99 });
    expect(deferred(scenario)).toEqual(['c: memory']);
  });

  it.each([
    [8, []],
    [REDUCERS_MAX, ['c: memory']],
  ])(
    'is taken by an alert with a long label as by many alerts (version %i)',
    (version, waiting) => {
      const large = check({ series: '*', labels: { long: 'x'.repeat(30_000) } });
      const scenario = scenarioWith(100, config({ checks: [large] }), version);
      scenario.append({ kind: 'room', rows: 100 }).readings({ a: 99, b: 99, c: 99 });
      expect(deferred(scenario)).toEqual(waiting);
    },
  );

  it('costs no entry while nothing changes, and no more work for one alert among many deferred ones', () => {
    const work = (count: number): number => {
      const scenario = scenarioWith(1_000_000).append({ kind: 'room', rows: 0 });
      scenario.readings(Object.fromEntries(Array.from({ length: count }, (_, i) => [`s${i}`, 99])));
      const entries = scenario.log.length;
      expect(scenario.wait('1h').log).toHaveLength(entries);
      const projection = fold(scenario.log);
      const before = rowsVisited();
      projection.apply(entries + 1, { at: scenario.now, commands: [{ kind: 'room', rows: 2 }] });
      expect(deferredCount(projection.state)).toBe(count - 1);
      return rowsVisited() - before;
    };
    expect(work(3_000)).toBe(work(3));
  });
});

it.each([
  [REDUCERS_MAX, 2],
  ...thorough(
    [
      [6, 1],
      [7, 2],
    ],
    [],
  ),
] as const)(
  'with version %i, 40,000 series that go missing at once take %i entries',
  (reducers, entries) => {
    const model = config({ checks: [check({ series: '*', missing: '10s' })] });
    const scenario = scenarioWith(1, model, reducers);
    scenario.readings(Object.fromEntries(Array.from({ length: 40_000 }, (_, i) => [`s${i}`, 1])));
    const projection = fold(scenario.log);
    const counts: number[] = [];
    while (nextTimer(projection.state.foldTimers) < Infinity) {
      const batch = { at: scenario.now + 20_000, commands: [] };
      const transitions = projection.apply(scenario.log.length + counts.length + 1, batch);
      counts.push(transitions.filter(({ kind }) => kind === 'breach').length);
    }
    expect([counts.length, counts.reduce((a, b) => a + b)]).toEqual([entries, 40_000]);
  },
);

it('any history with little room keeps the invariants, and folds alike from a snapshot at any entry', async () => {
  let deferrals = 0;
  await fc.assert(
    fc.property(histories(calm, room, ends, rules, trouble), fc.nat(), (actions, at) => {
      const scenario = play(actions);
      deferrals += scenario.timeline('deferred').length;
      const cut = at % (scenario.log.length + 1);
      const base = reloaded(fold(scenario.log.slice(0, cut)).state);
      expect(pageBytes(fold(scenario.log, cut, base).state)).toEqual(pageBytes(scenario.state));
    }),
    // Few histories defer an alert, so a random seed needs more runs to meet one.
    { numRuns: thorough(600, 150) },
  );
  expect(deferrals).toBeGreaterThan(0);
});
