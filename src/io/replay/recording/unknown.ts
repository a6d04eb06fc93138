/**
 * Describes the unknown parts of a replay: parts of the log for which the state cannot be computed.
 *
 * In case of doubt a part is made longer, so that everything outside of it is certainly known.
 */

import type { Point, Range } from './point.ts';

/** Why the state is not known. */
export type UnknownCause =
  /** The log begins later, because retention removed older entries or because the node joined later. */
  | 'before the log'
  /** The journal begins later, and so does the log. */
  | 'before the journal'
  /** The journal has kept only a part of a storm, and the log has not supplied the rest. */
  | 'journal thinned'
  /** Only the log has these entries, and folding them would have kept a view waiting. */
  | 'not in the journal yet'
  /** The cluster was restored or recovered, which has lost whatever it did after the entry from which it continues. */
  | 'restored'
  /** The member has no leader, or has not caught up with it, so the cluster may have gone on without this member. */
  | 'member behind'
  /** Entries in the middle or at the end of the log are missing or cannot be read. */
  | 'entries missing'
  /** An intact entry is of a kind that this build does not know. */
  | 'entry unreadable'
  /** The range begins after the end of the log. */
  | 'after the log';

/** A run of entries whose effects are unknown, inclusive at both ends. */
export interface Unknown {
  readonly cause: UnknownCause;
  readonly from: number;
  /** The part may begin at any time from this time on. It is 0 if no lower bound is known. */
  readonly fromAt: number;
  /** The index of the snapshot that ends the part; null if no snapshot ends it. */
  readonly to: number | null;
  /** The time of that snapshot; 0 if there is none. */
  readonly toAt: number;
  /**
   * The entries that are missing. Both bounds are 0 if none is missing. `missingTo` is null if the last missing index
   * is unknown.
   */
  readonly missingFrom: number;
  readonly missingTo: number | null;
}

/** Returns the unknown part for missing entries. `to` is Infinity if their end is not known. */
export function unknownOf(
  { from, fromAt, to, toAt }: Readonly<Record<'from' | 'fromAt' | 'to' | 'toAt', number>>,
  cause: UnknownCause,
): Unknown {
  const end = to === Infinity ? { to: null, toAt: 0 } : { to, toAt };
  return { cause, from, fromAt, ...end, missingFrom: from, missingTo: end.to };
}

/** Returns whether a range overlaps an unknown part. */
export function touches({ from, to }: Range, unknown: Unknown): boolean {
  return !beginsAfter(from, unknown) && !endsBefore(to, unknown);
}

/**
 * Returns whether the range begins after the unknown part. An equal time counts as overlap, because entries can share a
 * millisecond.
 */
function beginsAfter(from: Point | null, unknown: Unknown): boolean {
  if (from === null || unknown.to === null) return false;
  return from.kind === 'index' ? from.index > unknown.to : from.at > unknown.toAt;
}

function endsBefore(to: Point | null, unknown: Unknown): boolean {
  if (to === null) return false;
  if (to.kind === 'time') return to.at < unknown.fromAt;
  // A node replaces the open end of a range with the index of its last entry.
  return to.index < unknown.from - Number(unknown.cause === 'member behind');
}
