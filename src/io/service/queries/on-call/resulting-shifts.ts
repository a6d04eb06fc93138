/** Computes the calendars that a change would give, so that a client can show them before it saves. */

import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';
import { withRenamedOverridePeople } from '#commands/on-call/overrides.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import type { StoredOverrides } from '#fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  rosterOf as rosterIn,
  type Roster,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { ResultingCalendar } from '../../api/people/absences.ts';
import { shiftJson } from './schedules.ts';

/** The most schedules whose calendars one answer has. */
const CALENDARS_MAX = 20;

export type RosterOf = (schedule: string) => Roster | undefined;

export function rostersIn(config: Config, stored: StoredOverrides): RosterOf {
  return (name) => {
    const schedule = directoryOf(config).schedules.get(name);
    return schedule && rosterIn(config, schedule, stored, localTimeIn);
  };
}

/** Returns the overrides and absences as they are after `edit`, which is called once for each list. */
export function editedOverrides(
  stored: StoredOverrides,
  edit: (list: readonly Override[], key: string) => readonly Override[],
): StoredOverrides {
  const edited = new Map<string, readonly Override[]>();
  return (key) => {
    const list = edited.get(key) ?? edit(stored(key), key);
    edited.set(key, list);
    return list;
  };
}

/** Returns the overrides and absences as they are after the people whom they put on call have been replaced. */
export function withReplacedPeople(
  stored: StoredOverrides,
  replace: (person: string) => string,
): StoredOverrides {
  return editedOverrides(stored, (list) =>
    list.map((each) => withRenamedOverridePeople(each, replace)),
  );
}

/** Returns the names of the schedules that back up one of the `names`. */
export function backupSchedulesOf(
  { schedules = [] }: Config,
  names: readonly string[],
): readonly string[] {
  return schedules
    .filter(({ backsUp }) => backsUp !== undefined && names.includes(backsUp))
    .map(({ name }) => name);
}

/** Returns the shifts of the schedules between two wall-clock times. A schedule with too many shifts is left out. */
export function* resultingCalendars(
  rosterOf: RosterOf,
  schedules: readonly string[],
  from: number,
  to: number,
): Interruptible<readonly ResultingCalendar[]> {
  const calendars: ResultingCalendar[] = [];
  for (const name of schedules.slice(0, CALENDARS_MAX)) {
    const roster = rosterOf(name);
    const shifts = roster && (yield* listShifts(roster, from, to));
    if (shifts) calendars.push({ name, shifts: shifts.map(shiftJson) });
  }
  return calendars;
}
