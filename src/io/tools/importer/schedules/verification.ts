/** Searches for a translation of a schedule that agrees with the shifts that the vendor has computed. */

import type { Period, Schedule } from '../account.ts';
import type { Difference } from '../conversion.ts';
import { coverageOfDraft, firstDifference, type Coverage } from './coverage.ts';
import type { SchedulePeople } from './people.ts';
import { translate, type Reading } from './translation.ts';

export interface Verified {
  readonly reading: Reading;
  /** Null if the translation agrees with the vendor, outside the vendor's overrides. */
  readonly difference: Difference | null;
}

export interface Expected {
  readonly range: Period;
  readonly coverage: Coverage;
  /** The times of the vendor's overrides, in which the coverage says nothing about the rotations. */
  readonly overridden: readonly Period[];
}

/**
 * Returns the first reading that agrees with the vendor, or else the reading that agrees for the longest time. Returns
 * null if no translation fits into a definition.
 */
export function verify(
  schedule: Schedule,
  people: SchedulePeople,
  { coverage, overridden, range }: Expected,
): Verified | null {
  const tried = new Set<string>();
  let best: Verified | null = null;
  for (const reading of readingsOf(schedule, people)) {
    const draft = translate(schedule.rotations, reading, range.from);
    const key = JSON.stringify(draft);
    const ours = tried.has(key) ? null : coverageOfDraft(draft, range);
    tried.add(key);
    if (ours === null) continue;
    const difference = firstDifference(coverage, ours, overridden);
    if (difference === null) return { reading, difference };
    if (difference.at > (best?.difference?.at ?? -Infinity)) best = { reading, difference };
  }
  return best;
}

/** Yields the ways to read a schedule, the most likely first. */
function* readingsOf({ zone }: Schedule, people: SchedulePeople): Generator<Reading> {
  // A vendor may keep a deleted user on call, or leave the user's turn empty, or pass the turn on.
  const kept: Reading['turnsOf'] = (turns) => turns.map((turn) => people.namesOf(turn));
  const emptied: Reading['turnsOf'] = (turns) =>
    kept(turns).map((names) => people.withoutMissing(names));
  const passedOn: Reading['turnsOf'] = (turns) =>
    emptied(turns).filter((names, i) => names.length > 0 || turns[i]?.length === 0);
  for (const turnsOf of [kept, emptied, passedOn]) {
    // In UTC, a turn has the same length when the clocks change.
    for (const clock of [zone, 'UTC']) {
      for (const skipsHiddenTurns of [false, true])
        yield { zone: clock, skipsHiddenTurns, turnsOf };
    }
  }
}
