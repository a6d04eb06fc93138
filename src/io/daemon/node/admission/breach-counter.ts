/**
 * Counts the bytes that breaches take now, and would take if all checks breached on all known series. The count runs in
 * turns of the event loop, and reads only the pages that have changed.
 */

import { runInTurns, Turns } from '#base/lib/turns.ts';
import type { Clock } from '#base/ports/system.ts';
import { summarizeFullPages } from '#fold/sources/series/name-summaries.ts';
import { checksOf, type Checks, type Watchers } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  BreachCount,
  NO_BREACHES,
  type BreachBytes,
  type Counted,
} from '#views/memory/breach-bytes.ts';

export interface BreachCounterModules {
  readonly clock: Clock;
  readonly state: () => State;
  readonly watchers: (checks: Checks) => Readonly<Watchers>;
}

export class BreachCounter {
  readonly #modules: BreachCounterModules;
  readonly #count = new BreachCount();
  readonly #turns: Turns;
  /**
   * Builds the summaries of full pages of series names in the background. A change of a check searches the names, and
   * so does the count after it.
   */
  readonly #summarizing: Turns;
  /** The tables as they were in the last finished count. */
  #counted: Counted | null = null;
  #last = NO_BREACHES;

  constructor(modules: BreachCounterModules) {
    this.#modules = modules;
    this.#turns = new Turns(modules.clock);
    this.#summarizing = new Turns(modules.clock);
  }

  /** The result of the last finished count. */
  get last(): BreachBytes {
    return this.#last;
  }

  get hasCounted(): boolean {
    return this.#counted !== null;
  }

  get isCounting(): boolean {
    return this.#turns.isBusy;
  }

  get hasCurrentSeries(): boolean {
    const { config, series } = this.#modules.state();
    return this.#counted?.series === series && this.#counted.config === config;
  }

  get hasCurrentBreaches(): boolean {
    return this.#counted?.breaches === this.#modules.state().breaches;
  }

  /** Starts a count, which updates {@link last} and then calls `onCounted`. */
  start(onCounted: () => void): void {
    this.#turns.start(this.#update(this.#tables(), onCounted));
  }

  /** Counts the current state, for a caller that can wait for the result. */
  current(): Promise<BreachBytes> {
    return runInTurns(this.#modules.clock, this.#bytesOf(this.#tables()));
  }

  *#update(tables: Counted, onCounted: () => void): Interruptible<void> {
    this.#last = yield* this.#bytesOf(tables);
    const hasNewNames = this.#counted?.series !== tables.series;
    this.#counted = tables;
    if (hasNewNames) this.#summarizing.start(summarizeFullPages(tables.series));
    onCounted();
  }

  /**
   * Returns only the tables that the count needs. A reference to the whole state would keep its old alerts in memory.
   */
  #tables(): Counted {
    const { breaches, config, facts, series } = this.#modules.state();
    return { breaches, config, facts, series };
  }

  #bytesOf(tables: Counted): Interruptible<BreachBytes> {
    const checks = checksOf(tables.config, tables.facts);
    return this.#count.of(tables, checks, this.#modules.watchers.bind(null, checks));
  }
}
