/**
 * Decodes text files and request bodies as a browser does: a byte order mark selects UTF-8 or UTF-16, and text without a
 * mark is UTF-8.
 */

import { isUtf8 } from 'node:buffer';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** A position in a text. Both numbers start at 1, and the column counts code points. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** Says why bytes are not text. `message` is worded to follow the name of the file or body. */
export interface TextProblem extends Position {
  readonly ok: false;
  readonly message: string;
  readonly hint: string;
  /**
   * The text with U+FFFD for each invalid byte. It is missing if the text has a zero byte, because then nothing of it is
   * readable. Use it only where a refusal would lose a notification, or where the invalid bytes do not matter.
   */
  readonly lossy?: string;
}

export type Decoded = { readonly ok: true; readonly value: string } | TextProblem;

/**
 * Decodes a file, and refuses invalid bytes. It also refuses a zero byte, because UTF-16 without a byte order mark would
 * otherwise pass as UTF-8. A U+FFFD that is written in valid UTF-8 is accepted: Tocsin's own exports can have one.
 */
export function decodeText(bytes: Uint8Array): Decoded {
  const value = legacyHookDecode(bytes);
  const refuse = (cause: string, character: string): TextProblem => ({
    ok: false,
    message: `is not UTF-8: it has ${cause}`,
    hint: 'save it as plain text in UTF-8',
    ...positionAfter(Buffer.from(value.slice(0, value.indexOf(character)))),
  });
  if (value.includes('\0')) return refuse('a zero byte', '\0');
  if (!value.includes('\uFFFD') || isUtf8(bytes)) return { ok: true, value };
  return { ...refuse('an invalid byte', '\uFFFD'), lossy: value };
}

/**
 * Returns a body as UTF-8 without a byte order mark, for the parsers that read bytes in slices. A body that is UTF-8
 * already is neither decoded nor validated, because decoding a large body at once would block the event loop.
 */
export function toUtf8(bytes: Buffer): Buffer {
  const encoding = getBOMEncoding(bytes);
  if (encoding === null) return bytes;
  return encoding === 'utf-8' ? bytes.subarray(3) : Buffer.from(legacyHookDecode(bytes));
}

/**
 * Returns a function that converts the chunks of a stream to UTF-8. The stream counts as UTF-16 only if it begins with
 * a UTF-16 byte order mark.
 */
export function toUtf8Stream(): (chunk: Buffer) => Buffer {
  let head: Buffer | null = Buffer.alloc(0);
  let decoder: InstanceType<typeof TextDecoder> | null = null;
  return (chunk) => {
    let bytes = chunk;
    if (head !== null) {
      bytes = head = Buffer.concat([head, chunk]);
      if (head.length < 2) return Buffer.alloc(0);
      const encoding = getBOMEncoding(head.subarray(0, 2));
      if (encoding !== null) decoder = new TextDecoder(encoding);
      head = null;
    }
    return decoder === null ? bytes : Buffer.from(decoder.decode(bytes, { stream: true }));
  };
}

/** Returns the position that follows `start`, the beginning of a text in UTF-8. */
export function positionAfter(start: Uint8Array): Position {
  let line = 1;
  let column = 1;
  for (let at = 0; at < start.length; at++) {
    const byte = start[at] as number;
    const beginsCharacter = (byte & 0xc0) !== 0x80;
    if (byte === 0x0a) {
      line++;
      column = 1;
    } else if (beginsCharacter) column++;
  }
  return { line, column };
}

/** Formats a problem as `alerts.json:3:14: is not UTF-8: … (hint: save it as …)`. */
export function textProblemLine(name: string, problem: TextProblem): string {
  return `${name}:${problem.line}:${problem.column}: ${problem.message} (hint: ${problem.hint})`;
}

/** Returns the string as one word of a shell command, quoted only if necessary. */
export function shellQuoted(text: string): string {
  return /^[\w/.-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
