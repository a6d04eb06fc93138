/** What all requests to Twilio's API share: the URL, the credentials, and the handling of the response. */

import { basicAuthorization } from '#base/http-client/connection.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { DeliveryResult } from '#base/ports/notifier.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import type { Fields } from '../chat-buttons.ts';
import {
  attemptOverHttp,
  classifyByStatus,
  readUrl,
  type HttpMessage,
} from '../http-integration.ts';
import { readSecret, UnusableSetting } from '../http-settings.ts';
import type { IntegrationContext } from '../integration.ts';
import { ServicePauses } from '../service-pauses.ts';
import { meaningOfCode, obstacleOfCode } from './error-codes.ts';
import type { TwilioSettings } from './schema.ts';

/**
 * Twilio's error codes for too many concurrent requests, and for a full queue of the sending number. In both cases the
 * request was not processed.
 */
export const TRANSIENT = new Set<unknown>([20_429, 21_611]);

/**
 * How many seconds an SMS may wait in Twilio's queue, in place of the default of ten hours. An SMS that expires counts
 * as not delivered, so the person's fallback is notified.
 */
export const VALIDITY_SECONDS = { urgent: '900', other: '14400' } as const;

type Form = Readonly<Record<string, string>>;

/** Returns the URL of a resource of the account, such as `Messages` or `Messages/SM…`. */
export async function urlOf(settings: TwilioSettings, resource: string, query = ''): Promise<URL> {
  const url = await readUrl('api_url', settings.api_url, undefined);
  const base = url.pathname.replace(/\/+$/, '');
  url.pathname = `${base}/2010-04-01/Accounts/${settings.account_sid ?? ''}/${resource}.json`;
  if (query !== '') url.search = query;
  return url;
}

/** Reads the credentials. Throws {@link UnusableSetting}. */
export async function loginOf(
  settings: TwilioSettings,
): Promise<readonly [user: string, secret: string]> {
  const { account_sid: account = '', api_key_sid: key } = settings;
  const setting = key === undefined ? 'auth_token' : 'api_key_secret';
  const secret = await readSecret(setting, settings[setting], settings[`${setting}_file`]);
  if (secret === '') throw new UnusableSetting(`${setting}: is empty`);
  return [key ?? account, secret];
}

/** Returns the form fields that name the sender of an SMS or a call. */
export function senderOf({ from = '', messaging_service_sid: service }: TwilioSettings): Form {
  return {
    ...(from === '' ? {} : { From: phoneNumber(from) ?? from }),
    ...(service === undefined ? {} : { MessagingServiceSid: service }),
  };
}

/** Returns a POST of `form` with the credentials, or a GET if there is no form. Throws {@link UnusableSetting}. */
export async function formMessage(settings: TwilioSettings, form?: Form): Promise<HttpMessage> {
  const [user, secret] = await loginOf(settings);
  const authorization = basicAuthorization(user, secret);
  const secrets = [secret];
  if (form === undefined)
    return { method: 'GET', headers: { authorization }, body: null, secrets, isQuery: true };
  return {
    headers: { 'content-type': 'application/x-www-form-urlencoded', authorization },
    body: Buffer.from(new URLSearchParams(form).toString()),
    secrets,
  };
}

interface TwilioRequest {
  /** A slow response, or a pause that Twilio asks for, applies to the next requests with this name. */
  readonly name: string;
  readonly resource: string;
  readonly query?: string;
  /** The fields to post. Without them, the request is a GET. */
  readonly form?: Form;
}

export interface TwilioResponse extends DeliveryResult {
  /** The fields of a successful response. They may contain links and codes. */
  readonly fields?: Fields | undefined;
}

const pauses = new ServicePauses<TwilioResponse>();

/** Sends a request that is no notification, and so needs no confirmation of leadership. Never rejects. */
export function callTwilio(
  request: TwilioRequest,
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<TwilioResponse> {
  const send = (): Promise<TwilioResponse> => sendRequest(request, settings, context, signal);
  return pauses.after(request.name, context.clock, signal, send);
}

async function sendRequest(
  { form, name, query, resource }: TwilioRequest,
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<TwilioResponse> {
  let fields: Fields | undefined;
  const result = await attemptOverHttp(
    {
      integration: name,
      settings,
      confirm: () => Promise.resolve({ isFresh: () => true }),
      url: () => urlOf(settings, resource, query),
      converse: async (ask) => {
        const answer = await ask(await formMessage(settings, form));
        const body = jsonObject(answer.body) ?? {};
        const kind = classifyByStatus(answer);
        if (kind === 'delivered') fields = body;
        // The response may contain messages with their links and codes, so the detail must not quote it.
        const code = typeof body['code'] === 'number' ? ` and error ${body['code']}` : '';
        const meaning = meaningOfCode(body['code']);
        const detail = `the answer has HTTP status ${answer.status}${code}${meaning === undefined ? '' : ` (${meaning})`}`;
        return {
          result: TRANSIENT.has(body['code']) ? 'retry' : kind,
          detail,
          obstacle: kind === 'rejected' ? obstacleOfCode(body['code']) : undefined,
        };
      },
    },
    context,
    signal,
  );
  return { ...result, fields };
}
