/**
 * Computes the overrides that replace one person and nobody else.
 *
 * An override replaces everybody on call. So to replace one person, an override must also name the colleagues who stay,
 * and a new override must begin whenever those colleagues change.
 */

import type { Shift } from '#fold/alerting/on-call/schedules/shifts.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

export type Period = Pick<Shift, 'people' | 'startsAt' | 'endsAt'>;

/**
 * Returns the overrides that put `takers` in the place of `replaced`, in each of the shifts that `replaced` has. Adjacent
 * periods with the same people become one override.
 */
export function* replacing(
  shifts: readonly Period[],
  replaced: string,
  takers: readonly string[],
): Interruptible<readonly Period[]> {
  const periods: Period[] = [];
  for (const { endsAt, people: before, startsAt } of shifts) {
    yield;
    if (!before.includes(replaced)) continue;
    const people = [...new Set(before.flatMap((name) => (name === replaced ? takers : name)))];
    const last = periods.at(-1);
    if (last?.endsAt === startsAt && isSameList(last.people.toSorted(), people.toSorted()))
      periods[periods.length - 1] = { ...last, endsAt };
    else periods.push({ people, startsAt, endsAt });
  }
  return periods;
}
