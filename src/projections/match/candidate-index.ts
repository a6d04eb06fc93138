/**
 * Finds the lists of matchers that may match the labels of an alert: silences, inhibition rules and routes.
 *
 * Promise: each list has one slot, and that is found, once, for all labels that the list matches. A slot is found by one
 * demand of its lists. Guards that many lists share are tested once for all of them.
 */

import { labelValue, type Labels } from '../../commands/labels.ts';
import { LIMITS } from '../../commands/limits.ts';
import type { Matcher } from '../../commands/matchers.ts';
import { caseless } from './branches.ts';
import { ByDemand, guardKey, type Demand, type NeedCounts } from './demands.ts';
import { writtenOutSize } from './expressions.ts';
import { matches } from './matching.ts';

/** Guards of one index: each is a bit of a small integer. */
const GUARDS_MAX = 30;
/** Instructions of all of them: on the longest values, half of what one list may cost. */
const GUARDS_SIZE_MAX = LIMITS.expressionSteps / LIMITS.matchedText / 2;
/** Look-ups of texts for one alert: some milliseconds. Beyond them a label counts as containing all texts. */
const LOOKUPS_MAX = 65_536;
/** A look-up, or a slot that is found, counts as so many instructions. */
const LOOKUP_WORK = 4;

interface Guarded<Slot> {
  readonly slot: Slot;
  /** The bits of the guards that all its lists have. */
  readonly guards: number;
}

/** A label of which lists demand that it contains a text. */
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

  /** `counts` has the needs of all lists. */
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

  /** Instructions that the last {@link find} may have taken. */
  get work(): number {
    return this.#work;
  }

  /** The slot of the lists with this demand and these guards; a missing one is created. */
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

  /** The slots whose lists may match, in any order. */
  find(labels: Labels): readonly Slot[] {
    this.#work = 0;
    const found = this.#rest.slice();
    for (let i = 0; i < labels.length; i += 2) {
      const [name, value] = [labels[i] as string, labels[i + 1] as string];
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
    const text = caseless(value);
    // A text may occur many times, and a slot may have several that occur.
    const hits = new Set<readonly Guarded<Slot>[]>();
    for (const length of lengths) {
      for (let at = 0; at + length <= text.length; at++) {
        const hit = byText?.get(text.slice(at, at + length));
        if (hit !== undefined) hits.add(hit);
      }
    }
    return hits.size === 0 ? [] : new Set([...hits].flat());
  }

  /** The bits of those wanted guards that the labels do not match. */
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
