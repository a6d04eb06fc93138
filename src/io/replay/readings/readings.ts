/**
 * Reads one series from the recorded log for a plot: the minimum, the maximum and the last value in each time bucket.
 *
 * A query extracts only its own series. Series ids are reused, so a reading counts only if its id belonged to this
 * series at the time.
 *
 * A reading is plotted at the time at which it entered the log, and not at the timestamp that its sender gave it.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { firstTimeIn } from '../recording/first-entry.ts';
import type { Recording } from '../recording/recording.ts';
import { minutesOf, PlotBuckets, type Minute, type PlotColumns } from './buckets.ts';
import {
  readingsIn,
  type SegmentFindings,
  type SegmentRange,
  type SeriesSource,
} from './segment-readings.ts';
import type { SeriesIdentity } from './series-identity.ts';

export interface ReadingsQuery {
  readonly series: SeriesIdentity;
  /** The range in log time, as epoch milliseconds, inclusive at both ends. */
  readonly from: number;
  readonly to: number;
  readonly stepMs: number;
}

export interface ReadingsOptions {
  /**
   * A cache of each segment's start time, keyed by its first index. Queries fill it; pass the same map to the next
   * query.
   */
  readonly begins: Map<number, number>;
  /**
   * A cache of the minutes read from closed segments. It serves the next query for the same series, which matters most
   * for segments that are not packed by series.
   */
  readonly found: Map<string, FoundMinutes>;
  /** Entries after this index may still change, so a segment that reaches beyond it is never cached. */
  readonly committedIndex: number;
  /** Called at intervals. It may throw to cancel the query. */
  readonly onProgress: () => void;
}

/** The minutes of one series in a segment. */
export interface FoundMinutes extends SegmentFindings {
  readonly minutes: readonly Minute[];
}

/** The most damaged segments that a plot names. */
const DAMAGES_MAX = 10;

/** `damages` in the result has a sentence for each damaged segment that the plot had to read. */
export async function readingsOf(
  recording: Recording,
  query: ReadingsQuery,
  options: ReadingsOptions,
): Promise<PlotColumns & { readonly damages: readonly string[] }> {
  const { id, name } = query.series;
  const readSeries = recording.selectSeries({
    ids: () => (id < 0 ? [] : [id]),
    hasName: (each) => each === name,
    skips: () => true,
  });
  const source = { recording, readSeries };
  const buckets = new PlotBuckets(query);
  const segments = segmentsOf(recording);
  const first = await firstSegment(recording, segments, query.from, options);
  const add = query.stepMs >= MINUTE_MS ? addMinutes : addReadings;
  const damages: string[] = [];
  for (const segment of segments.slice(first)) {
    options.onProgress();
    const { damage, toAt } = await add(segment, { source, query, buckets, options });
    if (damage !== null && damages.length < DAMAGES_MAX) damages.push(damage);
    if (toAt > query.to) break;
  }
  return { ...buckets.columns(), damages };
}

interface Work {
  readonly source: SeriesSource;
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

/** Adds the individual readings of a segment. */
async function addReadings(
  segment: SegmentRange,
  { buckets, options: { onProgress }, query: { from, series, to }, source }: Work,
): Promise<SegmentFindings> {
  const { readings, ...findings } = await readingsIn(source, segment, series, onProgress);
  for (const { at, isNamed, value } of readings) {
    if (at >= from && at <= to && (isNamed || series.owns(at))) buckets.add(at, value);
  }
  return findings;
}

/** Adds the minutes of a segment, from the cache or else from the log. */
async function addMinutes(segment: SegmentRange, work: Work): Promise<SegmentFindings> {
  const { series } = work.query;
  const { committedIndex, found } = work.options;
  const isClosed = segment.lastIndex <= committedIndex;
  const key = `${segment.firstIndex} ${series.id} ${series.name}`;
  const read = (isClosed ? found.get(key) : undefined) ?? (await readMinutes(segment, work));
  if (isClosed && read.damage === null && !found.has(key)) {
    if (found.size >= FOUND_MAX) found.clear();
    found.set(key, read);
  }
  work.buckets.addMinutes(read.minutes, series);
  return read;
}

async function readMinutes(
  segment: SegmentRange,
  { options: { onProgress }, query: { series }, source }: Work,
): Promise<FoundMinutes> {
  const { readings, ...findings } = await readingsIn(source, segment, series, onProgress);
  // A series is sent by name only until its id is known, so the readings with the id count as the later ones.
  const named = minutesOf(readings.filter(({ isNamed }) => isNamed));
  const known = minutesOf(readings.filter(({ isNamed }) => !isNamed));
  return { ...findings, minutes: [...named, ...known] };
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
