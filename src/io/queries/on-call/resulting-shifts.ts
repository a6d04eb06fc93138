/** Computes the calendars that a change would give, so that a client can show them before it saves. */

import { listShifts } from '../../../projections/on-call/schedules/shifts.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import type { ResultingCalendar } from '../../api/people/absences.ts';
import type { RosterOf } from './own-backups.ts';
import { shiftJson } from './schedules.ts';

/** The most schedules whose calendars one answer has. */
const CALENDARS_MAX = 20;

/** Returns the shifts of the schedules between two wall-clock times. A schedule with too many shifts is left out. */
export function* resultingCalendars(
  rosterOf: RosterOf,
  schedules: readonly string[],
  from: number,
  to: number,
): Steps<readonly ResultingCalendar[]> {
  const calendars: ResultingCalendar[] = [];
  for (const name of schedules.slice(0, CALENDARS_MAX)) {
    const roster = rosterOf(name);
    const shifts = roster && (yield* listShifts(roster, from, to));
    if (shifts) calendars.push({ name, shifts: shifts.map(shiftJson) });
  }
  return calendars;
}
