/**
 * Performs all writes to a snapshot store.
 *
 * A write that has resolved is on disk. After a write has failed, nothing more is written, because LevelDB loses
 * acknowledged writes if it continues after a full disk.
 */

import { INCOMING_KEY, manifestKey, ownHashOf, readingsKey, RECEIVED_KEY } from './format.ts';
import type { KeyValues, KeyValueWrite } from './key-value.ts';
import { newestNote } from './newest.ts';

/** Thrown when a write has failed. The store refuses all further writes until it is opened again. */
export class SnapshotWriteFailed extends Error {
  readonly code = 'snapshot-write-failed';
}

/** The most keys in one write. LevelDB's wrapper takes a few microseconds per key, on the event loop. */
export const BATCH_KEYS_MAX = 2_000;

/** A manifest as it is stored. */
export interface StoredManifest {
  readonly index: number;
  readonly bytes: Uint8Array;
  /** The count of readings folded up to this snapshot, or null if they were not counted. */
  readonly readings: number | null;
}

export class SnapshotWrites {
  readonly #db: KeyValues;
  #failure: SnapshotWriteFailed | null = null;
  #bytesSinceCompaction = 0;

  constructor(db: KeyValues) {
    this.#db = db;
  }

  /** The uncompressed size of the values that this process has written since its last {@link compact}. */
  get bytesSinceCompaction(): number {
    return this.#bytesSinceCompaction;
  }

  /** Writes a batch. It is sure to survive a power cut only after the next {@link manifest} or {@link forget}. */
  async batch(writes: readonly KeyValueWrite[]): Promise<void> {
    await this.#write(writes);
  }

  /**
   * Writes a manifest durably. All its chunks must be stored already, except for `rest`, which goes into the same
   * write. So a snapshot with few changes takes only one write. The same write records whether the snapshot came from
   * another member.
   */
  async manifest(
    { index, bytes, readings }: StoredManifest,
    from: 'here' | 'member',
    rest: readonly KeyValueWrite[] = [],
  ): Promise<void> {
    const put: readonly KeyValueWrite[] = [
      ...rest,
      { type: 'put', key: manifestKey(index), value: bytes },
      // Without a count, delete the key, which may be left from an earlier snapshot at this index.
      readings === null
        ? { type: 'del', key: readingsKey(index) }
        : { type: 'put', key: readingsKey(index), value: Buffer.from(String(readings)) },
    ];
    const arrived: readonly KeyValueWrite[] = [
      { type: 'put', key: RECEIVED_KEY, value: ownHashOf(bytes) },
      { type: 'del', key: INCOMING_KEY },
    ];
    const writes = from === 'here' ? put : [...put, ...arrived];
    await this.#write(writes, newestNote(index));
    await this.#orFail(() => this.#db.syncDirectory());
  }

  /** Removes the manifests of snapshots, and their counts of readings. */
  async forget(indexes: readonly number[]): Promise<void> {
    await this.batch(
      indexes.flatMap((index) => [
        { type: 'del', key: manifestKey(index) },
        { type: 'del', key: readingsKey(index) },
      ]),
    );
    await this.#orFail(() => this.#db.syncDirectory());
  }

  /** Reclaims the space of deleted values with keys in a range. */
  async compact(from: string, to: string): Promise<void> {
    await this.#orFail(() => this.#db.compact(from, to));
    this.#bytesSinceCompaction = 0;
  }

  #write(writes: readonly KeyValueWrite[], note?: string): Promise<void> {
    for (const write of writes) {
      if (write.type === 'put') this.#bytesSinceCompaction += write.value.length;
    }
    return this.#orFail(() => this.#db.batch(writes, note));
  }

  /** Runs a write. After the first failure, all further writes are refused. */
  async #orFail(write: () => Promise<void>): Promise<void> {
    if (this.#failure !== null) throw this.#failure;
    try {
      await write();
    } catch (error) {
      this.#failure = new SnapshotWriteFailed(
        `${this.#db.location} cannot be written: ${(error as Error).message}. Nothing more is written ` +
          'to it until the node starts again: check the disk',
        { cause: error },
      );
      throw this.#failure;
    }
  }
}
