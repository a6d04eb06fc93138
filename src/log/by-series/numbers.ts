/**
 * Writes and reads the whole numbers and texts that the parts of a segment by series consist of.
 *
 * A number has seven bits in each byte, the lowest bits first. The high bit of a byte says that another byte follows.
 * The reader throws {@link MalformedPart} in place of reading beyond its bytes, or returning a number beyond its limit.
 */

/** Thrown for bytes that match their checksum but break the format. Only another program can have written them. */
export class MalformedPart extends Error {}

/** The most bytes of a number. They hold 56 bits, and a number has at most 53. */
const NUMBER_BYTES_MAX = 8;
const FIRST_BUFFER_BYTES = 1_024;
/** Shorter arrays are compared byte by byte, because creating views of their words would take longer. */
const WORDWISE_BYTES_MIN = 256;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export class ByteWriter {
  length = 0;
  #bytes = new Uint8Array(FIRST_BUFFER_BYTES);

  /** The bytes that were written so far, as a view. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.length);
  }

  /** Writes the lowest eight bits of `value`. */
  byte(value: number): void {
    if (this.length === this.#bytes.length) this.#grow(1);
    this.#bytes[this.length++] = value;
  }

  bytes(bytes: Uint8Array): void {
    if (this.length + bytes.length > this.#bytes.length) this.#grow(bytes.length);
    this.#bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Writes a whole number from 0 to 2^53 - 1. */
  unsigned(value: number): void {
    let rest = value;
    while (rest >= 128) {
      const higher = Math.floor(rest / 128);
      this.byte(128 + rest - 128 * higher);
      rest = higher;
    }
    this.byte(rest);
  }

  /** Writes a whole number between -2^52 and 2^52. The numbers 0, -1, 1, -2 are stored as 0, 1, 2, 3. */
  signed(value: number): void {
    this.unsigned(value < 0 ? -2 * value - 1 : 2 * value);
  }

  text(text: string): void {
    const bytes = encoder.encode(text);
    this.unsigned(bytes.length);
    this.bytes(bytes);
  }

  #grow(added: number): void {
    const larger = new Uint8Array(2 * (this.length + added));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}

export class ByteReader {
  #at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** The number of bytes that have not been read. */
  get left(): number {
    return this.#bytes.length - this.#at;
  }

  byte(): number {
    if (this.#at >= this.#bytes.length) throw new MalformedPart('a part ends too early');
    return this.#bytes[this.#at++] as number;
  }

  /** Returns the next `length` bytes as a view. */
  bytes(length: number): Uint8Array {
    if (length > this.left) throw new MalformedPart('a part ends too early');
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }

  unsigned(max: number = Number.MAX_SAFE_INTEGER): number {
    let byte = this.byte();
    let value = byte & 127;
    for (let count = 1, weight = 128; byte >= 128; count++, weight *= 128) {
      if (count === NUMBER_BYTES_MAX) throw new MalformedPart('a number is too long');
      byte = this.byte();
      value += (byte & 127) * weight;
    }
    if (value > max) throw new MalformedPart('a number is beyond its limit');
    return value;
  }

  signed(): number {
    const stored = this.unsigned();
    // The bit operation sees only the lowest 32 bits, which is enough to tell odd from even.
    return (stored & 1) === 0 ? stored / 2 : -(stored + 1) / 2;
  }

  text(): string {
    return decoder.decode(this.bytes(this.unsigned()));
  }
}

/** Whether two arrays have the same length and the same bytes. */
export function isSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  // Whole segments are compared, and that takes a quarter of the time with four bytes at once.
  const isAligned =
    a.length > WORDWISE_BYTES_MIN && a.byteOffset % 4 === 0 && b.byteOffset % 4 === 0;
  const words = isAligned ? a.length >>> 2 : 0;
  if (isAligned) {
    const wordsOfA = new Int32Array(a.buffer, a.byteOffset, words);
    const wordsOfB = new Int32Array(b.buffer, b.byteOffset, words);
    for (let i = 0; i < words; i++) if (wordsOfA[i] !== wordsOfB[i]) return false;
  }
  for (let i = 4 * words; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
