/**
 * Reads numbers and checksums in LevelDB's encoding. Every read is bounds-checked, because the bytes may be damaged.
 */

/** Thrown when a LevelDB file is damaged. The message names the file, and the byte offset if it is known. */
export class LevelDamage extends Error {
  /** `at` is a byte offset in the file, or null if the problem concerns the whole file. */
  constructor(file: string, what: string, at: number | null = null) {
    super(`${file} is damaged: ${what}${at === null ? '' : `, at byte ${at}`}`);
  }
}

/** Thrown when bytes cannot be parsed. A caller that knows the file name converts it to {@link LevelDamage}. */
export class MalformedBytes extends Error {}

/** Reads consecutive values from a buffer. Throws {@link MalformedBytes}. */
export class Cursor {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** The number of bytes read so far. */
  get at(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** Reads a number stored in groups of seven bits, lowest group first. */
  varint(): number {
    let value = 0;
    for (let factor = 1; factor <= VARINT_FACTOR_MAX; factor *= 128) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new MalformedBytes('truncated number');
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new MalformedBytes('number too long');
  }

  /** Reads `length` bytes without copying them. */
  take(length: number): Buffer {
    const end = this.#at + length;
    if (!(end <= this.#bytes.length)) throw new MalformedBytes('truncated value');
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }

  /** Reads bytes that are prefixed with their length. */
  slice(): Buffer {
    return this.take(this.varint());
  }
}

/** Ten groups of seven bits hold 64 bits. Numbers above 2^53 lose precision, but no length is that large. */
const VARINT_FACTOR_MAX = 128 ** 9;

/** Converts a key to a string. LevelDB orders keys by their bytes, and Latin-1 strings compare in the same order. */
export function keyText(bytes: Buffer): string {
  return bytes.toString('latin1');
}

/** True when `stored` is LevelDB's masked CRC-32C of `bytes`. */
export function hasChecksum(bytes: Uint8Array, stored: number): boolean {
  const crc = crc32c(bytes);
  // LevelDB stores a masked CRC, because a CRC over data that itself contains CRCs would be weak.
  const masked = (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
  return masked === stored;
}

/** CRC-32C (Castagnoli), which Node's zlib does not have. */
function crc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  // Use a plain loop, because an iterator would cost ten times as much per byte.
  for (let i = 0; i < bytes.length; i++) {
    crc = (CRC_TABLE[(crc ^ (bytes[i] as number)) & 0xff] as number) ^ (crc >>> 8);
  }
  return (crc ^ 0xffffffff) >>> 0;
}

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0x82f63b78 ^ (crc >>> 1) : crc >>> 1;
  return crc >>> 0;
});
