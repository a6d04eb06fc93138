/**
 * Reads one series from the recorded log for a plot: the minimum, the maximum and the last value in each time bucket.
 *
 * A query extracts only its own series, and reports the segments for which a rollup would have helped. Series ids are
 * reused, so a reading counts only if its id belonged to this series at the time.
 */

import { firstTimeIn } from '../recording/first-entry.ts';
import type { Recording } from '../recording/recording.ts';
import { PlotBuckets, type PlotColumns } from './buckets.ts';
import { MINUTE_MS, MinuteColumns, type Minutes } from './columns.ts';
import type { Rollup } from './rollup.ts';
import { readingsIn, type SegmentRange } from './segment-readings.ts';
import type { SeriesIdentity } from './series-identity.ts';

/** The store for the rollups of closed segments. */
export interface Rollups {
  /** Returns the rollup of a segment, or null if it is missing or damaged. */
  load(segment: SegmentRange): Promise<Rollup | null>;
  /** Reports that a query had to read the segment itself, so a rollup of it is worth making. */
  want(segment: SegmentRange): void;
}

export interface ReadingsQuery {
  readonly series: SeriesIdentity;
  /** The range in log time, as epoch milliseconds, inclusive at both ends. */
  readonly from: number;
  readonly to: number;
  readonly stepMs: number;
}

export interface ReadingsOptions {
  /** If null, every query reads the log. */
  readonly rollups: Rollups | null;
  /**
   * A cache of each segment's start time, keyed by its first index. Queries fill it; pass the same map to the next
   * query.
   */
  readonly begins: Map<number, number>;
  /**
   * A cache of the minutes read from closed segments that have no rollup. It serves the next query for the same series.
   */
  readonly found: Map<string, FoundMinutes>;
  /** Entries after this index may still change, so a segment that reaches beyond it is never cached. */
  readonly committedIndex: number;
  /** Called at intervals. It may throw to cancel the query. */
  readonly onProgress: () => void;
}

/** The minutes of one series in a segment, and the time of the segment's last entry. */
export interface FoundMinutes {
  readonly minutes: readonly Minutes[];
  readonly toAt: number;
}

export async function readingsOf(
  recording: Recording,
  query: ReadingsQuery,
  options: ReadingsOptions,
): Promise<PlotColumns> {
  const buckets = new PlotBuckets(query);
  const segments = segmentsOf(recording);
  const first = await firstSegment(recording, segments, query.from, options);
  for (const segment of segments.slice(first)) {
    options.onProgress();
    const toAt =
      query.stepMs >= MINUTE_MS
        ? await addMinutes(recording, segment, { query, buckets, options })
        : await addReadings(recording, segment, { query, buckets, options });
    if (toAt > query.to) break;
  }
  return buckets.columns();
}

interface Work {
  readonly query: ReadingsQuery;
  readonly buckets: PlotBuckets;
  readonly options: ReadingsOptions;
}

function segmentsOf({ segments }: Recording): readonly SegmentRange[] {
  return segments.map((firstIndex, i) => {
    const next = segments[i + 1];
    return { firstIndex, lastIndex: next === undefined ? Number.MAX_SAFE_INTEGER : next - 1 };
  });
}

/**
 * Adds the individual readings of a segment. Like {@link addMinutes}, it returns the time of the segment's last entry.
 */
async function addReadings(
  recording: Recording,
  segment: SegmentRange,
  { options: { onProgress }, query: { from, series, to }, buckets }: Work,
): Promise<number> {
  const { readings, toAt } = await readingsIn(recording, segment, series, onProgress);
  for (const { at, isNamed, value } of readings) {
    if (at >= from && at <= to && (isNamed || series.owns(at))) buckets.add(at, value);
  }
  return toAt;
}

async function addMinutes(
  recording: Recording,
  segment: SegmentRange,
  work: Work,
): Promise<number> {
  const { query, buckets } = work;
  const { minutes, toAt } = await minutesOf(recording, segment, work);
  for (const each of minutes) buckets.addMinutes(each, query.series);
  return toAt;
}

/** Returns the minutes of one series in a segment. Tries the rollup, then the cache, then the log. */
async function minutesOf(
  recording: Recording,
  segment: SegmentRange,
  { options, query: { series } }: Work,
): Promise<FoundMinutes> {
  const { committedIndex, found, onProgress, rollups } = options;
  const isClosed = segment.lastIndex <= committedIndex;
  const rollup = isClosed ? await rollups?.load(segment) : null;
  const kept = (await rollup?.minutes(series.id, series.name)) ?? null;
  if (kept !== null) return { minutes: kept, toAt: rollup?.toAt ?? 0 };
  const key = `${segment.firstIndex} ${series.id} ${series.name}`;
  const known = isClosed ? found.get(key) : undefined;
  if (known !== undefined) return known;
  const { readings, toAt } = await readingsIn(recording, segment, series, onProgress);
  const columns = new MinuteColumns();
  for (const { at, isNamed, value } of readings) columns.add(isNamed ? 0 : 1, at, value);
  const read = { minutes: [columns.minutesOf(0), columns.minutesOf(1)], toAt };
  if (!isClosed) return read;
  rollups?.want(segment);
  if (found.size >= FOUND_MAX) found.clear();
  found.set(key, read);
  return read;
}

/** The most entries in the cache `found`, at a few kilobytes each. A full cache is cleared. */
const FOUND_MAX = 4_096;

/**
 * Returns the position of the segment that contains the time `at`, or 0 if the log begins later. The times of the
 * snapshots narrow the binary search, so few segments have to be opened.
 */
async function firstSegment(
  recording: Recording,
  segments: readonly SegmentRange[],
  at: number,
  { begins, onProgress }: ReadingsOptions,
): Promise<number> {
  const before = recording.manifests.findLast((each) => each.at <= at)?.index ?? 0;
  const behind = recording.manifests.find((each) => each.at > at)?.index ?? Infinity;
  let low = Math.max(
    0,
    segments.findLastIndex(({ firstIndex }) => firstIndex <= before),
  );
  let high = Math.max(
    low,
    segments.findLastIndex(({ firstIndex }) => firstIndex <= behind),
  );
  while (low < high) {
    onProgress();
    const middle = Math.ceil((low + high) / 2);
    const { firstIndex: from, lastIndex: to } = segments[middle] as SegmentRange;
    const begin = begins.get(from) ?? (await firstTimeIn(recording, { from, to }));
    if (begin !== null) begins.set(from, begin);
    if (begin !== null && begin <= at) low = middle;
    else high = middle - 1;
  }
  return low;
}
