/** Alerts of rules that have had no result for four intervals. */

import { expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { evaluationOf, ruleMonitors, type RuleResultSketch } from '../../support/rule-groups.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const ROUTE = { ...route({ wait: '0s', interval: '10s', repeat: '30s' }), groupBy: [] };

function scenarioOf(more: Partial<Config> = {}, options: { readonly reducers?: number } = {}) {
  const monitors = ruleMonitors('10s', {}, { name: 'Slow' });
  const scenario = new Scenario({
    config: config({ monitors, route: ROUTE, ...more }),
    ...options,
  });
  const evaluates = (clocks: string, ...results: readonly RuleResultSketch[]): Scenario => {
    for (const clock of clocks.split(' '))
      scenario.at(clock).append(...evaluationOf(scenario.state, scenario.now, ...results));
    return scenario;
  };
  const times = () => scenario.notified().map((line) => line.split(' ')[0]);
  return { scenario, evaluates, times };
}

it.each(['0:10 0:20 0:50 2:00', '0:10'])(
  'keeps firing and is not repeated, with failures at %s',
  (failures) => {
    const { scenario, evaluates, times } = scenarioOf();
    evaluates('0:00', { a: 1 });
    evaluates(failures, 'timeout').at('9:55');
    expect(times()).toEqual(['0:00', '0:30']);
    expect(scenario.withheld().at(-1)).toContain('every alert is stale or acknowledged');
    evaluates('9:56', { a: 1 }).at('10:05');
    expect(scenario.notified().slice(2)).toEqual([
      '10:00 team | repeat interval elapsed | firing Down(a)',
    ]);
  },
);

it('is repeated with a current alert of its group', () => {
  const { evaluates, times } = scenarioOf();
  evaluates('0:00', { a: 1 }, { a: 1 });
  evaluates('0:25 0:55 1:25', 'timeout', { a: 1 }).at('1:35');
  expect(times()).toEqual(['0:00', '0:30', '1:00', '1:30']);
});

it('is repeated before version 9, whose members could not read the reason', () => {
  const { evaluates, times } = scenarioOf({}, { reducers: 8 });
  evaluates('0:00', { a: 1 }).at('1:35');
  expect(times()).toEqual(['0:00', '0:30', '1:00', '1:30']);
});

it('goes on to the next step of its escalation', () => {
  const steps = ['ana', 'ben'].map((name) => ({ notify: [name], waitMs: 300_000 }));
  const { scenario, evaluates } = scenarioOf({
    route: { ...ROUTE, escalation: 'ops' },
    receivers: ['team', 'ana', 'ben'].map((name) => receiver(name)),
    escalations: [{ name: 'ops', steps }],
  });
  evaluates('0:00', { a: 1 }).at('6:00');
  expect(scenario.notified().at(-1)).toBe('5:00 ben | escalation step | firing Down(a)');
});

it.each([8, 9])(
  'a rule that reads ALERTS ends no alert for two minutes after a restart, at version %i',
  (reducers) => {
    const monitors = ruleMonitors('10s', { name: 'Meta', expr: 'count(ALERTS) > 0' }, {});
    const { scenario, evaluates } = scenarioOf({ monitors }, { reducers });
    evaluates('0:10', { a: 1 }, { a: 1 }).dies().at('0:15').leads('node-1');
    expect(evaluates('0:20 2:10', {}, {}).timeline('resolved')).toEqual([
      expect.stringContaining('Down'),
    ]);
    evaluates('2:20', {}, {});
    expect(scenario.firing()).toEqual([]);
  },
);
