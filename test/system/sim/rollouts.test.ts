/** What an operator of Kubernetes does to a cluster, on simulated pods; and bugs that the laws catch. */

import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { Departures } from '../../../src/io/daemon/node/cluster/departures.ts';
import { PeerList } from '../../../src/io/daemon/node/peer-list/peer-list.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { RolloutLaws } from '../../support/simulator/rollouts/laws.ts';
import type { Pod } from '../../support/simulator/rollouts/pod.ts';
import type { Rollout } from '../../support/simulator/rollouts/rollout.ts';
import { thorough } from '../../support/thorough.ts';
import { rollout, SEQUENCE_NAMES } from './rollouts.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));
afterEach(() => void vi.restoreAllMocks());

/** These differ from another sequence only in the number of pods, or in their labels. */
const VARIATIONS: readonly string[] = [
  'rolling on emptyDir, 3',
  'rolling with volumes, 2',
  '3 to 5',
  '5 to 3',
  '5 to 3 on emptyDir',
  'crossed names, no label',
  'a label is added on emptyDir',
];

test.for(SEQUENCE_NAMES.filter((name) => thorough(true, !VARIATIONS.includes(name))))(
  '%s',
  async (name) => {
    const { problem, writes } = await rollout(name, 1).run();

    expect(problem).toBeNull();
    expect(writes).toBeGreaterThan(0);
  },
);

test('a run with faults breaks no law, and follows from its seed', async () => {
  const first = await rollout('3 to 2', 2, true).run();

  expect(first.problem).toBeNull();
  expect(await rollout('3 to 2', 2, true).run()).toEqual(first);
});

test('two pods on emptyDir that lose their majority in a partition begin again', async () => {
  const { problem, trace } = await rollout('rolling on emptyDir, 2', 2, true).run();

  expect(problem).toBeNull();
  expect(trace.filter((line) => line.includes('scales to one and back'))).not.toEqual([]);
});

async function running(replicas: number): Promise<[Rollout, Pod, ...Pod[]]> {
  const run = rollout('rolling with volumes, 3', 3);
  await run.step({ kind: 'scale', replicas });
  const leader = run.pods.find(({ node }) => node?.isServing());
  if (leader === undefined) throw new Error('there is no leader');
  return [run, leader, ...run.set.wanted.filter((pod) => pod !== leader)];
}

/** The voters in the log of a pod, at the moment at which the stopped pods have ended. */
async function votersAfterStop({ time }: Rollout, stopped: readonly Pod[], { node }: Pod) {
  for (const pod of stopped) pod.terminate();
  await time.runWhile(time.nowMs + 15_000, () => stopped.every((pod) => !pod.isRunning));
  expect(stopped.filter((pod) => pod.isRunning)).toEqual([]);
  return node?.raftStatus().config.confState.voters;
}

describe('a member that stops', () => {
  test('keeps its vote while a majority stays', async () => {
    const [run, leader, follower = leader] = await running(3);

    expect(await votersAfterStop(run, [leader], follower)).toHaveLength(3);
  });

  test('keeps its vote when all stop together', async () => {
    const [run, leader] = await running(3);

    expect(await votersAfterStop(run, run.set.wanted, leader)).toHaveLength(3);
  });

  test('hands back its vote and that of a member that was just killed', async () => {
    const [run, leader, killed = leader, last = leader] = await running(3);
    killed.kill();

    expect(await votersAfterStop(run, [leader], last)).toEqual([last.facts.nodeId]);
  });

  test('ends without a leader, too', async () => {
    const [run, leader, killed = leader, last = leader] = await running(3);
    leader.kill();
    killed.kill();

    expect(await votersAfterStop(run, [last], last)).toHaveLength(3);
  });
});

test('two of five members are killed and lose their disks: both are replaced', async () => {
  const [run, , ...followers] = await running(5);
  for (const pod of followers.slice(0, 2)) pod.wipe();

  expect(await run.pass(20_000, () => run.set.isRolledOut())).toBe(true);
  const voters = run.set.wanted.map(({ facts }) => facts.nodeId);
  expect(followers[0]?.node?.raftStatus().config.confState.voters).toEqual(voters);
});

test('two of five listed members are silent: they lose their votes, but are not away', async () => {
  const [run, leader, ...followers] = await running(5);
  const silent = followers.slice(0, 2);
  const learners = () => leader.node?.status().members.filter(({ role }) => role === 'learner');
  for (const pod of silent) pod.kill();
  await run.time.run(65_000);

  expect(learners()?.map(({ away, name }) => [name, away])).toEqual(
    silent.map(({ name }) => [name, undefined]),
  );
  for (const pod of silent) pod.start(pod.list);
  await run.time.run(10_000);
  expect(learners()).toEqual([]);
});

test('a member that the list does not name stays while it runs, and is removed once it is silent', async () => {
  const [run, leader, second = leader, unlisted = leader] = await running(3);
  const names = () => second.node?.status().members.map(({ name }) => name);
  leader.start([leader.address, second.address]);
  await run.time.run(15_000);
  expect(names()).toContain(unlisted.name);
  expect(leader.unreadiness()).toBeNull();

  unlisted.kill();
  leader.start(leader.list);
  await run.time.run(4_500);
  expect(leader.unreadiness()).toContain(`have not been removed yet: ${unlisted.name}`);
  await run.time.run(10_000);

  expect(names()).not.toContain(unlisted.name);
  expect(leader.unreadiness()).toBeNull();
  const { audit } = second.node?.view().state ?? INITIAL_STATE;
  expect(JSON.stringify(audit)).toMatch(new RegExp(`removeMember[^}]*${unlisted.facts.nodeId}`));
});

describe('a recovered cluster is not ready beside its earlier epoch', () => {
  test('when one of two old members merges before the other notices', async () => {
    expect((await rollout('3 to 1 to 3', 6).run()).problem).toBeNull();
  });

  test('when each has half of the list', async () => {
    const [run, recovered, old = recovered] = await running(2);
    const { list } = old;
    expect(await votersAfterStop(run, [recovered], old)).toEqual([old.facts.nodeId]);
    old.kill();
    recovered.start([recovered.address]);
    await run.time.run(1_000);
    old.start(list);
    await run.time.run(1_100);
    expect(old.unreadiness()).toBeNull();

    recovered.start(list);
    await run.pass(200);
    expect(recovered.unreadiness()).toContain(`may still be ready: ${old.address}`);

    expect(await run.pass(5_000, () => run.set.isRolledOut())).toBe(true);
    expect(old.facts.clusterId).toBe(recovered.facts.clusterId);
  });
});

describe('a planted bug is caught', () => {
  test('no vote is handed back', async () => {
    vi.spyOn(Departures.prototype, 'leave').mockResolvedValue();

    expect((await rollout('rolling on emptyDir, 2', 1).run()).problem).toMatch(/stays ready/);
  });

  test('a node with data ignores its list', async () => {
    vi.spyOn(PeerList.prototype, 'beforeStart').mockResolvedValue(null);
    vi.spyOn(PeerList.prototype, 'watch').mockResolvedValue(null);
    vi.spyOn(PeerList.prototype, 'view').mockReturnValue(null);

    expect((await rollout('1 to 3', 1).run()).problem).toMatch(/two ready clusters/);
  });

  test('a node joins whatever answers at a listed name', async () => {
    const answer = Reflect.get(PeerList.prototype, 'answer');
    vi.spyOn(PeerList.prototype, 'answer').mockImplementation(function (this: PeerList, asker) {
      return { ...answer.call(this, asker), label: '', list: null };
    });

    const { problem } = await rollout('crossed names, two labels', 1).run();
    expect(problem).toMatch(/never share a cluster/);
  });

  test('a merge is not reported', async () => {
    vi.spyOn(RolloutLaws.prototype, 'reported').mockReturnValue();

    expect((await rollout('1 to 3', 1).run()).problem).toMatch(/lost without a report/);
  });

  test('a member recovers although its list names others', async () => {
    vi.spyOn(PeerList.prototype, 'beforeStart').mockResolvedValue({ kind: 'recover' });

    expect((await rollout('3 to 2', 1).run()).problem).toMatch(/changes its epoch/);
  });
});
