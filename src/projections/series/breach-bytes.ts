/**
 * What breaches take of the heap: those that there are, and all that the known series can have at once. The rows of
 * expression checks count as breaches.
 *
 * Promise: it writes nothing, and reads only pages that it has not read before. After a change of a few checks it reads
 * their series again.
 */

import { expressionChecksOf, globsOf, type Configured } from '../conditions/compiled-checks.ts';
import {
  largestTrackBytes,
  presentTrackBytes,
  worstTrackBytes,
} from '../conditions/track-bytes.ts';
import {
  breachBytes,
  checksOf,
  watchingOf,
  type Checks,
  type CompiledCheck,
  type Watchers,
} from '../match/checks.ts';
import { NameSums } from './name-sums.ts';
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
  readonly #worst = new NameSums(({ glob }: CompiledCheck) => [glob]);
  readonly #presentTracks = new NameSums(globsOf);
  readonly #worstTracks = new NameSums(globsOf);

  /**
   * `watchers` saves the search for series that the fold has seen under these checks. It is asked for each, because the
   * fold hands its list on to the next checks.
   */
  *of(state: Counted, checks: Checks, watchers: () => Readonly<Watchers>): Steps<BreachBytes> {
    const plain = yield* this.#ofPlain(state, checks, watchers);
    const expressions = expressionChecksOf(state);
    if (expressions.byId.size === 0) return plain;
    const present = yield* this.#presentTracks.of(
      state.series,
      expressions,
      presentTrackBytes.bind(null, expressions),
    );
    const worst = yield* this.#worstTracks.of(
      state.series,
      expressions,
      worstTrackBytes.bind(null, expressions),
    );
    return {
      present: plain.present + present,
      worst: plain.worst + worst,
      largest: largestBytesOf(state),
    };
  }

  *#ofPlain(
    state: Counted,
    checks: Checks,
    watchers: () => Readonly<Watchers>,
  ): Steps<BreachBytes> {
    if (checks.all.length === 0) return NO_BREACHES;
    const worst = yield* this.#worst.of(state.series, checks, (name, id) => {
      return (watchers()[id] ?? watchingOf(checks, name)).breachBytes;
    });
    const present = yield* sumOfPages(state.breaches, this.#present, (breaches) => {
      return breaches.reduce((sum, { firesAt }) => sum + breachBytes(firesAt > 0), 0);
    });
    return { present, worst, largest: checks.largestBytes };
  }
}

/** What the breaches of new series can take. It cannot pause, so names after one step count like the largest series. */
export function worstBytesOf(state: Configured, names: readonly string[]): number {
  const [checks, expressions] = [checksOf(state.config, state.facts), expressionChecksOf(state)];
  const endAt = rowsVisited() + ROWS_PER_STEP;
  let sum = 0;
  for (const name of names) {
    sum +=
      rowsVisited() < endAt
        ? watchingOf(checks, name).breachBytes + worstTrackBytes(expressions, name)
        : checks.largestBytes + largestTrackBytes(expressions);
  }
  return sum;
}

/** The most that one series can take, among the names that were looked up so far. */
export function largestBytesOf(state: Configured): number {
  return (
    checksOf(state.config, state.facts).largestBytes + largestTrackBytes(expressionChecksOf(state))
  );
}
