/**
 * The globs of one list of checks, over an index that lists share when they differ in few of them.
 *
 * Promise: the answers are those of a {@link GlobIndex} of the same globs. The shared index only grows, and a list ignores
 * the patterns that it lacks, so an earlier list stays valid. It refers to no list and no state.
 */

import { positionsIn } from '../store/list-changes.ts';
import type { Steps } from '../store/steps.ts';
import { GlobIndex } from './glob-index.ts';
import type { Glob } from './glob.ts';

/** Each pattern is in the index once, under its slot. */
interface Patterns {
  readonly index: GlobIndex;
  readonly slots: Map<string, number>;
}

/** Patterns that are added between two pauses: some milliseconds. */
const ADDED_PER_STEP = 64;
/** The index is built again when it has more patterns than this beside twice those of the list. */
const UNUSED_MAX = 256;

export class GlobList {
  readonly #patterns: Patterns;
  readonly #globs: readonly Glob[];
  readonly #slots: Int32Array;
  /** By slot the first position with that pattern, and by position the next one; -1 for none. */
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

  /** With `similar`, only the patterns that it lacks are indexed. */
  static *of(globs: readonly Glob[], similar: GlobList | null = null): Steps<GlobList> {
    // An empty list may be a constant, which must not collect the patterns of all histories.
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
    while ((next = placeFrom(next, globs, patterns, slots)) < globs.length) yield;
    return new GlobList(patterns, globs, slots);
  }

  /** The slots of those globs that are objects of this list, else -1. Their texts take longer to look up. */
  #slotsOf(globs: readonly Glob[]): Int32Array | undefined {
    return positionsIn(this.#globs, globs)?.map((position) => this.#slots[position] ?? -1);
  }

  /** The same object for all lists that share an index: a key for what is carried from one to the next. */
  get lineage(): object {
    return this.#patterns;
  }

  /** The positions of the globs that match a series name, ascending. Equal answers may be the same list. */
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

/** Fills `slots` until a pause is due, and returns the next position. */
function placeFrom(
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
      if (added++ === ADDED_PER_STEP) return position;
      slot = patterns.slots.size;
      patterns.slots.set(glob.key, slot);
      patterns.index.add(glob, slot);
    }
    slots[position] = slot;
  }
  return globs.length;
}
