/**
 * Interprets the timestamp of a Graphite point, and decides whether the point is recent enough to be evaluated.
 *
 * A point is logged with its own timestamp, unless that is older than a limit (docs/internals/adr/0014). A timestamp in the
 * future means that the sender's clock is wrong, so such a point is never late.
 */

import { NO_TIME } from '#commands/input/observe.ts';

/** The latest time that the log can hold, in epoch seconds: the year 10889. */
const TIME_SECONDS_MAX = 281_474_976_710;

/** A larger timestamp is taken to be in milliseconds. As seconds, this number is the year 5138. */
const SECONDS_MAX = 100_000_000_000;

/** Stands for the timestamp "now". It is later than every limit, so such a point is never late. */
export const NOW_SECONDS = Infinity;

/**
 * Converts a timestamp in seconds or milliseconds to epoch seconds, and -1 to {@link NOW_SECONDS}. Returns NaN for an
 * invalid timestamp.
 */
export function pointSeconds(time: number): number {
  if (time >= 0 && time <= SECONDS_MAX) return time;
  if (time === -1) return NOW_SECONDS;
  const seconds = time / 1_000;
  return seconds > 0 && seconds <= TIME_SECONDS_MAX ? seconds : NaN;
}

/**
 * Converts epoch seconds to the milliseconds that the log holds. Returns `NO_TIME` for {@link NOW_SECONDS} or a time
 * out of range.
 */
export function loggedTime(seconds: number): number {
  return seconds > 0 && seconds <= TIME_SECONDS_MAX ? Math.round(seconds * 1_000) : NO_TIME;
}

/** Classifies a point by its timestamp as received. `no-time` means that the timestamp is invalid. */
export function lateness(
  time: number,
  { nowMs, limitMs }: { readonly nowMs: number; readonly limitMs: number },
): 'on-time' | 'late' | 'no-time' {
  const seconds = pointSeconds(time);
  if (Number.isNaN(seconds)) return 'no-time';
  return seconds < lateBeforeSeconds(nowMs, limitMs) ? 'late' : 'on-time';
}

/** Returns the time in epoch seconds before which points are late. If `limitMs` is 0, no point is late. */
export function lateBeforeSeconds(nowMs: number, limitMs: number): number {
  return limitMs === 0 ? -Infinity : (nowMs - limitMs) / 1_000;
}
