/** Reads and damages the snapshot store of a simulated host from outside. */

import {
  chunkKey,
  decodeManifest,
  MANIFEST_KEYS,
  manifestIndexOf,
  manifestKey,
} from '../../../src/io/storage/snapshots/format.ts';
import type { SimulatedDatabase } from './simulated-database.ts';

/** Returns the log indexes of the snapshots, newest first. */
export function snapshotIndexes(database: SimulatedDatabase): readonly number[] {
  return database
    .keysIn(MANIFEST_KEYS)
    .flatMap((key) => manifestIndexOf(key) ?? [])
    .toReversed();
}

/** Returns the hashes of the chunks of the snapshot at `index`. The list is empty if the manifest cannot be read. */
export function chunksOfSnapshot(database: SimulatedDatabase, index: number): readonly string[] {
  return manifestOf(database, index)?.chunks.map(([, hash]) => hash) ?? [];
}

/** Returns the manifest of the snapshot at `index`, or null if it cannot be read. */
export function manifestOf(database: SimulatedDatabase, index: number) {
  const bytes = database.valueOf(manifestKey(index));
  const decoded = bytes === undefined ? null : decodeManifest(bytes);
  return decoded?.ok === true ? decoded.manifest : null;
}

/** Flips a bit in the manifest of the snapshot at `index`. `at` is its relative position, from 0 to 1. */
export function rotManifest(database: SimulatedDatabase, index: number, at: number): void {
  database.flipBit(manifestKey(index), at);
}

/** Flips a bit in the chunk with this hash, which damages all snapshots that use the chunk. */
export function rotChunk(database: SimulatedDatabase, hash: string, at: number): void {
  database.flipBit(chunkKey(hash), at);
}
