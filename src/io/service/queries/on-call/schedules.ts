/** Presents schedules as the API and the command line show them. All times are wall-clock times, not log times. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import { overridePeopleFields, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { isPersonIn } from '#fold/alerting/on-call/directory.ts';
import { coveredOverridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { isOverrideInEffect } from '#fold/alerting/on-call/schedules/schedules.ts';
import {
  listShifts,
  partsOf,
  RANGE_DAYS_MAX,
  SEARCHED_PARTS_MAX,
  SHIFTS_MAX,
  type Roster,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import { absentPerson } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import type { State } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type {
  ListedOverride,
  ListedShift,
  OnCallNow,
  ScheduleDetails,
} from '../../api/schedules.ts';

const RANGE_MS_MAX = RANGE_DAYS_MAX * DAY_MS;
const RANGE_MS_DEFAULT = 28 * DAY_MS;
/** The most known names that an error message lists. */
const NAMES_MAX = 20;

const TOO_LONG_HINT = 'ask for a shorter one';

/** Checks a range of shifts, and fills in its default end. */
export function shiftRange(
  from: number,
  to: number = from + RANGE_MS_DEFAULT,
): Parsed<{ readonly from: number; readonly to: number }> {
  if (to <= from) return bad(`the range ends at ${iso(to)}`, `give an end after ${iso(from)}`);
  return to - from > RANGE_MS_MAX
    ? bad(`the range has over ${RANGE_DAYS_MAX} days`, TOO_LONG_HINT)
    : good({ from, to });
}

export function* shiftsBetween(
  roster: Roster,
  from: number,
  to?: number,
): Interruptible<Parsed<readonly Shift[]>> {
  const range = shiftRange(from, to);
  if (!range.ok) return range;
  const shifts = yield* listShifts(roster, from, range.value.to);
  return shifts === null
    ? bad(`the range has over ${SHIFTS_MAX} shifts`, TOO_LONG_HINT)
    : good(shifts);
}

export function shiftJson(shift: Shift): ListedShift {
  return {
    ...shift,
    startsAt: iso(shift.startsAt),
    endsAt: iso(shift.endsAt),
  };
}

export function* onCallNow(roster: Roster, now: number): Interruptible<OnCallNow> {
  const { people, until } = yield* dutyFrom(roster, now, now + RANGE_MS_MAX);
  return {
    name: roster.schedule.name,
    people,
    until: until === null ? null : iso(until),
  };
}

export function* scheduleDetails(roster: Roster, now: number): Interruptible<ScheduleDetails> {
  const { config, overrides, schedule } = roster;
  const covered = yield* coveredOverridesInEffect(roster);
  const horizon = now + RANGE_MS_MAX;
  const { override, people, until } = yield* dutyFrom(roster, now, horizon);
  let next: ScheduleDetails['next'] = null;
  for (let at = until; at !== null && next === null;) {
    const duty: Duty = yield* dutyFrom(roster, at, horizon);
    const endsAt = duty.until === null ? null : iso(duty.until);
    if (duty.people.length > 0) next = { people: duty.people, startsAt: iso(at), endsAt };
    at = duty.until;
  }
  return {
    name: schedule.name,
    until: until === null ? null : iso(until),
    location: schedule.zone,
    ...(schedule.backsUp !== undefined && { backsUp: schedule.backsUp }),
    override,
    next,
    people: peopleInRotations(schedule.rotations),
    peopleOnCall: people,
    overrides: [...overrides, ...covered]
      .sort((a, b) => a.at - b.at)
      .reverse()
      .map((each) => overrideJson(config, each)),
  };
}

/** Returns the covered shifts of the schedule that no edit has taken from the absent person, each with its present people. */
function* coveredOverridesInEffect(roster: Roster): Interruptible<readonly ShownOverride[]> {
  const found: ShownOverride[] = [];
  for (const absence of roster.absences ?? []) {
    for (const each of coveredOverridesOf(absence, roster.schedule.name)) {
      const shifts = yield* listShifts(roster, each.startsAt, each.endsAt);
      const shift = shifts?.find(({ away }) =>
        away?.some(({ person }) => person === absentPerson(each)),
      );
      if (shift)
        found.push({ ...each, ...overridePeopleFields(shift.people), absenceId: absence.id });
    }
  }
  return found;
}

type ShownOverride = Override & { readonly absenceId?: string };

function overrideJson(config: Config, override: ShownOverride): ListedOverride {
  const people = peopleOfOverride(override);
  const missingPeople = people.filter((person) => !isPersonIn(config, person));
  return {
    id: override.id,
    people,
    ...(missingPeople.length > 0 && { missingPeople }),
    startsAt: iso(override.startsAt),
    endsAt: iso(override.endsAt),
    author: override.author,
    ...(override.user !== undefined && { user: override.user }),
    comment: override.comment,
    ...(override.absence && {
      absence: {
        ...(override.absenceId !== undefined && { id: override.absenceId }),
        person: override.absence.person,
        startsAt: iso(override.absence.startsAt),
        endsAt: iso(override.absence.endsAt),
      },
    }),
    createdAt: iso(override.at),
    ignored: !isOverrideInEffect(config, override),
  };
}

interface Duty {
  readonly people: readonly string[];
  /** The id of the override behind the first shift of the duty, or null if that shift comes from a rotation. */
  readonly override: string | null;
  readonly until: number | null;
}

/**
 * Returns who is on call at `from`, and until when. Adjacent shifts of the same people count as one duty, whether they come
 * from a rotation or an override. After {@link SEARCHED_PARTS_MAX} parts, the duty counts as ended.
 */
function* dutyFrom(roster: Roster, from: number, to: number): Interruptible<Duty> {
  let first: Shift | undefined;
  let until: number | null = null;
  let parts = 0;
  for (const part of partsOf(roster, from, to)) {
    first ??= part;
    if (!isSameList(part.people, first.people) || ++parts > SEARCHED_PARTS_MAX) {
      until = part.startsAt;
      break;
    }
    yield;
  }
  return { people: first?.people ?? [], override: first?.override ?? null, until };
}

/** Returns the error message for a schedule or a person that is not in the configuration. */
export function unknownName(
  kind: 'schedule' | 'person',
  name: string,
  known: readonly string[],
): string {
  const plural = kind === 'person' ? 'people' : 'schedules';
  const more = known.length > NAMES_MAX ? ', …' : '';
  const names = known.length === 0 ? `the configuration has no ${plural}` : `${plural}: `;
  return `unknown ${kind} ${JSON.stringify(name)}; ${names}${known.slice(0, NAMES_MAX).join(', ')}${more}`;
}

export function peopleOf({ config }: State): readonly string[] {
  const receivers = config?.command.config.receivers ?? [];
  return receivers.filter(({ isPerson }) => isPerson === true).map(({ name }) => name);
}

export function unknownPerson(state: State, name: string): string {
  return unknownName('person', name, peopleOf(state));
}

export function unknownSchedule({ config }: State, name: string): string {
  const known = (config?.command.config.schedules ?? []).map((each) => each.name);
  return unknownName('schedule', name, known);
}

function iso(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
