/** Says why a notification was sent, and what has become of it. */

import type { NotificationAnswer } from '#service/api/notifications.ts';
import { counted } from '../../core/counted.ts';
import { momentText } from '../../core/time.ts';
import { Mark, type MarkProps } from '../mark.tsx';

const MARKS: Readonly<Record<NotificationAnswer['status'], MarkProps>> = {
  delivered: { tone: 'good', icon: 'check', children: 'delivered' },
  owed: { tone: 'warn', icon: 'pending', children: 'waiting' },
  trying: { tone: 'info', icon: 'notifications', children: 'being sent' },
  unconfirmed: {
    tone: 'warn',
    icon: 'question',
    children: 'unconfirmed',
    title: 'The service has accepted it, and has not reported that it reached somebody',
  },
  rejected: {
    tone: 'bad',
    icon: 'warning',
    children: 'not delivered',
    title: 'The service has refused it or could not deliver it, or nobody answered the call',
  },
  replaced: {
    tone: 'calm',
    icon: 'refresh',
    children: 'replaced',
    title:
      'It was not delivered, and is no longer due. Usually a newer notification has taken its place',
  },
};

export function DeliveryStatus({
  status,
  uncertain,
}: Pick<NotificationAnswer, 'status' | 'uncertain'>) {
  if (uncertain && status !== 'replaced') {
    return (
      <Mark
        tone="warn"
        icon="question"
        title="An attempt ended without an answer, so it may have arrived more than once"
      >
        {status === 'delivered' ? 'maybe twice' : 'uncertain'}
      </Mark>
    );
  }
  return <Mark {...MARKS[status]} />;
}

/** Returns the reason of a notification, such as `escalation step 2 of ops, low urgency`. */
export function reasonText(notification: NotificationAnswer): string {
  const urgency = notification.onCall?.urgency === 'low' ? ', low urgency' : '';
  return (
    bareReasonText(notification) + onCallText(notification) + urgency + bundleText(notification)
  );
}

function bundleText({ bundle, carries, status, waitsUntil }: NotificationAnswer): string {
  if (carries !== undefined) return `, with ${counted(carries, 'notification')}`;
  if (status === 'owed' && waitsUntil !== undefined) return ', waits for a bundle';
  return bundle === undefined ? '' : ', in a bundle';
}

/** Returns the reason alone. It says `resolved` only if all ended alerts are known to have recovered. */
function bareReasonText({ endings, reason }: NotificationAnswer): string {
  return endings ? reason.replace('alerts resolved', 'alerts ended') : reason;
}

function onCallText({ onCall = {}, reason }: NotificationAnswer): string {
  const { digest, escalation, fallbackFor, heldUntil, step } = onCall;
  if (digest !== undefined) return ` of ${counted(digest.groups, 'group')}`;
  if (fallbackFor !== undefined) return ` for ${fallbackFor}`;
  if (heldUntil !== undefined) return ` until ${momentText(heldUntil)}`;
  if (step === undefined) return '';
  return `${reason === 'escalation step' ? '' : ', step'} ${step} of ${escalation}`;
}
