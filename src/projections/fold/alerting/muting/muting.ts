/**
 * Evaluates time intervals: whether an interval contains a given time, and which intervals mute a route.
 *
 * The caller supplies the conversion to local time. Time zone rules differ between builds, so these functions may be
 * used for decisions, but never in the fold.
 */

import type { Config, IntervalPart, TimeInterval } from '#commands/config/config.ts';
import type { RouteNode } from '#state/match/routing.ts';

/** An instant, expressed in the local time of a time zone. */
export interface LocalTime {
  /** The instant by the wall clock. If a log time was converted, this differs from it by the clock's offset. */
  readonly epochMs: number;
  /** The minute of the day, from 0 to 1439. */
  readonly minuteOfDay: number;
  /** The day of the week, where Sunday is 0. */
  readonly weekday: number;
  /** The day of the month, starting at 1. */
  readonly day: number;
  readonly daysInMonth: number;
  /** The month, where January is 1. */
  readonly month: number;
  readonly year: number;
}

/** Converts an instant to the local time of an IANA zone. */
export type LocalTimeIn = (epochMs: number, zone: string) => LocalTime;

/**
 * Returns the names of the time intervals that mute a route at `now`. If the route is outside all its active intervals,
 * each appears as `outside NAME`.
 */
export function mutingIntervalsOf(
  config: Config,
  { route }: RouteNode,
  now: number,
  localTimeIn: LocalTimeIn,
): readonly string[] {
  const isIn = (name: string): boolean => {
    const interval = config.timeIntervals.find((each) => each.name === name);
    return interval !== undefined && intervalHolds(interval, now, localTimeIn);
  };
  const muted = route.muteIntervals.filter(isIn);
  if (route.activeIntervals.length === 0 || route.activeIntervals.some(isIn)) return muted;
  return [...muted, ...route.activeIntervals.map((name) => `outside ${name}`)];
}

/** Whether the instant `now` lies within a time interval. */
export function intervalHolds(
  interval: TimeInterval,
  now: number,
  localTimeIn: LocalTimeIn,
): boolean {
  return interval.parts.some((part) => partHolds(part, localTimeIn(now, part.zone)));
}

function partHolds(part: IntervalPart, local: LocalTime): boolean {
  return (
    holds(part.times, (range) => range.from <= local.minuteOfDay && local.minuteOfDay < range.to) &&
    holds(part.weekdays, (range) => within(range, local.weekday)) &&
    holds(part.daysOfMonth, (range) => withinMonth(range, local)) &&
    holds(part.months, (range) => within(range, local.month)) &&
    holds(part.years, (range) => within(range, local.year))
  );
}

interface IntervalRange {
  readonly from: number;
  readonly to: number;
}

function holds(ranges: readonly IntervalRange[], test: (range: IntervalRange) => boolean): boolean {
  return ranges.length === 0 || ranges.some(test);
}

function within(range: IntervalRange, value: number): boolean {
  return range.from <= value && value <= range.to;
}

/**
 * Whether a day of the month is in a range. Negative days count from the end of the month, and the range is clamped to
 * the month's length.
 */
function withinMonth(range: IntervalRange, { day, daysInMonth }: LocalTime): boolean {
  const from = range.from < 0 ? daysInMonth + range.from + 1 : range.from;
  const to = range.to < 0 ? daysInMonth + range.to + 1 : range.to;
  return Math.max(1, from) <= day && day <= Math.min(daysInMonth, to);
}
