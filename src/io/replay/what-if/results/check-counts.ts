/** How often the checks of one name fired in a range of one fold, and how often their breaches ended before that. */

import type { State } from '../../../../projections/state.ts';
import type { Transition } from '../../../../projections/transitions.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';
import { Breaches } from './breaches.ts';

export class CheckCounts {
  firings = 0;
  /** Breaches that ended before they had lasted for `for`. */
  notFired = 0;
  /** The longest of them, in milliseconds. */
  longestMs = 0;
  /** Breaches that had lasted, and ended while their alerts were deferred. */
  endedDeferred = 0;
  readonly #check: string;
  readonly #from: number;
  readonly #breaches = new Breaches();

  /** Counts what happens at or after `from`, in epoch milliseconds. */
  constructor(check: string, from: number) {
    this.#check = check;
    this.#from = from;
  }

  begin(state: State): void {
    this.#breaches.begin(state);
  }

  /** Needs the facts before the range too: a breach that ends in it may have begun there. */
  take(at: number, facts: readonly Transition[]): void {
    for (const fact of facts) {
      const waited = this.#breaches.take(at, fact);
      if (at < this.#from) continue;
      if (fact.kind === 'firing' && fact.check === this.#check) this.firings++;
      if (waited === undefined || pendingChangeOf(fact)?.check !== this.#check) continue;
      if (waited.deferredAt === null) {
        this.notFired++;
        this.longestMs = Math.max(this.longestMs, at - waited.since - waited.pausedMs);
      } else {
        this.endedDeferred++;
      }
    }
  }
}
