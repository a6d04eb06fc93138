/**
 * Reads the readings in one segment of the log: either the readings of one series, or per-minute aggregates of all
 * series.
 *
 * A segment holds a million readings, so other commands are not decoded if that can be avoided. In a damaged segment,
 * the intact entries are still read.
 */

import type { LogEntry } from '../../../log/entry.ts';
import type { Recording } from '../recording/recording.ts';
import { MinuteColumns } from './columns.ts';
import { readEntry, type ReadingsHandler } from './entry-readings.ts';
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

/** Returns the readings of one series in a segment, in time order. */
export async function readingsIn(
  recording: Recording,
  segment: SegmentRange,
  { id: wanted, name }: SeriesIdentity,
  onProgress: () => void,
): Promise<Times & { readonly readings: readonly Reading[] }> {
  let readings: Reading[] = [];
  const known = wanted < 0 ? NO_ID : wanted;
  const begin = (): ReadingsHandler => {
    readings = [];
    return (at, count, ids, values, { names = [] }) => {
      const position = names.indexOf(name);
      const named = position < 0 ? NO_ID : -1 - position;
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
  let positions = new Map<string, number>();
  const begin = (): ReadingsHandler => {
    [known, named, positions] = [new MinuteColumns(), new MinuteColumns(), new Map()];
    return (at, count, ids, values, { names = [] }) => {
      for (const name of names) if (!positions.has(name)) positions.set(name, positions.size);
      for (let i = 0; i < count; i++) {
        const id = ids[i] as number;
        if (id >= 0) known.add(id, at, values[i] as number);
        else named.add(positions.get(names[-1 - id] ?? '') ?? 0, at, values[i] as number);
      }
    };
  };
  const times = await takeReadings(recording, segment, begin, onProgress);
  return { ...times, known, named, names: [...positions.keys()] };
}

/**
 * Passes all readings of a segment to the handler that `begin` returns. If the fast read meets damage, `begin` is
 * called again and the segment is read a second time, entry by entry.
 */
export async function takeReadings(
  recording: Recording,
  { firstIndex: from, lastIndex: to }: SegmentRange,
  begin: () => ReadingsHandler,
  onProgress: () => void,
): Promise<Times> {
  let [fromAt, toAt] = [0, 0];
  let handle = begin();
  const read = (entry: LogEntry): void => {
    if (entry.index % PROGRESS_ENTRIES === 0) onProgress();
    toAt = readEntry(entry, handle) ?? toAt;
    if (fromAt === 0) fromAt = toAt;
  };
  if ((await recording.load({ from, to }))?.(read) === true) return { fromAt, toAt };
  [fromAt, toAt, handle] = [0, 0, begin()];
  for await (const item of recording.read({ from, to })) {
    if (item.kind === 'entry') read(item.entry);
  }
  return { fromAt, toAt };
}
