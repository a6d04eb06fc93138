/**
 * The one reader of text, for files and bodies as editors and shells save them.
 *
 * Promise: UTF-8 and UTF-16 are read, with or without a byte order mark. Other encodings are
 * refused by name and place; no character is replaced unless the caller asks for it.
 */

import { isUtf8 } from 'node:buffer';

/** Both from 1; the column counts code points. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** `message` follows the name of the file or body: "alerts.json:3:14: is not UTF-8: …". */
export interface TextProblem extends Position {
  readonly ok: false;
  readonly message: string;
  readonly hint: string;
  /**
   * For an encoding of single bytes: the text as Go reads it, with U+FFFD for each invalid byte.
   * Only for inputs that Alertmanager takes, where a refusal would cost a notification.
   */
  readonly lossy?: string;
}

export type DecodedText = { readonly ok: true; readonly value: string } | TextProblem;

const REPLACEMENT = '\uFFFD';

export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  if (encoding === 'utf-32') return notUtf8('it is UTF-32', '', 0);
  if (encoding === 'gzip') return { ...notUtf8('it is gzip', '', 0), hint: 'decompress it' };
  // The decoder removes the byte order mark.
  const text = new TextDecoder(encoding).decode(bytes);
  if (encoding === 'utf-8') return isUtf8(bytes) ? { ok: true, value: text } : badByte(bytes, text);
  try {
    return { ok: true, value: new TextDecoder(encoding, { fatal: true }).decode(bytes) };
  } catch {
    return notUtf8('it is damaged UTF-16', text, text.indexOf(REPLACEMENT));
  }
}

/** The position of the UTF-16 unit at `offset`. */
export function positionOf(text: string, offset: number): Position {
  let line = 1;
  let start = 0;
  for (let end = text.indexOf('\n'); end !== -1 && end < offset; end = text.indexOf('\n', start)) {
    line += 1;
    start = end + 1;
  }
  const before = text.slice(start, offset);
  const pairs = before.match(/[\uD800-\uDBFF]/g)?.length ?? 0;
  return { line, column: before.length - pairs + 1 };
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' | 'gzip';

/** By the byte order mark; without one, by the zeros of the ASCII characters at the start. */
function encodingOf(bytes: Uint8Array): Encoding {
  const [a, b, c, d] = bytes;
  if (a === 0x1f && b === 0x8b) return 'gzip';
  if (a === 0xff && b === 0xfe) return c === 0 && d === 0 ? 'utf-32' : 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a === 0 && b === 0 && c === 0xfe && d === 0xff) return 'utf-32';
  if (bytes.length < 4 || bytes.length % 2 !== 0) return 'utf-8';
  if (b === 0 && c === 0 && (a === 0) !== (d === 0)) return 'utf-32';
  if (a !== 0 && b === 0 && c !== 0 && d === 0) return 'utf-16le';
  if (a === 0 && b !== 0 && c === 0 && d !== 0) return 'utf-16be';
  return 'utf-8';
}

/** Finds the first replacement character of `text` that the bytes do not spell. */
function badByte(bytes: Uint8Array, text: string): TextProblem {
  const spells = (at: number, ...wanted: number[]): boolean =>
    wanted.every((byte, index) => bytes[at + index] === byte);
  let at = spells(0, 0xef, 0xbb, 0xbf) ? 3 : 0;
  for (let from = 0; ;) {
    const offset = text.indexOf(REPLACEMENT, from);
    at += Buffer.byteLength(text.slice(from, offset));
    if (!spells(at, 0xef, 0xbf, 0xbd)) {
      const byte = `0x${bytes[at]?.toString(16).toUpperCase()}`;
      const cause = `byte ${byte} may be Windows-1252 or Latin-1`;
      return { ...notUtf8(cause, text, offset), lossy: text };
    }
    at += 3;
    from = offset + 1;
  }
}

function notUtf8(cause: string, text: string, offset: number): TextProblem {
  const message = `is not UTF-8: ${cause}`;
  return { ok: false, message, hint: 'save it as UTF-8', ...positionOf(text, offset) };
}
