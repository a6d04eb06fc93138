/**
 * Formats and parses times with Go's layouts. A layout shows how the reference time `Mon Jan 2 15:04:05 MST 2006` would
 * be written. Pure: the caller supplies the time zones.
 */

import { lowerAscii } from '#state/store/lower-ascii.ts';
import { GoTime, type ZoneOffset, type Zones } from './values.ts';

const MONTHS =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

const DAY_SECONDS = 86_400;

/**
 * Matches the elements of a layout that stand for a part of a time. Longer alternatives come first, so that they win.
 */
const PART = new RegExp(
  [
    'January|Jan(?![a-z])|Monday|Mon(?![a-z])|MST',
    '002|0[1-6]|15|1|2006|2|_2006|__2|_2|3|4|5|PM|pm',
    '[-Z]070000|[-Z]07:00:00|[-Z]0700|[-Z]07:00|[-Z]07',
    '[.,](?:0+|9+)(?![0-9])',
  ].join('|'),
  'g',
);

/** A time as shown by the clock and the calendar of a zone. */
export interface Civil {
  readonly year: number;
  /** The month, from 1 to 12. */
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  /** The day of the week. 0 is Sunday. */
  readonly weekday: number;
  /** The day of the year, starting at 1. */
  readonly yearDay: number;
}

const UTC: ZoneOffset = { offsetSeconds: 0, abbreviation: 'UTC' };

export function zoneOf({ zone, seconds }: GoTime, zones: Zones): ZoneOffset {
  if (zone === 'UTC') return UTC;
  if (/^[+-]/.test(zone)) return { offsetSeconds: Number(zone), abbreviation: '' };
  return zones.at(zone, seconds) ?? UTC;
}

export function civilOf(time: GoTime, zones: Zones): Civil {
  return civilAt(time.seconds + zoneOf(time, zones).offsetSeconds);
}

export function monthName(month: number): string {
  return MONTHS[month - 1] ?? `%!Month(${month})`;
}

export function dayName(weekday: number): string {
  return DAYS[weekday] ?? `%!Weekday(${weekday})`;
}

/**
 * Returns the number of days from 1970-01-01 to a date of the Gregorian calendar. A month outside 1 to 12 carries over
 * into the year.
 */
export function daysOf(year: number, month: number, day: number): number {
  const months = year * 12 + month - 1;
  // Years begin in March here, so that a leap day is the last of its year.
  const shifted = months - 2;
  const y = Math.floor(shifted / 12);
  const m = shifted - y * 12;
  const leapDays = Math.floor(y / 4) - Math.floor(y / 100) + Math.floor(y / 400);
  return 365 * y + leapDays + Math.floor((153 * m + 2) / 5) + day - 1 - 719_468;
}

/** The largest supported distance from 1970, in seconds. It is about 300 million years. */
const SECONDS_MAX = 1e16;

/**
 * Converts seconds since 1970 to a date and a time of day. Throws beyond `SECONDS_MAX`, where the search for the year
 * would take too long.
 */
function civilAt(seconds: number): Civil {
  if (!(Math.abs(seconds) <= SECONDS_MAX)) throw new Error('the time is out of range');
  const days = Math.floor(seconds / DAY_SECONDS);
  const rest = seconds - days * DAY_SECONDS;
  let year = Math.floor(days / 365.2425) + 1970;
  while (daysOf(year, 1, 1) > days) year--;
  while (daysOf(year + 1, 1, 1) <= days) year++;
  const yearDay = days - daysOf(year, 1, 1) + 1;
  let month = Math.min(12, Math.floor(yearDay / 29) + 1);
  while (daysOf(year, month, 1) > days) month--;
  return {
    year,
    month,
    day: days - daysOf(year, month, 1) + 1,
    hour: Math.floor(rest / 3_600),
    minute: Math.floor(rest / 60) % 60,
    second: rest % 60,
    weekday: (((days + 4) % 7) + 7) % 7,
    yearDay,
  };
}

/** Formats a time like Go's `Time.String`. */
export function timeText(time: GoTime, zones: Zones): string {
  return formatTime(time, '2006-01-02 15:04:05.999999999 -0700 MST', zones);
}

export function formatTime(time: GoTime, layout: string, zones: Zones): string {
  const zone = zoneOf(time, zones);
  const civil = civilAt(time.seconds + zone.offsetSeconds);
  return layout.replace(PART, (part) => partText(part, civil, time.nanoseconds, zone));
}

function partText(part: string, civil: Civil, nanoseconds: number, zone: ZoneOffset): string {
  const hour12 = civil.hour % 12 === 0 ? 12 : civil.hour % 12;
  switch (part) {
    case 'January':
      return monthName(civil.month);
    case 'Jan':
      return monthName(civil.month).slice(0, 3);
    case '1':
      return String(civil.month);
    case '01':
      return padded(civil.month, 2);
    case 'Monday':
      return dayName(civil.weekday);
    case 'Mon':
      return dayName(civil.weekday).slice(0, 3);
    case '2':
      return String(civil.day);
    case '_2':
      return String(civil.day).padStart(2);
    case '02':
      return padded(civil.day, 2);
    case '__2':
      return String(civil.yearDay).padStart(3);
    case '002':
      return padded(civil.yearDay, 3);
    case '15':
      return padded(civil.hour, 2);
    case '3':
      return String(hour12);
    case '03':
      return padded(hour12, 2);
    case '4':
      return String(civil.minute);
    case '04':
      return padded(civil.minute, 2);
    case '5':
      return String(civil.second);
    case '05':
      return padded(civil.second, 2);
    case '06':
      return padded(((civil.year % 100) + 100) % 100, 2);
    case '2006':
      return yearText(civil.year);
    case '_2006':
      return `_${yearText(civil.year)}`;
    case 'PM':
      return civil.hour >= 12 ? 'PM' : 'AM';
    case 'pm':
      return civil.hour >= 12 ? 'pm' : 'am';
    case 'MST':
      return zone.abbreviation === '' ? shortOffset(zone.offsetSeconds) : zone.abbreviation;
    default:
      return /^[.,]/.test(part)
        ? fractionText(part, nanoseconds)
        : offsetText(part, zone.offsetSeconds);
  }
}

function padded(value: number, digits: number): string {
  return String(value).padStart(digits, '0');
}

function yearText(year: number): string {
  return year < 0 ? `-${padded(-year, 4)}` : padded(year, 4);
}

/** Formats fractional seconds. The layout `.000` keeps trailing zeros, and `.999` drops them. */
function fractionText(part: string, nanoseconds: number): string {
  const digits = padded(nanoseconds, 9)
    .slice(0, part.length - 1)
    .padEnd(part.length - 1, '0');
  if (part[1] === '0') return part[0] + digits;
  const shown = digits.replace(/0+$/, '');
  return shown === '' ? '' : part[0] + shown;
}

/** Formats a zone offset for a layout such as `-0700` or `Z07:00`. A layout with Z prints UTC as `Z`. */
function offsetText(part: string, offsetSeconds: number): string {
  if (part.startsWith('Z') && offsetSeconds === 0) return 'Z';
  const size = Math.abs(offsetSeconds);
  const colon = part.includes(':') ? ':' : '';
  let text = (offsetSeconds < 0 ? '-' : '+') + padded(Math.floor(size / 3_600), 2);
  if (part.length > 3) text += colon + padded(Math.floor(size / 60) % 60, 2);
  if (part.length > 6) text += colon + padded(size % 60, 2);
  return text;
}

/** Returns the numeric offset, such as `+0530`, that is printed for a zone without an abbreviation. */
function shortOffset(offsetSeconds: number): string {
  return offsetText('-0700', offsetSeconds);
}

/** The parts of a time that were read so far. */
interface ParsedParts {
  year: number;
  month: number;
  day: number;
  yearDay: number;
  hour: number;
  minute: number;
  second: number;
  nanoseconds: number;
  isPm: boolean | null;
  zone: string;
}

/**
 * Parses a time as Go's `time.ParseInLocation` does in UTC. Returns an error message if the text does not match the
 * layout.
 */
export function parseTime(layout: string, text: string): GoTime | string {
  const fault = (why = '') => `parsing time "${text}" as "${layout}": it does not fit${why}`;
  const read: ParsedParts = {
    year: 0,
    month: -1,
    day: -1,
    yearDay: -1,
    hour: 0,
    minute: 0,
    second: 0,
    nanoseconds: 0,
    isPm: null,
    zone: 'UTC',
  };
  let rest = text;
  let at = 0;
  for (const match of layout.matchAll(PART)) {
    const before = afterLiteral(rest, layout.slice(at, match.index));
    const next = before === null ? null : readPart(match[0], before, read);
    if (next === null) return fault();
    rest = next;
    at = match.index + match[0].length;
    // Go accepts a fraction after the seconds even if the layout has none.
    const isFraction = /^[.,][09]/.test(layout.slice(at));
    const fraction = /^0?5$/.test(match[0]) && !isFraction ? /^[.,](\d+)/.exec(rest) : null;
    if (fraction !== null) {
      read.nanoseconds = nanosecondsOf(fraction[1] ?? '');
      rest = rest.slice(fraction[0].length);
    }
  }
  const end = afterLiteral(rest, layout.slice(at));
  if (end !== '') return fault(end === null ? '' : `: extra text "${end}"`);
  return timeOf(read) ?? fault(': a part is out of range');
}

/**
 * Consumes `literal` from the start of `text`, and returns the rest, or null if it does not match. A space in `literal`
 * matches any number of spaces.
 */
function afterLiteral(text: string, literal: string): string | null {
  let rest = text;
  for (let at = 0; at < literal.length; at++) {
    if (literal[at] === ' ') {
      if (rest !== '' && !rest.startsWith(' ')) return null;
      while (literal[at + 1] === ' ') at++;
      rest = rest.replace(/^ +/, '');
    } else if (rest[0] === literal[at]) rest = rest.slice(1);
    else return null;
  }
  return rest;
}

/**
 * Parses one element of a layout from the start of `text` into `read`. Returns the rest of the text, or null if it does
 * not match.
 */
function readPart(part: string, text: string, read: ParsedParts): string | null {
  const take = (pattern: RegExp, use: (found: string) => void): string | null => {
    const found = pattern.exec(text)?.[0];
    if (found === undefined) return null;
    use(found);
    return text.slice(found.length);
  };
  const named = (names: readonly string[], length: number, use: (index: number) => void) => {
    const index = names.findIndex((name) =>
      lowerAscii(text).startsWith(lowerAscii(name.slice(0, length))),
    );
    if (index < 0) return null;
    use(index);
    return text.slice(Math.min(length, (names[index] ?? '').length));
  };
  switch (part) {
    case 'January':
      return named(MONTHS, 9, (index) => (read.month = index + 1));
    case 'Jan':
      return named(MONTHS, 3, (index) => (read.month = index + 1));
    case 'Monday':
      return named(DAYS, 9, () => {});
    case 'Mon':
      return named(DAYS, 3, () => {});
    case '2006':
      return take(/^\d{4}/, (found) => (read.year = Number(found)));
    case '06':
      return take(/^\d{2}/, (found) => {
        read.year = Number(found) + (Number(found) >= 69 ? 1900 : 2000);
      });
    case '1':
      return take(/^\d{1,2}/, (found) => (read.month = Number(found)));
    case '01':
      return take(/^\d{2}/, (found) => (read.month = Number(found)));
    case '2':
    case '_2':
    case '02':
      return take(part === '02' ? /^\d{2}/ : part === '2' ? /^\d{1,2}/ : /^ ?\d{1,2}/, (found) => {
        read.day = Number(found);
      });
    case '__2':
    case '002':
      return take(/^[\d ]{2}\d/, (found) => (read.yearDay = Number(found)));
    case '15':
      return take(/^\d{1,2}/, (found) => (read.hour = Number(found)));
    case '3':
    case '03':
      return take(part === '3' ? /^\d{1,2}/ : /^\d{2}/, (found) => {
        read.hour = Number(found) > 12 ? 99 : Number(found);
      });
    case '4':
    case '04':
      return take(part === '4' ? /^\d{1,2}/ : /^\d{2}/, (found) => (read.minute = Number(found)));
    case '5':
    case '05':
      return take(part === '5' ? /^\d{1,2}/ : /^\d{2}/, (found) => (read.second = Number(found)));
    case 'PM':
      return take(/^[AP]M/, (found) => (read.isPm = found === 'PM'));
    case 'pm':
      return take(/^[ap]m/, (found) => (read.isPm = found === 'pm'));
    case 'MST':
      // The offset of a zone abbreviation is unknown. Like Go, assume zero.
      return take(/^(?:UTC|[A-Z]{3,5}|[+-]\d{2}(?:\d{2})?)/, () => {});
    default:
      return /^[.,]/.test(part) ? readFraction(part, text, read) : readOffset(part, text, read);
  }
}

function readFraction(part: string, text: string, read: ParsedParts): string | null {
  const isFixed = part[1] === '0';
  const pattern = isFixed ? new RegExp(`^[.,](\\d{${part.length - 1}})`) : /^[.,](\d+)/;
  const found = pattern.exec(text);
  if (found === null) return isFixed || /^[.,]/.test(text) ? null : text;
  read.nanoseconds = nanosecondsOf(found[1] ?? '');
  return text.slice(found[0].length);
}

function readOffset(part: string, text: string, read: ParsedParts): string | null {
  if (part.startsWith('Z') && text.startsWith('Z')) return text.slice(1);
  const colon = part.includes(':') ? ':' : '';
  const minutes = part.length > 3 ? `${colon}(\\d{2})` : '()';
  const seconds = part.length > 6 ? `${colon}(\\d{2})` : '()';
  const found = new RegExp(`^([+-])(\\d{2})${minutes}${seconds}`).exec(text);
  if (found === null) return null;
  const [all, sign, hour, minute, second] = found;
  const offset = Number(hour) * 3_600 + Number(minute) * 60 + Number(second);
  if (offset !== 0) read.zone = `${sign}${offset}`;
  return text.slice(all.length);
}

function nanosecondsOf(digits: string): number {
  return Number(digits.slice(0, 9).padEnd(9, '0'));
}

function timeOf(read: ParsedParts): GoTime | null {
  const { year, yearDay, minute, second, isPm } = read;
  const hour = isPm === null ? read.hour : (read.hour % 12) + (isPm ? 12 : 0);
  if (read.hour > 23 || minute > 59 || second > 59) return null;
  let days = daysOf(year, 1, 1) + yearDay - 1;
  if (yearDay === 0 || days >= daysOf(year + 1, 1, 1)) return null;
  if (yearDay < 0 || read.month >= 0 || read.day >= 0) {
    const month = read.month < 0 ? 1 : read.month;
    const day = read.day < 0 ? 1 : read.day;
    if (month < 1 || month > 12 || day < 1) return null;
    const named = daysOf(year, month, day);
    if (named >= daysOf(year, month + 1, 1) || (yearDay > 0 && named !== days)) return null;
    days = named;
  }
  const offset = read.zone === 'UTC' ? 0 : Number(read.zone);
  const seconds = days * DAY_SECONDS + hour * 3_600 + minute * 60 + second - offset;
  return new GoTime(seconds, read.nanoseconds, read.zone);
}
