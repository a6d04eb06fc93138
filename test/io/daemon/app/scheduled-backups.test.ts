/** The daily backups of `--backup-dir`, with real files and a clock that the test moves. */

import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { newestBackup, storeBackup } from '../../../../src/io/daemon/app/backups/backup-files.ts';
import { BackupProcess } from '../../../../src/io/daemon/app/backups/backup-process.ts';
import { ScheduledBackups } from '../../../../src/io/daemon/app/backups/scheduled-backups.ts';
import { backupOf } from '../../../../src/io/storage/disk/backup-format.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { scratch, until } from '../../../system/blackbox/program.ts';
import { canMount, mountDisk } from '../../../system/blackbox/small-disk.ts';

const MONDAY = Date.parse('2027-01-04T03:00:00Z');
const VIEW = { state: INITIAL_STATE, index: 7, term: 1, at: MONDAY };
const YEAR_MS = 365 * DAY_MS;

async function machine(backupDisk?: string) {
  const folder = await scratch();
  const directory = path.join(backupDisk ?? folder, 'backups');
  const dataDirectory = path.join(folder, 'data');
  await mkdir(path.join(dataDirectory, 'log'), { recursive: true });
  const numbers = async () =>
    (await readdir(directory).catch(() => []))
      .map((name) => Number(/-cluster-node-(\d+)\.backup$/.exec(name)?.[1] ?? 0))
      .sort((a, b) => a - b);

  /** Starts a node at the wall clock time `now`. The code of the backup process runs in this process. */
  async function start(now: number, { isReady = true } = {}) {
    const clock = new HandClock(now);
    const node = { isReady, isDamaging: false, leapMs: 0 };
    const journal = { isRepairPending: false, holes: [], reach: null };
    let running: Promise<unknown> | null = null;
    const backups = new ScheduledBackups(
      { directory, dataDirectory },
      {
        node: {
          ready: () => node.isReady,
          keptView: () => VIEW,
          status: () => ({ clusterId: 'cluster', nodeId: 'node', name: 'n1' }),
        },
        journal: { status: () => journal },
        async *backup(view, clusterId) {
          const bytes = await buffer(backupOf(view, clusterId, []));
          yield bytes.subarray(0, node.isDamaging ? -20 : undefined);
        },
        process: {
          run(order, bytes) {
            const work =
              order.kind === 'list'
                ? newestBackup(order)
                : storeBackup(order, bytes, () => undefined);
            return (running = work.catch((error) => ({ problem: error.message })));
          },
          stop: () => undefined,
        },
        clock: {
          now: () => clock.now() + node.leapMs,
          monotonicMs: () => clock.monotonicMs(),
          after: (ms, run) => clock.after(ms, run),
        },
        logger: { info: () => undefined, warn: () => undefined },
      },
    );
    const pass = async (ms: number) => {
      clock.advance(ms);
      for (let isBusy = true; isBusy; isBusy = running !== null) {
        await running;
        running = null;
        await setImmediate();
        clock.advance(0);
      }
    };
    await pass(1_000);
    return { backups, journal, node, pass };
  }
  return { dataDirectory, directory, numbers, start };
}

describe('the schedule', () => {
  it('writes a private backup as soon as the node is ready, and then one a day', async () => {
    const { directory, numbers, start } = await machine();
    const { backups, node, pass } = await start(MONDAY, { isReady: false });
    expect([await numbers(), backups.lastSuccess()]).toEqual([[], null]);

    node.isReady = true;
    await pass(1_000);
    const file = path.join(directory, 'tocsin-2027-01-04T03-00-01Z-cluster-node-1.backup');
    expect(await readFile(file)).toEqual(await buffer(backupOf(VIEW, 'cluster', [])));
    expect([(await stat(directory)).mode & 0o777, (await stat(file)).mode & 0o777]).toEqual([
      0o700, 0o600,
    ]);

    await pass(23 * HOUR_MS);
    expect(await numbers()).toEqual([1]);
    expect(backups.lastSuccess()?.ageMs).toBeCloseTo(23 * HOUR_MS, -4);
    await pass(HOUR_MS);
    expect(await numbers()).toEqual([1, 2]);
  });

  it('waits while the journal is repaired, so that the backup has the history', async () => {
    const { numbers, start } = await machine();
    const { journal, node, pass } = await start(MONDAY, { isReady: false });

    node.isReady = journal.isRepairPending = true;
    await pass(MINUTE_MS);
    expect(await numbers()).toEqual([]);

    journal.isRepairPending = false;
    await pass(1_000);
    await pass(2 * HOUR_MS);
    expect(await numbers()).toEqual([1]);
  });

  it('goes ahead if the repair is slow, and writes another backup after the repair', async () => {
    const { numbers, start } = await machine();
    const { journal, node, pass } = await start(MONDAY, { isReady: false });
    node.isReady = journal.isRepairPending = true;
    for (const ms of [1_000, 5 * MINUTE_MS, HOUR_MS]) await pass(ms);
    expect(await numbers()).toEqual([1]);

    journal.isRepairPending = false;
    for (let i = 0; i < 3; i++) await pass(5 * MINUTE_MS);
    expect(await numbers()).toEqual([1, 2]);
  });

  it('adds no backup for a hole that nobody can fill, until it is filled', async () => {
    const { numbers, start } = await machine();
    const { journal, node, pass } = await start(MONDAY, { isReady: false });
    [node.isReady, journal.holes] = [true, [{ from: 3, to: 5 }]];
    for (const ms of [1_000, 2 * HOUR_MS]) await pass(ms);
    expect(await numbers()).toEqual([1]);

    journal.holes = [];
    await pass(5 * MINUTE_MS);
    expect(await numbers()).toEqual([1, 2]);
  });

  it('neither skips a backup nor adds one after a restart', async () => {
    const { numbers, start } = await machine();
    await start(MONDAY);

    const evening = await start(MONDAY + 20 * HOUR_MS);
    expect(await numbers()).toEqual([1]);
    expect(evening.backups.lastSuccess()?.at).toBe(MONDAY + 1_000);
    await evening.pass(4 * HOUR_MS);
    expect(await numbers()).toEqual([1, 2]);

    await start(MONDAY + 5 * DAY_MS);
    expect(await numbers()).toEqual([1, 2, 3]);
  });

  it('goes on after a start with a clock that was a year ahead, and deletes by number', async () => {
    const { numbers, start } = await machine();
    await start(MONDAY + YEAR_MS);

    await start(MONDAY);
    const { pass } = await start(MONDAY + HOUR_MS);
    expect(await numbers()).toEqual([1, 2]);

    for (let day = 0; day < 6; day++) await pass(DAY_MS);
    expect(await numbers()).toEqual([2, 3, 4, 5, 6, 7, 8]);
  });

  it.each([YEAR_MS, -YEAR_MS])('ignores a leap of the wall clock by %d ms', async (leapMs) => {
    const { numbers, start } = await machine();
    const { backups, node, pass } = await start(MONDAY);

    node.leapMs = leapMs;
    await pass(HOUR_MS);
    expect(await numbers()).toEqual([1]);
    expect(backups.lastSuccess()?.at).toBeCloseTo(MONDAY + leapMs, -4);
    await pass(23 * HOUR_MS);
    expect(await numbers()).toEqual([1, 2]);
  });

  it('has a trouble while the directory is unusable, and tries again within an hour', async () => {
    const { directory, numbers, start } = await machine();
    await writeFile(directory, '');
    const { backups, pass } = await start(MONDAY);
    for (let hour = 0; hour < 12; hour++) await pass(HOUR_MS);
    expect(backups.troubles()).toMatchObject([
      { kind: 'backup-failed', since: MONDAY + 1_000, problem: expect.stringContaining(directory) },
    ]);

    await rm(directory);
    await pass(HOUR_MS);

    expect([await numbers(), backups.troubles()]).toEqual([[1], []]);
  });
});

describe('the files', () => {
  it("are deleted only if they have this cluster's and this node's id", async () => {
    const { directory, start } = await machine();
    const old = 'tocsin-2020-01-01T00-00-00Z';
    const others = [
      `${old}-cluster-other-1.backup`,
      `${old}-cluster-other-2.backup.unfinished-1`,
      `${old}-cluster~1-node-1.backup`,
      `${old}-other-node-1.backup`,
      `${old}-cluster-node-1.backup.keep`,
      'monday.backup',
    ];
    await mkdir(directory);
    for (const name of [...others, `${old}-cluster-node-1.backup.unfinished-1`])
      await writeFile(path.join(directory, name), '');

    const { pass } = await start(MONDAY);
    for (let day = 0; day < 8; day++) await pass(DAY_MS);

    const names = await readdir(directory);
    expect(names).toEqual(expect.arrayContaining(others));
    expect(names).toHaveLength(others.length + 7);
  });

  it('all stay if the new backup fails its verification', async () => {
    const { numbers, start } = await machine();
    const { backups, node, pass } = await start(MONDAY);
    for (let day = 0; day < 6; day++) await pass(DAY_MS);

    node.isDamaging = true;
    await pass(DAY_MS);
    expect(await numbers()).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(backups.troubles()[0]?.problem).toContain('truncated');
    expect(backups.lastSuccess()?.ageMs).toBeGreaterThanOrEqual(DAY_MS);

    node.isDamaging = false;
    await pass(MINUTE_MS);
    expect(await numbers()).toEqual([2, 3, 4, 5, 6, 7, 8]);
  });

  it('give way to the reserve of the disk, oldest first, except for the newest', async () => {
    const { directory, numbers, start } = await machine();
    const { backups, pass } = await start(MONDAY);
    for (let day = 0; day < 3; day++) await pass(DAY_MS);
    await writeFile(`${directory}/tocsin-2020-01-01T00-00-00Z-cluster-other-1.backup`, 'x');

    await backups.deleteOlder(1);
    expect(await numbers()).toEqual([0, 2, 3, 4]);
    await backups.deleteOlder(Infinity);
    expect(await numbers()).toEqual([0, 4]);
  });

  it.runIf(canMount)('stay if they are on another file system than the data', async () => {
    const { numbers, start } = await machine(await mountDisk(await scratch(), 1e6));
    const { backups, pass } = await start(MONDAY);
    await pass(DAY_MS);

    await backups.deleteOlder(Infinity);
    expect([await numbers(), await backups.bytesOnDataDisk()]).toEqual([[1, 2], 0]);
  });
});

describe('a directory that is gone', () => {
  it('is a trouble, and no fresh backup, until a new directory has had a backup for a day', async () => {
    const { directory, numbers, start } = await machine();
    const { backups, pass } = await start(MONDAY);

    await rm(directory, { recursive: true });
    await pass(5 * MINUTE_MS);
    expect(backups.lastSuccess()).toBeNull();
    expect(backups.troubles()[0]?.problem).toContain('was deleted or unmounted');

    await pass(HOUR_MS);
    await pass(HOUR_MS);
    expect([await numbers(), backups.troubles().length]).toEqual([[1], 1]);
    await pass(DAY_MS);
    expect([await numbers(), backups.troubles()]).toEqual([[1, 2], []]);
  });

  it('is noticed after a reboot that leaves an empty mount point, until the mount is back', async () => {
    const { directory, start } = await machine();
    await start(MONDAY);
    await rename(directory, `${directory}.unmounted`);
    await mkdir(directory);

    const { backups, pass } = await start(MONDAY + HOUR_MS);
    expect(backups.troubles()).toHaveLength(1);

    await rm(directory, { recursive: true });
    await rename(`${directory}.unmounted`, directory);
    await pass(5 * MINUTE_MS);
    expect([backups.troubles(), backups.lastSuccess()?.at]).toEqual([[], MONDAY + 1_000]);
  });

  it('is not suspected if a job only moves the backups away', async () => {
    const { directory, numbers, start } = await machine();
    const { backups, pass } = await start(MONDAY);

    for (const name of await readdir(directory)) await rm(path.join(directory, name));
    await pass(5 * MINUTE_MS);
    expect([await numbers(), backups.troubles()]).toEqual([[], []]);
    await pass(HOUR_MS);
    expect([await numbers(), backups.troubles()]).toEqual([[1], []]);
  });
});

describe('the backup process', () => {
  const ORDER = { kind: 'list', directory: '', clusterId: 'cluster', nodeId: 'node' } as const;

  async function running(script: string) {
    const file = path.join(await scratch(), 'process.mjs');
    await writeFile(file, script);
    const clock = new HandClock(0);
    return { clock, process: new BackupProcess(pathToFileURL(file), clock) };
  }

  it('is killed after a minute without progress, and is not started twice', async () => {
    const { clock, process } = await running('setInterval(() => undefined, 1000);');
    const report = process.run(ORDER, null);

    clock.advance(MINUTE_MS);
    const second = process.run(ORDER, null);

    expect(await report).toEqual({ problem: 'the disk has made no progress for 60 seconds' });
    expect((await second).problem).toContain('an earlier attempt');
    await until(async () => {
      const next = process.run(ORDER, null);
      process.stop();
      return (await next).problem === 'the node is stopping';
    });
  });

  it('fails its order if it dies, as when it runs out of memory', async () => {
    const { process } = await running('process.kill(process.pid, "SIGKILL");');

    expect(await process.run(ORDER, null)).toEqual({
      problem: 'the backup process ended with SIGKILL',
    });
  });
});
