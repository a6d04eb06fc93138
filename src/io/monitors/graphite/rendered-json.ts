/**
 * Reads the JSON of Graphite's render API, as existing versions of Graphite write it.
 *
 * Promise: an invalid series or point does not affect the others.
 */

import { isUtf8 } from 'node:buffer';
import { toUtf8 } from '../../lib/text/text.ts';

/** A point as received: any JSON value as its value, and its time in seconds or NaN. */
export interface RawPoint {
  readonly value: unknown;
  readonly seconds: number;
}

export interface RenderedSeries {
  readonly target: string;
  readonly points: readonly RawPoint[];
}

export interface Rendered {
  readonly series: readonly RenderedSeries[];
  /** Items of the answer that are not series, as text for messages. */
  readonly odd: readonly string[];
}

/** Null when the whole answer is invalid: not a JSON list, or a list without any series. */
export function readRendered(bytes: Buffer): Rendered | null {
  const utf8 = toUtf8(bytes);
  if (!utf8.ok) return null;
  const body = utf8.value;
  const answer = parsedJson(body.toString());
  if (!Array.isArray(answer)) return null;
  const hasBadBytes = !isUtf8(body);
  const series: RenderedSeries[] = [];
  const odd: string[] = [];
  for (const item of answer as readonly unknown[]) {
    const { target, datapoints } = (item ?? {}) as Readonly<Record<string, unknown>>;
    const isNamed = typeof target === 'string' && !(hasBadBytes && target.includes(REPLACEMENT));
    if (isNamed && isSeriesOfPoints(datapoints))
      series.push({ target, points: datapoints.map(pointOf) });
    else odd.push(`${describe(target)} with ${describe(datapoints)} for datapoints`);
  }
  return series.length === 0 && odd.length > 0 ? null : { series, odd };
}

/** The replacement character of decoded text for bytes that are not UTF-8. */
const REPLACEMENT = '\ufffd';

/** A list without any point does not contain datapoints. */
function isSeriesOfPoints(datapoints: unknown): datapoints is readonly unknown[] {
  if (!Array.isArray(datapoints)) return false;
  return datapoints.length === 0 || datapoints.some((point) => Array.isArray(point));
}

function pointOf(point: unknown): RawPoint {
  // A null in the place of a point is not a point; a null in the place of a value is a point
  // without a value.
  if (!Array.isArray(point)) return { value: point ?? 'null', seconds: NaN };
  const [value, seconds] = point as readonly unknown[];
  const isTime = typeof seconds === 'number' && Number.isFinite(seconds);
  return { value, seconds: isTime ? seconds : NaN };
}

/**
 * Graphite before 1.1 and other Python servers write `NaN` and `Infinity`, which are not JSON: they
 * are read with their meaning, or as a value that is not a number.
 */
function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    try {
      return JSON.parse(text.replace(STRING_OR_WORD, wordAsJson));
    } catch {
      return null;
    }
  }
}

/** A string, so that words in strings are skipped, or one of the words. One without an end goes on to the end. */
const STRING_OR_WORD = /"(?:[^"\\]|\\[^]?)*"?|-?\b(?:Infinity|NaN)\b/g;

function wordAsJson(found: string): string {
  if (found.startsWith('"')) return found;
  if (found.endsWith('NaN')) return '"NaN"';
  return found.startsWith('-') ? '-1e9999' : '1e9999';
}

/** A short description of a part of an answer, which may be too large or too deep to print. */
export function describe(part: unknown): string {
  if (Array.isArray(part)) return 'a list';
  switch (typeof part) {
    case 'string':
      return JSON.stringify(part.slice(0, TEXT_LENGTH_MAX));
    case 'number':
    case 'boolean':
      return String(part);
    case 'object':
      return part === null ? 'null' : 'an object';
    default:
      return 'nothing';
  }
}

const TEXT_LENGTH_MAX = 80;
