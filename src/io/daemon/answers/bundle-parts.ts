/** Selects the alerts of a bundle that an answer is about. */

import { nameHash, type AckLink } from '#base/lib/ack-links.ts';
import { BUNDLE } from '#commands/notifications/decisions.ts';
import { problemKeyOf } from '#fold/alerting/bundles/problems.ts';
import { escalatesIn, policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { Notification, State } from '#state/state.ts';
import { groupByInterruptibly } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';

/** The part that has all alerts of a bundle. Another part is the fingerprint of an alert, or {@link setPart}. */
export const ALL_ALERTS = 'all';

const BUNDLE_HASH = nameHash(BUNDLE);

export function isBundleLink({ group }: AckLink): boolean {
  return group === BUNDLE_HASH;
}

/** Returns the part that has all alerts with the problem of one alert. The part stays the same when that alert ends. */
export function setPart(state: State, fingerprint: string): string {
  const alert = get(state.alerts, fingerprint) ?? { labels: [], annotations: [] };
  return `set-${nameHash(problemKeyOf(state, alert))}`;
}

/** Divides alerts into one set for each problem, by {@link setPart}. */
export function setsAmong(
  state: State,
  alerts: readonly string[],
): Interruptible<ReadonlyMap<string, readonly string[]>> {
  return groupByInterruptibly(alerts, (each) => setPart(state, each));
}

/**
 * Returns all alerts of a bundle, and the alerts in a part. Without a part, an answer covers only the sets that the bundle
 * has named. The parts also have the alerts of the channel's earlier pages, so that one press can answer a whole storm.
 */
export function* alertsOfBundle(
  state: State,
  bundle: Notification,
  { index, part }: Pick<AckLink, 'index' | 'part'>,
): Interruptible<Readonly<Record<'all' | 'inPart', readonly string[]>>> {
  const { firing, unnamed = [] } = bundle;
  const all = [...new Set(firing.concat(unnamed, yield* unansweredBefore(state, bundle, index)))];
  if (part === undefined) return { all, inPart: firing };
  if (part === ALL_ALERTS) return { all, inPart: all };
  if (all.includes(part)) return { all, inPart: [part] };
  return { all, inPart: (yield* setsAmong(state, all)).get(part) ?? [] };
}

/**
 * Returns the alerts that had fired before a bundle, that have paged its channel, and that nobody had acknowledged when the
 * bundle was decided. `index` is the log index of that decision.
 */
function* unansweredBefore(
  state: State,
  bundle: Notification,
  index: number,
): Interruptible<readonly string[]> {
  const found: string[] = [];
  if (isSilent(bundle)) return found;
  for (const [, group] of entries(state.groups)) {
    yield;
    const last = group.told[bundle.integration];
    const policy = last && policyOfGroup(state, group);
    if (last === undefined || policy === undefined || policy.urgency === 'low') continue;
    for (const key of last.firing) {
      const alert = get(state.alerts, key);
      const { firedIndex = 0, resolved = true } = alert ?? {};
      const ack = get(state.acks, key);
      const isUnanswered =
        ack === undefined ? group.escalation !== undefined : ack.at >= bundle.decidedAt;
      if (isUnanswered && !resolved && firedIndex < index && escalatesIn(alert, group))
        found.push(key);
      yield;
    }
  }
  return found;
}
