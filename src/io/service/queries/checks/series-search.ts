/**
 * Finds series by a pattern, by a part of the name, or by similarity to a pattern that matches nothing.
 *
 * The results of recent searches are cached for each page of names, so a repeated search reads only the pages that
 * changed.
 */

import { globMatches, type Glob } from '#state/match/glob.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { First, Interruptible } from '#state/store/interruptible.ts';
import { idAt, pagesIn, type StorePage } from '#state/store/paged-table.ts';
import { TopN } from '../top-n.ts';
import { DISTANCE_MIN, distanceTo } from './pattern-distance.ts';

export interface SeriesSelector {
  readonly glob: Glob | null;
  /** A string that the name must contain, in lower case. An empty string selects every name. */
  readonly text: string;
}

export interface FoundSeries {
  readonly id: number;
  readonly name: string;
}

/** A cache of the most recent searches. Each search has one result for each page of names. */
class SearchCache<Result> {
  readonly #byKey = new Map<string, WeakMap<StorePage<string>, Result>>();
  readonly #countMax: number;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  of(key: string): WeakMap<StorePage<string>, Result> {
    const results = this.#byKey.get(key) ?? new WeakMap<StorePage<string>, Result>();
    this.#byKey.delete(key);
    this.#byKey.set(key, results);
    const [oldest = ''] = this.#byKey.keys();
    if (this.#byKey.size > this.#countMax) this.#byKey.delete(oldest);
    return results;
  }
}

/**
 * For each page, the indexes of the matching rows, sorted by name. One search takes at most 2 MB for a million series.
 */
const matching = new SearchCache<Uint16Array>(8);

/** The number of names matched between two yields, for a pattern of the usual length. */
const NAMES_PER_YIELD = 64;
const USUAL_PATTERN_MAX = 128;

/** Returns how many names to match between two yields. A long pattern can take milliseconds for a single name. */
function namesPerYield(glob: Glob | null): number {
  return (glob?.key.length ?? 0) > USUAL_PATTERN_MAX ? 1 : NAMES_PER_YIELD;
}

export function isSelected({ glob, text }: SeriesSelector, name: string): boolean {
  return (
    (glob === null || globMatches(glob, name)) && (text === '' || name.toLowerCase().includes(text))
  );
}

/**
 * Returns the first `countMax` selected series that `wants` accepts, sorted by name. `count` is the number of all
 * selected series, whatever `wants` says.
 */
export function* firstSeries(
  { series }: State,
  selector: SeriesSelector,
  countMax: number,
  wants: (id: number) => boolean = () => true,
): Interruptible<First<FoundSeries>> {
  const known = matching.of(`${selector.glob?.key ?? ''} ${selector.text}`);
  const first = new TopN<FoundSeries>(countMax, (a, b) => compareStrings(a.name, b.name));
  let count = 0;
  for (const [position, page] of pagesIn(series)) {
    const rows = known.get(page) ?? (yield* selectedRows(page, selector));
    known.set(page, rows);
    count += rows.length;
    for (const row of rows) {
      const found = { id: idAt(position, page, row), name: page.rows[row] as string };
      if (!first.mayTake(found)) break;
      if (wants(found.id)) first.offer(found);
    }
    yield;
  }
  return { items: first.items(), count };
}

function* selectedRows(
  { rows }: StorePage<string>,
  selector: SeriesSelector,
): Interruptible<Uint16Array> {
  const selected: number[] = [];
  for (const [row, name] of rows.entries()) {
    if (isSelected(selector, name)) selected.push(row);
    if (row % namesPerYield(selector.glob) === 0) yield;
  }
  return Uint16Array.from(
    selected.sort((a, b) => compareStrings(rows[a] as string, rows[b] as string)),
  );
}

interface Near {
  readonly name: string;
  readonly distance: number;
}

const NEAREST_MAX = 3;
const similar = new SearchCache<readonly Near[]>(32);

function nearest(all: readonly Near[]): readonly Near[] {
  return all
    .toSorted((a, b) => a.distance - b.distance || compareStrings(a.name, b.name))
    .slice(0, NEAREST_MAX);
}

/**
 * Returns the series names that the author of a pattern without matches most likely meant. Returns none if no name is
 * similar.
 */
export function* nearestSeries({ series }: State, glob: Glob): Interruptible<readonly string[]> {
  const known = similar.of(glob.text);
  const distanceOf = distanceTo(glob);
  let best: readonly Near[] = [];
  for (const [, page] of pagesIn(series)) {
    let own = known.get(page);
    if (own === undefined) {
      const found: Near[] = [];
      for (const [row, name] of page.rows.entries()) {
        const distance = distanceOf(name);
        if (distance < Infinity) found.push({ name, distance });
        if (row % namesPerYield(glob) === 0) yield;
      }
      known.set(page, (own = nearest(found)));
    }
    best = nearest([...best, ...own]);
    if ((best[NEAREST_MAX - 1]?.distance ?? Infinity) <= DISTANCE_MIN) break;
    yield;
  }
  // Drop names that are much further away than the best. If one name has a typing error, a name with a different part
  // is a poor suggestion.
  return best
    .filter(({ distance }) => distance <= 2 * (best[0]?.distance ?? 0))
    .map(({ name }) => name);
}
