/** An alert about missing readings keeps its series beyond `series_expiry`, until somebody acknowledges the alert. */

import { describe, expect, it } from 'vitest';
import type { StateLimits } from '../../../src/commands/config/config.ts';
import { seriesGenerationOf } from '../../../src/projections/fold/sources/series/series-ids.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { NoDataFinder } from '../../../src/projections/views/census/no-data.ts';
import {
  check,
  config,
  expressionCheck,
  route,
  span,
  type ExpressionSketch,
} from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

type Checks = Parameters<typeof config>[0];

const LOAD = 'hosts.a.load';
const NAMED = { load: 'hosts.<host>.load' };
const PLAIN: Checks = { checks: [check({ series: 'hosts.*.load', missing: '10m' })] };
const expression = (sketch: ExpressionSketch): Checks => ({
  expressionChecks: [expressionCheck({ series: 'hosts.*.load', ...sketch })],
});

/** Returns a scenario in which the series has had one reading, 27 hours ago. */
function afterSilence(checks: Checks, limits?: Partial<StateLimits>, reducers?: number): Scenario {
  return new Scenario({ config: null, ...(reducers !== undefined && { reducers }) })
    .config(config({ route: route({ interval: '4h' }), ...checks }), limits)
    .reading(LOAD, 95)
    .wait('27h');
}

function acknowledge(scenario: Scenario, duration?: string, severity?: string): Scenario {
  const alerts = scenario
    .firing()
    .filter(({ labels }) => severity === undefined || labels['severity'] === severity)
    .map(({ fingerprint }) => fingerprint);
  const durationMs = duration === undefined ? null : span(duration);
  const before = scenario.log.length + 1;
  return scenario.append({ kind: 'ack', alerts, before, author: 'ana', comment: '', durationMs });
}

const seriesOf = ({ state }: Scenario) => [...rowsOf(state.series)].map(([, name]) => name);
const endsOf = (scenario: Scenario) =>
  scenario.timeline('resolved').map((line) => line.split(': ').at(-1));

describe.each<[string, Checks]>([
  ['a plain check', PLAIN],
  ['an expression', expression({ when: 'missing(series, 10m)' })],
  ['named inputs', expression({ series: NAMED, when: 'missing(load, 10m)' })],
  [
    'a fleet',
    expression({ series: { load: 'hosts.*.load' }, when: 'sum(missing(load, 10m)) > 0' }),
  ],
  ['no_data: fire', expression({ above: 99, noData: 'fire' })],
])('the alert of %s', (_, checks) => {
  it('keeps its series until it is acknowledged', () => {
    const scenario = afterSilence(checks).forgets(LOAD).wait('1h');
    expect([seriesOf(scenario), endsOf(scenario)]).toEqual([[LOAD], []]);
    expect(scenario.firing()).toHaveLength(1);
    expect(seriesOf(acknowledge(scenario).forgets(LOAD))).toEqual([]);
  });

  it('keeps its series again once the acknowledgement has timed out', () => {
    const scenario = acknowledge(afterSilence(checks), '1h').wait('2h').forgets(LOAD);
    expect(seriesOf(scenario)).toEqual([LOAD]);
  });

  it('offers Forget series, which ends it', () => {
    const scenario = afterSilence(checks).forgets(LOAD);
    const { now, state } = scenario;
    const finder = new NoDataFinder(state, now);
    const ids = Int32Array.from(
      [...entries(state.alerts)].flatMap(
        ([, alert]) => runToCompletion(finder.of(alert))?.series ?? [],
      ),
    );
    const generation = seriesGenerationOf(state.facts);
    const byHand = { subject: LOAD, generation, author: 'ana', actor: null };
    scenario.append({ kind: 'forgetSeries', ids, knownUntil: now, byHand });
    expect(endsOf(scenario)).toEqual(['series forgotten']);
  });
});

it('the kept alert resolves when its host returns', () => {
  const scenario = afterSilence(PLAIN).forgets(LOAD).reading(LOAD, 1);
  expect(endsOf(scenario)).toEqual(['recovered']);
});

it('a silence is no acknowledgement', () => {
  const scenario = afterSilence(PLAIN).silence('s1', ['alertname=HighCpu'], { until: '30:00:00' });
  expect(seriesOf(scenario.forgets(LOAD))).toEqual([LOAD]);
});

it('only the highest level needs an acknowledgement, because it inhibits the lower level', () => {
  const levels = expression({ above: { warning: 90, critical: 99 }, noData: 'fire' });
  const scenario = afterSilence(levels);
  expect(scenario.firing()).toHaveLength(2);
  expect(seriesOf(acknowledge(scenario, undefined, 'critical').forgets(LOAD))).toEqual([]);
});

it('an alert about a shared input keeps firing if that input expires', () => {
  const series = { ...NAMED, relay: 'relay.a' };
  const scenario = afterSilence(expression({ series, when: 'missing(relay, 10m) || load > 99' }));
  scenario.reading('relay.a', 1).wait('27h').reading(LOAD, 1).forgets('relay.a').wait('1h');
  expect(scenario.firing()).toHaveLength(1);
});

it.each<[string, Checks]>([
  ['a plain threshold', { checks: [check({ series: 'hosts.*.load' })] }],
  ['a threshold of an expression', expression({ above: 90 })],
])('the alert of %s still ends with its series', (_, checks) => {
  expect(endsOf(afterSilence(checks).forgets(LOAD))).toEqual(['series forgotten']);
});

it.each([{ maxSeries: 1 }, { maxAlerts: 1 }])('the series makes room at the limit %j', (limits) => {
  const scenario = afterSilence(PLAIN, limits).forgets(LOAD).reading('hosts.b.load', 1);
  expect(seriesOf(scenario)).toEqual(['hosts.b.load']);
});

it('the series makes room when alerts fill the memory', () => {
  const scenario = afterSilence(PLAIN).append({ kind: 'room', rows: 5 });
  expect(seriesOf(scenario.forgets(LOAD))).toEqual([]);
});

it('before reducer version 14, the series expires', () => {
  expect(endsOf(afterSilence(PLAIN, undefined, 13).forgets(LOAD))).toEqual(['series forgotten']);
});
