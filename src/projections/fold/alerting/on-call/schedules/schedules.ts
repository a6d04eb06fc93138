/**
 * Computes whom the rotations and overrides of a schedule give at one instant. `shifts.ts` puts the pieces together.
 *
 * A shift begins at the first instant at which the local clock shows its start time or a later time. Only the starts of
 * shifts are computed, so a daylight saving change causes neither a gap nor an overlap. The caller supplies the time
 * zone rules, which may differ between nodes, so the fold itself must not use this file.
 */

import type { Config } from '#commands/config/config.ts';
import { peopleOfOverride, type OverridePeople } from '#commands/on-call/overrides.ts';
import { peopleOfTurn, type OnCallSchedule, type Rotation } from '#commands/on-call/schedules.ts';
import { intervalHolds, type LocalTimeIn } from '../../muting/muting.ts';
import { isPersonIn } from '../directory.ts';
import { latestLocalTime } from './local-times.ts';

/**
 * Whether an override applies. It is ignored while none of its people is in the configuration. An override that names
 * nobody always applies.
 */
export function isOverrideInEffect(config: Config, override: OverridePeople): boolean {
  const people = peopleOfOverride(override);
  return people.length === 0 || people.some((person) => isPersonIn(config, person));
}

/** Returns the people of an override who are still in the configuration. The override puts only them on call. */
export function remainingPeople(config: Config, override: OverridePeople): readonly string[] {
  return peopleOfOverride(override).filter((person) => isPersonIn(config, person));
}

/** Returns the people on call according to the rotations alone, without overrides, or an empty list if nobody is. */
export function peopleOfRotations(
  config: Config,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): readonly string[] {
  const shown = latestLocalTime(at, schedule.zone, localTimeIn);
  return examineRotations(config, schedule, { at, shown }, localTimeIn).people;
}

/** Returns the people of the rotation's shift with the given number, counted from 0. */
export function peopleOfShift({ people }: Rotation, number: number): readonly string[] {
  return peopleOfTurn(people[number % people.length] ?? []);
}

/** What the rotations of a schedule give at one instant. */
export interface ExaminedRotations {
  /** The people of the first chain that has anybody, in the order of its rotations, without duplicates. */
  readonly people: readonly string[];
  /** The number of rotations up to the end of that chain, or of all rotations if no chain has anybody. */
  readonly count: number;
  /** The examined rotations that apply at the instant. Some of them may be on an empty turn. */
  readonly active: readonly Rotation[];
}

/**
 * Examines the rotations at instant `at`, up to the end of the first chain that has anybody. `shown` must be
 * {@link latestLocalTime} of that instant.
 */
export function examineRotations(
  config: Config,
  { rotations }: OnCallSchedule,
  { at, shown }: { readonly at: number; readonly shown: number },
  localTimeIn: LocalTimeIn,
): ExaminedRotations {
  const holds = (name: string): boolean =>
    config.timeIntervals.some((each) => each.name === name && intervalHolds(each, at, localTimeIn));
  const active: Rotation[] = [];
  let people: readonly string[] = [];
  let count = 0;
  for (const rotation of rotations) {
    const { activeIntervals, end, muteIntervals, start, together } = rotation;
    if (people.length > 0 && together !== true) break;
    count++;
    if (shown < start || shown >= (end ?? Infinity) || muteIntervals.some(holds)) continue;
    if (activeIntervals.length > 0 && !activeIntervals.some(holds)) continue;
    active.push(rotation);
    const own = peopleOfShift(rotation, shiftNumber(rotation, shown));
    people = people.length === 0 ? own : people.concat(own);
  }
  return { people: active.length > 1 ? [...new Set(people)] : people, count, active };
}

/** Returns the number of the rotation's shift that contains the local time `shown`, counted from 0. */
export function shiftNumber({ shiftMs, start }: Rotation, shown: number): number {
  return Math.floor((shown - start) / shiftMs);
}
