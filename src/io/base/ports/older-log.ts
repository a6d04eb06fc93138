/** Declares how a node limits its copies of the older log, and how it exchanges parts of that log with other members. */

import type { KeptSnapshot } from './snapshots.ts';

/** Asks for the piece of an answer that begins at `offset`. Only the daemon reads `query`. */
export interface OlderLogRequest {
  readonly query: string;
  readonly offset: number;
}

export interface OlderLogPiece {
  /** The size of the whole answer; 0 if the member does not have what was asked for. */
  readonly size: number;
  readonly bytes: Uint8Array;
}

export interface OlderLogPeers {
  /** Returns the members that have caught up, in the order in which to ask them. */
  members(): readonly string[];
  /** Resolves to null if the member is down, or does not answer in time. */
  askOlderLog(member: string, request: OlderLogRequest): Promise<OlderLogPiece | null>;
}

interface Grace {
  /** How much longer the grace period lasts. */
  readonly leftMs: number;
  /** Whether the grace period saves a part of the node's own log, a snapshot, an override or an absence. */
  readonly savesOwnData: boolean;
}

/** What the retention of the node's own log and snapshots leaves for the copies. */
export interface OlderLogLimits {
  /** The bytes that the copies and the node's own log may take together. */
  readonly bytesMax: number;
  /** States before this log time need not be kept, unless `grace` is set. */
  readonly expiredAt: number;
  /** Set in the grace period after a leap of log time, in which nothing is deleted because of its age. */
  readonly grace: Grace | null;
  /** The node's own snapshots, oldest first. */
  readonly snapshots: readonly KeptSnapshot[];
  /** Whether the disk has been below its reserve lately. No copy is fetched then. */
  readonly isDiskShort: boolean;
  /** Set if the copies must give `bytes` to the reserve of the disk. The history from the log time `keptFromAt` on stays. */
  readonly toFree?: { readonly bytes: number; readonly keptFromAt: number };
}

export interface OlderLogKeeper {
  /** Answers the request of a member. Never rejects. Calls for the same member must not overlap. */
  serve(member: string, request: OlderLogRequest): Promise<OlderLogPiece>;
  /** Deletes the copies that exceed the limits, oldest first. Never rejects. */
  retain(limits: OlderLogLimits): Promise<void>;
}
