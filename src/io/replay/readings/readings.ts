/**
 * The readings of one series for a plot: the least, the greatest and the last value of each step, from the
 * recorded log.
 *
 * Promise: a query reads the log for its series only, and says of which segments a rollup would have helped. A series
 * is found by its id only while that id was its own, so that readings of another series are never shown as its.
 */

import { decodeBatch } from '../../../log/codec.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { MINUTE_MS, MinuteColumns, type Minutes } from './columns.ts';
import type { Rollup } from './rollup.ts';
import { readingsIn, type SegmentRange } from './segment-readings.ts';
import type { SeriesIdentity } from './series-identity.ts';
import { Steps, type PlotColumns } from './steps.ts';

/** Keeps rollups of closed segments. */
export interface Rollups {
  /** Null where there is none, or it is damaged. */
  load(segment: SegmentRange): Promise<Rollup | null>;
  /** Somebody had to read the segment itself. */
  want(segment: SegmentRange): void;
}

export interface ReadingsQuery {
  readonly series: SeriesIdentity;
  /** Log times in milliseconds since 1970; both ends belong to the range. */
  readonly from: number;
  readonly to: number;
  readonly stepMs: number;
}

export interface ReadingsOptions {
  /** Null reads the log each time. */
  readonly rollups: Rollups | null;
  /** When segments begin, by their first index: filled here, and worth keeping for the next query. */
  readonly begins: Map<number, number>;
  /** What was read of closed segments without a rollup, for the next query about the same series. */
  readonly found: Map<string, FoundMinutes>;
  /** What is behind it may still change. */
  readonly committedIndex: number;
  /** Called now and then; what it throws ends the reading. */
  readonly onProgress: () => void;
}

/** The minutes of one series in a segment, and the last time of that segment. */
export interface FoundMinutes {
  readonly minutes: readonly Minutes[];
  readonly toAt: number;
}

export async function readingsOf(
  recording: Recording,
  query: ReadingsQuery,
  options: ReadingsOptions,
): Promise<PlotColumns> {
  const steps = new Steps(query);
  const segments = segmentsOf(recording);
  const first = await firstSegment(recording, segments, query.from, options);
  for (const segment of segments.slice(first)) {
    options.onProgress();
    const toAt =
      query.stepMs >= MINUTE_MS
        ? await addMinutes(recording, segment, { query, steps, options })
        : await addReadings(recording, segment, { query, steps, options });
    if (toAt > query.to) break;
  }
  return steps.columns();
}

interface Work {
  readonly query: ReadingsQuery;
  readonly steps: Steps;
  readonly options: ReadingsOptions;
}

function segmentsOf({ segments }: Recording): readonly SegmentRange[] {
  return segments.map((firstIndex, i) => {
    const next = segments[i + 1];
    return { firstIndex, lastIndex: next === undefined ? Number.MAX_SAFE_INTEGER : next - 1 };
  });
}

/** Adds single readings; gives the last time of the segment, as {@link addMinutes} does. */
async function addReadings(
  recording: Recording,
  segment: SegmentRange,
  { options: { onProgress }, query: { from, series, to }, steps }: Work,
): Promise<number> {
  const { readings, toAt } = await readingsIn(recording, segment, series, onProgress);
  for (const { at, isNamed, value } of readings) {
    if (at >= from && at <= to && (isNamed || series.owns(at))) steps.add(at, value);
  }
  return toAt;
}

async function addMinutes(
  recording: Recording,
  segment: SegmentRange,
  work: Work,
): Promise<number> {
  const { query, steps } = work;
  const { minutes, toAt } = await minutesOf(recording, segment, work);
  for (const each of minutes) steps.addMinutes(each, query.series);
  return toAt;
}

/** The minutes of one series: from the rollup, from an earlier answer, or from the log. */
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

/** Segments whose minutes of a series are remembered: some kilobytes each. */
const FOUND_MAX = 4_096;

/**
 * The position of the segment that holds a time, or of the first one. The snapshots, whose times are known, leave few
 * segments to look into.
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
    const segment = segments[middle] as SegmentRange;
    const begin = begins.get(segment.firstIndex) ?? (await beginOf(recording, segment));
    if (begin !== null) begins.set(segment.firstIndex, begin);
    if (begin !== null && begin <= at) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Null where a segment holds no time. */
async function beginOf(
  recording: Recording,
  { firstIndex: from, lastIndex: to }: SegmentRange,
): Promise<number | null> {
  for await (const item of recording.read({ from, to })) {
    if (item.kind === 'entry' && item.entry.type === COMMANDS) {
      return decodeBatch(item.entry.data).at;
    }
  }
  return null;
}
