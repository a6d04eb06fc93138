/** Rollups of readings say what the readings say. */

import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RollupFiles } from '../../../src/io/daemon/app/history/rollup-files.ts';
import { PlotBuckets } from '../../../src/io/replay/readings/buckets.ts';
import { MINUTE_MS, MinuteColumns } from '../../../src/io/replay/readings/columns.ts';
import { RecentReader } from '../../../src/io/replay/readings/recent.ts';
import { encodeRollup, Rollup } from '../../../src/io/replay/readings/rollup.ts';
import type { SeriesIdentity } from '../../../src/io/replay/readings/series-identity.ts';
import { limitedTo, openRecording } from '../../../src/io/replay/recording/recording.ts';
import { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';

type Reading = readonly [id: number, at: number, value: number];

const HOUR_MS = 60 * MINUTE_MS;

const readings = fc
  .array(
    fc.tuple(
      fc.oneof(fc.nat(5), fc.constantFrom(1_023, 1_024, 70_000)),
      fc.nat(HOUR_MS),
      fc.double({ noNaN: true, noDefaultInfinity: true }),
    ),
    { maxLength: 200 },
  )
  .map((list) => list.toSorted(([, a], [, b]) => a - b) as readonly Reading[]);

function columnsOf(list: readonly Reading[]): MinuteColumns {
  const columns = new MinuteColumns();
  for (const [id, at, value] of list) columns.add(id, at, value);
  return columns;
}

const reader = (bytes: Uint8Array) => (offset: number, length: number) =>
  Promise.resolve(bytes.subarray(offset, offset + length));

const series = (id: number): SeriesIdentity => ({ name: 'b', id, owns: () => true });

describe('a rollup', () => {
  it('gives for each series and minute the least, greatest and last reading', async () => {
    await fc.assert(
      fc.asyncProperty(readings, readings, async (known, named) => {
        const names = ['a', 'b', 'c'];
        const segment = {
          fromAt: 0,
          toAt: HOUR_MS,
          known: columnsOf(known),
          named: columnsOf(named.map(([id, at, value]) => [id % 3, at, value])),
          names,
        };
        const rollup = await Rollup.open(reader(await encodeRollup(segment)));
        for (const id of [0, 1_023, 1_024, 70_000, -1]) {
          const range = { from: 0, to: HOUR_MS, stepMs: MINUTE_MS };
          const [expected, found] = [new PlotBuckets(range), new PlotBuckets(range)];
          for (const [at, value] of [
            ...named.filter((each) => each[0] % 3 === 1),
            ...known.filter((each) => each[0] === id),
          ].map(([, at, value]) => [at - (at % MINUTE_MS), value] as const)) {
            expected.add(at, value);
          }
          for (const minutes of (await rollup?.minutes(id, 'b')) ?? []) {
            found.addMinutes(minutes, series(id));
          }
          expect(found.columns()).toEqual(expected.columns());
        }
      }),
      { numRuns: 50 },
    );
  });

  it('is never read where a byte of it is another one', async () => {
    const list = Array.from({ length: 500 }, (_, i) => [i % 7, i * 1_000, i] as const);
    const known = columnsOf(list);
    const segment = { fromAt: 0, toAt: 500_000, known, named: columnsOf([]), names: [] };
    const bytes = await encodeRollup(segment);
    const whole = await (await Rollup.open(reader(bytes)))?.minutes(3, 'b');
    for (let at = 0; at < bytes.length; at += 13) {
      const broken = bytes.slice();
      broken[at] = (broken[at] ?? 0) ^ 0x10;
      const rollup = await Rollup.open(reader(broken)).catch(() => null);
      const found = rollup === null ? null : await rollup.minutes(3, 'b');
      if (found !== null) expect(found).toEqual(whole);
    }
  });
});

describe('the files of rollups', () => {
  it('take no more than they may: the oldest go first, also those of an earlier process', async () => {
    const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const known = columnsOf(Array.from({ length: 99 }, (_, i) => [i, i * 1_000, Math.sin(i)]));
    const minutes = { fromAt: 1, toAt: 99_000, known, named: columnsOf([]), names: [] };
    const { length } = await encodeRollup(minutes);
    const segment = (i: number) => ({ firstIndex: 10 * i + 1, lastIndex: 10 * i + 10 });
    for (const [from, to] of [
      [0, 4],
      [4, 6],
    ] as const) {
      const files = new RollupFiles(folder, 3 * length);
      for (let i = from; i < to; i++) await files.save(segment(i), minutes);
      const isKept = async (i: number) => (await files.load(segment(i))) !== null;
      expect(await isKept(to - 1)).toBe(true);
      expect(await isKept(to - 3)).toBe(true);
      expect(await isKept(to - 4)).toBe(false);
      expect(await readdir(folder)).toHaveLength(3);
    }
    const files = new RollupFiles(folder, 3 * length);
    await files.forgetBefore(51);
    expect(await readdir(folder)).toEqual(['51-60.rollup']);
  });
});

describe('recent readings', () => {
  it('leave out the readings of a series that had the same id a moment ago', async () => {
    const scenario = new Scenario()
      .reading('gone', 1)
      .reading('gone', 2)
      .at('1:00')
      .forgets('gone');
    scenario.at('2:00').reading('new', 3).at('3:00').reading('new', 4);
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log });
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    onTestFinished(() => opened.recording.close());
    const query = { series: [{ name: 'new', id: 0, generation: 1 }] };
    const present = { appliedIndex: scenario.log.length, now: scenario.now };
    const found = await new RecentReader().read(opened.recording, query, present, () => undefined);
    expect(found[0]?.values).toEqual([3, 4]);
  });

  it('have the last hour and an older last value, over several segments and a second query', async () => {
    const scenario = new Scenario()
      .reading('rare', 7)
      .reading('earlier', 1)
      .reading('earlier', 2)
      .at('1:30:00')
      .reading('busy', 1);
    scenario.at('1:40:00').reading('busy', 2).reading('busy', 3);
    const first = { appliedIndex: scenario.log.length, now: scenario.now };
    scenario.at('2:35:00').reading('busy', 4);
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [2, 3, 4], segmentBytesMax: 128 });
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    onTestFinished(() => opened.recording.close());
    expect(opened.recording.segments.length).toBeGreaterThan(1);
    const wanted = ['rare', 'successor', 'busy'].map((name, id) => ({
      name,
      id,
      generation: id === 1 ? 1 : 0,
    }));
    const recent = new RecentReader();
    const read = async (present: typeof first) => {
      const recording = limitedTo(opened.recording, present.appliedIndex);
      const query = { series: wanted };
      const found = await recent.read(recording, query, present, () => undefined);
      return found.map(({ last, values }) => [last?.value, values]);
    };
    expect(await read(first)).toEqual([
      [7, []],
      [undefined, []],
      [3, [1, 3]],
    ]);
    const later = await read({ appliedIndex: scenario.log.length, now: scenario.now });
    expect(later).toEqual([
      [7, []],
      [undefined, []],
      [4, [3, 4]],
    ]);
  });
});
