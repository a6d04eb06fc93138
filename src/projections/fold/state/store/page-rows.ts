/**
 * Converts pages of the state into rows with readable keys. A series is keyed by its id, an alert by its fingerprint,
 * an audit event by its number, and a timer by its key and time.
 */

import { definitionOf, formOf } from '../tables.ts';
import { rowsByKey, type KeysAndRows, type RowPage } from './row-page.ts';

/** One row of a table of the state, as it is stored. */
export interface StateRow {
  readonly table: string;
  readonly key: string;
  readonly row: unknown;
}

/** Yields the rows of the page at `path`, such as `alerts/3/17`. */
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
    // This branch also handles a table of a newer build whose layout is unknown, because most tables map keys to rows.
    for (const [key, row] of Object.entries(page)) yield { table, key, row };
  }
}

/** Computes the id of a row from its position. As in `paged-table.ts`, a directory has 64 pages of 1,024 rows. */
function rowId(high: number, low: number, local: number): number {
  return (high * 64 + low) * 1_024 + local;
}

/**
 * Yields the timers of a page, which consists of buckets that map keys to times. The same key can have two timers, so
 * the row's key includes the time.
 */
function* timersOf(table: string, page: object): Generator<StateRow> {
  for (const bucket of Object.values(page)) {
    const { keys, rows } = bucket as RowPage<number>;
    for (const [i, key] of keys.entries()) yield { table, key: `${key}@${rows[i]}`, row: rows[i] };
  }
}
