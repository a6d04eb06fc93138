/** The log replaces a compressed segment by its form by series, and loses nothing if any step fails. */

import { describe, expect, it } from 'vitest';
import { repack } from '../../../src/log/by-series/repack.ts';
import type { Disk, LogModules } from '../../../src/log/disk.ts';
import type { Log } from '../../../src/log/log.ts';
import { openLog } from '../../../src/log/open-log.ts';
import {
  createSimulatedDisk,
  type DiskFault,
  type DiskOperation,
  type Loss,
} from '../../support/simulator/simulated-disk.ts';
import { contentOf, show, SMALL, type Files } from '../world.ts';
import { BROTLI, fleet } from './segments.ts';

const WRITTEN = fleet(150, 16).map((payload, i) => ({ ...payload, index: i + 1, term: 1 }));
const LOSSES: readonly Loss[] = [
  { kind: 'everything' },
  { kind: 'nothing' },
  { kind: 'cut', bytesKept: 600 },
  ...[1, 2, 3].map((seed) => ({ kind: 'random', seed }) as const),
];

async function open(disk: Disk, modules: Partial<LogModules> = {}): Promise<Log> {
  const opened = await openLog(
    { ...SMALL, segmentBytesMax: 16_000 },
    { disk, ...BROTLI, repack: (file) => repack(file, BROTLI), ...modules },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  return opened.log;
}

/** The files of a log with two compressed segments and an open segment. */
const FILES: Files = await (async () => {
  const disk = createSimulatedDisk();
  const log = await open(disk);
  for (const entry of WRITTEN) await log.append({ entries: [entry] });
  await log.compressClosed();
  await log.close();
  return disk.files();
})();

/** Opens the log on a disk whose operation number `step`, counted from the start of the packing, meets `fault`. */
async function failingAt(step: number, fault: DiskFault) {
  const steps: DiskOperation[] = [];
  let isPacking = false;
  const inject = (operation: DiskOperation): DiskFault | undefined =>
    isPacking && steps.push(operation) === step ? fault : undefined;
  const disk = createSimulatedDisk({ fault: inject }, FILES);
  const log = await open(disk);
  isPacking = true;
  return { disk, log, steps };
}

const STEPS = await (async () => {
  const { log, steps } = await failingAt(0, { kind: 'power-off' });
  await log.repack(2);
  return steps.map(({ kind }, i) => [kind, i + 1] as const);
})();

async function expectWholeLog(disk: Disk): Promise<Log> {
  const log = await open(disk);
  expect((await contentOf(log)).map(show)).toEqual(WRITTEN.map(show));
  expect((await disk.list()).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  return log;
}

it('the file gets smaller under the same name, and a restart finds the same entries', async () => {
  const disk = createSimulatedDisk({}, FILES);
  const log = await open(disk);
  const before = log.segments();
  const bytesBefore = log.bytes;

  const outcomes = [
    await log.repack(2),
    await log.repack(2),
    await log.repack(3),
    await log.repack(9),
  ];

  // Only a closed segment is packed, and only once.
  expect(outcomes.map(({ outcome }) => outcome)).toEqual([
    'repacked',
    'postponed',
    'postponed',
    'postponed',
  ]);
  expect(log.segments().map(({ file }) => file)).toEqual(before.map(({ file }) => file));
  expect(log.segments()[1]?.bytes).toBe(disk.files().get(before[1]?.file ?? '')?.length);
  expect(log.bytes).toBeLessThan(bytesBefore);
  const restarted = await expectWholeLog(disk.afterPowerCut({ kind: 'everything' }));
  expect(restarted.segments().map(({ isBySeries }) => isBySeries)).toEqual([false, true, false]);
});

it('a start is refused for a damaged block of readings, but not for damage that loses no entry', async () => {
  const disk = createSimulatedDisk({}, FILES);
  const log = await open(disk);
  await log.repack(2);
  const { bytes = 0, file = '' } = log.segments()[1] ?? {};

  disk.flipBit(file, bytes - 20, 0);
  await expectWholeLog(disk.afterKill());

  disk.flipBit(file, bytes - 500, 0);
  await expect(open(disk.afterKill())).rejects.toThrow(/a block of readings is damaged/);
});

it('the new file is synced and read back before it replaces the old file', () => {
  const kinds = STEPS.map(([kind]) => kind);
  expect(kinds.slice(kinds.indexOf('create'))).toEqual([
    'create',
    'write',
    'sync',
    'read',
    'rename',
    'syncDirectory',
  ]);
});

describe.for(STEPS)('at the step %s (%i)', ([kind, step]) => {
  it('a power cut loses nothing, and the segment can be packed afterwards', async () => {
    const { disk, log } = await failingAt(step, { kind: 'power-off' });
    void log.repack(2);
    await disk.whenOff;

    for (const loss of LOSSES) await expectWholeLog(disk.afterPowerCut(loss));
    const restarted = await expectWholeLog(disk.afterKill());
    await restarted.repack(2);
    expect(restarted.segments()[1]?.isBySeries).toBe(true);
  });

  it.for(['ENOSPC', 'EIO'] as const)(
    'the error %s loses nothing, leaves no unfinished file, and does not end the log',
    async (code) => {
      const { disk, log } = await failingAt(step, { kind: 'error', code, bytesWritten: 300 });

      const outcome = await log.repack(2).then(
        (result) => result.outcome,
        () => 'rejected',
      );

      const isWriting = step >= (STEPS.find(([each]) => each === 'create')?.[1] ?? 0);
      const ofReading = kind === 'read' && code === 'EIO' ? 'damaged' : 'failed';
      const ofWriting = kind === 'syncDirectory' ? 'repacked' : 'rejected';
      expect(outcome).toBe(isWriting ? ofWriting : ofReading);
      expect(log.failure).toBeUndefined();
      expect((await disk.list()).filter((name) => name.endsWith('.tmp'))).toEqual([]);
      await expectWholeLog(disk.afterKill());
      await expectWholeLog(disk.afterPowerCut({ kind: 'everything' }));
      await log.repack(2);
      expect(log.segments()[1]?.isBySeries).toBe(true);
      expect((await contentOf(log)).map(show)).toEqual(WRITTEN.map(show));
    },
  );
});

it('a file that does not read back as it was written replaces nothing', async () => {
  const flipAtSync = ({ kind, name }: DiskOperation): undefined => {
    if (kind === 'sync' && name.endsWith('.logz.tmp')) disk.flipBit(name, 700, 1);
  };
  const disk = createSimulatedDisk({ fault: flipAtSync }, FILES);

  await expect((await open(disk)).repack(2)).rejects.toThrow(/did not read back/);

  expect((await expectWholeLog(disk.afterKill())).segments()[1]?.isBySeries).toBe(false);
});

it.for([
  ['pruned', (log: Log) => log.prune(log.lastIndex)],
  ['closed', (log: Log) => log.close()],
  [
    'replaced by a snapshot',
    (log: Log) =>
      log.append({ restartAfter: { index: 99, term: 1, chain: new Uint8Array(32) }, entries: [] }),
  ],
] as const)(
  'nothing is written if the log is %s while the new file is computed',
  async ([, meanwhile]) => {
    const disk = createSimulatedDisk({}, FILES);
    const log: Log = await open(disk, {
      // This would never end if the log made the other work wait for the packing.
      repack: (file) => meanwhile(log).then(() => repack(file, BROTLI)),
    });
    const name = log.segments()[1]?.file ?? '';

    expect(await log.repack(2)).toEqual({ outcome: 'postponed' });

    expect([undefined, FILES.get(name)]).toContainEqual(disk.files().get(name));
  },
);

describe('a segment that is still plain', () => {
  /** A log with two plain closed segments. The disk operation number `step` of what follows meets `fault`. */
  async function plainLog(step = 0, fault: DiskFault = { kind: 'power-off' }, modules = {}) {
    const steps: DiskOperation[] = [];
    let isPacking = false;
    const disk = createSimulatedDisk({
      fault: (operation) => (isPacking && steps.push(operation) === step ? fault : undefined),
    });
    const first = await open(disk);
    for (const entry of WRITTEN) await first.append({ entries: [entry] });
    await first.close();
    const log = await open(disk, modules);
    isPacking = true;
    return { disk, log, steps };
  }

  it('is packed by series with one new file, and its plain file is removed', async () => {
    const { disk, log, steps } = await plainLog();
    const plain = log.segments()[1]?.file;

    expect((await log.repack(2)).outcome).toBe('repacked');

    expect(steps.filter(({ kind }) => kind === 'create')).toHaveLength(1);
    expect(await disk.list()).not.toContain(plain);
    expect((await contentOf(log)).map(show)).toEqual(WRITTEN.map(show));
    const restarted = await expectWholeLog(disk.afterPowerCut({ kind: 'everything' }));
    expect(restarted.segments()[1]?.isBySeries).toBe(true);
  });

  it('loses nothing by a power cut or an error at any step, and can be compressed afterwards', async () => {
    const whole = await plainLog();
    await whole.log.repack(2);
    for (let step = 1; step <= whole.steps.length; step++) {
      const cut = await plainLog(step);
      void cut.log.repack(2);
      await cut.disk.whenOff;
      for (const loss of LOSSES) await expectWholeLog(cut.disk.afterPowerCut(loss));

      const { disk, log } = await plainLog(step, { kind: 'error', code: 'EIO', bytesWritten: 300 });
      await log.repack(2).catch(() => undefined);
      await log.compressClosed();
      expect(log.segments().map(({ compressed }) => compressed)).toEqual([true, true, false]);
      await expectWholeLog(disk.afterPowerCut({ kind: 'everything' }));
    }
  });

  it.each([
    ['packed', (log: Log) => log.repack(2)],
    ['compressed', (log: Log) => log.compressClosed()],
  ])('is not kept in memory once it is %s', async (_, work) => {
    const blocks: Uint8Array[] = [];
    const keptBytes = (): number => Math.max(...blocks.map(({ buffer }) => buffer.byteLength));
    const compress = (block: Uint8Array): Promise<Uint8Array> => {
      blocks.push(block);
      return BROTLI.compressor.compress(block);
    };
    const { log } = await plainLog(0, undefined, {
      compressor: { ...BROTLI.compressor, compress },
      repack: (file: Uint8Array) => {
        expect(keptBytes()).toBe(0);
        return repack(file, BROTLI);
      },
    });

    await work(log);

    expect(keptBytes()).toBe(0);
  });

  it('can be compressed while its packing is slow', async () => {
    const { disk, log } = await plainLog(0, undefined, {
      repack: (file: Uint8Array) => log.compressClosed().then(() => repack(file, BROTLI)),
    });

    expect((await log.repack(2)).outcome).toBe('postponed');

    await expectWholeLog(disk.afterPowerCut({ kind: 'everything' }));
  });
});
