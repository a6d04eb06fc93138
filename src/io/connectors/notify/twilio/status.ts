/** Interprets the status that Twilio reports for an SMS or a call. */

import type { MessageStatus } from '#base/ports/notifier.ts';
import { meaningOfCode, obstacleOfCode } from './error-codes.ts';

/**
 * Twilio's final statuses. Any other status counts as pending. That includes `sent`, which an SMS keeps for ever if the
 * carrier gives no delivery receipt.
 */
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

/** Returns the status of Twilio's resource for a message or a call, or null if it has no valid status. */
export function statusOf(
  sid: string,
  { error_code: code, status }: Readonly<Record<string, unknown>>,
): MessageStatus | null {
  if (typeof status !== 'string' || !/^[a-z_-]{1,32}$/.test(status)) return null;
  const error = typeof code === 'number' ? ` with error ${code}` : '';
  // The meaning comes first, because a warning shows only the start of the detail.
  const meaning = meaningOfCode(code);
  const obstacle = FINAL.get(status) === 'undelivered' ? obstacleOfCode(code) : undefined;
  return {
    ...(obstacle && { obstacle }),
    status: FINAL.get(status) ?? 'pending',
    detail: `${meaning === undefined ? '' : `${meaning}; `}Twilio reports ${status}${error} for ${sid}`,
  };
}
