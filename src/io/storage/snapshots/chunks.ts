/**
 * Reads and writes the chunks of a snapshot store. A chunk is an encoded page of state, stored under the hash of its
 * bytes.
 *
 * A chunk that is known to be stored is not encoded, hashed or written again. Bytes are returned only if they match the
 * requested hash. All work is done in short slices, and written data is synced before the call returns.
 */

import type { EventLoopYield } from '#base/lib/event-loop-yield.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import { encodeCanonicalInParts, rowsToEncode } from '#log/codec.ts';
import { hasRule } from '#state/fold-rules.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { KeptState } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  pagesOf,
  stateFrom,
  storedPageInterruptibly,
  type StatePage,
} from '#state/tables/snapshot-pages.ts';
import { CHUNK_KEYS, chunkKey, MANIFEST_KEYS, sha256Hex, type Chunk } from './format.ts';
import type { KeyValues, KeyValueWrite } from './key-value.ts';
import {
  encodePartCount,
  hashInterruptibly,
  hashOfPartKey,
  PART_KEYS,
  partKey,
  partsOf,
  WHOLE_BYTES_MAX,
} from './parts.ts';
import { READ_AHEAD, readChunk, readPages } from './read.ts';
import { PageHashes } from './root.ts';
import { notificationsFirst, SharedStrings } from './shared-strings.ts';
import { BATCH_KEYS_MAX, type SnapshotWrites } from './writes.ts';

/**
 * The size at which a batch is written. It is small because chunks are copied once more for LevelDB, on the event loop.
 */
const BATCH_BYTES_MAX = 1024 * 1024;

export interface ChunksModules {
  readonly db: KeyValues;
  readonly writes: SnapshotWrites;
}

/** The values to store for some chunks, by hash. */
type Batch = ReadonlyMap<string, Uint8Array>;

/** The result of writing the pages of a state. */
interface WrittenState {
  readonly chunks: readonly Chunk[];
  /** The chunks that are not written yet. The caller writes them together with the manifest. */
  readonly rest: Batch;
  /** The number and size of the new chunks, including `rest`. */
  readonly chunksWritten: number;
  readonly chunkBytes: number;
}

export class StoredChunks {
  readonly #db: KeyValues;
  readonly #writes: SnapshotWrites;
  readonly #batchBytesMax: number;
  readonly #hashes = new PageHashes();
  /** The hashes of the chunks that this process has verified or written. */
  readonly #stored = new Set<string>();
  #hasGarbage = true;

  constructor({ db, writes }: ChunksModules, batchBytesMax: number = BATCH_BYTES_MAX) {
    this.#db = db;
    this.#writes = writes;
    this.#batchBytesMax = batchBytesMax;
  }

  /**
   * Returns the verified bytes of a chunk, or null if it is missing or damaged. The next save rewrites such a chunk.
   */
  async read(hash: string): Promise<Uint8Array | null> {
    const bytes = await readChunk(this.#db, hash);
    if (bytes === null) this.#stored.delete(hash);
    return bytes;
  }

  /** Returns the set of `hashes` that are not stored. It reads every chunk, because the cache could be outdated. */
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

  /** Returns the state that `manifest` describes, or a message about the first problem found. */
  async readState(manifest: Manifest, slices: EventLoopYield): Promise<KeptState | string> {
    const pages: StatePage[] = [];
    const texts = new SharedStrings();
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

  /**
   * Writes the pages that are not stored yet, except for the last batch, which is returned as `rest`. The state is
   * immutable, so it is safe to yield meanwhile.
   */
  async writeState(state: KeptState, slices: EventLoopYield): Promise<WrittenState> {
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

  /** Records that the chunks of `batch` are now on disk. */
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
      const isWanted = wanted.has(hash) && (await slices.run(hashInterruptibly(bytes))) === hash;
      if (isWanted) await batches.add(hash, bytes);
      await batches.step();
    }
    await batches.end();
  }

  /** Whether anything may have been deleted since the last compaction, by this or an earlier process. */
  get hasGarbage(): boolean {
    return this.#hasGarbage;
  }

  /**
   * Frees the space of deleted chunks. It compacts one key range at a time, so that only that range is on disk twice.
   */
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

  /** Deletes every chunk for which `isUsed` is false, including the parts that an interrupted save left behind. */
  async keepOnly(isUsed: (hash: string) => boolean): Promise<void> {
    const all = new Set<string>();
    for await (const key of this.#db.keys(CHUNK_KEYS)) all.add(key.slice(CHUNK_KEYS.gt.length));
    for await (const key of this.#db.keys(PART_KEYS)) all.add(hashOfPartKey(key));
    await this.delete([...all].filter((hash) => !isUsed(hash)));
  }

  /**
   * Returns a writer that syncs every batch. Syncing only the manifest is not enough: LevelDB may have started a new
   * log file in between, and would sync only that file.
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

  /**
   * Writes a large chunk in parts. Returns the value to store under the chunk's own key, which is safe to write now.
   */
  async #writeParts(hash: string, bytes: Uint8Array, slices: EventLoopYield): Promise<Uint8Array> {
    const parts = partsOf(bytes);
    for (const [position, value] of parts.entries()) {
      await this.#writes.batch([{ type: 'put', key: partKey(hash, position), value }]);
      await slices.pause();
    }
    return encodePartCount(parts.length);
  }
}

function* chunkOf(
  page: StatePage,
): Interruptible<{ readonly bytes: Uint8Array; readonly hash: string }> {
  const parts: Uint8Array[] = [];
  for (const part of encodeCanonicalInParts(yield* storedPageInterruptibly(page, rowsToEncode))) {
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
  return { bytes, hash: yield* hashInterruptibly(bytes) };
}

export function putsOf(batch: Batch): readonly KeyValueWrite[] {
  return Array.from(batch, ([hash, value]) => ({ type: 'put', key: chunkKey(hash), value }));
}

interface BatchesModules {
  readonly put: (batch: Batch) => Promise<void>;
  /** Returns the value to store under a chunk's key. */
  readonly storedOf: (hash: string, bytes: Uint8Array) => Promise<Uint8Array> | Uint8Array;
  readonly slices: EventLoopYield;
}

/** Collects chunks into writes of bounded size. */
class Batches {
  /** The number and size of the chunks that were written or taken. */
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

  /** Writes the batch if it is full, and yields to the event loop if the current slice is over. */
  async step(): Promise<void> {
    const isFull = this.#waitingBytes >= this.#bytesMax || this.#waiting.size >= BATCH_KEYS_MAX;
    if (isFull) await this.end();
    else if (this.#modules.slices.isOver()) await this.#modules.slices.pause();
  }

  /** Writes the waiting chunks. */
  async end(): Promise<void> {
    if (this.#waiting.size === 0) return;
    await this.#modules.put(this.take());
    await this.#modules.slices.pause();
  }

  /** Removes and returns the waiting chunks, for the caller to write. */
  take(): Batch {
    const taken = this.#waiting;
    this.count += taken.size;
    this.bytes += this.#waitingBytes;
    this.#waiting = new Map();
    this.#waitingBytes = 0;
    return taken;
  }
}
