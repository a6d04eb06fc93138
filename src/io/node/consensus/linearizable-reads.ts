/**
 * Lets a member catch up with its leader before it judges a request by its own state.
 *
 * Promise: after a read has succeeded, the state has every entry that was committed before the read began.
 * A read appends nothing, and ends within a known time. However many reads wait, this node has one request
 * to the leader in flight.
 */

import type { View } from '../../ports/node.ts';
import type { Clock } from '../../ports/system.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';

export interface LinearizableReadsModules {
  readonly clock: Clock;
  /** The commit index that a majority confirms; null if there is no answer within `limitMs`. */
  readonly readIndex: (limitMs: number) => Promise<number | null>;
  readonly view: () => View;
  readonly onApplied: (listener: () => void) => () => void;
  readonly hasLeader: () => boolean;
  /** Why the node takes no requests at all, or null. */
  readonly refusal: () => Refusal | null;
}

/** Two round trips. A cluster works while each takes less than a second. */
const ANSWER_MS_MAX = 2_000;
/** Long enough for an election that needs a second round. */
const LEADERLESS_MS_MAX = 4_000;
/** As long as a proposal waits for its commit. */
const BEHIND_MS_MAX = 10_000;
const RETRY_MS = 50;

const NO_LEADER: Refusal = { ok: false, code: 'not-leader', message: 'the cluster has no leader' };
const BEHIND: Refusal = {
  ok: false,
  code: 'busy',
  message: 'this node has not caught up with the leader yet',
};

export class LinearizableReads {
  readonly #modules: LinearizableReadsModules;
  #lastRequest: Promise<unknown> = Promise.resolve();
  /** The request that has not been sent yet: every read that begins meanwhile shares it. */
  #nextRequest: Promise<number | null> | null = null;
  #progress: Promise<void> | null = null;

  constructor(modules: LinearizableReadsModules) {
    this.#modules = modules;
  }

  /** Null once the state is current; otherwise why it may not be. Never rejects. */
  async read(): Promise<Refusal | null> {
    const { clock, hasLeader, refusal, view } = this.#modules;
    const startedMs = clock.monotonicMs();
    let committed: number | null = null;
    while (refusal() === null) {
      if (hasLeader()) committed ??= await this.#committedIndex();
      const { index, state } = view();
      // The first leader of a new cluster appends the configuration a moment after its election.
      if (committed !== null && index >= committed && state.config !== null) return null;
      const waitedMs = clock.monotonicMs() - startedMs;
      if (waitedMs >= LEADERLESS_MS_MAX && !hasLeader()) return NO_LEADER;
      if (waitedMs >= BEHIND_MS_MAX) return BEHIND;
      await this.#nextProgress();
    }
    return refusal();
  }

  /** A request that is already in flight may miss a commit, so a read waits for the next request. */
  #committedIndex(): Promise<number | null> {
    const { readIndex, refusal } = this.#modules;
    this.#nextRequest ??= this.#lastRequest.then(() => {
      this.#nextRequest = null;
      return refusal() === null ? readIndex(ANSWER_MS_MAX) : null;
    });
    this.#lastRequest = this.#nextRequest;
    return this.#nextRequest;
  }

  /** Resolves when entries were applied, or when it is time to ask again. */
  #nextProgress(): Promise<void> {
    const { clock, onApplied } = this.#modules;
    return (this.#progress ??= new Promise((resolve) => {
      const wake = (): void => {
        for (const stop of stops) stop();
        this.#progress = null;
        resolve();
      };
      const stops = [clock.after(RETRY_MS, wake), onApplied(wake)];
    }));
  }
}
