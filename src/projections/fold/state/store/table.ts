/**
 * An immutable table whose rows are keyed by strings, and spread over 4,096 pages by a hash of the key.
 *
 * A write copies one page and one directory of 64 pages. The same rows always give the same pages, whatever the
 * history. The hash does not protect against deliberately colliding keys, such as chosen group labels; only the limits
 * on the number of rows do.
 */

import type { Interruptible } from './interruptible.ts';
import { withPages } from './paged-table.ts';
import { changedPage, NO_ROWS, positionOf, rowIn, type OwnPage, type RowPage } from './row-page.ts';
import { textHash } from './text-hash.ts';
import { visitRow, visitRows } from './visited.ts';

/** The pages of a table by hash, in two levels of 64. Tables of timers use this structure too. */
export type Directories<Row> = Readonly<Record<number, Readonly<Record<number, RowPage<Row>>>>>;

export interface Table<Row> {
  readonly size: number;
  readonly directories: Directories<Row>;
}

const LEVEL_BITS = 6;
/** The number of directories in a table, and of pages in a directory. */
export const LEVEL_SLOTS = 1 << LEVEL_BITS;
const LEVEL_MASK = LEVEL_SLOTS - 1;
const PAGES = 1 << (2 * LEVEL_BITS);

export function emptyTable<Row>(): Table<Row> {
  return { size: 0, directories: {} };
}

export function get<Row>(table: Table<Row>, key: string): Row | undefined {
  const hash = hashOf(key);
  const page = table.directories[hash >>> LEVEL_BITS]?.[hash & LEVEL_MASK];
  return page === undefined ? undefined : rowIn(page, key);
}

/** Returns a row that must exist, because another row or a timer refers to it. Throws if it does not. */
export function existing<Row>(table: Table<Row>, key: string): Row {
  const row = get(table, key);
  if (row === undefined) throw new Error(`there is no row ${key}`);
  return row;
}

/** Returns the table with the changes applied; a null row is a removal. Returns the same object if nothing changes. */
export function changedTable<Row>(
  table: Table<Row>,
  changes: Iterable<readonly [key: string, row: Row | null]>,
): Table<Row> {
  const rewrite = new Rewrite(table.directories);
  let { size } = table;
  for (const [key, row] of changes) {
    rewrite.change(key, (before) => {
      size += Number(row !== null) - Number(before !== undefined);
      return row ?? undefined;
    });
  }
  const directories = rewrite.finish();
  return directories === table.directories ? table : { size, directories };
}

/** The most changes to apply without yielding. `COPIES_PER_YIELD` is the most rows that these changes may copy. */
const CHANGES_PER_YIELD = 4_096;
const COPIES_PER_YIELD = 65_536;

/**
 * Like {@link changedTable}, but if there are many changes, it applies them one directory at a time and yields in
 * between.
 */
export function* changedTableInterruptibly<Row>(
  table: Table<Row>,
  changes: Iterable<[key: string, row: Row | null]> & { readonly size: number },
): Interruptible<Table<Row>> {
  const copies = (changes.size * table.size) / PAGES;
  if (changes.size <= CHANGES_PER_YIELD && copies <= COPIES_PER_YIELD) {
    return changedTable(table, changes);
  }
  const byDirectory = new Map<number, [key: string, row: Row | null][]>();
  let count = 0;
  for (const change of changes) {
    const position = hashOf(change[0]) >>> LEVEL_BITS;
    const same = byDirectory.get(position);
    if (same === undefined) byDirectory.set(position, [change]);
    else same.push(change);
    if (++count % CHANGES_PER_YIELD === 0) yield;
  }
  let changed = table;
  for (const same of byDirectory.values()) {
    changed = changedTable(changed, same);
    yield;
  }
  return changed;
}

/** Yields all rows, in an order that depends only on their keys. */
export function* entries<Row>(table: Table<Row>): Generator<readonly [key: string, row: Row]> {
  for (const directory of Object.values(table.directories)) {
    for (const page of Object.values(directory)) {
      for (const [i, key] of page.keys.entries()) {
        visitRow();
        yield [key, page.rows[i] as Row];
      }
    }
  }
}

/**
 * Yields all pages. For scans that read every row and select few, this takes less than half the time of
 * {@link entries}. A page holds about 1/4,096 of the rows.
 */
export function* pagesOf<Row>(table: Table<Row>): Generator<RowPage<Row>> {
  for (const directory of Object.values(table.directories)) {
    for (const page of Object.values(directory)) {
      visitRows(page.keys.length);
      yield page;
    }
  }
}

/** Collects changes to the directories of a table, copying pages only as they change. */
export class Rewrite<Row> {
  readonly #directories: Directories<Row>;
  readonly #copies = new Map<number, OwnPage<Row>>();

  constructor(directories: Directories<Row>) {
    this.#directories = directories;
  }

  /** Replaces the row of `key` with the result of `next`. Undefined stands for no row. */
  change(key: string, next: (before: Row | undefined) => Row | undefined): void {
    const hash = hashOf(key);
    const copy = this.#copies.get(hash);
    const page = copy ?? this.#directories[hash >>> LEVEL_BITS]?.[hash & LEVEL_MASK] ?? NO_ROWS;
    const position = positionOf(page.keys, key);
    const before = page.keys[position] === key ? (page.rows[position] as Row) : undefined;
    visitRow();
    const after = next(before);
    if (after === before) return;
    if (copy !== undefined && before !== undefined && after !== undefined)
      copy.rows[position] = after;
    else this.#copies.set(hash, changedPage(page, position, key, after));
  }

  finish(): Directories<Row> {
    return withPages(this.#directories, this.#copies);
  }
}

/** Returns the 12-bit hash that selects the page of a key. */
export function hashOf(key: string): number {
  const hash = textHash(key);
  return (hash ^ (hash >>> 12) ^ (hash >>> 24)) & 4095;
}
