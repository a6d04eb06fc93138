/** Finds the shifts that a new absence passes to a cover, and what the person keeps of the shifts at its two ends. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { COVERED_SHIFTS_MAX, type Absence } from '#commands/on-call/overrides.ts';
import {
  partsOf,
  peopleAt,
  RANGE_DAYS_MAX,
  SEARCHED_PARTS_MAX,
  uncutStart,
  type Roster,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import type { Span } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Period } from './replacement.ts';
import { shiftsBetween } from './schedules.ts';

export interface CoveredPeriod extends Period {
  readonly schedule: string;
  /** The person who is on call in the place of the absent person. */
  readonly cover: string;
}

/** Returns the periods in which somebody takes the place of the absent person. The `rosters` include the absence. */
export function* coveredPeriods(
  rosters: readonly Roster[],
  absence: Absence,
): Interruptible<Parsed<readonly CoveredPeriod[]>> {
  const periods: CoveredPeriod[] = [];
  for (const roster of rosters) {
    const { name: schedule } = roster.schedule;
    const shifts = yield* shiftsBetween(roster, absence.startsAt, absence.endsAt);
    if (!shifts.ok)
      return bad(`in ${JSON.stringify(schedule)}, ${shifts.message}`, 'give an earlier end');
    for (const { away, endsAt, people, startsAt } of shifts.value) {
      yield;
      const cover = away?.find(({ person }) => person === absence.person)?.cover;
      if (cover === undefined) continue;
      const last = periods.at(-1);
      const isContinued =
        last?.schedule === schedule && last.endsAt === startsAt && isSameList(last.people, people);
      if (isContinued) periods[periods.length - 1] = { ...last, endsAt };
      else if (periods.push({ schedule, people, startsAt, endsAt, cover }) > COVERED_SHIFTS_MAX)
        return bad(`the absence has over ${COVERED_SHIFTS_MAX} shifts`, 'give an earlier end');
    }
  }
  return good(periods);
}

/**
 * Returns the times directly before and after a covered period in which the absent person is on call, if the absence
 * begins or ends with that period. The `roster` includes the absence. Times before `now` are left out.
 */
export function* keptParts(
  roster: Roster,
  { endsAt, person, startsAt }: Absence,
  covered: Span,
  now: number,
): Interruptible<readonly Span[]> {
  const kept: Span[] = [];
  const hasPerson = ({ people }: Pick<Shift, 'people'>): boolean => people.includes(person);
  const isCut = covered.startsAt === startsAt && startsAt > now;
  if (isCut && peopleAt(roster, startsAt - 1).includes(person)) {
    const start = yield* uncutStart(roster, { people: [], startsAt, endsAt }, hasPerson);
    kept.push({ startsAt: Math.max(start, now), endsAt: startsAt });
  }
  if (covered.endsAt !== endsAt) return kept;
  let until = endsAt;
  let count = 0;
  for (const part of partsOf(roster, endsAt, endsAt + RANGE_DAYS_MAX * DAY_MS)) {
    if (!hasPerson(part) || ++count > SEARCHED_PARTS_MAX) break;
    until = part.endsAt;
    yield;
  }
  return until === endsAt ? kept : [...kept, { startsAt: endsAt, endsAt: until }];
}
