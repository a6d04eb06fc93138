/**
 * Splits the state into the pages that a snapshot stores, and restores it from them.
 *
 * Promise: an unchanged page is the same object as in the previous snapshot, so stored pages are
 * recognised without being read; every part of the state is in exactly one page.
 */

import { INITIAL_STATE } from '../initial.ts';
import { pageOfNumbered, type Page } from '../store/pages.ts';
import {
  pageOfRows,
  rowsByKey,
  type KeysAndRows,
  type RowPage,
  type UnderKeys,
} from '../store/row-page.ts';
import type { Steps } from '../store/steps.ts';
import type { Table } from '../store/table.ts';
import type { Layout } from './layout.ts';
import { definitionOf, formOf, namesOf, TABLES, type State, type TableName } from '../tables.ts';

/** A page as the state has it, with its path, such as `alerts/3/17`. */
export interface StatePage {
  readonly path: string;
  readonly page: object;
}

type Levels = Readonly<Record<string, Readonly<Record<string, object>>>>;

const NAMES = Object.keys(TABLES) as readonly TableName[];
/** The order in which stores and backups have their pages. */
const PAGE_ORDER: readonly TableName[] = [
  ...namesOf('whole'),
  ...namesOf('keyed'),
  ...namesOf('numbered'),
  ...namesOf('timers'),
];

/** All pages, in a fixed order of paths. */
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

/** The directories of a table, each with its pages; a page of timers is a directory of a minute. */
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

/** A page as it is stored and shown: rows under their keys, which `underKeys` puts there. */
export function storedPage({ path, page }: StatePage, underKeys: UnderKeys = rowsByKey): object {
  switch (layoutOf(path)) {
    case 'keyed':
    case 'numbered':
      return underKeys(storedRows(path, page as KeysAndRows, underKeys));
    case 'timers':
      return mapped(page as Buckets<RowPage<unknown>>, underKeys);
    case undefined:
    case 'whole':
      return page;
  }
}

/** The same for a node, which must not wait for a large row. */
export function* storedPageInSteps({ path, page }: StatePage, underKeys: UnderKeys): Steps<object> {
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
      return mapped(decoded as Buckets<Rows>, pageOfRows);
    // A page that belongs to no table is refused when the state is restored.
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
type Buckets<Page> = Readonly<Record<string, Page>>;

function layoutOf(path: string): Layout | undefined {
  return definitionOf(tableOf(path))?.layout;
}

/** The name of the table that has the page at `path`. */
export function tableOf(path: string): string {
  return path.split('/', 1)[0] as string;
}

function mapped<From, To>(buckets: Buckets<From>, convert: (bucket: From) => To): Buckets<To> {
  return Object.fromEntries(Object.entries(buckets).map(([low, each]) => [low, convert(each)]));
}

/** The chunks of a snapshot are not a valid state; the store is unchanged. */
export class UnusableSnapshot extends Error {}

/**
 * Restores a state from its pages. Throws an Error that names the page when its path belongs to no
 * part of the state; the hash of a page proves its content.
 */
export function stateFrom(pages: Iterable<StatePage>): State {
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

/** The number of rows by table. */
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
    size += (page as Page<unknown>).keys.length;
  }
  return size;
}
