/**
 * Splits the state into the pages that a snapshot stores, and restores the state from these pages.
 *
 * Every part of the state is in exactly one page. An unchanged page is the same object as in the previous snapshot, so
 * the snapshot writer can skip it without reading it.
 */

import { INITIAL_STATE } from '../initial.ts';
import { mapValues } from '../store/collections.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { pageOfNumbered, type StorePage } from '../store/paged-table.ts';
import {
  pageOfRows,
  rowsByKey,
  type KeysAndRows,
  type RowPage,
  type UnderKeys,
} from '../store/row-page.ts';
import type { Table } from '../store/table.ts';
import {
  definitionOf,
  formOf,
  namesOf,
  TABLES,
  type KeptState,
  type State,
  type TableName,
} from '../tables.ts';
import type { Layout } from './layout.ts';

/** A page in its in-memory form, with its path, such as `alerts/3/17`. */
export interface StatePage {
  readonly path: string;
  readonly page: object;
}

type Levels = Readonly<Record<string, Readonly<Record<string, object>>>>;

const NAMES = Object.keys(TABLES) as readonly TableName[];
/** The order of the tables' pages in snapshot stores and backups. */
const PAGE_ORDER: readonly TableName[] = [
  ...namesOf('whole'),
  ...namesOf('keyed'),
  ...namesOf('numbered'),
  ...namesOf('timers'),
];

/** Yields all pages of the state, in a fixed order. */
export function* pagesOf(state: State): Generator<StatePage> {
  for (const name of PAGE_ORDER) {
    const table = TABLES[name];
    if (table.layout === 'whole') {
      const hasPage = table.hasPage as (row: unknown) => boolean;
      if (hasPage(state[name])) yield { path: name, page: state[name] as object };
    } else {
      yield* pagesUnder(name, levelsOf(state, name));
    }
  }
}

/** Returns a table as two levels: directories, and the pages in each. For timers, the first level is the minute. */
function levelsOf(state: State, name: TableName): Levels {
  return TABLES[name].layout === 'keyed'
    ? (state[name] as Table<unknown>).directories
    : (state[name] as Levels);
}

function* pagesUnder(name: string, levels: Levels): Generator<StatePage> {
  for (const [high, directory] of Object.entries(levels)) {
    for (const [low, page] of Object.entries(directory)) {
      yield { path: `${name}/${high}/${low}`, page };
    }
  }
}

/**
 * Converts a page to the form in which it is stored and shown: an object that maps keys to rows. `underKeys` builds
 * that object.
 */
export function storedPage({ path, page }: StatePage, underKeys: UnderKeys = rowsByKey): object {
  switch (layoutOf(path)) {
    case 'keyed':
    case 'numbered':
      return underKeys(storedRows(path, page as KeysAndRows, underKeys));
    case 'timers':
      return mapValues(page as Buckets<RowPage<unknown>>, underKeys);
    case undefined:
    case 'whole':
      return page;
  }
}

/** Like {@link storedPage}, but yields while it converts large rows, so that a running node does not stall. */
export function* storedPageInterruptibly(
  { path, page }: StatePage,
  underKeys: UnderKeys,
): Interruptible<object> {
  const form = formOf(tableOf(path));
  if (form?.prepared === undefined) return storedPage({ path, page }, underKeys);
  const rows: unknown[] = [];
  for (const row of (page as KeysAndRows).rows) rows.push(yield* form.prepared(row));
  return storedPage({ path, page: { ...page, rows } }, underKeys);
}

/** Converts a decoded page into the form that the fold creates. */
export function restoredPage(path: string, decoded: object): object {
  switch (layoutOf(path)) {
    case 'keyed':
      return restoredRows(path, pageOfRows(decoded as Rows));
    case 'numbered':
      return restoredRows(path, pageOfNumbered(decoded as Rows));
    case 'timers':
      return mapValues(decoded as Buckets<Rows>, pageOfRows);
    // A page of an unknown table passes through here. `stateFrom` rejects it later.
    case undefined:
    case 'whole':
      return decoded;
  }
}

function storedRows(path: string, page: KeysAndRows, underKeys: UnderKeys): KeysAndRows {
  const form = formOf(tableOf(path));
  return form === undefined
    ? page
    : { keys: page.keys, rows: page.rows.map((row) => form.stored(row, underKeys)) };
}

function restoredRows(path: string, page: KeysAndRows): KeysAndRows {
  const form = formOf(tableOf(path));
  return form === undefined
    ? page
    : { keys: page.keys, rows: page.rows.map((row) => form.restored(row)) };
}

type Rows = Readonly<Record<string, unknown>>;
type Buckets<StorePage> = Readonly<Record<string, StorePage>>;

function layoutOf(path: string): Layout | undefined {
  return definitionOf(tableOf(path))?.layout;
}

/** Returns the name of the table that the page at `path` belongs to. */
export function tableOf(path: string): string {
  return path.split('/', 1)[0] as string;
}

/** Thrown when the chunks of a snapshot do not form a valid state. The store is left unchanged. */
export class UnusableSnapshot extends Error {}

/**
 * Restores a state from its pages. Throws an error that names the page if its path belongs to no table. The content of
 * a page is not validated, because its hash has already verified it.
 */
export function stateFrom(pages: Iterable<StatePage>): KeptState {
  const state: Record<string, object> = {};
  for (const { path, page } of pages) {
    const [name = '', high = '', low = ''] = path.split('/');
    const layout = definitionOf(name)?.layout;
    if (layout === 'whole' && path === name) {
      state[name] = page;
    } else if (layout === undefined || layout === 'whole' || low === '') {
      throw new Error(`page ${path} belongs to no part of the state`);
    } else if (layout === 'keyed') {
      const table = (state[name] ??= { size: 0, directories: {} }) as MutableTable;
      table.size += (page as RowPage<unknown>).keys.length;
      (table.directories[high] ??= {})[low] = page;
    } else {
      const levels = (state[name] ??= {}) as MutableLevels;
      (levels[high] ??= {})[low] = page;
    }
  }
  return { ...INITIAL_STATE, ...state };
}

type MutableLevels = Record<string, Record<string, object>>;

interface MutableTable {
  size: number;
  readonly directories: MutableLevels;
}

/** Returns the number of rows of each table whose size is shown. */
export function sizesOf(state: State): Readonly<Record<string, number>> {
  const sizes: Record<string, number> = {};
  for (const name of NAMES) {
    const { counted } = TABLES[name];
    if (counted === 'never') continue;
    const size = sizeOf(state, name);
    if (size > 0 || counted === 'always') sizes[name] = size;
  }
  return sizes;
}

function sizeOf(state: State, name: TableName): number {
  if (TABLES[name].layout === 'keyed') return (state[name] as Table<unknown>).size;
  let size = 0;
  for (const { page } of pagesUnder(name, state[name] as Levels)) {
    size += (page as StorePage<unknown>).keys.length;
  }
  return size;
}
