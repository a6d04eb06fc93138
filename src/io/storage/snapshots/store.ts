/**
 * Implements the snapshot store on a key-value database. It stores pages of state under the hash of their bytes, and a
 * manifest for each snapshot that lists its pages. Snapshots are taken locally or received from another member.
 *
 * Guarantees:
 * - A snapshot writes only what changed since the last snapshot, and a transfer sends only missing chunks.
 * - A manifest is written and synced after its chunks, or together with the last of them, so a crash leaves the earlier
 *   snapshots intact.
 * - A loaded state is byte for byte a state that was saved. Anything else is refused.
 */

import { realPace, EventLoopYield, type Pace } from '#base/lib/event-loop-yield.ts';
import {
  headOf,
  type FoldedReadings,
  type IncomingSnapshot,
  type KeptSnapshot,
  type LoadedSnapshot,
  type Manifest,
  type ManifestHead,
  type SnapshotMeta,
  type SnapshotStock,
  type SnapshotStore,
  type SnapshotWritten,
  type ReceiveResult,
} from '#base/ports/snapshots.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import type { KeptState } from '#state/state.ts';
import { UnusableSnapshot } from '#state/tables/snapshot-pages.ts';
import { putsOf, StoredChunks } from './chunks.ts';
import {
  chunkList,
  decodeManifest,
  encodeManifest,
  INCOMING_KEY,
  rootOfList,
  SNAPSHOT_FORMAT,
  type Chunk,
} from './format.ts';
import type { KeyValues } from './key-value.ts';
import { lostSnapshot } from './newest.ts';
import {
  listSnapshots,
  readIncoming,
  readManifest,
  readManifestBytes,
  readReadings,
  readReadingsUpTo,
  wasReceived,
} from './read.ts';
import { ChunkReferences } from './references.ts';
import { SnapshotWrites } from './writes.ts';

export interface StoreOptions {
  /** The bytes of chunks in one write. Defaults to a megabyte. */
  readonly batchBytesMax?: number;
  /** The newest reducer version that may be loaded. Defaults to the newest version of this build. */
  readonly reducersMax?: number;
}

export type OpenedSnapshotStore<Code extends string = never> =
  | { readonly ok: true; readonly store: SnapshotStore }
  | { readonly ok: false; readonly code: Code | 'newer-format'; readonly message: string };

export { SnapshotWriteFailed } from './writes.ts';

/** Opens the store in a database, which may be empty. If the store is refused, the database is closed. */
export async function openStoreIn(
  db: KeyValues,
  { batchBytesMax, reducersMax = REDUCERS_MAX }: StoreOptions = {},
  pace: Pace = realPace,
): Promise<OpenedSnapshotStore> {
  const newer = await newerFormatIn(db, reducersMax);
  if (newer === null) {
    return { ok: true, store: new KeyValueSnapshots(db, { batchBytesMax, reducersMax }, pace) };
  }
  await db.close();
  return { ok: false, code: 'newer-format', message: `${db.location}: ${newer}` };
}

/**
 * Returns an error message if the newest readable manifest has a newer format or reducer version than this build,
 * otherwise null.
 */
async function newerFormatIn(db: KeyValues, reducersMax: number): Promise<string | null> {
  const { indexes } = await listSnapshots(db);
  for (const index of indexes) {
    const read = await readManifest(db, index);
    if (!read.ok && read.code === 'damaged') continue;
    if (!read.ok) return read.problem;
    return newerFold(read.manifest, reducersMax);
  }
  return null;
}

function newerFold({ index, reducerVersion }: Manifest, reducersMax: number): string | null {
  return reducerVersion <= reducersMax
    ? null
    : `snapshot ${index}: it has reducer version ${reducerVersion}, but this build has ` +
        `version ${reducersMax}: use a newer tocsin`;
}

/** A snapshot that is being received. */
interface Arriving {
  readonly bytes: Uint8Array;
  readonly manifest: Manifest;
  /** The hashes of the chunks that are still missing. */
  readonly wanted: Set<string>;
}

class KeyValueSnapshots implements SnapshotStore {
  readonly #db: KeyValues;
  readonly #reducersMax: number;
  readonly #pace: Pace;
  readonly #writes: SnapshotWrites;
  readonly #chunks: StoredChunks;
  /** The indexes of the snapshots that were found damaged, or could not be loaded. */
  readonly #damaged = new Set<number>();
  /** The snapshots with a readable manifest, by index. Filled when the references are counted. */
  readonly #listed = new Map<number, KeptSnapshot & ManifestHead>();
  /** The users of each chunk. Null until they are counted. */
  #references: ChunkReferences | null = null;
  /** The snapshot that this process is receiving, or null. */
  #arriving: Arriving | null = null;
  /** Settles when the last queued operation ends. Operations that write never overlap. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(
    db: KeyValues,
    options: { readonly batchBytesMax: number | undefined; readonly reducersMax: number },
    pace: Pace,
  ) {
    this.#db = db;
    this.#reducersMax = options.reducersMax;
    this.#pace = pace;
    this.#writes = new SnapshotWrites(db);
    this.#chunks = new StoredChunks({ db, writes: this.#writes }, options.batchBytesMax);
  }

  load(): Promise<LoadedSnapshot> {
    return this.#inTurn(() => this.#load());
  }

  save(
    state: KeptState,
    meta: SnapshotMeta,
    folded?: FoldedReadings,
    pause?: () => Promise<void>,
  ): Promise<SnapshotWritten> {
    return this.#inTurn(() =>
      this.#save(state, meta, folded, new EventLoopYield(this.#pace, pause)),
    );
  }

  list(): Promise<SnapshotStock> {
    return this.#inTurn(() => this.#list());
  }

  heads(): readonly ManifestHead[] | null {
    if (this.#references === null || this.#damaged.size > 0) return null;
    return [...this.#listed.values()].sort((a, b) => a.index - b.index);
  }

  drop(indexes: readonly number[]): Promise<void> {
    return this.#inTurn(() => this.#drop(indexes));
  }

  bytes(): Promise<number> {
    return this.#db.bytes();
  }

  bytesSinceReclaim(): number {
    return this.#writes.bytesSinceCompaction;
  }

  /** Blocks other writes while it runs, but not the reading of chunks and manifests. */
  reclaim(): Promise<boolean> {
    return this.#inTurn(() => this.#reclaim());
  }

  /** Bypasses the queue of operations, so that a member that is catching up need not wait for a save. */
  manifestBytes(index: number): Promise<Uint8Array | null> {
    return readManifestBytes(this.#db, index);
  }

  chunk(hash: string): Promise<Uint8Array | null> {
    return this.#chunks.read(hash);
  }

  receive(manifestBytes: Uint8Array): Promise<ReceiveResult> {
    return this.#inTurn(() => this.#takeIn(manifestBytes));
  }

  close(): Promise<void> {
    return this.#inTurn(() => this.#db.close());
  }

  #inTurn<T>(run: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(run);
    this.#turn = result.catch(() => undefined);
    return result;
  }

  async #load(): Promise<LoadedSnapshot> {
    const { indexes, problems: found } = await listSnapshots(this.#db);
    const lost = lostSnapshot(await this.#db.readNote(), indexes);
    const problems = lost === null ? [...found] : [lost, ...found];
    const slices = new EventLoopYield(this.#pace);
    for (const index of indexes) {
      const read = await readManifest(this.#db, index);
      const state = read.ok ? await this.#stateOf(read.manifest, slices) : read.problem;
      if (read.ok && typeof state === 'object') {
        const isReceived = await wasReceived(this.#db, index);
        return { manifest: read.manifest, state, problems, isReceived };
      }
      if (typeof state === 'string') problems.push(state);
      this.#damaged.add(index);
    }
    return { manifest: null, state: INITIAL_STATE, problems, isReceived: false };
  }

  /** Returns the state of a snapshot, or a message about the first problem found. */
  async #stateOf(manifest: Manifest, slices: EventLoopYield): Promise<KeptState | string> {
    return (
      newerFold(manifest, this.#reducersMax) ?? (await this.#chunks.readState(manifest, slices))
    );
  }

  async #save(
    state: KeptState,
    meta: SnapshotMeta,
    folded: FoldedReadings | undefined,
    slices: EventLoopYield,
  ): Promise<SnapshotWritten> {
    const began = this.#pace.monotonicMs();
    const written = await this.#chunks.writeState(state, slices);
    const { chunks, rest, chunksWritten, chunkBytes } = written;
    const list = chunkList(chunks);
    await slices.pause();
    const root = rootOfList(meta.reducerVersion, list);
    const manifest = { ...meta, format: SNAPSHOT_FORMAT, root, chunks: list.chunks };
    const bytes = encodeManifest(manifest, list);
    await slices.pause();
    const readings = folded === undefined ? null : await this.#readingsUpTo(folded);
    await this.#writes.manifest({ index: meta.index, bytes, readings }, 'here', putsOf(rest));
    this.#chunks.written(rest);
    await this.#stored(manifest, readings);
    const tookMs = this.#pace.monotonicMs() - began;
    return { manifest, chunksWritten, bytesWritten: chunkBytes + bytes.length, tookMs };
  }

  /** Records a snapshot that has become durable. It replaces any earlier snapshot with the same index. */
  async #stored(manifest: Manifest, readings: number | null): Promise<void> {
    const { chunks, index } = manifest;
    this.#damaged.delete(index);
    if (this.#references !== null) this.#listed.set(index, { ...headOf(manifest), readings });
    const freed = this.#references?.set(index, hashesOf(chunks)) ?? [];
    await this.#chunks.delete(freed);
  }

  /**
   * Returns the running count of readings. If the count at `since` is unknown, it continues from an earlier count, so
   * it never decreases.
   */
  async #readingsUpTo({ since, count }: FoldedReadings): Promise<number> {
    return (await readReadingsUpTo(this.#db, since)) + count;
  }

  async #takeIn(bytes: Uint8Array): Promise<ReceiveResult> {
    const decoded = decodeManifest(bytes);
    if (!decoded.ok) return { ok: false, problem: `its manifest ${decoded.problem}` };
    const { manifest } = decoded;
    const newer = newerFold(manifest, this.#reducersMax);
    if (newer !== null) return { ok: false, problem: newer };
    const known = this.#arriving;
    if (known !== null && Buffer.compare(known.bytes, bytes) === 0) {
      return { ok: true, incoming: this.#incoming(known) };
    }
    const hashes = hashesOf(manifest.chunks);
    const wanted = await this.#chunks.lacking(hashes, new EventLoopYield(this.#pace));
    // Copy the bytes, because they may be a view into a received frame, which should not be kept alive.
    const arriving = { bytes: Uint8Array.from(bytes), manifest, wanted };
    await this.#writes.batch([{ type: 'put', key: INCOMING_KEY, value: arriving.bytes }]);
    this.#arriving = arriving;
    await this.#chunks.delete(this.#references?.set('incoming', hashes) ?? []);
    return { ok: true, incoming: this.#incoming(arriving) };
  }

  #incoming(arriving: Arriving): IncomingSnapshot {
    return {
      manifest: arriving.manifest,
      missing: () => [...arriving.wanted],
      put: (chunks) => this.#inTurn(() => this.#put(arriving, chunks)),
      finish: () => this.#inTurn(() => this.#finish(arriving, this.#stateOf.bind(this))),
      finishUnread: () => this.#inTurn(() => this.#finish(arriving, this.#readerOf.bind(this))),
    };
  }

  async #put(
    arriving: Arriving,
    chunks: readonly (readonly [hash: string, bytes: Uint8Array])[],
  ): Promise<void> {
    // Ignore chunks of a replaced transfer. No manifest would refer to them, so they would never be removed.
    if (this.#arriving !== arriving) return;
    await this.#chunks.writeWanted(chunks, arriving, new EventLoopYield(this.#pace));
  }

  /** Verifies the chunks, and returns a function that reads the state. Returns a message if a chunk is damaged. */
  async #readerOf(
    manifest: Manifest,
    slices: EventLoopYield,
  ): Promise<(() => Promise<KeptState>) | string> {
    const { size } = await this.#chunks.lacking(hashesOf(manifest.chunks), slices);
    if (size > 0) return `snapshot ${manifest.index}: ${size} chunks are damaged`;
    return async () => {
      const state = await this.#inTurn(() => this.#stateOf(manifest, slices));
      if (typeof state === 'string') throw new UnusableSnapshot(state);
      return state;
    };
  }

  async #finish<Read extends object>(
    arriving: Arriving,
    read: (manifest: Manifest, slices: EventLoopYield) => Promise<Read | string>,
  ): Promise<Read> {
    const { bytes, manifest, wanted } = arriving;
    const { index } = manifest;
    if (this.#arriving !== arriving) {
      throw new UnusableSnapshot(`transfer of snapshot ${index} was superseded by another one`);
    }
    if (wanted.size > 0) {
      throw new UnusableSnapshot(
        `snapshot ${index} cannot be finished: ${wanted.size} chunks are missing`,
      );
    }
    const slices = new EventLoopYield(this.#pace);
    const state = await read(manifest, slices);
    if (typeof state === 'string') {
      // Mark chunks that were damaged since they arrived as missing, so that they can be requested again.
      for (const hash of await this.#chunks.lacking(hashesOf(manifest.chunks), slices)) {
        wanted.add(hash);
      }
      throw new UnusableSnapshot(state);
    }
    await this.#writes.manifest({ index, bytes, readings: null }, 'member');
    this.#arriving = null;
    await this.#stored(manifest, null);
    this.#references?.remove('incoming');
    return state;
  }

  async #list(): Promise<SnapshotStock> {
    await this.#forgetOvertaken(await this.#counted());
    const listed = [...this.#listed.values()]
      .filter(({ index }) => !this.#damaged.has(index))
      .map(({ at, index, readings }) => ({ index, at, readings }));
    return { good: listed.sort((a, b) => a.index - b.index), damaged: [...this.#damaged] };
  }

  /** Drops snapshots. Their manifests are deleted first, so that no manifest is left without its chunks. */
  async #drop(indexes: readonly number[]): Promise<void> {
    const references = await this.#counted();
    const known = new Set(references.indexes());
    const dropped = indexes.filter((index) => known.has(index));
    if (dropped.length === 0) return;
    await this.#writes.forget(dropped);
    for (const index of dropped) {
      this.#damaged.delete(index);
      this.#listed.delete(index);
      await this.#chunks.delete(references.remove(index));
    }
  }

  async #reclaim(): Promise<boolean> {
    if (!this.#chunks.hasGarbage) return false;
    await this.#chunks.reclaim();
    return true;
  }

  async #counted(): Promise<ChunkReferences> {
    return (this.#references ??= await this.#countReferences());
  }

  /**
   * Deletes a snapshot that an earlier process began to receive, if a snapshot at least as new exists by now. No member
   * will send the rest.
   */
  async #forgetOvertaken(references: ChunkReferences): Promise<void> {
    if (this.#arriving !== null) return;
    const read = await readIncoming(this.#db);
    if (read === null) return;
    const newest = references.indexes().find((index) => !this.#damaged.has(index)) ?? -1;
    if (read.ok && read.manifest.index > newest) return;
    await this.#writes.batch([{ type: 'del', key: INCOMING_KEY }]);
    await this.#chunks.delete(references.remove('incoming'));
  }

  /** Counts the users of all chunks, and cleans up after interrupted saves. */
  async #countReferences(): Promise<ChunkReferences> {
    const references = new ChunkReferences();
    const { indexes, problems } = await listSnapshots(this.#db);
    let areAllKnown = problems.length === 0;
    for (const index of indexes) {
      const read = await readManifest(this.#db, index);
      if (read.ok) {
        const readings = await readReadings(this.#db, index);
        this.#listed.set(index, { ...headOf(read.manifest), readings });
      } else {
        this.#damaged.add(index);
      }
      references.set(index, read.ok ? hashesOf(read.manifest.chunks) : []);
      areAllKnown &&= read.ok;
      await this.#pace.pause();
    }
    const incoming = await readIncoming(this.#db);
    if (incoming?.ok === true) references.set('incoming', hashesOf(incoming.manifest.chunks));
    // If a manifest is unreadable, its chunks are unknown, so no chunk can safely be deleted as unused.
    if (areAllKnown) await this.#chunks.keepOnly((hash) => references.has(hash));
    return references;
  }
}

function hashesOf(chunks: readonly Chunk[]): readonly string[] {
  return chunks.map(([, hash]) => hash);
}
