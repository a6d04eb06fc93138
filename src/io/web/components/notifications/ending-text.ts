/** Words how an incident or one of its alerts has ended, for the list of incidents and for the page of an incident. */

import { shownMsBetween } from '#service/api/shown-span.ts';
import { spanText } from '../../core/time.ts';

const ENDINGS: Readonly<Record<string, string>> = {
  resolved: 'Resolved',
  expired: 'Expired',
  closed: 'Closed',
  edited: 'Ended by an edit',
  replaced: 'Replaced by another alert',
};

/** Returns a sentence such as `Resolved after 12m.` */
export function endingText(ending: string | null, startedAt: string, endedAt: string): string {
  return `${ENDINGS[ending ?? ''] ?? 'Ended'} ${afterText(startedAt, endedAt)}.`;
}

/** Returns a text such as `after 12m`. */
export function afterText(from: string, to: string): string {
  return `after ${spanText(shownMsBetween(from, to))}`;
}
