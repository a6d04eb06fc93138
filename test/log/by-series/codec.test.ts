/** A segment by series gives back the bytes and the points of any entries. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tagOf, type Command } from '../../../src/commands/command.ts';
import {
  bytesOf,
  NO_TIME,
  POINT_TIME_MAX,
  timesField,
} from '../../../src/commands/input/observe.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import { packBySeries } from '../../../src/log/by-series/encode.ts';
import { ByteReader, ByteWriter, isSameBytes } from '../../../src/log/by-series/numbers.ts';
import { batchOf } from '../../../src/log/by-series/partial-entry.ts';
import { differenceOf, repack } from '../../../src/log/by-series/repack.ts';
import { unpackSegment } from '../../../src/log/by-series/unpack.ts';
import { readRecord, writeRecord } from '../../../src/log/by-series/values.ts';
import { encodeWire } from '../../../src/log/codec.ts';
import { thorough } from '../../support/thorough.ts';
import {
  ALL_SERIES,
  BEGIN,
  BROTLI,
  compressed,
  fleet,
  payloadOf,
  pointsOf,
  segmentOf,
  selected,
  STORING,
  type Payload,
} from './segments.ts';

const EXTREMES = [-0, 0, Number.MAX_VALUE, Number.MIN_VALUE, 2 ** 50, -(2 ** 50), 2 ** 53, 1e-22];
const decimal = fc
  .tuple(fc.integer({ min: -(10 ** 15), max: 10 ** 15 }), fc.nat(15), fc.nat(22))
  .map(([whole, dropped, places]) => Number(`${Math.trunc(whole / 10 ** dropped)}e-${places}`));
const finite = fc.oneof(
  fc.constantFrom(...EXTREMES),
  fc.nat(9_999).map((whole) => whole / 100),
  decimal,
  fc.double({ noNaN: true, noDefaultInfinity: true }),
);
const notFinite = fc.constantFrom(Number.NaN, Infinity, -Infinity);

describe('a record', () => {
  const runs = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
    fc
      .array(fc.tuple(value, fc.constantFrom(1, 1, 1, 4)), { minLength: 1, maxLength: 40 })
      .map((all) => all.flatMap(([each, length]) => Array.from({ length }, () => each)));
  const counter = fc
    .tuple(fc.integer({ min: -(2 ** 50), max: 2 ** 49 }), fc.nat(5_000), runs(fc.nat(2 ** 30)))
    .map(([first, step, rises]) => rises.map((rise) => (first += step * rise)));
  const whole = fc.integer({ min: -(2 ** 50), max: 2 ** 50 });
  const series = fc.oneof(runs(fc.oneof(finite, notFinite)), runs(decimal), runs(whole), counter);

  function recordOf(values: readonly number[]): Uint8Array {
    const out = new ByteWriter();
    writeRecord(out, Float64Array.from(values), values.length);
    return out.written;
  }

  it('gives back every bit of any values, also of NaN, the infinities and -0', async () => {
    await fc.assert(
      fc.property(series, (values) => {
        const from = new ByteReader(recordOf(values));
        const read = readRecord(from, values.length).subarray(0, values.length);
        expect(isSameBytes(bytesOf(read), bytesOf(Float64Array.from(values)))).toBe(true);
        expect(from.left).toBe(0);
      }),
      { numRuns: thorough(50_000, 1_000) },
    );
  });

  it.for([
    ['a constant', (): number => 42.5, 4],
    ['a steady counter', (i: number): number => 1e12 + 1_500 * i, 14],
    ['a load with two decimals', (i: number): number => (200 + ((i * 37) % 61)) / 100, 53],
    ['a size in pages', (i: number): number => 4_096 * (1e6 + ((i * 37) % 61)), 58],
    ['a value that seldom changes', (i: number): number => Math.PI * (1 + (i >> 4)), 52],
  ] as const)('stores 64 values of %s in a few bytes', ([, valueOf, bytesMax]) => {
    const values = Array.from({ length: 64 }, (_, i) => valueOf(i));
    expect(recordOf(values).length).toBeLessThanOrEqual(bytesMax);
  });
});

const NAMES = ['a', 'b', '\uFEFFmarked', 'größe.🙂', 'n'.repeat(300)];
/** Few ids, so that they repeat within a command and across generations; and ids far apart. */
const id = fc.oneof(fc.nat(3), fc.nat(700), fc.constantFrom(65_536, 2 ** 31 - 2, 2 ** 31 - 1));
/** Points are punctual, late, ahead, or without a time. */
const time = fc.oneof(
  fc.constantFrom(NO_TIME, BEGIN, 1, POINT_TIME_MAX),
  fc.integer({ min: BEGIN - 3_600_000, max: BEGIN + 90_000 }),
);
const observe = fc
  .record({
    source: fc.constantFrom('carbon', 'push', 'a poll'),
    names: fc.oneof(fc.constant([]), fc.array(fc.constantFrom(...NAMES), { maxLength: 4 })),
    points: fc.array(fc.tuple(id, fc.boolean(), finite, time), { maxLength: 60, size: 'max' }),
    generation: fc.constantFrom(0, 0, 1, 2, 2 ** 40),
    replaces: fc.boolean(),
    hasTimes: fc.boolean(),
  })
  .map(({ hasTimes, names, points, ...fields }): Command => {
    const idOf = ([own, isNamed]: (typeof points)[number]): number =>
      isNamed && names.length > 0 ? -1 - (own % names.length) : own;
    return {
      kind: 'observe',
      ...fields,
      names,
      ids: Int32Array.from(points, idOf),
      values: Float64Array.from(points, ([, , value]) => value),
      ...(hasTimes && timesField(points.map(([, , , at]) => at))),
    };
  });
const other = fc.constantFrom<Command>(
  { kind: 'lead', node: 'n1', previousAt: BEGIN },
  { kind: 'forgetSeries', ids: Int32Array.of(1, 2), knownUntil: BEGIN },
);
const batch = fc
  .record({
    at: fc.oneof(fc.nat(300), fc.integer({ min: BEGIN, max: BEGIN + 60_000 })),
    commands: fc.array(fc.oneof({ arbitrary: observe, weight: 3 }, other), { maxLength: 4 }),
  })
  .map(payloadOf);
/** No node writes such an entry, because the values of a command must be finite. */
const withNotFinite = notFinite.map((value): Payload => {
  const fields = ['carbon', [], bytesOf(Int32Array.of(1)), bytesOf(Float64Array.of(value))];
  return { type: 1, data: encodeWire([1, BEGIN, [[tagOf('observe'), 1, fields]]]) };
});
const payload = fc.oneof(
  { arbitrary: batch, weight: 8 },
  withNotFinite,
  fc.record({ type: fc.nat(3), data: fc.uint8Array() }),
  batch.map(({ data }) => ({ type: 1, data: data.subarray(0, -1) })),
  batch.map(({ data }) => ({ type: 3, data })),
);

describe('a segment by series', () => {
  it('gives back the bytes of any entries, and the points of any series in the order of the log', async () => {
    const wanted = fc.array(fc.oneof(id, fc.constantFrom(...NAMES)), { maxLength: 6 });
    const entries = fc.array(payload, { maxLength: 25, size: 'max' });
    await fc.assert(
      fc.property(entries, wanted, fc.boolean(), async (payloads, series, wantsLeads) => {
        const segment = await segmentOf(payloads);
        const bytes = await packBySeries(segment, BROTLI);

        const { fault, image } = await unpackSegment(bytes, BROTLI);
        expect(fault).toBeUndefined();
        expect(Buffer.compare(image, segment.image)).toBe(0);
        expect(await differenceOf(bytes, segment, BROTLI)).toBeNull();

        const isWanted = (each: number | string): boolean => series.includes(each);
        const leadsIn = (commands: readonly Command[]) =>
          commands.filter(({ kind }) => wantsLeads && kind === 'lead');
        const found = await selected(bytes, {
          ids: () => series.filter((each) => typeof each === 'number'),
          hasName: isWanted,
          tags: new Set(wantsLeads ? [tagOf('lead')] : []),
        });
        const shown = found?.map((each) =>
          'data' in each
            ? [each.type, [...each.data]]
            : [each.at, pointsOf(each, isWanted), leadsIn(each.commands)],
        );
        const expected = payloads.map((each) => {
          const whole = batchOf(each);
          return whole
            ? [whole.at, pointsOf(whole, isWanted), leadsIn(whole.commands)]
            : [each.type, [...each.data]];
        });
        expect(shown).toEqual(expected);
      }),
      { numRuns: thorough(3_000, 40) },
    );
  });

  it('leaves out only entries that have nothing wanted, and counts them', async () => {
    const entries = fc.array(payload, { minLength: 1, maxLength: 25, size: 'max' });
    const wanted = fc.oneof(id, fc.constantFrom(...NAMES));
    let skippedInAll = 0;
    await fc.assert(
      fc.property(entries, wanted, fc.nat(10), async (payloads, series, skipsFrom) => {
        const bytes = await packBySeries(await segmentOf(payloads), STORING);
        const selection = {
          ids: () => (typeof series === 'number' ? [series] : []),
          hasName: (name: string) => name === series,
          tags: new Set([tagOf('lead')]),
        };
        const all = (await selected(bytes, selection, STORING)) ?? [];
        const skips = (index: number): boolean => index >= skipsFrom;

        const found = (await selected(bytes, { ...selection, skips }, STORING)) ?? [];

        let position = 0;
        for (const entry of found) {
          const skipped = 'data' in entry ? 0 : Number(entry.skipped);
          for (const each of all.slice(position, (position += skipped))) {
            expect(each).toMatchObject({ commands: [] });
            expect(each.index).toBeGreaterThan(skipsFrom);
          }
          expect({ ...entry, skipped: 0 }).toEqual({ ...all[position++], skipped: 0 });
          skippedInAll += skipped;
        }
        expect(position).toBe(payloads.length);
      }),
      { numRuns: thorough(2_000, 40) },
    );
    expect(skippedInAll).toBeGreaterThan(0);
  });

  it('holds a command with the most readings, all of one series', async () => {
    const length = LIMITS.readingsPerCommand;
    const columns = {
      ids: new Int32Array(length),
      values: Float64Array.from({ length }, (_, i) => i),
    };
    const commands = [{ kind: 'observe', source: 'carbon', names: [], ...columns } as const];
    const segment = await segmentOf([0, 1].map((i) => payloadOf({ at: BEGIN + i, commands })));

    expect(await differenceOf(await packBySeries(segment, BROTLI), segment, BROTLI)).toBeNull();
  });

  it('reads no other series than the selected series', async () => {
    const bytes = await packBySeries(await segmentOf(fleet(600, 4)), BROTLI);

    const found = await selected(bytes, { ids: () => [300], hasName: (name) => name === 's.300' });

    const points = found?.flatMap((each) => ('data' in each ? [] : pointsOf(each)));
    // The name has the same position in its command as two other names in theirs.
    expect(points?.filter((point) => !/,(300|"s\.\d+"),/.test(point))).toEqual([]);
    expect(points).toHaveLength(3 + 3);
    expect((await selected(bytes, ALL_SERIES))?.length).toBe(13);
  });

  it('refuses to select all readings if two of them claim one position', async () => {
    const ids = Int32Array.of(1, 0);
    const values = Float64Array.of(11, 10);
    const commands = [{ kind: 'observe', source: 'carbon', names: [], ids, values } as const];
    const segment = await segmentOf([payloadOf({ at: BEGIN, commands })]);
    // The block's table is compressed first. It ends with the position and the time of the last reading.
    let calls = 0;
    const compress = async (bytes: Uint8Array): Promise<Uint8Array> =>
      calls++ === 0 ? bytes.with(-2, 0) : Uint8Array.from(bytes);
    const faulty = { ...STORING, compressor: { ...STORING.compressor, compress } };

    const bytes = await packBySeries(segment, faulty);

    expect(await selected(bytes, { ...ALL_SERIES, ids: () => [1] }, STORING)).toHaveLength(1);
    expect(await selected(bytes, ALL_SERIES, STORING)).toBeNull();
  });
});

describe('the old file stays', () => {
  it('if the new file is no smaller', async () => {
    const file = await compressed(await segmentOf(fleet(3, 1)));
    expect(await repack(file, BROTLI)).toEqual({ outcome: 'no-smaller' });
  });

  it('if one series has so many readings that unpacking it would hold up a node', async () => {
    const values = Float64Array.from({ length: 50_001 }, (_, i) => ((i * i) % 9_973) / 100);
    const ids = new Int32Array(values.length);
    const commands = [{ kind: 'observe', source: 'carbon', names: [], ids, values } as const];
    const segment = await segmentOf([0, 1].map((i) => payloadOf({ at: BEGIN + i, commands })));

    const result = await repack(await compressed(segment, STORING), STORING);

    expect(result).toEqual({ outcome: 'series-too-long' });
  });

  it('if the old file is damaged', async () => {
    const file = await compressed(await segmentOf(fleet(300, 9)));
    expect(await repack(file, BROTLI)).toMatchObject({ outcome: 'repacked' });
    expect(await repack(file.with(400, Number(file[400]) ^ 1), BROTLI)).toMatchObject({
      outcome: 'damaged',
    });
  });

  it('if a fault changes any byte of any part, also a time or a name that unpacking never uses', async () => {
    const segment = await segmentOf(fleet(6, 3));
    const truth = await selected(await packBySeries(segment, STORING), ALL_SERIES, STORING);
    const problems = new Set<string | undefined>();
    // The parts are compressed in this order: the table of the only block, the remainder, the names, the outline.
    for (const part of [0, 2, 3]) {
      for (let offset = 0, length = 1; offset < length; offset++) {
        let calls = 0;
        const compress = async (bytes: Uint8Array): Promise<Uint8Array> => {
          if (calls++ !== part) return Uint8Array.from(bytes);
          ({ length } = bytes);
          return bytes.with(offset, Number(bytes[offset]) ^ 2);
        };
        const faulty = { ...STORING, compressor: { ...STORING.compressor, compress } };
        const bytes = await packBySeries(segment, faulty);
        const problem = await differenceOf(bytes, segment, STORING);
        if (problem === null) expect(await selected(bytes, ALL_SERIES, STORING)).toEqual(truth);
        problems.add(problem?.replace(/ \d+$/, ''));
      }
    }
    expect([...problems]).toContain('the new file does not unpack to the segment');
    expect([...problems]).toContain('the series of the new file differ in entry');
  });
});
