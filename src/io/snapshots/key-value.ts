/**
 * The port under the snapshot store: a sorted database of bytes under text keys.
 *
 * LevelDB implements it for the daemon, and a simulated database for the simulator, so that one
 * store runs in both. It is as small as what the store uses.
 *
 * Promise: a batch is applied completely or not at all. `batch` and `syncDirectory` document what a
 * crash may undo. Stored bytes may be damaged: the reader must verify them, because the database
 * does not.
 */

/** Both ends are left out. */
export interface KeyRange {
  readonly gt: string;
  readonly lt: string;
  /** From the last key to the first. */
  readonly reverse?: boolean;
}

/** What reading takes: the database of the daemon, or our own reader of its files for the tools. */
export interface ReadableKeyValues {
  /** Undefined when there is no such key. Rejects when its location cannot be read. */
  get(key: string): Promise<Uint8Array | undefined>;
  /** The keys of a range in the order of their characters. */
  keys(range: KeyRange): AsyncIterable<string>;
}

export type KeyValueWrite =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string };

export interface KeyValues extends ReadableKeyValues {
  /** The name of this location in messages. */
  readonly place: string;
  /**
   * Applies and syncs some writes, then replaces the note if one is given. Until `syncDirectory`, a power
   * cut may take back the newest batches, each whole and the newest first.
   *
   * The note is a short text beside the database. It shows when the newest values are gone, which a
   * database may lose to one flipped bit without an error.
   */
  batch(writes: readonly KeyValueWrite[], note?: string): Promise<void>;
  /** Makes every earlier batch and note survive a power cut. */
  syncDirectory(): Promise<void>;
  /** Null when there is no note; one that cannot be read is empty. */
  readNote(): Promise<string | null>;
  /** Frees the space of deleted values; `from` and `to` are in the range. */
  compact(from: string, to: string): Promise<void>;
  /** Bytes on the disk, with those of deleted values until `compact`. */
  bytes(): Promise<number>;
  close(): Promise<void>;
}
