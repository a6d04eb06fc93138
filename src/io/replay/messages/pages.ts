/** Defines what counts as one page, for `noise` and for incidents. `pageOf` in `journal/annexes.ts` decides what pages. */

import type { EventOf } from '../timeline/timeline-event.ts';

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
