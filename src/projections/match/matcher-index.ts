/**
 * An index over lists of matchers, such as those of silences: finds the lists that match the labels
 * of an alert without testing each.
 *
 * Promise: finds exactly the lists all of whose matchers match, in the given order. Most lists
 * are excluded by what they need of a label (`candidate-index.ts`). Lists with expressions that are
 * found together with many others are tested in sets (`matcher-set.ts`).
 *
 * Each list may take some 50 ms for one alert with long labels, and there may be many of both. Code that checks
 * many alerts therefore calls {@link MatcherIndex.lookInto} before each, which pauses.
 */

import type { Labels } from '../../commands/labels.ts';
import type { Matcher } from '../../commands/matchers.ts';
import { CandidateIndex } from './candidate-index.ts';
import { NeedCounts, needsOf, type Demand, type Needs } from './demands.ts';
import { combinedExpressions, writtenOutSize, type CombinedExpressions } from './expressions.ts';
import { MatcherSet, type MatcherList } from './matcher-set.ts';
import { matchesAll } from './matching.ts';
import type { Steps } from '../store/steps.ts';

interface Entry<Item> extends MatcherList {
  readonly item: Item;
  readonly needs: Needs;
}

/** Some lists of matchers, prepared once and used in each index that has them. */
export class IndexPart<Item> {
  readonly entries: readonly Entry<Item>[];
  /** By their expressions, the automata of the sets that ended with this part in the last index. */
  automata: ReadonlyMap<string, CombinedExpressions> = new Map();

  constructor(items: Iterable<readonly [item: Item, matchers: readonly Matcher[]]>) {
    this.entries = Array.from(items, ([item, matchers]) => {
      return { item, matchers, needs: needsOf(matchers), size: sizeOf(matchers) };
    });
  }
}

function sizeOf(matchers: readonly Matcher[]): number {
  let size = 0;
  for (const { op, value } of matchers) if (op.endsWith('~')) size += writtenOutSize(value);
  return size;
}

interface Placed<Item> extends MatcherList {
  readonly position: number;
  readonly item: Item;
}

/** The lists that are found together. */
interface Candidates<Item> {
  readonly single: Placed<Item>[];
  readonly sets: MatcherSet<Placed<Item>>[];
  /** The number of all these lists, and the sum of their sizes. */
  count: number;
  size: number;
}

function noCandidates<Item>(): Candidates<Item> {
  return { single: [], sets: [], count: 0, size: 0 };
}

/** Lists that are not in a set yet. */
type Waiting<Item> = Map<Candidates<Item>, Placed<Item>[]>;

/** Instructions that may run between two pauses: about ten milliseconds, and then one list more. */
const WORK_MAX = 500_000;
/** To test a list and to report its match counts as so many instructions. */
const LIST_WORK = 64;
/** Shorter values count as this long, because the first use of an expression also compiles it. */
const LENGTH_MIN = 32;
const PAUSE: readonly void[] = [undefined];
const NO_PAUSE: readonly void[] = [];

/** Lists and instructions of one set: some milliseconds to compile. */
const SET_LISTS_MAX = 128;
const SET_SIZE_MAX = 8_192;
/** Parts that may share a set: after a change of one part the others stay compiled. */
const PARTS_COMBINED = 8;

/** A result is kept if so many lists were tested for it; fewer cost less than to keep it. */
const KEPT_LISTS_MIN = 64;
/** Results that one index keeps, and items of each: 25 MB at most. */
const KEPT_MAX = 100_000;
const KEPT_ITEMS_MAX = 16;

export class MatcherIndex<Item> {
  readonly #index: CandidateIndex<Candidates<Item>>;
  /** The candidates of the last labels, for the query that follows. */
  #last: { readonly labels: Labels; readonly all: readonly Candidates<Item>[] } | null = null;
  /** The labels on which expressions run. */
  readonly #scanned = new Set<string>();
  /** What may have run since the last pause. */
  #work = 0;
  /** What was found in steps, for the query that follows. */
  #found: { readonly labels: Labels; readonly items: readonly Item[] } | null = null;
  /** Results that took long. An alert keeps its list of labels when it is pushed again. */
  readonly #kept = new WeakMap<Labels, readonly Item[]>();
  #keptCount = 0;

  private constructor(counts: NeedCounts) {
    this.#index = new CandidateIndex(counts, noCandidates<Item>);
  }

  /**
   * Makes an index of the wanted items of all parts. Pauses after each part, so that the caller can
   * do other work.
   */
  static *of<Item>(
    parts: readonly IndexPart<Item>[],
    isWanted: (item: Item) => boolean = () => true,
  ): Steps<MatcherIndex<Item>> {
    const counts = new NeedCounts();
    for (const part of parts) {
      for (const { item, needs } of part.entries) if (isWanted(item)) counts.add(needs);
      yield;
    }
    const index = new MatcherIndex<Item>(counts);
    let position = 0;
    const waiting: Waiting<Item> = new Map();
    for (const [i, part] of parts.entries()) {
      for (const { needs, item, matchers, size } of part.entries) {
        if (!isWanted(item)) continue;
        const demand = counts.rarestOf(needs.demands.filter((each) => !dividesSets(each, counts)));
        const candidates = index.#index.slotOf(demand, needs.guards);
        const isForSet = size > 0 && counts.isCommon(demand);
        index.#add(
          { position: position++, item, matchers, size },
          candidates,
          isForSet ? waiting : null,
        );
      }
      yield;
      const isLast = (i + 1) % PARTS_COMBINED === 0 || i + 1 === parts.length;
      yield* index.#addSets(part, waiting, isLast ? 1 : SET_LISTS_MAX / 2);
    }
    return index;
  }

  /** Without `waiting`, the list is tested alone. */
  #add(placed: Placed<Item>, candidates: Candidates<Item>, waiting: Waiting<Item> | null): void {
    for (const { name, op } of placed.matchers) if (op.endsWith('~')) this.#scanned.add(name);
    candidates.count++;
    candidates.size += placed.size;
    const lists = waiting === null ? candidates.single : (waiting.get(candidates) ?? []);
    lists.push(placed);
    waiting?.set(candidates, lists);
  }

  /** At the end of a part: makes sets wherever `countMin` lists wait. */
  *#addSets(part: IndexPart<Item>, waiting: Waiting<Item>, countMin: number): Steps<void> {
    const automata = new Map<string, CombinedExpressions>();
    const combine = (expressions: readonly string[]): CombinedExpressions => {
      const key = JSON.stringify(expressions);
      const combined =
        automata.get(key) ?? part.automata.get(key) ?? combinedExpressions(expressions);
      automata.set(key, combined);
      return combined;
    };
    for (const [candidates, lists] of waiting) {
      if (lists.length < countMin) continue;
      waiting.delete(candidates);
      for (const some of inSets(lists)) {
        candidates.sets.push(yield* MatcherSet.of(some, combine));
        yield;
      }
    }
    part.automata = automata;
  }

  #candidates(labels: Labels): readonly Candidates<Item>[] {
    if (this.#last?.labels !== labels) {
      this.#last = { labels, all: this.#index.find(labels) };
      this.#work += this.#index.work;
    }
    return this.#last.all;
  }

  /**
   * Pauses wherever the work for many alerts, or for one, may have taken some milliseconds; afterwards
   * {@link matching} is short for these labels.
   */
  lookInto(labels: Labels): Iterable<void> {
    if (this.#kept.has(labels)) return NO_PAUSE;
    const all = this.#candidates(labels);
    const length = all.length === 0 ? 0 : this.#longestScanned(labels);
    const work = all.reduce((sum, { count, size }) => sum + count * LIST_WORK + size * length, 0);
    if (work > WORK_MAX) return this.#inSteps(labels, length);
    return this.#needsPauseAfter(work) ? PAUSE : NO_PAUSE;
  }

  #needsPauseAfter(work: number): boolean {
    this.#work += work;
    if (this.#work <= WORK_MAX) return false;
    this.#work = 0;
    return true;
  }

  /** Expressions run together only where that is short: one by one there can be a pause between them. */
  *#inSteps(labels: Labels, length: number): Steps<void> {
    const found: Placed<Item>[] = [];
    const alone: (readonly Placed<Item>[])[] = [];
    for (const { sets, single } of this.#candidates(labels)) {
      alone.push(single);
      for (const set of sets) {
        if (set.size * length > WORK_MAX) {
          alone.push(set.lists);
          continue;
        }
        set.collect(labels, found);
        if (this.#needsPauseAfter(set.lists.length * LIST_WORK + set.size * length)) yield;
      }
    }
    for (const lists of alone) {
      for (const placed of lists) {
        if (matchesAll(placed.matchers, labels)) found.push(placed);
        if (this.#needsPauseAfter(LIST_WORK + placed.size * length)) yield;
      }
    }
    this.#found = { labels, items: this.#keep(labels, inOrder(found)) };
  }

  #keep(labels: Labels, items: readonly Item[]): readonly Item[] {
    if (items.length > KEPT_ITEMS_MAX || this.#keptCount === KEPT_MAX) return items;
    this.#kept.set(labels, items);
    this.#keptCount++;
    return items;
  }

  #longestScanned(labels: Labels): number {
    let longest = LENGTH_MIN;
    for (let i = 0; i < labels.length; i += 2) {
      if (!this.#scanned.has(labels[i] as string)) continue;
      longest = Math.max(longest, (labels[i + 1] as string).length);
    }
    return longest;
  }

  /** The items all of whose matchers match. */
  matching(labels: Labels): readonly Item[] {
    if (this.#found?.labels === labels) return this.#found.items;
    const kept = this.#kept.get(labels);
    if (kept !== undefined) return kept;
    const found: Placed<Item>[] = [];
    let tested = 0;
    for (const { count, sets, single } of this.#candidates(labels)) {
      tested += count;
      for (const placed of single) if (matchesAll(placed.matchers, labels)) found.push(placed);
      for (const set of sets) set.collect(labels, found);
    }
    return tested < KEPT_LISTS_MIN ? inOrder(found) : this.#keep(labels, inOrder(found));
  }
}

/**
 * Lists such as `(web|a)-.` and `(web|b)-.` would be found together by their texts, each in a slot of its own, and so in
 * no set.
 */
function dividesSets(demand: Demand, counts: NeedCounts): boolean {
  return demand.kind === 'contains' && demand.values.length > 1 && counts.isCommon(demand);
}

function inOrder<Item>(found: Placed<Item>[]): readonly Item[] {
  if (found.length > 1) found.sort((a, b) => a.position - b.position);
  return found.map(({ item }) => item);
}

/** Divides lists by the limits of a set. */
function* inSets<List extends MatcherList>(lists: readonly List[]): Generator<readonly List[]> {
  let [some, size]: [List[], number] = [[], 0];
  for (const list of lists) {
    if (some.length === SET_LISTS_MAX || (size > 0 && size + list.size > SET_SIZE_MAX)) {
      yield some;
      [some, size] = [[], 0];
    }
    some.push(list);
    size += list.size;
  }
  yield some;
}
