/** Words the warnings about people whom an override takes off call. */

import { peopleOfOverride, type SetOverride } from '../../../commands/on-call/overrides.ts';
import { peopleInRotations } from '../../../commands/on-call/schedules.ts';
import { namesText } from '../../../projections/on-call/schedules/names-text.ts';
import {
  listShifts,
  partsOf,
  SEARCHED_PARTS_MAX,
  type Roster,
} from '../../../projections/on-call/schedules/shifts.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { timeTextIn } from '../../lib/time/time-text.ts';

/** The most overrides that get a warning from {@link awayTooWarnings}. */
const WARNINGS_MAX = 4;

/**
 * Returns a warning that names the people whom the override takes off call, in the shifts that had more people than the
 * override has. `before` is the roster without the override. Shifts that ended before `now` do not count.
 */
export function* relievedPeopleWarnings(
  before: Roster,
  override: Pick<SetOverride, 'endsAt' | 'people' | 'person' | 'startsAt'>,
  now: number,
): Steps<readonly string[]> {
  const takers = peopleOfOverride(override);
  const relieved = new Set<string>();
  let parts = 0;
  for (const { people } of partsOf(before, Math.max(now, override.startsAt), override.endsAt)) {
    yield;
    if (++parts > SEARCHED_PARTS_MAX) break;
    if (people.length <= takers.length) continue;
    for (const person of people) if (!takers.includes(person)) relieved.add(person);
  }
  if (relieved.size === 0) return [];
  const replaces = `this override replaces ${quotedNames([...relieved])}`;
  if (takers.length === 0) return [`${replaces}, so nobody is on call`];
  return [
    `${replaces}, so only ${quotedNames(takers)} ${takers.length === 1 ? 'is' : 'are'} on call ` +
      '(hint: to keep a person on call, add an override that also names that person)',
  ];
}

/**
 * Returns a warning for each override that takes a cover or a successor off one of their own turns, between `from` and
 * `to`. Such an override is the only record of an absence. `rosters` are the rosters before the change.
 */
export function* awayTooWarnings(
  rosters: readonly Roster[],
  person: string,
  from: number,
  to: number,
): Steps<readonly string[]> {
  const warnings: string[] = [];
  for (const roster of rosters) {
    yield;
    const { name, rotations, zone } = roster.schedule;
    if (roster.overrides.length === 0 || !peopleInRotations(rotations).includes(person)) continue;
    const local = (at: number): string => timeTextIn(at, zone).slice(0, 16);
    const withoutOverrides = { ...roster, overrides: [] };
    for (const shift of (yield* listShifts(roster, from, to)) ?? []) {
      if (shift.override === undefined || shift.people.includes(person)) continue;
      const regular = yield* listShifts(withoutOverrides, shift.startsAt, shift.endsAt);
      const turn = regular?.find(({ people }) => people.includes(person));
      if (turn === undefined) continue;
      const count = warnings.push(
        `${JSON.stringify(person)} may be away too: an override takes them off their turn in ${JSON.stringify(name)} ` +
          `from ${local(turn.startsAt)} until ${local(turn.endsAt)} (hint: if they are away, give their new shifts in that time to somebody else)`,
      );
      if (count === WARNINGS_MAX) return warnings;
    }
  }
  return warnings;
}

function quotedNames(people: readonly string[]): string {
  return namesText(people.map((person) => JSON.stringify(person)));
}
