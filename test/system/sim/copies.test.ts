/** Three members that each get every alert, as from Prometheus: what reaches the log, and what an answer means. */

import { expect, test } from 'vitest';
import type { PushedAlert } from '../../../src/commands/input/alerts.ts';
import { fingerprint } from '../../../src/commands/labels.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { Host } from '../../support/simulator/host.ts';
import { threeMembers } from './cluster-by-hand.ts';
import { CONFIG } from './runs.ts';

const LABELS = ['alertname', 'A'];

async function started() {
  const kinds = new Map<number, readonly string[]>();
  const { cluster, hosts } = await threeMembers(
    { seed: 1, config: CONFIG, founder: NEWEST_BUILD },
    {
      applied: (_, { batch, index }) =>
        void kinds.set(
          index,
          batch.commands.map(({ kind }) => kind),
        ),
    },
  );
  const nodeOf = ({ process }: Host) => {
    if (process === null || process === undefined) throw new Error('it does not run');
    return process.node;
  };
  const now = nodeOf(hosts[0]).time().at;
  const firing = {
    labels: LABELS,
    annotations: [],
    generatorUrl: '',
    startsAt: now - 9_000,
    endsAt: now + 240_000,
  };
  const send = (host: Host, changes: Partial<PushedAlert> = {}) =>
    nodeOf(host).propose([{ kind: 'alerts', source: 'p', alerts: [{ ...firing, ...changes }] }]);
  return {
    cluster,
    hosts,
    now,
    nodeOf,
    send,
    toAll: async (changes: Partial<PushedAlert> = {}) => {
      const answers = await cluster.time.until(
        Promise.all(hosts.map((host) => send(host, changes))),
      );
      expect(answers.map(({ ok }) => ok)).toEqual([true, true, true]);
    },
    logged: () =>
      [...kinds.values()].flat().filter((kind) => kind === 'alerts' || kind === 'refresh'),
    rowAt: (host: Host) => get(nodeOf(host).view().state.alerts, fingerprint(LABELS)),
  };
}

test('the log has an alert once, a refresh once, and each change in full', async () => {
  const { cluster, hosts, logged, nodeOf, now, rowAt, send, toAll } = await started();
  await toAll();
  await cluster.time.run(200);
  const { lastIndex } = nodeOf(hosts[0]).status();
  for (const host of hosts)
    expect(await cluster.time.until(send(host))).toMatchObject({ ok: true });
  expect(nodeOf(hosts[0]).status().lastIndex).toBe(lastIndex);
  expect(logged()).toEqual(['alerts']);

  await toAll({ endsAt: now + 300_000 });
  await toAll({ endsAt: now + 360_000, annotations: ['value', '2'] });
  await toAll({ endsAt: now });
  await cluster.time.run(3_000);
  await toAll({ endsAt: now });

  expect(logged()).toEqual(['alerts', 'refresh', 'alerts', 'alerts', 'refresh']);
  for (const host of hosts) {
    expect(rowAt(host)).toMatchObject({ resolved: true, endsAt: now });
    expect(rowAt(host)?.updatedAt).toBeGreaterThan(now + 3_000);
  }
});

test.each([
  ['resolved', (now: number) => ({ endsAt: now })],
  ['changed', () => ({ annotations: ['value', '2'] })],
])('a follower that has not seen that an alert was %s loses no push', async (_, change) => {
  const { cluster, hosts, now, rowAt, send, toAll } = await started();
  const [leader, follower] = hosts;
  // A copy of what the follower has, then a refresh of it.
  for (const endsAt of [now + 240_000, now + 300_000]) {
    await toAll();
    const stale = rowAt(follower);
    await cluster.time.until(send(leader, change(now)));
    expect(rowAt(follower)).toBe(stale);

    expect(await cluster.time.until(send(follower, { endsAt }))).toMatchObject({ ok: true });

    expect(rowAt(leader)).toMatchObject({ resolved: false, annotations: [], endsAt });
  }
});

test('a refresh does not undo the end that its member got after it', async () => {
  const { cluster, hosts, now, rowAt, send, toAll } = await started();
  await toAll();
  for (const host of hosts) {
    await toAll();
    await cluster.time.until(
      Promise.all([send(host, { endsAt: now + 300_000 }), send(host, { endsAt: now })]),
    );
    expect(rowAt(host)?.resolved).toBe(true);
  }
});

test.each([0, 1])('member %i does not acknowledge a copy without a majority', async (place) => {
  const { cluster, hosts, send, toAll } = await started();
  await toAll();
  const alone = hosts[place] as Host;
  for (const host of hosts) if (host !== alone) cluster.kill(host);

  expect(await cluster.time.until(send(alone))).toMatchObject({ ok: false });
});

test('once followers know that they get copies, a push to all members takes one entry', async () => {
  const { hosts, nodeOf, now, toAll } = await started();
  for (let round = 0; round < 3; round++) await toAll({ endsAt: now + 240_000 + round });
  const before = nodeOf(hosts[0]).status().lastIndex;

  await toAll({ labels: ['alertname', 'B'] });
  // This extension is too long to be answered from memory.
  await toAll({ endsAt: now + 600_000 });

  expect(nodeOf(hosts[0]).status().lastIndex).toBe(before + 2);
});

test('a follower that waits in vain for a copy proposes its pushes in order, and stops waiting', async () => {
  const { cluster, hosts, now, rowAt, send, toAll } = await started();
  const [leader, follower] = hosts;
  for (let round = 0; round < 3; round++) await toAll({ endsAt: now + 240_000 + round });
  const timed = async (...pushes: Partial<PushedAlert>[]) => {
    const startedAt = cluster.time.nowMs;
    const answers = await cluster.time.until(
      Promise.all(pushes.map((each) => send(follower, each))),
    );
    expect(answers.every(({ ok }) => ok)).toBe(true);
    return cluster.time.nowMs - startedAt;
  };

  const waitedMs = await timed({ annotations: ['value', '2'] }, { endsAt: 0 }, { endsAt: now });

  expect(rowAt(leader)).toMatchObject({ resolved: true, endsAt: now });
  expect(waitedMs).toBeGreaterThanOrEqual(100);
  expect(waitedMs).toBeLessThan(200);
  expect(await timed({ labels: ['alertname', 'B'] })).toBeLessThan(100);
});

test('a follower that waits for copies does not take an earlier push for a later one', async () => {
  const { cluster, hosts, now, rowAt, send, toAll } = await started();
  const [leader, follower] = hosts;
  for (let round = 0; round < 3; round++) await toAll({ endsAt: now + 240_000 + round });
  await cluster.time.until(send(leader, { endsAt: now }));
  expect(rowAt(follower)?.resolved).toBe(false);

  expect(await cluster.time.until(send(follower))).toMatchObject({ ok: true });

  expect(rowAt(leader)?.resolved).toBe(false);
});

test('a follower does not delay a resolution, which could then undo a later firing', async () => {
  const { cluster, hosts, now, rowAt, send, toAll } = await started();
  const [leader, follower] = hosts;
  for (let round = 0; round < 3; round++) await toAll({ endsAt: now + 240_000 + round });

  const resolving = send(follower, { endsAt: now });
  await cluster.time.run(60);
  await cluster.time.until(Promise.all([resolving, send(leader, { startsAt: now + 60 })]));

  expect(rowAt(leader)?.resolved).toBe(false);
});
