/**
 * A short-lived set that detects duplicates by marking its items. It is much cheaper to create than a `Set`, which
 * matters where several sets are needed for every series name.
 *
 * An item has only one mark. So once an item is added to a newer set, it must not be added to an older set.
 */

export interface Markable {
  /** The mark of the set to which this item was last added, or 0. */
  mark: number;
}

export interface MarkedSet<Item extends Markable> {
  /** The items, in the order in which they were added. */
  readonly items: Item[];
  readonly mark: number;
}

let lastMark = 0;

/**
 * Returns an empty set. It is a plain object, because V8 may discard the hidden class of a `class` that has no live
 * instance, and with it the optimized code that uses the class.
 */
export function markedSet<Item extends Markable>(): MarkedSet<Item> {
  return { items: [], mark: ++lastMark };
}

export function addAll<Item extends Markable>(set: MarkedSet<Item>, items: readonly Item[]): void {
  for (const item of items) {
    if (item.mark === set.mark) continue;
    item.mark = set.mark;
    set.items.push(item);
  }
}
