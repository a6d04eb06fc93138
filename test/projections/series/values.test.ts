/** The `$value` of the alerts of checks: the newest reading in breach. */

import { describe, expect, it } from 'vitest';
import type { Check } from '../../../src/commands/config/config.ts';
import { stateChanges } from '../../../src/io/daemon/http/tocsin/state-changes.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { pendingAlerts } from '../../../src/projections/views/views.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const CPU = 'servers.a.cpu';
const HIGH = check({ above: 92, for: '1m', annotations: { summary: 'is {{ $value }}' } });

function scenarioOf(checks: readonly Check[], reducers = REDUCERS_MAX): Scenario {
  return new Scenario({ reducers, config: config({ checks, route: route({ repeat: '20m' }) }) });
}

function sentValues(scenario: Scenario): readonly string[] {
  return scenario.notifications.map(
    ({ alerts, at, reason }) =>
      `${scenario.clock(at)} ${reason}: ${alerts.map((a) => a.value).join()}`,
  );
}

function shownValues(scenario: Scenario): Readonly<Record<string, number | null>> {
  return Object.fromEntries(scenario.firing().map((a) => [a.labels['alertname'], a.texts.value]));
}

describe('the value of an alert', () => {
  function story(reducers: number): Scenario {
    const scenario = scenarioOf([HIGH], reducers).reading(CPU, 92.5).at('0:10').reading(CPU, 99);
    scenario.at('1:20').reading(CPU, 100).at('3:00').reading(CPU, 95).at('25:00').reading(CPU, 97);
    return scenario.reading(CPU, 40).reading(CPU, 41).at('40:00');
  }

  it('is the newest reading at each decision, and the last one in breach once it is resolved', () => {
    expect(sentValues(story(REDUCERS_MAX))).toEqual([
      '1:30 first notification: 100',
      '21:30 repeat interval elapsed: 95',
      '26:30 all alerts resolved: 97',
    ]);
  });

  it('is the first reading before version 8, and adds no event to the time line', () => {
    const before = story(7);
    const after = story(REDUCERS_MAX);
    expect(before.notifications.map(({ alerts }) => alerts[0]?.value)).toEqual([92.5, 92.5, 92.5]);
    const kinds = ['breach', 'firing', 'resolved', 'decision', 'notification'] as const;
    expect(after.timeline(...kinds)).toHaveLength(before.timeline(...kinds).length);
  });

  it('follows the readings from the switch to version 8 on', () => {
    const scenario = scenarioOf([HIGH], 7).reading(CPU, 93).at('2:00').reading(CPU, 94);
    expect(shownValues(scenario)).toEqual({ HighCpu: 93 });
    scenario.append({ kind: 'reducers', version: 8 }).reading(CPU, 94);
    expect(shownValues(scenario)).toEqual({ HighCpu: 94 });
  });

  it('is shown while it is pending, also when it returns to the first reading', () => {
    const scenario = scenarioOf([HIGH]).reading(CPU, 93);
    for (const value of [99, 93]) {
      expect([...pendingAlerts(scenario.reading(CPU, value).state)]).toMatchObject([{ value }]);
    }
  });

  it('is the newest when a deferred alert gets room, and under a new leader', () => {
    const scenario = scenarioOf([HIGH])
      .append({ kind: 'room', rows: 0 })
      .reading(CPU, 93)
      .at('2:00');
    scenario.reading(CPU, 98).dies().at('2:05').leads('node-2');
    expect(sentValues(scenario.append({ kind: 'room', rows: 100 }).at('3:00'))).toEqual([
      '2:35 first notification: 98',
    ]);
  });

  it('stays that of its decision in a retry', () => {
    const scenario = scenarioOf([HIGH]).answers('team', 'hangs').reading(CPU, 93).at('1:31');
    scenario.reading(CPU, 99).answersNow('team', 503).at('2:00');
    expect(scenario.notifications.map(({ alerts }) => alerts[0]?.value)).toEqual([93]);
  });

  it('belongs to each check of a series, and is 0 for missing readings', () => {
    const checks = [
      check({ name: 'Low', below: 10 }),
      check({ name: 'Warm', above: 50 }),
      HIGH,
      check({ name: 'Quiet', missing: '3m' }),
    ];
    const scenario = scenarioOf(checks).reading(CPU, 93).reading(CPU, 99).at('4:00');
    expect(shownValues(scenario)).toEqual({ HighCpu: 99, Warm: 99, Quiet: 0 });
    expect(shownValues(scenario.reading(CPU, 60))).toEqual({ Warm: 60 });
    expect(shownValues(scenario.reading(CPU, 5))).toEqual({ Low: 5 });
    const ended = scenario.at('6:45').notifications.flatMap(({ alerts }) => alerts);
    expect(ended.filter(({ resolved }) => resolved).map(({ value }) => value)).toEqual([60, 99]);
  });

  it.each([
    ['its check is removed', (scenario: Scenario) => scenario.config(config({ checks: [] }))],
    ['its series is forgotten', (scenario: Scenario) => scenario.forgets(CPU)],
  ])('is kept for the last notification when %s', (_, end) => {
    const scenario = scenarioOf([HIGH]).reading(CPU, 93).at('2:00').reading(CPU, 99);
    expect(end(scenario).at('10:00').notifications.at(-1)?.alerts).toMatchObject([
      { resolved: true, value: 99 },
    ]);
    expect(scenario.state.values).toEqual({});
  });
});

describe('a reading', () => {
  it('writes nothing outside a breach or with the same value, and otherwise only its value', () => {
    const scenario = scenarioOf([HIGH])
      .readings({ [CPU]: 93, 'servers.b.cpu': 1 })
      .at('2:00');
    // Every half minute, any reading records that the carbon stream still flows.
    const before = scenario.reading('servers.b.cpu', 1).state;
    expect(scenario.readings({ [CPU]: 93, 'servers.b.cpu': 2 }).state).toBe(before);
    const after = scenario.reading(CPU, 94).state;
    const names = Object.keys(before) as (keyof typeof before)[];
    expect(names.filter((name) => before[name] !== after[name])).toEqual(['values']);
    expect(scenario.reading(CPU, 94).state).toBe(after);
  });

  it('updates in the web interface the alerts that show it', () => {
    const scenario = scenarioOf([HIGH, check({ name: 'Plain', above: 50 })]);
    const pending = scenario.readings({ [CPU]: 93, 'servers.b.cpu': 93 }).state;
    expect(stateChanges(pending, scenario.reading('servers.b.cpu', 94).state)).toMatchObject({
      alerts: [],
      pending: true,
    });
    const firing = scenario.at('2:00').state;
    const shown = scenario
      .firing()
      .find((a) => a.labels['series'] === CPU && a.texts.annotations.length > 0);
    expect(stateChanges(firing, scenario.reading(CPU, 95).state)).toMatchObject({
      alerts: [shown?.fingerprint],
      pending: false,
    });
  });
});
