/**
 * Creates and withdraws notices. A notice is a notification that informs and is no page, such as the reminder of a
 * shift, or the news of an acknowledgement.
 *
 * A notice is sent and retried like any notification, but it belongs to no group. So it has no fallback, waits for no
 * digest, and moves no timer of a group. It is given up when its `expiresAt` has passed.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration } from '#commands/config/config.ts';
import { configOf } from '#state/match/routing.ts';
import type { Transaction } from '#state/transaction.ts';
import { isCall } from '../on-call/urgency.ts';
import { oweNotification, type NotificationContent } from './creation.ts';
import { isForward } from './forwards.ts';
import { replaceNotification } from './notifications.ts';
import { NOTICE_OUTDATED } from './superseded.ts';

/** How long a notice is retried at most. Otherwise a receiver that is gone would collect notices without end. */
const NOTICE_LIFE_MS_MAX = 24 * 3_600_000;

/** Whether integrations of this type can send plain messages. The other types keep incidents, or forward alerts. */
export function sendsMessages(type: string): boolean {
  return channelTraits(type)?.keepsIncidents !== true && !isForward({ type });
}

/** Whether an integration sends plain messages. A notice must not start a call, or open or close an incident. */
export function takesNotices(integration: Integration): boolean {
  return sendsMessages(integration.type) && !isCall(integration);
}

/**
 * Returns the integrations of a person that tell them something at once and without paging them. People reserve for
 * high urgency the channels that wake them, so such an integration is used only if the person has no other.
 */
export function quietIntegrations(all: readonly Integration[]): readonly Integration[] {
  const usable = all.filter((each) => each.afterMs === undefined && takesNotices(each));
  const calm = usable.filter(({ urgency }) => urgency !== 'high');
  return calm.length > 0 ? calm : usable;
}

export type NoticeContent = Omit<NotificationContent, 'expiresAt' | 'group'>;

/**
 * Creates a notice, and returns its id. No attempt starts after the log time `expiresAt`, or before the log time `dueAt`.
 */
export function oweNotice(
  tx: Transaction,
  content: NoticeContent,
  expiresAt = Infinity,
  dueAt?: number,
): string {
  const id = tx.newNotificationId();
  const { repeatIntervalMs } = configOf(tx).command.config.route;
  const end = Math.min(expiresAt, tx.at + NOTICE_LIFE_MS_MAX);
  const notice = { ...content, group: '', expiresAt: end };
  oweNotification(tx, id, notice, { doubt: undefined, repeatIntervalMs, dueAt });
  return id;
}

/** Gives up a notice that is no longer true. A running attempt cannot be stopped, but it is not retried. */
export function withdrawNotice(tx: Transaction, id: string): void {
  if (replaceNotification(tx, id, NOTICE_OUTDATED)) return;
  tx.update('notifications', id, (row) => {
    row.expiresAt = tx.at;
  });
}
