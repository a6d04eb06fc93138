/**
 * Parses a point in a recorded log as users write it: an index, a time, seconds since 1970, an age, or the entry of a
 * configuration or a silence.
 *
 * Input that is ambiguous or impossible is rejected with a hint. Examples are a local time that a clock change skipped
 * or repeated, a time of today that is still in the future, and a day that does not exist.
 */

import { parseDuration } from '../../lib/time/durations.ts';
import { bad, good, type Parsed } from '../../lib/parsed.ts';
import { offsetText, timeText } from '../../lib/time/time-text.ts';
import { instantsOf, offsetAt } from '../../lib/time/zone.ts';

/** A log index or a time. Unlike a `WrittenPoint`, it needs no look-up in the log. */
export type Point =
  | { readonly kind: 'index'; readonly index: number }
  /** Epoch milliseconds. If the point was converted to log time, `wallAt` is the time that the user gave. */
  | { readonly kind: 'time'; readonly at: number; readonly wallAt?: number };

/** A point as the user wrote it. `pointIn` looks up the kinds `config` and `silence` in the log. */
export type WrittenPoint =
  | Point
  /** The entry of the configuration with this number. Numbers start at 1, as in `tocsin config log`. */
  | { readonly kind: 'config'; readonly number: number }
  /** The entry that created a silence. A prefix of the silence's id is enough. */
  | { readonly kind: 'silence'; readonly id: string };

/** A part of the log, inclusive at both ends. A null end is open. */
export interface Range {
  readonly from: Point | null;
  readonly to: Point | null;
}

/** The context for parsing relative times and times without a zone. */
export interface Clock {
  /** The current time in epoch milliseconds. `-2h` counts back from it, and it determines which day is today. */
  readonly now: number;
  /** An IANA time zone. Null means UTC, and {@link assumptionOf} then tells the user that UTC was assumed. */
  readonly zone: string | null;
}

export const POINT_HINT =
  'write an index such as 1200, a time such as 2026-01-05T03:00:00Z or 03:00, @1767582000 for seconds since ' +
  '1970, -2h, now, config:3 or silence:ID';

/** Parses a point without reading the log. */
export function parsePoint(text: string, clock: Clock): Parsed<WrittenPoint> {
  const [, index] = /^#?(\d{1,15})$/.exec(text) ?? [];
  if (index !== undefined) {
    return Number(index) === 0
      ? bad('there is no entry 0: the first entry is 1', POINT_HINT)
      : good({ kind: 'index', index: Number(index) });
  }
  if (text.startsWith('@')) return epoch(text);
  if (text === 'now') return good({ kind: 'time', at: clock.now });
  const [, age] = /^(?:now)?-(.*)$/.exec(text) ?? [];
  if (age !== undefined) return ago(age, clock);
  const [, kind, name = ''] = /^(config|silence):(.*)$/.exec(text) ?? [];
  if (kind === 'config') return configuration(name);
  if (kind === 'silence') {
    return /^[\w-]+$/.test(name)
      ? good({ kind: 'silence', id: name })
      : bad(
          `"${text}" names no silence`,
          'write silence: and the id of the silence, or how it begins',
        );
  }
  return time(text, clock);
}

function ago(age: string, { now }: Clock): Parsed<Point> {
  const parsed = parseDuration(age);
  return parsed.ok
    ? good({ kind: 'time', at: now - parsed.value })
    : bad(parsed.message, POINT_HINT);
}

function configuration(name: string): Parsed<WrittenPoint> {
  return /^[1-9]\d{0,8}$/.test(name)
    ? good({ kind: 'config', number: Number(name) })
    : bad(
        `"config:${name}" names no configuration`,
        'write config:3 for the third one; tocsin config log lists them',
      );
}

const EPOCH = /^@(\d{1,15}(?:\.\d{1,3})?)(ms)?$/;

/** The end of the year 9999. A larger number was probably meant as milliseconds. */
const EPOCH_SECONDS_MAX = 253_402_300_799;

/** Reads `@1767582000` and `@1767582000123ms`. */
function epoch(text: string): Parsed<Point> {
  const [, number, unit] = EPOCH.exec(text) ?? [];
  if (number === undefined) return bad(`"${text}" is not a Unix time`, POINT_HINT);
  const at = Math.round(unit === 'ms' ? Number(number) : Number(number) * 1_000);
  if (at <= EPOCH_SECONDS_MAX * 1_000) return good({ kind: 'time', at });
  const hint = unit === 'ms' ? POINT_HINT : `write ${text}ms for milliseconds`;
  return bad(`"${text}" is after the year 9999`, hint);
}

/** Matches a date, a time of day, or both. A time of day may be followed by a zone offset. */
const TIME =
  /^(?:(?<day>\d{4}-\d\d-\d\d)(?:[Tt ]|$))?(?:(?<clock>\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?)(?<zone>[Zz]|[+-]\d\d:\d\d)?)?$/;

function time(text: string, clock: Clock): Parsed<Point> {
  const { day, clock: clockTime, zone } = TIME.exec(text)?.groups ?? {};
  if (text === '' || (day === undefined && clockTime === undefined)) {
    return bad(`"${text}" is not a point in the log`, POINT_HINT);
  }
  const today = day ?? dayIn(clock, zone);
  const local = Date.parse(`${today}T${clockTime ?? '00:00'}Z`);
  if (Number.isNaN(local) || !timeText(local).startsWith(today)) {
    return bad(`"${text}" is not a point in the log: there is no such day or time`, POINT_HINT);
  }
  const at =
    zone === undefined ? instantIn(local, text, clock.zone ?? 'UTC') : good(local - offsetOf(zone));
  if (!at.ok) return at;
  if (day === undefined && at.value > clock.now) {
    const yesterday = timeText(Date.parse(`${today}T00:00Z`) - 1).slice(0, 10);
    const hint = `write now, or ${yesterday}T${text} for yesterday`;
    return bad(`"${text}" is a time of today, and in the future`, hint);
  }
  return good({ kind: 'time', at: at.value });
}

/** Returns today's date at the offset that the user wrote, or else in the clock's zone. */
function dayIn({ now, zone }: Clock, written: string | undefined): string {
  const offset = written === undefined ? offsetAt(now, zone ?? 'UTC') : offsetOf(written);
  return timeText(now + offset).slice(0, 10);
}

/** Converts an offset such as `Z` or `+01:00` to milliseconds ahead of UTC. */
function offsetOf(zone: string): number {
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):(\d\d)$/.exec(zone) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

function instantIn(local: number, text: string, zone: string): Parsed<number> {
  const [at, second] = instantsOf(local, zone);
  if (at === undefined) {
    return bad(`"${text}" did not exist in ${zone}: the clocks were put forward`, POINT_HINT);
  }
  if (second === undefined) return good(at);
  const [first, later] = [at, second].map((each) => text + offsetText(offsetAt(each, zone)));
  return bad(
    `"${text}" occurred twice in ${zone}: the clocks were put back`,
    `write ${first ?? ''} or ${later ?? ''}`,
  );
}

/**
 * Returns a sentence that tells the user how a time without a zone, or a date without a time, was interpreted. Returns
 * null if nothing had to be assumed.
 */
export function assumptionOf(text: string, point: WrittenPoint, { zone }: Clock): string | null {
  if (point.kind !== 'time') return null;
  const { clock: clockTime, day, zone: written } = TIME.exec(text)?.groups ?? {};
  const isDay = day !== undefined && clockTime === undefined;
  const isZoneless = clockTime !== undefined && written === undefined && zone === null;
  if (!isDay && !isZoneless) return null;
  const hint = zone === null ? '; --tz reads local times' : '';
  return `${text} is read as ${timeText(point.at)}${hint}`;
}

/**
 * Returns whether a range ends before it begins. Returns false if one end is an index and the other a time, because
 * comparing these needs the log.
 */
export function isReversed({ from, to }: Range): boolean {
  if (from === null || to === null) return false;
  if (from.kind === 'index') return to.kind === 'index' && from.index > to.index;
  return to.kind === 'time' && from.at > to.at;
}

export function isBefore(point: Point, index: number, at: number): boolean {
  return point.kind === 'index' ? point.index < index : point.at < at;
}

export function isAfter(point: Point, index: number, at: number): boolean {
  return point.kind === 'index' ? point.index > index : point.at > at;
}
