/** The oracle's own account of who is on call, who is away and who can be reached. It reads only the life. */

import {
  CHANNELS,
  eventsOf,
  isDuring,
  WORKING_HOURS,
  type Channel,
  type Life,
  type Role,
  type Team,
} from './life.ts';

const ROLES: readonly Role[] = ['primary', 'secondary'];

/** A person on call. */
export interface Duty {
  readonly person: string;
  /** The unusual ways in which this person has come on call. They only serve to count situations. */
  readonly reasons: readonly Reason[];
}

export type Reason =
  | 'the cover of a cover'
  | 'a cover after an edit during the absence'
  | 'a cover after a cancelled override'
  | 'a backup in place of the primary';

/** Returns the absence of a person at a time, or undefined if the person is not away. */
export function absenceOf(life: Life, person: string, at: number) {
  return eventsOf(life, 'absence').find((each) => each.person === person && isDuring(each, at));
}

export function isUnheard(life: Life, person: string): boolean {
  return life.teams.some((team) => team.isUnheard && team.people.includes(person));
}

/** Returns the channels of a person on which the services accept a message. */
export function workingChannels(life: Life, person: string, at: number): readonly Channel[] {
  const refused = eventsOf(life, 'refusal')
    .filter((each) => each.person === person && each.at <= at && at < each.until)
    .flatMap(({ channels }) => channels);
  const channels = life.withoutNumber.includes(person) ? (['push'] as const) : CHANNELS;
  return channels.filter((channel) => !refused.includes(channel));
}

/** Returns the primary and then the secondary of a team. Outside the team's hours, only an override puts anybody on call. */
export function dutiesOf(life: Life, team: Team, at: number): readonly Duty[] {
  const isWorking = team.hasNightShift || isDuring(WORKING_HOURS, at);
  const turns = isWorking ? turnsOf(life, team, at) : [];
  const duties = ROLES.flatMap((role, i) => dutyOf(life, team, role, turns[i], at) ?? []);
  const [primary, secondary] = duties;
  if (primary === undefined || secondary?.person !== primary.person) return duties;

  // Nobody is their own backup. The next person in turn takes over, unless that person is away or was relieved.
  const relieved = ROLES.flatMap((role, i) =>
    overrideOf(life, team, role, at) ? coversOf(life, turns[i] ?? '', at) : [],
  );
  const person = [...turns.slice(1), ...turns.slice(0, 1)].find(
    (each) => each !== primary.person && !relieved.includes(each) && !absenceOf(life, each, at),
  );
  if (person === undefined) return [primary];
  return [primary, { person, reasons: ['a backup in place of the primary'] }];
}

/** Returns the people in the order of their turns, beginning with the person whose turn it is. */
export function turnsOf(life: Life, team: Team, at: number): readonly string[] {
  const edit = editOf(life, team, at);
  const people = edit?.people ?? team.people;
  const hasChanged = (edit?.at ?? 0) < team.changeOfShifts && team.changeOfShifts <= at;
  return hasChanged ? [...people.slice(1), ...people.slice(0, 1)] : people;
}

function editOf(life: Life, team: Team, at: number) {
  return eventsOf(life, 'edit').findLast((each) => each.team === team.name && each.at <= at);
}

function overridesOf(life: Life, team: Team, role: Role, at: number) {
  return eventsOf(life, 'override').filter(
    (each) => each.team === team.name && each.role === role && isDuring(each, at),
  );
}

/** Returns the override that applies: the newest override that has not been cancelled. */
function overrideOf(life: Life, team: Team, role: Role, at: number) {
  return overridesOf(life, team, role, at).findLast(
    ({ cancelledAt = Infinity }) => at < cancelledAt,
  );
}

/** Returns a person, and then their cover, the cover's cover and so on, up to the first person who is not away. */
function coversOf(life: Life, person: string, at: number): readonly string[] {
  const absence = absenceOf(life, person, at);
  return absence === undefined ? [person] : [person, ...coversOf(life, absence.cover, at)];
}

/** Applies the overrides and then the absences to the person whose turn it is. Returns undefined if nobody is on call. */
function dutyOf(
  life: Life,
  team: Team,
  role: Role,
  inTurn: string | undefined,
  at: number,
): Duty | undefined {
  const override = overrideOf(life, team, role, at);
  const named = override?.person ?? inTurn;
  if (named === undefined) return undefined;
  const absence = absenceOf(life, named, at);
  const covers = coversOf(life, named, at);
  const reasons: Reason[] = covers.length > 2 ? ['the cover of a cover'] : [];
  if (absence !== undefined && override === undefined) {
    if (absence.at < (editOf(life, team, at)?.at ?? 0))
      reasons.push('a cover after an edit during the absence');
    if (overridesOf(life, team, role, at).length > 0)
      reasons.push('a cover after a cancelled override');
  }
  return { person: covers.at(-1) ?? named, reasons };
}
