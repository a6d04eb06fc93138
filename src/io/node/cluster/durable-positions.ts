/**
 * The last position that each other member is known to have had durably in its log.
 *
 * A member whose data folder is restored from an older copy cannot detect this, because all its
 * files agree; members to which it acknowledged entries or gave votes can. Promise: a position is
 * recorded only when the member has it on disk, so a member whose disk ends before it has lost
 * data; positions of earlier incarnations are kept apart from those of the present one. They are
 * only in memory, and their number is bounded.
 */

import { TERM_LIMIT } from '../../../raft/guard.ts';
import type { Message } from '../../../raft/types.ts';

/**
 * A term that a node has durably been in, and an index up to which its log was durably that of the leader
 * of this term. Such a log only grows during the term, so the lower of two positions of one node is
 * the earlier one.
 */
export interface DurablePosition {
  readonly term: number;
  readonly index: number;
}

/** The lowest position. */
export const NOTHING_HELD: DurablePosition = { term: 0, index: 0 };

/** The most nodes that are remembered; no cluster has as many members. */
const NODES_MAX = 128;

interface Known {
  incarnation: number;
  /** The last position in the starts before `incarnation`. */
  before: DurablePosition;
  /** The last position in the start `incarnation`. */
  present: DurablePosition;
}

export class PeerDurablePositions {
  /** The node with the oldest record is removed first. */
  readonly #known = new Map<string, Known>();

  /** Records that `node`, in this incarnation, has `position` durably. */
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

  /** The last position that `node` is known to have had in any incarnation before `incarnation`. */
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
 * The position on its sender's disk that a message proves, or null. A node names its own term only
 * once that is durable; pre-votes and the replies that grant them name a term that does not exist
 * yet.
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
