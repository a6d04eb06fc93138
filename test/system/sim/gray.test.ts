/**
 * Gray faults: a leader that runs and is connected to all members, but cannot do its work. A member
 * that can takes over; if none can do better, leadership stays.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  FAILED_TRANSFER_PAUSE_MS,
  TRANSFER_PAUSE_MS,
} from '../../../src/io/daemon/node/cluster/fitness.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import type { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { GRAY_ACTIONS } from '../../support/simulator/schedule.ts';
import { sampled, thorough } from '../../support/thorough.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';
import { runCluster } from './runs.ts';
import { testSeeds } from './seeds.ts';

const ROUTE = route({ by: ['alertname'], wait: '0s', interval: '5s', repeat: '1h' });
/** Both are notified of everything, one of them a little later, so that tries come in any order. */
const TWO_RECEIVERS = config({
  route: route({
    routes: [
      route({ to: 'team', wait: '0s', interval: '5s', continue: true }),
      route({ to: 'other', wait: '1s', interval: '5s' }),
    ],
  }),
  receivers: [receiver('team'), receiver('other')],
});
const PUSH_EVERY_MS = thorough(250, 2_000);
/** For how long it is watched, after the last push, what becomes of everything. */
const AFTER_MS = thorough(30_000, 15_000);

interface Story {
  readonly cluster: SimulatedCluster;
  readonly leader: Host;
  readonly others: readonly [Host, Host];
  /** When leaders gave their place to others, in milliseconds of the world, and why. */
  readonly transfers: { readonly atMs: number; readonly from: string; readonly reason: string }[];
  readonly warnings: string[];
}

async function story(seed = 1, watched = config({ route: ROUTE })): Promise<Story> {
  const transfers: Story['transfers'] = [];
  const warnings: string[] = [];
  const { cluster, hosts } = await threeMembers(
    {
      seed,
      config: watched,
      receivers: { answer: { status: 200, afterMs: 5 } },
    },
    {
      transferring: (host, reason) => {
        transfers.push({ atMs: cluster.time.nowMs, from: host.name, reason });
      },
      logged: (_, level, message) => {
        if (level === 'warn') warnings.push(message);
      },
    },
  );
  const [leader, ...others] = hosts;
  return { cluster, leader, others, transfers, warnings };
}

function leaderOf(cluster: SimulatedCluster): Host | undefined {
  return cluster.living().find(({ process }) => process?.node.isServing());
}

/** Pushes an alert again and again, through `host`; answers how long each took to be notified. */
async function notify(
  cluster: SimulatedCluster,
  host: Host,
  forMs: number,
  everyMs = PUSH_EVERY_MS,
): Promise<number[]> {
  const { receivers, time } = cluster;
  const pushedAtMs = new Map<string, number>();
  const until = time.nowMs + forMs;
  while (time.nowMs < until) {
    const name = `A${pushedAtMs.size}-${Math.round(time.nowMs)}`;
    pushedAtMs.set(name, time.nowMs);
    void host.process?.node.propose([alert(name)]);
    await time.run(everyMs);
  }
  await time.run(AFTER_MS);
  return [...pushedAtMs].map(([name, atMs]) => {
    const notification = receivers.notifications.find(
      ({ accepted, firing }) => accepted && firing.includes(name),
    );
    return notification === undefined ? Infinity : notification.atMs - atMs;
  });
}

const share = (delays: readonly number[], of: number): number =>
  delays.toSorted((a, b) => a - b)[Math.ceil(of * delays.length) - 1] ?? NaN;

beforeAll(() => freezeStates(thorough(true, false)));
afterAll(() => freezeStates(true));

describe('the outgoing connections of the leader fail', () => {
  test.for(sampled(['lost', 'refused'] as const, 2))(
    'when connections are %s, notifications flow again within 12 seconds, from another member',
    async (way) => {
      const { cluster, transfers, leader, others } = await story();
      leader.way = way;

      const delays = await notify(cluster, others[0], 20_000);

      expect(Math.max(...delays)).toBeLessThan(12_000);
      expect(transfers).toEqual([
        { atMs: expect.any(Number) as number, from: leader.name, reason: 'receivers' },
      ]);
      expect(leaderOf(cluster)?.name).not.toBe(leader.name);
    },
  );

  test('a successor is chosen that can reach them, not the first that is there', async () => {
    const { cluster, transfers, leader, others } = await story();
    leader.way = 'lost';
    others[0].way = 'refused';

    const delays = await notify(cluster, others[0], 20_000);

    expect(leaderOf(cluster)?.name).toBe(others[1].name);
    expect(Math.max(...delays)).toBeLessThan(12_000);
    expect(transfers).toHaveLength(1);
  });

  test('for all members, and leadership stays: the receiver is down', async () => {
    const { cluster, transfers, leader } = await story();
    for (const host of cluster.hosts.values()) host.way = 'refused';

    await notify(cluster, leader, thorough(120_000, 60_000), thorough(5_000, 30_000));

    expect(transfers).toEqual([]);
    expect(leaderOf(cluster)?.name).toBe(leader.name);
  });

  test('of two receivers for everybody, and members try them less and less often', async () => {
    const { cluster, leader } = await story(1, TWO_RECEIVERS);
    for (const host of cluster.hosts.values()) host.way = 'refused';

    await notify(cluster, leader, 120_000, thorough(5_000, 120_000));

    const rounds = cluster.receivers.probes / (2 * cluster.hosts.size);
    // Pauses of 1, 2, 4, 8 and then always 15 seconds, twice: the second receiver fails a moment later.
    expect(rounds).toBeGreaterThan(4);
    expect(rounds).toBeLessThanOrEqual(2 * 4 + (120_000 + AFTER_MS) / 15_000);
  });

  test('for a moment, while a receiver starts again: one look is not enough', async () => {
    const { cluster, transfers, leader } = await story();
    const { time } = cluster;
    leader.way = 'refused';
    void leader.process?.node.propose([alert('A')]);
    await time.run(700);
    leader.way = 'open';

    await notify(cluster, leader, 20_000);

    expect(transfers).toEqual([]);
  });
});

describe('the disk of the leader is slow', () => {
  test.for(thorough([500, 1_500], [1_500]))(
    'syncs take %i ms, and 99 of 100 notifications are there within 2.5 seconds',
    async (syncMs) => {
      const { cluster, transfers, leader, others } = await story();
      leader.trouble = { takesMs: ({ kind }) => (kind === 'sync' ? syncMs : 0) };

      const delays = await notify(cluster, others[0], 60_000, 250);

      expect(share(delays, 0.99)).toBeLessThan(2_500);
      expect(transfers).toMatchObject([{ from: leader.name, reason: 'disk' }]);
    },
  );

  test('with a sync that hangs, leadership is transferred within seconds', async () => {
    const { cluster, transfers, leader, others } = await story();
    leader.trouble = { takesMs: ({ kind }) => (kind === 'sync' ? 1e8 : 0) };

    const delays = await notify(cluster, others[0], 20_000);

    expect(Math.max(...delays)).toBeLessThan(12_000);
    expect(transfers).toMatchObject([{ from: leader.name, reason: 'disk' }]);
  });

  test('that of a follower has no effect', async () => {
    const { cluster, transfers, leader, others } = await story();
    others[0].trouble = { takesMs: ({ kind }) => (kind === 'sync' ? 1_500 : 0) };

    const delays = await notify(cluster, leader, 30_000);

    expect(transfers).toEqual([]);
    expect(share(delays, 0.99)).toBeLessThan(1_000);
  });

  test('those of all members are: nobody is clearly fitter, and leadership stays where it is', async () => {
    const { cluster, transfers, leader } = await story();
    for (const host of cluster.hosts.values()) {
      host.trouble = { takesMs: ({ kind }) => (kind === 'sync' ? 500 : 0) };
    }

    await notify(cluster, leader, 60_000);

    expect(transfers).toEqual([]);
  });

  test('and that of its successor, too, as soon as it leads: once a minute is enough', async () => {
    const { cluster, transfers, leader, others } = await story();
    // Every leader gets the slow disk, which is the worst case for the rule of transfers.
    for (const host of cluster.hosts.values()) {
      host.trouble = {
        takesMs: ({ kind }) =>
          kind === 'sync' && host.process?.node.isServing() === true ? 600 : 0,
      };
    }

    await notify(cluster, others[0], thorough(300_000, 150_000), thorough(2_000, 5_000));

    expect(transfers.length).toBeGreaterThan(2);
    const pauses = transfers.slice(1).map(({ atMs }, i) => atMs - (transfers[i]?.atMs ?? 0));
    for (const pauseMs of pauses) expect(pauseMs).toBeGreaterThanOrEqual(TRANSFER_PAUSE_MS - 100);
    expect(leader.process?.failures).toEqual([]);
  });
});

test('a leader without file descriptors transfers leadership to a member that has some', async () => {
  const { cluster, transfers, leader } = await story();
  leader.descriptorsFree = 3;

  await cluster.time.run(3_000);

  expect(transfers).toMatchObject([{ from: leader.name, reason: 'descriptors' }]);
  expect(leaderOf(cluster)?.name).not.toBe(leader.name);
});

test('a leader whose event loop is repeatedly late transfers leadership to one without delays', async () => {
  const { cluster, leader, transfers } = await story();
  const { time } = cluster;
  // Half a second, of which it works for 50 ms: its heartbeats still come in time.
  const stutter = (): void => {
    leader.clock.freeze(450);
    time.after(500, stutter);
  };
  stutter();

  await time.run(10_000);

  expect(transfers).toMatchObject([{ from: leader.name, reason: 'event loop' }]);
  expect(leaderOf(cluster)?.name).not.toBe(leader.name);
});

test('a leader that is briefly stopped keeps leadership', async () => {
  const { cluster, leader, transfers } = await story();
  leader.clock.freeze(600);

  await cluster.time.run(10_000);

  expect(transfers).toEqual([]);
  expect(leaderOf(cluster)?.name).toBe(leader.name);
});

test('a successor that cannot be reached is tried again, and not in a tight loop', async () => {
  const { cluster, transfers, leader, others, warnings } = await story();
  // Only messages that would make a successor campaign are lost.
  const { network } = cluster;
  leader.descriptorsFree = 3;
  network.dropIf = (frame) => Buffer.from(frame).includes('timeoutNow');

  await notify(cluster, leader, 60_000, thorough(2_000, 10_000));
  const tries = transfers.length;
  expect(tries).toBeGreaterThan(1);
  expect(tries).toBeLessThanOrEqual((60_000 + AFTER_MS) / FAILED_TRANSFER_PAUSE_MS);
  expect(warnings.filter((line) => line.includes('leadership transfer failed'))).toHaveLength(
    tries,
  );
  expect(leaderOf(cluster)?.name).toBe(leader.name);

  network.dropIf = null;
  await cluster.time.run(20_000);
  expect(others.map(({ name }) => name)).toContain(leaderOf(cluster)?.name);
});

test('members show the fitness of all, and no more of one that has gone', async () => {
  const { cluster, leader, others } = await story();
  const { time } = cluster;
  const shown = (): readonly (readonly [name: string, isShown: boolean])[] =>
    (leader.process?.node.status().members ?? []).map(({ fitness, name }) => [
      name,
      fitness !== null,
    ]);
  await time.run(6_000);
  expect(shown()).toEqual([
    ['n1', true],
    ['n2', true],
    ['n3', true],
  ]);
  cluster.kill(others[1]);
  await time.run(30_000);
  expect(shown().filter(([, isShown]) => !isShown)).toEqual([[others[1].name, false]]);
});

describe('runs in which members are unfit again and again, and nothing else is wrong', () => {
  beforeAll(() => freezeStates(false));

  const seeds = [16, 25, ...thorough([10, 34], [])];
  const conditions = ['descriptors', 'disk', 'receivers'].map(
    (why) => `leader found unfit: ${why}`,
  );

  testSeeds('keep the law', { seeds, conditions }, async (seed) => {
    const run = await runCluster({
      seed,
      faultyMs: thorough(240_000, 120_000),
      kinds: GRAY_ACTIONS,
      clientPauseMsMax: thorough(1_500, 10_000),
    });
    if (run.problem !== null) {
      expect.fail(`${run.problem}\n${run.trace.slice(-60).join('\n')}`);
    }
    return run.coverage;
  });
});
