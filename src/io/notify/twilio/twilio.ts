/**
 * Sends notifications through Twilio, as an SMS or a call. Twilio does not deduplicate requests, so a possible
 * duplicate is marked.
 *
 * Twilio responds as soon as it has queued the message. Whether it reached the phone is polled afterwards.
 */

import { basicAuthorization } from '../../http-client/connection.ts';
import { jsonObject } from '../../lib/text/json-answer.ts';
import type { Cancellation } from '../../ports/cancellation.ts';
import type { AcceptedMessage, MessageStatus } from '../../ports/notifier.ts';
import { unlessBlank } from '../fitted-fields.ts';
import {
  attemptOverHttp,
  httpIntegration,
  classifyByStatus,
  readUrl,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import { readSecret, UnsendableText, UnusableSetting } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { Integration, IntegrationContext } from '../integration.ts';
import { phoneNumber } from '../../../projections/reload/phone-number.ts';
import { twilioSchema } from './schema.ts';
import { shortSms, wholeSms } from './sms.ts';
import { speechOf, twiml } from './speech.ts';
import { statusOf } from './status.ts';

type TwilioSettings = ReturnType<typeof twilioSchema.stored.parse>;

const DEFAULT_SMS = '{{ template "twilio.default.message" . }}';
const DEFAULT_SPEECH = '{{ template "twilio.default.speech" . }}';

/**
 * Twilio's error codes for too many concurrent requests, and for a full queue of the sending number. In both cases the
 * request was not processed.
 */
const TRANSIENT = new Set<unknown>([20_429, 21_611]);

/** Twilio's error code for an account that has reached its 24-hour limit. */
const QUOTA_USED_UP = 63_038;

const sending = httpIntegration({
  schema: twilioSchema,
  repeatability: 'marked',
  onlyAccepts: true,
  url: (settings) => urlOf(settings, listOf(settings)),
  message: async ({ notification }, settings, texts) => {
    if (settings.type === 'call' && !texts.isUrgent) return [];
    const [user, secret] = await loginOf(settings);
    const { from = '', message, messaging_service_sid: service } = settings;
    const to = phoneNumber(texts.exact(settings.to ?? ''));
    if (to === null) throw new UnsendableText('to: is not a phone number such as +4915112345678');
    const isCall = settings.type === 'call';
    const rendered = texts.text(message ?? (isCall ? DEFAULT_SPEECH : DEFAULT_SMS));
    const whole = markedText(notification, unlessBlank(texts, 'message', rendered));
    const fitted = isCall ? speechOf : message === undefined ? shortSms : wholeSms;
    const text = fitted(whole, texts);
    const form = new URLSearchParams({
      To: to,
      ...(from === '' ? {} : { From: phoneNumber(from) ?? from }),
      ...(service === undefined ? {} : { MessagingServiceSid: service }),
      ...(isCall ? { Twiml: twiml(text, settings) } : { Body: text }),
    });
    return {
      headers: {
        'content-type': 'application/x-www-form-urlencoded',
        authorization: basicAuthorization(user, secret),
      },
      body: Buffer.from(form.toString()),
      secrets: [secret],
      readable: { title: `${isCall ? 'Call' : 'SMS'} to ${to}`, text },
    };
  },
  classify: classifyTwilio,
});

export const twilio: Integration<TwilioSettings> = { ...sending, poll };

function listOf({ type }: TwilioSettings): 'Calls' | 'Messages' {
  return type === 'call' ? 'Calls' : 'Messages';
}

/** Returns the URL of a resource of the account, such as `Messages` or `Messages/SM…`. */
async function urlOf(settings: TwilioSettings, resource: string): Promise<URL> {
  const url = await readUrl('api_url', settings.api_url, undefined);
  const base = url.pathname.replace(/\/+$/, '');
  url.pathname = `${base}/2010-04-01/Accounts/${settings.account_sid ?? ''}/${resource}.json`;
  return url;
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
  const { list = '', sid = '' } = receipt;
  let found: MessageStatus | null = null;
  const { detail, retryAfterMs } = await attemptOverHttp(
    {
      integration: `${integration} status`,
      settings,
      // Reading a status notifies nobody, so it needs no confirmation of leadership.
      confirm: () => Promise.resolve({ isFresh: () => true }),
      url: () => urlOf(settings, `${list}/${sid}`),
      converse: async (ask) => {
        const [user, secret] = await loginOf(settings);
        const headers = { authorization: basicAuthorization(user, secret) };
        const answer = await ask({
          method: 'GET',
          headers,
          body: null,
          secrets: [secret],
          isQuery: true,
        });
        const resource = jsonObject(answer.body) ?? {};
        if (classifyByStatus(answer) === 'delivered') found = statusOf(sid, resource);
        // The resource contains the message with its acknowledgement link, so the detail must not quote the response.
        const code = typeof resource['code'] === 'number' ? ` and error ${resource['code']}` : '';
        return { result: 'retry', detail: `the answer has HTTP status ${answer.status}${code}` };
      },
    },
    context,
    signal,
  );
  return (
    found ?? {
      status: 'unreadable',
      detail: `the status of ${sid} cannot be read: ${detail}`,
      retryAfterMs,
    }
  );
}

async function loginOf(settings: TwilioSettings): Promise<readonly [user: string, secret: string]> {
  const { account_sid: account = '', api_key_sid: key } = settings;
  const setting = key === undefined ? 'auth_token' : 'api_key_secret';
  const secret = await readSecret(setting, settings[setting], settings[`${setting}_file`]);
  if (secret === '') throw new UnusableSetting(`${setting}: is empty`);
  return [key ?? account, secret];
}

/**
 * Classifies Twilio's response. A successful response echoes the message with its acknowledgement link, so the detail
 * has only the id under which Twilio logs it.
 */
function classifyTwilio(answer: HttpAnswer, settings: TwilioSettings): ResponseOutcome {
  const { code, sid, status } = jsonObject(answer.body) ?? {};
  if (code === QUOTA_USED_UP) return { result: 'rejected' };
  const result = classifyByStatus(answer);
  if (result !== 'delivered') return { result: TRANSIENT.has(code) ? 'retry' : result };
  if (status === 'failed') return { result: 'rejected' };
  if (typeof sid !== 'string' || !/^\w{1,64}$/.test(sid)) {
    return { result: 'accepted', detail: 'queued without an id, so its status cannot be read' };
  }
  const detail = `queued as ${sid}`;
  if (statusOf(sid, { status })?.status === 'delivered') return { result: 'delivered', detail };
  return { result: 'accepted', detail, receipt: { list: listOf(settings), sid } };
}
