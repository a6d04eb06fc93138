/**
 * A binary min-heap of items, ordered by due time. Each item stores its own index, so that it can be removed without a
 * search.
 */

import { byTimeThenKey, type Timer } from './timers.ts';

export interface Waiting extends Timer {
  readonly integration: string;
  /** The item's index in the heap. The heap maintains this field. */
  position: number;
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
    this.#rise(last, item.position);
    this.#sink(last, last.position);
  }

  /** Returns up to `countMax` items with `at <= now`, earliest first. They stay in the heap. */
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

  /** Places an item at `position`, and moves it up while it is due before its parent. */
  #rise(item: Waiting, position: number): void {
    let at = position;
    while (at > 0) {
      const above = (at - 1) >>> 1;
      const parent = this.#items[above] as Waiting;
      if (byTimeThenKey(parent, item) <= 0) break;
      this.#put(parent, at);
      at = above;
    }
    this.#put(item, at);
  }

  #sink(item: Waiting, position: number): void {
    let at = position;
    for (;;) {
      let below = 2 * at + 1;
      const left = this.#items[below];
      const right = this.#items[below + 1];
      if (left === undefined) break;
      if (right !== undefined && byTimeThenKey(right, left) < 0) below++;
      const child = this.#items[below] as Waiting;
      if (byTimeThenKey(item, child) <= 0) break;
      this.#put(child, at);
      at = below;
    }
    this.#put(item, at);
  }

  #put(item: Waiting, position: number): void {
    this.#items[position] = item;
    item.position = position;
  }
}
