/**
 * A point of a recorded log as users write it: an index, a time, seconds since 1970, an age, or the
 * entry of a configuration or a silence.
 *
 * Promise: pure. A text has one meaning, or is refused with what to write instead: a time that the clocks of
 * its zone skipped or showed twice, a time of today that is still to come, a day that does not exist.
 */

import { parseDuration } from '../../lib/time/durations.ts';
import { bad, good, type Parsed } from '../../lib/parsed.ts';
import { offsetText, timeText } from '../../lib/time/time-text.ts';
import { instantsOf, offsetAt } from '../../lib/time/zone.ts';

/** A point that means something in any log. */
export type Point =
  | { readonly kind: 'index'; readonly index: number }
  /** Epoch milliseconds. */
  | { readonly kind: 'time'; readonly at: number };

/** A point as it was written: only the log knows where the last two are (`pointIn`). */
export type WrittenPoint =
  | Point
  /** The configuration of this number, from 1, as `tocsin config log` counts them. */
  | { readonly kind: 'config'; readonly number: number }
  /** The entry that made a silence; the beginning of its id is enough. */
  | { readonly kind: 'silence'; readonly id: string };

/** A part of the log; both ends belong to it. */
export interface Range {
  readonly from: Point | null;
  readonly to: Point | null;
}

/** How times without a zone are read. */
export interface Clock {
  /** Epoch milliseconds: what `-2h` counts back from, and whose day is today. */
  readonly now: number;
  /** An IANA name; null for the default, UTC, which a note then states ({@link assumptionOf}). */
  readonly zone: string | null;
}

export const POINT_HINT =
  'write an index such as 1200, a time such as 2026-01-05T03:00:00Z or 03:00, @1767582000 for seconds since ' +
  '1970, -2h, now, config:3 or silence:ID';

/** Reads a point; {@link WrittenPoint} marks points that must be looked up in the log. */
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

/** The end of the year 9999: what lies behind it was meant in milliseconds. */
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

/** A day, a time of a day, or both, and perhaps the zone. */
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

/** The day that it is now, by the clock that a text speaks of. */
function dayIn({ now, zone }: Clock, written: string | undefined): string {
  const offset = written === undefined ? offsetAt(now, zone ?? 'UTC') : offsetOf(written);
  return timeText(now + offset).slice(0, 10);
}

/** Milliseconds ahead of UTC of `Z`, or of `+01:00`. */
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
 * A sentence for people where a text says less than it is taken for: a time without a zone, or a bare day.
 * Null where nothing was assumed.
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

/** Whether a range ends before it begins, as far as the points alone show. */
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
