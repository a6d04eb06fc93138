/**
 * The times of cron expressions in a time zone.
 *
 * Promise: a schedule is due when Debian's cron would run it, also when the clocks change.
 * - If its minute or its hour begins with a star, it follows the clock: a skipped time is not due, and a repeated time is due twice.
 * - Any other schedule has fixed times: a skipped time is due at the jump, and a repeated time is due the first time only.
 *
 * croner only walks the calendar here, because it has other rules for a change of the clocks.
 */

import { Cron as Calendar } from 'croner';
import type { Cron } from '../../../commands/heartbeats.ts';
import { DAY_MS, HOUR_MS, SECOND_MS, YEAR_MS } from './durations.ts';
import { findZone, type Zone } from './zone-database.ts';
import { instantsOf, offsetAt } from './zone.ts';

/** The search for the next time ends here. The rarest day, 29 February on a given weekday, comes within 40 years. */
const SEARCH_MS_MAX = 41 * YEAR_MS;

/** No zone sets its clocks back by more. */
const SHIFT_MS_MAX = 3 * HOUR_MS;

/** Expressions whose calendar is kept, and schedules whose last result is. */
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

/** The first time of a schedule after an instant, in epoch milliseconds. */
export function nextCronTime(cron: Cron, after: number): number {
  const key = `${cron.expression} ${cron.zone}`;
  const last = lastResults.get(key);
  // After an update of the zone files, the last result may be wrong.
  const zone = cron.zone === 'UTC' ? null : findZone(cron.zone);
  if (last?.zone === zone && last.after <= after && after < last.dueAt) return last.dueAt;
  const dueAt = firstAfter(cron.expression, cron.zone, after);
  cache(lastResults, key, { zone, after, dueAt });
  return dueAt;
}

function firstAfter(expression: string, zone: string, after: number): number {
  const [minute = '', hour = ''] = expression.split(' ');
  const followsClock = [minute, hour].some((field) => /^[*?/]/.test(field));
  // Shortly before the clocks go back, local times that have passed will come again.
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

/** The instant at which the clocks of a zone jump over a local time. */
function jumpOver(local: number, zone: string): number {
  const offset = offsetAt(local - DAY_MS, zone);
  let [before, after] = [local - offsetAt(local + DAY_MS, zone), local - offset];
  while (after - before > SECOND_MS) {
    const middle = before + Math.floor((after - before) / (2 * SECOND_MS)) * SECOND_MS;
    if (offsetAt(middle, zone) === offset) before = middle;
    else after = middle;
  }
  return after;
}

/** Local times are written as if they were UTC. */
function nextLocal(expression: string, local: number): number | null {
  const calendar =
    calendars.get(expression) ?? cache(calendars, expression, calendarOf(expression));
  return calendar.nextRun(new Date(local))?.getTime() ?? null;
}

function calendarOf(expression: string): Calendar {
  const [, , dayOfMonth = '', , dayOfWeek = ''] = expression.split(' ');
  // As in Vixie cron, either day may match only if neither field begins with a star.
  const domAndDow = dayOfMonth.startsWith('*') || dayOfWeek.startsWith('*');
  return new Calendar(expression, { utcOffset: 0, domAndDow, sloppyRanges: true });
}

function cache<Value>(all: Map<string, Value>, key: string, value: Value): Value {
  if (all.size >= CACHED_MAX) all.clear();
  all.set(key, value);
  return value;
}
