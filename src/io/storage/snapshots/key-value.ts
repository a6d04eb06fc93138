/**
 * Declares the database that the snapshot store is built on: sorted string keys with byte values.
 *
 * LevelDB implements it for the daemon and a simulated database implements it for the simulator, so both run the same
 * store. It has only the operations that the store uses.
 *
 * A batch is applied completely or not at all. `batch` and `syncDirectory` document what a crash may undo. The database
 * does not verify stored bytes, so the caller must.
 */

/** A range of keys that excludes both ends. */
export interface KeyRange {
  readonly gt: string;
  readonly lt: string;
  /** If true, the keys are listed in descending order. */
  readonly reverse?: boolean;
}

/**
 * The read-only operations. The daemon's database implements them, and so does our own LevelDB reader for the tools.
 */
export interface ReadableKeyValues {
  /** Returns the value of `key`, or undefined if there is none. Rejects if the data cannot be read. */
  get(key: string): Promise<Uint8Array | undefined>;
  /** Lists the keys of a range in character order. */
  keys(range: KeyRange): AsyncIterable<string>;
}

export type KeyValueWrite =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string };

export interface KeyValues extends ReadableKeyValues {
  /** The location of the database, for messages. */
  readonly location: string;
  /**
   * Applies and syncs `writes`, then replaces the note if one is given. Until `syncDirectory` is called, a power cut
   * may undo the newest batches, each as a whole and the newest first.
   *
   * The note is a short string stored beside the database. It reveals that the newest values are missing, because one
   * flipped bit can make a database lose them without an error.
   */
  batch(writes: readonly KeyValueWrite[], note?: string): Promise<void>;
  /** Makes every earlier batch and note survive a power cut. */
  syncDirectory(): Promise<void>;
  /** Returns the note. Null if there is none, and an empty string if it cannot be read. */
  readNote(): Promise<string | null>;
  /** Frees the space of deleted values with keys from `from` to `to`, inclusive. */
  compact(from: string, to: string): Promise<void>;
  /** Returns the size on disk, which includes deleted values until `compact` is called. */
  bytes(): Promise<number>;
  close(): Promise<void>;
}
