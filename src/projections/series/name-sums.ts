/**
 * The sum over all series of a number that follows from the checks of a name.
 *
 * Promise: it reads only new pages, and after a change of a few checks the names that these match. It keeps the checks of
 * its last sum, and no table.
 */

import type { GlobList } from '../match/glob-list.ts';
import type { Glob } from '../match/glob.ts';
import { listChanges } from '../store/list-changes.ts';
import { pagesIn, sumOfPages, type Pages, type PageSums } from '../store/pages.ts';
import type { Steps } from '../store/steps.ts';
import { forCandidates, SEARCHED_MAX } from './matching-series.ts';

interface CheckList<Check> {
  readonly all: readonly Check[];
  readonly index: GlobList;
}

/** It is 0 for a name without a check. */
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

  *of(series: Pages<string>, checks: CheckList<Check>, numberOf: NumberOf): Steps<number> {
    const last = this.#last?.checks.index.lineage === checks.index.lineage ? this.#last : null;
    const sums =
      last?.checks === checks ? last.sums : yield* this.#carried(last, series, checks, numberOf);
    this.#last = { checks, numberOf, sums };
    return yield* sumOfPages(series, sums, numberOf);
  }

  /** The sums of the pages that need not be read whole. Without `last`, the checks before were none. */
  *#carried(
    last: Summed<Check> | null,
    series: Pages<string>,
    checks: CheckList<Check>,
    numberOf: NumberOf,
  ): Steps<PageSums> {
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
