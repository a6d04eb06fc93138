/** Decides whether a notification is still worth an attempt. */

import { ACK_ENDED, BUNDLE, isAckNotice, isNotice } from '#commands/notifications/decisions.ts';
import type { Notification } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { recordedKeys } from '../on-call/announced.ts';
import { receiverOfKey } from '../on-call/directory.ts';

export const NOTICE_OUTDATED: GivenUp = { cause: 'notice outdated', replacedBy: null };

/**
 * Returns why a failed notification must not be retried, or null if it is still owed. A group that was removed and
 * created again under the same key does not owe the notifications of its predecessor.
 */
export function supersededBy(tx: Transaction, id: string, row: Notification): GivenUp | null {
  if (row.reason === BUNDLE) return { cause: 'bundle failed', replacedBy: null };
  if (row.expiresAt !== undefined) return row.expiresAt <= tx.at ? NOTICE_OUTDATED : null;
  const owed =
    row.reason === 'digest'
      ? (tx.get('digests', row.integration)?.owed ?? undefined)
      : tx.get('groups', row.group)?.owed[row.integration];
  if (owed === id) return null;
  return owed === undefined
    ? { cause: 'group gone', replacedBy: null }
    : { cause: 'newer decision', replacedBy: owed };
}

/**
 * Whether an edit has taken the notification out of its group during an attempt. Its integration key may now mean another
 * destination. Digests, bundles and notices never have a group.
 */
export function isDetached({ group, reason }: Pick<Notification, 'group' | 'reason'>): boolean {
  return group === '' && reason !== 'digest' && reason !== BUNDLE && !isNotice(reason);
}

/**
 * Returns a notification as it is to be sent now, or null if it is a notice that is outdated.
 *
 * The notice of an acknowledgement loses each alert whose acknowledgement has ended. Otherwise a retry would say that
 * somebody has an alert that nobody has, or would show an alert as firing after its resolution. The notice of
 * an acknowledgement's end loses each alert that has since been acknowledged, has resolved or has returned. The notice of a
 * reassignment loses each alert that has resolved or has left the policy, or that the policy has sent to the same receiver.
 */
export function withoutOutdated(tx: Transaction, row: Notification): Notification | null {
  if ((row.expiresAt ?? Infinity) <= tx.at) return null;
  if (row.reason === ACK_ENDED) return withUnchangedAlerts(tx, row);
  const reassigned = row.onCall?.reassigned;
  if (reassigned !== undefined)
    return withFiringAlerts(row, (key) => isWithOthers(tx, key, reassigned.to, row.receiver));
  if (!isAckNotice(row.reason)) return row;
  // An acknowledgement that is newer than the notice has its own notice.
  return withFiringAlerts(row, (key) => (tx.get('acks', key)?.at ?? Infinity) <= row.decidedAt);
}

/** Whether a firing alert is reassigned to `policy`, and that policy has not notified `receiver`. */
function isWithOthers(tx: Transaction, key: string, policy: string, receiver: string): boolean {
  const alert = tx.get('alerts', key);
  if (alert?.reassigned?.to !== policy || alert.resolved) return false;
  return !alert.groups.some((each) => {
    const group = tx.get('groups', each);
    return group?.isReassignment && recordedKeys(group).map(receiverOfKey).includes(receiver);
  });
}

/** Returns a notice with only the firing alerts that `isKept` selects, or null if it selects none. */
function withFiringAlerts(
  row: Notification,
  isKept: (key: string) => boolean,
): Notification | null {
  const firing = row.firing.filter(isKept);
  if (firing.length === row.firing.length) return row;
  if (firing.length === 0) return null;
  const kept = new Set(firing);
  const alerts = row.alerts.filter(({ fingerprint }) => kept.has(fingerprint));
  const acknowledged = row.onCall?.acknowledged?.filter(([key]) => kept.has(key));
  return {
    ...row,
    alerts,
    firing,
    onCall: { ...row.onCall, ...(acknowledged && { acknowledged }) },
  };
}

function withUnchangedAlerts(tx: Transaction, row: Notification): Notification | null {
  const alerts = row.alerts.filter(({ fingerprint, resolved }) => {
    const alert = tx.get('alerts', fingerprint);
    return resolved ? alert?.resolved !== false : alert?.resolved === false && alert.expiredAck;
  });
  if (alerts.length === row.alerts.length) return row;
  if (alerts.length === 0) return null;
  // The alerts of such a notice are either all firing or all resolved.
  const kept = alerts.map(({ fingerprint }) => fingerprint);
  return { ...row, alerts, ...(row.firing.length > 0 ? { firing: kept } : { resolved: kept }) };
}
