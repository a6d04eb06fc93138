/**
 * Parses a time as a user writes it. Every flag that takes a time uses this one syntax.
 *
 * The text may leave the day, the zone or the direction open. The caller fills these in, because a question about the
 * history looks back, and a silence looks ahead.
 */

import { bad, good, type Parsed } from '../parsed.ts';
import { DAY_MS, parseDuration } from './durations.ts';
import { splitLoggedTime } from './logged-time.ts';
import { timeText } from './time-text.ts';
import { WEEKDAYS } from './weekdays.ts';
import { offsetAt } from './zone.ts';

export type WrittenTime =
  /** `now`, `-2h`, `+2h` or `@1767582000`, in epoch milliseconds. */
  | { readonly kind: 'instant'; readonly at: number }
  /** A duration without a sign, such as `2h`. */
  | { readonly kind: 'distance'; readonly ms: number }
  | CalendarTime;

/** A day, a time of day, or both. A part that the user has left out is undefined. */
export interface CalendarTime {
  readonly kind: 'calendar';
  /** A date such as `2026-01-05`, a weekday such as `monday`, or `yesterday`, `today` or `tomorrow`. */
  readonly day: string | undefined;
  /** The time of day, in milliseconds after 00:00. */
  readonly clockMs: number | undefined;
  /** How many milliseconds the written zone is ahead of UTC. */
  readonly offsetMs: number | undefined;
}

const NAMED_DAYS = ['yesterday', 'today', 'tomorrow'];
/** Matches a unit that is written as a word, as in `2 hours`. */
const UNIT_WORD = /(?<=\d) ?(sec(?:ond)?|min(?:ute)?|hour|day|week)s?$/;
const CALENDAR =
  /^(?:(\d{4}-\d\d-\d\d|[a-z]+day|tomorrow)(?:[t ]|$))?(?:(\d?\d:\d\d)(:\d\d(?:\.\d+)?)?)?$/;
/** Matches a time of day that is followed by a day, such as `09:00 yesterday`. */
const DAY_LAST = /^(\d[\d:]*(?: ?[ap]m)?) ([a-z]+day|tomorrow)$/;
/** Matches a time of day that is followed by the name of a zone, such as `CET` or `Europe/Berlin`. */
const NAMED_ZONE = /:\d\d(?:\.\d+)? ([a-z][\w/]{2,})$/;

/** Parses a time. `expected` names in an error what the user should have written. Most errors leave the hint to the caller. */
export function parseTime(text: string, now: number, expected = 'a time'): Parsed<WrittenTime> {
  const problem = `"${text}" is not ${expected}`;
  if (text.startsWith('@')) return parseUnixTime(text);
  if (text === 'now') return good({ kind: 'instant', at: now });
  const [, sign, span] = /^(?:now)?([+-])(.*)$/.exec(text.replace(/^(.+) ago$/, '-$1')) ?? [];
  const duration = parseDuration(
    (span ?? text).replace(UNIT_WORD, (_, unit: string) => unit.charAt(0)),
  );
  if (sign !== undefined) {
    if (!duration.ok) return bad(duration.message);
    return good({ kind: 'instant', at: now + (sign === '-' ? -1 : 1) * duration.value });
  }
  // A number with nine digits was meant as a Unix time, and a number without a unit is no duration.
  if (duration.ok && !/\d{9}|^0$/.test(text)) return good({ kind: 'distance', ms: duration.value });
  const [local, zone] = splitLoggedTime(text, now);
  const [, day, minutes, seconds = ''] = CALENDAR.exec(in24Hours(local)) ?? [];
  if (DAY_LAST.test(local))
    return bad(problem, `write the day first, such as "${local.replace(DAY_LAST, '$2 $1')}"`);
  // An abbreviation is not guessed, because several zones share names such as CST and IST.
  if (NAMED_ZONE.test(local))
    return bad(
      `${problem}: only UTC and GMT are known as names of a zone`,
      'write an offset such as +0100, or leave the zone out and add --tz, such as --tz Europe/Berlin',
    );
  if ((day ?? minutes) === undefined) return bad(problem);
  const clock = minutes && `1970-01-01T${minutes.padStart(5, '0')}${seconds}Z`;
  const clockMs = clock === undefined ? undefined : Date.parse(clock);
  if (Number.isNaN(clockMs) || !isDay(day ?? 'today'))
    return bad(`${problem}: there is no such day or time`);
  const offsetMs = zone === undefined ? undefined : -Date.parse(`1970-01-01T00:00${zone}`);
  if (Number.isNaN(offsetMs)) return bad(`${problem}: there is no such offset from UTC`);
  return good({ kind: 'calendar', day, clockMs, offsetMs });
}

/** Rewrites a time of day at the end of a text, such as `1am` or `3:30 pm`, for the 24-hour clock. */
function in24Hours(text: string): string {
  return text.replace(
    /(?<=^| )(0?[1-9]|1[0-2])((?::\d\d){1,2})? ?([ap])m$/,
    (_, hour: string, minutes: string | undefined, half: string) =>
      `${(Number(hour) % 12) + (half === 'p' ? 12 : 0)}${minutes ?? ':00'}`,
  );
}

/** `Date.parse` alone would read 30 February as a day in March. */
function isDay(day: string): boolean {
  return isNamed(day) || new Date(day).getUTCDate() === Number(day.slice(-2));
}

function isNamed(day: string): boolean {
  return NAMED_DAYS.includes(day) || isWeekday(day);
}

export function isWeekday(day: string | undefined): boolean {
  return day !== undefined && WEEKDAYS.includes(day);
}

/** The end of the year 9999. A larger number was probably meant as milliseconds. */
const UNIX_SECONDS_MAX = 253_402_300_799;

/** Reads `@1767582000` and `@1767582000123ms`. */
function parseUnixTime(text: string): Parsed<WrittenTime> {
  const [, number, unit] = /^@(\d{1,15}(?:\.\d{1,3})?)(ms)?$/.exec(text) ?? [];
  if (number === undefined) return bad(`"${text}" is not a Unix time`);
  const at = Math.round(unit === 'ms' ? Number(number) : Number(number) * 1_000);
  if (at <= UNIX_SECONDS_MAX * 1_000) return good({ kind: 'instant', at });
  const hint = unit === 'ms' ? '' : `write ${text}ms for milliseconds`;
  return bad(`"${text}" is after the year 9999`, hint);
}

/**
 * Returns the time that the local clock shows, in epoch milliseconds as if the zone were UTC. A time without a day is
 * on the day of `now`. A weekday is the nearest such day in `direction`, which may be the day of `now`. A written offset
 * takes the place of `zone`.
 */
export function localTimeOf(
  time: CalendarTime,
  now: number,
  zone: string,
  direction: 'back' | 'ahead' = 'back',
): number {
  const { clockMs = 0, day = 'today', offsetMs } = time;
  if (!isNamed(day)) return Date.parse(day) + clockMs;
  const localNow = now + (offsetMs ?? offsetAt(now, zone));
  const today = Math.floor(localNow / DAY_MS);
  if (!isWeekday(day)) return (today + NAMED_DAYS.indexOf(day) - 1) * DAY_MS + clockMs;
  const daysAhead = (WEEKDAYS.indexOf(day) - new Date(today * DAY_MS).getUTCDay() + 7) % 7;
  const local = (today + daysAhead) * DAY_MS + clockMs;
  if (direction === 'back') return local > localNow ? local - 7 * DAY_MS : local;
  return time.clockMs !== undefined && local <= localNow ? local + 7 * DAY_MS : local;
}

/**
 * Returns a sentence that tells the user how a weekday, a time without a zone, or a day without a time was read. Returns
 * null if nothing had to be assumed. `at` is the result, and a null `zone` means that the user has named no zone.
 */
export function assumptionAbout(text: string, at: number, zone: string | null): string | null {
  const time = parseTime(text, at);
  if (!time.ok || time.value.kind !== 'calendar') return null;
  const { clockMs, day, offsetMs } = time.value;
  if (clockMs !== undefined && (offsetMs ?? zone) !== null && !isWeekday(day)) return null;
  return `${text} is read as ${timeText(at)}${zone === null ? '; --tz reads local times' : ''}`;
}
