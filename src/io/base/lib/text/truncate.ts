/** Measures a string in code points, UTF-16 units or bytes, and truncates it without splitting a code point. */

export interface TextLimit {
  readonly max: number;
  /** Measures a string. The result must be the sum of the sizes of its code points, each of which is at least 1. */
  readonly size: (text: string) => number;
}

/** A limit in code points, which Go calls runes. */
export function inRunes(max: number): TextLimit {
  return { max, size: (text) => Array.from(text).length };
}

/** A limit in UTF-16 code units, the length of a string in JavaScript. */
export function inUnits(max: number): TextLimit {
  return { max, size: (text) => text.length };
}

// The browser's code imports this file without the types of Node.js. It never calls `inBytes`.
declare const Buffer: { byteLength(text: string): number };

/** A limit in bytes of UTF-8. */
export function inBytes(max: number): TextLimit {
  return { max, size: (text) => Buffer.byteLength(text) };
}

export function fits(text: string, { max, size }: TextLimit): boolean {
  // The first test avoids measuring a huge string. It is safe because a code point has at most two UTF-16 units.
  return text.length <= 2 * max && size(text) <= max;
}

export const ELLIPSIS = '…';

/** Returns the start of a text that is too long, with an ellipsis. */
export function truncate(text: string, { max, size }: TextLimit): string {
  const capacity = max - size(ELLIPSIS);
  if (capacity < 0) return '';
  // Binary search for the length that fits. Measuring a few long strings is cheaper than measuring each code point.
  let kept = 0;
  let tooLong = Math.min(text.length, 2 * capacity + 2);
  while (tooLong - kept > 1) {
    const middle = (kept + tooLong) >>> 1;
    if (size(startOf(text, middle)) <= capacity) kept = middle;
    else tooLong = middle;
  }
  return startOf(text, kept) + ELLIPSIS;
}

/** Returns the first `length` UTF-16 units and an ellipsis, or the whole text if it is no longer than that. */
export function shortened(text: string, length: number): string {
  return text.length <= length ? text : text.slice(0, length).toWellFormed() + ELLIPSIS;
}

/** Returns the first `length` UTF-16 units, or one fewer if that would split a surrogate pair. */
function startOf(text: string, length: number): string {
  const isInPair = (text.codePointAt(length - 1) ?? 0) > 0xff_ff;
  return text.slice(0, isInPair ? length - 1 : length);
}

/** Replaces each ellipsis with three dots, for an SMS: the GSM alphabet has no ellipsis. */
export function withDots(text: string): string {
  return text.replaceAll('…', '...');
}
