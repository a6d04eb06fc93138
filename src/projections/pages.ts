/**
 * Pages: rows by small whole-number id, in two levels of plain objects.
 *
 * Promise: a write copies one page of at most 1,024 rows and one directory of 64 pages, never the
 * table (DESIGN section 6); an empty page and an empty directory are removed, so that equal rows
 * are equal pages for every history. Keys are small integers, which V8 keeps in arrays.
 */

import { visitRow } from './visited.ts';

export type Page<Row> = Readonly<Record<number, Row>>;
export type Directory<Row> = Readonly<Record<number, Page<Row>>>;
export type Pages<Row> = Readonly<Record<number, Directory<Row>>>;

const PAGE_BITS = 10;
const DIRECTORY_BITS = 6;
const LOCAL_MASK = (1 << PAGE_BITS) - 1;
const PAGE_MASK = (1 << DIRECTORY_BITS) - 1;

export function rowAt<Row>(pages: Pages<Row>, id: number): Row | undefined {
  return pages[id >>> (PAGE_BITS + DIRECTORY_BITS)]?.[(id >>> PAGE_BITS) & PAGE_MASK]?.[
    id & LOCAL_MASK
  ];
}

/** The rows with these changes; `null` removes a row. The same object when nothing changes. */
export function changedPages<Row>(
  pages: Pages<Row>,
  changes: Iterable<readonly [id: number, row: Row | null]>,
): Pages<Row> {
  const copies = new Map<number, Record<number, Row>>();
  /** By page, the last row that was put into it. */
  const put = new Map<number, number>();
  for (const [id, row] of changes) {
    const place = id >>> PAGE_BITS;
    const local = id & LOCAL_MASK;
    let page = copies.get(place);
    const before = page === undefined ? rowAt(pages, id) : page[local];
    if (before === (row ?? undefined)) continue;
    if (page === undefined) {
      page = { ...pages[place >>> DIRECTORY_BITS]?.[place & PAGE_MASK] };
      copies.set(place, page);
    }
    if (row === null) {
      delete page[local];
    } else {
      page[local] = row;
      put.set(place, local);
    }
  }
  const emptied = new Set<number>();
  // V8 collects all keys of a page to find out whether it has any, so a likely row is tried first.
  for (const [place, page] of copies) {
    if (page[put.get(place) ?? 0] === undefined && isEmpty(page)) emptied.add(place);
  }
  return withPages(pages, copies, emptied);
}

/**
 * The directories with these pages; the lowest bits of an index are the position of a page in its
 * directory. The `emptied` pages are removed, and so is a directory without pages.
 *
 * The copies are made without Immer, whose drafts would read the keys of a whole page to find out
 * whether it is empty, and traverse every page of a new directory.
 */
export function withPages<AnyPage extends object>(
  directories: Readonly<Record<number, Readonly<Record<number, AnyPage>>>>,
  pages: ReadonlyMap<number, AnyPage>,
  emptied: ReadonlySet<number>,
): Readonly<Record<number, Readonly<Record<number, AnyPage>>>> {
  if (pages.size === 0) return directories;
  const copies = new Map<number, Record<number, AnyPage>>();
  for (const [place, page] of pages) {
    const high = place >>> DIRECTORY_BITS;
    let directory = copies.get(high);
    if (directory === undefined) {
      directory = { ...directories[high] };
      copies.set(high, directory);
    }
    directory[place & PAGE_MASK] = page;
  }
  const all: Record<number, Readonly<Record<number, AnyPage>>> = { ...directories };
  for (const [high, directory] of copies) all[high] = directory;
  if (emptied.size === 0) return all;
  const gone = new Set<number>();
  for (const high of new Set([...emptied].map((place) => place >>> DIRECTORY_BITS))) {
    const left = kept(all[high] ?? {}, (low) => !emptied.has((high << DIRECTORY_BITS) | low));
    if (left === null) gone.add(high);
    else all[high] = left;
  }
  return gone.size === 0 ? all : (kept(all, (high) => !gone.has(high)) ?? {});
}

/**
 * The items whose numbers are kept; null for none. `delete` can turn an object into a dictionary, and once a place in the program
 * has copied one dictionary with `{...}`, V8 takes a hundred times as long there for every other object.
 */
function kept<Item>(
  items: Readonly<Record<number, Item>>,
  isKept: (place: number) => boolean,
): Readonly<Record<number, Item>> | null {
  let left: Record<number, Item> | null = null;
  for (const key in items) {
    const place = Number(key);
    if (isKept(place)) (left ??= {})[place] = items[place] as Item;
  }
  return left;
}

/** All rows in the order of their ids. */
export function* rowsOf<Row>(pages: Pages<Row>): Generator<readonly [id: number, row: Row]> {
  for (const [high, directory] of Object.entries(pages)) {
    for (const [middle, page] of Object.entries(directory)) {
      const first = ((Number(high) << DIRECTORY_BITS) | Number(middle)) << PAGE_BITS;
      for (const [local, row] of Object.entries(page)) {
        visitRow();
        yield [first + Number(local), row];
      }
    }
  }
}

export function isEmpty(object: object): boolean {
  for (const _ in object) return false;
  return true;
}
