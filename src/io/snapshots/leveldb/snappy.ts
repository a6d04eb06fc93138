/** Unpacks a block of Snappy (google/snappy, format_description.txt), as LevelDB packs its blocks. */

import { Cursor, MalformedBytes } from './bytes.ts';

/**
 * Throws {@link MalformedBytes} when the bytes do not unpack to what they say, or to too much.
 *
 * Most steps copy a few bytes, so it counts positions itself: a view for each of them would take ten times as long.
 */
export function unpackSnappy(packed: Buffer, sizeMax: number): Buffer {
  const cursor = new Cursor(packed);
  const size = cursor.varint();
  if (size > sizeMax) throw new MalformedBytes(`implausible uncompressed size of ${size} bytes`);
  const out = Buffer.allocUnsafe(size);
  let from = cursor.at;
  let at = 0;
  while (from < packed.length) {
    const tag = packed[from++] as number;
    const kind = tag & 3;
    const code = tag >> 2;
    const more = kind === LITERAL ? Math.max(0, code - 59) : (OFFSET_BYTES[kind] as number);
    if (from + more > packed.length) throw new MalformedBytes('truncated value');
    const number = more === 0 ? 0 : numberAt(packed, from, more);
    from += more;
    if (kind === LITERAL) {
      const length = (more === 0 ? code : number) + 1;
      if (from + length > packed.length) throw new MalformedBytes('truncated value');
      if (at + length > size) throw new MalformedBytes('decompressed data is longer than declared');
      if (length > LOOP_MAX) packed.copy(out, at, from, from + length);
      else for (let i = 0; i < length; i++) out[at + i] = packed[from + i] as number;
      from += length;
      at += length;
      continue;
    }
    const length = kind === NEAR ? (code & 7) + 4 : code + 1;
    const offset = kind === NEAR ? ((tag >> 5) << 8) | number : number;
    if (offset === 0 || offset > at || at + length > size) {
      throw new MalformedBytes('invalid back-reference');
    }
    // Byte by byte: what is repeated may reach into what is being written.
    for (const end = at + length; at < end; at++) out[at] = out[at - offset] as number;
  }
  if (at !== size) throw new MalformedBytes('decompressed data is shorter than declared');
  return out;
}

/** The two low bits of a tag. */
const LITERAL = 0;
const NEAR = 1;
/** Bytes of the offset behind the tag of each kind. */
const OFFSET_BYTES = [0, 1, 2, 4] as const;
/** Up to so many bytes a loop is faster than a call. */
const LOOP_MAX = 24;

/** An unsigned number of up to four bytes, the lowest first. */
function numberAt(bytes: Buffer, at: number, length: number): number {
  let value = 0;
  for (let i = length - 1; i >= 0; i--) value = value * 256 + (bytes[at + i] as number);
  return value;
}
