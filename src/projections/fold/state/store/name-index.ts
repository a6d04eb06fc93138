/**
 * Maps series names to ids, for any number of names.
 *
 * A single `Map` blocks the process for about 200 ms when it grows past a million names, and holds at most 2^24
 * entries. So the names are spread over several maps by a hash.
 */

import { textHash } from './text-hash.ts';

/** The number of maps, which must be a power of two. With two million names, each map has about 30,000. */
const PARTS = 64;

export class NameIndex {
  readonly #parts = Array.from({ length: PARTS }, () => new Map<string, number>());

  get(name: string): number | undefined {
    return this.#partOf(name).get(name);
  }

  set(name: string, id: number): void {
    this.#partOf(name).set(name, id);
  }

  delete(name: string): void {
    this.#partOf(name).delete(name);
  }

  #partOf(name: string): Map<string, number> {
    const hash = textHash(name);
    const part = this.#parts[(hash ^ (hash >>> 15)) & (PARTS - 1)];
    if (part === undefined) throw new Error('a hash gives no part');
    return part;
  }
}
