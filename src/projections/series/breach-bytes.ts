/**
 * What breaches take of the heap: those that there are, and all that the known series can have at once.
 *
 * Promise: it writes nothing, and reads only pages that it has not read before under the same checks.
 */

import { breachBytes, watchingOf, type Checks, type Watchers } from '../match/checks.ts';
import { sumOfPages, type PageSums } from '../store/pages.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { rowsVisited } from '../store/visited.ts';

/** With a breach of each check on each series that it watches. */
export interface WorstBytes {
  readonly worst: number;
  /** The most for one series. */
  readonly largest: number;
}

export interface BreachBytes extends WorstBytes {
  readonly present: number;
}

export const NO_BREACHES: BreachBytes = { present: 0, worst: 0, largest: 0 };

/** Some milliseconds of the search for checks, which takes long where many globs are alike. */
const ROWS_PER_STEP = 1_024;

export type Counted = Pick<State, 'breaches' | 'config' | 'facts' | 'series'>;

export class BreachCount {
  readonly #present: PageSums = new WeakMap();
  readonly #worst = new WeakMap<Checks, PageSums>();

  /** `watchers` saves the search for series that the fold has seen under these checks. */
  *of(state: Counted, checks: Checks, watchers: Readonly<Watchers>): Steps<BreachBytes> {
    if (checks.all.length === 0) return NO_BREACHES;
    const sums = this.#worst.get(checks) ?? new WeakMap();
    this.#worst.set(checks, sums);
    const worst = yield* sumOfPages(state.series, sums, (name, id) => {
      return (watchers[id] ?? watchingOf(checks, name)).breachBytes;
    });
    const present = yield* sumOfPages(state.breaches, this.#present, (breaches) => {
      return breaches.reduce((sum, { firesAt }) => sum + breachBytes(firesAt > 0), 0);
    });
    return { present, worst, largest: checks.largestBytes };
  }
}

/** What the breaches of new series can take. It cannot pause, so names after one step count like the largest series. */
export function worstBytesOf(checks: Checks, names: readonly string[]): number {
  const endAt = rowsVisited() + ROWS_PER_STEP;
  let sum = 0;
  for (const name of names) {
    sum += rowsVisited() < endAt ? watchingOf(checks, name).breachBytes : checks.largestBytes;
  }
  return sum;
}
