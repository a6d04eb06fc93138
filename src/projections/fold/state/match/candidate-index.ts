/**
 * Narrows down which lists of matchers (of silences, inhibition rules or routes) may match the labels of an alert.
 *
 * Each list is stored in one slot, which is indexed by one demand of the list (see `demands.ts`). If a list matches
 * some labels, a lookup of these labels returns its slot, exactly once. Guards that many lists share are tested once
 * for all of them.
 */

import { labelValue, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import { toCaseless } from './branches.ts';
import { ByDemand, guardKey, type Demand, type NeedCounts } from './demands.ts';
import { matches } from './matching.ts';
import { writtenOutSize } from './regexps.ts';

/** The most guards that one index tests. Each guard is one bit of a small integer. */
const GUARDS_MAX = 30;
/**
 * The most regular expression instructions in all guards together. On the longest label values, that costs half of what
 * one list of matchers may cost.
 */
const GUARDS_SIZE_MAX = LIMITS.regexSteps / LIMITS.matchedText / 2;
/**
 * The most substring lookups for one alert, which take a few milliseconds. Beyond that, a label is assumed to contain
 * every substring.
 */
const LOOKUPS_MAX = 65_536;
/** The cost of one lookup or one slot found, in regular expression instructions. */
const LOOKUP_WORK = 4;

interface Guarded<Slot> {
  readonly slot: Slot;
  /** A bit mask of the guards that all lists in the slot have. */
  readonly guards: number;
}

/**
 * The lists that require one label to contain a substring: the lengths of these substrings, and the slots of the lists.
 */
interface Searched<Slot> {
  readonly lengths: Set<number>;
  readonly all: Guarded<Slot>[];
}

export class CandidateIndex<Slot> {
  readonly #create: () => Slot;
  readonly #guards = new Map<string, { matcher: Matcher; bit: number; size: number }>();
  readonly #slots = new Map<string, Slot>();
  readonly #byDemand = new ByDemand<Guarded<Slot>[]>(() => []);
  readonly #searched = new Map<string, Searched<Slot>>();
  readonly #rest: Guarded<Slot>[] = [];
  #work = 0;

  /** `counts` must already include the needs of all lists that will be added. */
  constructor(counts: NeedCounts, create: () => Slot) {
    this.#create = create;
    let sizeLeft = GUARDS_SIZE_MAX;
    for (const matcher of counts.commonGuards().slice(0, GUARDS_MAX)) {
      const size = matcher.op.endsWith('~') ? writtenOutSize(matcher.value) : 0;
      if (size > sizeLeft) continue;
      sizeLeft -= size;
      this.#guards.set(guardKey(matcher), { matcher, bit: 1 << this.#guards.size, size });
    }
  }

  /** An upper bound on the cost of the last {@link find}, in regular expression instructions. */
  get work(): number {
    return this.#work;
  }

  /** Returns the slot for the lists with this demand and these guards, creating it if necessary. */
  slotOf(demand: Demand | null, guards: readonly Matcher[]): Slot {
    const bits = guards.reduce(
      (all, each) => all | (this.#guards.get(guardKey(each))?.bit ?? 0),
      0,
    );
    const key = JSON.stringify([bits, demand?.kind, demand?.name, demand?.values]);
    const known = this.#slots.get(key);
    if (known !== undefined) return known;
    const guarded = { slot: this.#create(), guards: bits };
    this.#slots.set(key, guarded.slot);
    for (const same of demand === null ? [this.#rest] : this.#byDemand.slotsOf(demand)) {
      same.push(guarded);
    }
    if (demand?.kind === 'contains') {
      const searched = this.#searched.get(demand.name) ?? { lengths: new Set(), all: [] };
      this.#searched.set(demand.name, searched);
      for (const { length } of demand.values) searched.lengths.add(length);
      searched.all.push(guarded);
    }
    return guarded.slot;
  }

  /** Returns the slots whose lists may match the labels, in no particular order. */
  find(labels: Labels): readonly Slot[] {
    this.#work = 0;
    const found = this.#rest.slice();
    for (let i = 0; i < labels.length; i += 2) {
      const name = labels[i] as string;
      const value = labels[i + 1] as string;
      for (const each of this.#byDemand.equals.get(name)?.get(value) ?? []) found.push(each);
      const searched = this.#searched.get(name);
      if (searched === undefined) continue;
      for (const each of this.#containedIn(name, value, searched)) found.push(each);
    }
    this.#work += found.length * LOOKUP_WORK;
    const failing = this.#failing(
      found.reduce((all, { guards }) => all | guards, 0),
      labels,
    );
    return found.filter(({ guards }) => (guards & failing) === 0).map(({ slot }) => slot);
  }

  #containedIn(
    name: string,
    value: string,
    { all, lengths }: Searched<Slot>,
  ): Iterable<Guarded<Slot>> {
    const work = value.length * lengths.size * LOOKUP_WORK;
    if (this.#work + work > LOOKUPS_MAX * LOOKUP_WORK) return all;
    this.#work += work;
    const byText = this.#byDemand.contains.get(name);
    const text = toCaseless(value);
    // Use a set, because a substring may occur many times, and several substrings may lead to the same slot.
    const hits = new Set<readonly Guarded<Slot>[]>();
    for (const length of lengths) {
      for (let at = 0; at + length <= text.length; at++) {
        const hit = byText?.get(text.slice(at, at + length));
        if (hit !== undefined) hits.add(hit);
      }
    }
    return hits.size === 0 ? [] : new Set([...hits].flat());
  }

  /** Tests the guards in the mask `wanted`, and returns a mask of the guards that the labels fail. */
  #failing(wanted: number, labels: Labels): number {
    let failing = 0;
    for (const { matcher, bit, size } of this.#guards.values()) {
      if ((wanted & bit) === 0) continue;
      const value = labelValue(labels, matcher.name);
      this.#work += size * value.length;
      if (!matches(matcher, value)) failing |= bit;
    }
    return failing;
  }
}
