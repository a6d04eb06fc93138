/**
 * Parses the constants of the template language: Go's numbers, characters and strings (Go specification, "Lexical
 * elements"). Pure.
 */

import { characterOfByte, joinLoneBytes, loneByte } from '../bytes.ts';

const INT_MIN = -0x8000_0000_0000_0000n;
const INT_MAX = 0x7fff_ffff_ffff_ffffn;

const ESCAPE =
  /\\(?:([abfnrtv\\'"])|x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-7]{3}))/y;
const SIMPLE: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
};

export interface GoNumber {
  /** The value as an integer, or null if it is not a 64-bit integer. */
  readonly integer: bigint | null;
  readonly float: number;
  readonly isFloat: boolean;
}

/**
 * Returns the value of a quoted or raw string literal, or null if its syntax is invalid. `literal` includes the quotes.
 */
export function stringValue(literal: string): string | null {
  const inner = literal.slice(1, -1);
  if (literal.startsWith('`')) return inner.replaceAll('\r', '');
  return inner.includes('\\') ? unescapeLiteral(inner, '"') : inner;
}

/** Returns the code point of a character literal such as `'a'`, or null if it is not exactly one character. */
export function characterValue(literal: string): bigint | null {
  const value = unescapeLiteral(literal.slice(1, -1), "'");
  const code = value?.codePointAt(0);
  if (value === null || code === undefined || value.length !== (code > 0xffff ? 2 : 1)) return null;
  // A byte escape such as `'\xff'` has the value of that byte.
  return BigInt(loneByte(code) ?? code);
}

/** Returns the value of a number literal, or an error message if it is invalid. */
export function numberValue(text: string): GoNumber | string {
  const integer = integerValue(text);
  const looksLikeFloat = /[.pP]/.test(text) || (/[eE]/.test(text) && !/^[+-]?0[xX]/.test(text));
  if (integer !== null && !looksLikeFloat) {
    if (integer > INT_MAX || integer < INT_MIN) return `${text} overflows int`;
    return { integer, float: Number(integer), isFloat: false };
  }
  const float = looksLikeFloat ? floatValue(text) : null;
  if (float === null) return `illegal number syntax: "${text}"`;
  const whole = Number.isInteger(float) && Math.abs(float) < Number(INT_MAX);
  return { integer: whole ? BigInt(float) : null, float, isFloat: true };
}

const INTEGER =
  /^([+-]?)(?:(0[xX](?:_?[\da-fA-F])+)|(0[bB](?:_?[01])+)|0[oO]?((?:_?[0-7])+)|(0|[1-9](?:_?\d)*))$/;

function integerValue(text: string): bigint | null {
  const [matched, sign, hex, binary, octal, decimal] = INTEGER.exec(text) ?? [];
  if (matched === undefined) return null;
  const digits = hex ?? binary ?? (octal === undefined ? decimal : `0o${octal}`) ?? '';
  const value = BigInt(digits.replaceAll('_', ''));
  return sign === '-' ? -value : value;
}

const DECIMAL_FLOAT =
  /^[+-]?(?:\d(?:_?\d)*(?:\.(?:\d(?:_?\d)*)?)?|\.\d(?:_?\d)*)(?:[eE][+-]?\d+)?$/;
const HEX_FLOAT = /^([+-]?)0[xX]_?([\da-fA-F_]*)(?:\.([\da-fA-F_]*))?[pP]([+-]?\d+)$/;

function floatValue(text: string): number | null {
  if (DECIMAL_FLOAT.test(text)) {
    const value = Number(text.replaceAll('_', ''));
    return Number.isFinite(value) ? value : null;
  }
  const [matched, sign, whole = '', part = '', exponent = ''] = HEX_FLOAT.exec(text) ?? [];
  const digits = (whole + part).replaceAll('_', '');
  if (matched === undefined || digits === '') return null;
  const power = Number(exponent) - 4 * part.replaceAll('_', '').length;
  const value = timesPowerOfTwo(Number.parseInt(digits, 16), power);
  if (!Number.isFinite(value)) return null;
  return sign === '-' ? -value : value;
}

/** Returns `value` × 2^`power`. The result is exact if a float64 can represent it. */
function timesPowerOfTwo(value: number, power: number): number {
  let result = value;
  for (let left = Math.min(Math.abs(power), 4_096); left > 0; left--) {
    result = power > 0 ? result * 2 : result / 2;
  }
  return result;
}

/** Decodes the escapes in the content of a literal that `quote` delimits. Returns null if an escape is invalid. */
function unescapeLiteral(text: string, quote: '"' | "'"): string | null {
  let value = '';
  let at = 0;
  for (let next = text.indexOf('\\'); next >= 0; next = text.indexOf('\\', at)) {
    value += text.slice(at, next);
    ESCAPE.lastIndex = next;
    const [escape = '', simple, hex, short, long, octal] = ESCAPE.exec(text) ?? [];
    if (escape === '' || simple === (quote === '"' ? "'" : '"')) return null;
    const part = simple === undefined ? codeText(hex, short ?? long, octal) : SIMPLE[simple];
    if (part === undefined) return null;
    value += part;
    at = next + escape.length;
  }
  return joinLoneBytes(value + text.slice(at));
}

function codeText(hex?: string, unicode?: string, octal?: string): string | undefined {
  if (unicode === undefined) {
    const byte = hex === undefined ? Number.parseInt(octal ?? '', 8) : Number.parseInt(hex, 16);
    return byte > 0xff ? undefined : characterOfByte(byte);
  }
  const code = Number.parseInt(unicode, 16);
  const isCharacter = code <= 0x10_ffff && (code < 0xd800 || code > 0xdfff);
  return isCharacter ? String.fromCodePoint(code) : undefined;
}
