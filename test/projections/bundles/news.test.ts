/** Only news has the minute: a page about a problem that its channel has named waits up to five minutes. */

import { describe, expect, it } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { longIt } from '../../support/long.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ack, fingerprintOf, MINUTE } from '../on-call/scenario.ts';
import {
  channel,
  got,
  lastRow,
  problem,
  storm,
  stormConfig,
  stormScenario,
} from './storm-scenario.ts';

const CHANNELS = ['ana/twilio[0]', 'ana/twilio[1]', 'ben/twilio[0]', 'ben/twilio[1]'];

/** Ana and ben have an SMS, and a call after five minutes. */
function scenarioOf(reducers?: number): Scenario {
  const call = channel('twilio', { type: 'call' }, { position: 1, afterMs: 5 * MINUTE });
  const model = stormConfig();
  const receivers = model.receivers.map((each) =>
    each.isPerson ? { ...each, integrations: [...each.integrations, call] } : each,
  );
  return stormScenario({ ...model, receivers }, reducers);
}

const counts = (scenario: Scenario) => CHANNELS.map((key) => got(scenario, key).length);

function thirtyProblems(reducers?: number): Scenario {
  const scenario = scenarioOf(reducers);
  for (let i = 0; i < 30; i++) storm(scenario, i, i + 1, { alertname: `P${i}` }).wait('1m');
  return scenario.at('89:59');
}

/** An intake reports a further host every 20 seconds, and ana acknowledges all alerts each minute that she is paged. */
function slowStorm(reducers?: number): Scenario {
  const scenario = scenarioOf(reducers);
  for (let i = 0; i < 90; i++) {
    const own = problem(i, { alertname: 'zabbix', intake: 'zabbix', intake_id: `z${i}` });
    const labels = labelsFrom(Object.entries(own));
    const annotations = ['summary', `Host web-${i} is unreachable`];
    const alerts = [{ labels, annotations, startsAt: scenario.now, endsAt: 0, generatorUrl: '' }];
    scenario.append({ kind: 'alerts', source: 'shard', alerts }).wait('20s');
    const told = scenario.notifications.flatMap(({ id }) => rowOf(scenario, id)?.firing ?? []);
    const open = told.filter((each) => get(scenario.state.acks, each) === undefined);
    const terms = { author: 'ana', comment: '', durationMs: null, before: 2 ** 40 };
    if (i % 3 === 2 && open.length > 0) scenario.append({ kind: 'ack', alerts: open, ...terms });
  }
  return scenario;
}

const rowOf = (scenario: Scenario, id: string) => get(scenario.state.notifications, id);

/** A further host fails every 20 seconds, for `minutes`. */
function hosts(scenario: Scenario, minutes: number, first = 0): Scenario {
  for (let i = first; i < first + 3 * minutes; i++) storm(scenario, i, i + 1).wait('20s');
  return scenario;
}

const times = (scenario: Scenario) => got(scenario).map((line) => line.split(' ')[0]);

longIt(
  'a long incident of thirty problems, a minute apart, rings less often in its later rounds',
  () => {
    const scenario = thirtyProblems();
    expect(counts(thirtyProblems(11))).toEqual([90, 85, 75, 70]);
    expect(counts(scenario)).toEqual([43, 42, 40, 39]);
    expect(times(scenario).slice(0, 30)).toEqual([...Array(30).keys()].map((i) => `${i}:00`));
    for (const [, row] of entries(scenario.state.notifications))
      expect((row.waitsUntil ?? 0) - row.decidedAt).toBeLessThanOrEqual(5 * MINUTE);
  },
);

longIt(
  'a long incident of one problem at an intake rings less often, although each page is answered',
  () => {
    expect(counts(slowStorm(11))).toEqual([42, 0, 0, 0]);
    expect(counts(slowStorm())).toEqual([12, 5, 0, 0]);
  },
);

describe('a page without news', () => {
  it('waits twice as long each time, up to five minutes, and the allowance does not refill', () => {
    const scenario = hosts(stormScenario(), 14);
    expect(times(scenario).slice(4)).toEqual(['1:20', '2:20', '4:20', '8:20', '13:20']);
    expect(pageBytes(fold(scenario.log).state)).toEqual(pageBytes(scenario.state));
  });

  it('leaves with a new problem, which waits a minute at most', () => {
    const scenario = storm(hosts(stormScenario(), 9), 100, 101, { alertname: 'New' }).at('10:00');
    expect(got(scenario).at(-1)).toBe('9:20 bundle of 3');
  });

  it('leaves after the minute once a new problem has joined its group', () => {
    const route = { ...stormConfig().route, groupBy: ['host'], groupIntervalMs: 30_000 };
    const scenario = hosts(stormScenario(stormConfig({}, { route })), 9);
    storm(scenario, 26, 27, { alertname: 'New' }).at('10:00');
    expect(got(scenario).at(-1)).toBe('9:20 bundle of 2');
  });

  it('gives its line to news, although news has more alerts and came last', () => {
    const scenario = stormScenario();
    const news = { alertname: 'New' };
    for (const first of [0, 5])
      for (let i = 0; i < 5; i++) storm(scenario, first + i, first + i + 1, { alertname: `P${i}` });
    storm(scenario, 100, 102, news).at('1:00');
    expect(lastRow(scenario)?.firing).toContain(fingerprintOf(problem(100, news)));
    expect(lastRow(scenario)?.unnamed).toHaveLength(1);
  });

  it('has the minute again after the allowance has refilled, and leaves no row after an hour', () => {
    const scenario = hosts(stormScenario(), 9);
    for (let i = 0; i < 27; i++) ack(scenario, problem(i));
    expect(got(storm(scenario.at('30:00'), 50, 60).at('32:00')).at(-1)).toBe('31:00 bundle of 5');
    for (let i = 50; i < 60; i++) ack(scenario, problem(i));
    expect(scenario.at('91:00').state.allowances.size).toBe(0);
  });

  it('has the minute in reducer version 11, and the switch loses no waiting page', () => {
    const scenario = hosts(stormScenario(stormConfig(), 11), 5);
    expect(times(scenario).slice(4)).toEqual(['1:20', '2:20', '3:00', '3:20', '4:20']);
    hosts(scenario.append({ kind: 'reducers', version: 12 }), 4, 15).at('14:00');
    const told = scenario.notifications.flatMap(({ id }) => rowOf(scenario, id)?.firing ?? []);
    expect(new Set(told).size).toBe(27);
  });
});
