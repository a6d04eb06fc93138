/**
 * Helpers that change a group's past and owed notifications. They are shared by the code for renames and for moves of
 * alerts.
 */

import type { Group } from '#state/state.ts';
import { isEmpty } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { replaceNotification } from '../notifications/notifications.ts';

/**
 * Detaches a notification from its group. A waiting notification is given up. A running attempt continues, but its
 * outcome no longer updates any group.
 */
export function detachNotification(tx: Transaction, id: string, givenUp: GivenUp): void {
  if (tx.get('notifications', id) && !replaceNotification(tx, id, givenUp))
    tx.update('notifications', id, (row) => void (row.group = ''));
}

/**
 * Points the unconfirmed notifications of an old group at the group `key` that has its primary share, so that this
 * group gets their final status.
 */
export function redirectFollowed(
  tx: Transaction,
  { told }: Group,
  formerKey: string,
  key: string,
): void {
  if (key === formerKey) return;
  for (const id of Object.values(told).flatMap((each) => each.unconfirmed?.notifications ?? [])) {
    if (tx.get('notifications', id) && get(tx.base.notifications, id)?.group === formerKey)
      tx.update('notifications', id, (row) => void (row.group = key));
  }
}

export function withDoubts(group: Group, doubts: NonNullable<Group['doubts']>): Group {
  const { doubts: _before, ...rest } = group;
  return isEmpty(doubts) ? rest : { ...rest, doubts };
}

/**
 * Returns the group changed so that the next tick sends the open alerts to each of `integrations` that the escalation
 * has reached. Each gets an empty last notification, because an integration without one counts as notified of all
 * alerts of the escalation.
 */
export function withOpenAlertsDue(
  tx: Transaction,
  group: Group,
  integrations: readonly string[],
): Group {
  if (group.escalation === undefined || integrations.length === 0) return group;
  const told = { ...group.told };
  const due = new Set(integrations);
  const reached = group.escalation.reached.map((reach) => {
    if (reach.status === 'waiting' || !due.has(reach.integration)) return reach;
    told[reach.integration] ??= { at: tx.at, firing: [], resolved: [], notification: '' };
    return { ...reach, status: 'notified' as const };
  });
  return { ...group, told, escalation: { ...group.escalation, reached } };
}

/** Returns the keys of the integrations in `owed` whose notification is an escalation step or a hand-over. */
export function owedSteps(tx: Transaction, owed: Group['owed']): readonly string[] {
  return Object.entries(owed).flatMap(([integration, id]) => {
    const reason = tx.get('notifications', id)?.reason;
    return reason === 'escalation step' || reason === 'hand-over' ? [integration] : [];
  });
}

/**
 * Returns the group changed so that its escalation notifies `integrations` again at once. Used when their undelivered
 * step notifications were dropped.
 */
export function withStepsDue(
  tx: Transaction,
  group: Group,
  integrations: readonly string[],
): Group {
  if (group.escalation === undefined || integrations.length === 0) return group;
  const due = new Set(integrations);
  const dueAt = group.escalation.pause?.since ?? tx.at;
  const reached = group.escalation.reached.map((reach) =>
    due.has(reach.integration) ? { ...reach, dueAt } : reach,
  );
  return { ...group, escalation: { ...group.escalation, reached } };
}
