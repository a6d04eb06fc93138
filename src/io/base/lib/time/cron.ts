/**
 * Computes when a cron schedule is due in a time zone.
 *
 * A schedule is due when Debian's cron would run it, including at changes of daylight saving time:
 * - If its minute or hour begins with a star, it follows the local clock. A skipped time is not due, and a repeated
 *   time is due twice.
 * - Any other schedule has fixed times. A skipped time is due at the jump, and a repeated time is due only the first
 *   time.
 *
 * croner handles such changes differently, so it is used only to walk the calendar.
 */

import { Cron as Calendar } from 'croner';
import type { Cron } from '#commands/input/heartbeats.ts';
import { DAY_MS, HOUR_MS, SECOND_MS, YEAR_MS } from './durations.ts';
import { findZone, type Zone } from './zone-database.ts';
import { instantsOf, offsetAt } from './zone.ts';

/**
 * How far ahead to search for the next time. The rarest day, 29 February on a given weekday, occurs within 40 years.
 */
const SEARCH_MS_MAX = 41 * YEAR_MS;

/** No time zone sets its clocks back by more than this. */
const SHIFT_MS_MAX = 3 * HOUR_MS;

/** The capacity of each of the two caches below. A full cache is cleared. */
const CACHED_MAX = 4_096;
const calendars = new Map<string, Calendar>();
const lastResults = new Map<
  string,
  { readonly zone: Zone | null; readonly after: number; readonly dueAt: number }
>();

/** Whether an expression of five fields selects a day that exists. Throws if croner cannot read it. */
export function hasAnyTime(expression: string): boolean {
  if (calendars.has(expression)) return true;
  const calendar = calendarOf(expression);
  if (calendar.nextRun(new Date(0)) === null) return false;
  cache(calendars, expression, calendar);
  return true;
}

/** Returns the first time after `after` at which the schedule is due. Both times are in epoch milliseconds. */
export function nextCronTime(cron: Cron, after: number): number {
  const key = `${cron.expression} ${cron.zone}`;
  const last = lastResults.get(key);
  // The cached result is used only with the same zone object, because an update of the zone files may have made it
  // wrong.
  const zone = cron.zone === 'UTC' ? null : findZone(cron.zone);
  if (last?.zone === zone && last.after <= after && after < last.dueAt) return last.dueAt;
  const dueAt = firstAfter(cron.expression, cron.zone, after);
  cache(lastResults, key, { zone, after, dueAt });
  return dueAt;
}

function firstAfter(expression: string, zone: string, after: number): number {
  const [minute = '', hour = ''] = expression.split(' ');
  const followsClock = [minute, hour].some((field) => /^[*?/]/.test(field));
  // Use the smaller offset: shortly before the clocks go back, local times that have already passed will occur again.
  const offset = Math.min(offsetAt(after, zone), offsetAt(after + SHIFT_MS_MAX, zone));
  let earliest = Infinity;
  let local = nextLocal(expression, after + offset);
  while (local !== null && local < after + SEARCH_MS_MAX) {
    const [first, second = -Infinity] = instantsOf(local, zone);
    if (first === undefined) {
      const jumpAt = jumpOver(local, zone);
      if (!followsClock && jumpAt > after) return jumpAt;
      local = nextLocal(expression, jumpAt + offsetAt(jumpAt, zone) - SECOND_MS);
      continue;
    }
    if (first > after) return Math.min(first, earliest);
    if (followsClock && second > after) earliest = Math.min(second, earliest);
    local = nextLocal(expression, local);
  }
  // The clocks skip every time of this schedule, so its job never runs.
  return after + YEAR_MS;
}

/** Returns the instant at which the clocks of a zone jump forward over the local time `local`. */
function jumpOver(local: number, zone: string): number {
  const offset = offsetAt(local - DAY_MS, zone);
  let before = local - offsetAt(local + DAY_MS, zone);
  let after = local - offset;
  while (after - before > SECOND_MS) {
    const middle = before + Math.floor((after - before) / (2 * SECOND_MS)) * SECOND_MS;
    if (offsetAt(middle, zone) === offset) before = middle;
    else after = middle;
  }
  return after;
}

/**
 * Returns the schedule's next local time after `local`, or null. Local times are epoch milliseconds as if the zone were
 * UTC.
 */
function nextLocal(expression: string, local: number): number | null {
  const calendar =
    calendars.get(expression) ?? cache(calendars, expression, calendarOf(expression));
  return calendar.nextRun(new Date(local))?.getTime() ?? null;
}

function calendarOf(expression: string): Calendar {
  const [, , dayOfMonth = '', , dayOfWeek = ''] = expression.split(' ');
  // As in Vixie cron, both day fields must match if either begins with a star. Otherwise one match is enough.
  const domAndDow = dayOfMonth.startsWith('*') || dayOfWeek.startsWith('*');
  return new Calendar(expression, { utcOffset: 0, domAndDow, sloppyRanges: true });
}

function cache<Value>(all: Map<string, Value>, key: string, value: Value): Value {
  if (all.size >= CACHED_MAX) all.clear();
  all.set(key, value);
  return value;
}
