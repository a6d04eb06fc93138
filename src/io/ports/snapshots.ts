/** The port of the snapshot store: for the node, the housekeeping and transfers to other members. */

import type { State } from '../../projections/state.ts';
import type { ConfigAt } from '../../raft/types.ts';

/** The facts of a snapshot, and the list of its chunks. */
export interface Manifest {
  readonly format: number;
  readonly reducerVersion: number;
  readonly clusterId: string;
  readonly index: number;
  readonly term: number;
  /** Time of the entry at `index`. */
  readonly at: number;
  /** Hex chain hash of the log at `index`, so that a snapshot and a log can be matched. */
  readonly chain: string;
  /** The members at `index`, by node id. */
  readonly config: ConfigAt;
  /** Hex SHA-256 over the sorted list of chunks. */
  readonly root: string;
  /** Path of each page, and the hex SHA-256 of its bytes. */
  readonly chunks: readonly (readonly [path: string, hash: string])[];
}

/** A snapshot that is being received from another member. */
export interface IncomingSnapshot {
  readonly manifest: Manifest;
  /** Hex SHA-256 of the missing chunks, in the order in which to request them. */
  missing(): readonly string[];
  /** Stores requested chunks whose bytes match their hash; ignores all others. */
  put(chunks: readonly (readonly [hash: string, bytes: Uint8Array])[]): Promise<void>;
  /**
   * Call when no chunk is missing: the snapshot is then durable, and its state is returned.
   * Rejects with `UnusableSnapshot`, and nothing changed, when the chunks are not the state that
   * the manifest names, or another snapshot replaced it.
   */
  finish(): Promise<State>;
  /** The same, but the chunks are only verified by their hashes; the result reads the state. */
  finishUnread(): Promise<() => Promise<State>>;
}

export type ReceiveResult =
  | { readonly ok: true; readonly incoming: IncomingSnapshot }
  | { readonly ok: false; readonly problem: string };

/** The chunks and bytes that a snapshot added, for the metrics. */
export interface SnapshotWritten {
  readonly manifest: Manifest;
  readonly chunksWritten: number;
  readonly bytesWritten: number;
  readonly tookMs: number;
}

export type SnapshotMeta = Omit<Manifest, 'format' | 'root' | 'chunks'>;

/** Readings folded since an earlier snapshot: how far apart two of them are for a fold. */
export interface FoldedReadings {
  /** Index of the earlier snapshot; 0 is the initial state. */
  readonly since: number;
  readonly count: number;
}

/** A snapshot in the list by which retention decides. */
export interface KeptSnapshot {
  readonly index: number;
  /** Time of the entry at `index`, in epoch milliseconds. */
  readonly at: number;
  /**
   * Readings up to it, counted from any beginning: only differences mean something. Null if they
   * were not counted: the snapshot was taken by an earlier build, or came from another member.
   */
  readonly readings: number | null;
}

/** The content of a store. */
export interface SnapshotStock {
  /** The oldest first. */
  readonly good: readonly KeptSnapshot[];
  /** Indexes of those that were found damaged. */
  readonly damaged: readonly number[];
}

/** The result of loading: the newest valid snapshot, and a sentence for each invalid one. */
export interface LoadedSnapshot {
  readonly manifest: Manifest | null;
  readonly state: State;
  readonly problems: readonly string[];
  /** It came from another member, and the log may not have begun again after it yet. */
  readonly isReceived: boolean;
}

export interface SnapshotStore {
  /** Reads and verifies the newest valid snapshot; returns the initial state for an empty store. */
  load(): Promise<LoadedSnapshot>;
  /** Stores what changed since the last snapshot, in slices that never block the event loop; awaits `pause` between them. */
  save(
    state: State,
    meta: SnapshotMeta,
    folded?: FoldedReadings,
    pause?: () => Promise<void>,
  ): Promise<SnapshotWritten>;
  /** The kept snapshots. The first call cleans up after interrupted operations. */
  list(): Promise<SnapshotStock>;
  /** Removes the snapshots at these indexes, and the chunks that only they used. */
  drop(indexes: readonly number[]): Promise<void>;
  /** Bytes of the store on disk, including removed data that is not freed yet. */
  bytes(): Promise<number>;
  /** Frees the disk space of removed data. False when there is none. */
  reclaim(): Promise<boolean>;
  /** The bytes of the manifest at `index`, for another member; null when it is not kept (any more). */
  manifestBytes(index: number): Promise<Uint8Array | null>;
  /** The verified bytes of a chunk, or null. */
  chunk(hash: string): Promise<Uint8Array | null>;
  /**
   * Begins to receive a snapshot whose manifest another member sent. Chunks of an earlier transfer
   * are reused, also after a restart. One at a time: a later call replaces it.
   */
  receive(manifestBytes: Uint8Array): Promise<ReceiveResult>;
  close(): Promise<void>;
}
