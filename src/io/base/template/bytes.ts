/**
 * Emulates Go's strings, which are bytes, with JavaScript's strings, which are UTF-16. Pure.
 *
 * A template can split a character into bytes. Such a lone byte, 0x80 … 0xFF, is represented by a lone surrogate,
 * U+DC80 … U+DCFF.
 */

const BYTE_SURROGATE = 0xdc00;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

// oxlint-disable-next-line no-control-regex -- ASCII is what one byte a character means.
const ASCII = /^[\x00-\x7f]*$/;

export function isAscii(text: string): boolean {
  return ASCII.test(text);
}

/** Returns the string for one byte: an ASCII character, or else the surrogate that stands for a lone byte. */
export function characterOfByte(byte: number): string {
  return String.fromCharCode(byte < 0x80 ? byte : BYTE_SURROGATE + byte);
}

/** Returns the byte that a lone surrogate stands for, or null if `code` is not such a surrogate. */
export function loneByte(code: number): number | null {
  return code >= 0xdc80 && code <= 0xdcff ? code - BYTE_SURROGATE : null;
}

/** Returns the length of a string in UTF-8 bytes, as Go's `len` does. */
export function byteLength(text: string): number {
  let length = text.length;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x80) continue;
    if (code < 0x800) length += 1;
    else if (code < 0xd800 || code > 0xdfff) length += 2;
    else if (code <= 0xdbff) {
      // A pair of surrogates is one character of four bytes.
      length += 2;
      at++;
    }
  }
  return length;
}

export function bytesOf(text: string): Uint8Array {
  if (text.isWellFormed()) return encoder.encode(text);
  const bytes = new Uint8Array(text.length * 3);
  let length = 0;
  // The parts at odd indexes are runs of lone bytes.
  for (const [i, part] of text.split(/([\udc80-\udcff]+)/u).entries()) {
    if (i % 2 === 0) length += encoder.encodeInto(part, bytes.subarray(length)).written;
    else for (let at = 0; at < part.length; at++) bytes[length++] = part.charCodeAt(at) & 0xff;
  }
  return bytes.subarray(0, length);
}

const LONE_BYTES = /[\udc80-\udcff]+/gu;

/** Replaces adjacent lone bytes that form valid UTF-8 by the characters that they encode. */
export function joinLoneBytes(text: string): string {
  if (text.isWellFormed()) return text;
  return text.replace(LONE_BYTES, (run) =>
    run.length === 1
      ? run
      : textOfBytes(Uint8Array.from(run, (unit) => unit.charCodeAt(0) - BYTE_SURROGATE)),
  );
}

/** Decodes UTF-8. Each byte that is not part of a valid character is kept as a lone byte. */
export function textOfBytes(bytes: Uint8Array): string {
  const decoded = decoder.decode(bytes);
  // Input that starts with 0xEF takes the slow path, so that a leading byte order mark is always kept as a character.
  if (!decoded.includes('\ufffd') && bytes[0] !== 0xef) return decoded;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const [character, length] = characterAt(bytes, at);
    text += character;
    at += length;
  }
  return text;
}

/**
 * The smallest code point for each encoded length in bytes. A smaller code point is an overlong encoding, which is
 * invalid.
 */
const SMALLEST = [0, 0, 0x80, 0x800, 0x1_0000];

function characterAt(bytes: Uint8Array, at: number): readonly [character: string, length: number] {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return [String.fromCharCode(first), 1];
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 0;
  let code = length === 0 ? -1 : first & (0x7f >> length);
  for (let i = 1; i < length && code >= 0; i++) {
    const byte = bytes[at + i] ?? 0;
    code = (byte & 0xc0) === 0x80 ? code * 64 + (byte & 0x3f) : -1;
  }
  const isCharacter =
    code >= (SMALLEST[length] ?? 0) && code <= 0x10_ffff && (code < 0xd800 || code > 0xdfff);
  return isCharacter && length > 0
    ? [String.fromCodePoint(code), length]
    : [characterOfByte(first), 1];
}

/** Compares strings by their UTF-8 bytes, which is how Go sorts strings. */
export function byBytes(a: string, b: string): number {
  if (a === b) return 0;
  const end = Math.min(a.length, b.length);
  for (let at = 0; at < end; at++) {
    const x = a.charCodeAt(at);
    const y = b.charCodeAt(at);
    if (x !== y) return x < 0xd800 || y < 0xd800 ? x - y : rank(x) - rank(y);
  }
  return a.length - b.length;
}

/**
 * Maps a UTF-16 code unit to its rank in UTF-8 order. UTF-16 sorts the characters above U+FFFF before U+E000, whereas
 * UTF-8 sorts them after U+FFFF.
 */
function rank(unit: number): number {
  return unit >= 0xe000 ? unit - 0x800 : unit + 0x2000;
}

export function upperAscii(text: string): string {
  return text.replace(/[a-z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) - 32));
}
