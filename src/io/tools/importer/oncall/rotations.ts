/**
 * Translates OnCall's shifts into rotations. A shift of OnCall is an event that repeats by a rule of iCalendar, and
 * groups of users take its occurrences in turn. A local time is in epoch milliseconds, as if its zone were UTC.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { localTimeIn, offsetAt, zoneNamed } from '#base/lib/time/zone.ts';
import { TURNS_MAX } from '#commands/on-call/schedules.ts';
import { firstInstantAtLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import type { Period, Rotation, Schedule } from '../account.ts';
import {
  FREQUENCIES_MS,
  greatestDivisor,
  minuteOfWeek,
  modulo,
  WEEK_MINUTES,
  WEEK_MS,
  WEEKDAY_CODES,
  weekdayOf,
} from '../calendar.ts';
import type { ApiShift } from './api.ts';
import type { Members } from './people.ts';

/** How many occurrences of one shift may overlap. Each overlap costs a rotation. */
const OVERLAPS_MAX = 8;

/** What the API does not say about the shifts of a schedule. It depends on OnCall's version, and on who made them. */
export interface Dialect {
  /** The time zone of a shift that names none. */
  readonly zone: string;
  /** Whether `until`, and the start of an override without a zone, are in UTC. Otherwise they are local times. */
  readonly hasUtcDates: boolean;
  /** Whether `until` cuts the running occurrence short. Otherwise that occurrence runs to its end. */
  readonly cutsAtUntil: boolean;
  /** Whether a group without any existing user keeps its place in the order. Otherwise the later groups move up. */
  readonly keepsEmptyGroups: boolean;
}

type Groups = Rotation['turns'];

/** The turns of one rotation, on the clock of its shift. */
interface Cycle {
  readonly turns: Groups;
  readonly turnMs: number;
  /** The local time at which the first turn begins. */
  readonly firstTurn: number;
  /** The local times at which the occurrences of one week begin. Absent if the turns alone say who is on call. */
  readonly starts?: readonly number[];
  /** The part of each occurrence that this cycle covers, counted from the start of the occurrence. */
  readonly part: Period;
}

type Translation = Pick<Schedule, 'zone' | 'rotations' | 'untranslatable'>;

/** Translates the shifts of a schedule, except for rotations that have ended at `now`. */
export function translate(
  shifts: readonly ApiShift[],
  dialect: Dialect,
  members: Members,
  now: number,
): Translation {
  const found: { rotation: Rotation; level: number; zone: string; isSingle: boolean }[] = [];
  for (const shift of shifts.toSorted((a, b) => (b.level ?? 0) - (a.level ?? 0))) {
    const zone = zoneNamed(shift.time_zone || dialect.zone);
    if (zone === null)
      return { zone: 'UTC', rotations: [], untranslatable: 'its time zone is unknown' };
    const rotations = rotationsOf(shift, zone, dialect, groupsOf(shift, dialect, members));
    if (typeof rotations === 'string') return { zone, rotations: [], untranslatable: rotations };
    for (const rotation of rotations) {
      if (rotation.to === null || rotation.to > Math.max(now, rotation.from))
        found.push({ rotation, level: shift.level ?? 0, zone, isSingle: !shift.frequency });
    }
  }
  // A schedule has one clock. Hours can have a zone of their own, so a rotation without hours decides.
  const repeating = found.filter(({ isSingle }) => !isSingle);
  const decisive =
    repeating.find(({ rotation }) => rotation.hours === undefined) ?? repeating[0] ?? found[0];
  const zone = decisive?.zone ?? zoneNamed(dialect.zone) ?? 'UTC';
  const rotations = found.map(({ level, rotation }, i) => ({
    ...rotation,
    firstTurnAt: rotation.firstTurnAt - leadOf(rotation, zone),
    together: level === found[i - 1]?.level,
  }));
  return { zone, rotations };
}

/**
 * Returns how much earlier the turns of a rotation must change, if its hours follow another clock than its schedule.
 * The change then falls into a pause, where it does no harm that the two clocks change on different days.
 */
function leadOf({ hours, turnMs }: Rotation, zone: string): number {
  if (hours === undefined || hours.zone === zone) return 0;
  const periodMs = hours.windows.length > 1 ? DAY_MS : turnMs;
  const pauseMs = periodMs - (hours.windows[0]?.minutes ?? 0) * MINUTE_MS;
  return Math.max(0, Math.min(3, Math.floor(pauseMs / 2 / HOUR_MS))) * HOUR_MS;
}

/** Returns the length of one occurrence. */
export function durationOf({ duration }: ApiShift): number {
  return closedUp(duration * SECOND_MS);
}

/** Moves an end such as 23:59:59 to the whole minute, so that no gap of one second remains. */
export function closedUp(end: number): number {
  return end % MINUTE_MS >= 59 * SECOND_MS ? Math.ceil(end / MINUTE_MS) * MINUTE_MS : end;
}

export function instantOf(local: number, zone: string): number {
  return firstInstantAtLocalTime(local, zone, localTimeIn);
}

/** Returns the groups in the order of their turns. A deleted user has the id as a name. */
function groupsOf(shift: ApiShift, dialect: Dialect, members: Members): Groups {
  const listed = shift.rolling_users?.length ? shift.rolling_users : [shift.users];
  const index = shift.start_rotation_from_user_index ?? 0;
  const groups = [...listed.slice(index), ...listed.slice(0, index)].map((ids) =>
    (ids ?? []).map((id) => members.get(id)),
  );
  const manned = groups.filter((group) => group.some(({ id }) => members.has(id)));
  if (dialect.keepsEmptyGroups || manned.length === 0) return groups;
  // OnCall leaves the turns of the empty groups open at the end of each round, unless it counts selected days.
  if (shift.frequency === 'daily' && shift.by_day?.length) return manned;
  return [...manned, ...groups.filter((group) => !manned.includes(group))];
}

/** Returns the rotations of one shift, or the reason why it has no translation. */
function rotationsOf(
  shift: ApiShift,
  zone: string,
  dialect: Dialect,
  groups: Groups,
): readonly Rotation[] | string {
  const durationMs = durationOf(shift);
  if (durationMs <= 0) return [];
  if (!shift.frequency) {
    const from = instantOf(shift.start, zone);
    const to = instantOf(shift.start + durationMs, zone);
    return [
      { turns: groups.slice(0, 1), firstTurnAt: from, turnMs: WEEK_MS, from, to, together: false },
    ];
  }
  const unitMs = FREQUENCIES_MS.get(shift.frequency);
  if (unitMs === undefined) return `its shifts repeat ${shift.frequency}`;
  if (shift.by_monthday?.length) return 'a shift applies only on some days of the month';
  if (shift.by_month?.length && shift.by_month.length < 12)
    return 'a shift applies only in some months';
  const days = [...new Set(shift.by_day)].map((day) => WEEKDAY_CODES.indexOf(day));
  const periodMs = unitMs * (shift.interval || 1);
  const start = firstStartOf(shift, days);
  const cycles =
    days.length === 0
      ? plainCycles(start, { from: 0, to: durationMs }, periodMs, groups)
      : cyclesOnDays(shift, start, days, periodMs, groups);
  if (days.includes(-1) || cycles === null || cycles.some(({ turns }) => turns.length > TURNS_MAX))
    return 'a shift repeats in a pattern that rotations cannot express';
  const { until } = shift;
  const localUntil =
    typeof until !== 'number' ? null : until + (dialect.hasUtcDates ? offsetAt(until, zone) : 0);
  const stepMs = days.length === 0 || unitMs === HOUR_MS ? periodMs : DAY_MS;
  const endOf = ({ part }: Cycle, limit: number): number => {
    if (dialect.cutsAtUntil) return limit;
    let last = limit - modulo(limit - start, stepMs);
    while (last > start && days.length > 0 && !days.includes(weekdayOf(last))) last -= stepMs;
    return last + part.to;
  };
  const rotationStart = shift.type === 'rolling_users' ? (shift.rotation_start ?? start) : start;
  return cycles.map((cycle) => {
    const minutes = Math.min(
      Math.ceil((cycle.part.to - cycle.part.from) / MINUTE_MS),
      WEEK_MINUTES,
    );
    const windows = cycle.starts?.map((local) => ({ startMinute: minuteOfWeek(local), minutes }));
    return {
      turns: cycle.turns,
      firstTurnAt: instantOf(cycle.firstTurn, zone),
      turnMs: cycle.turnMs,
      from: instantOf(Math.max(start + cycle.part.from, rotationStart), zone),
      to: localUntil === null ? null : instantOf(endOf(cycle, localUntil), zone),
      ...(windows === undefined ? {} : { hours: { zone, windows } }),
      together: false,
    };
  });
}

/** If rolling users start on a day that is not selected, OnCall waits for the week's first selected day. */
function firstStartOf(shift: ApiShift, days: readonly number[]): number {
  const { start, type } = shift;
  if (type !== 'rolling_users' || days.length === 0 || days.includes(weekdayOf(start)))
    return start;
  const first = weekStartOf(shift) + firstDayOf(shift, days);
  return start + modulo(first - weekdayOf(start), 7) * DAY_MS;
}

/** Translates occurrences that begin at equal distances. Returns null if that needs too many turns or rotations. */
function plainCycles(
  start: number,
  part: Period,
  periodMs: number,
  groups: Groups,
): readonly Cycle[] | null {
  const firstTurn = start + part.from;
  const lengthMs = part.to - part.from;
  if (lengthMs === periodMs || (lengthMs > periodMs && groups.length === 1))
    return [{ turns: groups, turnMs: periodMs, firstTurn, part }];
  if (lengthMs > periodMs) {
    // The end of each occurrence overlaps the next occurrence, and so becomes a further rotation.
    const split = part.from + periodMs;
    const rest =
      lengthMs > OVERLAPS_MAX * periodMs
        ? null
        : plainCycles(start, { from: split, to: part.to }, periodMs, groups);
    return (
      rest && [
        { turns: groups, turnMs: periodMs, firstTurn, part: { from: part.from, to: split } },
        ...rest,
      ]
    );
  }
  // Hours can shorten a turn of a week or a day. Any other pause consists of empty turns.
  const turnMs =
    [WEEK_MS, DAY_MS].find((ms) => periodMs % ms === 0 && lengthMs <= ms) ??
    greatestDivisor(periodMs, lengthMs);
  if (periodMs / turnMs > TURNS_MAX) return null;
  const turns = groups.flatMap((group) =>
    times(periodMs / turnMs, (i) => (i * turnMs < lengthMs ? group : [])),
  );
  const hours =
    lengthMs < turnMs ? { starts: times(WEEK_MS / turnMs, (i) => firstTurn + i * turnMs) } : {};
  return [{ turns, turnMs, firstTurn, part, ...hours }];
}

/** Translates occurrences that begin only on the weekdays `days`. Returns null if they follow no weekly pattern. */
function cyclesOnDays(
  shift: ApiShift,
  start: number,
  days: readonly number[],
  periodMs: number,
  groups: Groups,
): readonly Cycle[] | null {
  const interval = shift.interval || 1;
  const part = { from: 0, to: durationOf(shift) };
  const isSelected = (local: number): boolean => days.includes(weekdayOf(local));
  if (interval * groups.length > TURNS_MAX) return null;
  if (shift.frequency === 'hourly') {
    if (WEEK_MS % periodMs !== 0 || part.to > periodMs) return null;
    const starts = times(WEEK_MS / periodMs, (i) => start + i * periodMs).filter(isSelected);
    return [{ turns: groups, turnMs: periodMs, firstTurn: start, starts, part }];
  }
  const isAllWeek = days.length === 7 && part.to === DAY_MS;
  const hours = isAllWeek ? {} : { starts: times(7, (i) => start + i * DAY_MS).filter(isSelected) };
  if (shift.frequency === 'weekly') {
    const daysIntoWeek = modulo(weekdayOf(start) - weekStartOf(shift), 7);
    const firstTurn = start + (firstDayOf(shift, days) - daysIntoWeek) * DAY_MS;
    const turns = groups.flatMap((group) => times(interval, (i) => (i === 0 ? group : [])));
    return [{ turns, turnMs: WEEK_MS, firstTurn, part, ...hours }];
  }
  // Each group of rolling users takes `interval` selected days in a row. Any other event skips days by its interval.
  const isRolling = shift.type === 'rolling_users';
  if (groups.length === 1 && (isRolling || interval === 1))
    return [{ turns: groups, turnMs: DAY_MS, firstTurn: start, part, ...hours }];
  const round = interval * groups.length;
  const weeks = isRolling ? round / greatestDivisor(round, days.length) : interval;
  let taken: number = 0;
  let lastDay: number = 0;
  let group: Groups[number] = [];
  const turnOn = (day: number): Groups[number] => {
    if (isSelected(start + day * DAY_MS) && (isRolling || day % interval === 0)) {
      lastDay = day;
      group = groups[Math.floor(taken++ / interval) % groups.length] ?? [];
    }
    return (day - lastDay) * DAY_MS < part.to ? group : [];
  };
  // The second round is used, because an occurrence of several days may reach from one round into the next.
  const turns = times(2 * 7 * weeks, turnOn).slice(7 * weeks);
  return [{ turns, turnMs: DAY_MS, firstTurn: start, part, ...hours }];
}

/** Returns the first day of the shift's week. Monday is 0. The API gives that day only for weekly shifts. */
function weekStartOf({ frequency, week_start }: ApiShift): number {
  return WEEKDAY_CODES.indexOf(week_start ?? (frequency === 'weekly' ? 'SU' : 'MO'));
}

/** Returns how many days after the start of the week the first selected day comes. */
function firstDayOf(shift: ApiShift, days: readonly number[]): number {
  return Math.min(...days.map((day) => modulo(day - weekStartOf(shift), 7)));
}

function times<T>(count: number, make: (i: number) => T): T[] {
  return Array.from({ length: count }, (_, i) => make(i));
}
