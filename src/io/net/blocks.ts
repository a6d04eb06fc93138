/**
 * Blocks: the units in which members exchange bytes. A header of 16 bytes (a tag of 8, the
 * length and the CRC-32 of what follows, both unsigned and with the high byte first), then the
 * payload. With a secret, frames have a message authentication code instead of tag and
 * checksum.
 *
 * Promise: a block is delivered complete and intact, or not at all, for every split of the stream
 * into chunks; a length is checked before memory is allocated for it. This module does not
 * interpret blocks.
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

/** Protects only against accidental damage: all frames have one tag, and a checksum each. */
export function plainSeals(tag: Uint8Array): Seals {
  return {
    sealer: { headerOf: (payload) => headerOf(tag, payload) },
    opener: { accepts: (other) => Buffer.compare(tag, other) === 0, isWhole: hasChecksum },
  };
}

export function hasChecksum(header: Uint8Array, payload: Uint8Array): boolean {
  return crc32(payload) === Buffer.from(header.buffer, header.byteOffset).readUInt32BE(AT.crc);
}

/** The header for `payload`. */
export function headerOf(tag: Uint8Array, payload: Uint8Array): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.set(tag);
  header.writeUInt32BE(payload.length, AT.size);
  header.writeUInt32BE(crc32(payload), AT.crc);
  return header;
}

/** A block in one piece, for payloads that are small. */
export function blockOf(tag: Uint8Array, payload: Uint8Array): Uint8Array {
  return Buffer.concat([headerOf(tag, payload), payload]);
}

/** The blocks that are accepted next, and their consumer. */
export interface Expected extends Opener {
  readonly sizeBytesMax: number;
  /** The consumer owns `payload`. */
  take(payload: Uint8Array): void;
}

export type BlockProblem =
  | { readonly kind: 'tag'; readonly tag: Uint8Array }
  | { readonly kind: 'size'; readonly sizeBytes: number; readonly sizeBytesMax: number }
  | { readonly kind: 'checksum' };

/**
 * Reassembles blocks. After a problem it stops reading, because the start of the next block is
 * unknown.
 */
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

  /** Also between two blocks of the same chunk. */
  expect(expected: Expected): void {
    this.#expected = expected;
  }

  /** Ignores all further bytes. */
  stop(): void {
    this.#stopped = true;
    this.#payload = null;
  }

  /** Processes received bytes; delivers each complete block. */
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

  /** Continues when a header or a payload is complete; an empty payload is complete at once. */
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
