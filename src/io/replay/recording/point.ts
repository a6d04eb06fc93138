/**
 * Parses a point in a recorded log as users write it: an index, a time, seconds since 1970, an age, or the entry of a
 * configuration or a silence.
 *
 * Input that is ambiguous or impossible is rejected with a hint. Examples are a local time that a clock change skipped
 * or repeated, a time of today that is still in the future, and a day that does not exist.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { instantOf } from '#base/lib/time/time-roles.ts';
import { offsetText, timeText } from '#base/lib/time/time-text.ts';
import {
  assumptionAbout,
  isWeekday,
  localTimeOf,
  parseTime,
  type CalendarTime,
} from '#base/lib/time/written-time.ts';
import { instantsOf, offsetAt, startOfDay } from '#base/lib/time/zone.ts';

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

const POINT = 'a point in the log';

export const POINT_HINT =
  'write an index such as 1200, a time such as 2026-01-05T03:00:00Z or 03:00, @1767582000 for seconds since ' +
  '1970, 2h for two hours ago, yesterday, now, config:3 or silence:ID';

/** Parses a point without reading the log. */
export function parsePoint(text: string, clock: Clock): Parsed<WrittenPoint> {
  const [, index] = /^#?(\d{1,15})$/.exec(text) ?? [];
  if (index !== undefined) {
    return Number(index) === 0
      ? bad('there is no entry 0: the first entry is 1', POINT_HINT)
      : good({ kind: 'index', index: Number(index) });
  }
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
  const time = parseTime(text, clock.now, POINT);
  if (!time.ok) return bad(time.message, time.hint || POINT_HINT);
  const { value } = time;
  if (value.kind === 'instant') return good({ kind: 'time', at: value.at });
  if (value.kind === 'distance') return good({ kind: 'time', at: clock.now - value.ms });
  const at = calendarInstant(value, text, clock);
  return at.ok ? good({ kind: 'time', at: at.value }) : at;
}

function configuration(name: string): Parsed<WrittenPoint> {
  return /^[1-9]\d{0,8}$/.test(name)
    ? good({ kind: 'config', number: Number(name) })
    : bad(
        `"config:${name}" names no configuration`,
        'write config:3 for the third one; tocsin config log lists them',
      );
}

function calendarInstant(time: CalendarTime, text: string, clock: Clock): Parsed<number> {
  const zone = clock.zone ?? 'UTC';
  const local = localTimeOf(time, clock.now, zone);
  if (time.clockMs === undefined) return good(startOfDay(local, zone));
  if (time.clockMs === DAY_MS)
    return bad(`"${text}" is not ${POINT}: there is no such day or time`, POINT_HINT);
  const at =
    time.offsetMs === undefined ? instantIn(local, text, zone) : good(local - time.offsetMs);
  if (!at.ok || time.day !== undefined || at.value <= clock.now) return at;
  const hint = `write now, or ${timeText(local - DAY_MS).slice(0, 10)}T${text} for yesterday`;
  return bad(`"${text}" is a time of today, and in the future`, hint);
}

/** If the text is a day without a time of day, returns the first instant of the next day. Otherwise returns null. */
export function endOfDay(text: string, { now, zone }: Clock): number | null {
  const time = parseTime(text, now);
  if (!time.ok || time.value.kind !== 'calendar' || time.value.clockMs !== undefined) return null;
  return startOfDay(localTimeOf(time.value, now, zone ?? 'UTC') + DAY_MS, zone ?? 'UTC');
}

/** The end of a range that is a time of day or a weekday. It is the next such time after the start, as for a silence. */
export interface NextTime {
  readonly kind: 'next';
  /** Returns the end for a start. Both are times of the wall clock, in epoch milliseconds. */
  readonly after: (start: number) => number;
}

/** Returns null if the text is neither a time of day nor a weekday, and so does not depend on the start. */
export function parseNextTime(text: string, { now, zone }: Clock): NextTime | null {
  const parsed = parseTime(text, now);
  if (!parsed.ok || parsed.value.kind !== 'calendar') return null;
  const time = parsed.value;
  if (time.day !== undefined && !isWeekday(time.day)) return null;
  return {
    kind: 'next',
    after: (after) => instantOf(time, 'end', { now, zone: zone ?? 'UTC', after }),
  };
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
  return point.kind === 'time' ? assumptionAbout(text, point.at, zone) : null;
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
