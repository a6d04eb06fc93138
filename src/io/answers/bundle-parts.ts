/** Selects the alerts of a bundle that an answer is about. */

import { BUNDLE } from '../../commands/notifications/decisions.ts';
import { likenessKey, likenessOf } from '../../projections/on-call/held-alerts.ts';
import type { Notification, State } from '../../projections/state.ts';
import { groupByInSteps } from '../../projections/store/collections.ts';
import type { Steps } from '../../projections/store/steps.ts';
import { get } from '../../projections/store/table.ts';
import { nameHash, type AckLink } from '../lib/ack-links.ts';

/** The part that has all alerts of a bundle. Another part is the fingerprint of an alert, or {@link setPart}. */
export const ALL_ALERTS = 'all';

const BUNDLE_HASH = nameHash(BUNDLE);

export function isBundleLink({ group }: AckLink): boolean {
  return group === BUNDLE_HASH;
}

/** Returns the part that has an alert and all alerts like it. The part stays the same when that alert ends. */
export function setPart(state: State, fingerprint: string): string {
  const labels = get(state.alerts, fingerprint)?.labels ?? [];
  return `set-${nameHash(likenessKey(likenessOf(state, { labels })))}`;
}

/** Divides alerts into the sets of alike alerts, by {@link setPart}. */
export function setsAmong(
  state: State,
  alerts: readonly string[],
): Steps<ReadonlyMap<string, readonly string[]>> {
  return groupByInSteps(alerts, (each) => setPart(state, each));
}

/** Returns the alerts in a part of a bundle. Without a part, an answer covers only the sets that the bundle has named. */
export function* alertsOfPart(
  state: State,
  { firing, unnamed = [] }: Notification,
  part: string | undefined,
): Steps<readonly string[]> {
  if (part === undefined) return firing;
  const all = firing.concat(unnamed);
  if (part === ALL_ALERTS) return all;
  return all.includes(part) ? [part] : ((yield* setsAmong(state, all)).get(part) ?? []);
}
