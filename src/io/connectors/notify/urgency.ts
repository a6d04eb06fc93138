/** Decides whether a notification may call somebody or use the highest priority of its service. */

import { isNotice } from '#commands/notifications/decisions.ts';
import { isResolution, isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { Notification } from '#state/state.ts';

/**
 * A notice is not urgent. Neither is a notification that only reports resolved alerts, even if other alerts of its
 * group still fire. The announcement of a held alert, and each message of a policy of low urgency, are quiet too.
 */
export function isUrgent(notification: Pick<Notification, 'onCall' | 'reason'>): boolean {
  return !isSilent(notification) && !isResolution(notification.reason);
}

/**
 * Whether the configured priority is kept, for integrations that Alertmanager also has. It is lowered only for a notice,
 * and for a non-urgent notification that uses an on-call feature. So a plain Alertmanager configuration behaves as in
 * Alertmanager.
 */
export function keepsPriority(notification: Pick<Notification, 'onCall' | 'reason'>): boolean {
  if (isNotice(notification.reason)) return false;
  return notification.onCall === undefined || isUrgent(notification);
}
