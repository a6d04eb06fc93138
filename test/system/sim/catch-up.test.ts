/** A member catches up by a snapshot that is large for a frame, or for its heap. */

import { expect, test } from 'vitest';
import { observed } from '../../io/daemon/node/world.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

/** The third member is down while so many alerts of 60 KB become owed, and the log is cut. */
async function withOneBehind(alerts: number) {
  const checks = [check({ series: '*', annotations: { text: 'x'.repeat(60_000) } })];
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    founder: NEWEST_BUILD,
    snapshotEntries: 60,
    config: config({ checks, route: route({ wait: '1s' }) }),
  });
  const [first, second, behind] = hosts;
  const leader = first.process?.node;
  if (leader === undefined) throw new Error('the leader has ended');
  await cluster.time.until(leader.propose([alert('Early')]));
  await cluster.time.run(100);
  cluster.kill(behind);
  for (const host of hosts) host.way = 'refused';
  const readings = Object.fromEntries(Array.from({ length: alerts }, (_, i) => [`s${i}`, 99]));
  await cluster.time.until(leader.propose([observed(leader, readings)]));
  await cluster.time.run(2_000);
  while (leader.status().snapshotIndex === 0)
    await cluster.time.until(leader.propose([alert('Late')]));
  await cluster.time.run(1_000);
  // After a start, a member sends no entries from before its snapshot.
  for (const host of [first, second]) {
    cluster.kill(host);
    await cluster.time.until(cluster.boot(host));
  }
  return { behind, cluster, first };
}

test('a page that is larger than a frame arrives in parts', async () => {
  const { behind, cluster, first } = await withOneBehind(300);

  await cluster.time.until(cluster.boot(behind));
  await cluster.time.run(8_000);

  expect(behind.process?.node.view().state.alerts.size).toBe(302);
  expect(behind.process?.node.status().snapshotRoot).toBe(
    first.process?.node.status().snapshotRoot,
  );
});

test('a member with a full heap gives up its state, and is not ready, before it reads the new one', async () => {
  const { behind, cluster } = await withOneBehind(1);
  behind.heapPercent = 70;
  await cluster.time.until(cluster.boot(behind));
  const node = behind.process?.node;
  const seen = new Map<number, boolean>();
  node?.onApplied(({ state }) => seen.set(state.alerts.size, node.ready()));

  await cluster.time.run(8_000);

  expect([...seen].slice(-2)).toEqual([
    [0, false],
    [3, true],
  ]);
});
