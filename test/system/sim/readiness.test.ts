/** A member that says that it is ready must not answer from a state that lacks acknowledged alerts. */

import { expect, test } from 'vitest';
import { config } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

function three(seed: number) {
  return threeMembers({ seed, founder: NEWEST_BUILD, config: config({}) });
}

async function push({ time }: SimulatedCluster, { process }: Host, name: string): Promise<void> {
  if (process === null) throw new Error('the member has ended');
  expect(await time.until(process.node.propose([alert(name)]))).toMatchObject({ ok: true });
}

/** How many alerts each member has at the first instant at which it is ready. */
async function alertsWhenReady({ time }: SimulatedCluster, hosts: readonly Host[]) {
  const seen = new Map<Host, number>();
  await time.runWhile(time.nowMs + 30_000, () => {
    for (const host of hosts) {
      const node = host.process?.node;
      if (node?.ready() === true && !seen.has(host)) seen.set(host, node.view().state.alerts.size);
    }
    return seen.size === hosts.length;
  });
  return [...seen.values()];
}

test.for([1, 2, 3])(
  'all members are killed right after an acknowledgement: seed %i',
  async (seed) => {
    const { cluster, hosts } = await three(seed);
    await push(cluster, hosts[0], 'Before');
    for (const host of hosts) cluster.kill(host);

    for (const host of hosts) void cluster.boot(host);

    expect(await alertsWhenReady(cluster, hosts)).toEqual([1, 1, 1]);
  },
);

test('a member restarts far behind the others', async () => {
  const { cluster, hosts } = await three(1);
  const [leader, , behind] = hosts;
  cluster.kill(behind);
  for (let i = 0; i < 50; i++) await push(cluster, leader, `Missed${i}`);

  void cluster.boot(behind);

  expect(await alertsWhenReady(cluster, [behind])).toEqual([50]);
});

test('a member is cut off, and its connections return', async () => {
  const { cluster, hosts } = await three(1);
  const [leader, second, behind] = hosts;
  cluster.network.partition([behind.nodeId], [leader.nodeId, second.nodeId]);
  for (let i = 0; i < 50; i++) await push(cluster, leader, `Missed${i}`);
  await cluster.time.run(5_000);
  expect(behind.process?.node.ready()).toBe(false);

  cluster.network.heal();

  expect(await alertsWhenReady(cluster, [behind])).toEqual([50]);
});

test('a member restarts where the answer of the leader takes longer than an election timeout', async () => {
  const { cluster, hosts } = await three(1);
  const [leader, , far] = hosts;
  cluster.network.weather = { ...cluster.network.weather, delayMsMin: 300, delayMsMax: 300 };
  cluster.kill(far);
  await push(cluster, leader, 'Missed');

  void cluster.boot(far);

  expect(await alertsWhenReady(cluster, [far])).toEqual([1]);
});
