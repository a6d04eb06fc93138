/**
 * What a follower must have applied before it answers reads.
 *
 * Promise: the index contains every entry that was acknowledged before this node found its present
 * leader. It is the answer to a ReadIndex (thesis 6.4). The commit index of a follower is not enough:
 * it ends where the log of that follower ends, and a new leader does not know its own until it has
 * committed an entry of its term.
 */

import type { Clock } from '../../ports/system.ts';
import { ELECTION_TICKS, type RaftDriver } from './raft-driver.ts';

/** An answer takes two round trips, and a cluster works while each takes less than an election timeout. */
const TIMEOUT_TICKS_MAX = 4 * ELECTION_TICKS;
/** The default limit of `ask`, for a caller that has another way. A node that has halted gives no answer. */
const ASK_MS = 250;

export class ReadIndex {
  readonly #raft: RaftDriver;
  #isFollowing = false;
  /** The request that waits for its answer. */
  #ref: number | null = null;
  #index: number | null = null;
  /** Short at first, so that a lost request is repeated soon. */
  #timeoutTicks = ELECTION_TICKS;
  readonly #asked = new Map<number, (index: number | null) => void>();

  constructor(raft: RaftDriver) {
    this.#raft = raft;
  }

  /** Null until the leader has answered. */
  get index(): number | null {
    return this.#index;
  }

  /** The leader is another one than before; `isFollowing` if it is known and is not this node. */
  leaderChanged(isFollowing: boolean): void {
    this.#isFollowing = isFollowing;
    this.#ref = null;
    this.#index = null;
    this.#timeoutTicks = ELECTION_TICKS;
    this.askIfUnknown();
  }

  /** Called at each tick, because a request may be refused or lost. */
  askIfUnknown(): void {
    if (!this.#isFollowing || this.#index !== null || this.#ref !== null) return;
    this.#ref = this.#raft.newRef();
    this.#raft.step({ type: 'readIndex', ref: this.#ref, timeoutTicks: this.#timeoutTicks });
  }

  /** An index that includes every commit before this call; null if a majority does not confirm one in time. */
  ask(clock: Pick<Clock, 'after'>, limitMs = ASK_MS): Promise<number | null> {
    return new Promise((resolve) => {
      const ref = this.#raft.newRef();
      const cancel = clock.after(limitMs, () => this.answered(ref, null));
      this.#asked.set(ref, (index) => {
        cancel();
        resolve(index);
      });
      const timeoutTicks = limitMs > ASK_MS ? TIMEOUT_TICKS_MAX : ELECTION_TICKS;
      this.#raft.step({ type: 'readIndex', ref, timeoutTicks });
    });
  }

  /** Consensus has answered a request, of this part or of another one; null if it refused. */
  answered(ref: number, index: number | null): void {
    this.#asked.get(ref)?.(index);
    this.#asked.delete(ref);
    if (ref !== this.#ref) return;
    this.#ref = null;
    this.#index = index;
    if (index === null) this.#timeoutTicks = Math.min(TIMEOUT_TICKS_MAX, 2 * this.#timeoutTicks);
  }
}
