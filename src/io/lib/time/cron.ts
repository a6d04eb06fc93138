/**
 * The times of cron expressions in a time zone.
 *
 * Promise: a local time that the clocks skip is due at the jump, and one that they show twice is due the first time.
 * croner only walks the calendar here, because it has other rules for expressions with wildcards.
 */

import { Cron as Calendar } from 'croner';
import type { Cron } from '../../../commands/heartbeats.ts';
import { bad, good, type Parsed } from '../parsed.ts';
import { DAY_MS, SECOND_MS, YEAR_MS } from './durations.ts';
import { findZone, type Zone } from './zone-database.ts';
import { instantsOf, offsetAt } from './zone.ts';

const HINT = "write minute, hour, day of the month, month and day of the week, such as '0 3 * * *'";

/** Expressions whose calendar is kept, and schedules whose last result is. */
const CACHED_MAX = 4_096;
const calendars = new Map<string, Calendar>();
const lastResults = new Map<
  string,
  { readonly zone: Zone | null; readonly after: number; readonly dueAt: number }
>();

/** An expression of five fields that occurs, with single spaces. */
export function parseCron(text: string): Parsed<string> {
  const fields = text.trim().split(/\s+/);
  if (fields.length !== 5) return bad(`"${text}" does not have five fields`, hintForFields(fields));
  const expression = fields.join(' ');
  if (/[^\w *,/#?-]/.test(expression)) return bad(`"${text}" is not a cron expression`, HINT);
  try {
    if (calendars.has(expression) || nextLocal(expression, 0) !== null) return good(expression);
    calendars.delete(expression);
    return bad(`"${text}" never occurs`, 'check the day of the month against the month');
  } catch (error) {
    calendars.delete(expression);
    const why = (error as Error).message.replace(/^CronPattern: /, '');
    return bad(`"${text}" is not a cron expression: ${why}`, hintForValues(fields));
  }
}

function hintForValues([minute = '', hour = '', ...days]: readonly string[]): string {
  const step = Number(/^\*\/(\d+)$/.exec(minute)?.[1]);
  if (step > 60) return `a step cannot span hours: write interval: ${step}m in place of cron`;
  if (/\b24\b/.test(hour)) return 'hours go from 0 to 23, and midnight is the hour 0';
  if (Number(minute) < 24 && Number(hour) > 24 && Number(hour) < 60) {
    return `the minute comes first: write '${[hour, minute, ...days].join(' ')}'`;
  }
  const ranges = [...[minute, hour, ...days].join(' ').matchAll(/(\d+)-(\d+)/g)];
  if (ranges.some(([, from, to]) => Number(from) > Number(to))) {
    return 'a range cannot wrap around: split it, as in 22-23,0-6';
  }
  return /[a-z]{4}/i.test(days.join(' '))
    ? 'write three letters for a day or a month, such as mon or jan'
    : HINT;
}

function hintForFields(fields: readonly string[]): string {
  const [, zone] = /^(?:CRON_)?TZ=(.+)$/.exec(fields[0] ?? '') ?? [];
  if (zone !== undefined) return `remove ${fields[0]}, and write location: ${zone} beside cron`;
  if (fields.length < 6) return HINT;
  const joined = fields.join(' ').replace(/ ?([,/-]) ?/g, '$1');
  if (joined.split(' ').length === 5) return `a space ends a field: write '${joined}'`;
  // Quartz and Spring begin with the second; a crontab goes on with a user or a command.
  const sixth = fields[5] ?? '';
  if (!/^(?:[\d*?,/#L-]|sun|mon|tue|wed|thu|fri|sat)+$/i.test(sixth)) {
    return `leave the user and the command out: write '${fields.slice(0, 5).join(' ')}'`;
  }
  return 'leave out the field of seconds at the start, or of years at the end; Sunday is 0 or 7';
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
  let local = nextLocal(expression, zone === 'UTC' ? after : after + offsetAt(after, zone));
  for (; local !== null; local = nextLocal(expression, local)) {
    const at = zone === 'UTC' ? local : (instantsOf(local, zone)[0] ?? jumpOver(local, zone));
    if (at > after) return at;
  }
  // Only at the end of the calendar.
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
