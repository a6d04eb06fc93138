/**
 * Finds the alerts that have ended only because their sender fell silent, as when Prometheus dies. The state keeps a
 * resolved alert for at least `RESOLVED_KEEP_MS`, so the answer covers about that time.
 */

import { labelValue } from '#commands/labels.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import type { NodeStatusAnswer } from '../../api/status.ts';
import { TopN } from '../top-n.ts';

/** The most names in the answer. Its counts cover all alerts. */
const NAMES_MAX = 10;

type ExpiredAlerts = NonNullable<NonNullable<NodeStatusAnswer['attention']>['expiredAlerts']>;

/**
 * The alert of an intake does not count, because `close_after` is the normal end for a tool that reports no recovery.
 * Neither does an alert without a sender.
 */
function isNoLongerReported({ origin, page, resolved, unrecovered }: Alert): boolean {
  if (!resolved || unrecovered !== 'expired') return false;
  return origin?.kind !== 'intake' && origin?.kind !== 'trouble' && page === undefined;
}

/** Counts and names the alerts that are no longer reported. Returns null if there are none. */
export function* expiredAlerts(
  state: State,
  counts: (alert: Alert) => boolean = () => true,
): Interruptible<ExpiredAlerts | null> {
  const names = new Set<string>();
  const first = new TopN<string>(NAMES_MAX, compareStrings);
  let count = 0;
  for (const [, alert] of entries(state.alerts)) {
    yield;
    if (!isNoLongerReported(alert) || !counts(alert)) continue;
    count++;
    const name = labelValue(alert.labels, 'alertname') || '(no name)';
    if (!names.has(name)) first.offer(name);
    names.add(name);
  }
  return count === 0 ? null : { count, alerts: { count: names.size, names: first.items() } };
}
