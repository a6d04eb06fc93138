/** The readings of a series for a plot, read from a real log: the same whichever way they are found. */

import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { readingsOf, type ReadingsOptions } from '../../../src/io/replay/readings/readings.ts';
import { identityOf } from '../../../src/io/replay/readings/series-identity.ts';
import { openRecording, type Recording } from '../../../src/io/replay/recording/recording.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { flipByte, packBySeries, record, temporaryFolder } from '../cli/recording.ts';

const BEGIN = 1_700_000_000_000 - (1_700_000_000_000 % 60_000);
const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const SERIES = 40;
const ENTRIES = 240;

const valueOf = (id: number, second: number): number => Math.round(1_000 * Math.sin(second + id));

/** Each second a reading of each series; the first entry brings their names. */
function readings(second: number, { isNamed }: { readonly isNamed: boolean }): Command {
  const names = isNamed ? Array.from({ length: SERIES }, (_, id) => `s.${id}`) : [];
  const ids = Int32Array.from({ length: SERIES }, (_, id) => (isNamed ? -1 - id : id));
  const values = Float64Array.from(ids, (_, id) => valueOf(id, second));
  return { kind: 'observe', source: 'carbon', names, ids, values };
}

async function recorded(batches: readonly Uint8Array[], snapshotsAt: readonly number[]) {
  const folder = await temporaryFolder();
  const log = await record(folder, { batches, snapshotsAt, segmentBytesMax: 16 * 1_024 });
  return { folder, log };
}

async function opened(folder: string): Promise<Recording> {
  const result = await openRecording(folder);
  if (!result.ok) throw new Error(result.message);
  onTestFinished(() => result.recording.close());
  return result.recording;
}

const batches = Array.from({ length: ENTRIES }, (_, second) =>
  encodeBatch({
    at: BEGIN + second * SECOND_MS,
    // Names come again in the midst of the log, from a sender that did not know their ids.
    commands: [readings(second, { isNamed: second % 100 === 0 })],
  }),
);

function options(over: Partial<ReadingsOptions> = {}): ReadingsOptions {
  return {
    begins: new Map(),
    found: new Map(),
    committedIndex: ENTRIES,
    onProgress: () => undefined,
    ...over,
  };
}

/** What a plot of a series must show, from the values that were sent. */
function expected(id: number, fromS: number, toS: number, stepS: number) {
  const steps = new Map<number, number[]>();
  for (let second = fromS; second <= toS; second++) {
    const at = BEGIN + Math.floor(second / stepS) * stepS * SECOND_MS;
    steps.set(at, [...(steps.get(at) ?? []), valueOf(id, second)]);
  }
  return {
    at: [...steps.keys()],
    min: Array.from(steps.values(), (each) => Math.min(...each)),
    max: Array.from(steps.values(), (each) => Math.max(...each)),
    last: Array.from(steps.values(), (each) => each.at(-1)),
    damages: [],
  };
}

describe('a plot of a series', () => {
  it('is the same from segments in each packing, and from an earlier answer', async () => {
    const { folder, log } = await recorded(batches, [90]);
    const series = { name: 's.7', id: 7, owns: () => true };
    const to = BEGIN + 179 * SECOND_MS;
    const minutes = { series, from: BEGIN + MINUTE_MS, to, stepMs: MINUTE_MS };
    const seconds = { series, from: BEGIN + 65 * SECOND_MS, to, stepMs: 5 * SECOND_MS };
    for (const packing of ['plain', 'compressed', 'by series']) {
      if (packing === 'compressed') await log.compressClosed();
      if (packing === 'by series') expect((await packBySeries(log)).length).toBeGreaterThan(5);
      const recording = await opened(folder);
      expect(recording.segments.length).toBeGreaterThan(5);
      const asked = options();
      const first = await readingsOf(recording, minutes, asked);
      expect(first).toEqual(expected(7, 60, 179, 60));
      expect(await readingsOf(recording, seconds, asked)).toEqual(expected(7, 65, 179, 5));
      const reads = { count: 0 };
      const counting: Recording = {
        ...recording,
        load: (range) => {
          reads.count++;
          return recording.load(range);
        },
      };
      expect(await readingsOf(counting, minutes, asked)).toEqual(first);
      expect(reads.count).toBe(0);
      // Without the earlier answer, only a segment by series need not be loaded whole.
      expect(await readingsOf(counting, minutes, options())).toEqual(first);
      expect(reads.count === 0).toBe(packing === 'by series');
    }
  });

  it('has what is intact where a segment is damaged', async () => {
    const { folder } = await recorded(batches, []);
    await flipByte(path.join(folder, 'log'), 3);
    const recording = await opened(folder);
    const series = { name: 's.7', id: 7, owns: () => true };
    const range = { from: BEGIN, to: BEGIN + ENTRIES * SECOND_MS };
    const plot = await readingsOf(recording, { series, ...range, stepMs: SECOND_MS }, options());
    expect(plot.at).toHaveLength(ENTRIES - 1);
    const missing = expected(7, 0, ENTRIES - 1, 1).at.filter((at) => !plot.at.includes(at));
    expect(missing).toHaveLength(1);
    expect(plot.damages).toEqual([
      expect.stringMatching(/^readings may be missing, because .* damaged/),
    ]);
  });

  it('never shows the readings of a forgotten series as those of the one that has its id now', async () => {
    const forgotten = ENTRIES / 2;
    const story = batches.slice(0, forgotten);
    const at = (index: number): number => BEGIN + index * SECOND_MS;
    story.push(
      encodeBatch({
        at: at(forgotten),
        commands: [
          { kind: 'reducers', version: REDUCERS_MAX },
          { kind: 'forgetSeries', ids: Int32Array.of(7), knownUntil: at(forgotten) },
          {
            kind: 'observe',
            source: 'carbon',
            names: ['new'],
            ids: Int32Array.of(-1),
            values: Float64Array.of(5_000),
          },
        ],
      }),
    );
    for (let index = forgotten + 1; index < ENTRIES; index++) {
      const ids = Int32Array.of(7);
      const values = Float64Array.of(5_000 + index);
      const command = { kind: 'observe', source: 'carbon', names: [], ids, values } as const;
      story.push(encodeBatch({ at: at(index), commands: [{ ...command, generation: 1 }] }));
    }
    const { folder } = await recorded(story, [60, 119, 150]);
    const recording = await opened(folder);
    const range = { from: BEGIN, to: at(ENTRIES) };
    const plotOf = async (name: string, now: { id: number; isReused: boolean } | null) => {
      const series = await identityOf(recording, name, now, range.to);
      return readingsOf(recording, { series, ...range, stepMs: SECOND_MS }, options());
    };
    const now = await plotOf('new', { id: 7, isReused: true });
    expect(Math.min(...now.min)).toBe(5_000);
    // The snapshot at 150 is the first that knows whose the id is.
    expect(now.at).toEqual([at(forgotten), ...now.at.filter((each) => each >= at(149))]);
    expect(now.last.at(-1)).toBe(5_000 + ENTRIES - 1);
  });
});
