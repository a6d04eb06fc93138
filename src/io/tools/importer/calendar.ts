/**
 * The arithmetic of weeks and turns, and the spellings of times, that the readers and the writer share. A local time is
 * in epoch milliseconds, as if its zone were UTC.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Hours } from './account.ts';

export const WEEK_MS = 7 * DAY_MS;
export const DAY_MINUTES = DAY_MS / MINUTE_MS;
export const WEEK_MINUTES = 7 * DAY_MINUTES;

export const WEEKDAYS = [
  'monday',
  'tuesday',
  'wednesday',
  'thursday',
  'friday',
  'saturday',
  'sunday',
];
/** The weekdays as a recurrence rule of iCalendar spells them. */
export const WEEKDAY_CODES = ['MO', 'TU', 'WE', 'TH', 'FR', 'SA', 'SU'];

/** The time between two occurrences, for each frequency at which a rotation can repeat. */
export const FREQUENCIES_MS: ReadonlyMap<string, number> = new Map([
  ['hourly', HOUR_MS],
  ['daily', DAY_MS],
  ['weekly', WEEK_MS],
]);

const A_MONDAY = Date.UTC(1970, 0, 5);

/** Returns the whole minutes from Monday 00:00 to a local time. */
export function minuteOfWeek(local: number): number {
  return Math.floor(modulo(local - A_MONDAY, WEEK_MS) / MINUTE_MS);
}

/** Returns the weekday of a local time. Monday is 0. */
export function weekdayOf(local: number): number {
  return Math.floor(minuteOfWeek(local) / DAY_MINUTES);
}

/** Returns a window for each day of the week. Each window begins at `minuteOfDay`, and lasts for `minutes`. */
export function dailyWindows(minuteOfDay: number, minutes: number): Hours['windows'] {
  return WEEKDAYS.map((_, day) => ({ startMinute: day * DAY_MINUTES + minuteOfDay, minutes }));
}

/** Returns the date of an instant in UTC, as in `2027-01-04`. */
export function dateText(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Returns an instant in UTC, as in `2027-01-04T09:00:00Z`. Milliseconds are written only if there are any. */
export function instantText(at: number): string {
  return new Date(at).toISOString().replace('.000Z', 'Z');
}

/** Like `%`, but the result is never negative. */
export function modulo(value: number, divisor: number): number {
  return ((value % divisor) + divisor) % divisor;
}

export function greatestDivisor(a: number, b: number): number {
  return Math.abs(b) > 0 ? greatestDivisor(b, a % b) : a;
}
