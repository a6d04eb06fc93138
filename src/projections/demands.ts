/**
 * What a list of matchers demands of a label: one of a few values. Indexes find lists by these.
 *
 * Promise: labels that a list matches meet each of its demands. The fold relies on this for routes.
 */

import type { Labels } from '../commands/labels.ts';
import type { Matcher } from '../commands/matchers.ts';
import { literalsOf } from './expressions.ts';

export interface Demand {
  readonly name: string;
  readonly values: readonly string[];
}

/**
 * An absent label equals the empty text, so a matcher that allows it cannot be found by an existing
 * label.
 */
export function demandsOf(matchers: readonly Matcher[]): readonly Demand[] {
  return matchers.flatMap(({ name, op, value }) => {
    const values = op === '=' ? [value] : op === '=~' ? literalsOf(value) : null;
    return values === null || values.includes('') ? [] : [{ name, values }];
  });
}

/** Slots by the name and the value of a label. */
export class ByLabel<Slot> {
  readonly #byName = new Map<string, Map<string, Slot>>();
  readonly #create: () => Slot;

  constructor(create: () => Slot) {
    this.#create = create;
  }

  /** The slot of each value; missing ones are created. */
  slotsOf({ name, values }: Demand): readonly Slot[] {
    const byValue = this.#byName.get(name) ?? new Map<string, Slot>();
    this.#byName.set(name, byValue);
    return values.map((value) => {
      const slot = byValue.get(value) ?? this.#create();
      byValue.set(value, slot);
      return slot;
    });
  }

  /** The existing slots of these labels. */
  find(labels: Labels): Slot[] {
    const found: Slot[] = [];
    for (let i = 0; i < labels.length; i += 2) {
      const slot = this.#byName.get(labels[i] as string)?.get(labels[i + 1] as string);
      if (slot !== undefined) found.push(slot);
    }
    return found;
  }
}

/** How many lists demand each value. */
export class DemandCounts {
  readonly #counts = new ByLabel(() => ({ count: 0 }));

  add(demands: readonly Demand[]): void {
    for (const demand of demands) for (const slot of this.#counts.slotsOf(demand)) slot.count++;
  }

  /** The most lists that share a value of this demand. */
  sharing(demand: Demand): number {
    return Math.max(...this.#counts.slotsOf(demand).map(({ count }) => count));
  }

  /** The demand that the fewest lists share, which gives the fewest candidates for an alert. */
  rarestOf(demands: readonly Demand[]): Demand | null {
    let rarest: Demand | null = null;
    for (const demand of demands) {
      if (rarest === null || this.sharing(demand) < this.sharing(rarest)) rarest = demand;
    }
    return rarest;
  }
}
