/** The leader records the members that can poll, and a member records the results of its polls. */

import { expect, test } from 'vitest';
import type { Monitor } from '../../../src/commands/config/config.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { PollReports } from '../../../src/io/connectors/monitors/poll-reports.ts';
import { monitorStatus } from '../../../src/io/service/queries/sources/monitors.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { config } from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { threeMembers } from './cluster-by-hand.ts';
import { CONFIG } from './runs.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const DB: Monitor = { name: 'db', type: 'tcp', intervalMs: 1_000, timeoutMs: 1, settings: '{}' };

async function three(seed: number, db: Monitor = { ...DB, pollFrom: 'any' }) {
  const commands = new Map<number, readonly string[]>();
  const world = await threeMembers(
    { seed, founder: NEWEST_BUILD, config: config({ monitors: [db] }) },
    {
      applied: (_, { batch, index }) =>
        void commands.set(
          index,
          batch.commands.map(({ kind }) => kind),
        ),
    },
  );
  const count = (kind: string) => [...commands.values()].flat().filter((k) => k === kind).length;
  return { ...world, count };
}

function nodeOf({ process }: Host) {
  if (process === null) throw new Error('the member has ended');
  return process.node;
}

const votersAt = (host: Host) => nodeOf(host).view().state.facts.pollers?.voters;

function cutOff({ hosts, network }: SimulatedCluster, host: Host): void {
  const others = [...hosts.values()].filter((each) => each !== host);
  network.partition(
    [host.nodeId],
    others.map(({ nodeId }) => nodeId),
  );
}

const LOSSES: Readonly<Record<string, (cluster: SimulatedCluster, host: Host) => void>> = {
  killed: (cluster, host) => cluster.kill(host),
  'cut off': cutOff,
  stopped: (_, host) => void nodeOf(host).stop(),
};

test.for([
  ['leader', 'killed', 4_000],
  ['leader', 'cut off', 4_000],
  ['leader', 'stopped', 1_000],
  ['follower', 'killed', 3_000],
  ['follower', 'stopped', 1_000],
] as const)('the %s is %s: only it leaves the list, within %i ms', async ([role, loss, ms]) => {
  const { cluster, count, hosts } = await three(ms);
  const [lost, one, other] = role === 'leader' ? hosts : [hosts[1], hosts[0], hosts[2]];
  expect(votersAt(one)).toEqual(['n1', 'n2', 'n3']);
  const before = count('pollers');

  LOSSES[loss]?.(cluster, lost);
  await cluster.time.run(ms);

  const rest = [one.name, other.name].sort();
  expect([votersAt(one), votersAt(other)]).toEqual([rest, rest]);
  await cluster.time.run(10_000);
  expect(count('pollers') - before).toBe(1);

  cluster.kill(lost);
  cluster.network.heal();
  void cluster.boot(lost);
  await cluster.time.run(5_000);
  expect(votersAt(lost)).toEqual(['n1', 'n2', 'n3']);
});

const SEEDS = thorough(seedsFrom(1, 40), [5]);

testSeeds(
  'every monitor has a poller under random faults',
  { seeds: SEEDS, conditions: ['monitor without its poller'] },
  async (seed) => {
    const monitors = 'a b c d e f g h i'
      .split(' ')
      .map((name): Monitor => ({ ...DB, name, pollFrom: 'any' }));
    const { coverage, problem } = await simulate(
      {
        seed,
        config: { ...CONFIG, monitors },
        founder: NEWEST_BUILD,
        members: seed % 4 === 0 ? 5 : 3,
        faultyMs: 60_000,
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: thorough(3_000, 20_000),
      },
      { digest: nodeDigest, localTimeIn },
    );

    expect(problem).toBeNull();
    return coverage;
  },
);

test('results reach every member, and only their changes are written', async () => {
  const { cluster, count, hosts } = await three(1, DB);
  const { time } = cluster;
  const clock = {
    now: () => cluster.wallMs(),
    monotonicMs: () => time.nowMs,
    after(ms: number, task: () => void) {
      time.after(ms, task);
      return () => undefined;
    },
  };
  const reports = new PollReports(hosts[1].name, { clock, node: nodeOf(hosts[1]) });
  const poll = async (times: number, problem: (i: number) => string | null): Promise<void> => {
    for (let i = 0; i < times; i++) {
      reports.note('db', { monitor: 'db', part: '', problem: problem(i) }, true);
      await time.run(1_000);
    }
  };
  const problems = () =>
    hosts.map((host) => monitorStatus(nodeOf(host).view().state, DB, null).problem);

  await poll(10, () => null);
  expect(count('polls')).toBe(0);
  await poll(10, () => 'answered\n502');
  expect(new Set(problems())).toEqual(new Set([expect.stringMatching(/^answered<.+>502$/)]));
  expect(count('polls')).toBe(1);
  await poll(12, (i) => `try ${i} `.repeat(1_000));
  expect(count('polls')).toBe(3);

  cutOff(cluster, hosts[1]);
  await poll(1, () => null);
  await time.run(15_000);
  cluster.network.heal();
  await time.run(5_000);
  expect(problems()).toEqual([null, null, null]);
  expect(count('pollers')).toBe(0);
});
