/** Looks up the team that owns a definition, and the teams of a user. Each lookup takes constant time. */

import type { Config } from '#commands/config/config.ts';
import { definitionKey, type DefinitionKind } from '#commands/config/definitions.ts';
import type { Ownership, Team } from '#commands/config/teams.ts';
import type { State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';

/** Returns the name of the team that owns a definition of the file or of the API. Undefined if it has no team. */
export function teamOf(
  { config, definitions }: Pick<State, 'config' | 'definitions'>,
  kind: DefinitionKind,
  name: string,
): string | undefined {
  if (config?.command.config.teams === undefined) return undefined;
  const row = get(definitions, definitionKey(kind, name));
  return row === undefined ? teamInFile(config.command.config, kind, name) : row.team;
}

const teamsByKey = new WeakMap<readonly Ownership[], ReadonlyMap<string, string>>();

/** Like {@link teamOf}, but only for the definitions of the file. If several checks have the name, the first counts. */
export function teamInFile(
  { ownerships }: Config,
  kind: DefinitionKind,
  name: string,
): string | undefined {
  if (ownerships === undefined) return undefined;
  const byKey =
    teamsByKey.get(ownerships) ??
    new Map(ownerships.toReversed().map((one) => [definitionKey(one.kind, one.name), one.team]));
  teamsByKey.set(ownerships, byKey);
  return byKey.get(definitionKey(kind, name));
}

/** The names of the teams that list each person, and each group. */
type Memberships = Readonly<Record<'people' | 'groups', ReadonlyMap<string, readonly string[]>>>;

const NO_TEAMS: readonly Team[] = [];
const membershipsByTeams = new WeakMap<readonly Team[], Memberships>();

function membershipsOf({ config }: Pick<State, 'config'>): Memberships {
  const teams = config?.command.config.teams ?? NO_TEAMS;
  const known = membershipsByTeams.get(teams);
  if (known !== undefined) return known;
  const found = { people: new Map<string, string[]>(), groups: new Map<string, string[]>() };
  for (const team of teams) {
    for (const key of ['people', 'groups'] as const)
      for (const member of team[key]) addToList(found[key], member, team.name);
  }
  membershipsByTeams.set(teams, found);
  return found;
}

/** Returns the names of the teams that list a person, in the order of the configuration. */
export function teamsOfPerson(state: Pick<State, 'config'>, person: string): readonly string[] {
  return membershipsOf(state).people.get(person) ?? [];
}

/** Returns, for each group of the sign-in that a team lists, the names of the teams that list it. */
export function teamsByGroup(state: Pick<State, 'config'>): ReadonlyMap<string, readonly string[]> {
  return membershipsOf(state).groups;
}
