/**
 * The log: appends in groups, reads back, drops what is no longer kept.
 *
 * Promise: what `append` has acknowledged is there after any crash, or opening reports that it is not.
 * Getters and readers show what is durable, and nothing else. It does not interpret the data
 * or when to prune, and it starts nothing by itself.
 */

import type { Append } from './append.ts';
import type { LogFailed } from './damage.ts';
import type { HardState, LogEntry, LogIdentity, TermRun } from './entry.ts';
import type { QuarantinedFile } from './quarantine.ts';

export interface SegmentInfo {
  readonly file: string;
  readonly sequence: number;
  /** The entries for which it is authoritative; none when `lastIndex` is below `firstIndex`. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly bytes: number;
  readonly closed: boolean;
  readonly compressed: boolean;
}

export interface CompressionReport {
  readonly segments: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

export interface Log {
  readonly identity: LogIdentity;
  /** One more than `lastIndex` when the log holds nothing. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Hash over every entry up to the last: equal on all nodes at an equal index. 32 bytes. */
  readonly lastChain: Uint8Array;
  readonly hardState: HardState;
  /** Set permanently by the first disk error. */
  readonly failure: LogFailed | undefined;
  /**
   * This log was salvaged: entries that were acknowledged may be missing. The node must not vote or
   * campaign before {@link Log.markHealed}; restore the consensus core as damaged.
   */
  readonly isHealing: boolean;
  /** Files of damaged logs that a salvage kept for inspection, as of the opening. */
  readonly quarantined: readonly QuarantinedFile[];

  /**
   * Resolves when all of it is durable. `data` must not change before that. Rejects with
   * {@link LogFailed} after a disk error, and with a RangeError when the request makes no sense.
   */
  append(append: Append): Promise<void>;
  /**
   * Entries [from, to] as far as they exist; `data` are views, to be copied if they are kept for
   * long. Throws LogDamaged at a segment that is damaged, and a RangeError below `firstIndex`.
   */
  read(from: number, to: number): AsyncGenerator<LogEntry, void, undefined>;
  /** The term of an entry, or of the one before the checked part; undefined for all others. */
  termAt(index: number): number | undefined;
  /** The runs of terms in the checked part. */
  termRuns(): readonly TermRun[];
  /** The chain at an entry, or at the one before the first. Throws LogDamaged. */
  chainAt(index: number): Promise<Uint8Array | undefined>;
  segments(): readonly SegmentInfo[];
  /** The size of all segments on disk. */
  readonly bytes: number;
  /** Drops the closed segments that hold nothing from `beforeIndex` on, and returns how many. */
  prune(beforeIndex: number): Promise<number>;
  /** Compresses the closed segments one after the other. Designed to run in the background: awaits `pause` between its slices. */
  compressClosed(pause?: () => Promise<void>): Promise<CompressionReport>;
  /**
   * Ends the healing, durably: the log holds again all that it ever acknowledged. Does nothing to a
   * log that is not healing.
   */
  markHealed(): Promise<void>;
  /**
   * From here on the log is known to lack entries that it acknowledged, durably: {@link Log.isHealing}
   * holds until {@link Log.markHealed}. Does nothing to a log that is healing.
   */
  markHealing(): Promise<void>;
  /**
   * From here on the log belongs to another cluster, which begins with the history of this one: the
   * recovery after a permanent loss of the majority. Durable when it resolves; a healing log is
   * used as it is. Entries before it keep their positions and their chain.
   */
  beginEpoch(clusterId: string): Promise<void>;
  /** Waits for what was appended and closes the files. */
  close(): Promise<void>;
}
