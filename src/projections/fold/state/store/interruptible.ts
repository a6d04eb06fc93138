/**
 * Helpers for long work that must not block the event loop. Such work is written as a generator (`Interruptible`) that
 * yields whenever a few milliseconds may have passed, and returns its result at the end. It reads no clock: the caller
 * decides at which yields other work runs.
 */

export type Interruptible<Result> = Generator<void, Result>;

/**
 * Runs a generator to completion without letting other work run. Use it in tests and tools, and for work that is known
 * to be short.
 */
export function runToCompletion<Result>(task: Interruptible<Result>): Result {
  for (;;) {
    const next = task.next();
    if (next.done === true) return next.value;
  }
}

/** The number of items to sort or read before yielding to the event loop. */
const ITEMS_PER_YIELD = 4_096;

/** Returns the same as `items.toSorted(compare)`, but yields while it sorts. */
export function* sortInterruptibly<Item>(
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Interruptible<readonly Item[]> {
  let runs: Item[][] = [];
  for (let i = 0; i < items.length; i += ITEMS_PER_YIELD) {
    runs.push(items.slice(i, i + ITEMS_PER_YIELD).sort(compare));
    yield;
  }
  while (runs.length > 1) {
    const merged: Item[][] = [];
    for (let i = 0; i < runs.length; i += 2) {
      // With an odd number of runs, the last run has no partner.
      merged.push(yield* mergeRuns(runs[i] as Item[], runs[i + 1] ?? [], compare));
    }
    runs = merged;
  }
  // There is no run if `items` is empty.
  return runs[0] ?? [];
}

function* mergeRuns<Item>(
  a: readonly Item[],
  b: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Interruptible<Item[]> {
  const all: Item[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    const takesFirst = j >= b.length || (i < a.length && compare(a[i] as Item, b[j] as Item) <= 0);
    all.push((takesFirst ? a[i++] : b[j++]) as Item);
    if (all.length % ITEMS_PER_YIELD === 0) yield;
  }
  return all;
}

/** The first items of a sorted sequence, and the total number of items. */
export interface First<Item> {
  readonly items: readonly Item[];
  readonly count: number;
}

/**
 * Returns the first `countMax` items in sorted order, and the total count, without sorting all items. An undefined item
 * stands for a row that was read but not selected, and is skipped.
 */
export function* firstOf<Item>(
  all: Iterable<Item | void>,
  countMax: number,
  compare: (a: Item, b: Item) => number,
): Interruptible<First<Item>> {
  const items: Item[] = [];
  let count = 0;
  let seen = 0;
  for (const item of all) {
    if (++seen % ITEMS_PER_YIELD === 0) yield;
    if (item === undefined) continue;
    count++;
    const last = items.at(-1);
    if (last !== undefined && items.length === countMax && compare(item, last) >= 0) continue;
    let position = items.length;
    while (position > 0 && compare(item, items[position - 1] as Item) < 0) position--;
    items.splice(position, 0, item);
    if (items.length > countMax) items.pop();
  }
  return { items, count };
}
