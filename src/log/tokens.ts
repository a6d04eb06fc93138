/**
 * A walk over the tokens of msgpack bytes before anything is decoded: no extensions, nothing
 * nested too deep, no list longer than the bytes that are there.
 *
 * Promise: bytes that pass decode to plain data (maps, lists, text, bytes, numbers, true, false,
 * null) in memory and time linear in their length. A decoder alone does not give that: extensions
 * of msgpackr can name a value and use it twice, so that a hundred bytes unfold to 2^30 routes.
 */

/** Deeper than any page of state: 32 routes in each other, each a map in a list, and their shell. */
const DEPTH_MAX = 128;

/** Bytes of each token whose length it says itself, with its content; 0 for all others. */
const SIZES = Uint8Array.from({ length: 256 }, (_, token) => sizeOf(token));

/**
 * Why the bytes are refused, or null when they are fine. Adds to `marked` the position of each text for
 * {@link withMarksDoubled}.
 */
export function tokenProblem(bytes: Uint8Array, marked: number[]): string | null {
  /** For each enclosing list and map, how many items come after the one that is being read. */
  const left: number[] = [];
  let items = 1;
  let at = 0;
  for (;;) {
    for (; items > 0; items--) {
      const token = bytes[at];
      if (token === undefined) return endProblem(bytes, at);
      const size = SIZES[token] as number;
      if (size > 0) {
        at += size;
        continue;
      }
      const lengthBytes = lengthBytesOf(token);
      if (lengthBytes < 0)
        return `hold the token 0x${token.toString(16)}, which nothing here writes`;
      const length = lengthBytes === 0 ? token & 0x0f : uint(bytes, at, lengthBytes);
      at += 1 + lengthBytes;
      if (isContent(token)) {
        const isLongText = token >= 0xd9 && length > EXACT_TEXT_BYTES_MAX;
        if (isLongText && hasMarkAt(bytes, at)) marked.push(at - 1 - lengthBytes);
        at += length;
        continue;
      }
      const inner = isMap(token) ? 2 * length : length;
      if (inner > bytes.length - at) return 'claim more than there is';
      if (inner === 0) continue;
      // The item that ends is this list, after all of its own.
      if (left.push(items) >= DEPTH_MAX) return `are over ${DEPTH_MAX} deep`;
      // One more, which the loop takes away.
      items = inner + 1;
    }
    const outer = left.pop();
    if (outer === undefined) break;
    items = outer - 1;
  }
  return at === bytes.length
    ? null
    : at < bytes.length
      ? 'go on after their end'
      : endProblem(bytes, at);
}

/** msgpackr reads longer texts with a TextDecoder that removes a byte order mark from their start. */
const EXACT_TEXT_BYTES_MAX = 64;
/** U+FEFF in UTF-8. */
const MARK = [0xef, 0xbb, 0xbf] as const;
const TEXT_32 = 0xdb;
const TEXT_32_BYTES = 5;

function hasMarkAt(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === MARK[0] && bytes[at + 1] === MARK[1] && bytes[at + 2] === MARK[2];
}

/** A copy in which the texts at these positions have one more byte order mark, so that msgpackr reads them exactly. */
export function withMarksDoubled(bytes: Uint8Array, marked: readonly number[]): Uint8Array {
  const copy = new Uint8Array(bytes.length + marked.length * (TEXT_32_BYTES + MARK.length));
  const view = new DataView(copy.buffer);
  let from = 0;
  let to = 0;
  for (const at of marked) {
    copy.set(bytes.subarray(from, at), to);
    to += at - from;
    const lengthBytes = lengthBytesOf(bytes[at] as number);
    copy[to] = TEXT_32;
    view.setUint32(to + 1, uint(bytes, at, lengthBytes) + MARK.length);
    copy.set(MARK, to + TEXT_32_BYTES);
    to += TEXT_32_BYTES + MARK.length;
    from = at + 1 + lengthBytes;
  }
  copy.set(bytes.subarray(from), to);
  return copy.subarray(0, to + bytes.length - from);
}

/** The bytes of the token at a position, without the items of a list or map, in bytes that have no problem. */
export function tokenBytes(bytes: Uint8Array, at: number): number {
  const token = bytes[at] ?? 0;
  const size = SIZES[token] as number;
  if (size > 0) return size;
  const lengthBytes = lengthBytesOf(token);
  if (lengthBytes < 0) return 0;
  return 1 + lengthBytes + (isContent(token) ? uint(bytes, at, lengthBytes) : 0);
}

/** Where the item at a position ends, with all that it holds; -1 where the bytes do not hold it whole. */
export function itemEnd(bytes: Uint8Array, at: number): number {
  let position = at;
  for (let items = 1; items > 0; items--) {
    const token = bytes[position];
    if (token === undefined) return -1;
    const size = SIZES[token] as number;
    if (size > 0) {
      position += size;
      continue;
    }
    const lengthBytes = lengthBytesOf(token);
    if (lengthBytes < 0) return -1;
    const length = lengthBytes === 0 ? token & 0x0f : uint(bytes, position, lengthBytes);
    position += 1 + lengthBytes;
    if (isContent(token)) position += length;
    else items += isMap(token) ? 2 * length : length;
  }
  return position <= bytes.length ? position : -1;
}

/** The problem of bytes that end before `at`, or there, where another token must come. */
function endProblem(bytes: Uint8Array, at: number): string {
  return at > bytes.length ? 'claim more than there is' : 'end too early';
}

function sizeOf(token: number): number {
  if (token < 0x80 || token >= 0xe0) return 1;
  if (token >= 0xa0 && token < 0xc0) return 1 + (token & 0x1f);
  switch (token) {
    case 0xc0: // null
    case 0xc2: // false
    case 0xc3: // true
      return 1;
    case 0xcc: // numbers
    case 0xd0:
      return 2;
    case 0xcd:
    case 0xd1:
      return 3;
    case 0xca:
    case 0xce:
    case 0xd2:
      return 5;
    case 0xcb:
    case 0xcf:
    case 0xd3:
      return 9;
    default:
      return 0;
  }
}

/** In how many bytes behind it a token has its length: 0 when it has it in itself, -1 for one that is refused. */
function lengthBytesOf(token: number): number {
  if (token < 0xa0) return 0;
  switch (token) {
    case 0xc4: // bytes
    case 0xd9: // text
      return 1;
    case 0xc5:
    case 0xda:
    case 0xdc: // lists
    case 0xde: // maps
      return 2;
    case 0xc6:
    case 0xdb:
    case 0xdd:
    case 0xdf:
      return 4;
    default:
      return -1;
  }
}

/** Whether what follows is text or bytes and not items. */
function isContent(token: number): boolean {
  return (token >= 0xc4 && token <= 0xc6) || (token >= 0xd9 && token <= 0xdb);
}

function isMap(token: number): boolean {
  return token < 0x90 || token >= 0xde;
}

/** The length after a token, big-endian; bytes past the end count as zero. */
function uint(bytes: Uint8Array, at: number, width: number): number {
  let value = 0;
  for (let i = 1; i <= width; i++) value = value * 256 + (bytes[at + i] ?? 0);
  return value;
}
