/** Decodes the numbers and strings of a pickle. A decoded string has one character for each byte. */

import { LINE_BYTES_MAX } from './carbon-lines.ts';

/**
 * A longer string is not decoded. An escape has at most 10 characters, so the result would be too long for a line
 * anyway.
 */
const ESCAPED_LENGTH_MAX = 10 * LINE_BYTES_MAX;

/**
 * Decodes a little-endian two's complement integer of any size. Returns an infinity if it exceeds the range of a
 * double.
 */
export function pickledInteger(bytes: Buffer): number {
  if (bytes.length >= 1 && bytes.length <= 6) return bytes.readIntLE(0, bytes.length);
  const isNegative = (bytes.at(-1) ?? 0) >= 0x80;
  const filler = isNegative ? 0xff : 0;
  const length = bytes.findLastIndex((byte) => byte !== filler) + 1;
  if (length > 128) return isNegative ? -Infinity : Infinity;
  const digits = Buffer.from(bytes.subarray(0, length)).reverse().toString('hex');
  return Number(BigInt(`0x0${digits}`) - (isNegative ? 1n << BigInt(8 * length) : 0n));
}

/**
 * Parses a number of pickle protocol 0, or returns null. In that protocol, booleans are `00` and `01`, and a long
 * integer ends in `L`.
 */
export function pickledNumber(line: string, isFloat: boolean): number | null {
  if (!isFloat) return /^[+-]?\d+L?$/.test(line) ? Number(line.replace('L', '')) : null;
  if (/^[+-]?nan$/i.test(line)) return NaN;
  if (/^[+-]?inf(?:inity)?$/i.test(line)) return line.startsWith('-') ? -Infinity : Infinity;
  return /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(line) ? Number(line) : null;
}

const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\',
  "'": "'",
  '"': '"',
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Decodes a quoted string literal of Python 2. Returns null if the quotes are missing. */
export function quotedText(line: string): string | null {
  if (line.length < 2 || !/^['"]/.test(line) || line.at(-1) !== line[0]) return null;
  if (line.length > ESCAPED_LENGTH_MAX) return line;
  return line.slice(1, -1).replace(/\\(x[\da-fA-F]{2}|[0-7]{1,3}|.)/g, (whole, code: string) => {
    if (/^[0-7]/.test(code)) return String.fromCharCode(parseInt(code, 8) & 0xff);
    if (code.length === 3) return String.fromCharCode(parseInt(code.slice(1), 16));
    return ESCAPES[code] ?? whole;
  });
}

/**
 * Converts a string in Python's `raw-unicode-escape` encoding to UTF-8. That encoding is Latin-1, with `\u` and `\U`
 * escapes for other characters.
 */
export function unicodeText(line: string): string {
  if (line.length > ESCAPED_LENGTH_MAX || !/[\\\x80-\xff]/.test(line)) return line;
  const text = line.replace(/\\(?:\\|u[\da-fA-F]{4}|U[\da-fA-F]{8})/g, (escape) => {
    if (escape.length === 2) return escape;
    const point = parseInt(escape.slice(2), 16);
    return point <= 0x10ffff ? String.fromCodePoint(point) : '\ud800';
  });
  // For invalid Unicode, return a byte that never occurs in UTF-8, so that the name is rejected later.
  return text.isWellFormed() ? Buffer.from(text).toString('latin1') : '\xff';
}
