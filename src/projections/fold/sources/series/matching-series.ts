/**
 * Finds the series that match given patterns, without an index of names. Bloom filters rule out most pages and names,
 * and a substring test rules out nearly all others.
 *
 * The caches in this file never affect a result, and do not keep pages from being garbage-collected.
 */

import { GlobIndex } from '#state/match/glob-index.ts';
import { globMatches, literalOfTokens, type Glob } from '#state/match/glob.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { idAt, pagesIn, type StorePage, type PagedTable } from '#state/store/paged-table.ts';
import { rowsVisited, visitNodes, visitRow } from '#state/store/visited.ts';
import type { Transaction } from '#state/transaction.ts';
import { mayHave, neededBitsOf, summarize, summaryOf, type NeededBits } from './name-summaries.ts';

/**
 * The most patterns that are searched one by one. With more, it is faster to look up every name in an index of the
 * patterns.
 */
export const SEARCHED_MAX = 16;
/**
 * The most Bloom filters of pages that one search builds. That takes a few milliseconds, so the first search is not
 * much slower than later ones.
 */
const SUMMARIES_PER_SEARCH = 16;
const ROWS_PER_YIELD = 1_024;

type Take = (name: string, id: number, page: StorePage<string>) => void;

/**
 * Returns the ids of the series that match any of `globs`, in ascending order. Series that this entry has added or
 * removed are taken into account.
 */
export function* seriesMatching(
  tx: Transaction,
  globs: readonly Glob[],
): Interruptible<readonly number[]> {
  const ids = new Set<number>();
  const patterns: Glob[] = [];
  for (const glob of distinct(globs)) {
    // A pattern without wildcards names exactly one series, unless it has tags: then it also matches series with
    // additional tags.
    const isOne = glob.literal !== null && glob.tags.length === 0;
    const id = isOne ? tx.series.ids.get(glob.literal) : undefined;
    if (id !== undefined) ids.add(id);
    if (!isOne) patterns.push(glob);
  }
  if (patterns.length === 0) return [...Int32Array.from(ids).sort()];
  const index = new GlobIndex();
  for (const [position, glob] of patterns.entries()) yield index.add(glob, position);
  const written = new Set<number>();
  for (const [id, name] of tx.writtenRows('series')) {
    yield;
    written.add(id);
    if (name !== null && index.matching(name).length > 0) ids.add(id);
  }
  const isExact = patterns.length <= SEARCHED_MAX;
  const stored: number[] = [];
  yield* forCandidates(tx.base.series, patterns, (name, id) => {
    if (written.has(id) || ids.has(id)) return;
    if (isExact || index.matching(name).length > 0) stored.push(id);
  });
  return ids.size === 0 ? stored : [...Int32Array.from(stored.concat([...ids])).sort()];
}

/**
 * Calls `take` once for each series that matches any of `globs`, in the order of ids. With more than
 * {@link SEARCHED_MAX} globs, it calls `take` for every series, and the caller must filter.
 */
export function* forCandidates(
  series: PagedTable<string>,
  globs: readonly Glob[],
  take: Take,
): Interruptible<void> {
  if (globs.length === 0) return;
  const searches = globs.length > SEARCHED_MAX ? null : distinct(globs).map(searchOf);
  let summariesLeft = SUMMARIES_PER_SEARCH;
  let yieldAt = rowsVisited() + ROWS_PER_YIELD;
  for (const [position, page] of pagesIn(series)) {
    let rows: ArrayLike<number> | null = searches === null ? null : NO_ROWS;
    const summary =
      summaryOf(page) ?? (searches !== null && summariesLeft-- > 0 ? summarize(page) : null);
    for (const search of searches ?? []) {
      if (summary !== null && !mayHave(summary, search.bits)) continue;
      rows = mergeRowIndexes(
        rows ?? NO_ROWS,
        search.found.get(page) ?? (yield* searchPage(page, search)),
      );
    }
    for (let i = 0; i < (rows ?? page.rows).length; i++) {
      const row = rows?.[i] ?? i;
      visitRow();
      take(page.rows[row] as string, idAt(position, page, row), page);
      if (rowsVisited() < yieldAt) continue;
      yield;
      yieldAt = rowsVisited() + ROWS_PER_YIELD;
    }
  }
}

function distinct(globs: readonly Glob[]): readonly Glob[] {
  return [...new Map(globs.map((each) => [each.key, each])).values()];
}

function mergeRowIndexes(a: ArrayLike<number>, b: ArrayLike<number>): ArrayLike<number> {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  return Uint16Array.from(new Set([...Array.from(a), ...Array.from(b)])).sort();
}

interface Search {
  readonly glob: Glob;
  readonly bits: NeededBits;
  readonly texts: readonly string[];
  /** The estimated cost of matching one name, in the unit of `visitNodes`. */
  readonly cost: number;
  /** Caches the indexes of the matching rows of each page. This takes at most 2 MB for a million series. */
  readonly found: WeakMap<StorePage<string>, Uint16Array>;
}

const NO_ROWS = new Uint16Array(0);
/**
 * The most recent searches, by pattern. They are cached because admission, the fold, the HTTP response and the memory
 * budget all search for the patterns of the same change.
 */
const lastSearches = new Map<string, Search>();

function searchOf(glob: Glob): Search {
  const parts = [...glob.parts, ...glob.tags.map(({ value }) => value)];
  const search = lastSearches.get(glob.key) ?? {
    glob,
    bits: neededBitsOf(glob),
    texts: literalTextsOf(glob),
    cost: parts.reduce((sum, { alternatives }) => sum + alternatives.length, 0),
    found: new WeakMap(),
  };
  lastSearches.delete(glob.key);
  lastSearches.set(glob.key, search);
  const [oldest = ''] = lastSearches.keys();
  if (lastSearches.size > SEARCHED_MAX) lastSearches.delete(oldest);
  return search;
}

function* searchPage(page: StorePage<string>, search: Search): Interruptible<Uint16Array> {
  const found: number[] = [];
  for (let next = 0; next < page.rows.length; yield) {
    next = searchFrom(next, page, search, found);
  }
  const rows = found.length === 0 ? NO_ROWS : Uint16Array.from(found);
  search.found.set(page, rows);
  return rows;
}

/**
 * Searches a page from row `first` until it is time to yield, and returns the next row to search. It is a separate
 * function because V8 optimizes the loop less well inside a generator.
 */
function searchFrom(
  first: number,
  page: StorePage<string>,
  { bits: { ofName }, cost, glob, texts }: Search,
  found: number[],
): number {
  const yieldAt = rowsVisited() + ROWS_PER_YIELD;
  const names = page.rows;
  const ofNames = summaryOf(page)?.ofNames;
  let row = first;
  for (let isOver = false; row < names.length && !isOver; row++) {
    if (ofNames !== undefined && ((ofNames[row] as number) & ofName) !== ofName) continue;
    const name = names[row] as string;
    if (!hasAll(name, texts)) continue;
    if (globMatches(glob, name)) found.push(row);
    visitNodes(cost);
    isOver = rowsVisited() >= yieldAt;
  }
  visitNodes(row - first);
  return row;
}

function hasAll(name: string, texts: readonly string[]): boolean {
  for (const text of texts) if (!name.includes(text)) return false;
  return true;
}

/** Returns substrings that every name which matches the glob must contain, the longest first. */
function literalTextsOf({ parts, tags }: Glob): readonly string[] {
  const texts = [''];
  const add = (text: string | null): void => {
    if (text === null) texts.push('');
    else texts[texts.length - 1] += text;
  };
  const addPart = ({ alternatives }: Glob['parts'][number]): void => {
    const [tokens = []] = alternatives;
    if (alternatives.length !== 1) return add(null);
    for (const token of tokens) add(literalOfTokens([token]));
  };
  for (const [i, part] of parts.entries()) {
    if (i > 0) add('.');
    addPart(part);
  }
  for (const { name, value } of tags) {
    add(null);
    add(`;${name}=`);
    addPart(value);
  }
  return texts.filter((text) => text.length > 1).sort((a, b) => b.length - a.length);
}
