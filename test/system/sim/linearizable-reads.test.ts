/** After a linearizable read a member has every earlier commit; without a leader the read fails in time. */

import { expect, test } from 'vitest';
import { config } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { Host } from '../../support/simulator/host.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

function nodeOf({ process }: Host) {
  if (process === null) throw new Error('the member has ended');
  return process.node;
}

function three() {
  return threeMembers({ seed: 1, founder: NEWEST_BUILD, config: config({}) });
}

test('a follower has each commit after a read, also while earlier reads are in flight', async () => {
  const { cluster, hosts } = await three();
  const leader = nodeOf(hosts[0]);
  const follower = nodeOf(hosts[1]);
  const missing: Promise<boolean>[] = [];
  for (let count = 1; count <= 20; count++) {
    await cluster.time.until(leader.propose([alert(`Alert${count}`)]));
    const read = follower.linearizableRead();
    missing.push(
      read.then((failed) => failed !== null || follower.view().state.alerts.size < count),
    );
  }
  expect(await cluster.time.until(Promise.all(missing))).not.toContain(true);
});

test('a member that starts far behind waits for its entries', async () => {
  const { cluster, hosts } = await three();
  const [leader, , behind] = hosts;
  cluster.kill(behind);
  for (let i = 0; i < 20; i++) await cluster.time.until(nodeOf(leader).propose([alert(`A${i}`)]));
  await cluster.time.until(cluster.boot(behind));

  expect(await cluster.time.until(nodeOf(behind).linearizableRead())).toBeNull();
  expect(nodeOf(behind).view().state.alerts.size).toBe(20);
});

test('a leader that is cut off fails the read, and the others answer after their election', async () => {
  const { cluster, hosts } = await three();
  const [leader, ...others] = hosts;
  cluster.network.partition(
    [leader.nodeId],
    others.map(({ nodeId }) => nodeId),
  );
  const startedMs = cluster.time.nowMs;
  const reads = Promise.all(hosts.map((host) => nodeOf(host).linearizableRead()));

  expect(await cluster.time.until(reads)).toMatchObject([{ code: 'not-leader' }, null, null]);
  expect(cluster.time.nowMs - startedMs).toBeLessThan(5_000);
});
