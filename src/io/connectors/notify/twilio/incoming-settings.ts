/** Reads what a sending number does with incoming messages. Without a webhook, Twilio may drop them unlisted. */

import type { Cancellation } from '#base/ports/cancellation.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import { fieldsOf, textOf } from '../chat-buttons.ts';
import type { IntegrationContext } from '../integration.ts';
import { callTwilio } from './api.ts';
import type { TwilioSettings } from './schema.ts';

const FIX =
  'in Twilio\'s console, set "A message comes in" of the number to a TwiML Bin with an empty <Response/>';

/**
 * Resolves to what is wrong with the number's webhook for incoming messages, and the fix. Resolves to null if nothing
 * is wrong, or if the credentials may not read the number's settings.
 */
export async function incomingWarning(
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<string | null> {
  const from = phoneNumber(settings.from ?? '');
  if (from === null) return null;
  const query = new URLSearchParams({ PhoneNumber: from }).toString();
  const request = { name: `${from} settings`, resource: 'IncomingPhoneNumbers', query };
  const { fields } = await callTwilio(request, settings, context, signal);
  const listed = fields?.['incoming_phone_numbers'];
  if (!Array.isArray(listed)) return null;
  const number = listed.map(fieldsOf).find((each) => each['phone_number'] === from);
  if (number === undefined) return `${from} is no number of this Twilio account; check from`;
  if (fieldsOf(number['capabilities'])['sms'] === false)
    return `${from} cannot receive SMS; use a number that can`;
  // A TwiML application replaces the number's own webhook.
  if (textOf(number['sms_application_sid']) !== undefined) return null;
  const webhook = textOf(number['sms_url']);
  if (webhook === undefined)
    return `${from} has no webhook for incoming messages, so Twilio drops replies, unless the number's messaging service receives them; ${FIX}`;
  return URL.parse(webhook)?.hostname === 'demo.twilio.com'
    ? `${from} still has Twilio's demo webhook, which answers every reply with a text of its own; ${FIX}`
    : null;
}
