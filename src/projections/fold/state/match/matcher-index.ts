/**
 * An index over lists of matchers, such as the matchers of silences. It finds the lists that match the labels of an
 * alert without testing each list.
 *
 * The result is exactly the lists whose matchers all match, in their original order. Most lists are ruled out by a
 * lookup (`candidate-index.ts`). If many lists with regular expressions remain as candidates, they are tested together
 * in sets (`matcher-set.ts`).
 *
 * One list can take about 50 ms for an alert with long labels, and there can be many lists and many alerts. So code
 * that checks many alerts must call {@link MatcherIndex.lookInto} before each query, which yields to the event loop.
 */

import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { CandidateIndex } from './candidate-index.ts';
import { NeedCounts, needsOf, type Demand, type Needs } from './demands.ts';
import { MatcherSet, type MatcherList } from './matcher-set.ts';
import { matchesAll } from './matching.ts';
import { combineRegexps, writtenOutSize, type CombinedRegexps } from './regexps.ts';

interface Entry<Item> extends MatcherList {
  readonly item: Item;
  readonly needs: Needs;
}

/** A batch of matcher lists that is analyzed once, and can then be reused in several indexes. */
export class IndexPart<Item> {
  readonly entries: readonly Entry<Item>[];
  /**
   * The automata that were compiled at the end of this part when the last index was built, keyed by their regular
   * expressions. The next index reuses them.
   */
  automata: ReadonlyMap<string, CombinedRegexps> = new Map();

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

interface IndexedList<Item> extends MatcherList {
  readonly position: number;
  readonly item: Item;
}

/** The lists in one slot of the candidate index, which a lookup returns together. */
interface Candidates<Item> {
  readonly single: IndexedList<Item>[];
  readonly sets: MatcherSet<IndexedList<Item>>[];
  /** The number of lists in the slot. `size` is the sum of their sizes. */
  count: number;
  size: number;
}

function noCandidates<Item>(): Candidates<Item> {
  return { single: [], sets: [], count: 0, size: 0 };
}

/** The lists of each slot that are waiting to be put into a set. */
type Waiting<Item> = Map<Candidates<Item>, IndexedList<Item>[]>;

/**
 * The number of regular expression instructions to run before yielding, which takes about ten milliseconds. One list
 * may overshoot it.
 */
const WORK_MAX = 500_000;
/** The fixed cost of testing a list and reporting its match, in regular expression instructions. */
const LIST_WORK = 64;
/** Shorter label values are counted as this long, because the first use of a regular expression also compiles it. */
const LENGTH_MIN = 32;
const ONE_YIELD: readonly void[] = [undefined];
const NO_YIELD: readonly void[] = [];

/**
 * The most lists in one set; `SET_SIZE_MAX` is the most instructions. Such a set takes a few milliseconds to compile.
 */
const SET_LISTS_MAX = 128;
const SET_SIZE_MAX = 8_192;
/**
 * The most parts whose lists can share a set. After a change in one part, the sets of parts outside its batch stay
 * compiled.
 */
const PARTS_COMBINED = 8;

/**
 * A result is cached only if at least this many lists were tested for it. Testing fewer lists is cheaper than caching.
 */
const KEPT_LISTS_MIN = 64;
/**
 * The most results that one index caches; `KEPT_ITEMS_MAX` is the most items in a cached result. Together they take at
 * most 25 MB.
 */
const KEPT_MAX = 100_000;
const KEPT_ITEMS_MAX = 16;

export class MatcherIndex<Item> {
  readonly #index: CandidateIndex<Candidates<Item>>;
  /** The candidates for the most recent labels, cached for the query that follows `lookInto`. */
  #last: { readonly labels: Labels; readonly all: readonly Candidates<Item>[] } | null = null;
  /** The names of the labels that some regular expression is matched against. */
  readonly #scanned = new Set<string>();
  /** An upper bound on the instructions that have run since the last yield. */
  #work = 0;
  /** The result that `lookInto` has computed in advance, for the query that follows it. */
  #found: { readonly labels: Labels; readonly items: readonly Item[] } | null = null;
  /** Caches expensive results by the labels object. An alert keeps the same labels object when it is pushed again. */
  readonly #kept = new WeakMap<Labels, readonly Item[]>();
  #keptCount = 0;

  private constructor(counts: NeedCounts) {
    this.#index = new CandidateIndex(counts, noCandidates<Item>);
  }

  /** Builds an index over the items of all `parts` for which `isWanted` is true. Yields after each part. */
  static *of<Item>(
    parts: readonly IndexPart<Item>[],
    isWanted: (item: Item) => boolean = () => true,
  ): Interruptible<MatcherIndex<Item>> {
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

  /**
   * Adds a list to its slot. If `waiting` is null, the list is tested on its own; otherwise it waits there to join a
   * set.
   */
  #add(
    indexed: IndexedList<Item>,
    candidates: Candidates<Item>,
    waiting: Waiting<Item> | null,
  ): void {
    for (const { name, op } of indexed.matchers) if (op.endsWith('~')) this.#scanned.add(name);
    candidates.count++;
    candidates.size += indexed.size;
    const lists = waiting === null ? candidates.single : (waiting.get(candidates) ?? []);
    lists.push(indexed);
    waiting?.set(candidates, lists);
  }

  /** Compiles sets for every slot in which at least `countMin` lists are waiting. Called at the end of each part. */
  *#addSets(part: IndexPart<Item>, waiting: Waiting<Item>, countMin: number): Interruptible<void> {
    const automata = new Map<string, CombinedRegexps>();
    const combine = (regexps: readonly string[]): CombinedRegexps => {
      const key = JSON.stringify(regexps);
      const combined = automata.get(key) ?? part.automata.get(key) ?? combineRegexps(regexps);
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
   * Prepares a query for these labels, so that the following call of {@link matching} is quick. It yields whenever the
   * work so far, for this alert or for earlier ones, may have taken a few milliseconds.
   */
  lookInto(labels: Labels): Iterable<void> {
    if (this.#kept.has(labels)) return NO_YIELD;
    const all = this.#candidates(labels);
    const length = all.length === 0 ? 0 : this.#longestScanned(labels);
    const work = all.reduce((sum, { count, size }) => sum + count * LIST_WORK + size * length, 0);
    if (work > WORK_MAX) return this.#findInterruptibly(labels, length);
    return this.#shouldYieldAfter(work) ? ONE_YIELD : NO_YIELD;
  }

  #shouldYieldAfter(work: number): boolean {
    this.#work += work;
    if (this.#work <= WORK_MAX) return false;
    this.#work = 0;
    return true;
  }

  /**
   * Computes an expensive result in advance, yielding regularly. A set runs as a whole only if that is quick; otherwise
   * its lists run one by one, with yields between them.
   */
  *#findInterruptibly(labels: Labels, length: number): Interruptible<void> {
    const found: IndexedList<Item>[] = [];
    const alone: (readonly IndexedList<Item>[])[] = [];
    for (const { sets, single } of this.#candidates(labels)) {
      alone.push(single);
      for (const set of sets) {
        if (set.size * length > WORK_MAX) {
          alone.push(set.lists);
          continue;
        }
        set.collect(labels, found);
        if (this.#shouldYieldAfter(set.lists.length * LIST_WORK + set.size * length)) yield;
      }
    }
    for (const lists of alone) {
      for (const indexed of lists) {
        if (matchesAll(indexed.matchers, labels)) found.push(indexed);
        if (this.#shouldYieldAfter(LIST_WORK + indexed.size * length)) yield;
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

  /** Returns the items whose matchers all match the labels. */
  matching(labels: Labels): readonly Item[] {
    if (this.#found?.labels === labels) return this.#found.items;
    const kept = this.#kept.get(labels);
    if (kept !== undefined) return kept;
    const found: IndexedList<Item>[] = [];
    let tested = 0;
    for (const { count, sets, single } of this.#candidates(labels)) {
      tested += count;
      for (const indexed of single) if (matchesAll(indexed.matchers, labels)) found.push(indexed);
      for (const set of sets) set.collect(labels, found);
    }
    return tested < KEPT_LISTS_MIN ? inOrder(found) : this.#keep(labels, inOrder(found));
  }
}

/**
 * Whether indexing by this demand would keep similar lists from sharing a set. For example, `(web|a)-.` and `(web|b)-.`
 * would both be found for `web-`, but each would be in a slot of its own.
 */
function dividesSets(demand: Demand, counts: NeedCounts): boolean {
  return demand.kind === 'contains' && demand.values.length > 1 && counts.isCommon(demand);
}

function inOrder<Item>(found: IndexedList<Item>[]): readonly Item[] {
  if (found.length > 1) found.sort((a, b) => a.position - b.position);
  return found.map(({ item }) => item);
}

/** Splits lists into batches that are within the limits of one set. */
function* inSets<List extends MatcherList>(lists: readonly List[]): Generator<readonly List[]> {
  let some: List[] = [];
  let size: number = 0;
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
