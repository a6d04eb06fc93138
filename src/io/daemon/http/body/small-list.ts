/**
 * The fast path for a body that is a short list, as in nearly every push. One `JSON.parse` takes half the time of
 * json-slices.ts.
 *
 * The result is the same as from json-slices.ts. If the body is invalid or might exceed any limit, the fast path gives
 * up and json-slices.ts parses it.
 */

import { HTTP_LIMITS } from '../limits.ts';
import type { ListShape } from './json-slices.ts';

/** Returns the items of a body that fits into one slice, or null if the body must be parsed in slices. */
export function smallList(body: Buffer, shape: ListShape): readonly unknown[] | null {
  if (body.length > shape.sliceBytes || hasLongWord(body)) return null;
  let items: unknown;
  try {
    // Bytes that are not UTF-8 become U+FFFD, as in Go.
    items = JSON.parse(body.toString('utf8'));
  } catch {
    return null;
  }
  if (!Array.isArray(items) || items.length > shape.itemsMax) return null;
  const isOrdinary = items.every((item) => valuesIn(item, 0) <= shape.valuesPerItemMax);
  return isOrdinary ? items : null;
}

/**
 * Counts the members of all lists and objects in a value. The count matches the count of json-slices.ts, except that a
 * repeated key counts once. Returns Infinity if the value is nested too deeply.
 */
function valuesIn(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (depth === HTTP_LIMITS.nesting) return Infinity;
  let count = 0;
  for (const name in value) {
    if (Object.hasOwn(value, name))
      count += 1 + valuesIn((value as Record<string, unknown>)[name], depth + 1);
  }
  // As in json-slices.ts, an empty list or object counts as one value.
  return Math.max(1, count);
}

/**
 * Whether the body may contain a number or a word that exceeds `numberLength`. It samples positions half that length
 * apart: such a token would leave no delimiter in one of the gaps between them.
 */
function hasLongWord(body: Buffer): boolean {
  const step = HTTP_LIMITS.numberLength / 2;
  for (let position = step; position < body.length; position += step) {
    let start = position;
    while (start > position - step && !DELIMITERS.has(body[start] ?? 0)) start--;
    if (start === position - step) return true;
  }
  return false;
}

/** The bytes that cannot be a part of a number or a word. */
const DELIMITERS: ReadonlySet<number> = new Set(Buffer.from('"[]{},: \t\r\n'));
