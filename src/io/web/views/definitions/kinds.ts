/** The kinds of definitions, and the links to their editors. */

import type { DefinitionKind } from '#service/api/definitions.ts';
import { watchedLink } from '../../core/attention.ts';
import { viewOfTab } from '../../core/places.ts';
import { linkTo, route } from '../../core/router.ts';

export { isKind, KINDS } from '#commands/config/kinds.ts';

/**
 * Returns the link to the editor. For an existing definition, `query` has its `name`, and possibly its `position`. For
 * a new check, it may have a `series` or a `pattern` to start with.
 */
export function editLink(
  kind: DefinitionKind,
  query: Readonly<Record<string, string>> = {},
): string {
  return linkTo([viewOfTab(kind)], { edit: kind, ...query });
}

export function teamLink(team: string): string {
  return linkTo(['on-call'], { show: 'teams', team });
}

/** Returns the team from whose page the user has come to an editor or a list, or null. */
export function teamToReturnTo(): string | null {
  const { query } = route.peek();
  return query.get('back') === 'team' ? query.get('team') : null;
}

/**
 * Returns the parameters of the present address that say which team or schedule the guided setup is about. With
 * `only=STEP`, the page of a team has opened that single step.
 */
export function setupTarget(): Readonly<Record<string, string>> {
  const pairs = [...route.peek().query].filter(([key]) =>
    ['team', 'schedule', 'only'].includes(key),
  );
  return Object.fromEntries(pairs);
}

/** Returns the link to a step of the setup. From a single step, every other step leads back to the page of the team. */
export function setupLink(step: string): string {
  const { only = step, team } = setupTarget();
  if (only !== step && team !== undefined) return teamLink(team);
  return linkTo(['setup', step], setupTarget());
}

/** Returns where the editor leads when it is closed: to the definition, or back to the setup or team that opened it. */
export function linkAfterEditing(kind: DefinitionKind, name: string | undefined): string {
  const { query } = route.peek();
  if (query.get('back') === 'steps') return setupLink(query.get('step') ?? '');
  const team = teamToReturnTo();
  if (team !== null && kind !== 'teams') {
    // Only the list shows the URL and the key of a new source. The list then links to the team.
    const isNewSource = (kind === 'intakes' || kind === 'heartbeats') && !query.has('name');
    if (!isNewSource || name === undefined) return teamLink(team);
    return linkTo(['checks'], { show: kind, mark: name, open: name, back: 'team', team });
  }
  // A new person is marked in the list, where the next person can be added. An edit leads back to the person's page.
  if (kind === 'people' && name !== undefined && !query.has('name'))
    return linkTo([viewOfTab(kind)], { show: kind, mark: name });
  return watchedLink(kind, name);
}
