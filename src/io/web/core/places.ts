/** Says which view has the list and the editor of each kind of definition. */

// Only the type is imported, because the table of kinds is too large for the first load.
import type { DefinitionKind } from '#commands/config/kinds.ts';

/** The view of each kind, in the order of the tabs. A tab that lists definitions has the name of their kind. */
const VIEW_OF_KIND: Readonly<Record<DefinitionKind, string>> = {
  checks: 'checks',
  heartbeats: 'checks',
  intakes: 'checks',
  monitors: 'checks',
  receivers: 'notifications',
  time_intervals: 'notifications',
  teams: 'on-call',
  people: 'on-call',
  schedules: 'on-call',
  escalations: 'on-call',
  subscriptions: 'on-call',
};

export const ALL_KINDS = Object.keys(VIEW_OF_KIND) as readonly DefinitionKind[];

/** Returns the name of the view that has this tab, or the editor of this kind. */
export function viewOfTab(tab: string | null): string {
  return Object.hasOwn(VIEW_OF_KIND, tab ?? '') ? VIEW_OF_KIND[tab as DefinitionKind] : 'checks';
}
