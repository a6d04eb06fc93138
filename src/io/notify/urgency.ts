/** Whether a notification may call somebody, or have the highest priority of its service. */

import type { Notification } from '../../projections/state.ts';

/** A notification that only says that alerts have resolved is not urgent, also while other alerts of its group fire. */
export function isUrgent({ reason }: Pick<Notification, 'reason'>): boolean {
  return reason !== 'some alerts resolved' && reason !== 'all alerts resolved';
}

/** For integrations that Alertmanager has too: without a key of on-call, their priority stays as in Alertmanager. */
export function keepsPriority(notification: Pick<Notification, 'onCall' | 'reason'>): boolean {
  return notification.onCall === undefined || isUrgent(notification);
}
