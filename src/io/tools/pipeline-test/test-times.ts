/**
 * Parses and formats the times in a test, which count from its start: a time such as `72s`, or a range such as
 * `72s..75s`.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { durationText, parseDuration, SECOND_MS } from '#base/lib/time/durations.ts';

/** A range of milliseconds since the start of the test. Both ends are included. */
export interface Span {
  readonly from: number;
  /** Infinity for a range without an end. */
  readonly to: number;
}

export const ALWAYS: Span = { from: 0, to: Infinity };

/** Parses `72s..75s`, `72s..` or `..75s`. A single time such as `72s` means the whole second that begins then. */
export function parseSpan(text: string): Parsed<Span> {
  const [first = '', second, further] = text.split('..');
  if (further !== undefined || text === '..') {
    return bad(`"${text}" is not a time`, 'write for example 72s, or 72s..75s');
  }
  const from = first === '' ? good(0) : parseDuration(first);
  if (!from.ok) return from;
  if (second === undefined) {
    return first === ''
      ? bad('is empty', 'write for example 72s')
      : good({ from: from.value, to: from.value + SECOND_MS - 1 });
  }
  const to = second === '' ? good(Infinity) : parseDuration(second);
  if (!to.ok) return to;
  if (to.value < from.value) return bad(`"${text}" ends before it begins`, 'exchange the times');
  return good({ from: from.value, to: to.value });
}

export function isIn({ from, to }: Span, atMs: number): boolean {
  return from <= atMs && atMs <= to;
}

/** Formats a range as a test file writes it. */
export function timeRangeText({ from, to }: Span): string {
  if (to === from + SECOND_MS - 1) return durationText(from);
  const end = to === Infinity ? '' : durationText(to);
  return `${from === 0 && end !== '' ? '' : durationText(from)}..${end}`;
}
