/**
 * Derives from a list of matchers the conditions by which an index can find it (see `candidate-index.ts`). A *demand*
 * is a condition that can be looked up in a map. A *guard* is a matcher that must be tested.
 *
 * If a list matches some labels, these labels satisfy all its demands and guards. Routing in the fold relies on this.
 */

import type { Matcher } from '#commands/matchers.ts';
import { branchesOf } from './branches.ts';
import { literalsOf } from './regexps.ts';

/**
 * Requires that the label `name` exists, and that it equals one of `values`, or contains one of them when case is
 * ignored.
 */
export interface Demand {
  readonly kind: 'equals' | 'contains';
  readonly name: string;
  readonly values: readonly string[];
}

export interface Needs {
  readonly demands: readonly Demand[];
  /**
   * The matchers from which no demand can be derived. `a!~"x|y"` is split into `a!~"x"` and `a!~"y"`, which other lists
   * may share.
   */
  readonly guards: readonly Matcher[];
}

/**
 * The longest substring in a `contains` demand. It is limited because a label is scanned once for each distinct length.
 */
const TEXT_MAX = 16;
/**
 * The most demands derived from one regular expression. `READ_MAX` is the most regular expressions of one list that are
 * analyzed.
 */
const DEMANDS_MAX = 6;
const READ_MAX = 4;

/** Splits a list of matchers into demands, which an index can look up, and guards, which must be tested. */
export function needsOf(matchers: readonly Matcher[]): Needs {
  const demands: Demand[] = [];
  const guards: Matcher[] = [];
  let read = 0;
  for (const matcher of matchers) {
    const { name, op, value } = matcher;
    const values = op === '=' ? [value] : op === '=~' ? literalsOf(value) : null;
    // A missing label counts as the empty string. So a matcher that accepts the empty string cannot demand that the
    // label exists.
    if (values !== null && !values.includes('')) {
      demands.push({ kind: 'equals', name, values });
    } else if ((op === '!=' && value === '') || (op === '=~' && value === '.+')) {
      demands.push({ kind: 'contains', name, values: [''] });
    } else if (!op.endsWith('~') || ++read > READ_MAX) {
      guards.push(matcher);
    } else if (op === '!~') {
      const branches = branchesOf(value) ?? [{ regexp: value }];
      for (const { regexp } of branches) guards.push({ name, op, value: regexp });
    } else {
      const contained = containedIn(matcher);
      demands.push(...contained);
      if (contained.length === 0) guards.push(matcher);
    }
  }
  return { demands, guards };
}

/**
 * Derives `contains` demands from a regular expression. Each demand has one substring from every branch: the first
 * demand has the longest substrings, the second the next longest, and so on.
 */
function containedIn({ name, value }: Matcher): readonly Demand[] {
  const all = branchesOf(value)?.map(({ texts }) => splitLongStrings(texts));
  if (all === undefined || all.some((texts) => texts.length === 0)) return [];
  const length = Math.min(DEMANDS_MAX, Math.max(...all.map((texts) => texts.length)));
  return Array.from({ length }, (_, i) => {
    const values = new Set(all.map((texts) => texts[i % texts.length] as string));
    return { kind: 'contains', name, values: [...values] };
  });
}

/**
 * Cuts long strings into pieces of `TEXT_MAX` characters, of which the last two may overlap. Returns all pieces, the
 * longest first.
 */
function splitLongStrings(texts: readonly string[]): readonly string[] {
  const short: string[] = [];
  for (const text of texts) {
    for (let at = 0; at < text.length; at += TEXT_MAX) {
      short.push(text.slice(0, at + TEXT_MAX).slice(-TEXT_MAX));
    }
  }
  return short.sort((a, b) => b.length - a.length);
}

/** A map from the kind of a demand, the name of its label and one of its values to a slot. */
export class ByDemand<Slot> {
  readonly equals = new Map<string, Map<string, Slot>>();
  readonly contains = new Map<string, Map<string, Slot>>();
  readonly #create: () => Slot;

  constructor(create: () => Slot) {
    this.#create = create;
  }

  /** Returns the slot for each value of a demand, creating slots as necessary. */
  slotsOf({ kind, name, values }: Demand): readonly Slot[] {
    const byValue = this[kind].get(name) ?? new Map<string, Slot>();
    this[kind].set(name, byValue);
    return values.map((value) => {
      const slot = byValue.get(value) ?? this.#create();
      byValue.set(value, slot);
      return slot;
    });
  }
}

/** A demand or a guard counts as common once this many lists share it. Fewer lists are faster to test one by one. */
const SHARING_MIN = 32;

export function guardKey({ name, op, value }: Matcher): string {
  return `${op} ${name.length} ${name}${value}`;
}

/** Counts how many lists have each demanded value and each guard. */
export class NeedCounts {
  readonly #demands = new ByDemand(() => ({ count: 0 }));
  readonly #guards = new Map<string, number>();
  readonly #common: Matcher[] = [];

  add({ demands, guards }: Needs): void {
    for (const demand of demands) for (const slot of this.#demands.slotsOf(demand)) slot.count++;
    for (const guard of guards) {
      const key = guardKey(guard);
      const count = (this.#guards.get(key) ?? 0) + 1;
      this.#guards.set(key, count);
      if (count === SHARING_MIN) this.#common.push(guard);
    }
  }

  /** Whether many lists share this demand. Always true for null, which stands for the lists without a demand. */
  isCommon(demand: Demand | null): boolean {
    return demand === null || this.#sharing(demand) >= SHARING_MIN;
  }

  /** Returns the guards that many lists share, the most frequent first. */
  commonGuards(): readonly Matcher[] {
    return this.#common
      .map((guard) => ({ guard, count: this.#guards.get(guardKey(guard)) as number }))
      .sort((a, b) => b.count - a.count)
      .map(({ guard }) => guard);
  }

  /**
   * Returns the demand that the fewest lists share, and that so gives the fewest candidates. Returns null if there are
   * no demands.
   */
  rarestOf(demands: readonly Demand[]): Demand | null {
    let rarest: Demand | null = null;
    for (const demand of demands) {
      if (rarest === null || this.#sharing(demand) < this.#sharing(rarest)) rarest = demand;
    }
    return rarest;
  }

  /** Returns the number of lists that share the most common value of this demand. */
  #sharing(demand: Demand): number {
    return Math.max(...this.#demands.slotsOf(demand).map(({ count }) => count));
  }
}
