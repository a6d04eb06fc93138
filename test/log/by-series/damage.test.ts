/** Damage to a segment by series is always reported, costs little, and never gives a series another's values. */

import { expect, it } from 'vitest';
import type { Batch } from '../../../src/commands/command.ts';
import { packBySeries } from '../../../src/log/by-series/encode.ts';
import { SeriesFile, sourceOf } from '../../../src/log/by-series/file.ts';
import { batchOf } from '../../../src/log/by-series/partial-entry.ts';
import type { ReadModules } from '../../../src/log/disk.ts';
import { readLog } from '../../../src/log/read-log.ts';
import { seriesReader } from '../../../src/log/read-series.ts';
import { createSimulatedDisk } from '../../support/simulator/simulated-disk.ts';
import { sampled } from '../../support/thorough.ts';
import { ALL_SERIES, BROTLI, fleet, pointsOf, segmentOf, type Payload } from './segments.ts';

const NAME = '0000000001-0000000000000001.logz';

function modulesWith(bytes: Uint8Array): ReadModules {
  return { ...BROTLI, disk: createSimulatedDisk({}, new Map([[NAME, bytes]])) };
}

function flipped(bytes: Uint8Array, offset: number): Uint8Array {
  return bytes.with(offset, Number(bytes[offset]) ^ (1 << (offset % 8)));
}

/** Returns the damage that a reader of whole entries reports, and the batches that it gets, whole or not. */
async function readWhole(bytes: Uint8Array) {
  const damages = new Set<string>();
  const batches = [] as Batch[];
  const whole = new Map<number, Uint8Array>();
  for await (const item of readLog({}, modulesWith(bytes))) {
    if (item.kind === 'damage') damages.add(item.damage.what);
    if (item.kind === 'entry') whole.set(item.entry.index, item.entry.data);
    const batch =
      item.kind === 'entry' ? batchOf(item.entry) : item.kind === 'damage' && item.remains;
    if (batch) batches.push(batch);
  }
  return { damages: [...damages], batches, whole };
}

async function packed(payloads: readonly Payload[]) {
  const bytes = await packBySeries(await segmentOf(payloads), BROTLI);
  const file = (await SeriesFile.open(sourceOf(bytes), BROTLI)) as SeriesFile;
  return { bytes, file, batches: payloads.flatMap((each) => batchOf(each) ?? []) };
}

it('a flipped bit anywhere is reported, and no reader returns an entry or a point that was not written', async () => {
  const payloads = fleet(12, 4);
  const { batches, bytes } = await packed(payloads);
  const points = batches.flatMap((each) => pointsOf(each));
  for (const offset of sampled(bytes.keys(), 7)) {
    const damaged = flipped(bytes, offset);

    const read = await readWhole(damaged);
    expect(read.damages.length, `byte ${offset}`).toBeGreaterThan(0);
    for (const [index, data] of read.whole)
      expect(Buffer.compare(data, payloads[index - 1]?.data ?? Buffer.of(1))).toBe(0);
    const invented = read.batches
      .flatMap((each) => pointsOf(each))
      .filter((it) => !points.includes(it));
    expect(invented, `byte ${offset}`).toEqual([]);

    const series = await seriesReader(
      ALL_SERIES,
      modulesWith(damaged),
    )({ from: 1, to: payloads.length });
    const found = series && [...series].flatMap((each) => ('data' in each ? [] : pointsOf(each)));
    expect(found ?? points, `byte ${offset}`).toEqual(points);
  }
});

it('a damaged block costs only the readings of its series', async () => {
  // given 900 series, and 300 ids that refer to names, so that the third block has the ids 212 to 467
  const payloads = fleet(900, 3);
  const { batches, bytes, file } = await packed(payloads);
  const isSpared = (id: number | string): boolean => typeof id === 'string' || id < 212 || id > 467;

  // when
  const damaged = flipped(bytes, Number(file.blocksAt[2]) + 20);

  // then
  const read = await readWhole(damaged);
  expect(read.damages).toEqual([
    'a block of readings is damaged, so entries 1 to 10 lack the readings of the series with the ids 212 to 467',
  ]);
  expect(read.batches.map((each) => pointsOf(each))).toEqual(
    batches.map((each) => pointsOf(each, isSpared)),
  );
  const others = (all: readonly Batch[]) =>
    all.flatMap(({ commands }) => commands.filter(({ kind }) => kind !== 'observe'));
  expect(others(read.batches)).toEqual(others(batches));
  expect([...read.whole.keys()]).toEqual([1, 2, 3, 4, 7, 10]);
  const select = (id: number) =>
    seriesReader(
      { ids: () => [id], hasName: () => false },
      modulesWith(damaged),
    )({ from: 1, to: 10 });
  expect(await select(467)).toBeNull();
  expect(await select(468)).not.toBeNull();
});

it('a sector that the disk cannot read costs only the blocks in it', async () => {
  const { batches, bytes, file } = await packed(fleet(9_000, 3));
  const bad = Number(file.blocksAt[20]);
  const read = (offset: number, length: number): Promise<Uint8Array> =>
    offset <= bad && bad < offset + length
      ? Promise.reject(Object.assign(new Error('i/o error'), { code: 'EIO' }))
      : Promise.resolve(bytes.subarray(offset, offset + length));
  const opened = { read, size: async () => bytes.length, close: async () => undefined };
  const disk = {
    list: async () => [NAME],
    openToRead: async (name) => (name === NAME ? opened : undefined),
  };

  const items = [];
  for await (const item of readLog({}, { ...BROTLI, disk })) items.push(item);

  const left = items.flatMap((item) => item.remains ?? (item.entry && batchOf(item.entry)) ?? []);
  const [found, written] = [left, batches].map(
    (all) => all.flatMap((each) => pointsOf(each)).length,
  );
  expect(left).toHaveLength(batches.length);
  expect(found).toBeGreaterThan(0.7 * written);
  expect(found).toBeLessThan(written);
});

it.for([
  ['the first outline', (): number => 280],
  ['the first outline', (): number => 257],
  ['the list of names', (file: SeriesFile): number => file.namesAt + 3],
  ['the copy of the outline', (file: SeriesFile): number => file.copyAt + 3],
  ['one copy of the header', (): number => 100],
] as const)('damage to %s loses no entry', async ([part, offsetIn]) => {
  const payloads = fleet(30, 3);
  const { bytes, file } = await packed(payloads);

  const read = await readWhole(flipped(bytes, offsetIn(file)));

  expect(read.damages).toEqual([`${part} is damaged, which loses no entry`]);
  expect(read.whole.size).toBe(payloads.length);
});

it('a file that was cut short keeps its other commands, and the readings of the blocks that are left', async () => {
  const { batches, bytes, file } = await packed(fleet(900, 3));

  const read = await readWhole(bytes.subarray(0, Number(file.blocksAt[3]) + 5));

  expect(read.damages).toEqual([
    expect.stringMatching(/ids 468 to 723, and of .* ids 724 to 899$/),
  ]);
  const isSpared = (id: number | string): boolean => typeof id === 'string' || id < 468;
  expect(read.batches.map((each) => pointsOf(each))).toEqual(
    batches.map((each) => pointsOf(each, isSpared)),
  );
});
