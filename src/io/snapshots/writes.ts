/**
 * All writes to a snapshot store.
 *
 * Promise: a write that resolved is on the disk. After one that failed nothing more is written:
 * LevelDB that goes on after a full disk loses what it acknowledges.
 */

import { INCOMING_KEY, manifestKey, ownHashOf, readingsKey, RECEIVED_KEY } from './format.ts';
import type { KeyValues, KeyValueWrite } from './key-value.ts';
import { newestNote } from './newest.ts';

/** A write failed. The store refuses all further writes; end the process. */
export class SnapshotWriteFailed extends Error {
  readonly code = 'snapshot-write-failed';
}

/** Keys in one write: LevelDB's wrapper takes a few microseconds for each, on the event loop. */
export const BATCH_KEYS_MAX = 2_000;

/** A manifest as it is stored. */
export interface StoredManifest {
  readonly index: number;
  readonly bytes: Uint8Array;
  /** Readings folded up to it; null when nobody counted them. */
  readonly readings: number | null;
}

export class SnapshotWrites {
  readonly #db: KeyValues;
  #failure: SnapshotWriteFailed | null = null;

  constructor(db: KeyValues) {
    this.#db = db;
  }

  /** {@link manifest} and {@link forget} make it survive a power cut. */
  async batch(writes: readonly KeyValueWrite[]): Promise<void> {
    await this.#orFail(() => this.#db.batch(writes));
  }

  /**
   * All chunks of a snapshot are there, but for `rest`, which are written with it: a snapshot of few changes
   * takes one write. At once it is known where it came from.
   */
  async manifest(
    { index, bytes, readings }: StoredManifest,
    from: 'here' | 'member',
    rest: readonly KeyValueWrite[] = [],
  ): Promise<void> {
    const put: readonly KeyValueWrite[] = [
      ...rest,
      { type: 'put', key: manifestKey(index), value: bytes },
      // What lay there may be of an earlier snapshot at this index.
      readings === null
        ? { type: 'del', key: readingsKey(index) }
        : { type: 'put', key: readingsKey(index), value: Buffer.from(String(readings)) },
    ];
    const arrived: readonly KeyValueWrite[] = [
      { type: 'put', key: RECEIVED_KEY, value: ownHashOf(bytes) },
      { type: 'del', key: INCOMING_KEY },
    ];
    const writes = from === 'here' ? put : [...put, ...arrived];
    await this.#orFail(() => this.#db.batch(writes, newestNote(index)));
    await this.#orFail(() => this.#db.syncDirectory());
  }

  /** Removes the manifests of snapshots, and what lies beside them. */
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
  }

  /** Runs a write; after the first failure all further writes are refused. */
  async #orFail(write: () => Promise<void>): Promise<void> {
    if (this.#failure !== null) throw this.#failure;
    try {
      await write();
    } catch (error) {
      this.#failure = new SnapshotWriteFailed(
        `${this.#db.place} cannot be written: ${(error as Error).message}. Nothing more is written ` +
          'to it by this process: check the disk, then restart',
        { cause: error },
      );
      throw this.#failure;
    }
  }
}
