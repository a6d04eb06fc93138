/**
 * Frames the byte stream between members into blocks, without interpreting them. A block has a 16-byte header followed
 * by the payload. The header holds an 8-byte tag, and the payload's length and CRC-32 as unsigned big-endian numbers.
 * With a cluster secret, frames have a message authentication code instead of the tag and the checksum.
 *
 * A block is delivered complete and intact or not at all, however the stream is split into chunks. A length is checked
 * before memory is allocated for it.
 */

import { crc32 } from 'node:zlib';

const AT = { size: 8, crc: 12 };
export const TAG_BYTES = 8;
export const HEADER_BYTES = 16;

/** Creates headers for the frames of one connection, in the order of sending. */
export interface Sealer {
  headerOf(payload: Uint8Array): Uint8Array;
}

/** Checks the frames of one connection, in the order of arrival. */
export interface Opener {
  accepts(tag: Uint8Array): boolean;
  /** Whether the payload matches the header. */
  isWhole(header: Uint8Array, payload: Uint8Array): boolean;
}

/** The integrity checks of both directions of a connection. */
export interface Seals {
  readonly sealer: Sealer;
  readonly opener: Opener;
}

/**
 * Returns seals that protect only against accidental damage. All frames have the same `tag`, and each has a checksum.
 */
export function plainSeals(tag: Uint8Array): Seals {
  return {
    sealer: { headerOf: (payload) => headerOf(tag, payload) },
    opener: { accepts: (other) => Buffer.compare(tag, other) === 0, isWhole: hasChecksum },
  };
}

export function hasChecksum(header: Uint8Array, payload: Uint8Array): boolean {
  return crc32(payload) === Buffer.from(header.buffer, header.byteOffset).readUInt32BE(AT.crc);
}

/** Returns the header for `payload`. */
export function headerOf(tag: Uint8Array, payload: Uint8Array): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.set(tag);
  header.writeUInt32BE(payload.length, AT.size);
  header.writeUInt32BE(crc32(payload), AT.crc);
  return header;
}

/** Returns header and payload as one buffer. Use it only for small payloads, because it copies them. */
export function blockOf(tag: Uint8Array, payload: Uint8Array): Uint8Array {
  return Buffer.concat([headerOf(tag, payload), payload]);
}

/** Says which blocks the reader accepts next, and consumes them. */
export interface Expected extends Opener {
  readonly sizeBytesMax: number;
  /** Consumes a payload, whose bytes now belong to the consumer. */
  take(payload: Uint8Array): void;
}

export type BlockProblem =
  | { readonly kind: 'tag'; readonly tag: Uint8Array }
  | { readonly kind: 'size'; readonly sizeBytes: number; readonly sizeBytesMax: number }
  | { readonly kind: 'checksum' };

/** Reassembles blocks from chunks. After an error it stops reading, because the start of the next block is unknown. */
export class BlockReader {
  #expected: Expected;
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  #payload: Uint8Array | null = null;
  #payloadBytes = 0;
  #stopped = false;

  constructor(expected: Expected) {
    this.#expected = expected;
  }

  /** Changes what is expected. This takes effect even between two blocks of the same chunk. */
  expect(expected: Expected): void {
    this.#expected = expected;
  }

  /** Ignores all further bytes. */
  stop(): void {
    this.#stopped = true;
    this.#payload = null;
  }

  /** Processes received bytes, and delivers each complete block. Returns the first problem, or null. */
  read(chunk: Uint8Array): BlockProblem | null {
    let rest = chunk;
    while (rest.length > 0 && !this.#stopped) {
      rest =
        this.#payload === null ? this.#fillHeader(rest) : this.#fillPayload(rest, this.#payload);
      const problem = this.#advance();
      if (problem !== null) {
        this.stop();
        return problem;
      }
    }
    return null;
  }

  #fillHeader(bytes: Uint8Array): Uint8Array {
    const part = bytes.subarray(0, HEADER_BYTES - this.#headerBytes);
    this.#header.set(part, this.#headerBytes);
    this.#headerBytes += part.length;
    return bytes.subarray(part.length);
  }

  #fillPayload(bytes: Uint8Array, payload: Uint8Array): Uint8Array {
    const part = bytes.subarray(0, payload.length - this.#payloadBytes);
    payload.set(part, this.#payloadBytes);
    this.#payloadBytes += part.length;
    return bytes.subarray(part.length);
  }

  /** Handles a header or payload that has just become complete. An empty payload is complete immediately. */
  #advance(): BlockProblem | null {
    if (this.#payload === null && this.#headerBytes === HEADER_BYTES) {
      const problem = this.#headerProblem();
      if (problem !== null) return problem;
      this.#payload = new Uint8Array(this.#header.readUInt32BE(AT.size));
      this.#payloadBytes = 0;
    }
    if (this.#payload === null || this.#payloadBytes < this.#payload.length) return null;
    return this.#finish(this.#payload);
  }

  #headerProblem(): BlockProblem | null {
    const tag = this.#header.subarray(0, TAG_BYTES);
    if (!this.#expected.accepts(tag)) return { kind: 'tag', tag: Uint8Array.from(tag) };
    const sizeBytes = this.#header.readUInt32BE(AT.size);
    const { sizeBytesMax } = this.#expected;
    return sizeBytes > sizeBytesMax ? { kind: 'size', sizeBytes, sizeBytesMax } : null;
  }

  #finish(payload: Uint8Array): BlockProblem | null {
    if (!this.#expected.isWhole(this.#header, payload)) return { kind: 'checksum' };
    this.#payload = null;
    this.#headerBytes = 0;
    this.#expected.take(payload);
    return null;
  }
}
