/**
 * A binary heap of items by their due time, the earliest first. Each item has its index, so that it
 * can be removed without a search.
 */

import { byTimeThenKey, type Timer } from './timers.ts';

export interface Waiting extends Timer {
  readonly integration: string;
  /** Its index in the heap, which writes it. */
  place: number;
}

export class DueHeap {
  readonly #items: Waiting[] = [];

  get size(): number {
    return this.#items.length;
  }

  get first(): Waiting | undefined {
    return this.#items[0];
  }

  add(item: Waiting): void {
    this.#items.push(item);
    this.#rise(item, this.#items.length - 1);
  }

  remove(item: Waiting): void {
    const last = this.#items.pop();
    if (last === undefined || last === item) return;
    this.#rise(last, item.place);
    this.#sink(last, last.place);
  }

  /** The first items with `at <= now`, at most `countMax`, in order. They are not removed. */
  due(now: number, countMax: number): Waiting[] {
    const due: Waiting[] = [];
    for (let { first } = this; first !== undefined && first.at <= now; { first } = this) {
      if (due.length >= countMax) break;
      due.push(first);
      this.remove(first);
    }
    for (const item of due) this.add(item);
    return due;
  }

  /** Puts an item at `place`, or above it if it is due before its parent. */
  #rise(item: Waiting, place: number): void {
    let at = place;
    while (at > 0) {
      const above = (at - 1) >>> 1;
      const parent = this.#items[above] as Waiting;
      if (byTimeThenKey(parent, item) <= 0) break;
      this.#put(parent, at);
      at = above;
    }
    this.#put(item, at);
  }

  #sink(item: Waiting, place: number): void {
    let at = place;
    for (;;) {
      let below = 2 * at + 1;
      const [left, right] = [this.#items[below], this.#items[below + 1]];
      if (left === undefined) break;
      if (right !== undefined && byTimeThenKey(right, left) < 0) below++;
      const child = this.#items[below] as Waiting;
      if (byTimeThenKey(item, child) <= 0) break;
      this.#put(child, at);
      at = below;
    }
    this.#put(item, at);
  }

  #put(item: Waiting, place: number): void {
    this.#items[place] = item;
    item.place = place;
  }
}
