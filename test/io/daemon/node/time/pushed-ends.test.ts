/** The end of a pushed alert, from a client whose clock is a little ahead of log time. */

import { expect, test } from 'vitest';
import type { PushAlerts } from '../../../../../src/commands/input/alerts.ts';
import { withPassedEnds } from '../../../../../src/io/daemon/http/alertmanager/posted-alerts.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { config } from '../../../../support/scenario-config.ts';
import { Scenario } from '../../../../support/scenario.ts';
import { NEWEST_BUILD } from '../../../../support/simulator/builds.ts';
import { threeMembers } from '../../../../system/sim/cluster-by-hand.ts';

function push(startsAt: number, endsAt: number): PushAlerts {
  const alert = { labels: ['alertname', 'Down'], annotations: [], generatorUrl: '' };
  return { kind: 'alerts', source: 'Prometheus', alerts: [{ ...alert, startsAt, endsAt }] };
}

test.each([
  [9, 20, '0:10 resolved Down: pushed'],
  [9, 700, '0:10.700 resolved Down: expired'],
  // As in Alertmanager, a renewal does not shorten the life of an alert.
  [9, 1_000, '4:00 resolved Down: expired'],
  [8, 20, '4:00 resolved Down: expired'],
])('in version %i, an end that is %i ms ahead gives "%s"', (reducers, aheadMs, line) => {
  const scenario = new Scenario({ reducers });
  const startsAt = scenario.now;
  scenario.append(push(startsAt, startsAt + 240_000)).at('0:10');
  const end = push(startsAt, scenario.now + aheadMs);
  scenario.append(end).append(end).at('5:00');
  expect(scenario.timeline('firing', 'resolved')).toEqual(['0:00 firing Down', line]);
});

test.each([
  ['the leader', 20],
  ['the leader', 600],
  ['a follower', 20],
  ['a follower', 600],
  ['all members', 20],
  ['all members', 600],
])('%s does not take an end that is %i ms ahead for a copy', async (to, aheadMs) => {
  const { cluster } = await threeMembers({ seed: 1, config: config(), founder: NEWEST_BUILD });
  const nodes = cluster.living().flatMap(({ process }) => process?.node ?? []);
  const asked = nodes
    .filter((node) => to === 'all members' || node.isServing() === (to === 'the leader'))
    .slice(0, to === 'all members' ? 3 : 1);
  const now = (): number => Math.max(...nodes.map((node) => node.time().at));
  const startsAt = now();
  for (const ms of [240_000, aheadMs]) {
    const command = push(startsAt, now() + ms);
    const answers = Promise.all(asked.map((node) => node.propose([command])));
    expect((await cluster.time.until(answers)).map(({ ok }) => ok)).not.toContain(false);
    await cluster.time.run(1_000);
  }
  const rows = nodes.flatMap((node) => [...entries(node.view().state.alerts)]);
  expect(rows.map(([, { resolved }]) => resolved)).toEqual([true, true, true]);
});

test('an end that has passed by a wall clock that has just stepped forward is an end now', () => {
  const now = 1_700_000_000_000;
  const endAfter = (stepMs: number, aheadMs: number): number | undefined =>
    withPassedEnds(push(now + 900, now + aheadMs).alerts, now, now + stepMs)[0]?.endsAt;
  expect(endAfter(5_000, 5_000)).toBe(now);
  expect(endAfter(5_000, 6_000)).toBe(now + 6_000);
  expect(endAfter(3_600_000, 240_000), 'a wrong clock ends nothing').toBe(now + 240_000);
});
