/**
 * Pages of state as rows with readable keys: a series by its id, an alert by its
 * fingerprint, an audit event by its number, a timer by its key and time.
 */

import { rowsByKey, type KeysAndRows, type RowPage } from './row-page.ts';
import { definitionOf, formOf } from '../tables.ts';

/** One row of a table of the state, as it is stored. */
export interface StateRow {
  readonly table: string;
  readonly key: string;
  readonly row: unknown;
}

/** The rows of the page at `path`, such as `alerts/3/17`. */
export function* rowsOfPage(path: string, page: object): Generator<StateRow> {
  const [table = '', high, low] = path.split('/');
  const definition = definitionOf(table);
  if (definition?.layout === 'timers') {
    yield* timersOf(table, page);
  } else if (definition?.layout === 'keyed' || definition?.layout === 'numbered') {
    const { keys, rows } = page as KeysAndRows;
    const form = formOf(table);
    for (const [i, key] of keys.entries()) {
      yield {
        table,
        key: typeof key === 'string' ? key : String(rowId(Number(high), Number(low), key)),
        row: form === undefined ? rows[i] : form.stored(rows[i], rowsByKey),
      };
    }
  } else if (definition?.layout === 'whole' && definition.rows === 'whole') {
    yield { table, key: table, row: page };
  } else {
    // Also used for a page of a later build with an unknown layout, because most tables have rows
    // by key.
    for (const [key, row] of Object.entries(page)) yield { table, key, row };
  }
}

/** As `projections/store/pages.ts` lays ids out: 64 pages of 1,024 rows in a directory. */
function rowId(high: number, low: number, local: number): number {
  return (high * 64 + low) * 1_024 + local;
}

/** The page has buckets of key → time. A key may have two times, so both identify the row. */
function* timersOf(table: string, page: object): Generator<StateRow> {
  for (const bucket of Object.values(page)) {
    const { keys, rows } = bucket as RowPage<number>;
    for (const [i, key] of keys.entries()) yield { table, key: `${key}@${rows[i]}`, row: rows[i] };
  }
}
