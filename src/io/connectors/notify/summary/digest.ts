/** Adds to a digest who has acknowledged its alerts. The fold records the authors only in other notifications. */

import type { Notification } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Summarized } from './sections.ts';

/** Returns the notification of a delivery. If it is a digest, it gets the authors of the acknowledgements. */
export function* withDigestAuthors({
  notification,
  state,
}: Summarized): Interruptible<Notification> {
  const { decidedAt, firing, onCall } = notification;
  if (onCall?.digest === undefined || state === undefined) return notification;
  const acknowledged: [fingerprint: string, author: string][] = [];
  for (const fingerprint of firing) {
    yield;
    const ack = get(state().acks, fingerprint);
    // A later preview of the digest must not show a later acknowledgement.
    if (ack !== undefined && ack.at <= decidedAt) acknowledged.push([fingerprint, ack.author]);
  }
  return acknowledged.length === 0
    ? notification
    : { ...notification, onCall: { ...onCall, acknowledged } };
}

/** Whether a notification is a digest with firing alerts, and all of these alerts are acknowledged. */
export function isAcknowledgedDigest({ firing, onCall }: Notification): boolean {
  return onCall?.digest !== undefined && onCall.acknowledged?.length === firing.length;
}
