/**
 * Parses a decimal number from bytes, usually without creating a string.
 *
 * The result is exactly what `Number` returns, except that minus zero becomes zero. A number may have a sign, a
 * fraction and an exponent. Hexadecimal, underscores and words are not accepted, although JavaScript or Python accept
 * some of them.
 */

/** An offset into a buffer, which each parsing function advances. */
export interface Cursor {
  at: number;
}

/**
 * Reads a number at the cursor and moves the cursor past it. Returns NaN, and does not move the
 * cursor, when no number starts there. A huge number becomes an infinity, as with `Number`. The
 * bytes must end in a byte that cannot belong to a number, such as a newline.
 */
export function readDecimal(bytes: Buffer, cursor: Cursor): number {
  const start = cursor.at;
  let at = start;
  let byte = bytes[at] as number;
  const negative = byte === MINUS;
  if (negative || byte === PLUS) byte = bytes[++at] as number;

  const wholeAt = at;
  let digits = 0;
  while (byte >= ZERO && byte <= NINE) {
    digits = digits * 10 + (byte - ZERO);
    byte = bytes[++at] as number;
  }
  let digitCount = at - wholeAt;
  let fractionCount = 0;
  if (byte === POINT) {
    const fractionAt = ++at;
    byte = bytes[at] as number;
    while (byte >= ZERO && byte <= NINE) {
      digits = digits * 10 + (byte - ZERO);
      byte = bytes[++at] as number;
    }
    fractionCount = at - fractionAt;
    digitCount += fractionCount;
  }
  if (digitCount === 0) return NaN;

  const hasExponent = byte === LOWER_E || byte === UPPER_E;
  if (hasExponent || digitCount > DIGITS_MAX || fractionCount > POWERS.length - 1) {
    return readSlowly(bytes, cursor, hasExponent ? exponentEnd(bytes, at) : at);
  }
  cursor.at = at;
  const size = fractionCount === 0 ? digits : digits / (POWERS[fractionCount] as number);
  return negative ? 0 - size : size;
}

const ZERO = 0x30;
const NINE = 0x39;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const UPPER_E = 0x45;
const LOWER_E = 0x65;

/** A double holds every integer of this many digits exactly, so accumulating the digits causes no rounding. */
const DIGITS_MAX = 15;

/**
 * The powers of ten that a double holds exactly. Dividing an exact integer by one of them rounds only once, and so
 * gives the correctly rounded value (the fast path of Clinger 1990).
 */
const POWERS = Float64Array.from({ length: 23 }, (_, i) => Number(`1e${i}`));

/** Returns the end of the exponent whose `e` is at `at`, or `at` itself if no digit follows the `e`. */
function exponentEnd(bytes: Buffer, at: number): number {
  let end = at + 1;
  if (bytes[end] === PLUS || bytes[end] === MINUS) end++;
  const digitsAt = end;
  while (isDigit(bytes[end])) end++;
  return end === digitsAt ? at : end;
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= ZERO && byte <= NINE;
}

/** Falls back to `Number` for a number with an exponent or too many digits for the fast path. */
function readSlowly(bytes: Buffer, cursor: Cursor, end: number): number {
  const text = bytes.toString('latin1', cursor.at, end);
  cursor.at = end;
  return Number(text) + 0;
}
