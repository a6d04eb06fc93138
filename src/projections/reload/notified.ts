/** Changes of what a group has notified or owes, which renames and moves of alerts both need. */

import { replaceNotification } from '../notifications/notifications.ts';
import type { Group } from '../state.ts';
import { isEmpty } from '../store/pages.ts';
import { get } from '../store/table.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';

/** Takes a notification from its group. A waiting notification is dropped; the outcome of a running attempt changes no group. */
export function disown(tx: Transaction, id: string, givenUp: GivenUp): void {
  const row = tx.get('notifications', id);
  if (row !== undefined && !replaceNotification(tx, id, givenUp))
    tx.put('notifications', id, { ...row, group: '' });
}

/** Gives the followed notifications of a former group the key of its heir, so that the heir learns how they end. */
export function redirectFollowed(
  tx: Transaction,
  { told }: Group,
  formerKey: string,
  key: string,
): void {
  if (key === formerKey) return;
  for (const id of Object.values(told).flatMap((each) => each.unconfirmed?.notifications ?? [])) {
    const row = tx.get('notifications', id);
    if (row !== undefined && get(tx.base.notifications, id)?.group === formerKey)
      tx.put('notifications', id, { ...row, group: key });
  }
}

export function withDoubts(group: Group, doubts: NonNullable<Group['doubts']>): Group {
  const { doubts: _before, ...rest } = group;
  return isEmpty(doubts) ? rest : { ...rest, doubts };
}

/**
 * The group in which these integrations get the open alerts at the next tick, if its escalation has reached them. Without a
 * last notification they would count as notified of all alerts of the escalation, so they get an empty one.
 */
export function withOpenAlertsDue(
  tx: Transaction,
  group: Group,
  integrations: readonly string[],
): Group {
  if (group.escalation === undefined || integrations.length === 0) return group;
  const [told, due] = [{ ...group.told }, new Set(integrations)];
  const reached = group.escalation.reached.map((reach) => {
    if (reach.status === 'waiting' || !due.has(reach.integration)) return reach;
    told[reach.integration] ??= { at: tx.at, firing: [], resolved: [], notification: '' };
    return { ...reach, status: 'notified' as const };
  });
  return { ...group, told, escalation: { ...group.escalation, reached } };
}

/** The keys of the integrations in `owed` whose notification is a step or a hand-over. */
export function owedSteps(tx: Transaction, owed: Group['owed']): readonly string[] {
  return Object.entries(owed).flatMap(([integration, id]) => {
    const reason = tx.get('notifications', id)?.reason;
    return reason === 'escalation step' || reason === 'hand-over' ? [integration] : [];
  });
}

/** The group whose escalation notifies these integrations at once, because the notifications of their steps were dropped. */
export function withStepsDue(
  tx: Transaction,
  group: Group,
  integrations: readonly string[],
): Group {
  if (group.escalation === undefined || integrations.length === 0) return group;
  const [due, dueAt] = [new Set(integrations), group.escalation.pause?.since ?? tx.at];
  const reached = group.escalation.reached.map((reach) =>
    due.has(reach.integration) ? { ...reach, dueAt } : reach,
  );
  return { ...group, escalation: { ...group.escalation, reached } };
}
