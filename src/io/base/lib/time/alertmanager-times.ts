/**
 * Formats and parses the times of API v2.
 *
 * A string is accepted exactly if go-openapi's `strfmt.DateTime` accepts it, and it means the same millisecond.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS } from './durations.ts';

/** The value that Go clients send, and expect, for a time that is not set. */
const UNSET = '0001-01-01T00:00:00.000Z';
const UNSET_MS = Date.parse(UNSET);

/** From this time on, years have more than four digits. */
const YEAR_10000_MS = Date.parse('+010000-01-01T00:00:00Z');
/** `00` to `59`. */
const TWO_DIGITS = Array.from({ length: 60 }, (_, i) => String(i).padStart(2, '0'));
/** Caches the date part, up to the `T`, of the last formatted time. Nearly all times are on the same day. */
let lastDay = 0;
let lastDate = '1970-01-01T';

/**
 * Formats epoch milliseconds as Alertmanager does; 0 means "not set". It is optimized because a list formats three
 * times for every alert.
 */
export function alertmanagerTime(epochMs: number): string {
  if (epochMs === 0) return UNSET;
  const day = Math.floor(epochMs / DAY_MS);
  if (day !== lastDay) {
    const text = new Date(epochMs).toISOString();
    if (epochMs < 0 || epochMs >= YEAR_10000_MS) return text;
    [lastDay, lastDate] = [day, text.slice(0, 11)];
    return text;
  }
  const ms = epochMs - day * DAY_MS;
  const hour = TWO_DIGITS[Math.floor(ms / HOUR_MS)] ?? '';
  const minute = TWO_DIGITS[Math.floor(ms / MINUTE_MS) % 60] ?? '';
  const second = TWO_DIGITS[Math.floor(ms / 1_000) % 60] ?? '';
  return `${lastDate}${hour}:${minute}:${second}.${String(ms % 1_000).padStart(3, '0')}Z`;
}

const FORM =
  /^(\d{4})-(\d\d)-(\d\d)([T ])(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(Z|[+-]\d\d:?\d\d)?$/;

/**
 * Parses a time into epoch milliseconds, which are negative before 1970. Returns 0 if the time is absent, empty or Go's
 * zero time, and null if it is invalid. Because 0 means "not set", the first millisecond of 1970 is returned as 1.
 */
export function readTime(value: unknown): number | null {
  if (value === undefined || value === null || value === '') return 0;
  if (typeof value !== 'string') return null;
  if (value.length > KNOWN_LENGTH_MAX) return parsedTime(value);
  let epochMs = known.get(value);
  if (epochMs === undefined) {
    if (known.size >= KNOWN_MAX) known.clear();
    known.set(value, (epochMs = parsedTime(value)));
  }
  return epochMs;
}

/**
 * Caches recently parsed times. The alerts from one evaluation of a Prometheus rule have the same `endsAt`, and mostly
 * the same `startsAt`.
 */
const known = new Map<string, number | null>();
const KNOWN_MAX = 64;
const KNOWN_LENGTH_MAX = '2024-01-31T12:00:00.000000000+01:00'.length;

function parsedTime(value: string): number | null {
  // Prometheus sends the form that this file writes. `Date.parse` reads it several times as fast as the general code.
  const usual = value.length === UNSET.length ? Date.parse(value) : NaN;
  if (usual > 0 && alertmanagerTime(usual) === value) return usual;
  const match = FORM.exec(value);
  if (match === null) return null;
  const [, year, month, day, separator, hour, minute, second, fraction = '', zone = ''] = match;
  if (!isLayout({ separator, second, fraction, zone })) return null;
  const offsetMs = offsetOf(zone);
  const midnight = midnightOf(Number(year), Number(month), Number(day));
  if (offsetMs === null || midnight === null) return null;
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second ?? 0) > 59) return null;
  const clockMs = Number(hour) * HOUR_MS + Number(minute) * MINUTE_MS + Number(second ?? 0) * 1_000;
  const epochMs = midnight + clockMs + Number(fraction.padEnd(3, '0').slice(0, 3)) - offsetMs;
  if (epochMs === UNSET_MS && !/[1-9]/.test(fraction)) return 0;
  return epochMs === 0 ? 1 : epochMs;
}

/** Clamps a time to the range that the log can store. A time before 1970 becomes 1, and 0 stays "not set". */
export function storedTime(epochMs: number): number {
  return epochMs === 0 ? 0 : Math.max(1, epochMs);
}

interface Layout {
  readonly separator: string | undefined;
  readonly second: string | undefined;
  readonly fraction: string;
  readonly zone: string;
}

/** Whether this combination of parts matches one of the ten layouts that go-openapi tries. */
function isLayout({ separator, second, fraction, zone }: Layout): boolean {
  if (separator === ' ') return second !== undefined && zone === '';
  if (second === undefined) return zone === '' || zone === 'Z';
  // Only the layouts with a fraction of three or six digits accept an offset without a colon.
  const isBare = zone.length === '+0000'.length;
  return !isBare || fraction.length === 3 || fraction.length === 6;
}

/** Parses a UTC offset into milliseconds east of Greenwich. Returns null if it is out of range. */
function offsetOf(zone: string): number | null {
  if (zone === '' || zone === 'Z') return 0;
  const hours = Number(zone.slice(1, 3));
  const minutes = Number(zone.slice(-2));
  if (hours > 24 || minutes > 60) return null;
  return (zone.startsWith('-') ? -1 : 1) * (hours * HOUR_MS + minutes * MINUTE_MS);
}

/** Returns the start of a UTC day in epoch milliseconds, or null if the date does not exist. */
function midnightOf(year: number, month: number, day: number): number | null {
  // `Date.UTC` is not used, because it reads the year 26 as 1926.
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? date.getTime() : null;
}
