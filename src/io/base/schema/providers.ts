/**
 * The providers in `global`: the URL and the credentials of Twilio, ntfy and Pushover. A channel that uses a provider
 * needs only its destination.
 *
 * A channel inherits the URL and the credentials together, or not at all. So a secret of a provider is only ever sent
 * to the URL of that provider.
 */

import type { z } from 'zod';
import { LIMITS } from '#commands/limits.ts';
import { bad, good } from '../lib/parsed.ts';
import type { Advice } from '../lib/text/form-messages.ts';
import { pastedNumber, storedNumber } from '../lib/text/pasted-number.ts';
import { asObject, exclusive, leaf, maybe, refuse, secret, text, url } from './fields.ts';
import { requireHereOrGlobal } from './missing-keys.ts';
import { isFields, Scalar, scalarText, type Fields, type Value } from './tree.ts';

const someText = maybe(text(LIMITS.labelValue));

/** The schema of an identifier at Twilio, such as the SID of an account, which begins with `AC`. */
export function twilioSid(prefix: string): z.ZodType<string | undefined> {
  const pattern = new RegExp(`^${prefix}[0-9A-Za-z]{32}$`);
  const refusal = bad(`must be ${prefix} and 32 characters`, "copy it from Twilio's console");
  return maybe(leaf((value) => (pattern.test(value) ? good(value) : refusal)));
}

/** Whether Twilio can send an SMS from this sender, which may be a phone number, a short code or a name. */
export function isSmsSender(from: string): boolean {
  return pastedNumber(from) !== null || /^[\w &+-]{1,11}$/.test(from);
}

/** The keys of `global` that make up the providers. Each is the type of a channel, `_`, and a key of that channel. */
export const PROVIDER_FIELDS = {
  twilio_api_url: maybe(url),
  twilio_account_sid: twilioSid('AC'),
  twilio_auth_token: secret(someText),
  twilio_auth_token_file: someText,
  twilio_api_key_sid: twilioSid('SK'),
  twilio_api_key_secret: secret(someText),
  twilio_api_key_secret_file: someText,
  twilio_from: someText,
  twilio_messaging_service_sid: twilioSid('MG'),
  ntfy_api_url: maybe(url),
  ntfy_token: secret(someText),
  ntfy_token_file: someText,
  pushover_api_url: maybe(url),
  pushover_token: secret(someText),
  pushover_token_file: someText,
};

/** The server of each type of channel, for a channel that has no `api_url` and inherits none. */
export const PUBLIC_URLS = {
  twilio: 'https://api.twilio.com/',
  ntfy: 'https://ntfy.sh/',
  pushover: 'https://api.pushover.net/',
} as const;

export type ProviderType = keyof typeof PUBLIC_URLS;

type ProviderKey = keyof typeof PROVIDER_FIELDS;

export type ProviderSettings = { readonly [Key in ProviderKey]?: string | undefined };

/** Validates the keys of the providers together. */
export function checkProviders(given: ProviderSettings, context: z.core.$RefinementCtx): void {
  const firstOf = (...keys: ProviderKey[]) => keys.find((key) => (given[key] ?? '') !== '');
  const ntfyToken = firstOf('ntfy_token', 'ntfy_token_file');
  if (ntfyToken !== undefined && given.ntfy_api_url === undefined) {
    const message = 'needs ntfy_api_url, so that the token is not sent to ntfy.sh by mistake';
    refuse(
      context,
      [ntfyToken],
      message,
      'add ntfy_api_url: with the server that issued the token',
    );
  }
  const authToken = firstOf('twilio_auth_token', 'twilio_auth_token_file');
  const keySecret = firstOf('twilio_api_key_secret', 'twilio_api_key_secret_file');
  if (authToken !== undefined && keySecret !== undefined)
    exclusive(context, given, [authToken, keySecret]);
  if ((given.twilio_api_key_sid === undefined) !== (keySecret === undefined)) {
    const message = 'twilio_api_key_sid and twilio_api_key_secret come together';
    refuse(context, [keySecret ?? 'twilio_api_key_sid'], message, 'add the missing key');
  }
  const { twilio_from: from = '' } = given;
  if (from !== '' && !isSmsSender(from)) {
    const hint = "write it with + and its country code, such as '+15005550006'";
    refuse(context, ['twilio_from'], 'is not a phone number', hint);
  }
}

/** The keys of a Twilio channel that name its sender. A channel may have its own sender and still use the provider. */
const SENDER_KEYS = ['from', 'messaging_service_sid'];

/** Returns the keys that a channel of this type can inherit from a provider, such as `api_url`. */
export function providedKeysOf(type: string): readonly string[] {
  return Object.keys(PROVIDER_FIELDS)
    .filter((key) => key.startsWith(`${type}_`))
    .map((key) => key.slice(type.length + 1));
}

/** Returns a channel as it was written, with the keys that it inherits from the provider of its type. */
export function withProvider(type: string, channel: Value, global: ProviderSettings): Value {
  const provided = providedKeysOf(type);
  if (provided.length === 0 || !isFields(channel)) return channel;
  const has = (key: string): boolean => isSet(channel[key] ?? null);
  const loginKeys = provided.filter((key) => !SENDER_KEYS.includes(key));
  if (has('http_config') || loginKeys.some(has)) return channel;
  const inherited = (SENDER_KEYS.some(has) ? loginKeys : provided).flatMap((key) => {
    const value = global[`${type}_${key}` as ProviderKey] ?? '';
    if (value === '' || !suits(channel, key, value)) return [];
    return [[key, new Scalar(value, false)] as const];
  });
  return asObject([...Object.entries(channel), ...inherited]);
}

/** The keys of a Twilio channel that may hold a phone number. */
export const NUMBER_KEYS: readonly string[] = ['to', 'from'];

/** Returns a channel with its pasted phone numbers in a form that every member can read. */
export function withStoredNumbers(type: string, channel: Value): Value {
  if (type !== 'twilio' || !isFields(channel)) return channel;
  const entries = Object.entries(channel).map(([key, value]): [string, Value] =>
    NUMBER_KEYS.includes(key) && value instanceof Scalar
      ? [key, new Scalar(storedNumber(value.text), value.plain)]
      : [key, value],
  );
  return asObject(entries);
}

/** As in Go, an empty string counts as absent. */
function isSet(value: Value): boolean {
  return value !== null && !(value instanceof Scalar && value.text === '');
}

/** Whether a channel can use a value of its provider. A call can only come from a phone number. */
function suits(channel: Fields, key: string, value: string): boolean {
  if (scalarText(channel['type']) !== 'call' || !SENDER_KEYS.includes(key)) return true;
  return key === 'from' && pastedNumber(value) !== null;
}

/** Returns the fix for a channel that lacks `key`, which a provider could supply. */
export function providerHint(type: string, key: string): Advice {
  const rule =
    '; a channel inherits from global only if it has no api_url, credentials or http_config of its own';
  return requireHereOrGlobal(key, `${type}_${key}`, rule);
}
