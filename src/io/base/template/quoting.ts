/**
 * Quotes strings as Go source does, and escapes them as the functions `html`, `js` and `urlquery` of Go templates do.
 * Pure.
 */

import { bytesOf, loneByte, upperAscii } from './bytes.ts';

const PRINTED = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;
const QUOTE_ESCAPES: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
};

/** Quotes a string like Go's `strconv.Quote`, or like `QuoteToASCII` if `asciiOnly` is set. */
export function quoteString(text: string, quote: '"' | "'", asciiOnly = false): string {
  let inner = '';
  for (const character of text) inner += escapeCharacter(character, quote, asciiOnly);
  return quote + inner + quote;
}

function escapeCharacter(character: string, quote: string, asciiOnly: boolean): string {
  if (character === quote) return `\\${quote}`;
  const simple = QUOTE_ESCAPES[character];
  if (simple !== undefined) return simple;
  const code = character.codePointAt(0) ?? 0;
  const byte = loneByte(code);
  if (byte !== null) return `\\x${hex(byte, 2)}`;
  if (PRINTED.test(character) && (code < 0x80 || !asciiOnly)) return character;
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`;
  return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0');
}

/** Returns whether Go can write the string as a raw literal in back quotes. */
export function canBackQuote(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- These are the characters that it cannot.
  return text.isWellFormed() && !/[\x00-\x08\x0a-\x1f`\x7f\ufeff]/.test(text);
}

export function isPrinted(character: string): boolean {
  return PRINTED.test(character);
}

const HTML_ESCAPES: Readonly<Record<string, string>> = {
  '\0': '\ufffd',
  '"': '&#34;',
  '&': '&amp;',
  "'": '&#39;',
  '<': '&lt;',
  '>': '&gt;',
};

/** Implements the template function `html`. */
export function escapeHtml(text: string): string {
  // oxlint-disable-next-line no-control-regex -- HTML does not allow NUL.
  return text.replace(/[\0"&'<>]/g, (character) => HTML_ESCAPES[character] ?? '');
}

const JS_ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  "'": "\\'",
  '"': '\\"',
  '<': '\\u003C',
  '>': '\\u003E',
  '&': '\\u0026',
  '=': '\\u003D',
};

/** Implements the template function `js`. A byte that is not part of a character is left unchanged. */
export function escapeJs(text: string): string {
  return text.replace(
    /[^\p{L}\p{M}\p{N}\p{P}\p{S} \x7f\udc80-\udcff]|[\\'"<>&=]/gu,
    (character) => {
      const code = upperAscii((character.codePointAt(0) ?? 0).toString(16));
      return JS_ESCAPES[character] ?? `\\u${code.padStart(4, '0')}`;
    },
  );
}

/** Implements the template function `urlquery`, which is Go's `url.QueryEscape`. */
export function escapeQuery(text: string): string {
  if (/^[\w.~-]*$/.test(text)) return text;
  let query = '';
  for (const byte of bytesOf(text)) {
    const character = String.fromCharCode(byte);
    if (byte < 0x80 && /[\w.~-]/.test(character)) query += character;
    else query += byte === 0x20 ? '+' : `%${upperAscii(byte.toString(16).padStart(2, '0'))}`;
  }
  return query;
}
