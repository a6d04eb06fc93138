/** Converts between the unknown parts of a range and the events that report them. */

import type { Unknown } from '../recording/unknown.ts';
import { detailText, type TimelineEvent } from './timeline-event.ts';

export function gapEventOf(unknown: Unknown): TimelineEvent {
  const { cause, from, fromAt, to, toAt, missingFrom, missingTo } = unknown;
  const known = { knownFrom: to === null ? null : to + 1, knownAt: toAt };
  const missing = { missingFrom, missingTo, quietMs: 0 };
  return { index: from, at: fromAt, what: 'gap', cause, ...missing, ...known };
}

/** Returns the sentence that tells a user about an unknown part. */
export function unknownText(unknown: Unknown): string {
  return detailText(gapEventOf(unknown));
}

/** Whether an event reports an unknown part. A time in which nobody listened is known. */
export function isUnknownPart(event: TimelineEvent): boolean {
  return event.what === 'gap' && event.cause !== 'nobody listened';
}
