/** Says in advance what a team's ownership lets the user change. The server decides. */

import { KINDS, type DefinitionKind } from '#commands/config/kinds.ts';
import { access, missingScopeMessage } from '../../core/access.ts';

/** Whether `team` is a team whose definitions the user may not change. Undefined stands for a definition without a team. */
export function isOtherTeam(team: string | undefined): boolean {
  const { scopes = [], teams } = access.value ?? {};
  if (team === undefined || teams === undefined) return false;
  return !scopes.includes('admin') && !teams.includes(team);
}

/** Whether the user's scopes and teams let them save a definition of this kind that belongs to `team`. */
export function maySave(kind: DefinitionKind, team: string | undefined): boolean {
  return missingScopeMessage(KINDS[kind].scope) === null && !isOtherTeam(team);
}
