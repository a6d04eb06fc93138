/**
 * The chunks of a snapshot store: the pages of states under the hash of their bytes.
 *
 * Promise: a chunk that is known to be stored is neither encoded, hashed nor written again; bytes
 * are returned only if they have the requested hash. All work is done in slices, and written data
 * is synced when the call ends.
 */

import { encodeCanonicalInParts, rowsToEncode } from '../../log/codec.ts';
import { reducerVersionOf } from '../../projections/reducers.ts';
import {
  pagesOf,
  stateFrom,
  storedPageInSteps,
  type StatePage,
} from '../../projections/tables/snapshot-pages.ts';
import type { State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import { hasRule } from '../../projections/rules.ts';
import type { Manifest } from '../ports/snapshots.ts';
import { CHUNK_KEYS, chunkKey, MANIFEST_KEYS, sha256Hex, type Chunk } from './format.ts';
import {
  encodePartCount,
  hashInSteps,
  hashOfPartKey,
  PART_KEYS,
  partKey,
  partsOf,
  WHOLE_BYTES_MAX,
} from './parts.ts';
import { READ_AHEAD, readChunk, readPages } from './read.ts';
import { PageHashes } from './root.ts';
import { notificationsFirst, SharedTexts } from './shared-texts.ts';
import type { EventLoopYield } from '../lib/event-loop-yield.ts';
import type { KeyValues, KeyValueWrite } from './key-value.ts';
import { BATCH_KEYS_MAX, type SnapshotWrites } from './writes.ts';

/** A chunk is copied once more for LevelDB, and the copy is made on the event loop. */
const BATCH_BYTES_MAX = 1024 * 1024;

export interface ChunksModules {
  readonly db: KeyValues;
  readonly writes: SnapshotWrites;
}

/** The stored values of chunks, by their hashes. */
type Batch = ReadonlyMap<string, Uint8Array>;

/** The chunks and bytes that writing a state added. */
interface WrittenState {
  readonly chunks: readonly Chunk[];
  /** Those that are still to be written, with the manifest. */
  readonly rest: Batch;
  /** With `rest`. */
  readonly chunksWritten: number;
  readonly chunkBytes: number;
}

export class StoredChunks {
  readonly #db: KeyValues;
  readonly #writes: SnapshotWrites;
  readonly #batchBytesMax: number;
  readonly #hashes = new PageHashes();
  /** Hashes of chunks that this process has verified or written. */
  readonly #stored = new Set<string>();
  #hasGarbage = true;

  constructor({ db, writes }: ChunksModules, batchBytesMax: number = BATCH_BYTES_MAX) {
    this.#db = db;
    this.#writes = writes;
    this.#batchBytesMax = batchBytesMax;
  }

  /** Verified bytes; null when there are none. The next save writes damaged chunks again. */
  async read(hash: string): Promise<Uint8Array | null> {
    const bytes = await readChunk(this.#db, hash);
    if (bytes === null) this.#stored.delete(hash);
    return bytes;
  }

  /**
   * Those of `hashes` that are not stored, each once. All are read, because the cache could be
   * outdated.
   */
  async lacking(hashes: Iterable<string>, slices: EventLoopYield): Promise<Set<string>> {
    const asked = [...new Set(hashes)];
    const missing = new Set<string>();
    for (let from = 0; from < asked.length; from += READ_AHEAD) {
      const some = asked.slice(from, from + READ_AHEAD);
      const values = await Promise.all(some.map((hash) => this.read(hash)));
      for (const [i, hash] of some.entries()) if (values[i] === null) missing.add(hash);
      if (slices.isOver()) await slices.pause();
    }
    return missing;
  }

  /** The state that a manifest names, or a sentence about the first thing that is wrong with it. */
  async readState(manifest: Manifest, slices: EventLoopYield): Promise<State | string> {
    const pages: StatePage[] = [];
    const texts = new SharedTexts();
    const chunks = notificationsFirst(manifest.chunks);
    try {
      for await (const read of readPages(this.#db, { ...manifest, chunks }, texts.decode)) {
        if (!read.ok) return read.problem;
        texts.share(read);
        pages.push(read);
        this.#stored.add(read.hash);
        this.#hashes.set(read.page, read.hash);
        if (slices.isOver()) await slices.pause();
      }
      return stateFrom(pages);
    } catch (error) {
      return `snapshot ${manifest.index}: ${(error as Error).message}`;
    }
  }

  /** Writes the pages that are not stored yet, but for the rest. The state is immutable, so pausing is safe. */
  async writeState(state: State, slices: EventLoopYield): Promise<WrittenState> {
    const chunks: Chunk[] = [];
    const batches = this.#batches(reducerVersionOf(state), slices);
    for (const { path, page } of pagesOf(state)) {
      const known = this.#hashes.get(page);
      if (known !== undefined && this.#stored.has(known)) {
        chunks.push([path, known]);
      } else {
        const { bytes, hash } = await slices.run(chunkOf({ path, page }));
        this.#hashes.set(page, hash);
        chunks.push([path, hash]);
        if (!this.#stored.has(hash)) await batches.add(hash, bytes);
      }
      await batches.step();
    }
    const rest = batches.take();
    return { chunks, rest, chunksWritten: batches.count, chunkBytes: batches.bytes };
  }

  /** These are on the disk now. */
  written(batch: Batch): void {
    for (const hash of batch.keys()) this.#stored.add(hash);
  }

  /**
   * Writes chunks from another member that are in `wanted` and match their hash, and removes them
   * from `wanted`.
   */
  async writeWanted(
    chunks: readonly (readonly [hash: string, bytes: Uint8Array])[],
    { manifest, wanted }: { readonly manifest: Manifest; readonly wanted: Set<string> },
    slices: EventLoopYield,
  ): Promise<void> {
    const batches = this.#batches(manifest.reducerVersion, slices, (hashes) => {
      for (const hash of hashes) wanted.delete(hash);
    });
    for (const [hash, bytes] of chunks) {
      const isWanted = wanted.has(hash) && (await slices.run(hashInSteps(bytes))) === hash;
      if (isWanted) await batches.add(hash, bytes);
      await batches.step();
    }
    await batches.end();
  }

  /** Whether something was deleted since the last compaction, also by an earlier process. */
  get hasGarbage(): boolean {
    return this.#hasGarbage;
  }

  /** A part of the keys at a time, so that only so much is on the disk twice. */
  async reclaim(): Promise<void> {
    for (const digit of '0123456789abcdef') {
      await this.#writes.compact(chunkKey(digit), chunkKey(`${digit}g`));
    }
    await this.#writes.compact(PART_KEYS.gt, PART_KEYS.lt);
    await this.#writes.compact(MANIFEST_KEYS.gt, MANIFEST_KEYS.lt);
    this.#hasGarbage = false;
  }

  async delete(hashes: readonly string[]): Promise<void> {
    if (hashes.length === 0) return;
    this.#hasGarbage = true;
    for (const hash of hashes) this.#stored.delete(hash);
    const deleted = new Set(hashes);
    const keys = hashes.map(chunkKey);
    for await (const key of this.#db.keys(PART_KEYS)) {
      if (deleted.has(hashOfPartKey(key))) keys.push(key);
    }
    for (let from = 0; from < keys.length; from += BATCH_KEYS_MAX) {
      const some = keys.slice(from, from + BATCH_KEYS_MAX);
      await this.#writes.batch(some.map((key) => ({ type: 'del', key })));
    }
  }

  /** Deletes all other chunks, also those of which an interrupted save has left only parts. */
  async keepOnly(isUsed: (hash: string) => boolean): Promise<void> {
    const all = new Set<string>();
    for await (const key of this.#db.keys(CHUNK_KEYS)) all.add(key.slice(CHUNK_KEYS.gt.length));
    for await (const key of this.#db.keys(PART_KEYS)) all.add(hashOfPartKey(key));
    await this.delete([...all].filter((hash) => !isUsed(hash)));
  }

  /**
   * Every batch is synced. Syncing the manifest alone would not do: LevelDB may have begun a new
   * log file since, and then only that one is synced.
   */
  #batches(
    reducerVersion: number,
    slices: EventLoopYield,
    onWritten: (hashes: readonly string[]) => void = () => {},
  ): Batches {
    const put = async (batch: Batch): Promise<void> => {
      await this.#writes.batch(putsOf(batch));
      this.written(batch);
      onWritten([...batch.keys()]);
    };
    const storedOf = (hash: string, bytes: Uint8Array): Promise<Uint8Array> | Uint8Array => {
      const isLarge = bytes.length > WHOLE_BYTES_MAX && hasRule(reducerVersion, 'chunkParts');
      return isLarge ? this.#writeParts(hash, bytes, slices) : bytes;
    };
    return new Batches({ put, storedOf, slices }, this.#batchBytesMax);
  }

  /** Returns the value for the key of the chunk, which may be written from now on. */
  async #writeParts(hash: string, bytes: Uint8Array, slices: EventLoopYield): Promise<Uint8Array> {
    const parts = partsOf(bytes);
    for (const [place, value] of parts.entries()) {
      await this.#writes.batch([{ type: 'put', key: partKey(hash, place), value }]);
      await slices.pause();
    }
    return encodePartCount(parts.length);
  }
}

function* chunkOf(page: StatePage): Steps<{ readonly bytes: Uint8Array; readonly hash: string }> {
  const parts: Uint8Array[] = [];
  for (const part of encodeCanonicalInParts(yield* storedPageInSteps(page, rowsToEncode))) {
    if (parts.push(part) > 1) yield;
  }
  const [first] = parts;
  if (first !== undefined && parts.length === 1) return { bytes: first, hash: sha256Hex(first) };
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
    yield;
  }
  return { bytes, hash: yield* hashInSteps(bytes) };
}

export function putsOf(batch: Batch): readonly KeyValueWrite[] {
  return Array.from(batch, ([hash, value]) => ({ type: 'put', key: chunkKey(hash), value }));
}

interface BatchesModules {
  readonly put: (batch: Batch) => Promise<void>;
  /** What is stored under the key of a chunk. */
  readonly storedOf: (hash: string, bytes: Uint8Array) => Promise<Uint8Array> | Uint8Array;
  readonly slices: EventLoopYield;
}

/** Chunks on their way to the disk, gathered into writes of bounded size. */
class Batches {
  /** Chunks and bytes that were written. */
  count = 0;
  bytes = 0;
  readonly #modules: BatchesModules;
  readonly #bytesMax: number;
  #waiting = new Map<string, Uint8Array>();
  #waitingBytes = 0;

  constructor(modules: BatchesModules, bytesMax: number) {
    this.#modules = modules;
    this.#bytesMax = bytesMax;
  }

  async add(hash: string, bytes: Uint8Array): Promise<void> {
    if (this.#waiting.has(hash)) return;
    this.#waiting.set(hash, await this.#modules.storedOf(hash, bytes));
    this.#waitingBytes += bytes.length;
  }

  /** Writes when there is enough to write, and lets other work run when a slice is over. */
  async step(): Promise<void> {
    const isFull = this.#waitingBytes >= this.#bytesMax || this.#waiting.size >= BATCH_KEYS_MAX;
    if (isFull) await this.end();
    else if (this.#modules.slices.isOver()) await this.#modules.slices.pause();
  }

  /** Writes what waits. */
  async end(): Promise<void> {
    if (this.#waiting.size === 0) return;
    await this.#modules.put(this.take());
    await this.#modules.slices.pause();
  }

  /** Hands over what waits, for the caller to write. */
  take(): Batch {
    const taken = this.#waiting;
    this.count += taken.size;
    this.bytes += this.#waitingBytes;
    this.#waiting = new Map();
    this.#waitingBytes = 0;
    return taken;
  }
}
