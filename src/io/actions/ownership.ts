/** Decides which teams a principal belongs to. */

import { hasItem } from '../../projections/definitions/lists.ts';
import { teamsByGroup, teamsOfPerson } from '../../projections/definitions/teams.ts';
import type { State } from '../../projections/state.ts';
import { compareStrings } from '../../projections/store/compare-strings.ts';
import type { Principal } from '../ports/principal.ts';

/** Returns the sorted names of the teams that a principal is a member of: as a person, by a group, or as a token. */
export function teamsOfPrincipal(
  state: Pick<State, 'config'>,
  { groups = [], person, tokenTeams = [] }: Principal,
): readonly string[] {
  const teams = new Set([
    ...(person === null ? [] : teamsOfPerson(state, person)),
    ...groups.flatMap((group) => teamsByGroup(state).get(group) ?? []),
    ...tokenTeams.filter((team) => isTeam(state, team)),
  ]);
  return [...teams].sort(compareStrings);
}

function isTeam({ config }: Pick<State, 'config'>, name: string): boolean {
  return config !== null && hasItem(config.command.config, 'teams', name);
}
