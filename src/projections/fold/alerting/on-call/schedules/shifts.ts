/**
 * Decides who is on call in a schedule, and lists its shifts in a range of time. Rotations apply first, then overrides,
 * then absences, and `backs_up` last.
 *
 * The shifts cover the whole range. The computation skips from one
 * instant at which the people can change to the next. So its cost depends on the number of shifts and of time interval
 * boundaries, not on the length of the range.
 */

import type { Config, IntervalPart } from '#commands/config/config.ts';
import { ABSENCES } from '#commands/on-call/overrides.ts';
import type { OnCallSchedule, Rotation } from '#commands/on-call/schedules.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { LocalTimeIn } from '../../muting/muting.ts';
import { directoryOf } from '../directory.ts';
import { clockChange, firstInstantAtLocalTime, latestLocalTime } from './local-times.ts';
import type { StoredOverrides } from './overrides.ts';
import {
  examineRotations,
  isOverrideInEffect,
  peopleOfShift,
  remainingPeople,
  shiftNumber,
  type ExaminedRotations,
} from './schedules.ts';
import { absentPerson, Covers, Moment, relievedPeople, type Seat } from './stand-ins.ts';

export const SHIFTS_MAX = 10_000;
export const RANGE_DAYS_MAX = 400;
/**
 * The most parts that one search examines before it gives up. Very short turns can cut a single shift into millions of
 * parts, for example if a later rotation fills the empty turns with the same person.
 */
export const SEARCHED_PARTS_MAX = 100_000;

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;
const LOOK_BACK_MS = 3_650 * DAY_MINUTES * MINUTE_MS;

export interface Shift {
  /** The people on call. The list is empty for a gap. */
  readonly people: readonly string[];
  readonly startsAt: number;
  readonly endsAt: number;
  /** The id of the override that created this shift. Absent for a regular shift. */
  readonly override?: string;
  /** The people who would be on call but are away, each with the person who is on call in their place. */
  readonly away?: readonly { readonly person: string; readonly cover: string }[];
  /** The people whom `backs_up` passes over. */
  readonly passedOver?: readonly string[];
  /** Marks past time for which it is not known who was on call. */
  readonly unknown?: true;
  /** Marks past time in which the schedule did not exist. */
  readonly noSchedule?: true;
}

/**
 * Everything needed to compute the shifts of one schedule. All times are wall-clock times, so `localTimeIn` must not
 * apply a correction for log time.
 */
export interface Roster {
  readonly config: Config;
  readonly schedule: OnCallSchedule;
  /** The overrides of the schedule, oldest first. */
  readonly overrides: readonly Override[];
  /** The stored absences of all people, oldest first. */
  readonly absences?: readonly Override[];
  /** The overrides of the schedule that this schedule backs up. */
  readonly backedUpOverrides?: readonly Override[];
  readonly localTimeIn: LocalTimeIn;
  /** The shifts of a past period as they were served, in order and without holes. In that period they replace the schedule. */
  readonly served?: readonly Shift[];
}

export function rosterOf(
  config: Config,
  schedule: OnCallSchedule,
  stored: StoredOverrides,
  localTimeIn: LocalTimeIn,
): Roster {
  const overrides = stored(schedule.name);
  const absences = stored(ABSENCES);
  const backedUpOverrides = schedule.backsUp === undefined ? [] : stored(schedule.backsUp);
  return { config, schedule, overrides, absences, backedUpOverrides, localTimeIn };
}

/** Returns the people on call at a wall-clock time, or an empty list if nobody is. */
export function peopleAt(roster: Roster, at: number): readonly string[] {
  const [part] = partsOf(roster, at, at + 1);
  return part?.people ?? [];
}

/**
 * Returns the shifts between `from` and `to`, cut to that range. Returns null if there are more than {@link SHIFTS_MAX}
 * shifts, or more than {@link SEARCHED_PARTS_MAX} parts.
 */
export function* listShifts(
  roster: Roster,
  from: number,
  to: number,
): Interruptible<readonly Shift[] | null> {
  const shifts: Shift[] = [];
  let parts = 0;
  for (const part of partsOf(roster, from, to)) {
    if (++parts > SEARCHED_PARTS_MAX) return null;
    const last = shifts.at(-1);
    if (last !== undefined && isSameShift(last, part)) {
      shifts[shifts.length - 1] = { ...last, endsAt: part.endsAt };
    } else if (shifts.push(part) > SHIFTS_MAX) return null;
    yield;
  }
  return shifts;
}

/**
 * Returns the real start of a shift that was cut off at the start of a range, or 0 if the shift began more than
 * {@link LOOK_BACK_MS} or {@link SEARCHED_PARTS_MAX} parts earlier. `isSame` says whether a part belongs to the shift.
 */
export function* uncutStart(
  roster: Roster,
  shift: Shift,
  isSame = isSameShift,
): Interruptible<number> {
  let parts = 0;
  const earliest = Math.max(0, shift.startsAt - LOOK_BACK_MS);
  let low = earliest - 1;
  let high = shift.startsAt;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    for (const part of partsOf(roster, middle, high)) {
      yield;
      if (++parts > SEARCHED_PARTS_MAX) return 0;
      if (isSame(part, shift)) continue;
      low = part.endsAt - 1;
      break;
    }
    if (low < middle) high = middle;
  }
  return high === earliest ? 0 : high;
}

/** Yields the parts of the shifts between `from` and `to`, in order. Consecutive parts may belong to the same shift. */
export function* partsOf(roster: Roster, from: number, to: number): Generator<Shift> {
  const { backedUpOverrides = [], config, schedule } = roster;
  const searched = (each: Roster): SearchedRoster => ({
    roster: each,
    overrides: each.overrides.filter(
      (one) => one.startsAt < to && from < one.endsAt && isOverrideInEffect(config, one),
    ),
  });
  const primary =
    schedule.backsUp === undefined
      ? undefined
      : directoryOf(config).schedules.get(schedule.backsUp);
  const own = searched(roster);
  const backedUp =
    primary && searched({ ...roster, schedule: primary, overrides: backedUpOverrides });
  const { served = [] } = roster;
  let next = 0;
  for (let at = from; at < to;) {
    while ((served[next]?.endsAt ?? Infinity) <= at) next++;
    const past = served[next];
    const part =
      past !== undefined && past.startsAt <= at
        ? { ...past, startsAt: at, endsAt: Math.min(past.endsAt, to) }
        : partFrom(own, backedUp, new Moment(at, Math.min(past?.startsAt ?? to, to)));
    yield part;
    at = part.endsAt;
  }
}

/** Whether two adjacent parts belong to one shift. */
export function isSameShift(a: Shift, b: Shift): boolean {
  return (
    isSameList(a.people, b.people) &&
    a.override === b.override &&
    JSON.stringify([a.away, a.passedOver]) === JSON.stringify([b.away, b.passedOver]) &&
    a.unknown === b.unknown &&
    a.noSchedule === b.noSchedule
  );
}

/** A roster, and its overrides that are in effect in the searched range. */
interface SearchedRoster {
  readonly roster: Roster;
  readonly overrides: readonly Override[];
}

/** Who is on call in a schedule at one instant, before `backs_up` applies. */
interface Staff extends SearchedRoster {
  readonly override: Override | undefined;
  readonly covers: Covers;
  readonly seats: readonly Seat[];
}

/** Returns the part of a shift that runs from the moment to the next instant at which the people on call can change. */
function partFrom(
  own: SearchedRoster,
  backedUp: SearchedRoster | undefined,
  moment: Moment,
): Shift {
  const staff = staffOf(own, moment);
  const backups = backedUp && nextBackups(staff, staffOf(backedUp, moment), moment);
  const people = new Set<string>();
  const away: NonNullable<Shift['away']>[number][] = [];
  let override = staff.override?.id;
  for (const { absences, person } of staff.seats) {
    const cover = backups?.get(person) ?? person;
    people.add(cover);
    for (const absence of absences) {
      away.push({ person: absentPerson(absence), cover });
      override = staff.covers.coveredShiftOf(absence)?.id ?? override;
    }
  }
  return {
    people: [...people],
    startsAt: moment.at,
    endsAt: moment.until,
    ...(override !== undefined && { override }),
    ...(away.length > 0 && { away }),
    ...(backups && backups.size > 0 && { passedOver: [...backups.keys()] }),
  };
}

function staffOf({ overrides, roster }: SearchedRoster, moment: Moment): Staff {
  const { absences = [], config, schedule } = roster;
  const override = overrides.findLast((each) => moment.isWithin(each));
  const people = override ? remainingPeople(config, override) : rotationsAt(roster, moment).people;
  const covers = new Covers(config, absences, schedule.name, moment);
  const seats = people.map((person) => covers.seatOf(person, override?.despite));
  return { roster, overrides, override, covers, seats };
}

/**
 * Maps each person who is on call in both schedules to the person who takes their place in the backup schedule. A
 * person for whom nobody is left is not in the map.
 */
function nextBackups(backup: Staff, primary: Staff, moment: Moment): ReadonlyMap<string, string> {
  const peopleOf = ({ seats }: Staff): readonly string[] => seats.map(({ person }) => person);
  const doubled = new Set(peopleOf(backup).filter((each) => peopleOf(primary).includes(each)));
  const found = new Map<string, string>();
  if (doubled.size === 0) return found;
  const unavailable = new Set<string>();
  for (const staff of [backup, primary]) {
    const running = staff.overrides.filter((each) => moment.isWithin(each));
    const regular = rotationsAt(staff.roster, moment).people;
    for (const person of [...peopleOf(staff), ...relievedPeople(regular, running, staff.covers)])
      unavailable.add(person);
    // An absence from before reducer version 12 is known only from its overrides.
    for (const { absence } of staff.roster.overrides)
      if (absence !== undefined && moment.isWithin(absence)) unavailable.add(absence.person);
  }
  const { active, shown } = rotationsAt(backup.roster, moment);
  for (const person of doubled) {
    for (const next of peopleInTurn(active, shown, person)) {
      if (unavailable.has(next) || backup.covers.absenceOf(next) !== undefined) continue;
      found.set(person, next);
      unavailable.add(next);
      break;
    }
  }
  return found;
}

/**
 * Yields the people of the rotations that have somebody at the local time `shown`, from the current turn on. The rotation
 * whose current turn has `person` comes first.
 */
function* peopleInTurn(
  active: readonly Rotation[],
  shown: number,
  person: string,
): Generator<string> {
  const current = (each: Rotation): readonly string[] =>
    peopleOfShift(each, shiftNumber(each, shown));
  const own = active.filter((each) => current(each).includes(person));
  for (const rotation of new Set([...own, ...active.filter((each) => current(each).length > 0)]))
    for (const ahead of rotation.people.keys())
      yield* peopleOfShift(rotation, shiftNumber(rotation, shown) + ahead);
}

/** Examines the rotations at the moment. `shown` is its local time. Lowers `until` to the next change of the rotations. */
function rotationsAt(
  { config, localTimeIn, schedule }: Roster,
  moment: Moment,
): ExaminedRotations & { readonly shown: number } {
  const { at } = moment;
  const shown = latestLocalTime(at, schedule.zone, localTimeIn);
  const { active, count, people } = examineRotations(config, schedule, { at, shown }, localTimeIn);
  // The search for the next change is expensive, and a question about a single instant does not need it.
  if (moment.until <= at + 1) return { active, count, people, shown };
  let local = Infinity;
  let until = Infinity;
  for (const rotation of active) local = Math.min(local, nextHandOver(rotation, shown));
  // A rotation after the deciding chain cannot put anybody on call before one of the examined rotations changes.
  for (const rotation of schedule.rotations.slice(0, count)) {
    const { end, start } = rotation;
    if (shown < start) local = Math.min(local, start);
    else if (shown < (end ?? Infinity)) {
      local = Math.min(local, end ?? Infinity);
      for (const part of intervalParts(config, rotation)) {
        until = Math.min(until, nextEdge(part, at, localTimeIn));
      }
    }
  }
  if (local < LOCAL_MAX)
    until = Math.min(until, firstInstantAtLocalTime(local, schedule.zone, localTimeIn));
  // Always advance. Before 1972 some zones were not a whole number of minutes from UTC, so the computed boundary may
  // not be after `at`.
  moment.until = Math.min(moment.until, until > at ? until : at + MINUTE_MS);
  return { active, count, people, shown };
}

/** A local time in the year 10000. No requested range reaches it, and time zones have no rules far beyond it. */
const LOCAL_MAX = 253_402_387_200_000;

/** Returns the local time at which the rotation next changes to different people, or Infinity if it never does. */
function nextHandOver(rotation: Rotation, shown: number): number {
  const { people, shiftMs, start } = rotation;
  const now = shiftNumber(rotation, shown);
  for (let next = now + 1; next < now + people.length; next++) {
    if (!isSameList(peopleOfShift(rotation, next), peopleOfShift(rotation, now)))
      return start + next * shiftMs;
  }
  return Infinity;
}

function intervalParts(
  { timeIntervals }: Config,
  { activeIntervals, muteIntervals }: Rotation,
): readonly IntervalPart[] {
  return [...activeIntervals, ...muteIntervals].flatMap(
    (name) => timeIntervals.find((each) => each.name === name)?.parts ?? [],
  );
}

/**
 * Returns the next instant at which a part of a time interval can begin or end. That is one of its times of day,
 * midnight, or a change of the zone's UTC offset.
 */
function nextEdge({ times, zone }: IntervalPart, at: number, localTimeIn: LocalTimeIn): number {
  const { minuteOfDay } = localTimeIn(at, zone);
  let edge = DAY_MINUTES;
  for (const { from, to } of times) {
    if (minuteOfDay < to) edge = Math.min(edge, minuteOfDay < from ? from : to);
  }
  const edgeAt = (Math.floor(at / MINUTE_MS) + edge - minuteOfDay) * MINUTE_MS;
  return clockChange(at, edgeAt, zone, localTimeIn) ?? edgeAt;
}
