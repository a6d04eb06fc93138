/**
 * Rows by key in the order of their first writes, such as those that one entry writes to one table.
 *
 * Promise: it holds any number of rows. One Map would block the process for some 200 ms whenever it grows
 * past a million keys, and has at most 2^24 entries; so many keys are spread over several maps.
 */

import { hashOf } from './table.ts';

/** Keys in the first map, which needs no hash of ours. Few entries write more rows. */
const FIRST_MAX = 65_536;
/** So many consecutive ids share one of the other maps. */
const ID_BITS = 14;
/** Texts are spread over 64 other maps. */
const TEXT_MASK = 63;

/** Null removes the row. */
type Write<Key, Row> = [key: Key, row: Row | null];

export class LargeMap<Key extends string | number, Row> {
  readonly #keys: Key[] = [];
  readonly #rows: (Row | null)[] = [];
  /** The position of each key in both lists. */
  readonly #first = new Map<Key, number>();
  readonly #others: Map<Key, number>[] = [];

  get size(): number {
    return this.#keys.length;
  }

  /** Undefined if the row was not written, null if it was removed. */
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
   * The stored rows that are not written, then the written ones, as they are when the walk begins. Undefined stands
   * for each row that is passed over, so that the caller can pause there too.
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
