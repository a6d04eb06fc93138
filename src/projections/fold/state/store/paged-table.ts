/**
 * An immutable table whose rows are keyed by small integer ids. Rows are stored in pages, and pages in directories.
 *
 * A write copies one page of at most 1,024 rows and one directory of 64 pages, never the whole table. Empty pages and
 * directories are removed, so the same rows always give the same pages, whatever the history.
 *
 * A page is two arrays rather than an object, so that its size depends on its rows and not on their ids. V8 would give
 * an object with the single key 900 the capacity for 1,300 values.
 */

import { runToCompletion, type Interruptible } from './interruptible.ts';
import { rowsVisited, visitRow } from './visited.ts';

export interface StorePage<Row> {
  /** The lowest ten bits of each row's id, in ascending order. */
  readonly keys: readonly number[];
  /** `rows[i]` belongs to `keys[i]`. */
  readonly rows: readonly Row[];
}

type Level<Item> = Readonly<Record<number, Item>>;
export type PagedTable<Row> = Level<Level<StorePage<Row>>>;

const PAGE_BITS = 10;
const DIRECTORY_BITS = 6;
const LOCAL_MASK = (1 << PAGE_BITS) - 1;
const PAGE_MASK = (1 << DIRECTORY_BITS) - 1;

const NO_ROWS: StorePage<never> = { keys: [], rows: [] };
/** The keys of a full page. All full pages share this array. */
const ALL_KEYS: readonly number[] = Array.from({ length: 1 << PAGE_BITS }, (_, key) => key);

export function rowAt<Row>(pages: PagedTable<Row>, id: number): Row | undefined {
  const { keys, rows } = pageAt(pages, id >>> PAGE_BITS);
  const key = id & LOCAL_MASK;
  const position = positionIn(keys, key);
  return position < keys.length && keys[position] === key ? rows[position] : undefined;
}

export function isFull({ keys }: StorePage<unknown>): boolean {
  return keys.length === ALL_KEYS.length;
}

function pageAt<Row>(pages: PagedTable<Row>, position: number): StorePage<Row> {
  return pages[position >>> DIRECTORY_BITS]?.[position & PAGE_MASK] ?? NO_ROWS;
}

/** Returns the index of the first key that is at least `key`. */
function positionIn(keys: readonly number[], key: number): number {
  // A key's index is at most `absent` below the key itself. That narrows the search, and a page without holes needs
  // none.
  const absent = keys.length === 0 ? 0 : (keys[keys.length - 1] as number) + 1 - keys.length;
  let high = Math.min(key, keys.length);
  let low = Math.min(high, Math.max(0, key - absent));
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] as number) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the table with the changes applied; a null row is a removal. Returns the same object if nothing changes. */
export function changedPages<Row>(
  pages: PagedTable<Row>,
  changes: Iterable<readonly [id: number, row: Row | null]>,
): PagedTable<Row> {
  return runToCompletion(changedPagesInterruptibly(pages, changes));
}

/**
 * The number of changes to apply before yielding to the event loop. `COPIES_PER_YIELD` is the same limit for copied
 * pages.
 */
const CHANGES_PER_YIELD = 4_096;
const COPIES_PER_YIELD = 256;

/** Like {@link changedPages}, but yields to the event loop while it works. */
export function* changedPagesInterruptibly<Row>(
  pages: PagedTable<Row>,
  changes: Iterable<readonly [id: number, row: Row | null]>,
): Interruptible<PagedTable<Row>> {
  const copies = new Map<number, { readonly keys: number[]; readonly rows: Row[] }>();
  let count = 0;
  for (const [id, row] of changes) {
    if (++count % CHANGES_PER_YIELD === 0) yield;
    visitRow();
    let copy = copies.get(id >>> PAGE_BITS);
    if (copy === undefined) {
      if (rowAt(pages, id) === (row ?? undefined)) continue;
      const { keys, rows } = pageAt(pages, id >>> PAGE_BITS);
      copy = { keys: [...keys], rows: [...rows] };
      copies.set(id >>> PAGE_BITS, copy);
      if (copies.size % COPIES_PER_YIELD === 0) yield;
    }
    change(copy.keys, copy.rows, id & LOCAL_MASK, row);
  }
  const changed = new Map<number, StorePage<Row>>();
  for (const [position, { keys, rows }] of copies) {
    changed.set(position, pageOf(keys, rows));
    if (changed.size % COPIES_PER_YIELD === 0) yield;
  }
  return withPages(pages, changed);
}

function change<Row>(keys: number[], rows: Row[], key: number, row: Row | null): void {
  const position = positionIn(keys, key);
  const isThere = position < keys.length && keys[position] === key;
  if (row === null) {
    if (!isThere) return;
    keys.splice(position, 1);
    rows.splice(position, 1);
  } else if (isThere || position === keys.length) {
    keys[position] = key;
    rows[position] = row;
  } else {
    keys.splice(position, 0, key);
    rows.splice(position, 0, row);
  }
}

/** Creates a page. The arrays are copied to free the spare capacity that they gained while growing. */
function pageOf<Row>(keys: readonly number[], rows: readonly Row[]): StorePage<Row> {
  return { keys: keys.length === ALL_KEYS.length ? ALL_KEYS : keys.slice(), rows: rows.slice() };
}

/** Creates a page from its stored form, an object that maps keys to rows. */
export function pageOfNumbered<Row>(stored: Readonly<Record<number, Row>>): StorePage<Row> {
  const rows = Object.values(stored);
  return pageOf(rows.length === ALL_KEYS.length ? ALL_KEYS : Object.keys(stored).map(Number), rows);
}

/**
 * Returns the directories with `pages` put in. The low bits of each page's number are its position in its directory.
 * Empty pages and empty directories are removed.
 *
 * This does not use Immer, whose drafts would read all keys of a page to find out whether it is empty, and would
 * traverse every page of a new directory.
 */
export function withPages<AnyPage extends { readonly keys: readonly unknown[] }>(
  directories: Level<Level<AnyPage>>,
  pages: ReadonlyMap<number, AnyPage>,
): Level<Level<AnyPage>> {
  if (pages.size === 0) return directories;
  const copies = new Map<number, Record<number, AnyPage | undefined>>();
  const shrunk = new Set<number>();
  for (const [position, page] of pages) {
    const high = position >>> DIRECTORY_BITS;
    let directory = copies.get(high);
    if (directory === undefined) {
      directory = { ...directories[high] };
      copies.set(high, directory);
    }
    const hasRows = page.keys.length > 0;
    directory[position & PAGE_MASK] = hasRows ? page : undefined;
    if (!hasRows) shrunk.add(high);
  }
  const all: Record<number, Level<AnyPage> | undefined> = { ...directories };
  let isAnyGone = false;
  for (const [high, copy] of copies) {
    all[high] = shrunk.has(high) ? withoutUndefined(copy, PAGE_MASK) : (copy as Level<AnyPage>);
    isAnyGone ||= all[high] === undefined;
  }
  if (!isAnyGone) return all as Level<Level<AnyPage>>;
  return withoutUndefined(all, Number(Object.keys(all).at(-1))) ?? {};
}

/**
 * Returns a copy of `items` without its undefined values, or undefined if none is left. `last` is the highest key.
 *
 * This avoids `delete`, which can turn an object into a dictionary. Once a spread `{...}` in the code has copied one
 * dictionary, V8 makes that spread a hundred times slower for all other objects.
 */
function withoutUndefined<Item>(
  items: Level<Item | undefined>,
  last: number,
): Level<Item> | undefined {
  let left: Record<number, Item> | undefined;
  // Fill in the highest key first, so that the object is allocated only once.
  for (let position = last; position >= 0; position--) {
    const item = items[position];
    if (item !== undefined) (left ??= {})[position] = item;
  }
  return left;
}

/** Yields all rows in the order of their ids. */
export function* rowsOf<Row>(pages: PagedTable<Row>): Generator<readonly [id: number, row: Row]> {
  for (const [high, directory] of Object.entries(pages)) {
    for (const [middle, page] of Object.entries(directory)) {
      const first = ((Number(high) << DIRECTORY_BITS) | Number(middle)) << PAGE_BITS;
      for (const [i, key] of page.keys.entries()) {
        visitRow();
        yield [first + key, page.rows[i] as Row];
      }
    }
  }
}

/**
 * Yields all pages with their positions. Use it for scans that skip most rows, or that cache a result for each page.
 */
export function* pagesIn<Row>(
  pages: PagedTable<Row>,
): Generator<readonly [position: number, page: StorePage<Row>]> {
  for (const [high, directory] of Object.entries(pages)) {
    for (const [middle, page] of Object.entries(directory)) {
      yield [(Number(high) << DIRECTORY_BITS) | Number(middle), page];
    }
  }
}

/** Returns the id of the row at `index` in the page at `position`. */
export function idAt(position: number, { keys }: StorePage<unknown>, index: number): number {
  return (position << PAGE_BITS) + (keys[index] as number);
}

/** Yields the ids in the pages of `after` that it does not share with `before`, each with whether its row differs. */
export function* comparedRows<Row>(
  before: PagedTable<Row>,
  after: PagedTable<Row>,
): Generator<readonly [id: number, isChanged: boolean]> {
  if (before === after) return;
  for (const [high, directory] of Object.entries(after)) {
    if (directory === before[Number(high)]) continue;
    for (const [middle, page] of Object.entries(directory)) {
      const position = (Number(high) << DIRECTORY_BITS) | Number(middle);
      if (page === pageAt(before, position)) continue;
      for (const [i, key] of page.keys.entries()) {
        const id = (position << PAGE_BITS) + key;
        yield [id, page.rows[i] !== rowAt(before, id)];
      }
    }
  }
}

/** A cache of the sum of each page and directory. They are immutable, so a sum never goes stale. */
export type PageSums = WeakMap<object, number>;

/**
 * Sums `numberOf` over all rows. Only the pages that are missing from the cache `sums` are read, and their sums are
 * added to it.
 */
export function* sumOfPages<Row>(
  pages: PagedTable<Row>,
  sums: PageSums,
  numberOf: (row: Row, id: number) => number,
): Interruptible<number> {
  let all = 0;
  for (const [high, directory] of Object.entries(pages)) {
    if (!sums.has(directory)) {
      let sum = 0;
      for (const [middle, page] of Object.entries(directory)) {
        const first = ((Number(high) << DIRECTORY_BITS) | Number(middle)) << PAGE_BITS;
        if (!sums.has(page)) sums.set(page, yield* sumOfPage(page, first, numberOf));
        sum += sums.get(page) as number;
      }
      sums.set(directory, sum);
    }
    all += sums.get(directory) as number;
  }
  return all;
}

/** Sums `numberOf` over one page. It also yields within the page if `numberOf` visits many rows. */
function* sumOfPage<Row>(
  { keys, rows }: StorePage<Row>,
  first: number,
  numberOf: (row: Row, id: number) => number,
): Interruptible<number> {
  let sum = 0;
  for (let i = 0; i < keys.length;) {
    const yieldAt = rowsVisited() + ALL_KEYS.length;
    for (; i < keys.length && rowsVisited() < yieldAt; i++) {
      sum += numberOf(rows[i] as Row, first + (keys[i] as number));
    }
    yield;
  }
  return sum;
}

export function isEmpty(object: object): boolean {
  for (const _ in object) return false;
  return true;
}
