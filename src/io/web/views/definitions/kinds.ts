/** The kinds of definitions, and the links to their editors. */

import type { DefinitionKind } from '../../../service/api/definitions.ts';
import { watchedLink } from '../../core/attention.ts';
import { viewOfTab } from '../../core/places.ts';
import { linkTo, route } from '../../core/router.ts';

export { isKind, KINDS } from '../../../../commands/config/kinds.ts';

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

/** Returns the parameters of the present address that say which team or schedule the guided setup is about. */
export function setupTarget(): Readonly<Record<string, string>> {
  const pairs = [...route.peek().query].filter(([key]) => key === 'team' || key === 'schedule');
  return Object.fromEntries(pairs);
}

export function setupLink(step: string): string {
  return linkTo(['setup', step], setupTarget());
}

/** Returns where the editor leads when it is closed: to the definition, or back to the guided setup if it came from there. */
export function linkAfterEditing(kind: DefinitionKind, name: string | undefined): string {
  const { query } = route.peek();
  if (query.get('back') === 'steps') return setupLink(query.get('step') ?? '');
  // A new person is marked in the list, where the next person can be added. An edit leads back to the person's page.
  if (kind === 'people' && name !== undefined && !query.has('name'))
    return linkTo([viewOfTab(kind)], { show: kind, mark: name });
  return watchedLink(kind, name);
}
