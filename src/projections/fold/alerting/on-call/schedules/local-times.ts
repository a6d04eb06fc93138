/**
 * Converts between instants and the local times of a zone, across changes of its clock. The caller supplies the time zone
 * rules, which may differ between nodes, so the fold itself must not use this file.
 */

import type { LocalTimeIn } from '../../muting/muting.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/**
 * Returns the latest local time that the zone's clock has shown up to instant `at`. That is the current local time,
 * except in the hour that repeats after clocks go back: then it is the last moment before the change.
 */
export function latestLocalTime(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const offset = offsetAt(at, zone, localTimeIn);
  const earlier = offsetAt(at - DAY_MS, zone, localTimeIn);
  if (earlier <= offset) return at + offset;
  const change = clockChange(at - DAY_MS, at, zone, localTimeIn) ?? at;
  return Math.max(at + offset, change - 1 + earlier);
}

/** Returns the first instant at which the zone's clock shows the local time `local` or a later one. */
export function firstInstantAtLocalTime(
  local: number,
  zone: string,
  localTimeIn: LocalTimeIn,
): number {
  const early = local - offsetAt(local - DAY_MS, zone, localTimeIn);
  const change = clockChange(local - DAY_MS, early, zone, localTimeIn);
  return change === null ? early : Math.max(change, local - offsetAt(change, zone, localTimeIn));
}

/**
 * Returns the instant after `from`, and at most `to`, at which the zone changes its UTC offset, or null if it does not.
 * The range must be too short to contain two changes.
 */
export function clockChange(
  from: number,
  to: number,
  zone: string,
  localTimeIn: LocalTimeIn,
): number | null {
  const offset = offsetAt(from, zone, localTimeIn);
  if (offsetAt(to, zone, localTimeIn) === offset) return null;
  // Zones change their offset at whole minutes, so bisect over minutes.
  let low = Math.floor(from / MINUTE_MS);
  let high = Math.floor(to / MINUTE_MS);
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetAt(middle * MINUTE_MS, zone, localTimeIn) === offset) low = middle;
    else high = middle;
  }
  return high * MINUTE_MS;
}

/** Returns how far the zone's clock is ahead of UTC at instant `at`, in milliseconds. */
export function offsetAt(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const { day, epochMs, minuteOfDay, month, year } = localTimeIn(at, zone);
  return (
    daysSinceEpoch(year, month, day) * DAY_MS +
    (minuteOfDay - Math.floor(epochMs / MINUTE_MS)) * MINUTE_MS
  );
}

/**
 * Converts a date to days since 1970-01-01. The formula starts each year in March, so that a leap day is the last day
 * of its year.
 */
function daysSinceEpoch(year: number, month: number, day: number): number {
  const years = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469;
}
