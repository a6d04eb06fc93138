/** Reads and damages the snapshot store of a simulated host from outside. */

import {
  chunkKey,
  decodeManifest,
  MANIFEST_KEYS,
  manifestIndexOf,
  manifestKey,
} from '../../src/io/snapshots/format.ts';
import type { SimulatedDatabase } from './simulated-database.ts';

/** Indexes of the snapshots, newest first. */
export function snapshotIndexes(database: SimulatedDatabase): readonly number[] {
  return database
    .keysIn(MANIFEST_KEYS)
    .flatMap((key) => manifestIndexOf(key) ?? [])
    .toReversed();
}

/** Hashes of the chunks of the snapshot at `index`: none when its manifest cannot be read. */
export function chunksOfSnapshot(database: SimulatedDatabase, index: number): readonly string[] {
  const bytes = database.valueOf(manifestKey(index));
  const decoded = bytes === undefined ? null : decodeManifest(bytes);
  return decoded?.ok === true ? decoded.manifest.chunks.map(([, hash]) => hash) : [];
}

/** Bit rot in the manifest of the snapshot at `index`; `at`, from 0 to 1, says where. */
export function rotManifest(database: SimulatedDatabase, index: number, at: number): void {
  database.flipBit(manifestKey(index), at);
}

/** The same in the chunk with this hash, which damages all snapshots that use it. */
export function rotChunk(database: SimulatedDatabase, hash: string, at: number): void {
  database.flipBit(chunkKey(hash), at);
}
