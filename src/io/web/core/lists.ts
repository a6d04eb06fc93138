/** List operations that are fast enough to process thousands of items within one frame. */

export interface Difference<Item> {
  readonly added: readonly Item[];
  readonly removed: ReadonlySet<Item>;
}

/**
 * Returns the items that were added and removed, compared by identity. Neither list may have duplicates. This is
 * fastest if `after` keeps the order of `before` and has its new items at the end.
 */
export function difference<Item>(
  before: readonly Item[],
  after: readonly Item[],
): Difference<Item> {
  const removed = new Set<Item>();
  let kept = 0;
  for (const item of before) {
    if (item === after[kept]) kept++;
    else removed.add(item);
  }
  return { added: after.slice(kept).filter((item) => !removed.delete(item)), removed };
}

/** How often each value occurs. */
export type Counts = ReadonlyMap<string, number>;
export type Counted = readonly [value: string, count: number];

/**
 * Returns up to `countMax` of the values that `isWanted` accepts, the most frequent first. Equally frequent values keep
 * their order.
 */
export function mostFrequent(
  counts: Counts,
  countMax: number,
  isWanted: (value: string) => boolean = () => true,
): readonly Counted[] {
  let first: readonly Counted[] = [];
  let least = 0;
  counts.forEach((count, value) => {
    if (count <= least || !isWanted(value)) return;
    first = [...first, [value, count] as const].sort((a, b) => b[1] - a[1]).slice(0, countMax);
    least = first[countMax - 1]?.[1] ?? 0;
  });
  return first;
}
