/** Parses the start time of a test, which has either a UTC offset or the name of a time zone. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { zoneNamed } from '#base/lib/time/zone.ts';
import { parsePoint } from '#replay/recording/point.ts';

/** The start of a test that gives no start time. It is a Monday. */
export const DEFAULT_START_AT = Date.parse('2026-01-05T00:00:00Z');

const HINT =
  'write for example 2026-03-29T00:50:00Z, 2026-03-29T01:50:00+01:00 or 2026-03-29T01:50 Europe/Berlin';
const START = /^(\d{4}-\d\d-\d\d[Tt ]\d\d:\d\d[^ ]*)(?: ([A-Za-z][\w+/-]*))?$/;
const HAS_OFFSET = /(?:[Zz]|[+-]\d\d:\d\d)$/;

/** Returns the start in epoch milliseconds. */
export function parseStart(text: string): Parsed<number> {
  const [, time = '', named] = START.exec(text) ?? [];
  const zone = named === undefined ? null : zoneNamed(named);
  if (named !== undefined && zone === null) return bad(`there is no time zone "${named}"`, HINT);
  if (HAS_OFFSET.test(time) === (zone !== null)) {
    return bad(`"${text}" is not a time with a zone`, HINT);
  }
  const point = parsePoint(time, { now: Infinity, zone });
  if (!point.ok)
    return bad(point.message, point.hint.startsWith('write an index') ? HINT : point.hint);
  return point.value.kind === 'time' ? good(point.value.at) : bad(`"${text}" is not a time`, HINT);
}
