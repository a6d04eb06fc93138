/**
 * Parses the time arguments of `tocsin oncall`. A time without a zone is a local time in the zone of the schedule, like
 * the schedule's `start`.
 */

import { InvalidArgumentError } from 'commander';
import { firstInstantAtLocalTime } from '../../../projections/on-call/schedules/schedules.ts';
import { DAY_MS } from '../../lib/time/durations.ts';
import { localTimeIn, offsetAt } from '../../lib/time/zone.ts';
import { durationFlag } from '../shared/flag-values.ts';
import { parseInstant } from '../shared/label-arguments.ts';
import { durationOf } from './change-flags.ts';

/**
 * A parsed time. Given the zone of a schedule, it returns epoch milliseconds. A bare time of day means its next
 * occurrence after `after`.
 */
export type WrittenTime = (zone: string, after: number) => number;

const LOCAL =
  /^(?:(?<day>\d{4}-\d\d-\d\d)(?:[T ]|$))?(?<clock>\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?(?<zone>Z|[+-]\d\d:?\d\d)?$/;

const HINT =
  'write 2027-01-05T09:00:00+01:00; 2027-01-05T09:00, 2027-01-05 or 09:00 in the zone of the schedule; now, +2h or -1d.';

export function parseTime(text: string): WrittenTime {
  const now = Date.now();
  if (text === 'now') return () => now;
  const [, sign, span] = /^(?:now)?([+-])(.+)$/.exec(text) ?? [];
  if (span !== undefined) return fixed(now + (sign === '-' ? -1 : 1) * durationFlag(span));
  const { clock, day, zone } = LOCAL.exec(text.toUpperCase())?.groups ?? {};
  const date = day ?? '1970-01-01';
  const local = Date.parse(`${date}T${clock ?? '00:00'}Z`);
  // Check that the date exists, because `Date.parse` reads 30 February as a day in March.
  const isDay = !Number.isNaN(local) && new Date(`${date}T00:00Z`).toISOString().startsWith(date);
  if (!isDay || local < 0 || (day ?? clock) === undefined) throw new InvalidArgumentError(HINT);
  if (zone !== undefined) return fixed(Date.parse(parseInstant(text)));
  if (day !== undefined) return (name) => firstInstantAtLocalTime(local, name, localTimeIn);
  return (name, after) => {
    const today = Math.floor((after + offsetAt(after, name)) / DAY_MS) * DAY_MS + local;
    const at = firstInstantAtLocalTime(today, name, localTimeIn);
    return at > after ? at : firstInstantAtLocalTime(today + DAY_MS, name, localTimeIn);
  };
}

/** Parses the end of an absence. A date without a time of day means the end of that day. */
export function parseEndOfAbsence(text: string): WrittenTime {
  const time = parseTime(text);
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return time;
  return (zone) => firstInstantAtLocalTime(Date.parse(text) + DAY_MS, zone, localTimeIn);
}

/**
 * Parses the duration of an absence, and returns its end. Whole days and weeks follow the local clock, like shifts, so
 * the absence ends at the time of day at which it began, also across a daylight saving change.
 */
export function parseLengthOfAbsence(text: string): WrittenTime {
  const ms = durationOf(text);
  if (!/^(?:\d+[wd])+$/.test(text)) return (_, start) => start + ms;
  return (zone, start) =>
    firstInstantAtLocalTime(start + offsetAt(start, zone) + ms, zone, localTimeIn);
}

function fixed(at: number): WrittenTime {
  if (at < 0) throw new InvalidArgumentError('write a time after 1970.');
  return () => at;
}
