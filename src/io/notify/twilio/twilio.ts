/**
 * Sends notifications through Twilio, as an SMS or a call. Twilio passes on every request, so that a possible repeat is
 * marked. It answers when it has queued the message: whether the phone got it shows only in its logs.
 */

import { basicAuthorization } from '../../http-client/connection.ts';
import { jsonObject } from '../../lib/text/json-answer.ts';
import { unlessBlank } from '../fitted-fields.ts';
import {
  httpIntegration,
  judgeByStatus,
  readUrl,
  type HttpAnswer,
  type Judgement,
} from '../http-integration.ts';
import { readSecret, UnsendableText, UnusableSetting } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import { phoneNumber } from '../../schema/phone-number.ts';
import { twilioSchema } from './schema.ts';
import { shortSms, wholeSms } from './sms.ts';
import { speechOf, twiml } from './speech.ts';

type TwilioSettings = ReturnType<typeof twilioSchema.stored.parse>;

const DEFAULT_SMS = '{{ template "twilio.default.message" . }}';
const DEFAULT_SPEECH = '{{ template "twilio.default.speech" . }}';

/** Too many requests at once, and a full queue of the sender. Twilio has processed neither. */
const TRANSIENT = new Set<unknown>([20_429, 21_611]);

/** The code of the account's limit for 24 hours. */
const QUOTA_USED_UP = 63_038;

export const twilio = httpIntegration({
  schema: twilioSchema,
  repeatability: 'marked',
  url: async ({ account_sid: account = '', api_url: home, type }) => {
    const url = await readUrl('api_url', home, undefined);
    const resource = type === 'call' ? 'Calls' : 'Messages';
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/2010-04-01/Accounts/${account}/${resource}.json`;
    return url;
  },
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
  judge: judgeTwilio,
});

async function loginOf(settings: TwilioSettings): Promise<readonly [user: string, secret: string]> {
  const { account_sid: account = '', api_key_sid: key } = settings;
  const setting = key === undefined ? 'auth_token' : 'api_key_secret';
  const secret = await readSecret(setting, settings[setting], settings[`${setting}_file`]);
  if (secret === '') throw new UnusableSetting(`${setting}: is empty`);
  return [key ?? account, secret];
}

/** An accepted request is echoed with its link, so the outcome has only the id for Twilio's logs. */
function judgeTwilio(answer: HttpAnswer): Judgement {
  const { code, sid, status } = jsonObject(answer.body) ?? {};
  if (code === QUOTA_USED_UP) return { result: 'rejected' };
  const result = judgeByStatus(answer);
  if (result !== 'delivered') return { result: TRANSIENT.has(code) ? 'retry' : result };
  if (status === 'failed') return { result: 'rejected' };
  const id = typeof sid === 'string' && /^\w{34}$/.test(sid) ? ` as ${sid}` : '';
  return { result, detail: `queued${id}` };
}
