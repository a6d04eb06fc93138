/** Declares the port of the snapshot store, which serves startup, housekeeping and transfers to other members. */

import type { ConfigAt } from '#raft/types.ts';
import type { KeptState } from '#state/state.ts';

/** The metadata of a snapshot, and the list of its chunks. */
export interface Manifest {
  readonly format: number;
  readonly reducerVersion: number;
  readonly clusterId: string;
  readonly index: number;
  readonly term: number;
  /** The log time of the entry at `index`. */
  readonly at: number;
  /** The log's chain hash at `index` in hex, which shows whether a snapshot belongs to a log. */
  readonly chain: string;
  /** The Raft configuration at `index`. */
  readonly config: ConfigAt;
  /** The SHA-256 of the sorted list of chunks, in hex. */
  readonly root: string;
  /** The path of each page, and the SHA-256 of its bytes in hex. */
  readonly chunks: readonly (readonly [path: string, hash: string])[];
}

/** A snapshot that is being received from another member. */
export interface IncomingSnapshot {
  readonly manifest: Manifest;
  /** Returns the hashes of the missing chunks, in the order in which to request them. */
  missing(): readonly string[];
  /** Stores the chunks that are missing and match their hash. Ignores all other chunks. */
  put(chunks: readonly (readonly [hash: string, bytes: Uint8Array])[]): Promise<void>;
  /**
   * Makes the snapshot durable and returns its state. Call it when no chunk is missing. Rejects with
   * `UnusableSnapshot`, and changes nothing, if the chunks do not form the state that the manifest names or a later
   * transfer has replaced this one.
   */
  finish(): Promise<KeptState>;
  /** Like `finish`, but verifies only the hashes of the chunks. Returns a function that reads the state later. */
  finishUnread(): Promise<() => Promise<KeptState>>;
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

/**
 * The number of readings folded since an earlier snapshot. It measures how long folding from that snapshot to this one
 * takes.
 */
export interface FoldedReadings {
  /** The index of the earlier snapshot, or 0 for the initial state. */
  readonly since: number;
  readonly count: number;
}

/** A stored snapshot, with the data that retention needs. */
export interface KeptSnapshot {
  readonly index: number;
  /** The log time of the entry at `index`, in epoch milliseconds. */
  readonly at: number;
  /**
   * A running count of readings up to this snapshot. Its origin is arbitrary, so only differences are meaningful. Null
   * if the snapshot was taken by an earlier build or came from another member.
   */
  readonly readings: number | null;
}

/** The part of a manifest that is kept in memory. The list of chunks is read again when it is needed. */
export type ManifestHead = Omit<Manifest, 'chunks' | 'config'>;

export function headOf({ chunks: _chunks, config: _config, ...head }: Manifest): ManifestHead {
  return head;
}

/** The snapshots in a store. */
export interface SnapshotStock {
  /** The valid snapshots, oldest first. */
  readonly good: readonly KeptSnapshot[];
  /** The indexes of the snapshots that were found to be damaged. */
  readonly damaged: readonly number[];
}

/** The newest valid snapshot, and a message for each invalid snapshot that was skipped. */
export interface LoadedSnapshot {
  readonly manifest: Manifest | null;
  readonly state: KeptState;
  readonly problems: readonly string[];
  /** Whether the snapshot came from another member. If so, the log may not have been restarted after it yet. */
  readonly isReceived: boolean;
}

export interface SnapshotStore {
  /** Reads and verifies the newest valid snapshot. Returns the initial state if the store is empty. */
  load(): Promise<LoadedSnapshot>;
  /**
   * Stores the pages that changed since the last snapshot. It works in short slices, so that it never blocks the event
   * loop, and awaits `pause` between them.
   */
  save(
    state: KeptState,
    meta: SnapshotMeta,
    folded?: FoldedReadings,
    pause?: () => Promise<void>,
  ): Promise<SnapshotWritten>;
  /** Lists the stored snapshots. The first call also cleans up after interrupted operations. */
  list(): Promise<SnapshotStock>;
  /** Returns the snapshots from memory, oldest first. Returns null before the first `list`, and if any is damaged. */
  heads(): readonly ManifestHead[] | null;
  /** Removes the snapshots at these indexes, and the chunks that only they used. */
  drop(indexes: readonly number[]): Promise<void>;
  /** Returns the size of the store on disk, including deleted data whose space is not freed yet. */
  bytes(): Promise<number>;
  /** Returns the uncompressed size of the data that this process has stored since its last {@link reclaim}. */
  bytesSinceReclaim(): number;
  /**
   * Frees the disk space of deleted data. Returns false if there is none. This rewrites the whole store, however little
   * was deleted.
   */
  reclaim(): Promise<boolean>;
  /** Returns the encoded manifest at `index`, to send to another member. Null if that snapshot is not stored. */
  manifestBytes(index: number): Promise<Uint8Array | null>;
  /** Returns the verified bytes of a chunk, or null if it is missing or damaged. */
  chunk(hash: string): Promise<Uint8Array | null>;
  /**
   * Starts to receive the snapshot whose manifest another member sent. Chunks from an earlier transfer are reused, even
   * after a restart. Only one transfer runs at a time, so a later call replaces this transfer.
   */
  receive(manifestBytes: Uint8Array): Promise<ReceiveResult>;
  close(): Promise<void>;
}
