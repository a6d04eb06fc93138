/**
 * An immutable sorted set, stored in chunks, for rows that list many ids or keys.
 *
 * A change copies one chunk and the list of chunks, never all items. No chunk is empty.
 */

export type SortedList<Item extends number | string> = readonly (readonly Item[])[];

export const EMPTY_LIST: SortedList<never> = [];

const CHUNK_MAX = 256;

export function withItem<Item extends number | string>(
  list: SortedList<Item>,
  item: Item,
): SortedList<Item> {
  const position = Math.max(0, chunkFor(list, item));
  const before = list[position] ?? [];
  const last = lastAtMost(before.length, (i) => before[i] as Item, item);
  if (last >= 0 && before[last] === item) return list;
  const chunk = before.toSpliced(last + 1, 0, item);
  if (chunk.length <= CHUNK_MAX) return list.toSpliced(position, 1, chunk);
  return list.toSpliced(position, 1, chunk.slice(0, CHUNK_MAX / 2), chunk.slice(CHUNK_MAX / 2));
}

export function withoutItem<Item extends number | string>(
  list: SortedList<Item>,
  item: Item,
): SortedList<Item> {
  const position = chunkFor(list, item);
  if (position < 0) return list;
  const chunk = (list[position] ?? []).filter((each) => each !== item);
  return chunk.length === 0 ? list.toSpliced(position, 1) : list.with(position, chunk);
}

function chunkFor<Item extends number | string>(list: SortedList<Item>, item: Item): number {
  return lastAtMost(list.length, (i) => list[i]?.[0] as Item, item);
}

/** Returns the index of the last item that is at most `item`, or -1. The items must be in ascending order. */
function lastAtMost<Item>(count: number, itemAt: (index: number) => Item, item: Item): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (itemAt(middle) <= item) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

export function* itemsOf<Item extends number | string>(list: SortedList<Item>): Generator<Item> {
  for (const chunk of list) yield* chunk;
}
