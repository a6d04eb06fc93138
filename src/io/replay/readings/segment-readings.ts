/**
 * Reads the readings of some series in one segment of the log.
 *
 * A segment by series gives just those series. Any other segment is read whole, but its other commands are not decoded
 * if that can be avoided. In a damaged segment, the intact readings are still read.
 */

import type { SelectedEntry } from '#log/by-series/select.ts';
import type { ReadSeries } from '#log/read-series.ts';
import type { Recording } from '../recording/recording.ts';
import { readEntry, type ReadingsHandler } from './entry-readings.ts';
import type { SeriesIdentity } from './series-identity.ts';

/** The log, and the reader of the series that a query has selected in it. */
export interface SeriesSource {
  readonly recording: Recording;
  readonly readSeries: ReadSeries;
}

/** A range of log indexes that lies within one segment. */
export interface SegmentRange {
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** What reading a segment has found besides its readings. */
export interface SegmentFindings {
  /** The times of the segment's first and last entry, as epoch milliseconds; 0 if it has no entry with commands. */
  readonly fromAt: number;
  readonly toAt: number;
  /** A sentence about the first damage in the segment, or null if no damage was met. */
  readonly damage: string | null;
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
  source: SeriesSource,
  segment: SegmentRange,
  { id: wanted, name }: SeriesIdentity,
  onProgress: () => void,
): Promise<SegmentFindings & { readonly readings: readonly Reading[] }> {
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
  return { ...(await takeReadings(source, segment, begin, onProgress)), readings };
}

/**
 * Passes at least the selected readings of a segment to the handler that `begin` returns. If the fast read meets damage,
 * `begin` is called again and the segment is read a second time, entry by entry.
 */
export async function takeReadings(
  { readSeries, recording }: SeriesSource,
  { firstIndex: from, lastIndex: to }: SegmentRange,
  begin: () => ReadingsHandler,
  onProgress: () => void,
): Promise<SegmentFindings> {
  let fromAt = 0;
  let toAt = 0;
  let damage: string | null = null;
  let handle = begin();
  const read = (entry: SelectedEntry): void => {
    if (entry.index % PROGRESS_ENTRIES === 0) onProgress();
    toAt = readEntry(entry, handle) ?? toAt;
    if (fromAt === 0) fromAt = toAt;
  };
  const selected = await readSeries({ from, to });
  for (const entry of selected ?? []) read(entry);
  if (selected !== null || (await recording.load({ from, to }))?.(read) === true)
    return { fromAt, toAt, damage };
  [fromAt, toAt, handle] = [0, 0, begin()];
  for await (const item of recording.read({ from, to })) {
    if (item.kind === 'entry') read(item.entry);
    if (item.kind !== 'damage' || item.damage.index < from || item.damage.index > to) continue;
    damage ??= `readings may be missing, because ${item.damage.file} of the log is damaged: ${item.damage.what}`;
    if (item.remains !== undefined) read(item.remains);
  }
  return { fromAt, toAt, damage };
}
