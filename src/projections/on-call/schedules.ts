/**
 * Who is on call at an instant.
 *
 * Promise: a shift begins at the first instant at which the local clock shows its time or a later one. Only beginnings are
 * computed, so a change of clocks leaves no gap and no overlap. Zones come from the caller, so the fold never uses this.
 */

import type { Config } from '../../commands/config.ts';
import type { OnCallSchedule, Rotation } from '../../commands/on-call.ts';
import type { State } from '../state.ts';
import { configOf } from '../match/routing.ts';
import { intervalHolds, type LocalTimeIn } from '../suppressors/muting.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** The person on call, or null. */
export function personOnCall(
  state: State,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): string | null {
  return personOfRotations(configOf(state).command.config, schedule, at, localTimeIn);
}

export function personOfRotations(
  config: Config,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): string | null {
  const shown = latestShown(at, schedule.zone, localTimeIn);
  const holds = (name: string): boolean =>
    config.timeIntervals.some((each) => each.name === name && intervalHolds(each, at, localTimeIn));
  const isActive = ({ activeIntervals, end, muteIntervals, start }: Rotation): boolean =>
    start <= shown &&
    shown < (end ?? Infinity) &&
    !muteIntervals.some(holds) &&
    (activeIntervals.length === 0 || activeIntervals.some(holds));
  const rotation = schedule.rotations.find(isActive);
  if (rotation === undefined) return null;
  const { people, shiftMs, start } = rotation;
  return people[Math.floor((shown - start) / shiftMs) % people.length] ?? null;
}

/** The latest local time that the clock has shown up to an instant: in a repeated hour, the end of its first pass. */
function latestShown(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const offset = offsetAt(at, zone, localTimeIn);
  const earlier = offsetAt(at - DAY_MS, zone, localTimeIn);
  if (earlier <= offset) return at + offset;
  // Clocks change at whole minutes.
  let [low, high] = [Math.floor((at - DAY_MS) / MINUTE_MS), Math.floor(at / MINUTE_MS)];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetAt(middle * MINUTE_MS, zone, localTimeIn) === earlier) low = middle;
    else high = middle;
  }
  return Math.max(at + offset, high * MINUTE_MS - 1 + earlier);
}

/** How far the local clock is ahead of UTC, in milliseconds. */
export function offsetAt(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const { day, minuteOfDay, month, year } = localTimeIn(at, zone);
  return (
    daysSinceEpoch(year, month, day) * DAY_MS +
    (minuteOfDay - Math.floor(at / MINUTE_MS)) * MINUTE_MS
  );
}

/** Years begin in March here, so that the leap day is the last of its year. */
function daysSinceEpoch(year: number, month: number, day: number): number {
  const years = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469;
}
