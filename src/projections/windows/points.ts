/**
 * Adds a point to the samples of a series, at the place that its own time gives it.
 *
 * Promise: while a window holds at most 64 points, its samples give the same values for every order of arrival.
 */

import { addHole, dropHolesBefore, edgeBeforeHoles, fillHole } from './holes.ts';
import {
  BEFORE_BURST,
  BURST_AT,
  CLOCK,
  CLOCKS,
  emptyPoints,
  endOfPointsUntil,
  HOLES,
  LIVE_POINTS,
  newestTime,
  OLDER_SINCE,
  POINTS_MAX,
  pointsAt,
  POLL_MS,
  sectionOf,
  SINCE,
  STEP,
  SUMMARIES,
} from './layout.ts';
import {
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  takesDifferences,
  type Samples,
  type Window,
} from './samples.ts';
import {
  addSummary,
  dropSummariesBefore,
  hasFallAround,
  shiftSummaries,
  summariesLengthMax,
} from './summaries.ts';

export interface Point {
  /** Its point time. */
  readonly time: number;
  readonly value: number;
  /** False if `time` is only the time of its arrival. */
  readonly hasOwnTime: boolean;
  /** Whether it replaces the point with the same time, as the points of a poll do. */
  readonly replaces: boolean;
  /** The interval of that poll; otherwise 0. */
  readonly pollMs: number;
  /** Its arrival as a listening time, and as a log time. */
  readonly now: number;
  readonly logTime: number;
}

/** A point without a time of its own. */
export function pointAt(logTime: number, now: number, value: number): Point {
  return { time: logTime, value, hasOwnTime: false, replaces: false, pollMs: 0, now, logTime };
}

/** What an input needs of the past of its series. */
export interface Retention {
  readonly windows: readonly Window[];
  /** How far back its windows reach, with the windows over expressions around them. */
  readonly keepMs: number;
  /** Whether it can be evaluated for an earlier step than its newest, because it waits for other series. */
  readonly isStepped: boolean;
}

/** Four points show three steps, and one odd step among three does not count. */
const POINTS_MIN = 4;

/** The longest wait for the other points of a step, and the shortest time after which a clock counts as set back. */
const MINUTE_MS = 60_000;
/** The points that a sender writes together arrive within this time. */
const MOMENT_MS_MAX = 5_000;

/** A clock has jumped if a point is ahead by so many steps and by so long, after so many points that arrived live. */
const JUMP_STEPS_MIN = 5;
const JUMP_MS_MIN = 10_000;
const LIVE_POINTS_MIN = 3;

/** Returns `before` itself if the point tells nothing new, as when a poll repeats it. */
export function withPoint(before: Samples, retention: Retention, point: Point): Samples {
  if (point.replaces && isKnown(before, retention, point)) return before;
  let samples = before.slice();
  if (samples[CLOCK] === CLOCKS.assumed && !point.replaces) adoptClock(samples, retention, point);
  // The next point shows whether the clock has jumped for good, or only this point had a wrong time.
  const hasJumped = hasClockJumped(samples, point);
  const time = hasJumped ? expectedTime(samples, point) : point.time;
  const { value } = point;
  if (isClockSetBack(samples, point)) samples = emptyPoints(retention.windows);
  const newest = newestTime(samples);
  if (time > newest && !hasJumped) noteHole(samples, point, newest);
  const end = endOfPointsUntil(samples, time);
  const isOldest = end === pointsAt(samples);
  // Snapshots have no minus zero.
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
  // A list that has grown has unused capacity, and its copy has none.
  return samples.slice();
}

/** How many numbers the samples of a series can have, without holes. */
export function samplesLengthMax({ isStepped, keepMs, windows }: Retention): number {
  const points = isStepped || keepMs > 0 ? POINTS_MAX : POINTS_MIN;
  const summaries = windows.reduce((sum, each) => sum + SUMMARIES + summariesLengthMax(each), 0);
  return HOLES + 1 + summaries + 2 * points;
}

/** How long an instance waits for the other points of a step, when this series has its point already. */
export function stepWaitMs(samples: Samples): number {
  return Math.min(paceOf(samples), MINUTE_MS);
}

/** A time that is clearly shorter than the step of a series. */
export function momentMs(samples: Samples): number {
  return Math.min(Math.ceil((samples[STEP] as number) / 2), MOMENT_MS_MAX);
}

/** How long a window waits for a point that its newest point has overtaken. */
export function overtakenWaitMs(samples: Samples): number {
  return Math.min(samples[STEP] as number, MOMENT_MS_MAX);
}

/** The time from one arrival of a series to the next; 0 while that is not known. */
function paceOf(samples: Samples): number {
  return Math.max(samples[STEP] as number, samples[POLL_MS] as number);
}

/** Whether the samples have this point, or may have summarized it. A new poller repeats all points that it gets. */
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

/** The time that a point would have if the clock of its sender had gone on evenly: a whole number of steps after the newest point. */
function expectedTime(samples: Samples, { logTime }: Point): number {
  const [silentMs, step] = [
    logTime - (samples[READ_AT_LOG_TIME] as number),
    samples[STEP] as number,
  ];
  return newestTime(samples) + (step === 0 ? silentMs : step * Math.round(silentMs / step));
}

/** Whether the points of a series have arrived one by one, and this point is much further ahead than the silence before it explains. */
function hasClockJumped(samples: Samples, point: Point): boolean {
  if (point.replaces || samples[CLOCK] !== CLOCKS.sender) return false;
  const aheadMs = point.time - expectedTime(samples, point);
  if (aheadMs < Math.max(JUMP_STEPS_MIN * (samples[STEP] as number), JUMP_MS_MIN)) return false;
  return samples[LIVE_POINTS] === LIVE_POINTS_MIN;
}

/** Moves the stored times onto the clock that this point shows. */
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

/** The median of the last three distances between points; of two distances the shorter. */
function stepOf(samples: Samples): number {
  const first = pointsAt(samples);
  let [shortest, second, count] = [Infinity, Infinity, 0];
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

/** Removes what no evaluation needs any more. If there are still too many points, the oldest point goes into summaries. */
function prune(samples: number[], retention: Retention, isOldestLate: boolean): void {
  const { isStepped, keepMs, windows } = retention;
  const oldest = samples[pointsAt(samples)] as number;
  // The earliest point time for which the series may still be evaluated.
  const earliest = isStepped
    ? Math.max(oldest, (samples[BEFORE_BURST] as number) - 2 * (samples[STEP] as number))
    : newestTime(samples);
  const edge = edgeBeforeHoles(samples, earliest, keepMs);
  dropHolesBefore(samples, edge);
  const first = pointsAt(samples);
  let kept = first;
  // The newest point outside the window stays, for the first difference of `rate` and `delta`.
  while (samples.length - kept > 2 * POINTS_MIN && (samples[kept + 2] as number) <= edge) kept += 2;
  const overflows = kept === first && samples.length - first > 2 * POINTS_MAX;
  const [value, nextValue] = [samples[first + 1] as number, samples[first + 3] as number];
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

/** `fall` is the value of the point if the counter fell after it, and 0 if not; null for a late point, whose neighbours are unknown. */
function summarize(
  samples: number[],
  window: Window,
  time: number,
  amount: number,
  fall: number | null,
): void {
  const isRate = window.name === 'rate';
  // A late point would make that fall count twice.
  if (isRate && fall === null && hasFallAround(samples, window, time)) return;
  const weight = isRate ? (fall ?? 0) : takesDifferences(window) ? 0 : 1;
  addSummary(samples, window, { first: time, last: time, amount, weight });
}
