/**
 * Validates the tokens of msgpack bytes before they are decoded. It refuses extensions, excessive nesting, and lists
 * that are longer than the remaining bytes.
 *
 * Bytes that pass decode to plain data (maps, lists, strings, bytes, numbers, booleans, null), in memory and time
 * linear in their length. The decoder alone does not guarantee that: an extension of msgpackr can name a value and use
 * it twice, so a hundred bytes could expand to 2^30 routes.
 */

/**
 * The deepest allowed nesting. It exceeds any page of state, which has at most 32 nested routes, each a map in a list,
 * plus their container.
 */
const DEPTH_MAX = 128;

/** For each token that determines its own size, that size including the content. 0 for all other tokens. */
const SIZES = Uint8Array.from({ length: 256 }, (_, token) => sizeOf(token));

/**
 * Returns why the bytes are refused, or null if they are valid. Adds to `marked` the position of each string that needs
 * {@link withMarksDoubled}.
 */
export function tokenProblem(bytes: Uint8Array, marked: number[]): string | null {
  /** For each enclosing list or map, the number of items that remain, including the item being read. */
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
      // Remember the outer count. This list counts as finished once all its own items are read.
      if (left.push(items) >= DEPTH_MAX) return `are over ${DEPTH_MAX} deep`;
      // Add one, because the loop decrements `items` next.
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

/** msgpackr reads longer strings with a TextDecoder, which strips a leading byte order mark. */
const EXACT_TEXT_BYTES_MAX = 64;
/** U+FEFF in UTF-8. */
const MARK = [0xef, 0xbb, 0xbf] as const;
const TEXT_32 = 0xdb;
const TEXT_32_BYTES = 5;

function hasMarkAt(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === MARK[0] && bytes[at + 1] === MARK[1] && bytes[at + 2] === MARK[2];
}

/**
 * Returns a copy in which the strings at the `marked` positions have an extra byte order mark, so that msgpackr strips
 * only the extra mark.
 */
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

/**
 * Returns the size of the token at `at`, without the items of a list or map. `bytes` must have passed `tokenProblem`.
 */
export function tokenBytes(bytes: Uint8Array, at: number): number {
  const token = bytes[at] ?? 0;
  const size = SIZES[token] as number;
  if (size > 0) return size;
  const lengthBytes = lengthBytesOf(token);
  if (lengthBytes < 0) return 0;
  return 1 + lengthBytes + (isContent(token) ? uint(bytes, at, lengthBytes) : 0);
}

/** Returns the offset after the item at `at`, including everything nested in it. -1 if the item is incomplete. */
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

/** Returns the message for bytes that end before `at`, or end exactly there although another token must follow. */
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

/** Returns how many bytes after a token hold its length: 0 if the token itself holds it, and -1 for a refused token. */
function lengthBytesOf(token: number): number {
  if (token < 0xa0) return 0;
  switch (token) {
    case 0xc4: // bytes
    case 0xd9: // strings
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

/** Whether a token is followed by a string or binary data, as opposed to nested items. */
function isContent(token: number): boolean {
  return (token >= 0xc4 && token <= 0xc6) || (token >= 0xd9 && token <= 0xdb);
}

function isMap(token: number): boolean {
  return token < 0x90 || token >= 0xde;
}

/** Reads the big-endian length after a token. Bytes past the end count as zero. */
function uint(bytes: Uint8Array, at: number, width: number): number {
  let value = 0;
  for (let i = 1; i <= width; i++) value = value * 256 + (bytes[at + i] ?? 0);
  return value;
}
