/**
 * Reads the readings in one segment of the log: either the readings of one series, or per-minute aggregates of all
 * series.
 *
 * A segment holds a million readings, so other commands are not decoded if that can be avoided. In a damaged segment,
 * the intact entries are still read.
 */

import { decodeBatch } from '../../../log/codec.ts';
import { takeEncoded, type TakeColumns } from '../../../log/encoded-readings.ts';
import type { LogEntry } from '../../../log/entry.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { MinuteColumns } from './columns.ts';
import type { SegmentMinutes } from './rollup.ts';
import type { SeriesIdentity } from './series-identity.ts';

/** A range of log indexes that lies within one segment. */
export interface SegmentRange {
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** The times of a segment's first and last entry, as epoch milliseconds; 0 if it has no entry with commands. */
interface Times {
  readonly fromAt: number;
  readonly toAt: number;
}

/** An id below zero stands for a name: `names[-1 - id]`. */
export type Take = (
  at: number,
  count: number,
  ids: Int32Array,
  values: Float64Array,
  names: readonly string[],
) => void;

/** One reading. `isNamed` says that it came with the name of its series, and not with its id. */
export interface Reading {
  readonly at: number;
  readonly value: number;
  readonly isNamed: boolean;
}

/** The number of entries that are read between two calls of `onProgress`. */
const PROGRESS_ENTRIES = 64;
/** An id that matches no reading. Negative ids refer to a command's names, and no command has this many names. */
const NO_ID = -(2 ** 31);
const NO_NAMES: readonly string[] = [];

/** Returns the readings of one series in a segment, in time order. */
export async function readingsIn(
  recording: Recording,
  segment: SegmentRange,
  { id: wanted, name }: SeriesIdentity,
  onProgress: () => void,
): Promise<Times & { readonly readings: readonly Reading[] }> {
  let readings: Reading[] = [];
  const known = wanted < 0 ? NO_ID : wanted;
  const begin = (): Take => {
    readings = [];
    return (at, count, ids, values, names) => {
      const place = names.length === 0 ? -1 : names.indexOf(name);
      const named = place < 0 ? NO_ID : -1 - place;
      for (let i = 0; i < count; i++) {
        const id = ids[i] as number;
        if (id !== known && id !== named) continue;
        readings.push({ at, value: values[i] as number, isNamed: id < 0 });
      }
    };
  };
  return { ...(await takeReadings(recording, segment, begin, onProgress)), readings };
}

/** Returns the per-minute aggregates of all series in a segment. */
export async function minutesIn(
  recording: Recording,
  segment: SegmentRange,
  onProgress: () => void,
): Promise<SegmentMinutes> {
  let [known, named] = [new MinuteColumns(), new MinuteColumns()];
  let places = new Map<string, number>();
  const begin = (): Take => {
    [known, named, places] = [new MinuteColumns(), new MinuteColumns(), new Map()];
    return (at, count, ids, values, names) => {
      for (const name of names) if (!places.has(name)) places.set(name, places.size);
      for (let i = 0; i < count; i++) {
        const id = ids[i] as number;
        if (id >= 0) known.add(id, at, values[i] as number);
        else named.add(places.get(names[-1 - id] ?? '') ?? 0, at, values[i] as number);
      }
    };
  };
  const times = await takeReadings(recording, segment, begin, onProgress);
  return { ...times, known, named, names: [...places.keys()] };
}

/**
 * Passes all readings of a segment to the handler that `begin` returns. If the fast read meets damage, `begin` is
 * called again and the segment is read a second time, entry by entry.
 */
export async function takeReadings(
  recording: Recording,
  { firstIndex: from, lastIndex: to }: SegmentRange,
  begin: () => Take,
  onProgress: () => void,
): Promise<Times> {
  let taken = new Taken(begin(), onProgress);
  const entries = await recording.load({ from, to });
  if (entries?.((entry) => taken.entry(entry)) === true) return taken;
  taken = new Taken(begin(), onProgress);
  for await (const item of recording.read({ from, to })) {
    if (item.kind === 'entry') taken.entry(item.entry);
  }
  return taken;
}

class Taken implements Times {
  fromAt = 0;
  toAt = 0;
  readonly #take: Take;
  readonly #takeKnown: TakeColumns;
  readonly #onProgress: () => void;

  constructor(take: Take, onProgress: () => void) {
    this.#take = take;
    this.#takeKnown = (at, count, ids, values) => take(at, count, ids, values, NO_NAMES);
    this.#onProgress = onProgress;
  }

  entry({ data, index, type }: LogEntry): void {
    if (index % PROGRESS_ENTRIES === 0) this.#onProgress();
    if (type !== COMMANDS) return;
    const at = takeEncoded(data, this.#takeKnown) ?? this.#decoded(data);
    if (this.fromAt === 0) this.fromAt = at;
    this.toAt = at;
  }

  #decoded(data: Uint8Array): number {
    const { at, commands } = decodeBatch(data);
    for (const command of commands) {
      if (command.kind !== 'observe') continue;
      const { ids, names, values } = command;
      this.#take(at, ids.length, ids, values, names);
    }
    return at;
  }
}
