/**
 * An immutable sorted set in chunks, for rows that list many ids or keys.
 *
 * Promise: a change copies one chunk and the list of chunks, never all items. No chunk is empty.
 */

export type SortedList<Item extends number | string> = readonly (readonly Item[])[];

export const EMPTY_LIST: SortedList<never> = [];

const CHUNK_MAX = 256;

export function withItem<Item extends number | string>(
  list: SortedList<Item>,
  item: Item,
): SortedList<Item> {
  const position = Math.max(
    0,
    list.findLastIndex(([first]) => (first as Item) <= item),
  );
  const before = list[position] ?? [];
  if (before.includes(item)) return list;
  const chunk = before.toSpliced(before.findLastIndex((each) => each < item) + 1, 0, item);
  if (chunk.length <= CHUNK_MAX) return list.toSpliced(position, 1, chunk);
  return list.toSpliced(position, 1, chunk.slice(0, CHUNK_MAX / 2), chunk.slice(CHUNK_MAX / 2));
}

export function withoutItem<Item extends number | string>(
  list: SortedList<Item>,
  item: Item,
): SortedList<Item> {
  const position = list.findLastIndex(([first]) => (first as Item) <= item);
  if (position < 0) return list;
  const chunk = (list[position] ?? []).filter((each) => each !== item);
  return chunk.length === 0 ? list.toSpliced(position, 1) : list.with(position, chunk);
}

export function* itemsOf<Item extends number | string>(list: SortedList<Item>): Generator<Item> {
  for (const chunk of list) yield* chunk;
}
