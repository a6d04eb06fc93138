/**
 * Random histories of a scenario: a few series, alerts, silences and configurations, many orders of
 * events. The pools are small on purpose, so that the same series, alerts and silences meet often:
 * that is where faults are.
 */

import * as fc from 'fast-check';
import type { Config } from '../../src/commands/config/config.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { openAttempts } from '../../src/projections/views/views.ts';
import { check, config, inhibit, receiver, route } from './scenario-config.ts';
import { Scenario, type Answer } from './scenario.ts';
import { thorough } from './thorough.ts';

type Alert = Readonly<Record<string, string>>;

export type Action =
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'read'; readonly values: Readonly<Record<string, number>> }
  | { readonly do: 'push' | 'resolve'; readonly alert: Alert }
  | { readonly do: 'silence'; readonly id: string; readonly edits: string; readonly host: string }
  | { readonly do: 'unsilence'; readonly id: string }
  | { readonly do: 'config'; readonly model: number }
  | { readonly do: 'answer'; readonly integration: string; readonly answer: Answer }
  | { readonly do: 'forget'; readonly series: string }
  | { readonly do: 'room'; readonly rows: number }
  | { readonly do: 'answer now'; readonly answer: 'ok' | number }
  | { readonly do: 'race'; readonly meanwhile: readonly Action[] }
  | { readonly do: 'fail over' };

/**
 * The reducer versions at which laws are tested: the first, the last before retries and missed ticks
 * changed, and the newest. The long run adds the version of the last release.
 */
export const LAW_VERSIONS: readonly number[] = thorough(
  [1, 7, 8, 9, 10, 11, 12, REDUCERS_MAX],
  [1, 7, REDUCERS_MAX],
);

const CHECKS = [
  check({ series: 'servers.*.cpu', above: 90, recover: 80, for: '1m' }),
  check({ name: 'Low', series: 'servers.{a,b}.cpu', below: 20 }),
  check({ name: 'Silent', series: 'servers.*.cpu', missing: '10m' }),
];

/** Two integrations that differ in send_resolved, so that each reason occurs. */
const RECEIVERS = [receiver('team', true, false), receiver('other')];

export const MODELS: readonly Config[] = [
  config({ receivers: RECEIVERS, checks: CHECKS, route: route({ repeat: '30m' }) }),
  config({
    receivers: RECEIVERS,
    checks: CHECKS.slice(0, 1),
    route: route({
      by: [],
      repeat: '30m',
      routes: [route({ to: 'other', when: ['host=b'], wait: '10s', repeat: '30m' })],
    }),
    inhibitRules: [inhibit('host=a', 'host=c')],
  }),
];

const series = fc.constantFrom('servers.a.cpu', 'servers.b.cpu', 'servers.c.cpu', 'other');
const alert: fc.Arbitrary<Alert> = fc.record({
  alertname: fc.constantFrom('Down', 'Slow'),
  host: fc.constantFrom('a', 'b', 'c'),
});
const silenceId = fc.constantFrom('s1', 's2', 's3');
const wait = fc.constantFrom(1, 700, 20_000, 61_000, 301_000, 700_000, 3_700_000);

/** What happens outside; every history starts from a scenario with the first model. */
export const calm: readonly fc.Arbitrary<Action>[] = [
  wait.map((ms) => ({ do: 'wait', ms })),
  fc.dictionary(series, fc.constantFrom(10, 50, 85, 95), { minKeys: 1 }).map((values) => ({
    do: 'read',
    values,
  })),
  alert.map((each) => ({ do: 'push', alert: each })),
  alert.map((each) => ({ do: 'resolve', alert: each })),
];

/** Operators who silence alerts, and reload the same file. */
export const people: readonly fc.Arbitrary<Action>[] = [
  fc
    .tuple(silenceId, fc.constantFrom('', 's1', 's2'), fc.constantFrom('a', 'b'))
    .map(([id, edits, host]) => ({ do: 'silence', id, edits, host })),
  silenceId.map((id) => ({ do: 'unsilence', id })),
  fc.constant({ do: 'config', model: 0 }),
];

/** Series that end; only version 4 of the fold forgets them. */
export const ends: readonly fc.Arbitrary<Action>[] = [
  series.map((each) => ({ do: 'forget', series: each })),
];

/** Heaps with little room; only version 7 of the fold defers alerts. */
export const room: readonly fc.Arbitrary<Action>[] = [
  fc.nat(16).map((rows) => ({ do: 'room', rows })),
];

/** Reloads that change the groups, the receivers and the checks. */
export const rules: readonly fc.Arbitrary<Action>[] = [
  fc.nat(MODELS.length - 1).map((model) => ({ do: 'config', model })),
];

/** Receivers that fail, and leaders that crash before, while or after they send. */
export const trouble: readonly fc.Arbitrary<Action>[] = [
  fc
    .tuple(
      fc.constantFrom('team/webhook[0]', 'team/webhook[1]', 'other/webhook[0]'),
      fc.constantFrom<Answer>(503, 404, 'hangs', 'dies before', 'dies after'),
    )
    .map(([integration, answer]) => ({ do: 'answer', integration, answer })),
  fc.constant({ do: 'fail over' }),
];

const answerNow: fc.Arbitrary<Action> = fc
  .constantFrom<'ok' | number>('ok', 'ok', 503, 404)
  .map((answer) => ({ do: 'answer now', answer }));

/** Slow receivers, and outcomes and actions of these kinds that reach the log before a decision that was made without them. */
export function races(
  ...kinds: readonly (readonly fc.Arbitrary<Action>[])[]
): readonly fc.Arbitrary<Action>[] {
  const others = fc.oneof(answerNow, ...kinds.flat()).filter((each) => each.do !== 'wait');
  return [
    fc.constant({ do: 'answer', integration: 'team/webhook[0]', answer: 'hangs' }),
    answerNow.map((each) => ({ do: 'race', meanwhile: [each] })),
    fc.array(others, { maxLength: 3 }).map((meanwhile) => ({ do: 'race', meanwhile })),
  ];
}

export function histories(
  ...kinds: readonly (readonly fc.Arbitrary<Action>[])[]
): fc.Arbitrary<readonly Action[]> {
  return fc.array(fc.oneof(...kinds.flat()), { maxLength: 40 });
}

/**
 * Plays a history. A scenario whose leader crashed continues without one until a node becomes leader.
 */
export function play(actions: readonly Action[], reducers = REDUCERS_MAX): Scenario {
  const scenario = new Scenario({ config: MODELS[0] ?? null, reducers });
  let silences = 0;
  const act = (action: Action, step: number): void => {
    // No two events have the same millisecond, so that each firing of an alert has its own start.
    scenario.until(scenario.now + 1);
    switch (action.do) {
      case 'wait':
        scenario.until(scenario.now + action.ms);
        break;
      case 'room':
        scenario.append({ kind: 'room', rows: action.rows });
        break;
      case 'read':
        scenario.readings(action.values);
        break;
      case 'push':
        scenario.push(action.alert, { until: scenario.clock(scenario.now + 99 * 3_600_000) });
        break;
      case 'resolve':
        scenario.push(action.alert, { until: scenario.clock() });
        break;
      case 'silence':
        scenario.silence(`s${++silences}`, [`host=${action.host}`], {
          edits: action.edits,
          until: scenario.clock(scenario.now + 600_000),
        });
        break;
      case 'unsilence':
        scenario.unsilence(action.id);
        break;
      case 'config': {
        const model = MODELS[action.model];
        if (model !== undefined) scenario.config(model);
        break;
      }
      case 'answer':
        scenario.answers(action.integration, action.answer);
        break;
      case 'answer now':
        for (const { notification } of openAttempts(scenario.state).slice(0, 1)) {
          scenario.answersNow(notification.integration, action.answer);
        }
        break;
      case 'race':
        scenario.decidesWhile(() => action.meanwhile.forEach((each) => act(each, step)));
        break;
      case 'forget':
        scenario.forgets(action.series);
        break;
      case 'fail over':
        scenario
          .dies()
          .until(scenario.now + 3_000)
          .leads(`node-${step}`);
        break;
    }
  };
  actions.forEach(act);
  return scenario;
}
