/**
 * Decodes all text files and request bodies, in the encodings in which editors and shells save them.
 *
 * UTF-8 and UTF-16 are accepted, with or without a byte order mark. Any other encoding is rejected with its name and
 * the position of the problem. No character is replaced, unless the caller chooses to use `lossy`.
 */

import { isUtf8 } from 'node:buffer';

/** A position in a text. Both numbers start at 1, and the column counts code points. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/**
 * A decoding or syntax error. `message` is worded to follow the name of the file or body: "alerts.json:3:14: is not
 * UTF-8: …".
 */
export interface TextProblem extends Position {
  readonly ok: false;
  readonly message: string;
  readonly hint: string;
  /**
   * Set if the input seems to be in a single-byte encoding: the text as Go reads it, with U+FFFD for each invalid byte.
   * Use it only for input that Alertmanager accepts, where a rejection would lose a notification.
   */
  readonly lossy?: string;
}

export type Decoded<T> = { readonly ok: true; readonly value: T } | TextProblem;

export function decodeText(bytes: Uint8Array): Decoded<string> {
  const utf8 = toUtf8(bytes);
  if (!utf8.ok) return utf8;
  const value = utf8.value.toString();
  const problem = utf8Problem(utf8.value);
  return problem === null ? { ok: true, value } : { ...problem, lossy: value };
}

/**
 * Converts UTF-16 to UTF-8 and removes the byte order mark. Other input is neither copied nor validated. This is the
 * first half of {@link decodeText}, for callers that work on bytes.
 */
export function toUtf8(given: Uint8Array): Decoded<Buffer> {
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  const encoding = encodingOf(bytes);
  if (encoding === 'utf-8') return { ok: true, value: withoutMark(bytes) };
  if (encoding === 'utf-32') return notUtf8('it is UTF-32', START);
  if (encoding === 'gzip') return { ...notUtf8('it is gzip', START), hint: 'decompress it' };
  const units = bytes.subarray(0, bytes.length - (bytes.length % 2));
  const text = (encoding === 'utf-16be' ? Buffer.from(units).swap16() : units).toString('utf16le');
  const value = withoutMark(Buffer.from(text));
  if (units.length === bytes.length && text.isWellFormed()) return { ok: true, value };
  const damage = value.indexOf('\uFFFD');
  return notUtf8('it is damaged UTF-16', positionIn(value, damage < 0 ? value.length : damage));
}

/**
 * Returns the problem with the first byte that is not valid UTF-8, or null if all are valid. This is the second half of
 * {@link decodeText}.
 */
export function utf8Problem(bytes: Buffer): TextProblem | null {
  if (isUtf8(bytes)) return null;
  let at = 0;
  // Find the invalid byte by skipping valid blocks of 4,096 bytes, and then valid characters.
  for (const stride of [4_096, 1]) {
    for (let end = at; ; at = end) {
      end += stride;
      for (let more = 0; more < 3 && isContinuation(bytes[end]); more++) {
        if (stride === 1 && isUtf8(bytes.subarray(at, end))) break;
        end++;
      }
      if (!isUtf8(bytes.subarray(at, end))) break;
    }
  }
  const byte = `0x${bytes[at]?.toString(16).toUpperCase()}`;
  return notUtf8(`byte ${byte} may be Windows-1252 or Latin-1`, positionIn(bytes, at));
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
      const encoding = encodingOf(head.subarray(0, 2));
      if (encoding.startsWith('utf-16')) decoder = new TextDecoder(encoding);
      head = null;
    }
    return decoder === null ? bytes : Buffer.from(decoder.decode(bytes, { stream: true }));
  };
}

/** Returns the line and column of the byte at `offset` in UTF-8 text. */
export function positionIn(bytes: Uint8Array, offset: number): Position {
  let line = 1;
  let column = 1;
  for (let at = 0; at < offset; at++) {
    if (bytes[at] === 0x0a) {
      line++;
      column = 1;
    } else if (!isContinuation(bytes[at])) column++;
  }
  return { line, column };
}

/** Formats a problem as `alerts.json:3:14: is not UTF-8: … (hint: save it as UTF-8)`. */
export function textProblemLine(name: string, problem: TextProblem): string {
  return `${name}:${problem.line}:${problem.column}: ${problem.message} (hint: ${problem.hint})`;
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' | 'gzip';

/**
 * Detects the encoding from the byte order mark or, without one, from the zero bytes within the first ASCII characters.
 */
function encodingOf(bytes: Uint8Array): Encoding {
  const [a, b, c, d] = [bytes[0], bytes[1], bytes[2], bytes[3]];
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

/** Whether the byte order mark of UTF-8 is at this offset. */
export function hasMarkAt(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 0xef && bytes[at + 1] === 0xbb && bytes[at + 2] === 0xbf;
}

/** Removes up to two byte order marks. There are two if a tool kept the mark of its input and added another. */
function withoutMark(bytes: Buffer): Buffer {
  if (!hasMarkAt(bytes, 0)) return bytes;
  return bytes.subarray(hasMarkAt(bytes, 3) ? 6 : 3);
}

function isContinuation(byte = 0): boolean {
  return (byte & 0xc0) === 0x80;
}

const START: Position = { line: 1, column: 1 };

function notUtf8(cause: string, position: Position): TextProblem {
  return { ok: false, message: `is not UTF-8: ${cause}`, hint: 'save it as UTF-8', ...position };
}

/** Returns the string as one word of a shell command, quoted only if necessary. */
export function shellQuoted(text: string): string {
  return /^[\w/.-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
