/**
 * Matches series names against the globs of one list of checks. Lists that differ in only a few globs share one
 * {@link GlobIndex}, so a small change does not rebuild the index.
 *
 * The results are the same as with a separate index. The shared index only grows, and each list ignores the patterns
 * that it does not have, so older lists stay valid. The index keeps no list and no state alive.
 */

import type { Interruptible } from '../store/interruptible.ts';
import { positionsIn } from '../store/list-changes.ts';
import { GlobIndex } from './glob-index.ts';
import type { Glob } from './glob.ts';

/** The shared index. It holds each distinct pattern once, under a number called its slot. */
interface Patterns {
  readonly index: GlobIndex;
  readonly slots: Map<string, number>;
}

/** The number of patterns to index before yielding to the event loop. */
const ADDED_PER_YIELD = 64;
/** The index is rebuilt once it has more patterns than twice the length of the list plus this number. */
const UNUSED_MAX = 256;

export class GlobList {
  readonly #patterns: Patterns;
  readonly #globs: readonly Glob[];
  readonly #slots: Int32Array;
  /**
   * Linked lists from slots to positions. `#first` has the first position with a slot's pattern, and `#next` the next
   * position with the same pattern; -1 ends a list.
   */
  readonly #first: Int32Array;
  readonly #next: Int32Array;
  readonly #answers = new WeakMap<readonly number[], readonly number[]>();

  private constructor(patterns: Patterns, globs: readonly Glob[], slots: Int32Array) {
    this.#patterns = patterns;
    this.#globs = globs;
    this.#slots = slots;
    this.#first = new Int32Array(patterns.slots.size).fill(-1);
    this.#next = new Int32Array(slots.length);
    for (let position = slots.length - 1; position >= 0; position--) {
      const slot = slots[position] as number;
      this.#next[position] = this.#first[slot] as number;
      this.#first[slot] = position;
    }
  }

  /** Creates a list. If `similar` is given, its index is reused, and only the patterns that it lacks are added. */
  static *of(globs: readonly Glob[], similar: GlobList | null = null): Interruptible<GlobList> {
    // Never share the index of an empty list. That list may be a global constant, whose index would collect the
    // patterns of all histories.
    const isShared =
      similar !== null &&
      similar.#globs.length > 0 &&
      similar.#patterns.slots.size <= 2 * globs.length + UNUSED_MAX;
    const patterns = isShared
      ? similar.#patterns
      : { index: new GlobIndex(), slots: new Map<string, number>() };
    const known = isShared ? similar.#slotsOf(globs) : undefined;
    const slots = known ?? new Int32Array(globs.length).fill(-1);
    let next = 0;
    while ((next = assignSlotsFrom(next, globs, patterns, slots)) < globs.length) yield;
    return new GlobList(patterns, globs, slots);
  }

  /**
   * Returns the slot of each glob that is the same object as a glob of this list, and -1 for the others. That is faster
   * than looking up their keys.
   */
  #slotsOf(globs: readonly Glob[]): Int32Array | undefined {
    return positionsIn(this.#globs, globs)?.map((position) => this.#slots[position] ?? -1);
  }

  /**
   * An object that is the same for all lists that share an index. Callers use it as the key of caches that carry over
   * from one list to the next.
   */
  get lineage(): object {
    return this.#patterns;
  }

  /**
   * Returns the positions of the globs that match a series name, in ascending order. Equal results may be the same
   * array.
   */
  matching(series: string): readonly number[] {
    const slots = this.#patterns.index.matching(series);
    const known = this.#answers.get(slots);
    if (known !== undefined) return known;
    const positions: number[] = [];
    for (const slot of slots) {
      for (let at = this.#first[slot] ?? -1; at >= 0; at = this.#next[at] as number) {
        positions.push(at);
      }
    }
    positions.sort((a, b) => a - b);
    this.#answers.set(slots, positions);
    return positions;
  }
}

/** Fills in `slots` from position `first` until it is time to yield, and returns the next position. */
function assignSlotsFrom(
  first: number,
  globs: readonly Glob[],
  patterns: Patterns,
  slots: Int32Array,
): number {
  let added = 0;
  for (let position = first; position < globs.length; position++) {
    if (slots[position] !== -1) continue;
    const glob = globs[position] as Glob;
    let slot = patterns.slots.get(glob.key);
    if (slot === undefined) {
      if (added++ === ADDED_PER_YIELD) return position;
      slot = patterns.slots.size;
      patterns.slots.set(glob.key, slot);
      patterns.index.add(glob, slot);
    }
    slots[position] = slot;
  }
  return globs.length;
}
