/** Joins the shifts of a person, who may share them with changing colleagues, into periods. */

import type { ListedShift } from '#service/api/schedules.ts';

type Period = Pick<ListedShift, 'people' | 'startsAt' | 'endsAt'>;

/** Returns the periods in which a person is on call without a break, however often their colleagues change. */
export function periodsOnCall(shifts: readonly Period[], person: string): readonly Period[] {
  const periods: Period[] = [];
  for (const { endsAt, startsAt } of shifts.filter(({ people }) => people.includes(person))) {
    const last = periods.at(-1);
    if (last?.endsAt === startsAt) periods[periods.length - 1] = { ...last, endsAt };
    else periods.push({ people: [person], startsAt, endsAt });
  }
  return periods;
}
