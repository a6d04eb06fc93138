/**
 * Inserts a point into the samples of a series, at its own time, and learns the interval of the series.
 *
 * `windows/layout.ts` describes the samples. The constants below are positions in their header.
 */

import { fallAfter, removeDipsAround } from '../windows/counters.ts';
import {
  emptyPoints,
  endOfPointsUntil,
  newestTime,
  POINTS_MAX,
  POINTS_MIN,
  pointsAt,
  pointsMaxOf,
  sectionOf,
  SINCE,
} from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import {
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  takesDifferences,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { dropSummariesBefore, hasSummaries, summarize } from '../windows/summaries.ts';
import {
  FAR_MS,
  isUneven,
  JITTER_MS,
  learn,
  MINUTE_MS,
  SECOND_MS,
  stepEndAt,
  VOTES,
  VOTES_MAX,
} from './intervals.ts';
import { addOwed, dropOwedBefore, IN_A_ROW, INTERVAL, splitOwed } from './owed.ts';
import type { StepRules } from './rules.ts';
import { RECENT_GAPS, reviewGaps } from './usual-gaps.ts';

/** Holds the newest timestamp as its sender wrote it, before jitter was removed. */
export const STAMP = 6;
/** Holds the time that the points of the last arrival span, or 0 if the last arrival was a single point. */
export const BATCH_MS = 7;
/** Holds 1 if a poll delivered the last point. */
export const IS_POLLED = 8;
/** Holds the listening time since which every arriving point was older than the newest point, or 0. */
const OLDER_SINCE = 9;

const BATCH_MS_MAX = 2 * MINUTE_MS;

/** Whether the last point that arrived is older than the newest point. */
export function isLate(samples: Samples): boolean {
  return samples[OLDER_SINCE] !== 0;
}

/** Whether the two newest points have the same time. */
export function isRepeated(samples: Samples): boolean {
  return samples.length - pointsAt(samples) >= 4 && samples.at(-4) === samples.at(-2);
}

/**
 * Returns the samples with the point added, or `before` itself if a poll repeats a known point. `closed` is the end of
 * the earliest step that may still be evaluated. Points that no such step needs are dropped. `learnsGaps` says
 * whether to learn the usual gaps of the series too.
 *
 * With `isInPlace`, the point is added to `before`, and the result is a copy only if the length has changed. The point must
 * then be {@link isAppended}. Only the {@link changingFrontOf} and the values of a counter's dip may change besides, because
 * `OwnedWindows` can undo nothing else.
 */
export function withPoint(
  before: Samples,
  windows: readonly Window[],
  point: Point,
  closed: number,
  rules: StepRules,
  learnsGaps = false,
  isInPlace = false,
): Samples {
  // Steps that have closed in silence begin again at the newest point, if the missing points turn up.
  const from = closed > newestTime(before) + MINUTE_MS ? newestTime(before) : closed;
  const edge = from - longestMs(windows);
  if (point.replaces && isKnown(before, windows, point, edge)) return before;
  const { length } = before;
  let samples = isInPlace ? (before as number[]) : before.slice();
  if (isClockSetBack(before, point)) samples = emptyPoints(windows);
  const newest = newestTime(samples);
  // An edit has made the check ignore the usual gaps.
  if (!learnsGaps && isUneven(samples)) samples[IN_A_ROW] = 1;
  const time = timeOf(samples, point, newest);
  const isInDoubt = learnsGaps && (samples[VOTES] !== VOTES_MAX || time - newest > FAR_MS);
  const kept = isInDoubt ? RECENT_GAPS + 1 : POINTS_MIN;
  // Adding 0 turns minus zero into zero, which snapshots cannot tell apart.
  const value = point.value + 0;
  const end = endOfPointsUntil(samples, time);
  // `rate` and `delta` need the last point before their window. A plain input needs the last point before the step.
  const lastBefore = windows.some(takesDifferences) ? edge : from;
  const isNewest = end === samples.length && time > newest;
  const dropsOldest = isNewest && isOldestUnused(samples, kept, edge, lastBefore);
  // A full list summarizes its oldest point before the new point is added, so that the list need not grow.
  const isFull = isNewest && !dropsOldest && overflows(samples, windows, time, rules, 1);
  if (end === pointsAt(samples)) noteOldest(samples, windows, time);
  if (isFull) summarizeOldest(samples, windows, from, time, rules);
  if (point.replaces && !isNewest && end > pointsAt(samples) && samples[end - 2] === time)
    samples[end - 1] = value;
  else if (dropsOldest || isFull) shiftIn(samples, time, value);
  else samples.splice(end, 0, time, value);
  const hasGrown = samples.length > length;
  if (time < newest) splitOwed(samples, time, value);
  if (rules.realSenders && isCounter(windows))
    removeDipsAround(samples, endOfPointsUntil(samples, time) - 2);
  noteArrival(samples, point, time - newest);
  while (isOldestUnused(samples, kept + 1, edge, lastBefore)) samples.splice(pointsAt(samples), 2);
  if (!isFull && overflows(samples, windows, time, rules, 0)) {
    summarizeOldest(samples, windows, from, time, rules);
    samples.splice(pointsAt(samples), 2);
  }
  // No step before the oldest point can be evaluated, so the summaries stay bounded however long a batch is.
  const oldest = samples[pointsAt(samples)] as number;
  for (const window of windows)
    dropSummariesBefore(samples, window, Math.max(from, oldest) - window.ms - 1, oldest);
  dropOwedBefore(samples, edge);
  if (isInDoubt) reviewGaps(samples);
  // An array that has changed its length keeps unused capacity, so copy it.
  return !hasGrown && samples.length === length ? samples : samples.slice();
}

/** Whether {@link withPoint} puts a point after all other points. */
export function isAppended(samples: Samples, { replaces, time }: Point): boolean {
  return !replaces && time >= (samples[STAMP] as number) && time >= newestTime(samples);
}

/** Returns how many of the first numbers may change if a point is appended: all up to the last point that may be dropped. */
export function changingFrontOf(
  samples: Samples,
  windows: readonly Window[],
  closed: number,
): number {
  const edge = closed - longestMs(windows);
  let end = pointsAt(samples);
  while (end < samples.length && (samples[end] as number) < edge) end += 2;
  // One more point may go into the summaries.
  return end + 2;
}

/** Whether all windows of an input take it for a counter. */
function isCounter(windows: readonly Window[]): boolean {
  return windows.length > 0 && windows.every(({ name }) => name === 'rate');
}

function longestMs(windows: readonly Window[]): number {
  let longest = 0;
  for (const { ms } of windows) longest = Math.max(longest, ms);
  return longest;
}

/** Whether the samples have this point, or may have dropped it. After a failover, the new poller sends all points again. */
function isKnown(
  samples: Samples,
  windows: readonly Window[],
  { time, value }: Point,
  edge: number,
): boolean {
  const end = endOfPointsUntil(samples, time);
  if (end > pointsAt(samples)) return samples[end - 2] === time && samples[end - 1] === value;
  return time < edge || hasAnySummaries(samples, windows);
}

/** Whether only older points have arrived for two intervals, and for at least a minute. */
function isClockSetBack(samples: Samples, { now, replaces, time }: Point): boolean {
  const since = samples[OLDER_SINCE] as number;
  if (since === 0 || replaces || time >= newestTime(samples)) return false;
  return now - since >= Math.max(2 * (samples[INTERVAL] as number), MINUTE_MS);
}

/** Returns the time at which a point counts. If the point is the newest, learns from the gap before it. */
function timeOf(samples: number[], { replaces, time, value }: Point, newest: number): number {
  const gapMs = time - (samples[STAMP] as number);
  samples[STAMP] = Math.max(time, samples[STAMP] as number);
  if (newest === 0) return time;
  // No point of an uneven series is due at any time.
  if (isUneven(samples)) return gapMs >= 0 ? Math.max(time, newest) : time;
  const formerMs = samples[INTERVAL] as number;
  const inARow = samples[IN_A_ROW] as number;
  if (gapMs > 0) learn(samples, gapMs);
  const intervalMs = samples[INTERVAL] as number;
  const due = newest + Math.round((time - newest) / intervalMs) * intervalMs;
  // A short interval that only one gap suggests may come from points that were swapped.
  const isTrusted = intervalMs >= 10 * SECOND_MS || (samples[VOTES] as number) > 1;
  const isDue =
    !replaces && isTrusted && Math.abs(time - due) <= Math.min(JITTER_MS, 0.4 * intervalMs);
  // Stamps that jitter around the end of a step settle on its later side, so that all series of a sender agree.
  const settled = isDue && stepEndAt(time, intervalMs) <= due ? due : time;
  // The newest point may have been moved forward. A point with the same or a later stamp still comes after it.
  const own = gapMs >= 0 ? Math.max(settled, newest) : settled;
  // A series that settles leaves one step without a point, so it owes that point too.
  const owes =
    (inARow >= 3 && own - newest > formerMs) || (isDue && settled !== due && own > newest);
  if (owes) addOwed(samples, newest, own, value);
  return own;
}

/** Records in each window that it has seen all points from `time` on. */
function noteOldest(samples: number[], windows: readonly Window[], time: number): void {
  for (const window of windows) {
    const since = sectionOf(samples, window) + SINCE;
    samples[since] = samples[READ_AT] === NEVER ? time : Math.min(samples[since] as number, time);
  }
}

/** `aheadMs` is how much later the point is than the newest point before it. */
function noteArrival(samples: number[], point: Point, aheadMs: number): void {
  const { logTime, now, replaces } = point;
  const isInBatch = samples[READ_AT] !== NEVER && now - (samples[READ_AT] as number) < SECOND_MS;
  const batchMs = (samples[BATCH_MS] as number) + Math.max(0, aheadMs);
  samples[BATCH_MS] = isInBatch ? Math.min(batchMs, BATCH_MS_MAX) : 0;
  samples[OLDER_SINCE] = aheadMs >= 0 ? 0 : (samples[OLDER_SINCE] as number) || now;
  samples[IS_POLLED] = Number(replaces);
  samples[READING] = samples[samples.length - 1] as number;
  samples[READ_AT] = now;
  samples[READ_AT_LOG_TIME] = logTime;
}

/** Whether there are `count` points or more, the oldest lies before `edge`, and the next lies before `lastBefore`. */
function isOldestUnused(
  samples: Samples,
  count: number,
  edge: number,
  lastBefore: number,
): boolean {
  const first = pointsAt(samples);
  if (samples.length - first < 2 * count) return false;
  return (samples[first] as number) < edge && (samples[first + 2] as number) < lastBefore;
}

/** Drops the oldest point and appends a point, without changing the length. Nearly all readings do this. */
function shiftIn(samples: number[], time: number, value: number): void {
  samples.splice(pointsAt(samples), 2);
  samples.push(time, value);
}

/** Whether the samples have too many points, if `more` points are added. `added` is the time of the new point. */
function overflows(
  samples: Samples,
  windows: readonly Window[],
  added: number,
  rules: StepRules,
  more: number,
): boolean {
  const first = pointsAt(samples);
  const count = (samples.length - first) / 2 + more;
  if (count <= POINTS_MAX) return false;
  if (!rules.longWindows || count > pointsMaxOf(windows)) return true;
  // After an upgrade or an edit, a window can have summaries although it has room for more points. A late point among
  // these summaries must still join them. Otherwise `rate` would read the points out of order, and see a reset.
  return samples[first] === added && hasAnySummaries(samples, windows);
}

function hasAnySummaries(samples: Samples, windows: readonly Window[]): boolean {
  return windows.some((each) => hasSummaries(samples, each));
}

/** Adds the oldest point to the summaries of the windows that need it. The caller removes the point. */
function summarizeOldest(
  samples: number[],
  windows: readonly Window[],
  from: number,
  added: number,
  rules: StepRules,
): void {
  const first = pointsAt(samples);
  const fall = samples[first] === added ? null : fallAfter(samples, first, rules.realSenders);
  const [time = 0, value = 0, next = 0] = samples.slice(first, first + 3);
  for (const window of windows) {
    if (next >= from - window.ms) summarize(samples, window, time, value, fall);
  }
}
