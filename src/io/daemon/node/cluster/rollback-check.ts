/**
 * Detects at startup whether this node's disk was restored from an older copy. It asks every other member for the
 * latest position that the member remembers from an earlier incarnation of this node.
 *
 * Until every other voter has answered, or one election timeout has passed, this node takes no part in elections and
 * accepts messages only from members that have answered. Late answers are still checked.
 * A rollback that no member remembers is not detected (ADR 7).
 */

import { TERM_LIMIT } from '#raft/guard.ts';
import type { Message } from '#raft/types.ts';
import type { Frame } from '../consensus/wire.ts';
import {
  PeerDurablePositions,
  isBefore,
  laterOf,
  NOTHING_HELD,
  positionShownBy,
  type DurablePosition,
} from './durable-positions.ts';

/** How long to wait for answers: one election timeout. This node would not become a candidate sooner anyway. */
const WAIT_TICKS = 10;
/** How often a member that has not answered is asked again. */
const ASK_EVERY_TICKS = 5;
/** How often this node reports its durable position, if it has changed. */
const SAY_EVERY_TICKS = 10;
/** The most nodes that are tracked. No cluster has this many members. */
const ASKED_MAX = 128;

export interface RollbackCheckOptions {
  readonly incarnation: number;
  /** The position on this node's disk at startup. */
  readonly start: DurablePosition;
  /** Whether the log is already known to lack acknowledged entries. The answers then add nothing. */
  readonly isDamaged: boolean;
}

export interface RollbackCheckModules {
  /** Returns the other voters of the current Raft configuration. */
  readonly otherVoters: () => readonly string[];
  readonly others: () => readonly string[];
  /** Whether `node` has a connection to this node. */
  readonly isConnected: (node: string) => boolean;
  /** Returns this node's durable position in its current term, or null if it does not lead. */
  readonly heldAsLeader: () => DurablePosition | null;
  readonly send: (to: string, frame: Frame) => void;
  /** Called at most once, when the member `by` remembers a `position` of this node that is not on this node's disk. */
  readonly onRolledBack: (position: DurablePosition, by: string) => void;
  /** Called once, when this node may become a candidate. */
  readonly onOver: () => void;
}

export class RollbackCheck {
  readonly #options: RollbackCheckOptions;
  readonly #modules: RollbackCheckModules;
  readonly #positions = new PeerDurablePositions();
  readonly #answered = new Set<string>();
  /** The tick of the last request to each member that has not answered. */
  readonly #askedAt = new Map<string, number>();
  #ticks = 0;
  #isOver = false;
  #isRolledBack = false;
  /** The latest durable position that this node has acknowledged to a leader. */
  #shown = NOTHING_HELD;
  #said = NOTHING_HELD;

  constructor(options: RollbackCheckOptions, modules: RollbackCheckModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Whether this node may become a candidate. */
  get isOver(): boolean {
    return this.#isOver;
  }

  tick(): void {
    this.#ticks++;
    // After the initial wait, check less often. Only members that connect late still need to be asked.
    if (this.#isOver && this.#ticks % ASK_EVERY_TICKS !== 0) return;
    const { otherVoters, others } = this.#modules;
    for (const node of others()) this.#ask(node);
    if (!this.#isOver) {
      this.#isOver =
        this.#ticks >= WAIT_TICKS || otherVoters().every((node) => this.#answered.has(node));
      if (this.#isOver) this.#modules.onOver();
    }
    if (this.#ticks % SAY_EVERY_TICKS === 0) this.#say();
  }

  /**
   * Whether a message from `from` may be handled. If not, the caller drops it. A member that has not answered yet is
   * asked now.
   */
  admits(from: string, { type }: Message): boolean {
    if (this.#answered.has(from)) return this.#isOver || !isOfElection(type);
    this.#ask(from);
    return this.#isOver;
  }

  /** Records the durable position that a handled message proves for `from`. */
  heard(from: string, incarnation: number, message: Message): void {
    const position = positionShownBy(message);
    if (position !== null) this.#positions.note(from, incarnation, position);
  }

  /** Records the durable positions that this node's outgoing messages acknowledge. */
  sent(messages: readonly Message[]): void {
    for (const message of messages) {
      const position = message.type === 'appendReply' ? positionShownBy(message) : null;
      if (position !== null) this.#shown = laterOf(this.#shown, position);
    }
  }

  /** Handles a frame of this check. Returns false for any other frame. */
  onFrame(from: string, incarnation: number, frame: Frame): boolean {
    switch (frame.kind) {
      case 'held':
        this.#positions.note(from, incarnation, frame);
        return true;
      case 'recall': {
        const { term, index } = this.#positions.before(from, incarnation);
        this.#modules.send(from, { kind: 'recalled', incarnation, term, index });
        return true;
      }
      case 'recalled':
        this.#onRecalled(from, frame);
        return true;
      default:
        return false;
    }
  }

  #onRecalled(
    from: string,
    { incarnation, term, index }: Extract<Frame, { kind: 'recalled' }>,
  ): void {
    // Ignore unrequested answers, and answers to an earlier incarnation, which prove nothing about the current start.
    if (incarnation !== this.#options.incarnation || !this.#askedAt.delete(from)) return;
    this.#noteAnswer(from);
    const position = { term, index };
    if (isBefore(this.#options.start, position)) this.#rolledBack(position, from);
  }

  /**
   * Treats this node as rolled back, because the member `by` has seen a later incarnation of it, or another process
   * with the same incarnation.
   */
  outdated(by: string): void {
    this.#rolledBack(this.#options.start, by);
  }

  #rolledBack(position: DurablePosition, by: string): void {
    if (this.#isRolledBack || this.#options.isDamaged) return;
    this.#isRolledBack = true;
    this.#modules.onRolledBack(position, by);
  }

  #noteAnswer(from: string): void {
    this.#answered.add(from);
    const [oldest] = this.#answered;
    // If the dropped node is still a member, it is asked again.
    if (this.#answered.size > ASKED_MAX && oldest !== undefined) this.#answered.delete(oldest);
  }

  #ask(node: string): void {
    if (this.#answered.has(node) || !this.#modules.isConnected(node)) return;
    const askedAt = this.#askedAt.get(node);
    if (askedAt === undefined && this.#askedAt.size >= ASKED_MAX) return;
    if (askedAt !== undefined && this.#ticks - askedAt < ASK_EVERY_TICKS) return;
    this.#askedAt.set(node, this.#ticks);
    this.#modules.send(node, { kind: 'recall' });
  }

  /**
   * Reports this node's durable position to all members. They need this report because a leader sends no
   * acknowledgements, and a follower sends them only to its leader.
   */
  #say(): void {
    const held = laterOf(this.#shown, this.#modules.heldAsLeader() ?? NOTHING_HELD);
    // Do not report a term that is too large for a frame. See the limit on terms in raft/guard.ts.
    if (held.term >= TERM_LIMIT || !isBefore(this.#said, held)) return;
    this.#said = held;
    for (const node of this.#modules.others()) this.#modules.send(node, { kind: 'held', ...held });
  }
}

function isOfElection(type: Message['type']): boolean {
  return type === 'preVote' || type === 'vote' || type === 'timeoutNow';
}
