/**
 * Detects, after a start, whether the disk of this node was restored from an older copy: it asks
 * every other member for the last position that it knows from an earlier incarnation of this node.
 *
 * Promise: until every other voter has answered, or one election timeout has passed, this node
 * takes no part in an election, and accepts messages only from members that have answered; a member
 * whose build cannot answer counts as answered. Later answers also count. A rollback that no member
 * remembers stays undetected: see ADR 20.
 */

import { TERM_LIMIT } from '../../../raft/guard.ts';
import type { Message } from '../../../raft/types.ts';
import {
  PeerDurablePositions,
  isBefore,
  laterOf,
  NOTHING_HELD,
  positionShownBy,
  type DurablePosition,
} from './durable-positions.ts';
import type { Frame } from '../consensus/wire.ts';

/** The level of frames from which a build reads those of this check. */
const LEVEL = 2;

/** One election timeout: before it this node would not become a candidate anyway. */
const WAIT_TICKS = 10;
/** How often a member that has not answered is asked again. */
const ASK_EVERY_TICKS = 5;
/** How often this node reports its durable position, if it has changed. */
const SAY_EVERY_TICKS = 10;
/** More than the members of any cluster. */
const ASKED_MAX = 128;

export interface RollbackCheckOptions {
  readonly incarnation: number;
  /** What the disk held at the start. */
  readonly start: DurablePosition;
  /**
   * Whether the log is already known to lack acknowledged entries, so that the answers add nothing.
   */
  readonly isDamaged: boolean;
}

export interface RollbackCheckModules {
  /** The other voters of the configuration in force. */
  readonly otherVoters: () => readonly string[];
  readonly others: () => readonly string[];
  /** The level of frames that a node reads; null for one that is not connected. */
  readonly framesLevel: (node: string) => number | null;
  /** The durable position in the log of this term, if this node leads in it; otherwise null. */
  readonly heldAsLeader: () => DurablePosition | null;
  readonly send: (to: string, frame: Frame) => void;
  /** Called once when `by` knows that this node had `position`, which is not on its disk. */
  readonly onRolledBack: (position: DurablePosition, by: string) => void;
  /** Called once when this node may become a candidate. */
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
  /** The position on its disk that this node's messages have proved. */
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
    // Later requests go only to members that were not connected until now.
    if (this.#isOver && this.#ticks % ASK_EVERY_TICKS !== 0) return;
    const { otherVoters, others } = this.#modules;
    for (const node of others()) this.#ask(node);
    if (!this.#isOver) {
      this.#isOver =
        this.#ticks >= WAIT_TICKS || otherVoters().every((node) => this.#hasAnswered(node));
      if (this.#isOver) this.#modules.onOver();
    }
    if (this.#ticks % SAY_EVERY_TICKS === 0) this.#say();
  }

  /**
   * Whether a message of `from` may be handled. Otherwise it is dropped, and its sender gets a
   * request.
   */
  admits(from: string, { type }: Message): boolean {
    if (this.#hasAnswered(from)) return this.#isOver || !isOfElection(type);
    this.#ask(from);
    return this.#isOver;
  }

  /** Called for a handled message: records the position that it proves of its sender. */
  heard(from: string, incarnation: number, message: Message): void {
    const position = positionShownBy(message);
    if (position !== null) this.#positions.note(from, incarnation, position);
  }

  /** Called for sent messages: the positions that they name are durable. */
  sent(messages: readonly Message[]): void {
    for (const message of messages) {
      const position = message.type === 'appendReply' ? positionShownBy(message) : null;
      if (position !== null) this.#shown = laterOf(this.#shown, position);
    }
  }

  /** Returns false for frames that do not belong to this check. */
  onFrame(from: string, incarnation: number, frame: Frame): boolean {
    switch (frame.kind) {
      case 'held':
        this.#positions.note(from, incarnation, frame);
        return true;
      case 'recall': {
        // The node that asked has been replaced by an earlier build.
        if (!this.#reads(from)) return true;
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
    // Unrequested answers are ignored; an answer to an earlier incarnation proves nothing about
    // this one.
    if (incarnation !== this.#options.incarnation || !this.#askedAt.delete(from)) return;
    this.#noteAnswer(from);
    const position = { term, index };
    if (isBefore(this.#options.start, position)) this.#rolledBack(position, from);
  }

  /** The member `by` has seen a later start of this node than the present one, or another process of the same start. */
  outdated(by: string): void {
    this.#rolledBack(this.#options.start, by);
  }

  #rolledBack(position: DurablePosition, by: string): void {
    if (this.#isRolledBack || this.#options.isDamaged) return;
    this.#isRolledBack = true;
    this.#modules.onRolledBack(position, by);
  }

  #reads(node: string): boolean {
    return (this.#modules.framesLevel(node) ?? 0) >= LEVEL;
  }

  #noteAnswer(from: string): void {
    this.#answered.add(from);
    const [oldest] = this.#answered;
    // If it is still a member, it gets another request.
    if (this.#answered.size > ASKED_MAX && oldest !== undefined) this.#answered.delete(oldest);
  }

  #hasAnswered(node: string): boolean {
    if (this.#answered.has(node)) return true;
    const level = this.#modules.framesLevel(node);
    return level !== null && level < LEVEL;
  }

  #ask(node: string): void {
    if (this.#hasAnswered(node) || this.#modules.framesLevel(node) === null) return;
    const askedAt = this.#askedAt.get(node);
    if (askedAt === undefined && this.#askedAt.size >= ASKED_MAX) return;
    if (askedAt !== undefined && this.#ticks - askedAt < ASK_EVERY_TICKS) return;
    this.#askedAt.set(node, this.#ticks);
    this.#modules.send(node, { kind: 'recall' });
  }

  /**
   * A leader sends no acknowledgements, and a follower only to its leader, so the other members
   * need these reports to know their positions.
   */
  #say(): void {
    const held = laterOf(this.#shown, this.#modules.heldAsLeader() ?? NOTHING_HELD);
    // A term that no frame can name is not reported: see the limit of terms in raft/guard.ts.
    if (held.term >= TERM_LIMIT || !isBefore(this.#said, held)) return;
    this.#said = held;
    for (const node of this.#modules.others()) {
      if (this.#reads(node)) this.#modules.send(node, { kind: 'held', ...held });
    }
  }
}

function isOfElection(type: Message['type']): boolean {
  return type === 'preVote' || type === 'vote' || type === 'timeoutNow';
}
