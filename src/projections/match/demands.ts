/**
 * What a list of matchers needs of labels, in forms by which an index finds it (`candidate-index.ts`).
 *
 * Promise: labels that a list matches meet each of its demands and guards. The fold relies on this for routes.
 */

import type { Matcher } from '../../commands/matchers.ts';
import { branchesOf } from './branches.ts';
import { literalsOf } from './expressions.ts';

/** A label exists, and equals one of a few values or contains one in its caseless form. */
export interface Demand {
  readonly kind: 'equals' | 'contains';
  readonly name: string;
  readonly values: readonly string[];
}

export interface Needs {
  readonly demands: readonly Demand[];
  /** The matchers that demand nothing. `a!~"x|y"` gives `a!~"x"` and `a!~"y"`, which other lists may share. */
  readonly guards: readonly Matcher[];
}

/** Characters of a contained text: a label is searched once for each length. */
const TEXT_MAX = 16;
/** Demands of one expression, and expressions of one list that are read for their branches. */
const DEMANDS_MAX = 6;
const READ_MAX = 4;

export function needsOf(matchers: readonly Matcher[]): Needs {
  const demands: Demand[] = [];
  const guards: Matcher[] = [];
  let read = 0;
  for (const matcher of matchers) {
    const { name, op, value } = matcher;
    const values = op === '=' ? [value] : op === '=~' ? literalsOf(value) : null;
    // An absent label equals the empty text, so a matcher that allows it demands no label.
    if (values !== null && !values.includes('')) {
      demands.push({ kind: 'equals', name, values });
    } else if ((op === '!=' && value === '') || (op === '=~' && value === '.+')) {
      demands.push({ kind: 'contains', name, values: [''] });
    } else if (!op.endsWith('~') || ++read > READ_MAX) {
      guards.push(matcher);
    } else if (op === '!~') {
      const branches = branchesOf(value) ?? [{ expression: value }];
      for (const { expression } of branches) guards.push({ name, op, value: expression });
    } else {
      const contained = containedIn(matcher);
      demands.push(...contained);
      if (contained.length === 0) guards.push(matcher);
    }
  }
  return { demands, guards };
}

/** Each demand has one text of each branch: the longest ones, then the next, and so on. */
function containedIn({ name, value }: Matcher): readonly Demand[] {
  const all = branchesOf(value)?.map(({ texts }) => shortened(texts));
  if (all === undefined || all.some((texts) => texts.length === 0)) return [];
  const length = Math.min(DEMANDS_MAX, Math.max(...all.map((texts) => texts.length)));
  return Array.from({ length }, (_, i) => {
    const values = new Set(all.map((texts) => texts[i % texts.length] as string));
    return { kind: 'contains', name, values: [...values] };
  });
}

/** Cuts long texts into several, of which the last two may overlap. The longest come first. */
function shortened(texts: readonly string[]): readonly string[] {
  const short: string[] = [];
  for (const text of texts) {
    for (let at = 0; at < text.length; at += TEXT_MAX) {
      short.push(text.slice(0, at + TEXT_MAX).slice(-TEXT_MAX));
    }
  }
  return short.sort((a, b) => b.length - a.length);
}

/** Slots by the kind of a demand, the name of its label and each of its values. */
export class ByDemand<Slot> {
  readonly equals = new Map<string, Map<string, Slot>>();
  readonly contains = new Map<string, Map<string, Slot>>();
  readonly #create: () => Slot;

  constructor(create: () => Slot) {
    this.#create = create;
  }

  /** The slot of each value; missing ones are created. */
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

/** Fewer lists that share a demand or a guard are faster one by one. */
const SHARING_MIN = 32;

export function guardKey({ name, op, value }: Matcher): string {
  return `${op} ${name.length} ${name}${value}`;
}

/** How many lists have each demanded value and each guard. */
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

  /** Whether many lists may be found together by this demand; true without one. */
  isCommon(demand: Demand | null): boolean {
    return demand === null || this.#sharing(demand) >= SHARING_MIN;
  }

  /** The guards of many lists, the most frequent first. */
  commonGuards(): readonly Matcher[] {
    return this.#common
      .map((guard) => ({ guard, count: this.#guards.get(guardKey(guard)) as number }))
      .sort((a, b) => b.count - a.count)
      .map(({ guard }) => guard);
  }

  /** The demand that the fewest lists share, which gives the fewest candidates for an alert. */
  rarestOf(demands: readonly Demand[]): Demand | null {
    let rarest: Demand | null = null;
    for (const demand of demands) {
      if (rarest === null || this.#sharing(demand) < this.#sharing(rarest)) rarest = demand;
    }
    return rarest;
  }

  /** The most lists that share a value of this demand. */
  #sharing(demand: Demand): number {
    return Math.max(...this.#demands.slotsOf(demand).map(({ count }) => count));
  }
}
