/**
 * Works out where a running escalation stands after steps of its policy were inserted or removed.
 *
 * If the escalation kept its step number, removing a step that it has taken would skip the next person, and inserting a
 * step in front would page the same person twice.
 */

import { isSameList } from '#state/store/collections.ts';

/** The names that each step of a policy notifies, sorted. */
export type StepNames = readonly (readonly string[])[];

/**
 * Maps the number of old steps that an escalation has taken to the number of new steps that count as taken. The index
 * is the old number, from 0.
 */
export type StepPositions = readonly number[];

/** Returns undefined if each escalation keeps its step number. */
export function stepPositions(before: StepNames, after: StepNames): StepPositions | undefined {
  // With as many steps as before, the edit has changed whom each step notifies.
  if (before.length === after.length) return undefined;
  const numbers = newNumbers(before, after);
  const positions: number[] = [];
  let reached = 0;
  for (let taken = 0; taken <= before.length; taken++) {
    // A step without a counterpart counts as replaced by the step that is now in its place.
    if (taken > 0) reached = numbers[taken - 1] ?? reached + 1;
    const coming = numbers.slice(taken).filter((each) => each !== undefined);
    // Never pass a step that is still to come.
    const limit = Math.min(...coming.map((each) => each - 1), after.length);
    // At step 0, the taken steps were removed. If they are put back in front, they must not be taken again.
    positions.push(taken === 0 && coming.length > 0 ? limit : Math.min(reached, limit));
  }
  const isUnchanged = positions.every((each, taken) => each === Math.min(taken, after.length));
  return isUnchanged ? undefined : positions;
}

/** Returns the new number of each old step, counting from 1, or undefined for a step that was removed. */
function newNumbers(before: StepNames, after: StepNames): readonly (number | undefined)[] {
  const numbers: (number | undefined)[] = before.map(() => undefined);
  const free = new Map(after.entries());
  const pairBy = (matches: (old: readonly string[], names: readonly string[]) => boolean): void => {
    for (const isInPlace of [true, false]) {
      for (const [i, old] of before.entries()) {
        if (numbers[i] !== undefined) continue;
        const [k] =
          [...free].find(([at, names]) => (!isInPlace || at === i) && matches(old, names)) ?? [];
        if (k === undefined) continue;
        numbers[i] = k + 1;
        free.delete(k);
      }
    }
  };
  pairBy(isSameList);
  pairBy((old, names) => old.some((name) => names.includes(name)));
  return numbers;
}
