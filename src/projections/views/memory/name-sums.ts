/**
 * Incrementally sums, over all series, a number that depends on which checks match the series' name.
 *
 * Only new pages are read. After a change of a few checks, only the names that match these checks are read again. The
 * cache refers to the checks of the last sum, but keeps no table alive.
 */

import { forCandidates, SEARCHED_MAX } from '#fold/sources/series/matching-series.ts';
import type { GlobList } from '#state/match/glob-list.ts';
import type { Glob } from '#state/match/glob.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';
import { pagesIn, sumOfPages, type PagedTable, type PageSums } from '#state/store/paged-table.ts';

interface CheckList<Check> {
  readonly all: readonly Check[];
  readonly index: GlobList;
}

/** Returns the number to sum for one series. It must be 0 for a series that no check matches. */
type NumberOf = (name: string, id: number) => number;

interface Summed<Check> {
  readonly checks: CheckList<Check>;
  readonly numberOf: NumberOf;
  readonly sums: PageSums;
}

export class NameSums<Check> {
  readonly #globsOf: (check: Check) => readonly Glob[];
  #last: Summed<Check> | null = null;

  constructor(globsOf: (check: Check) => readonly Glob[]) {
    this.#globsOf = globsOf;
  }

  *of(
    series: PagedTable<string>,
    checks: CheckList<Check>,
    numberOf: NumberOf,
  ): Interruptible<number> {
    const last = this.#last?.checks.index.lineage === checks.index.lineage ? this.#last : null;
    const sums =
      last?.checks === checks ? last.sums : yield* this.#carried(last, series, checks, numberOf);
    this.#last = { checks, numberOf, sums };
    return yield* sumOfPages(series, sums, numberOf);
  }

  /**
   * Derives the sums of pages for the new `checks` from the `last` sums, by reading only the names that the changed
   * checks match. Pages that are missing from the result must be read in full. If `last` is null, there were no checks
   * before.
   */
  *#carried(
    last: Summed<Check> | null,
    series: PagedTable<string>,
    checks: CheckList<Check>,
    numberOf: NumberOf,
  ): Interruptible<PageSums> {
    const sums: PageSums = new WeakMap();
    const { added, removed } = listChanges(last?.checks.all ?? [], checks.all);
    const globs = [...added, ...removed].flatMap(this.#globsOf);
    if (globs.length > SEARCHED_MAX) return sums;
    const more = new Map<object, number>();
    yield* forCandidates(series, globs, (name, id, page) => {
      more.set(page, (more.get(page) ?? 0) + numberOf(name, id) - (last?.numberOf(name, id) ?? 0));
    });
    for (const [, page] of pagesIn(series)) {
      const before = last === null ? 0 : last.sums.get(page);
      if (before !== undefined) sums.set(page, before + (more.get(page) ?? 0));
    }
    return sums;
  }
}
