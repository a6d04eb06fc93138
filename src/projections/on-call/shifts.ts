/**
 * The shifts of a schedule in a range of time.
 *
 * Promise: they have no holes, and agree with `personOnCall` at every instant. The work depends on the number of shifts
 * and on the edges of time intervals: it goes from one instant at which something can change to the next.
 */

import type { Config, IntervalPart } from '../../commands/config.ts';
import type { OnCallSchedule, Rotation } from '../../commands/on-call.ts';
import type { Steps } from '../store/steps.ts';
import type { LocalTimeIn } from '../suppressors/muting.ts';
import type { Override } from '../tables/overrides.ts';
import {
  activeRotation,
  clockChange,
  firstShowing,
  isHonoured,
  latestShown,
  shiftNumber,
} from './schedules.ts';

export const SHIFTS_MAX = 10_000;
export const RANGE_DAYS_MAX = 400;

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;
const LOOK_BACK_MS = 3_650 * DAY_MINUTES * MINUTE_MS;

export interface Shift {
  readonly person: string | null;
  readonly startsAt: number;
  readonly endsAt: number;
  /** The id of the override. */
  readonly override?: string;
}

/** All times are by the clock that `localTimeIn` reads without a correction. */
export interface Roster {
  readonly config: Config;
  readonly schedule: OnCallSchedule;
  /** The oldest first. */
  readonly overrides: readonly Override[];
  readonly localTimeIn: LocalTimeIn;
}

/** Null if there are more than {@link SHIFTS_MAX}. */
export function* listShifts(
  roster: Roster,
  from: number,
  to: number,
): Steps<readonly Shift[] | null> {
  const shifts: Shift[] = [];
  for (const part of partsOf(roster, from, to)) {
    const last = shifts.at(-1);
    if (last !== undefined && isSameShift(last, part)) {
      shifts[shifts.length - 1] = { ...last, endsAt: part.endsAt };
    } else if (shifts.push(part) > SHIFTS_MAX) return null;
    yield;
  }
  return shifts;
}

/** When a shift that was cut to a range began; 0 if that is more than {@link LOOK_BACK_MS} ago. */
export function* uncutStart(roster: Roster, shift: Shift): Steps<number> {
  const earliest = Math.max(0, shift.startsAt - LOOK_BACK_MS);
  let [low, high] = [earliest - 1, shift.startsAt];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    for (const part of partsOf(roster, middle, high)) {
      yield;
      if (isSameShift(part, shift)) continue;
      low = part.endsAt - 1;
      break;
    }
    if (low < middle) high = middle;
  }
  return high === earliest ? 0 : high;
}

/** The shifts in their order, before equal neighbours are merged. */
export function* partsOf(roster: Roster, from: number, to: number): Generator<Shift> {
  const newestFirst = roster.overrides
    .filter((each) => each.startsAt < to && from < each.endsAt && isHonoured(roster.config, each))
    .reverse();
  for (let at = from; at < to;) {
    const part = partFrom(roster, newestFirst, at, to);
    yield part;
    at = part.endsAt;
  }
}

/** Whether two adjacent parts belong to one shift. */
export function isSameShift(a: Shift, b: Shift): boolean {
  return a.person === b.person && a.override === b.override;
}

/** Who is on call at an instant, up to the next instant at which that can change. */
function partFrom(roster: Roster, overrides: readonly Override[], at: number, to: number): Shift {
  let endsAt = to;
  for (const each of overrides) {
    if (at < each.startsAt) endsAt = Math.min(endsAt, each.startsAt);
    else if (at < each.endsAt) {
      endsAt = Math.min(endsAt, each.endsAt);
      return { person: each.person, startsAt: at, endsAt, override: each.id };
    }
  }
  const { person, until } = rotationPart(roster, at);
  // Before 1972, some zones were not a whole number of minutes from UTC, and an edge may be found too early.
  return { person, startsAt: at, endsAt: Math.min(endsAt, until > at ? until : at + MINUTE_MS) };
}

function rotationPart(
  { config, localTimeIn, schedule }: Roster,
  at: number,
): { readonly person: string | null; readonly until: number } {
  const shown = latestShown(at, schedule.zone, localTimeIn);
  const active = activeRotation(config, schedule, { at, shown }, localTimeIn);
  let [local, until] = [active === undefined ? Infinity : nextHandOver(active, shown), Infinity];
  // Rotations after the active one cannot take over before it changes.
  for (const rotation of schedule.rotations) {
    const { end, start } = rotation;
    if (shown < start) local = Math.min(local, start);
    else if (shown < (end ?? Infinity)) {
      local = Math.min(local, end ?? Infinity);
      for (const part of intervalParts(config, rotation)) {
        until = Math.min(until, nextEdge(part, at, localTimeIn));
      }
    }
    if (rotation === active) break;
  }
  if (local < LOCAL_MAX) until = Math.min(until, firstShowing(local, schedule.zone, localTimeIn));
  const person = active?.people[shiftNumber(active, shown) % active.people.length] ?? null;
  return { person, until };
}

/** The year 10000: no range reaches it, and zones have no rules far beyond it. */
const LOCAL_MAX = 253_402_387_200_000;

/** The local time at which the next shift of another person begins. */
function nextHandOver(rotation: Rotation, shown: number): number {
  const { people, shiftMs, start } = rotation;
  const now = shiftNumber(rotation, shown);
  for (let next = now + 1; next < now + people.length; next++) {
    if (people[next % people.length] !== people[now % people.length]) return start + next * shiftMs;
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

/** A part of a time interval can only begin or end at one of its times, at midnight, or when its clocks change. */
function nextEdge({ times, zone }: IntervalPart, at: number, localTimeIn: LocalTimeIn): number {
  const { minuteOfDay } = localTimeIn(at, zone);
  let edge = DAY_MINUTES;
  for (const { from, to } of times) {
    if (minuteOfDay < to) edge = Math.min(edge, minuteOfDay < from ? from : to);
  }
  const edgeAt = (Math.floor(at / MINUTE_MS) + edge - minuteOfDay) * MINUTE_MS;
  return clockChange(at, edgeAt, zone, localTimeIn) ?? edgeAt;
}
