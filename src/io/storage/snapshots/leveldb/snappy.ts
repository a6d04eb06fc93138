/** Decompresses a Snappy block (google/snappy, format_description.txt), which is how LevelDB compresses its blocks. */

import { Cursor, MalformedBytes } from './bytes.ts';

/**
 * Throws {@link MalformedBytes} if the data does not match its declared size, or that size exceeds `sizeMax`.
 *
 * Most operations copy only a few bytes, so this function tracks offsets itself. Creating a view for each would take
 * ten times as long.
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
    // Copy byte by byte, because the source may overlap the bytes that are being written.
    for (const end = at + length; at < end; at++) out[at] = out[at - offset] as number;
  }
  if (at !== size) throw new MalformedBytes('decompressed data is shorter than declared');
  return out;
}

/** Kinds of element, from the two low bits of a tag. */
const LITERAL = 0;
const NEAR = 1;
/** For each kind of element, the number of offset bytes after its tag. */
const OFFSET_BYTES = [0, 1, 2, 4] as const;
/** Up to this many bytes, a loop is faster than calling `copy`. */
const LOOP_MAX = 24;

/** Reads an unsigned little-endian number of up to four bytes. */
function numberAt(bytes: Buffer, at: number, length: number): number {
  let value = 0;
  for (let i = length - 1; i >= 0; i--) value = value * 256 + (bytes[at + i] as number);
  return value;
}
