/**
 * Remembers the latest log position that each other member is known to have on disk.
 *
 * A member whose data directory was restored from an older copy cannot detect that itself, because all its files are
 * consistent. The members that got its acknowledgements or votes can.
 *
 * A position is recorded only once the member has it on disk, so a member whose log ends before that position has lost
 * data. Positions from earlier incarnations are kept separately from the current incarnation's position. They are kept
 * only in memory, for a limited number of nodes.
 */

import { TERM_LIMIT } from '#raft/guard.ts';
import type { Message } from '#raft/types.ts';

/**
 * A term that a node has stored durably, and the index up to which its durable log matched the log of that term's
 * leader. That log only grows during the term, so of two positions of one node, the lower position is the earlier.
 */
export interface DurablePosition {
  readonly term: number;
  readonly index: number;
}

/** The lowest position. */
export const NOTHING_HELD: DurablePosition = { term: 0, index: 0 };

/** The most nodes that are remembered. No cluster has this many members. */
const NODES_MAX = 128;

interface Known {
  incarnation: number;
  /** The latest position from the incarnations before `incarnation`. */
  before: DurablePosition;
  /** The latest position from `incarnation` itself. */
  present: DurablePosition;
}

export class PeerDurablePositions {
  /** The positions by node. If there are too many, the node that was added first is removed. */
  readonly #known = new Map<string, Known>();

  /** Records that `node` has `position` on disk in this `incarnation`. */
  note(node: string, incarnation: number, position: DurablePosition): void {
    const known = this.#known.get(node);
    if (known === undefined) {
      this.#known.set(node, { incarnation, before: NOTHING_HELD, present: position });
      this.#forgetOldest();
      return;
    }
    if (incarnation > known.incarnation) {
      known.before = laterOf(known.before, known.present);
      known.present = position;
      known.incarnation = incarnation;
    } else if (incarnation < known.incarnation) {
      known.before = laterOf(known.before, position);
    } else if (isBefore(known.present, position)) {
      known.present = position;
    }
  }

  /** Returns the latest position that `node` is known to have had in any incarnation before `incarnation`. */
  before(node: string, incarnation: number): DurablePosition {
    const known = this.#known.get(node);
    if (known === undefined) return NOTHING_HELD;
    return incarnation > known.incarnation ? laterOf(known.before, known.present) : known.before;
  }

  #forgetOldest(): void {
    const [oldest] = this.#known.keys();
    if (this.#known.size > NODES_MAX && oldest !== undefined) this.#known.delete(oldest);
  }
}

export function isBefore(one: DurablePosition, other: DurablePosition): boolean {
  return one.term < other.term || (one.term === other.term && one.index < other.index);
}

/**
 * Returns the position that `message` proves the sending node to have on disk, or null if it proves none. A node sends
 * its own term only once that term is durable. But a pre-vote, and a reply that grants it, name a term that does not
 * exist yet.
 */
export function positionShownBy(message: Message): DurablePosition | null {
  const { term, type } = message;
  if (type === 'preVote' || (type === 'preVoteReply' && message.granted)) return null;
  if (term >= TERM_LIMIT) return null;
  return { term, index: type === 'appendReply' && message.ok ? message.index : 0 };
}

export function laterOf(one: DurablePosition, other: DurablePosition): DurablePosition {
  return isBefore(one, other) ? other : one;
}
