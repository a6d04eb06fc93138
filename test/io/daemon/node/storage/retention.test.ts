/**
 * The limits of the history with a real log and a snapshot store: what is dropped, what is kept,
 * and when.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import type { SnapshotStore } from '../../../../../src/io/base/ports/snapshots.ts';
import {
  Housekeeping,
  type Applied,
} from '../../../../../src/io/daemon/node/storage/housekeeping.ts';
import {
  Retention,
  segmentBytesMaxFor,
} from '../../../../../src/io/daemon/node/storage/retention.ts';
import { nodeDigest } from '../../../../../src/io/storage/disk/digest.ts';
import type { Log } from '../../../../../src/log/log.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { EMPTY_CONFIG } from '../../../../../src/raft/confchange.ts';
import { entries, open } from '../../../../log/world.ts';
import { collectGarbage } from '../../../../support/garbage.ts';
import { define } from '../../../../support/scenario-definitions.ts';
import { SimulatedCluster } from '../../../../support/simulator/cluster.ts';
import { type Witness } from '../../../../support/simulator/host.ts';
import { SimulatedDatabase } from '../../../../support/simulator/simulated-database.ts';
import { createSimulatedDisk } from '../../../../support/simulator/simulated-disk.ts';
import { VirtualClock } from '../../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../../support/simulator/virtual-time.ts';
import { thorough } from '../../../../support/thorough.ts';
import { alert, witness } from '../../../../system/sim/cluster-by-hand.ts';
import { CONFIG } from '../../../../system/sim/runs.ts';
import { openSimulated, transfer } from '../../../storage/snapshots/machines.ts';
import { busyScenario, metaOf } from '../../../storage/snapshots/store.ts';

const SILENT = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};
const HOUR = 3_600_000;
/** A limit so small that the log is cut after a few hundred entries. */
const SMALL_HISTORY = { segmentBytesMax: 4_096, retentionBytes: 80_000 };

/** A log of so many entries in small segments. */
async function logOf(count: number): Promise<Log> {
  const log = await open(createSimulatedDisk());
  for (const each of entries(1, count)) await log.append({ entries: [each] });
  return log;
}

/** Snapshots of a small state, with the log's time of each. */
async function snapshotsAt(times: Readonly<Record<number, number>>): Promise<SnapshotStore> {
  const snapshots = await openSimulated(new SimulatedDatabase());
  const scenario = busyScenario();
  for (const [index, at] of Object.entries(times)) {
    await snapshots.save(scenario.state, { ...metaOf(scenario), index: Number(index), at });
  }
  return snapshots;
}

interface Kept {
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly newest?: number;
  readonly bytes?: number;
  readonly ms?: number;
  readonly now?: number;
}

/** Enforces the limits once; returns the indexes up to which the log was cut. */
async function enforce(kept: Kept): Promise<number[]> {
  const cuts: number[] = [];
  await retentionOf(kept, cuts).enforce();
  return cuts;
}

/** Without `newest`, the newest snapshot is at the end of the log. */
function retentionOf({ log, snapshots, newest, now = 0, ...limits }: Kept, cuts: number[] = []) {
  const time = new VirtualTime();
  return new Retention(
    {
      snapshotEntries: 2,
      retentionBytes: limits.bytes ?? 1e12,
      retentionMs: limits.ms ?? 1e12,
    },
    {
      clock: new VirtualClock({ epochMs: now }, { time }),
      logger: SILENT,
      log,
      snapshots,
      newest: () => newest ?? log.lastIndex,
      takeSnapshot: () => Promise.resolve(false),
      onPrune: (index) => cuts.push(index),
    },
  );
}

async function indexesOf(snapshots: SnapshotStore): Promise<readonly number[]> {
  return (await snapshots.list()).good.map(({ index }) => index);
}

beforeAll(() => freezeStates(thorough(true, false)));
afterAll(() => freezeStates(true));

describe('a snapshot that came from the leader and is not installed yet', () => {
  async function withReceived() {
    const own = await snapshotsAt({ 10: 0, 40: HOUR });
    const leader = await snapshotsAt({ 500: 9 * HOUR });
    await transfer(leader, 500, own);
    return own;
  }

  test('does not allow the log to begin at it, whatever the limit of bytes', async () => {
    const snapshots = await withReceived();
    const log = await logOf(60);
    const cuts = await enforce({ log, snapshots, newest: 40, bytes: 1 });
    expect(cuts.length).toBeGreaterThan(0);
    expect(Math.max(...cuts)).toBe(40);
    expect(await indexesOf(snapshots)).toEqual([40, 500]);
    expect(log.firstIndex).toBeLessThanOrEqual(41);
  });

  test('does not allow it either when all local snapshots are too old', async () => {
    const snapshots = await withReceived();
    const log = await logOf(60);
    await enforce({ log, snapshots, newest: 40, now: 90 * HOUR, ms: HOUR });
    expect(await indexesOf(snapshots)).toEqual([40, 500]);
    expect(log.firstIndex).toBeLessThanOrEqual(41);
  });
});

test('leaves room for the copy of the snapshots that a compaction writes', async () => {
  const snapshots = await snapshotsAt({ 80: 0 });
  const log = await logOf(80);
  const stored = await snapshots.bytes();
  const limit = ((bytesOf(log) + stored) * 8) / 7 + 1;
  expect(bytesOf(log) + 2 * stored).toBeGreaterThan(limit);
  await enforce({ log, snapshots, newest: 80, bytes: limit });
  expect(bytesOf(log) + 2 * stored).toBeLessThanOrEqual(limit);
});

describe('at the size limit, with many snapshots,', () => {
  /** Counts the bytes that compactions rewrite. Each compaction of the store begins with the same range of keys. */
  class CountingDatabase extends SimulatedDatabase {
    rewrittenBytes = 0;

    override async compact(from: string): Promise<void> {
      await super.compact(from);
      if (from === 'chunk/0') this.rewrittenBytes += await this.bytes();
    }
  }

  /** Adds 10 entries and a snapshot with a page of its own. Returns the bytes of the snapshot. */
  async function grow(log: Log, snapshots: SnapshotStore, pageBytes = 0): Promise<number> {
    for (const each of entries(log.lastIndex + 1, log.lastIndex + 10))
      await log.append({ entries: [each] });
    const index = log.lastIndex;
    const state = {
      ...INITIAL_STATE,
      seen: { 0: { 0: { keys: [0], rows: [`${index}`.padEnd(pageBytes)] } } },
    };
    return (await snapshots.save(state, { ...meta, index })).bytesWritten;
  }

  /** Returns 50 snapshots and their log as a restarted node finds them, and the limit that they have just reached. */
  async function atLimit(pageBytes = 0) {
    const db = new CountingDatabase();
    const log = await logOf(0);
    const earlier = await openSimulated(db);
    for (let i = 0; i < 50; i++) await grow(log, earlier, pageBytes);
    const bytes = (bytesOf(log) + 2 * (await db.bytes())) / (7 / 8 - 1 / 16);
    return { db, log, snapshots: await openSimulated(db), bytes };
  }

  const meta = metaOf(busyScenario());

  test('compactions rewrite about as much as is saved, and the history neither exceeds the limit nor shrinks', async () => {
    const { db, ...node } = await atLimit();
    let savedBytes = 0;
    for (let round = 0; round < 100; round++) {
      savedBytes += await grow(node.log, node.snapshots);
      await enforce({ ...node, newest: node.log.lastIndex });
      expect(bytesOf(node.log) + 2 * (await db.bytes())).toBeLessThanOrEqual(node.bytes);
      expect((await indexesOf(node.snapshots)).length).toBeGreaterThan(30);
    }
    expect(db.rewrittenBytes).toBeGreaterThan(0);
    expect(db.rewrittenBytes).toBeLessThanOrEqual(2 * savedBytes);
  });

  test('the history stays long although the snapshots are much larger than the log', async () => {
    const { db, ...node } = await atLimit(50_000);
    const retention = retentionOf(node);
    let savedBytes = 0;
    for (let round = 0; round < 60; round++) {
      savedBytes += await grow(node.log, node.snapshots, 50_000);
      await retention.enforce();
      expect((await indexesOf(node.snapshots)).length).toBeGreaterThan(20);
    }
    expect(db.rewrittenBytes).toBeLessThan(25 * savedBytes);
  });

  test.for([0.9, 0.4])(
    'a limit of %d times the size keeps about that share of large snapshots',
    async (share) => {
      const { db, ...node } = await atLimit(50_000);
      await enforce({ ...node, bytes: share * node.bytes });
      expect(bytesOf(node.log) + 2 * (await db.bytes())).toBeLessThanOrEqual(share * node.bytes);
      expect((await indexesOf(node.snapshots)).length).toBeGreaterThan(0.7 * share * 50);
    },
  );

  test('a much lower limit frees the space of the dropped snapshots at once', async () => {
    const { db, ...node } = await atLimit();
    await enforce({ ...node, newest: node.log.lastIndex, bytes: node.bytes / 2 });
    expect(bytesOf(node.log) + 2 * (await db.bytes())).toBeLessThanOrEqual(node.bytes / 2);
    expect((await indexesOf(node.snapshots)).length).toBeGreaterThan(15);
  });
});

describe('a log of an earlier build with few snapshots', () => {
  test('is dropped segment by segment to free space, not up to its first snapshot at once', async () => {
    const snapshots = await snapshotsAt({ 180: 0, 190: 1, 200: 2 });
    const log = await logOf(200);
    const before = bytesOf(log);
    const limit = before / 2 + 2 * (await snapshots.bytes());
    const cuts = await enforce({ log, snapshots, newest: 200, bytes: limit });
    expect(await indexesOf(snapshots)).toEqual([180, 190, 200]);
    expect(cuts.length).toBeGreaterThan(10);
    expect(bytesOf(log) + (await snapshots.bytes())).toBeLessThanOrEqual(limit);
    // At most one segment more than necessary.
    expect(bytesOf(log)).toBeGreaterThan(before / 4);
    expect(log.firstIndex).toBeLessThan(180);
  });

  test('stays whole until its first snapshot is as old as the limit', async () => {
    const snapshots = await snapshotsAt({ 180: 10 * HOUR, 190: 11 * HOUR, 200: 12 * HOUR });
    const log = await logOf(200);
    const of = { log, snapshots, newest: 200, ms: 24 * HOUR };
    expect(await enforce({ ...of, now: 34 * HOUR - 1 })).toEqual([]);
    expect(log.firstIndex).toBe(1);
    expect(await enforce({ ...of, now: 34 * HOUR })).toEqual([180]);
    expect(log.firstIndex).toBeGreaterThan(100);
  });
});

describe('the limit of time', () => {
  test('keeps nothing longer than the limit and one interval between snapshots', async () => {
    const interval = 6 * HOUR;
    const times = Object.fromEntries(
      Array.from({ length: 20 }, (_, i) => [10 * i + 10, i * interval]),
    );
    const snapshots = await snapshotsAt(times);
    const log = await logOf(200);
    const ms = 24 * HOUR;
    for (let now = 0; now < 30 * interval; now += HOUR) {
      await enforce({ log, snapshots, newest: 200, ms, now });
      const { good } = await snapshots.list();
      const [oldest, next] = good;
      expect(now - (oldest?.at ?? 0)).toBeLessThan(
        // The newest snapshot is always kept.
        next === undefined ? Infinity : ms + interval,
      );
    }
    expect(await indexesOf(snapshots)).toEqual([200]);
  });
});

describe('a snapshot is due', () => {
  interface Due {
    readonly each: Omit<Applied, 'index'>;
    readonly count: number;
    /** The log time between two entries. */
    readonly stepMs?: number;
    readonly state?: State;
    readonly retentionBytes?: number;
    readonly snapshots?: SnapshotStore;
  }

  /** Indexes of the snapshots that are taken while so many equal entries are applied. */
  async function taken({
    each,
    count,
    stepMs = 0,
    state = INITIAL_STATE,
    retentionBytes = 1e12,
    snapshots,
  }: Due): Promise<readonly number[]> {
    const time = new VirtualTime();
    const clock = new VirtualClock({ epochMs: 0 }, { time });
    const log = await logOf(count);
    const store = snapshots ?? (await openSimulated(new SimulatedDatabase()));
    const all: number[] = [];
    let index = 0;
    const housekeeping = new Housekeeping(
      {
        snapshotEntries: 1_000_000,
        snapshotMs: 60_000,
        retentionMs: 1e12,
        retentionBytes,
      },
      {
        clock,
        logger: SILENT,
        log,
        snapshots: store,
        observer: {
          appended: () => undefined,
          applied: () => undefined,
          snapshotTaken: () => undefined,
        },
        view: () => ({ state, index, term: 1, at: 1 }),
        keptView: () => ({ state, index, term: 1, at: 1 }),
        configAt: () => ({ index: 0, confState: EMPTY_CONFIG }),
        onSnapshot: (at) => all.push(at),
        onPrune: () => undefined,
        onFailure: (error) => {
          throw error;
        },
      },
      { snapshotIndex: 0, at: 1 },
    );
    for (index = 1; index <= count; index++) {
      const batch = each.batch && { ...each.batch, at: each.batch.at + index * stepMs };
      housekeeping.applied({ ...each, index, batch });
      // Let the snapshot finish before the next entry.
      for (let turn = 0; turn < 200; turn++) await Promise.resolve();
    }
    housekeeping.halt();
    return all;
  }

  test('after five million readings within a minute of the log, and after each five million more', async () => {
    const ids = new Int32Array(1_000_000);
    const values = new Float64Array(1_000_000);
    const commands = [{ kind: 'observe', source: 'carbon', names: [], ids, values }] as const;
    const each = { bytes: 1, batch: { at: 2, commands } };
    expect(await taken({ each, count: 12 })).toEqual([5, 10]);
  });

  test.for([
    ['each minute with few windows', 999, 0, Array.from({ length: 20 }, (_, i) => i + 1)],
    ['every ten minutes with many windows', 1_000, 180_000, [10, 20]],
    [
      'with many windows also in the minute after two million readings',
      1_000,
      500_000,
      [5, 9, 10, 14, 18, 20],
    ],
  ] as const)('%s', async ([, windows, readingsPerMinute, expected]) => {
    const keys = Array.from({ length: windows }, (_, key) => key);
    const state = { ...INITIAL_STATE, tracks: { 0: { 0: { keys, rows: keys.map(() => []) } } } };
    const ids = new Int32Array(readingsPerMinute);
    const values = new Float64Array(readingsPerMinute);
    const commands = [{ kind: 'observe', source: 'carbon', names: [], ids, values }] as const;
    const each = { bytes: 1, batch: { at: 2, commands } };
    expect(await taken({ each, count: 20, stepMs: 60_000, state })).toEqual(expected);
  });

  test('after a thousand changes of definitions', async () => {
    const commands = Array.from({ length: 250 }, () => define());
    expect(await taken({ each: { bytes: 1, batch: { at: 2, commands } }, count: 9 })).toEqual([
      4, 8,
    ]);
  });

  test('after each eighth of the limit of bytes', async () => {
    const each = { bytes: 1_000, batch: { at: 2, commands: [] } };
    expect(await taken({ each, count: 9, retentionBytes: 24_000 })).toEqual([3, 6, 9]);
  });

  test('and thins others by its own time, not by that of a received one that is not installed', async () => {
    const snapshots = await openSimulated(new SimulatedDatabase());
    await transfer(await snapshotsAt({ 500: 90 * HOUR }), 500, snapshots);
    const each = { bytes: 1_000, batch: { at: 2, commands: [] } };
    await taken({ each, count: 9, retentionBytes: 24_000, snapshots });
    expect(await indexesOf(snapshots)).toEqual([3, 6, 9, 500]);
  });

  test('not for a few small entries within a minute', async () => {
    expect(await taken({ each: { bytes: 1, batch: { at: 2, commands: [] } }, count: 12 })).toEqual(
      [],
    );
  });
});

describe('readings that arrive as fast as the node accepts them', () => {
  test('never bring the disk over the limit', async () => {
    // given
    const retentionBytes = 16 * 1024 * 1024;
    const segmentBytesMax = segmentBytesMaxFor(retentionBytes);
    const cluster = new SimulatedCluster(
      { seed: 1, config: CONFIG, snapshotEntries: 20_000, retentionBytes, segmentBytesMax },
      { digest: nodeDigest, localTimeIn, witness: witness() },
    );
    const { time } = cluster;
    const host = cluster.addHost('n1', true);
    await time.until(cluster.boot(host));
    await time.run(1_000);
    const node = host.process?.node;
    if (node === undefined) throw new Error('it did not start');
    const names = Array.from({ length: 4_096 }, (_, i) => `servers.web-${i}.load`);
    const ids = Int32Array.from(names, (_, i) => i);
    const values = new Float64Array(names.length);
    const readings = { kind: 'observe', source: 'carbon', names: [], ids, values } as const;
    await time.until(node.propose([{ ...readings, names, ids: ids.map((id) => -1 - id) }]));
    // when
    host.trouble = { takesMs: ({ kind }) => (kind === 'read' ? 0 : 20) };
    let taken = 0;
    let lost = 0;
    let most = 0;
    for (let turn = 0; taken < 2_000_000; turn++) {
      const isTaken = (): boolean => node.offer(readings, ({ count }) => (lost += count));
      while (isTaken()) taken += ids.length;
      await time.run(10);
      const logBytes = host.disk.usedBytes();
      const snapshotBytes = await host.snapshots.bytes();
      most = Math.max(most, logBytes + snapshotBytes);
    }
    // then
    expect(lost).toBeGreaterThan(0);
    expect(most).toBeGreaterThan(retentionBytes / 2);
    expect(most).toBeLessThanOrEqual(retentionBytes);
  });
});

describe('a member that lags behind', () => {
  test.each([
    ['keeps its log through a rolling reboot', 30_000, true],
    ['gets a snapshot after a longer absence', 1_000, false],
  ])('%s', async (_, catchUpMs, keepsLog) => {
    // given
    const cluster = new SimulatedCluster(
      { seed: 1, config: CONFIG, snapshotEntries: 10, segmentBytesMax: 16_384, catchUpMs },
      { digest: nodeDigest, localTimeIn, witness: witness() },
    );
    const { time } = cluster;
    const hosts = ['n1', 'n2', 'n3'].map((name, i) => cluster.addHost(name, i === 0));
    for (const host of hosts) {
      if (host !== hosts[0]) await time.until(cluster.admit(host, hosts[0]));
      await time.until(cluster.boot(host));
      await time.run(3_000);
    }
    for (const host of hosts) {
      const { firstIndex } = host.process.log;
      // when
      cluster.kill(host);
      await time.run(4_000);
      const { node } = hosts.find(({ process }) => process?.node.isServing()).process;
      for (let i = 0; i < 40; i++) {
        void node.propose([alert(`${host.name}-${i}`)]);
        await time.run(100);
      }
      const { index } = node.view();
      await time.until(cluster.boot(host));
      await time.run(4_000);
      // then
      expect(host.process.node.view().index).toBeGreaterThanOrEqual(index);
      expect(host.process.log.firstIndex === firstIndex).toBe(keepsLog);
    }
  });

  test('gets a snapshot when the leader drops the entries that it was reading for the member', async () => {
    const reads: { readonly by: string; readonly from: number }[] = [];
    const sent: string[] = [];
    const effect: Witness['effect'] = ({ name }, it) => {
      if (it.type === 'readEntries') reads.push({ by: name, from: it.from });
      if (it.type === 'sendSnapshot') sent.push(it.to);
    };
    const cluster = new SimulatedCluster(
      { seed: 1, config: CONFIG, snapshotEntries: 60, ...SMALL_HISTORY },
      { digest: nodeDigest, localTimeIn, witness: witness({ effect }) },
    );
    const { network, time } = cluster;
    const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((name, i) => cluster.addHost(name, i === 0));
    if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error('no hosts');
    await time.until(cluster.boot(n1));
    await time.run(1_000);
    for (const joiner of [n2, n3]) {
      await time.until(cluster.admit(joiner, n1));
      await time.until(cluster.boot(joiner));
      await time.run(3_000);
    }
    let pushed = 0;
    const push = async (count: number): Promise<void> => {
      for (let i = 0; i < count; i++) {
        const leader = [n1, n2].find(({ process }) => process?.node.isServing());
        void leader?.process?.node.propose([alert(`A${pushed++}`)]);
        await time.run(20);
      }
    };
    const index = (host = n1): number => host.process?.node.view().index ?? 0;
    while (index() % 60 !== 2) await push(1);
    await time.run(1_000);

    // The third member lags by less than a snapshot, and the others clear their caches.
    network.partition(['n3'], ['n1', 'n2']);
    await push(45);
    const lastOfN3 = n3.process?.log.lastIndex ?? 0;
    for (const host of [n1, n2]) cluster.kill(host);
    for (const host of [n1, n2]) await time.until(cluster.boot(host));
    // Segments are compressed soon after a start; this must end before the disk gets slow.
    await time.run(10_000);
    const leader = [n1, n2].find(({ process }) => process?.node.isServing());
    if (leader === undefined) throw new Error('nobody leads');
    expect(leader.process?.log.firstIndex).toBeLessThanOrEqual(lastOfN3);
    expect(index(leader) - lastOfN3).toBeGreaterThan(40);
    reads.length = 0;
    leader.trouble = { takesMs: ({ kind }) => (kind === 'read' ? 20_000 : 0) };
    network.heal();
    await time.run(500);
    expect(reads).toContainEqual({ by: leader.name, from: lastOfN3 + 1 });

    const states: WeakRef<object>[] = [];
    n3.process?.node.onApplied(({ state }) => states.push(new WeakRef(state)));
    await push(300);
    expect(leader.process?.log.firstIndex).toBeGreaterThan(lastOfN3 + 1);
    await time.run(20_000);
    leader.trouble = {};
    await time.run(30_000);
    expect(sent).toContain('n3');
    expect(index(n3)).toBe(index(leader));

    // The state of the snapshot does not stay in memory next to the later ones.
    await push(5);
    expect(states.length).toBeGreaterThan(1);
    // V8 holds some garbage while it compiles in the background.
    await expect.poll(() => collectGarbage().then(() => !states[0]?.deref())).toBe(true);
    expect(index(n3)).toBeGreaterThan(lastOfN3);
  });
});

function bytesOf(log: Log): number {
  return log.segments().reduce((sum, { bytes }) => sum + bytes, 0);
}
