/**
 * Keeps the first N of many items in sort order. Use it when N is too large for `firstOf`, which inserts items one by
 * one.
 */

/** The number of extra items that are collected before the list is sorted and cut to N again. */
const SPARE_MIN = 1_024;

export class TopN<Item> {
  readonly #countMax: number;
  readonly #compare: (a: Item, b: Item) => number;
  #items: Item[] = [];
  #last: Item | undefined;

  constructor(countMax: number, compare: (a: Item, b: Item) => number) {
    this.#countMax = countMax;
    this.#compare = compare;
  }

  /** Returns false if the item is already known not to be among the first N. */
  mayTake(item: Item): boolean {
    return this.#last === undefined || this.#compare(item, this.#last) < 0;
  }

  /** Adds the item if {@link mayTake} allows it, and returns whether it did. */
  offer(item: Item): boolean {
    if (!this.mayTake(item)) return false;
    this.#items.push(item);
    if (this.#items.length >= this.#countMax + SPARE_MIN) this.#last = this.items().at(-1);
    return true;
  }

  items(): readonly Item[] {
    this.#items = this.#items.sort(this.#compare).slice(0, this.#countMax);
    return this.#items;
  }
}
