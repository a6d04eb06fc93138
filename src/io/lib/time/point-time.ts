/**
 * The time of a point, and whether the point is recent enough to be evaluated.
 *
 * Promise: a point goes into the log with its own time, unless that time is further back than a
 * limit (docs/adr/0014). A time in the future means a wrong clock, not a late point.
 */

import { NO_TIME } from '../../../commands/observe.ts';

/** The end of what the log can hold as a time, in seconds: the year 10889. */
const TIME_SECONDS_MAX = 281_474_976_710;

/** Seconds of the year 5138: a larger number is in milliseconds. */
const SECONDS_MAX = 100_000_000_000;

/** The time of a current point: later than every limit. */
export const NOW_SECONDS = Infinity;

/**
 * Converts a time in seconds, in milliseconds, or -1 for now, to seconds since 1970. NaN for an
 * invalid time.
 */
export function pointSeconds(time: number): number {
  if (time >= 0 && time <= SECONDS_MAX) return time;
  if (time === -1) return NOW_SECONDS;
  const seconds = time / 1_000;
  return seconds > 0 && seconds <= TIME_SECONDS_MAX ? seconds : NaN;
}

/** The time of a point as the log holds it, from seconds since 1970 or {@link NOW_SECONDS}. */
export function loggedTime(seconds: number): number {
  return seconds > 0 && seconds <= TIME_SECONDS_MAX ? Math.round(seconds * 1_000) : NO_TIME;
}

/** Whether a point with this received time can be evaluated at `nowMs`. */
export function lateness(
  time: number,
  { nowMs, limitMs }: { readonly nowMs: number; readonly limitMs: number },
): 'on-time' | 'late' | 'no-time' {
  const seconds = pointSeconds(time);
  if (Number.isNaN(seconds)) return 'no-time';
  return seconds < lateBeforeSeconds(nowMs, limitMs) ? 'late' : 'on-time';
}

/** Points from before this are late, in seconds since 1970; 0 ms means no limit. */
export function lateBeforeSeconds(nowMs: number, limitMs: number): number {
  return limitMs === 0 ? -Infinity : (nowMs - limitMs) / 1_000;
}
