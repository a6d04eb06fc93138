/**
 * A page of rows by text key: the keys in order, and the rows in the same order.
 *
 * Promise: a page never changes, and equal rows are equal pages for every history. Two lists are
 * copied thirty times as fast as an object with as many keys (measured with 24), and a page in
 * which only rows change keeps its list of keys.
 */

export interface RowPage<Row> {
  /** In the order of UTF-16 units, each once. */
  readonly keys: readonly string[];
  /** `rows[i]` belongs to `keys[i]`. */
  readonly rows: readonly Row[];
}

/** A new page that is not shared yet: its rows may be replaced in place. */
export interface OwnPage<Row> extends RowPage<Row> {
  readonly rows: Row[];
}

export const NO_ROWS: RowPage<never> = { keys: [], rows: [] };

/** The index of the first key that is not before `key`. */
export function positionOf(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function rowIn<Row>({ keys, rows }: RowPage<Row>, key: string): Row | undefined {
  const position = positionOf(keys, key);
  return keys[position] === key ? rows[position] : undefined;
}

/**
 * A copy in which `key` at index `position` has another row; undefined removes it. The lists are
 * allocated with their exact length, because a growing list uses up to twice the memory, and pages
 * are kept for long.
 */
export function changedPage<Row>(
  { keys, rows }: RowPage<Row>,
  position: number,
  key: string,
  row: Row | undefined,
): OwnPage<Row> {
  const isThere = keys[position] === key;
  if (row === undefined)
    return { keys: keys.toSpliced(position, 1), rows: rows.toSpliced(position, 1) };
  if (!isThere) {
    return { keys: keys.toSpliced(position, 0, key), rows: rows.toSpliced(position, 0, row) };
  }
  const changed = rows.slice();
  changed[position] = row;
  return { keys, rows: changed };
}

/** Rows with their keys, which are texts or whole numbers, in order. */
export interface KeysAndRows {
  readonly keys: readonly string[] | readonly number[];
  readonly rows: readonly unknown[];
}

/** Puts rows under their keys, in the form that a snapshot or a tool needs. */
export type UnderKeys = (rows: KeysAndRows) => object;

/** The rows by key, as snapshots store them and tools print them. */
export function rowsByKey({ keys, rows }: KeysAndRows): object {
  return Object.fromEntries(keys.map((key, i) => [key, rows[i]]));
}

/** The inverse of {@link rowsByKey}, for a page from a store. */
export function pageOfRows<Row>(rows: Readonly<Record<string, Row>>): RowPage<Row> {
  const keys: string[] = [];
  for (const key in rows) keys.push(key);
  keys.sort();
  return { keys, rows: keys.map((key) => rows[key] as Row) };
}
