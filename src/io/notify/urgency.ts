/** Decides whether a notification may call somebody or use the highest priority of its service. */

import type { Notification } from '../../projections/state.ts';

/** A notification that only reports resolved alerts is not urgent, even if other alerts of its group still fire. */
export function isUrgent({ reason }: Pick<Notification, 'reason'>): boolean {
  return reason !== 'some alerts resolved' && reason !== 'all alerts resolved';
}

/**
 * Whether the configured priority is kept, for integrations that Alertmanager also has. It is lowered only for a
 * non-urgent notification that uses an on-call feature, so that a plain Alertmanager configuration behaves as in
 * Alertmanager.
 */
export function keepsPriority(notification: Pick<Notification, 'onCall' | 'reason'>): boolean {
  return notification.onCall === undefined || isUrgent(notification);
}
