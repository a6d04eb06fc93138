/**
 * Declares the interface of the log, which appends entries in write groups, reads them back, and drops old segments.
 *
 * Whatever `append` has acknowledged survives any crash, or else opening the log reports the loss. Getters and readers
 * show only durable data. The log does not interpret entries, does not decide when to prune, and starts no work by
 * itself.
 */

import type { Append } from './append.ts';
import type { SegmentInfo } from './closed-segment.ts';
import type { LogFailed } from './damage.ts';
import type { Repacked } from './disk.ts';
import type { HardState, LogEntry, LogIdentity, TermRun } from './entry.ts';
import type { FormerSegment } from './former-segments.ts';
import type { QuarantinedFile } from './quarantine.ts';

export type { SegmentInfo };

export interface CompressionReport {
  readonly segments: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

export interface Log {
  readonly identity: LogIdentity;
  /** The index of the first entry. For an empty log it is `lastIndex` + 1. */
  readonly firstIndex: number;
  /** Whether {@link Log.prune} has dropped the entries before `firstIndex`, also in an earlier process. */
  readonly isPruned: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The 32-byte chain hash over all entries. It is equal on all nodes at the same index. */
  readonly lastChain: Uint8Array;
  readonly hardState: HardState;
  /** Set permanently by the first disk error of an append. */
  readonly failure: LogFailed | undefined;
  /**
   * Whether the log may lack acknowledged entries, because it was salvaged or rolled back. The node must not vote or
   * campaign until {@link Log.markHealed}, so the Raft core must be restored as `damaged`.
   */
  readonly isHealing: boolean;
  /** The files of damaged logs that a salvage kept for inspection, as found when the log was opened. */
  readonly quarantined: readonly QuarantinedFile[];

  /**
   * Resolves when the whole append is durable. The entries' `data` must not change before that. Rejects with {@link
   * LogFailed} after a disk error, and with a RangeError if the request is invalid.
   */
  append(append: Append): Promise<void>;
  /**
   * Yields the entries [from, to] as far as they exist. Their `data` are views, so copy them to keep them for long.
   * Throws LogDamaged at a damaged segment, and a RangeError below `firstIndex`.
   */
  read(from: number, to: number): AsyncGenerator<LogEntry, void, undefined>;
  /**
   * Returns the term of an entry in the verified part of the log, or of the entry just before that part. Otherwise
   * undefined.
   */
  termAt(index: number): number | undefined;
  /** Returns the runs of terms in the verified part of the log. */
  termRuns(): readonly TermRun[];
  /** Returns the chain hash at an entry, or at the entry just before the first. Throws LogDamaged. */
  chainAt(index: number): Promise<Uint8Array | undefined>;
  segments(): readonly SegmentInfo[];
  /** Lists the files of the log from before a snapshot restarted it, in the order of writing. The caller deletes them. */
  formerSegments(): Promise<readonly FormerSegment[]>;
  /** The size of all segments on disk, without the former segments. */
  readonly bytes: number;
  /** Drops the closed segments whose entries are all before `beforeIndex`. Returns how many were dropped. */
  prune(beforeIndex: number): Promise<number>;
  /**
   * Compresses the closed segments one after another. It is meant to run in the background, and awaits `pause` between
   * its slices of work. If it rejects, the log stays usable, and a later call tries again.
   */
  compressClosed(pause?: () => Promise<void>): Promise<CompressionReport>;
  /**
   * Replaces the closed segment with this sequence number by its form by series, if that is smaller. Earlier
   * releases cannot read that form. Appends, pruning and closing do not wait while the new file is computed.
   */
  repack(sequence: number, pause?: () => Promise<void>): Promise<Repacked>;
  /**
   * Durably records that the log again holds everything it has acknowledged. Does nothing if the log is not healing.
   */
  markHealed(): Promise<void>;
  /**
   * Durably records that the log lacks entries that it has acknowledged. {@link Log.isHealing} is then true until
   * {@link Log.markHealed}. Does nothing if the log is already healing.
   */
  markHealing(): Promise<void>;
  /**
   * Durably moves the log to a new cluster id, to recover from the permanent loss of a majority. Existing entries keep
   * their indexes and chain hashes. A healing log is used as it is, and stops healing.
   */
  beginEpoch(clusterId: string): Promise<void>;
  /** Waits for the pending appends, and closes the files. */
  close(): Promise<void>;
}
