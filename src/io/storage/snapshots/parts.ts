/**
 * Defines the keys and values of a large chunk that is stored in parts.
 *
 * One page can hold all alerts of a storm, and LevelDB's wrapper copies each value on the event loop, twice for a
 * write. So a large chunk is split. Its parts are written first, and the chunk's own key then holds the number of parts
 * instead of a page. Splitting changes neither the bytes nor the hash of a chunk.
 */

import { createHash } from 'node:crypto';
import type { Interruptible } from '#state/store/interruptible.ts';

/** The length of each part but the last. */
export const PART_BYTES = 1024 * 1024;
/** A chunk up to this length is stored as a single value. */
export const WHOLE_BYTES_MAX = 4 * PART_BYTES;

export const PART_KEYS = { gt: 'part/', lt: 'part0' } as const;

/** No msgpack value begins with this byte. */
const NEVER_USED = 0xc1;

export function partKey(chunkHash: string, position: number): string {
  return `${PART_KEYS.gt}${chunkHash}/${position}`;
}

/** Returns the hash of the chunk that a part's key belongs to. */
export function hashOfPartKey(key: string): string {
  return key.slice(PART_KEYS.gt.length, key.lastIndexOf('/'));
}

export function partsOf(bytes: Uint8Array): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(bytes.length / PART_BYTES) }, (_, position) => {
    return bytes.subarray(position * PART_BYTES, (position + 1) * PART_BYTES);
  });
}

/**
 * Computes the hash of a chunk, yielding after each part. It never reads ahead, so the caller may fill in later parts
 * meanwhile.
 */
export function* hashInterruptibly(bytes: Uint8Array): Interruptible<string> {
  const hash = createHash('sha256');
  for (const part of partsOf(bytes)) {
    hash.update(part);
    yield;
  }
  return hash.digest('hex');
}

/** Returns the value to store under the key of a chunk that has `count` parts. */
export function encodePartCount(count: number): Uint8Array {
  return Uint8Array.of(NEVER_USED, count >>> 8, count & 0xff);
}

/** The inverse of {@link encodePartCount}. Returns 0 for a chunk that is stored as a single value. */
export function partCountIn(value: Uint8Array): number {
  const [first, high = 0, low = 0] = value;
  return value.length === 3 && first === NEVER_USED ? (high << 8) | low : 0;
}
