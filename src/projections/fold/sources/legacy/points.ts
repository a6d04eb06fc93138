/**
 * Inserts a point into the samples of a series, in the order of its own timestamp.
 *
 * As long as a window holds at most 64 points, it has the same value for every order of arrival.
 */

import {
  emptyPoints,
  endOfPointsUntil,
  newestTime,
  POINTS_MAX,
  POINTS_MIN,
  pointsAt,
  sectionOf,
  SINCE,
  SUMMARIES,
} from '../windows/layout.ts';
import type { Point, Retention } from '../windows/point.ts';
import { NEVER, READ_AT, READ_AT_LOG_TIME, READING, type Samples } from '../windows/samples.ts';
import { dropSummariesBefore, shiftSummaries, summarize } from '../windows/summaries.ts';
import {
  BEFORE_BURST,
  BURST_AT,
  CLOCK,
  CLOCKS,
  LIVE_POINTS,
  OLDER_SINCE,
  POLL_MS,
  STEP,
} from './header.ts';
import { addHole, dropHolesBefore, edgeBeforeHoles, fillHole } from './holes.ts';

/** The longest wait for the other points of a step. Also the shortest time after which a clock counts as set back. */
const MINUTE_MS = 60_000;
/** Points that a sender writes together are assumed to arrive within this time. */
const MOMENT_MS_MAX = 5_000;

/**
 * A sender's clock counts as jumped if a point is ahead by at least `JUMP_STEPS_MIN` steps and `JUMP_MS_MIN`, after
 * `LIVE_POINTS_MIN` points that arrived live.
 */
const JUMP_STEPS_MIN = 5;
const JUMP_MS_MIN = 10_000;
const LIVE_POINTS_MIN = 3;

/**
 * Returns the samples with the point added. Returns `before` itself if the point is already known, as when a poll
 * repeats it.
 */
export function withPoint(before: Samples, retention: Retention, point: Point): Samples {
  if (point.replaces && isKnown(before, retention, point)) return before;
  let samples = before.slice();
  if (samples[CLOCK] === CLOCKS.assumed && !point.replaces) adoptClock(samples, retention, point);
  // After an apparent jump, store the point at its expected time. The next point shows whether the clock has jumped for
  // good, or only this point had a wrong time.
  const hasJumped = hasClockJumped(samples, point);
  const time = hasJumped ? expectedTime(samples, point) : point.time;
  const { value } = point;
  if (isClockSetBack(samples, point)) samples = emptyPoints(retention.windows);
  const newest = newestTime(samples);
  if (time > newest && !hasJumped) noteHole(samples, point, newest);
  const end = endOfPointsUntil(samples, time);
  const isOldest = end === pointsAt(samples);
  // Adding 0 turns minus zero into zero, which snapshots cannot tell apart.
  if (point.replaces && !isOldest && samples[end - 2] === time) {
    samples[end - 1] = value + 0;
  } else {
    if (end === samples.length) samples.push(time, value + 0);
    else samples.splice(end, 0, time, value + 0);
    if (time < newest) fillHole(samples, time);
    samples[STEP] = stepOf(samples);
    if (time > newest) noteBurst(samples, point, newest);
    if (isOldest) noteOldest(samples, retention, time);
  }
  if (time !== newest) {
    const silentMs = point.logTime - (samples[READ_AT_LOG_TIME] as number);
    const isLive = Math.abs(time - newest - silentMs) < (samples[STEP] as number) / 2;
    samples[LIVE_POINTS] = isLive
      ? Math.min(LIVE_POINTS_MIN, (samples[LIVE_POINTS] as number) + 1)
      : 0;
  }
  if (time >= newest) samples[CLOCK] = point.hasOwnTime ? CLOCKS.sender : CLOCKS.arrival;
  if (hasJumped) samples[CLOCK] = CLOCKS.assumed;
  samples[OLDER_SINCE] = time >= newest ? 0 : (samples[OLDER_SINCE] as number) || point.now;
  samples[POLL_MS] = point.pollMs;
  samples[READING] = samples[samples.length - 1] as number;
  samples[READ_AT] = point.now;
  samples[READ_AT_LOG_TIME] = point.logTime;
  prune(samples, retention, isOldest);
  // Return a copy, because an array that has grown keeps unused capacity.
  return samples.slice();
}

/** Returns how long this series waits for the other points of a step, once it has its own point. */
export function stepWaitMs(samples: Samples): number {
  return Math.min(paceOf(samples), MINUTE_MS);
}

/** Returns how far a series with this step may be held back for a lagging series: a minute, or three steps. */
export function lagMsMax(step: number): number {
  return Math.max(MINUTE_MS, 3 * step);
}

/** Returns a short wait, clearly shorter than the step of the series. */
export function momentMs(samples: Samples): number {
  return Math.min(Math.ceil((samples[STEP] as number) / 2), MOMENT_MS_MAX);
}

/** Returns how long a window waits for a point that its newest point has overtaken. */
export function overtakenWaitMs(samples: Samples): number {
  return Math.min(samples[STEP] as number, MOMENT_MS_MAX);
}

/** Returns the usual time between two arrivals of a series, or 0 while that is unknown. */
function paceOf(samples: Samples): number {
  return Math.max(samples[STEP] as number, samples[POLL_MS] as number);
}

/**
 * Whether the samples already have this point, or may have summarized it. After a failover, the new poller sends all
 * points again.
 */
function isKnown(
  samples: Samples,
  { keepMs, windows }: Retention,
  { time, value }: Point,
): boolean {
  const end = endOfPointsUntil(samples, time);
  if (end > pointsAt(samples)) return samples[end - 2] === time && samples[end - 1] === value;
  const hasSummaries = windows.some((each) => samples[sectionOf(samples, each)] !== SUMMARIES);
  return hasSummaries || time < newestTime(samples) - keepMs;
}

/**
 * Returns the time that a point would have if its sender's clock had run evenly: a whole number of steps after the
 * newest point.
 */
function expectedTime(samples: Samples, { logTime }: Point): number {
  const silentMs = logTime - (samples[READ_AT_LOG_TIME] as number);
  const step = samples[STEP] as number;
  return newestTime(samples) + (step === 0 ? silentMs : step * Math.round(silentMs / step));
}

/**
 * Whether the points of a series have been arriving live, and this point is much further ahead than the time since the
 * last arrival explains.
 */
function hasClockJumped(samples: Samples, point: Point): boolean {
  if (point.replaces || samples[CLOCK] !== CLOCKS.sender) return false;
  const aheadMs = point.time - expectedTime(samples, point);
  if (aheadMs < Math.max(JUMP_STEPS_MIN * (samples[STEP] as number), JUMP_MS_MIN)) return false;
  return samples[LIVE_POINTS] === LIVE_POINTS_MIN;
}

/** Shifts all stored times so that they agree with the clock that stamped `point`. */
function adoptClock(samples: number[], { windows }: Retention, point: Point): void {
  const ms = point.time - expectedTime(samples, point);
  for (let at = pointsAt(samples); at < samples.length; at += 2)
    samples[at] = (samples[at] as number) + ms;
  for (const window of windows) {
    const since = sectionOf(samples, window) + SINCE;
    samples[since] = (samples[since] as number) + ms;
    shiftSummaries(samples, window, ms);
  }
}

function isClockSetBack(samples: Samples, { now, replaces, time }: Point): boolean {
  const since = samples[OLDER_SINCE] as number;
  if (since === 0 || replaces || time >= newestTime(samples)) return false;
  return now - since >= Math.max(2 * (samples[STEP] as number), MINUTE_MS);
}

/** Records a hole if points are missing before this new point, and no node listened for a part of that time. */
function noteHole(samples: number[], { logTime, now, time }: Point, newest: number): void {
  const step = samples[STEP] as number;
  const silentMs = logTime - (samples[READ_AT_LOG_TIME] as number);
  const hadGap = silentMs > now - (samples[READ_AT] as number);
  if (hadGap && step > 0 && time - newest > 1.5 * step)
    addHole(samples, newest, time, Math.min(time - newest - step, silentMs));
}

function noteBurst(samples: number[], { now }: Point, newest: number): void {
  const isInBurst =
    now - (samples[READ_AT] as number) < momentMs(samples) &&
    now < (samples[BURST_AT] as number) + stepWaitMs(samples);
  if (isInBurst) return;
  samples[BURST_AT] = now;
  samples[BEFORE_BURST] = newest;
}

function noteOldest(samples: number[], { windows }: Retention, time: number): void {
  for (const window of windows) {
    const since = sectionOf(samples, window) + SINCE;
    const isFirst = samples[READ_AT] === NEVER;
    samples[since] = isFirst ? time : Math.min(samples[since] as number, time);
  }
}

/** Returns the median of the last three intervals between points, or the shorter interval if there are only two. */
function stepOf(samples: Samples): number {
  const first = pointsAt(samples);
  let shortest = Infinity;
  let second = Infinity;
  let count = 0;
  for (let at = samples.length - 2; at > first && count < 3; at -= 2) {
    const distance = (samples[at] as number) - (samples[at - 2] as number);
    if (distance === 0) continue;
    count++;
    second = Math.min(second, Math.max(shortest, distance));
    shortest = Math.min(shortest, distance);
  }
  if (count === 0) return samples[STEP] as number;
  return count === 3 ? second : shortest;
}

function earliestHeldTime(samples: Samples): number {
  const step = samples[STEP] as number;
  return Math.min(
    (samples[BEFORE_BURST] as number) - 2 * step,
    edgeBeforeHoles(samples, newestTime(samples), lagMsMax(step)),
  );
}

/**
 * Removes the points that no evaluation needs any more. If too many points remain, moves the oldest point into the
 * summaries.
 */
function prune(samples: number[], retention: Retention, isOldestLate: boolean): void {
  const { isStepped, keepMs, windows } = retention;
  const oldest = samples[pointsAt(samples)] as number;
  // The earliest point time at which the series may still be evaluated.
  const earliest = isStepped ? Math.max(oldest, earliestHeldTime(samples)) : newestTime(samples);
  const edge = edgeBeforeHoles(samples, earliest, keepMs);
  dropHolesBefore(samples, edge);
  const first = pointsAt(samples);
  let kept = first;
  // Keep the newest point before the window, because `rate` and `delta` need it for their first difference.
  while (samples.length - kept > 2 * POINTS_MIN && (samples[kept + 2] as number) <= edge) kept += 2;
  const overflows = kept === first && samples.length - first > 2 * POINTS_MAX;
  const value = samples[first + 1] as number;
  const nextValue = samples[first + 3] as number;
  if (overflows) kept += 2;
  const next = samples[kept] as number;
  if (kept > first) samples.splice(first, kept - first);
  for (const window of windows) {
    const ownEdge = edgeBeforeHoles(samples, earliest, window.ms);
    if (overflows && next > ownEdge) {
      const fall = !isOldestLate && nextValue < value ? value : 0;
      summarize(samples, window, oldest, value, isOldestLate ? null : fall);
    }
    dropSummariesBefore(samples, window, ownEdge, next);
  }
}
