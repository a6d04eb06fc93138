/** Says in advance what a team's ownership lets the user change. The server decides. */

import { isOwnable, KINDS, type DefinitionKind } from '../../../../commands/config/kinds.ts';
import { access, missingScopeMessage } from '../../core/access.ts';
import { filtersOf } from '../../core/filters.ts';
import { route } from '../../core/router.ts';
import { teamToReturnTo } from './kinds.ts';
import { labelsOfTeam } from './team-labels.ts';
import type { Definition } from './words.ts';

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

/**
 * Returns the first draft of a new definition, with the user's team if the user has exactly one. A copy keeps its team,
 * unless the user could not save it with that team. A check or heartbeat also gets the label by which it pages that team,
 * but a copy keeps the labels of its original. A definition that is begun on the page of a team gets that team.
 */
export function withOwnTeam(kind: DefinitionKind, draft: Definition, isCopy = false): Definition {
  const { team, ...keys } = draft;
  if (!isOwnable(kind) || (typeof team === 'string' && !isOtherTeam(team))) return draft;
  const asked = teamToReturnTo();
  if (asked !== null)
    return {
      ...(kind === 'checks' || kind === 'heartbeats' ? pagingTeam(keys) : keys),
      team: asked,
    };
  const [own, second] = access.peek()?.teams ?? [];
  if (own === undefined || second !== undefined) return keys;
  const getsLabels = !isCopy && (kind === 'checks' || kind === 'heartbeats');
  const labels = getsLabels ? labelsOfTeam(own) : undefined;
  return {
    ...keys,
    team: own,
    ...(labels && { labels: { ...(keys['labels'] as object), ...labels } }),
  };
}

/** Makes a new check or heartbeat page a team. The link on the team's page has the labels as `filter`, or else the policy. */
function pagingTeam({ routes: _proposed, ...draft }: Definition): Definition {
  const { query } = route.peek();
  const [parsed, escalation] = [filtersOf(query), query.get('escalation')];
  const labels = parsed.ok ? parsed.filters.map(({ name, value }) => [name, value] as const) : [];
  return {
    ...draft,
    severity: 'critical',
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
    ...(escalation && { routes: [{ escalation }] }),
  };
}
