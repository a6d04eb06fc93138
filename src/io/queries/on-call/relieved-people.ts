/** Words the warnings about people whom an override takes off call, or who are away. */

import type { Config } from '../../../commands/config/config.ts';
import {
  peopleOfOverride,
  type Absence,
  type SetOverride,
} from '../../../commands/on-call/overrides.ts';
import { peopleInRotations, type OnCallSchedule } from '../../../commands/on-call/schedules.ts';
import { namesText } from '../../../projections/on-call/schedules/names-text.ts';
import { overridesOf } from '../../../projections/on-call/schedules/overrides.ts';
import {
  listShifts,
  partsOf,
  SEARCHED_PARTS_MAX,
  type Roster,
} from '../../../projections/on-call/schedules/shifts.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { timeTextIn } from '../../lib/time/time-text.ts';
import { localTimeIn } from '../../lib/time/zone.ts';

/** The most warnings about absences that one change gets. */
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
 * `to`. Such an override can stand for an absence. `rosters` are the rosters before the change.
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

/**
 * Returns a warning for each person who is on call in one of the edited `schedules` while they are away. An edit can
 * cause that, because it moves the turns and not the overrides. `config` is the configuration after the edit.
 */
export function* onCallWhileAwayWarnings(
  state: State,
  config: Config,
  schedules: readonly OnCallSchedule[],
  now: number,
): Steps<readonly string[]> {
  const absences = yield* comingAbsences(state, config, now);
  const warnings: string[] = [];
  for (const schedule of absences.length === 0 ? [] : schedules) {
    const { name, rotations, zone } = schedule;
    const roster = { config, schedule, overrides: overridesOf(state, name), localTimeIn };
    const local = (at: number): string => timeTextIn(at, zone).slice(0, 16);
    const people = new Set(peopleInRotations(rotations));
    for (const { endsAt, person, startsAt } of absences) {
      yield;
      if (!people.has(person)) continue;
      const shifts = (yield* listShifts(roster, Math.max(now, startsAt), endsAt)) ?? [];
      const [first, ...later] = shifts.filter((shift) => shift.people.includes(person));
      if (first === undefined) continue;
      const count = warnings.push(
        `${JSON.stringify(person)} is away from ${local(startsAt)} until ${local(endsAt)}, but is on call in ${JSON.stringify(name)} ` +
          `from ${local(first.startsAt)} until ${local(first.endsAt)}${later.length > 0 ? ', and again later in the absence' : ''} ` +
          "(hint: once the change is saved, cancel the absence on the person's page, and enter the absence again there or with `tocsin oncall away`)",
      );
      if (count === WARNINGS_MAX) return warnings;
    }
  }
  return warnings;
}

/** Returns each absence that has not ended, once. */
function* comingAbsences(state: State, config: Config, now: number): Steps<readonly Absence[]> {
  const found = new Map<string, Absence>();
  for (const { name } of config.schedules ?? []) {
    yield;
    for (const { absence } of overridesOf(state, name))
      if (absence !== undefined && absence.endsAt > now)
        found.set(`${absence.startsAt} ${absence.endsAt} ${absence.person}`, absence);
  }
  return [...found.values()];
}

function quotedNames(people: readonly string[]): string {
  return namesText(people.map((person) => JSON.stringify(person)));
}
