/**
 * The keys and values of a chunk that is stored in parts.
 *
 * LevelDB's wrapper copies each value on the event loop, twice for a write, and one page can have all alerts of a storm.
 * The parts are written first. The value under the key of the chunk then has their number in place of a page.
 *
 * Promise: parts change neither the bytes nor the hash of a chunk. Knows no database.
 */

import { createHash } from 'node:crypto';
import type { Steps } from '../../projections/store/steps.ts';

/** The length of each part but the last. */
export const PART_BYTES = 1024 * 1024;
/** A chunk up to this length is one value. */
export const WHOLE_BYTES_MAX = 4 * PART_BYTES;

export const PART_KEYS = { gt: 'part/', lt: 'part0' } as const;

/** No msgpack value begins with this byte. */
const NEVER_USED = 0xc1;

export function partKey(chunkHash: string, place: number): string {
  return `${PART_KEYS.gt}${chunkHash}/${place}`;
}

/** The hash of the chunk to which the key of a part belongs. */
export function hashOfPartKey(key: string): string {
  return key.slice(PART_KEYS.gt.length, key.lastIndexOf('/'));
}

export function partsOf(bytes: Uint8Array): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(bytes.length / PART_BYTES) }, (_, place) => {
    return bytes.subarray(place * PART_BYTES, (place + 1) * PART_BYTES);
  });
}

/** The hash of a chunk. Each step reads one part, and no later one. */
export function* hashInSteps(bytes: Uint8Array): Steps<string> {
  const hash = createHash('sha256');
  for (const part of partsOf(bytes)) {
    hash.update(part);
    yield;
  }
  return hash.digest('hex');
}

/** The value under the key of a chunk with so many parts. */
export function encodePartCount(count: number): Uint8Array {
  return Uint8Array.of(NEVER_USED, count >>> 8, count & 0xff);
}

/** The inverse of {@link encodePartCount}; 0 for a chunk that is one value. */
export function partCountIn(value: Uint8Array): number {
  const [first, high = 0, low = 0] = value;
  return value.length === 3 && first === NEVER_USED ? (high << 8) | low : 0;
}
