/**
 * Sends notifications through Twilio, as an SMS or a call. Twilio does not deduplicate requests, so a possible
 * duplicate is marked.
 *
 * Twilio responds as soon as it has queued the message. Whether it reached the phone is polled afterwards.
 *
 * With `interactive`, an SMS ends with a code to reply with, and a call waits for a key.
 */

import { buttonsOf } from '#base/lib/buttons.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { pastedNumber } from '#base/lib/text/pasted-number.ts';
import type { Interactive } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { AcceptedMessage, Delivery, MessageStatus } from '#base/ports/notifier.ts';
import { isAnswerable } from '#fold/alerting/answers/messages.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import { unlessBlank } from '../fitted-fields.ts';
import {
  httpIntegration,
  classifyByStatus,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import { UnsendableText } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { Integration, IntegrationContext } from '../integration.ts';
import { readableRefusal } from '../readable-refusal.ts';
import { callTwilio, formMessage, senderOf, TRANSIENT, urlOf, VALIDITY_SECONDS } from './api.ts';
import { isTrialRefusal, obstacleOfCode } from './error-codes.ts';
import { incomingWarning } from './incoming-settings.ts';
import { callKeys, keyOfferOf, keyUrlProblem } from './keys.ts';
import { checkReplies, inboxOf, pollReplies } from './replies.ts';
import { twilioSchema, type TwilioSettings } from './schema.ts';
import { codeLine, shortSms, wholeSms } from './sms.ts';
import { speechOf, twiml } from './speech.ts';
import { statusOf } from './status.ts';

const DEFAULT_SMS = '{{ template "twilio.default.message" . }}';
const DEFAULT_SPEECH = '{{ template "twilio.default.speech" . }}';

/** Twilio's error code for an account that has reached its 24-hour limit. */
const QUOTA_USED_UP = 63_038;

const sending = httpIntegration({
  schema: twilioSchema,
  repeatability: 'marked',
  onlyAccepts: true,
  url: (settings) => urlOf(settings, listOf(settings)),
  message: async (delivery, settings, texts) => {
    const { message } = settings;
    const isCall = settings.type === 'call';
    if (isCall && !texts.isUrgent) return [];
    const to = pastedNumber(texts.exact(settings.to ?? ''));
    if (to === null) throw new UnsendableText('to: is not a phone number such as +4915112345678');
    const rendered = texts.text(message ?? (isCall ? DEFAULT_SPEECH : DEFAULT_SMS));
    const whole = markedText(delivery.notification, unlessBlank(texts, 'message', rendered));
    const [code, offer] = isCall ? [undefined, keyOfferOf(delivery)] : [delivery.interaction?.code];
    const fittedSms = message === undefined ? shortSms : wholeSms;
    const text = isCall ? speechOf(whole, texts, offer) : fittedSms(whole, texts, codeLine(code));
    const content = isCall
      ? { Twiml: twiml(text, settings, offer?.url) }
      : { Body: text, ValidityPeriod: VALIDITY_SECONDS[texts.isUrgent ? 'urgent' : 'other'] };
    const request = await formMessage(settings, { To: to, ...senderOf(settings), ...content });
    return {
      ...request,
      secrets: [...(request.secrets ?? []), ...(code === undefined ? [] : [code])],
      readable: { title: `${isCall ? 'Call' : 'SMS'} to ${to}`, text },
    };
  },
  classify: classifyTwilio,
});

export const twilio: Integration<TwilioSettings> = {
  ...sending,
  render: async (delivery, settings, context) =>
    (await sending.render?.(withPlaceholders(delivery, settings), settings, context)) ?? [],
  poll,
  interactive,
};

function interactive(context: IntegrationContext): Interactive<TwilioSettings> {
  return {
    runsOn: 'leader',
    keys: callKeys,
    connectionOf: async (settings) => (settings.type === 'call' ? null : inboxOf(settings)),
    recipientOf: async ({ to = '' }) => phoneNumber(to) ?? to,
    listen: (settings, modules, signal) => pollReplies(settings, modules, context, signal),
    check: async (settings, externalUrl, signal) =>
      settings.type === 'call'
        ? keyUrlProblem(settings, externalUrl)
        : checkReplies(settings, context, signal),
    warning: async (settings, signal) =>
      settings.type === 'call' ? null : incomingWarning(settings, context, signal),
  };
}

/** Lets a preview show the line with the code, or the prompt for keys. A real code would let any reader acknowledge. */
function withPlaceholders(delivery: Delivery, settings: TwilioSettings): Delivery {
  const { notification } = delivery;
  if (settings.interactive !== true || !isAnswerable(notification)) return delivery;
  const buttons = buttonsOf('', notification.onCall?.escalation === undefined ? [] : ['escalate']);
  return { ...delivery, interaction: { token: 'TOKEN', code: '******', buttons, status: '' } };
}

function listOf({ type }: TwilioSettings): 'Calls' | 'Messages' {
  return type === 'call' ? 'Calls' : 'Messages';
}

/**
 * Fetches the status of an SMS or a call. Polling, unlike a status callback, works even if Twilio cannot reach Tocsin.
 */
async function poll(
  { integration, receipt }: AcceptedMessage,
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<MessageStatus> {
  const { list = '', proof, sid = '' } = receipt;
  const request = { name: `${integration} status`, resource: `${list}/${sid}` };
  const { detail, fields, retryAfterMs } = await callTwilio(request, settings, context, signal);
  const found = fields && statusOf(sid, fields);
  if (found === undefined || found === null) {
    const why = `the status of ${sid} cannot be read: ${detail}`;
    return { status: 'unreadable', detail: why, retryAfterMs };
  }
  return proof === 'key' && found.status === 'delivered'
    ? { ...found, status: 'needs-key' }
    : found;
}

/**
 * Classifies Twilio's response. A successful response echoes the message with its acknowledgement link, so the detail
 * has only the id under which Twilio logs it.
 */
function classifyTwilio(
  answer: HttpAnswer,
  settings: TwilioSettings,
  { interaction }: Delivery,
): ResponseOutcome {
  const { code, error_code: failure, sid, status } = jsonObject(answer.body) ?? {};
  if (code === QUOTA_USED_UP) return { result: 'rejected' };
  const result = classifyByStatus(answer);
  if (result === 'rejected' && isTrialRefusal(code, answer.detail)) {
    const detail = readableRefusal(answer.detail, 'upgrade the Twilio account to a paid account');
    return { result, detail, obstacle: obstacleOfCode(code) };
  }
  if (result !== 'delivered')
    return { result: TRANSIENT.has(code) ? 'retry' : result, obstacle: obstacleOfCode(code) };
  if (status === 'failed') return { result: 'rejected', obstacle: obstacleOfCode(failure) };
  if (typeof sid !== 'string' || !/^\w{1,64}$/.test(sid)) {
    return { result: 'accepted', detail: 'queued without an id, so its status cannot be read' };
  }
  const detail = `queued as ${sid}`;
  const receipt = { list: listOf(settings), sid };
  // Voicemail can pick up a call too, so only a key proves that an interactive call has reached a person.
  if (settings.type === 'call' && interaction !== undefined)
    return { result: 'accepted', detail, receipt: { ...receipt, proof: 'key' } };
  if (statusOf(sid, { status })?.status === 'delivered') return { result: 'delivered', detail };
  return { result: 'accepted', detail, receipt };
}
