/** The first items of many in an order, where they are too many for `firstOf`, which inserts each one. */

/** Items beyond the wanted ones that are collected between two sorts. */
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

  /** False if the item is known to be behind the wanted ones. */
  mayTake(item: Item): boolean {
    return this.#last === undefined || this.#compare(item, this.#last) < 0;
  }

  /** Returns what {@link mayTake} has said. */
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
