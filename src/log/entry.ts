/**
 * Declares the log's basic types and size limits: an entry, and the state that a node must never lose.
 *
 * The types are plain data with the same structure as the Raft core's types of the same names, so neither folder needs
 * to import the other. Byte layouts are defined elsewhere.
 */

/** One slot of the log. `data` is opaque here. */
export interface LogEntry {
  readonly term: number;
  /** Indexes start at 1 and have no gaps. */
  readonly index: number;
  /** A number from 0 to 255, whose meaning is up to the caller. */
  readonly type: number;
  readonly data: Uint8Array;
}

/**
 * Raft's persistent state besides the entries (Ongaro, figure 2), and the commit index as a hint.
 */
export interface HardState {
  readonly term: number;
  /** The candidate that this node voted for in `term`, or null if it has not voted. */
  readonly vote: string | null;
  readonly commit: number;
}

/**
 * The cluster and node that a log belongs to. It is written into every segment, and checked whenever the log is opened.
 */
export interface LogIdentity {
  readonly clusterId: string;
  readonly nodeId: string;
}

/** A position in the log, and the hash of everything up to it. */
export interface LogPoint {
  readonly index: number;
  readonly term: number;
  /** The 32-byte chain hash. Two nodes with the same hash at an index hold the same entries up to that index. */
  readonly chain: Uint8Array;
}

/** The entries from `from` up to the next run, or to the end of the log, have this `term`. */
export interface TermRun {
  readonly from: number;
  readonly term: number;
}

/** The state of a node that has never voted nor seen a term. */
export const FRESH_HARD_STATE: HardState = { term: 0, vote: null, commit: 0 };

/** The point before the first entry of a new log. */
export const GENESIS: LogPoint = { index: 0, term: 0, chain: new Uint8Array(32) };

/** The longest id. Ids have fixed-size fields in the segment header, and a UUID takes 36 bytes. */
export const ID_BYTES_MAX = 47;

/** The size limit of one entry. It is twice the largest batch, so that users always hit the codec's limit first. */
export const ENTRY_BYTES_MAX = 16 * 1024 * 1024;

/** The size limit of one append. An append is written in one piece, so it is held in memory twice. */
export const APPEND_BYTES_MAX = 32 * 1024 * 1024;
