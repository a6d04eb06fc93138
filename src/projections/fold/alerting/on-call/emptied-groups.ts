/**
 * Handles emptied groups. An emptied group has no alerts left, but its row is kept because it has a paused escalation
 * or a paused delivery deadline.
 *
 * An emptied group needs no decision until its last pause ends. For the route's receiver, the group no longer exists:
 * the next alert waits for `group_wait` and is sent as a first notification.
 */

import { lastResortNamed } from '#state/match/page-routes.ts';
import type { Group } from '#state/state.ts';
import { isEmpty } from '#state/store/paged-table.ts';
import type { Transaction } from '#state/transaction.ts';
import { receiverOfKey } from './directory.ts';
import { withAllDeadlinesPaused } from './fallbacks.ts';
import { filterRecord, withPart } from './group-parts.ts';

/** Whether a group has no alerts, and owes no resolution of an alert that was routed elsewhere. */
export function isEmptied({ alerts, departed }: Group): boolean {
  return alerts.length === 0 && departed === undefined;
}

/**
 * Returns the reduced row to keep for a group whose last alert has left, or null if nothing is paused and the group can
 * be removed.
 */
export function emptiedRowOf(tx: Transaction, group: Group): Group | null {
  const { createdAt, escalation, labels, pageTo = '', receiver, route, text } = group;
  const pausedDeadlines = withAllDeadlinesPaused(tx, group).pausedDeadlines ?? {};
  const pause = tx.at < (escalation?.pause?.until ?? 0) ? escalation?.pause : undefined;
  const nextFlush = Object.values(pausedDeadlines).reduce(
    (last, { until }) => Math.max(last, until),
    pause?.until ?? 0,
  );
  const isRunning = escalation !== undefined && escalation.pause === undefined;
  const isRouted = group.formerIntervalMs === undefined;
  if (nextFlush === 0 || isRunning || !isRouted || !isEmpty(group.owed)) return null;
  const reached = new Set(escalation?.reached.map(({ integration }) => integration));
  const emptied: Group = {
    text,
    route,
    receiver,
    labels,
    alerts: [],
    createdAt,
    nextFlush,
    flushed: false,
    told: filterRecord(group.told, (each) => reached.has(each) && receiverOfKey(each) !== receiver),
    owed: {},
    leaving: [],
    last: null,
    // An alert can return to the group of a reassignment or of a last resort. Only `pageTo` names the policy of such a group.
    ...(group.isReassignment && { isReassignment: true, pageTo }),
    ...(lastResortNamed(pageTo) && { pageTo }),
    ...(escalation?.pause && {
      escalation: { ...escalation, pause: { ...escalation.pause, hasTicked: true } },
    }),
  };
  return withPart(emptied, 'pausedDeadlines', pausedDeadlines);
}
