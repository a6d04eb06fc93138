/**
 * Groups whose alerts have all left, and whose rows stay for a paused escalation or a paused deadline of delivery.
 *
 * Promise: such a group costs no decision until its last pause ends. For the receiver of the route it is gone: the next
 * alert waits for `group_wait`, and is a first notification.
 */

import type { Group } from '../state.ts';
import { isEmpty } from '../store/pages.ts';
import type { Transaction } from '../transaction.ts';
import { receiverOfKey } from './directory.ts';
import { withAllDeadlinesPaused } from './fallbacks.ts';
import { filtered, withPart } from './group-parts.ts';

export function isEmptied({ alerts, departed }: Group): boolean {
  return alerts.length === 0 && departed === undefined;
}

/** What stays of a group whose last alert has left; null if nothing is paused. */
export function emptiedRowOf(tx: Transaction, group: Group): Group | null {
  const { createdAt, escalation, labels, receiver, route, text } = group;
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
    told: filtered(group.told, (each) => reached.has(each) && receiverOfKey(each) !== receiver),
    owed: {},
    leaving: [],
    last: null,
    ...(escalation?.pause && {
      escalation: { ...escalation, pause: { ...escalation.pause, hasTicked: true } },
    }),
  };
  return withPart(emptied, 'pausedDeadlines', pausedDeadlines);
}
