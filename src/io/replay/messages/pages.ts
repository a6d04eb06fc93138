/** Defines what counts as a page, for the journal, `noise`, what-if, incidents and the review. */

import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { Notification } from '#state/state.ts';
import type { EventOf } from '../timeline/timeline-event.ts';

/**
 * Whether a notification is meant to interrupt a person because of its `firing` alerts. A notice, a quiet message and a
 * resolution are no pages, even if they list alerts that still fire.
 */
export function isPageOf(
  notification: Pick<Notification, 'onCall' | 'reason'>,
  firing: readonly unknown[],
): boolean {
  return notification.onCall?.person !== undefined && firing.length > 0 && !isSilent(notification);
}

/**
 * Returns a key that is equal for all notifications of one decision to one person. A decision is one page, however many
 * channels of the person deliver it.
 */
export function pageKey(
  { group, notification }: EventOf<'accepted' | 'outcome'>,
  person: string,
): string {
  return JSON.stringify([person, group, Number.parseInt(notification, 10)]);
}

/** Returns how a page has ended on one channel. `unconfirmed` means that the page may have arrived. */
export function resultOfPage(
  event: EventOf<'accepted' | 'outcome'>,
): 'delivered' | 'unconfirmed' | 'rejected' {
  const result = 'result' in event ? event.result : undefined;
  return result === 'delivered' || result === 'rejected' ? result : 'unconfirmed';
}
