/** Clusters below the lowest live reducer version are upgraded one by one. A member that exits fails the test. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { REDUCERS_MAX, REDUCERS_MIN } from '../../../src/projections/fold/state/reducers.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { config, route } from '../../support/scenario-config.ts';
import {
  FINALIZE_AFTER_MS,
  NEWEST_BUILD,
  OLD_BUILD,
  PREVIOUS_BUILD,
} from '../../support/simulator/builds.ts';
import type { Host } from '../../support/simulator/host.ts';
import { nodeOf } from '../../support/simulator/turnover.ts';
import { thorough } from '../../support/thorough.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

/** A release that also lacks some frames of this release. */
const OLDEST_BUILD = OLD_BUILD - 1;
const RESTART_MS = 3_000;
/** The longest election timeout, twice, because the first round may split the vote. */
const ELECTION_MS = 4_000;
const PUSH_EVERY_MS = 500;
const CONFIG = config({ route: route({ wait: '0s' }) });

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

/** Three members of `founder`, the leader first. A client pushes a new alert to a ready member twice a second. */
async function running(founder: number, seed = 1) {
  const receivers = { answer: () => ({ status: 200, afterMs: 1 }) };
  const log: string[] = [];
  const { cluster, hosts } = await threeMembers(
    { seed, founder, config: CONFIG, receivers },
    { logged: (_host, _level, message) => void log.push(message) },
  );
  const { time } = cluster;
  const accepted: string[] = [];
  let isPushing = true;
  const push = (count: number): void => {
    const ready = cluster.living().filter((host) => nodeOf(host).ready());
    const pushed = ready[count % ready.length]?.process?.node.propose([alert(`A${count}`)]);
    void pushed?.then(({ ok }) => ok && accepted.push(`A${count}`));
    if (isPushing) time.after(PUSH_EVERY_MS, () => push(count + 1));
  };
  push(0);
  await time.run(1_000);

  const restart = async (host: Host, build = host.build, isOrderly = false): Promise<void> => {
    if (isOrderly) await time.until(nodeOf(host).stop());
    cluster.kill(host);
    if (build !== host.build) cluster.install(host, build);
    await time.run(RESTART_MS);
    await time.until(cluster.boot(host));
  };
  /** Checks that each accepted alert was paged, and only once unless the copy is marked. */
  const expectPagedOnce = async (): Promise<void> => {
    isPushing = false;
    await time.run(3_000);
    const pages = cluster.receivers.notifications;
    const paged = new Set(pages.flatMap(({ firing }) => firing));
    const unmarked = pages.flatMap(({ firing, uncertain }) => (uncertain ? [] : firing));
    expect(accepted.filter((name) => !paged.has(name))).toEqual([]);
    expect(unmarked.length).toBe(new Set(unmarked).size);
  };
  /** Returns the longest simulated time without a page, until now. */
  const longestPauseMs = (): number => {
    const times = [...cluster.receivers.notifications.map(({ atMs }) => atMs), time.nowMs];
    return Math.max(...times.slice(1).map((atMs, i) => atMs - times[i]));
  };
  const versions = () => hosts.map((host) => nodeOf(host).view().state.reducers.version);
  return { cluster, hosts, log, time, restart, expectPagedOnce, longestPauseMs, versions };
}

const ORDERS = [
  [0, 1, 2],
  [1, 0, 2],
  [1, 2, 0],
];
const ROLLOUTS = [OLD_BUILD, OLDEST_BUILD].flatMap((founder) =>
  ORDERS.flatMap((order) => [true, false].map((isOrderly) => ({ founder, order, isOrderly }))),
);

test.for(ROLLOUTS.filter((_, i) => thorough(true, i % 3 === 0)))(
  'paging pauses for at most a restart and an election: %j',
  async ({ founder, order, isOrderly }) => {
    const run = await running(founder);
    const [first, second, last] = order.map((i) => run.hosts[i]);

    await run.restart(first, NEWEST_BUILD, isOrderly);
    await run.time.run(5_000);
    expect(run.versions()).toEqual([founder, founder, founder]);
    const waiting = `${first.name} waits for the upgrade of ${[second.name, last.name].sort().join(', ')}`;
    expect(nodeOf(first).troubles()).toMatchObject([{ problem: expect.stringContaining(waiting) }]);
    expect(nodeOf(first).unreadiness()).toContain(waiting);
    expect(nodeOf(first).status().upgrade.canGoBack).toBe(false);

    await run.restart(second, NEWEST_BUILD, isOrderly);
    await run.time.run(6_000);
    expect([first, second].map((host) => nodeOf(host).unreadiness())).toEqual([null, null]);
    expect(run.versions()).toEqual(
      run.hosts.map((host) => (host === last ? founder : REDUCERS_MIN)),
    );
    expect(run.log).toContainEqual(expect.stringMatching(`^members ignored.*"${last.name}"`));
    const events = auditEvents(nodeOf(first).view().state, { before: Infinity, limit: 1 });
    expect(events).toMatchObject([{ detail: `reducer version ${founder} to ${REDUCERS_MIN}` }]);

    await run.restart(last, NEWEST_BUILD, isOrderly);
    await run.time.run(FINALIZE_AFTER_MS + 2_000);
    expect(run.versions()).toEqual([REDUCERS_MAX, REDUCERS_MAX, REDUCERS_MAX]);
    expect(run.longestPauseMs()).toBeLessThan(RESTART_MS + ELECTION_MS);
    await run.expectPagedOnce();
  },
);

describe('a member crashes while the upgraded members take over', () => {
  // The crash comes after this many of the simulator's tasks, counted from the election of an upgraded member.
  const MOMENTS = thorough(
    Array.from({ length: 30 }, (_, i) => 2 * i),
    [4, 16],
  );
  const CASES = MOMENTS.flatMap((tasks) => [true, false].map((isLeader) => ({ tasks, isLeader })));

  test.for(CASES)('no member exits, and no page is lost: %j', async ({ tasks, isLeader }) => {
    const run = await running(OLD_BUILD, 1 + tasks);
    const [old, ...upgraded] = run.hosts;
    for (const host of upgraded) await run.restart(host, NEWEST_BUILD);
    const leads = (host: Host): boolean => nodeOf(host).raftStatus().role === 'leader';
    let left = tasks;
    const hasCome = await run.time.runWhile(
      run.time.nowMs + 20_000,
      () => upgraded.some(leads) && left-- === 0,
    );
    expect(hasCome).toBe(true);

    await run.restart(upgraded.find((host) => leads(host) === isLeader)!);
    await run.time.run(8_000);

    expect(run.versions()).toEqual([OLD_BUILD, REDUCERS_MIN, REDUCERS_MIN]);
    await run.restart(old, NEWEST_BUILD);
    await run.expectPagedOnce();
  });
});

test('the first upgraded member takes no input, but its vote lets the old members page when one of them dies', async () => {
  const run = await running(OLD_BUILD);
  const [leader, upgraded, dying] = run.hosts;
  await run.restart(upgraded, NEWEST_BUILD);
  await run.time.run(3_000);

  run.cluster.kill(dying);
  const answer = await run.time.until(nodeOf(upgraded).propose([alert('Refused')]));

  expect(answer).toMatchObject({ ok: false, code: 'not-leader' });
  expect(await run.time.until(nodeOf(upgraded).linearizableRead())).toMatchObject({ ok: false });
  expect(nodeOf(leader).isServing()).toBe(true);
  expect(run.longestPauseMs()).toBeLessThan(RESTART_MS);
  await run.expectPagedOnce();
});

test('an upgraded member can go back until a leader has raised the version', async () => {
  const run = await running(OLD_BUILD);
  const [, member] = run.hosts;
  await run.restart(member, NEWEST_BUILD);
  await run.time.run(3 * FINALIZE_AFTER_MS);

  await run.restart(member, OLD_BUILD);
  await run.time.run(3_000);

  expect(nodeOf(member).unreadiness()).toBeNull();
  await run.expectPagedOnce();
});

test('among members of the previous release that have not finalized, the first upgraded member raises the version', async () => {
  const run = await running(OLD_BUILD);
  for (const host of run.hosts) {
    await run.restart(host, PREVIOUS_BUILD);
    await run.time.run(3_000);
  }
  const follower = run.hosts.find((host) => !nodeOf(host).isServing())!;
  expect(run.versions()).toEqual([OLD_BUILD, OLD_BUILD, OLD_BUILD]);

  await run.restart(follower, NEWEST_BUILD);
  await run.time.run(5_000);

  expect(run.versions()).toEqual([REDUCERS_MIN, REDUCERS_MIN, REDUCERS_MIN]);
  expect(run.hosts.map((host) => nodeOf(host).unreadiness())).toEqual([null, null, null]);
  await run.expectPagedOnce();
});

test('a node without data joins a cluster of the previous release, although its state begins below the floor', async () => {
  const run = await running(PREVIOUS_BUILD);
  const [leader] = run.hosts;
  const added = run.cluster.addHost('n4');
  run.cluster.install(added, NEWEST_BUILD);

  await run.time.until(run.cluster.admit(added, leader));
  await run.time.until(run.cluster.boot(added));
  await run.time.run(5_000);

  expect(nodeOf(added).unreadiness()).toBeNull();
  expect(nodeOf(leader).isServing()).toBe(true);
});
