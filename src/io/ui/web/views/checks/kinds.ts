/** The kinds of definitions: their words, the scope that changes them, and the link to their editor. */

import type { DefinitionKind } from '../../../../api/definitions.ts';
import { linkTo } from '../../core/router.ts';

export const KINDS = {
  checks: { title: 'Checks', noun: 'check', scope: 'define' },
  heartbeats: { title: 'Heartbeats', noun: 'heartbeat', scope: 'define' },
  monitors: { title: 'Monitors', noun: 'monitor', scope: 'admin' },
  receivers: { title: 'Receivers', noun: 'receiver', scope: 'admin' },
  time_intervals: { title: 'Time intervals', noun: 'time interval', scope: 'define' },
} as const satisfies Record<DefinitionKind, unknown>;

export function isKind(name: string | null): name is DefinitionKind {
  return name !== null && Object.hasOwn(KINDS, name);
}

/** With `name` (and `position`) for one that exists; a new check may begin with a `series` or a `pattern`. */
export function editLink(
  kind: DefinitionKind,
  query: Readonly<Record<string, string>> = {},
): string {
  return linkTo(['checks'], { edit: kind, ...query });
}
