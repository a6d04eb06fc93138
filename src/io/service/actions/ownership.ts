/**
 * Decides which teams a principal belongs to, and whether a team's ownership forbids a change of definitions. Teams guard
 * only definitions: they never limit who reads, answers, silences, overrides or pages.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { isObject } from '#base/lib/text/json-values.ts';
import { listText } from '#base/lib/text/message-words.ts';
import type { WantedChange } from '#base/ports/definitions.ts';
import type { FormMessage } from '#base/ports/forms.ts';
import { hasScope, type Principal } from '#base/ports/principal.ts';
import { actorText } from '#commands/actor.ts';
import { isOwnable, KINDS, type DefinitionKind } from '#commands/config/kinds.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { teamOf, teamsByGroup, teamsOfPerson } from '#fold/admin/definitions/teams.ts';
import { hasItem } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** The most teams of the principal that a refusal names. */
const TEAMS_NAMED_MAX = 5;

/**
 * For each kind that the scope `define` can create and that can be paged by hand, the other such kinds that may have the same
 * name. A schedule never has the name of a person, because the fold refuses that.
 */
const NAMESAKES: Partial<Record<DefinitionKind, readonly DefinitionKind[]>> = {
  escalations: ['people', 'schedules'],
  schedules: ['escalations'],
};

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

/**
 * Returns why ownership forbids `changes`, or null if it allows them. A principal who is not an admin must be a member of
 * the team that a definition has in `state`, and of the team that the change gives it. To take a name that can be paged, the
 * principal must also be allowed to change the definition that has this name.
 */
export function whyNotOwner(
  state: State,
  principal: Principal,
  changes: readonly WantedChange[],
): FormMessage | null {
  const config = state.config?.command.config;
  const isIgnored = config === undefined || config.shard !== undefined;
  if (isIgnored || changes.length === 0 || hasScope(principal.scopes, 'admin')) return null;
  const own = teamsOfPrincipal(state, principal);
  const refuse = (reason: string, path = ''): FormMessage => {
    const named = own.slice(0, TEAMS_NAMED_MAX).map((team) => JSON.stringify(team));
    const teams = own.length === 0 ? 'no team' : listText(named, own.length);
    const { matchedPerson } = principal;
    const hint =
      matchedPerson === undefined
        ? ''
        : `to get the teams of ${titleOf('people', matchedPerson)}, ask an admin to enter your user name as that person's login`;
    const message = `${reason}; ${actorText(principal.actor ?? null)} is a member of ${teams}`;
    return worded(message, hint, { path });
  };
  // Check all stored teams first. A rename is a creation and a deletion, and its refusal should be about the old name.
  const checked = changes.filter(({ followsRename, kind }) => !followsRename && isOwnable(kind));
  for (const { kind, name } of checked) {
    const team = teamOf(state, kind, name);
    if (team === undefined || own.includes(team)) continue;
    return refuse(
      `${titleOf(kind, name)} belongs to ${titleOf('teams', team)}, so only members of that team and admins can change it`,
    );
  }
  for (const { kind, name, value } of checked) {
    const team = writtenTeam(value);
    // The reader of the definition refuses a team that does not exist, and suggests a similar name.
    if (team === undefined || own.includes(team) || !isTeam(state, team)) continue;
    return refuse(
      `only members of ${titleOf('teams', team)} and admins can give ${titleOf(kind, name)} to that team`,
      'team',
    );
  }
  for (const { kind, name, value } of checked) {
    if (value === null || hasItem(config, kind, name)) continue;
    for (const holder of NAMESAKES[kind] ?? []) {
      if (!hasItem(config, holder, name)) continue;
      const taken = `pages by hand to ${JSON.stringify(name)} go to ${titleOf(holder, name)}`;
      const fix = `can give that name to a ${KINDS[kind].noun}. Choose another name`;
      if (holder === 'people')
        return worded(`${taken}, so only admins ${fix}`, '', { path: 'name' });
      const team = teamOf(state, holder, name);
      if (team !== undefined && !own.includes(team))
        return refuse(
          `${taken}, so only members of ${titleOf('teams', team)} and admins ${fix}`,
          'name',
        );
    }
  }
  return null;
}

/** Returns the key `team` of a definition's JSON as the reader will understand it. A name such as 2024 may be a number. */
function writtenTeam(value: unknown): string | undefined {
  const team = isObject(value) ? value['team'] : undefined;
  if (typeof team === 'string') return team;
  return typeof team === 'number' || typeof team === 'boolean' ? JSON.stringify(team) : undefined;
}

function isTeam({ config }: Pick<State, 'config'>, name: string): boolean {
  return config !== null && hasItem(config.command.config, 'teams', name);
}
