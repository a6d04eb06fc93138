/**
 * A body with a short list, parsed at once: nearly every push has one, and one `JSON.parse` takes
 * half the time of json-slices.ts.
 *
 * Promise: the result equals that of json-slices.ts. If that could refuse something, also an
 * unusual item, the result is null and json-slices.ts parses the body.
 */

import type { ListShape } from './json-slices.ts';
import { HTTP_LIMITS } from '../limits.ts';

/** The items of a body of at most one slice; null when it has to be read in slices. */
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

/** As many values as json-slices.ts counts, except for repeated names: the members of lists and objects. */
function valuesIn(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (depth === HTTP_LIMITS.nesting) return Infinity;
  let count = 0;
  for (const name in value) {
    if (Object.hasOwn(value, name))
      count += 1 + valuesIn((value as Record<string, unknown>)[name], depth + 1);
  }
  // An empty one counts as much as one with a single member.
  return Math.max(1, count);
}

/** Whether there may be a number or a word over its limit: one would fill the space before one of the positions. */
function hasLongWord(body: Buffer): boolean {
  const step = HTTP_LIMITS.numberLength / 2;
  for (let place = step; place < body.length; place += step) {
    let start = place;
    while (start > place - step && !DELIMITERS.has(body[start] ?? 0)) start--;
    if (start === place - step) return true;
  }
  return false;
}

/** What no number and no word has in it. */
const DELIMITERS: ReadonlySet<number> = new Set(Buffer.from('"[]{},: \t\r\n'));
