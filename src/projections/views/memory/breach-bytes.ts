/**
 * Estimates the heap memory of breaches: of the current breaches, and of the worst case in which every known series is
 * in breach. The rows of expression checks are counted as breaches too.
 *
 * Nothing is written, and only pages that were not read before are read. After a change of a few checks, only the
 * series of these checks are read again.
 */

import {
  expressionChecksOf,
  globsOf,
  type Configured,
} from '#fold/sources/conditions/compiled-checks.ts';
import {
  breachBytes,
  checksOf,
  watchingOf,
  type Checks,
  type CompiledCheck,
  type Watchers,
} from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { sumOfPages, type PageSums } from '#state/store/paged-table.ts';
import { rowsVisited } from '#state/store/visited.ts';
import { NameSums } from './name-sums.ts';
import { largestTrackBytes, presentTrackBytes, worstTrackBytes } from './track-bytes.ts';

/** The memory needed if every check were in breach on every series that it watches, in bytes. */
export interface WorstBytes {
  readonly worst: number;
  /** The most bytes that a single series can need. */
  readonly largest: number;
}

export interface BreachBytes extends WorstBytes {
  readonly present: number;
}

export const NO_BREACHES: BreachBytes = { present: 0, worst: 0, largest: 0 };

/**
 * The number of rows to visit in one go, which takes a few milliseconds. Finding the checks of a name is slow if many
 * globs are similar.
 */
const ROWS_PER_YIELD = 1_024;

export type Counted = Pick<State, 'breaches' | 'config' | 'facts' | 'series'>;

export class BreachCount {
  readonly #present: PageSums = new WeakMap();
  readonly #worst = new NameSums(({ glob }: CompiledCheck) => [glob]);
  readonly #presentTracks = new NameSums(globsOf);
  readonly #worstTracks = new NameSums(globsOf);

  /**
   * Returns the current and the worst-case memory of breaches. `watchers` returns the fold's cache of each series'
   * checks, which saves matching the names again. It is called for each series, because the fold may pass that cache on
   * to a new configuration meanwhile.
   */
  *of(
    state: Counted,
    checks: Checks,
    watchers: () => Readonly<Watchers>,
  ): Interruptible<BreachBytes> {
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
  ): Interruptible<BreachBytes> {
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

/**
 * Returns the worst-case memory of the breaches of new series. This function cannot yield, so after a limited amount of
 * work it counts each remaining name like the most expensive series.
 */
export function worstBytesOf(state: Configured, names: readonly string[]): number {
  const checks = checksOf(state.config, state.facts);
  const expressions = expressionChecksOf(state);
  const endAt = rowsVisited() + ROWS_PER_YIELD;
  let sum = 0;
  for (const name of names) {
    sum +=
      rowsVisited() < endAt
        ? watchingOf(checks, name).breachBytes + worstTrackBytes(expressions, name)
        : checks.largestBytes + largestTrackBytes(expressions);
  }
  return sum;
}

/** Returns the worst-case memory of the most expensive series among the names that were looked up so far. */
export function largestBytesOf(state: Configured): number {
  return (
    checksOf(state.config, state.facts).largestBytes + largestTrackBytes(expressionChecksOf(state))
  );
}
