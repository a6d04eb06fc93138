/** Snapshots: taken during other work, used at a start, damaged, and compared with the log. */

import { describe, expect, test } from 'vitest';
import { CHUNK_KEYS } from '../../../../../src/io/storage/snapshots/format.ts';
import { rootOf } from '../../../../../src/io/storage/snapshots/root.ts';
import { decodeBatch } from '../../../../../src/log/codec.ts';
import { Projection } from '../../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { check, config, route } from '../../../../support/scenario-config.ts';
import { pageBytes } from '../../../../support/scenario-fold.ts';
import { openSnapshots } from '../../../../support/simulator/process.ts';
import {
  chunksOfSnapshot,
  rotChunk,
  snapshotIndexes,
} from '../../../../support/simulator/stored-snapshots.ts';
import { thorough } from '../../../../support/thorough.ts';
import { configCommand, World, type WorldOptions } from '../world.ts';

const BUSY: WorldOptions = {
  config: config({
    route: route({ wait: '5s', interval: '20s' }),
    checks: [check({ series: 'servers.*.cpu', above: 90, recover: 80, for: '3s' })],
  }),
  snapshotEntries: 10,
  segmentBytesMax: 2_048,
};

/** Readings that cross the threshold and come back, and a push now and then. */
async function work(world: World, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    const value = 85 + 10 * Math.sin(second / 7);
    await world.propose(
      world.observe({ 'servers.a.cpu': value, [`servers.h${second % 9}.cpu`]: 100 - value }),
    );
    if (second % 11 === 0) await world.push({ alertname: `P${second}` });
    await world.wait('1s');
  }
}

/** The state of the whole log, folded from its first entry. */
async function folded(world: World): Promise<Projection> {
  const { log } = world.process;
  const projection = new Projection(INITIAL_STATE);
  for await (const { index, type, data } of log.read(1, world.node.view().index)) {
    if (type === 1) projection.apply(index, decodeBatch(data));
  }
  return projection;
}

/** The disk space of the log and the snapshots. */
async function bytesOf(world: World): Promise<number> {
  const ofLog = world.process.log.segments().reduce((sum, { bytes }) => sum + bytes, 0);
  return ofLog + (await world.snapshots.bytes());
}

describe('a snapshot', () => {
  test('taken while entries are applied is of one index, and no entry is lost or folded twice', async () => {
    const world = await new World(BUSY).start();
    // Each of its writes takes longer than the entries that come meanwhile.
    world.trouble({ takesMs: ({ name }) => (/^(chunk|manifest)\//.test(name) ? 2_500 : 1) });
    await work(world, 60);
    expect(world.written.length).toBeGreaterThan(5);
    expect(world.node.view().index - (snapshotIndexes(world.snapshots)[0] ?? 0)).toBeGreaterThan(2);

    world.powerCut({ kind: 'everything' });
    await world.start();
    const whole = await world.time.until(folded(world));
    expect(pageBytes(world.state)).toEqual(pageBytes(whole.state));
  });

  test('that is written while a restarted node still folds the entries after it ends nothing', async () => {
    const byHost = config({ route: route({ by: ['instance'] }) });
    const byName = config({ route: route({ by: ['alertname'] }) });
    const before = await new World({ config: byHost }).start();
    await before.push(
      ...Array.from({ length: 200 }, (_, i) => ({ alertname: 'A', instance: `${i}` })),
    );
    // Each of them groups all alerts anew, which takes a turn of its own on a slow machine.
    for (let i = 0; i < 10; i++) {
      for (const each of [byName, byHost]) await before.propose(configCommand(each));
    }
    const { index } = before.node.view();
    before.kill();

    const { disk, snapshots } = before;
    const world = new World({
      config: byHost,
      disk,
      snapshots,
      slowness: 100,
      snapshotEntries: 10,
    });
    await world.start();
    expect(world.process.failures).toEqual([]);
    expect(world.written.map(({ manifest }) => manifest.index)).toContain(10);
    expect(world.node.view().index).toBeGreaterThan(index);
  });

  test('and the tail of the log give, at every index, the state of the whole log', async () => {
    const world = await new World(BUSY).start();
    for (let life = 0; life < 6; life++) {
      await work(world, 7);
      world.kill();
      await world.start();
      const whole = await world.time.until(folded(world));
      expect(pageBytes(world.state)).toEqual(pageBytes(whole.state));
      expect(rootOf(world.state)).toBe(rootOf(whole.state));
    }
    expect(snapshotIndexes(world.snapshots).length).toBeGreaterThan(5);
  });

  test('that is taken at a stop leaves nothing to fold', async () => {
    const world = await new World(BUSY).start();
    await work(world, 5);
    await world.stop();
    world.transitions.length = 0;
    await world.boot();
    expect(world.transitions).toEqual([]);
    expect(world.node.view().index).toBe(snapshotIndexes(world.snapshots)[0]);
  });

  test('that is damaged is skipped, and the one before it is used', async () => {
    const world = await new World(BUSY).start();
    await work(world, 25);
    world.kill();
    const [newest, previous] = snapshotIndexes(world.snapshots);
    const shared = new Set(chunksOfSnapshot(world.snapshots, previous ?? 0));
    const own = chunksOfSnapshot(world.snapshots, newest ?? 0).find((hash) => !shared.has(hash));
    rotChunk(world.snapshots, own ?? '', 0.5);
    const store = await world.time.until(openSnapshots(world.snapshots, world.clock));
    const { manifest, problems } = await world.time.until(store.load());
    expect(manifest?.index).toBe(previous);
    expect(problems).toEqual([expect.stringContaining(`snapshot ${newest}: page `)]);

    await world.start();
    const whole = await world.time.until(folded(world));
    expect(pageBytes(world.state)).toEqual(pageBytes(whole.state));
  });

  test('that was cut short by a crash does not exist', async () => {
    const world = await new World({ ...BUSY, snapshotEntries: 12 }).start();
    world.trouble({
      fault: ({ name }) => (name.startsWith(CHUNK_KEYS.gt) ? { kind: 'power-off' } : undefined),
    });
    await work(world, 4);
    void world.node.propose([world.observe({ 'servers.a.cpu': 1 })]);
    await world.time.until(world.snapshots.whenOff);
    world.powerCut();
    expect(snapshotIndexes(world.snapshots)).toEqual([]);
  });

  test('that is ahead of the log is refused, since the log must have lost entries', async () => {
    const world = await new World(BUSY).start();
    const old = world.disk.afterKill();
    await work(world, 15);
    world.kill();
    const mixed = new World({ ...BUSY, disk: old, snapshots: world.snapshots });
    await expect(mixed.boot()).rejects.toThrow(/snapshot is at index \d+ but the log ends at 3/);
  });

  test('of another log is refused by its chain hash', async () => {
    const world = await new World(BUSY).start();
    await work(world, 15);
    world.kill();
    const other = await new World({ ...BUSY, config: config() }).start();
    await work(other, 40);
    other.kill();
    const mixed = new World({ ...BUSY, disk: other.disk, snapshots: world.snapshots });
    await expect(mixed.boot()).rejects.toThrow(/was taken of another log/);
  });

  test('is taken at the first entry of each span of log time, and not again when nothing came', async () => {
    const world = await new World({ ...BUSY, snapshotEntries: 1_000, snapshotMs: 300_000 }).start();
    await world.reading('servers.a.cpu', 1);
    await world.wait('4m');
    expect(snapshotIndexes(world.snapshots)).toEqual([]);
    await world.wait('2m');
    await world.reading('servers.a.cpu', 2);
    await world.reading('servers.a.cpu', 3);
    await world.wait('1s');
    expect(snapshotIndexes(world.snapshots)).toEqual([5]);
    await world.wait(thorough('3h', '20m'));
    expect(snapshotIndexes(world.snapshots)).toEqual([5]);
    await world.reading('servers.a.cpu', 4);
    await world.wait('1s');
    expect(snapshotIndexes(world.snapshots)).toEqual([7, 5]);
  });

  test('is taken soon by a node that had much to fold, so that it has less to fold after another kill', async () => {
    const rarely = { snapshotEntries: 1e6, snapshotMs: 3_600_000 };
    const world = await new World({ ...BUSY, ...rarely }).start();
    for (let i = 0; i < 1_100; i++) await world.reading('servers.a.cpu', i % 50);
    expect(snapshotIndexes(world.snapshots)).toEqual([]);

    await world.kill().start();
    await world.wait('6s');
    expect(snapshotIndexes(world.snapshots)[0]).toBeGreaterThan(1_000);
  });
});

describe('the history', () => {
  test('is dropped past its retention, but never above the newest snapshot', async () => {
    const world = await new World({ ...BUSY, retentionMs: 120_000 }).start();
    await work(world, 120);
    await world.wait('5m');
    const { firstIndex, snapshotIndex } = world.node.status();
    expect(firstIndex).toBeGreaterThan(50);
    expect(firstIndex).toBeLessThanOrEqual(snapshotIndex);
    await world.kill().start();
    expect(world.node.status()).toMatchObject({ firstIndex, role: 'leader' });
  });

  test('with damage below the snapshot causes a warning, and ends no process', async () => {
    const world = await new World({ ...BUSY, retentionMs: 120_000 }).start();
    await work(world, 60);
    world.kill();
    const [oldest = ''] = [...world.disk.files().keys()].filter((name) => name.endsWith('.log'));
    world.disk.flipBit(oldest, 1_000, 0);
    await world.start();
    await world.wait('1m');
    expect(world.process.failures).toEqual([]);
    await world.wait('5m');
    expect(world.process.failures).toEqual([]);
    expect(world.node.status().firstIndex).toBeGreaterThan(1);
  });

  test('and its snapshots never exceed their limit of bytes, however long the node runs', async () => {
    const limit = 100_000;
    const world = await new World({ ...BUSY, retentionBytes: limit }).start();
    let most = 0;
    for (let round = 0; round < 40; round++) {
      await work(world, 15);
      most = Math.max(most, await bytesOf(world));
    }
    expect(most).toBeLessThanOrEqual(limit);
    expect(most).toBeGreaterThan(limit / 2);
    const { firstIndex } = world.node.status();
    expect(firstIndex).toBeGreaterThan(100);
    // The rest can be folded from its beginning, except for a part of one segment.
    const oldest = snapshotIndexes(world.snapshots).at(-1) ?? 0;
    expect(oldest).toBeGreaterThanOrEqual(firstIndex - 1);
    const [segment] = world.process.log.segments();
    expect(oldest).toBeLessThanOrEqual(segment?.lastIndex ?? 0);
    expect(world.process.failures).toEqual([]);
    await world.kill().start();
  });

  test('takes an early snapshot to free space', async () => {
    const limit = 64_000;
    const rarely = { snapshotEntries: 1e6, snapshotMs: 86_400_000, retentionBytes: limit };
    const world = await new World({ ...BUSY, ...rarely }).start();
    let most = 0;
    for (let round = 0; round < 30; round++) {
      await work(world, 15);
      most = Math.max(most, await bytesOf(world));
    }
    expect(snapshotIndexes(world.snapshots).length).toBeGreaterThan(0);
    expect(world.node.status().firstIndex).toBeGreaterThan(100);
    expect(most).toBeLessThanOrEqual(limit);
  });

  test('keeps the newest snapshot and the log after it, and warns that these exceed the limit', async () => {
    const world = await new World({ ...BUSY, retentionBytes: 1_000 }).start();
    await work(world, 60);
    // The last entry may have caused a snapshot, and retention runs after that snapshot.
    await world.wait('1s');
    expect(snapshotIndexes(world.snapshots)).toHaveLength(1);
    expect(world.warnings.filter((each) => each.includes('more room than it may'))).toHaveLength(1);
    const { firstIndex, snapshotIndex } = world.node.status();
    expect(firstIndex).toBeLessThanOrEqual(snapshotIndex + 1);
    await world.kill().start();
  });

  test('is kept whole while there is no snapshot', async () => {
    const world = await new World({ ...BUSY, snapshotEntries: 1e6, retentionMs: 1_000 }).start();
    await work(world, 60);
    await world.wait('5m');
    expect(world.node.status()).toMatchObject({ firstIndex: 1, snapshotIndex: 0 });
  });
});
