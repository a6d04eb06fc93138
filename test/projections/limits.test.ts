/**
 * Every decision fits into an entry: one that did not would stop the leader permanently, and the
 * next leader as well. `Scenario` encodes every decision, so each test only has to cause one.
 */

import { expect, it, onTestFinished } from 'vitest';
import { LIMITS } from '../../src/commands/limits.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { decide } from '../../src/projections/decisions/decide.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import { config, receiver, route } from '../support/scenario-config.ts';
import { Scenario } from '../support/scenario.ts';

it('an alert with thousands of matching silences', () => {
  const scenario = new Scenario();
  for (let i = 0; i <= LIMITS.causesPerAlert; i++) {
    scenario.silence(`s${i}`, ['alertname=A'], { until: '1:00:00' });
  }
  scenario.push({ alertname: 'A' }).at('1:00');
  expect(scenario.withheld()).toHaveLength(1);
});

it('a receiver with as many integrations as a configuration may have', () => {
  const flags = Array<boolean>(LIMITS.integrationsPerReceiver).fill(true);
  const model = config({ receivers: [receiver('team', ...flags)] });
  const scenario = new Scenario({ config: model })
    .push({ alertname: 'A' })
    .at('0:29')
    .dies()
    .at('0:30');
  scenario.commit(...scenario.decisions());
  expect(scenario.state.notifications.size).toBe(LIMITS.integrationsPerReceiver);
});

it('a receiver with the longest name', () => {
  const name = 'n'.repeat(LIMITS.name);
  const model = config({ route: route({ to: name }), receivers: [receiver(name)] });
  const scenario = new Scenario({ config: model }).push({ alertname: 'A' });
  expect(scenario.at('1:00').notified()).toHaveLength(1);
});

it('an alert with the largest labels, each of which is in the name of its group', () => {
  const scenario = new Scenario({ config: config({ route: route({ by: 'all' }) }) });
  const long = '😀'.repeat(LIMITS.labelValue / 2);
  // They differ only beyond the place where the name of the group is cut, and are two groups
  // nevertheless.
  scenario
    .push({ a: `${long}`, b: '1' })
    .push({ a: `${long}`, b: '2' })
    .push({ a: `x${long}`.slice(0, -2) });
  expect(scenario.at('1:00').notified()).toHaveLength(3);
});

it('alerts beyond the limit of a group are counted, and are not new at each tick', () => {
  // A group of the real size takes many seconds.
  const { alertsPerGroup } = LIMITS;
  Object.assign(LIMITS, { alertsPerGroup: 2 });
  onTestFinished(() => void Object.assign(LIMITS, { alertsPerGroup }));
  const scenario = new Scenario();
  for (const n of 'abcde') scenario.push({ alertname: 'A', n });
  const { now, state } = scenario.at('1:00');
  const omitted: number[] = [];
  const onOmitted = (count: number): void => void omitted.push(count);
  const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: 1, onOmitted };
  const flushes = runToCompletion(decide(state, now + 600_000, options));
  expect(flushes).toMatchObject([{ verdicts: [{ notify: false }] }]);
  expect(omitted).toEqual([3]);
});

it('groups that are always due do not keep an older group waiting', () => {
  const scenario = new Scenario({ config: config({ route: route({ by: 'all' }) }) });
  scenario.push({ alertname: 'Oldest' });
  const { group } = runToCompletion(
    decide(scenario.state, scenario.now + 600_000, {
      localTimeIn,
      integrationTypes: new Set(),
      groupsMax: 1,
    }),
  )[0]!;
  scenario.at('0:01');
  for (let n = 0; n < 200; n++) scenario.push({ alertname: 'Busy', n: String(n) });
  const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: 1 };
  expect(runToCompletion(decide(scenario.state, scenario.now + 600_000, options))).toMatchObject([
    { group },
  ]);
});
