/**
 * Batches outcomes before they are proposed, so that many share one entry.
 *
 * Each outcome is reported once, in order, at most {@link WAIT_MS} after it arrived. It is reported immediately if no
 * other attempt is in progress, so that a single notification does not wait.
 */

import type { Clock } from '#base/ports/system.ts';
import type { Outcome } from '#commands/notifications/delivery.ts';

/**
 * How long an outcome may wait for other outcomes. If the process is killed in this time, the outcome is recorded as
 * `unknown`. The write to the log that follows takes about as long anyway.
 */
const WAIT_MS = 20;
/** A batch of this size is reported without waiting, so that new attempts can start while the others still run. */
const COUNT_MAX = 128;

export interface OutcomeBatchModules {
  readonly clock: Clock;
  readonly report: (outcomes: readonly Outcome[]) => void;
}

export class OutcomeBatch {
  readonly #modules: OutcomeBatchModules;
  #waiting: Outcome[] = [];
  #cancelTimer: () => void = () => undefined;

  constructor(modules: OutcomeBatchModules) {
    this.#modules = modules;
  }

  /** The outcomes that have not been reported yet. */
  get waiting(): readonly Outcome[] {
    return this.#waiting;
  }

  /** Adds an outcome. `isLast` is true if no other attempt is in progress. */
  add(outcome: Outcome, isLast: boolean): void {
    this.#waiting.push(outcome);
    if (isLast || this.#waiting.length >= COUNT_MAX) this.#report();
    else if (this.#waiting.length === 1) {
      this.#cancelTimer = this.#modules.clock.after(WAIT_MS, () => this.#report());
    }
  }

  #report(): void {
    this.#cancelTimer();
    const outcomes = this.#waiting;
    this.#waiting = [];
    if (outcomes.length > 0) this.#modules.report(outcomes);
  }
}
