/** Finds the differences between two lists that have mostly the same objects in the same order. */

/** The most new items for which the lists are compared. Each new item costs a search of the old list. */
const NEW_ITEMS_MAX = 256;

/**
 * Returns the index in `before` of each item of `after`, or -1 for an item that is new or has moved. Returns null if
 * there are too many such items.
 */
export function positionsIn<Item>(
  before: readonly Item[],
  after: readonly Item[],
): Int32Array | null {
  const positions = new Int32Array(after.length);
  let next = 0;
  let added = 0;
  for (let i = 0; i < after.length; i++) {
    const item = after[i] as Item;
    const position = before[next] === item ? next : before.indexOf(item, next);
    positions[i] = position;
    if (position >= 0) next = position + 1;
    else if (++added > NEW_ITEMS_MAX) return null;
  }
  return positions;
}

export interface ListChanges<Item> {
  readonly removed: readonly Item[];
  readonly added: readonly Item[];
}

/**
 * Returns the removed and the added items. A moved item counts as both. If many items are new, all old items count as
 * removed and all new items as added.
 */
export function listChanges<Item>(
  before: readonly Item[],
  after: readonly Item[],
): ListChanges<Item> {
  if (before === after) return { removed: [], added: [] };
  const positions = positionsIn(before, after);
  if (positions === null) return { removed: before, added: after };
  const removed: Item[] = [];
  const added: Item[] = [];
  let next = 0;
  for (let i = 0; i < after.length; i++) {
    const position = positions[i] as number;
    if (position < 0) added.push(after[i] as Item);
    for (; next <= position; next++) if (next < position) removed.push(before[next] as Item);
  }
  return { removed: removed.concat(before.slice(next)), added };
}
