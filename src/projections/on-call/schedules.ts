/**
 * Who is on call at an instant.
 *
 * Promise: a shift begins at the first instant at which the local clock shows its time or a later one. Only beginnings are
 * computed, so a change of clocks leaves no gap and no overlap. Zones come from the caller, so the fold never uses this.
 */

import type { Config } from '../../commands/config.ts';
import type { OnCallSchedule, Rotation } from '../../commands/on-call.ts';
import type { State } from '../state.ts';
import { configOf, routingOf } from '../match/routing.ts';
import { intervalHolds, type LocalTimeIn } from '../suppressors/muting.ts';
import type { Override } from '../tables/overrides.ts';
import { overridesOf } from './overrides.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** The person on call, or null. `at` is a log time, which `localTimeIn` may correct to the time of the clock. */
export function personOnCall(
  state: State,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): string | null {
  const { config } = configOf(state).command;
  const now = localTimeIn(at, schedule.zone).epochMs;
  const override = overridesOf(state, schedule.name).findLast(
    (each) => each.startsAt <= now && now < each.endsAt && isHonoured(config, each),
  );
  const uncorrected: LocalTimeIn = (instant, zone) => localTimeIn(instant - now + at, zone);
  return override?.person ?? personOfRotations(config, schedule, now, uncorrected);
}

/** An override whose person has left the configuration is ignored. */
export function isHonoured(config: Config, { person }: Pick<Override, 'person'>): boolean {
  return routingOf(config).receivers.get(person)?.isPerson === true;
}

export function personOfRotations(
  config: Config,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): string | null {
  const shown = latestShown(at, schedule.zone, localTimeIn);
  const rotation = activeRotation(config, schedule, { at, shown }, localTimeIn);
  return rotation?.people[shiftNumber(rotation, shown) % rotation.people.length] ?? null;
}

/** The first rotation that has somebody; `shown` is the {@link latestShown} of the instant. */
export function activeRotation(
  config: Config,
  { rotations }: OnCallSchedule,
  { at, shown }: { readonly at: number; readonly shown: number },
  localTimeIn: LocalTimeIn,
): Rotation | undefined {
  const holds = (name: string): boolean =>
    config.timeIntervals.some((each) => each.name === name && intervalHolds(each, at, localTimeIn));
  return rotations.find(
    ({ activeIntervals, end, muteIntervals, start }) =>
      start <= shown &&
      shown < (end ?? Infinity) &&
      !muteIntervals.some(holds) &&
      (activeIntervals.length === 0 || activeIntervals.some(holds)),
  );
}

export function shiftNumber({ shiftMs, start }: Rotation, shown: number): number {
  return Math.floor((shown - start) / shiftMs);
}

/** The latest local time that the clock has shown up to an instant: in a repeated hour, the end of its first pass. */
export function latestShown(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const offset = offsetAt(at, zone, localTimeIn);
  const earlier = offsetAt(at - DAY_MS, zone, localTimeIn);
  if (earlier <= offset) return at + offset;
  const change = clockChange(at - DAY_MS, at, zone, localTimeIn) ?? at;
  return Math.max(at + offset, change - 1 + earlier);
}

/** The first instant at which the clock shows a local time or a later one. */
export function firstShowing(local: number, zone: string, localTimeIn: LocalTimeIn): number {
  const early = local - offsetAt(local - DAY_MS, zone, localTimeIn);
  const change = clockChange(local - DAY_MS, early, zone, localTimeIn);
  return change === null ? early : Math.max(change, local - offsetAt(change, zone, localTimeIn));
}

/** When the clocks change after `from` and up to `to`, which are too near for two changes; null if they do not. */
export function clockChange(
  from: number,
  to: number,
  zone: string,
  localTimeIn: LocalTimeIn,
): number | null {
  const offset = offsetAt(from, zone, localTimeIn);
  if (offsetAt(to, zone, localTimeIn) === offset) return null;
  // Clocks change at whole minutes.
  let [low, high] = [Math.floor(from / MINUTE_MS), Math.floor(to / MINUTE_MS)];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetAt(middle * MINUTE_MS, zone, localTimeIn) === offset) low = middle;
    else high = middle;
  }
  return high * MINUTE_MS;
}

/** How far the local clock is ahead of UTC, in milliseconds. */
export function offsetAt(at: number, zone: string, localTimeIn: LocalTimeIn): number {
  const { day, epochMs, minuteOfDay, month, year } = localTimeIn(at, zone);
  return (
    daysSinceEpoch(year, month, day) * DAY_MS +
    (minuteOfDay - Math.floor(epochMs / MINUTE_MS)) * MINUTE_MS
  );
}

/** Years begin in March here, so that the leap day is the last of its year. */
function daysSinceEpoch(year: number, month: number, day: number): number {
  const years = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469;
}
