/** Creates owed notifications. `notifications.ts` folds the rest of their life cycle. */

import { integrationKey } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, integrationsOf, routingOf } from '#state/match/routing.ts';
import type { Notification, NotificationKey, UncertainDelivery } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import { chargeAllowance } from '../bundles/allowances.ts';
import { backoffMs, UNREADABLE_COPIES_MAX } from './back-off.ts';
import { repeatsContent, reusableKey } from './uncertain-deliveries.ts';

/** The fields of a notification that its decision sets. */
export type NotificationContent = Pick<
  Notification,
  | 'group'
  | 'groupText'
  | 'groupLabels'
  | 'receiver'
  | 'integration'
  | 'reason'
  | 'alerts'
  | 'firing'
  | 'resolved'
  | 'onCall'
  | 'expiresAt'
  | 'carries'
  | 'unnamed'
>;

/** What a new notification needs to know about earlier notifications to the same integration. */
export interface EarlierAttempts {
  /** The earlier attempts whose outcome is unknown, if there are any. */
  readonly doubt: UncertainDelivery | undefined;
  readonly repeatIntervalMs: number;
  /** The undelivered notification whose place the new notification takes. */
  readonly replaced?: Notification | undefined;
  /** For a bundle: true if the integration may already have one of the notifications that the bundle carries. */
  readonly isCopy?: boolean;
  /** For a paced notice: the log time of its first attempt. Such a notice uses no allowance: see `paced-notices.ts`. */
  readonly dueAt?: number | undefined;
}

/**
 * Creates an owed notification. Its first attempt is due at once, unless it is a paced notice, waits for a bundle, or
 * repeats content that got unreadable responses.
 */
export function oweNotification(
  tx: Transaction,
  id: string,
  content: NotificationContent,
  before: EarlierAttempts,
): Notification {
  const sendResolved = content.reason === 'digest' || sendsResolved(tx, content);
  const mayBeCopy = before.doubt?.isSuperseded !== true;
  const key = mayBeCopy ? inheritedKey(tx, content, before) : null;
  const unreadable = mayBeCopy ? inheritedUnreadable(tx, content, before) : null;
  const waitsUntil =
    before.dueAt === undefined ? chargeAllowance(tx, content, before.replaced) : undefined;
  const row: Notification = {
    status: 'owed',
    ...content,
    ...(key === null ? {} : { key }),
    ...(unreadable === null ? {} : { unreadable: unreadable.copies }),
    ...(waitsUntil === undefined ? {} : { waitsUntil }),
    alerts: sendResolved ? content.alerts : content.alerts.filter((alert) => !alert.resolved),
    uncertain: before.isCopy ?? before.doubt !== undefined,
    decidedAt: tx.at,
    tries: 0,
    wakeAt: Math.max(tx.at, unreadable?.nextAt ?? 0, waitsUntil ?? before.dueAt ?? 0),
    node: '',
    lastResult: '',
    lastAt: 0,
  };
  tx.put('notifications', id, row);
  tx.setTimer('attemptTimers', id, row.wakeAt);
  tx.note({ kind: 'notification', id, row, detail: content.reason });
  return row;
}

/**
 * Returns the idempotency key to reuse from an earlier notification whose outcome is unknown, or null to use a new key.
 */
function inheritedKey(
  tx: Transaction,
  content: NotificationContent,
  { doubt, repeatIntervalMs }: EarlierAttempts,
): NotificationKey | null {
  if (doubt === undefined) return null;
  const row = tx.get('notifications', doubt.notification);
  if (row === undefined) return null;
  const decided = { at: tx.at, configAt: configOf(tx).at, repeatIntervalMs };
  return reusableKey(doubt.notification, row, content, decided);
}

/**
 * If an earlier notification with the same content got unreadable responses, returns their number and the time at which
 * the next copy is due. Otherwise returns null. Without this, the new decision at every tick would restart the count.
 */
function inheritedUnreadable(
  tx: Transaction,
  content: NotificationContent,
  { doubt, repeatIntervalMs }: EarlierAttempts,
): { readonly copies: number; readonly nextAt: number } | null {
  if (doubt === undefined || !hasRule(tx, 'unreadableAnswers')) return null;
  const row = tx.get('notifications', doubt.notification);
  if (row?.unreadable === undefined) return null;
  if (!repeatsContent(row, content, configOf(tx).at)) return null;
  const copies = row.unreadable;
  const isRare = copies >= UNREADABLE_COPIES_MAX;
  const waitMs = isRare ? repeatIntervalMs : backoffMs(tx, doubt.notification, copies);
  return { copies, nextAt: row.lastAt + waitMs };
}

function sendsResolved(tx: Transaction, content: NotificationContent): boolean {
  const routing = routingOf(configOf(tx).command.config);
  const integration = integrationsOf(routing, content.receiver).find(
    (each) => integrationKey(content.receiver, each) === content.integration,
  );
  return integration?.sendResolved ?? true;
}
