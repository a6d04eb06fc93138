/**
 * Finds the index that a follower must have applied before it answers reads.
 *
 * The index covers every entry that was acknowledged before this node learned of its current leader. It comes from a
 * ReadIndex request (thesis 6.4). The follower's own commit index is not enough: it cannot exceed the end of the
 * follower's log, and even a new leader does not know the commit index until it has committed an entry of its term.
 */

import type { Clock } from '#base/ports/system.ts';
import { ELECTION_TICKS, type RaftDriver } from './raft-driver.ts';

/**
 * The longest timeout of a request. An answer takes two round trips, and a cluster works as long as each takes less
 * than an election timeout.
 */
const TIMEOUT_TICKS_MAX = 4 * ELECTION_TICKS;
/**
 * The default timeout of `ask`. It is short, because the caller can propose a write instead. A timer is needed because
 * Raft never answers once the node has halted.
 */
const ASK_MS = 250;

export class ReadIndex {
  readonly #raft: RaftDriver;
  #isFollowing = false;
  /** The `ref` of the request that awaits its answer, or null. */
  #ref: number | null = null;
  #index: number | null = null;
  /** The timeout of the next request. It starts short, so that a lost request is repeated soon. */
  #timeoutTicks = ELECTION_TICKS;
  readonly #asked = new Map<number, (index: number | null) => void>();

  constructor(raft: RaftDriver) {
    this.#raft = raft;
  }

  /** The index that this follower must apply before it answers reads. Null until the leader has answered. */
  get index(): number | null {
    return this.#index;
  }

  /** Called when the leader changes. `isFollowing` is true if the new leader is known and is another node. */
  leaderChanged(isFollowing: boolean): void {
    this.#isFollowing = isFollowing;
    this.#ref = null;
    this.#index = null;
    this.#timeoutTicks = ELECTION_TICKS;
    this.askIfUnknown();
  }

  /** Requests the index if it is still unknown. Called on each tick, because a request may be refused or lost. */
  askIfUnknown(): void {
    if (!this.#isFollowing || this.#index !== null || this.#ref !== null) return;
    this.#ref = this.#raft.newRef();
    this.#raft.step({ type: 'readIndex', ref: this.#ref, timeoutTicks: this.#timeoutTicks });
  }

  /** Returns an index that covers every commit before this call, or null if a majority does not confirm it in time. */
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

  /**
   * Handles the core's answer to the request `ref`, and ignores requests of other parts. `index` is null if the request
   * was refused.
   */
  answered(ref: number, index: number | null): void {
    this.#asked.get(ref)?.(index);
    this.#asked.delete(ref);
    if (ref !== this.#ref) return;
    this.#ref = null;
    this.#index = index;
    if (index === null) this.#timeoutTicks = Math.min(TIMEOUT_TICKS_MAX, 2 * this.#timeoutTicks);
  }
}
