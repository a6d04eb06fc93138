/** What the status of an SMS or a call at Twilio means. Pure. */

import type { MessageStatus } from '../../ports/notifier.ts';

/** Any other status is on the way. So is `sent`, which an SMS keeps for ever if its carrier gives no receipt. */
const FINAL = new Map<string, MessageStatus['status']>([
  ['delivered', 'delivered'],
  ['read', 'delivered'],
  // A call that was answered, by a person or by voicemail.
  ['completed', 'delivered'],
  ['undelivered', 'undelivered'],
  ['failed', 'undelivered'],
  ['canceled', 'undelivered'],
  ['busy', 'undelivered'],
  ['no-answer', 'undelivered'],
]);

/** Null if the resource has no status. */
export function statusOf(
  sid: string,
  { error_code: code, status }: Readonly<Record<string, unknown>>,
): MessageStatus | null {
  if (typeof status !== 'string' || !/^[a-z_-]{1,32}$/.test(status)) return null;
  const error = typeof code === 'number' ? ` with error ${code}` : '';
  return {
    status: FINAL.get(status) ?? 'pending',
    detail: `Twilio reports ${status}${error} for ${sid}`,
  };
}
