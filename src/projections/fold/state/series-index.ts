/** Declares what a projection knows about its series in addition to the state. */

import type { Checks, Watchers } from './match/checks.ts';
import type { OwnedWindows } from './owned-windows.ts';
import type { IdSet } from './store/id-set.ts';
import type { NameIndex } from './store/name-index.ts';
import type { Instance } from './tables/conditions.ts';

/**
 * Lookup structures for series. They are derived from the state and kept between entries, because every reading needs
 * them.
 */
export interface SeriesIndex {
  readonly ids: NameIndex;
  readonly watchers: WeakMap<Checks, Watchers>;
  /**
   * The ids of series that are known to have no row in `breaches`, `undecided` or `newestPoints`. That is true of
   * nearly all series. This is a cache, so some such series may be missing from it.
   */
  readonly withoutBreach: IdSet;
  /** A bitmap of the series whose stored read time is known to equal `readTime` already: see `series/read-times.ts`. */
  readonly recorded: { readTime: number; bits: Int32Array };
  readonly owned: OwnedWindows;
  /** Present only in the copy of a member that is alone. No log can set it, so it changes no stored fold. */
  readonly alone: LoneGuard | undefined;
  /** Present only in a what-if that leaves out readings. `missing` checks ignore the silence of the series that it selects. */
  isPartialSeries?: ((name: string) => boolean) | undefined;
}

/** Keeps the copy of a member that is alone from firing or resolving an alert because of readings that have not reached that member. */
export interface LoneGuard {
  hasHeard(series: number): boolean;
  mayFire(breach: Breached): boolean;
  mayResolve(breach: Breached): boolean;
}

/** A level of an expression check that is in breach, or whose alert fires. */
export interface Breached {
  readonly checkId: number;
  readonly instance: Instance;
  /** Returns the name of the instance's series, or the values of its captures. */
  readonly values: () => readonly string[];
  readonly level: number;
  readonly value: number;
}
