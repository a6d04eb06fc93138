/**
 * A map for very many rows, such as the rows that one entry writes to a table. It iterates in the order in which the
 * keys were first written.
 *
 * A single `Map` blocks the process for about 200 ms when it grows past a million keys, and holds at most 2^24 entries.
 * So large numbers of keys are spread over several maps.
 */

import { hashOf } from './table.ts';

/**
 * The number of keys that go into the first map, for which no extra hash is computed. Few entries write more rows than
 * this.
 */
const FIRST_MAX = 65_536;
/** Beyond the first map, each run of 2^ID_BITS consecutive ids shares one map. */
const ID_BITS = 14;
/** Beyond the first map, string keys are spread over 64 maps. */
const TEXT_MASK = 63;

/** One write to a table. A null row marks a removal. */
type Write<Key, Row> = [key: Key, row: Row | null];

export class LargeMap<Key extends string | number, Row> {
  readonly #keys: Key[] = [];
  readonly #rows: (Row | null)[] = [];
  /** Maps each key to its index in `#keys` and `#rows`. */
  readonly #first = new Map<Key, number>();
  readonly #others: Map<Key, number>[] = [];

  get size(): number {
    return this.#keys.length;
  }

  /** Returns the row, null if it was removed, or undefined if it was never written. */
  get(key: Key): Row | null | undefined {
    const position = this.#positionOf(key);
    return position === undefined ? undefined : this.#rows[position];
  }

  set(key: Key, row: Row | null): void {
    const position = this.#positionOf(key);
    if (position !== undefined) {
      this.#rows[position] = row;
      return;
    }
    const positions =
      this.size < FIRST_MAX ? this.#first : (this.#others[partOf(key)] ??= new Map());
    positions.set(key, this.size);
    this.#keys.push(key);
    this.#rows.push(row);
  }

  *[Symbol.iterator](): Generator<Write<Key, Row>> {
    for (let i = 0; i < this.size; i++) yield [this.#keys[i] as Key, this.#rows[i] as Row | null];
  }

  /**
   * Iterates over `stored` with the writes in this map applied: first the stored rows that were not written, then the
   * written rows. Writes during the iteration are not seen. Yields undefined for each skipped row, so that the caller
   * can yield to the event loop.
   */
  *over(stored: Iterable<readonly [Key, Row]>): Generator<readonly [Key, Row] | undefined> {
    const rows = this.#rows.slice();
    for (const entry of stored) {
      const isWritten = rows.length > 0 && (this.#positionOf(entry[0]) ?? Infinity) < rows.length;
      yield isWritten ? undefined : entry;
    }
    for (const [i, row] of rows.entries()) {
      yield row === null ? undefined : [this.#keys[i] as Key, row];
    }
  }

  #positionOf(key: Key): number | undefined {
    const position = this.#first.get(key);
    if (position !== undefined || this.size <= FIRST_MAX) return position;
    return this.#others[partOf(key)]?.get(key);
  }
}

function partOf(key: string | number): number {
  return typeof key === 'number' ? key >>> ID_BITS : hashOf(key) & TEXT_MASK;
}
