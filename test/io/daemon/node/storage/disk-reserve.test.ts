/** The reserve of the disk, with a real log and snapshot store on a disk whose free space the test computes. */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, test, vi } from 'vitest';
import { DAY_MS, MINUTE_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { DiskReserve } from '../../../../../src/io/daemon/node/storage/disk-reserve.ts';
import { Retention } from '../../../../../src/io/daemon/node/storage/retention.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { entry, open } from '../../../../log/world.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { SimulatedDatabase } from '../../../../support/simulator/simulated-database.ts';
import { createSimulatedDisk } from '../../../../support/simulator/simulated-disk.ts';
import { openSimulated } from '../../../storage/snapshots/machines.ts';
import { busyScenario, metaOf } from '../../../storage/snapshots/store.ts';

const DAY_BYTES = 100_000;
const BACKUP_BYTES = 20_000;
const META = metaOf(busyScenario());
const ignore = (): void => undefined;

/** Starts a node that has ten days of log, with one entry and one snapshot for each day, and three backups. */
async function nodeOn(totalBytes: number, freeBytes: number) {
  const clock = new HandClock(10 * DAY_MS);
  const log = await open(createSimulatedDisk());
  const database = new SimulatedDatabase();
  const snapshots = await openSimulated(database);
  for (let day = 1; day <= 10; day++) {
    await log.append({ entries: [entry(day, 1, DAY_BYTES)] });
    await snapshots.save(INITIAL_STATE, { ...META, index: day, at: day * DAY_MS });
  }
  const world = { backups: 3, othersBytes: 0, state: INITIAL_STATE, shownFreeBytes: Infinity };
  const free = async () => {
    const ownBytes = log.bytes + (await snapshots.bytes()) + world.backups * BACKUP_BYTES;
    return totalBytes - world.othersBytes - ownBytes;
  };
  const leaveFree = async (bytes: number) => void (world.othersBytes += (await free()) - bytes);
  const dataDisk = {
    space: async () => ({ totalBytes, freeBytes: Math.min(await free(), world.shownFreeBytes) }),
    otherOwnBytes: async () => world.backups * BACKUP_BYTES,
    deleteOlderBackups: async (bytes: number) => {
      world.backups = Math.max(1, world.backups - Math.ceil(bytes / BACKUP_BYTES));
    },
  };
  let enforcing: Promise<void> | undefined;
  const reserve = new DiskReserve({
    clock,
    dataDisk,
    logBytes: () => log.bytes,
    compactionBytes: () => 0,
    onLack: () => void (enforcing = retention.enforce()).catch(ignore),
  });
  const retention = new Retention(
    { snapshotEntries: 1, retentionBytes: 20e9, retentionMs: 14 * DAY_MS },
    {
      clock,
      dataDisk,
      log,
      reserve,
      snapshots,
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      state: () => world.state,
      newest: () => 10,
      takeSnapshot: async () => false,
      onPrune: ignore,
    },
  );
  const pass = async (ms: number) => {
    clock.advance(ms);
    await setImmediate();
    await enforcing;
  };
  await leaveFree(freeBytes);
  reserve.start();
  await pass(0);
  const days = () => log.lastIndex - log.firstIndex + 1;
  const trouble = () => reserve.troubles('n1')[0];
  return { database, days, free, leaveFree, pass, reserve, trouble, world };
}

test.each([
  ['a large disk that is 90 % full', 500e9, 50e9],
  ['a large disk that is 99 % full', 500e9, 5e9],
  ['a small disk that is 80 % full', 100e6, 20e6],
])('%s loses nothing, and raises nothing', async (_, totalBytes, freeBytes) => {
  const node = await nodeOn(totalBytes, freeBytes);
  await node.pass(DAY_MS);
  expect([node.days(), node.world.backups, node.trouble()]).toEqual([10, 3, undefined]);
});

describe('on a disk that the node itself fills,', () => {
  test('the trouble comes first, then older backups go, and then the oldest log', async () => {
    const node = await nodeOn(1.5e6, 210_000);
    expect(node.trouble()).toMatchObject({ kind: 'disk-space', isCritical: false });
    await node.pass(9 * MINUTE_MS);
    expect([node.days(), node.world.backups]).toEqual([10, 3]);

    await node.pass(MINUTE_MS);
    expect([node.days(), node.world.backups]).toEqual([10, 2]);

    await node.leaveFree(150_000);
    await node.pass(1_000);
    expect([node.days(), node.world.backups]).toEqual([9, 1]);
    expect(await node.free()).toBeGreaterThan(225_000);
  });

  test('older backups and the oldest log go, even if the snapshot store takes no more writes', async () => {
    const node = await nodeOn(1.5e6, 400_000);
    vi.spyOn(node.database, 'batch').mockRejectedValue(new Error('No space left on device'));
    await node.leaveFree(1_000);
    // After these days, the first snapshots are also too old.
    await expect(node.pass(7 * DAY_MS)).rejects.toThrow('No space left');
    const days = node.days();
    expect(days).toBeLessThan(10);

    await node.leaveFree(1_000);
    await expect(node.pass(10_000)).rejects.toThrow('No space left');
    expect(node.world.backups).toBe(1);
    expect(node.days()).toBeLessThan(days);
  });

  test('the trouble outlasts a deletion, and ends after a day without one', async () => {
    const node = await nodeOn(1.5e6, 170_000);
    const { since } = node.trouble();
    await node.pass(10 * MINUTE_MS);
    await node.pass(DAY_MS / 2);
    expect([node.days(), node.trouble().since]).toEqual([9, since]);

    await node.pass(DAY_MS / 2);
    expect(node.trouble()).toBeUndefined();
  });

  test('the node deletes at once if the disk is about to be full', async () => {
    const node = await nodeOn(1.5e6, 80_000);
    expect([node.days(), node.world.backups, node.reserve.isFull()]).toEqual([8, 1, false]);
  });

  test('a file system that reports freed space late costs no more log', async () => {
    const node = await nodeOn(1.5e6, 400_000);
    node.world.shownFreeBytes = 80_000;
    for (let second = 0; second < 8; second++) await node.pass(1_000);
    expect(node.days()).toBe(8);
  });
});

describe('on a disk that other programs fill,', () => {
  test('nothing is deleted if they free the space within minutes', async () => {
    const node = await nodeOn(500e9, 300e6);
    await node.pass(5 * MINUTE_MS);
    await node.leaveFree(50e9);
    await node.pass(1_000);
    expect(node.trouble()).toBeUndefined();

    await node.leaveFree(300e6);
    await node.pass(1_000);
    await node.pass(9 * MINUTE_MS);
    expect([node.days(), node.world.backups]).toEqual([10, 3]);
  });

  test('three days of log and the newest backup stay', async () => {
    const node = await nodeOn(500e9, 1e6);
    await node.pass(MINUTE_MS);
    expect([node.days(), node.world.backups]).toEqual([3, 1]);
  });

  test('these days stay after a leap of the clock too', async () => {
    const node = await nodeOn(500e9, 50e9);
    const gaps = [{ until: 375 * DAY_MS, ms: 365 * DAY_MS }];
    node.world.state = { ...INITIAL_STATE, facts: { ...INITIAL_STATE.facts, gaps } };
    await node.leaveFree(1e6);
    await node.pass(365 * DAY_MS);
    expect(node.days()).toBe(3);
  });

  test('the trouble is critical while the disk stays full, even without any reading', async () => {
    const node = await nodeOn(500e9, 1e6);
    expect([node.reserve.isFull(), node.trouble().isCritical]).toEqual([true, false]);

    await node.pass(1_000);
    expect(node.trouble().isCritical).toBe(true);
    for (let i = 0; i < 10; i++) await node.pass(MINUTE_MS / 2);
    expect(node.trouble().isCritical).toBe(true);

    await node.leaveFree(300e6);
    await node.pass(1_000);
    await node.pass(MINUTE_MS);
    expect([node.reserve.isFull(), node.trouble().isCritical]).toEqual([false, false]);
  });
});

test('the size in --retention wakes somebody only after it has rejected readings for a minute', async () => {
  const node = await nodeOn(500e9, 400e9);
  // A start with a lower size rejects readings for a moment, while the node deletes old history.
  node.reserve.readingsRejected();
  expect(node.trouble()).toMatchObject({ isCritical: false });
  await node.pass(MINUTE_MS / 2);
  expect(node.trouble()).toMatchObject({ isCritical: false });

  node.reserve.readingsRejected();
  await node.pass(MINUTE_MS / 2);
  node.reserve.readingsRejected();
  expect(node.trouble()).toMatchObject({
    isCritical: true,
    remedy: expect.stringContaining('Raise the size in --retention'),
  });
  await node.pass(MINUTE_MS);
  expect(node.trouble()).toBeUndefined();
});
