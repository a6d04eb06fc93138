/** Declares what a projection knows about its series in addition to the state. */

import type { Checks, Watchers } from './match/checks.ts';
import type { IdSet } from './store/id-set.ts';
import type { NameIndex } from './store/name-index.ts';
import type { Track } from './tables/conditions.ts';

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
  /** The rows of `tracks` that a reading may change in place, by series id: see `Projection.changeWindowsInPlace`. */
  ownTracks?: (readonly Track[] | undefined)[];
}
