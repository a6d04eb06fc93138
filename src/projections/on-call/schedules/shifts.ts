/**
 * Lists the shifts of a schedule in a range of time.
 *
 * The shifts cover the whole range, and agree with `peopleOnCall` at every instant. The computation skips from one
 * instant at which the people can change to the next. So its cost depends on the number of shifts and of time interval
 * boundaries, not on the length of the range.
 */

import type { Config, IntervalPart } from '../../../commands/config/config.ts';
import type { OnCallSchedule, Rotation } from '../../../commands/on-call/schedules.ts';
import { isSameList } from '../../store/collections.ts';
import type { Steps } from '../../store/steps.ts';
import type { LocalTimeIn } from '../../suppressors/muting.ts';
import type { Override } from '../../tables/on-call/overrides.ts';
import {
  clockChange,
  examineRotations,
  firstInstantAtLocalTime,
  isOverrideInEffect,
  latestLocalTime,
  peopleOfShift,
  remainingPeople,
  shiftNumber,
} from './schedules.ts';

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
  readonly localTimeIn: LocalTimeIn;
  /** The shifts of a past period as they were served, in order and without holes. In that period they replace the schedule. */
  readonly served?: readonly Shift[];
}

/**
 * Returns the shifts between `from` and `to`, cut to that range. Returns null if there are more than {@link SHIFTS_MAX}
 * shifts, or more than {@link SEARCHED_PARTS_MAX} parts.
 */
export function* listShifts(
  roster: Roster,
  from: number,
  to: number,
): Steps<readonly Shift[] | null> {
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
export function* uncutStart(roster: Roster, shift: Shift, isSame = isSameShift): Steps<number> {
  let parts = 0;
  const earliest = Math.max(0, shift.startsAt - LOOK_BACK_MS);
  let [low, high] = [earliest - 1, shift.startsAt];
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
  const newestFirst = roster.overrides
    .filter(
      (each) => each.startsAt < to && from < each.endsAt && isOverrideInEffect(roster.config, each),
    )
    .reverse();
  const { served = [] } = roster;
  let next = 0;
  for (let at = from; at < to;) {
    while ((served[next]?.endsAt ?? Infinity) <= at) next++;
    const past = served[next];
    const part =
      past !== undefined && past.startsAt <= at
        ? { ...past, startsAt: at, endsAt: Math.min(past.endsAt, to) }
        : partFrom(roster, newestFirst, at, Math.min(past?.startsAt ?? to, to));
    yield part;
    at = part.endsAt;
  }
}

/** Whether two adjacent parts belong to one shift. */
export function isSameShift(a: Shift, b: Shift): boolean {
  return (
    isSameList(a.people, b.people) &&
    a.override === b.override &&
    a.unknown === b.unknown &&
    a.noSchedule === b.noSchedule
  );
}

/** Returns the part of a shift that runs from `at` to the next instant at which the people on call can change. */
function partFrom(roster: Roster, overrides: readonly Override[], at: number, to: number): Shift {
  let endsAt = to;
  for (const each of overrides) {
    if (at < each.startsAt) endsAt = Math.min(endsAt, each.startsAt);
    else if (at < each.endsAt) {
      endsAt = Math.min(endsAt, each.endsAt);
      return {
        people: remainingPeople(roster.config, each),
        startsAt: at,
        endsAt,
        override: each.id,
      };
    }
  }
  const { people, until } = rotationPart(roster, at);
  // Always advance. Before 1972 some zones were not a whole number of minutes from UTC, so the computed boundary may
  // not be after `at`.
  return { people, startsAt: at, endsAt: Math.min(endsAt, until > at ? until : at + MINUTE_MS) };
}

function rotationPart(
  { config, localTimeIn, schedule }: Roster,
  at: number,
): { readonly people: readonly string[]; readonly until: number } {
  const shown = latestLocalTime(at, schedule.zone, localTimeIn);
  const { active, count, people } = examineRotations(config, schedule, { at, shown }, localTimeIn);
  let [local, until] = [Infinity, Infinity];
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
  return { people, until };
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
