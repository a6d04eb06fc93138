/**
 * Fills a person's addresses into the channels of a person template.
 *
 * The settings of a channel are Go templates, so a vendor's text must not be able to open or close a template action.
 * Therefore only an address that passes the checks of this file is ever filled in. Such an address has no brace, double
 * quote, backslash or space.
 */

import { isObject, type JsonObject } from '#base/lib/text/json-values.ts';
import { GLOBAL_DEFAULTS } from '#base/schema/global.ts';
import { Scalar } from '#base/schema/tree.ts';
import type { DefinitionProblem } from '#config/definitions/read.ts';
import { IDENTITY_FIELDS } from '#config/sections/identities.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import { problemsOf } from './acceptance.ts';

export const PLACEHOLDERS = ['email', 'phone', 'name', 'slack_id', 'secret'] as const;

export type Placeholder = (typeof PLACEHOLDERS)[number];

/** The value of each placeholder for one person. Null if the vendor does not reveal the value. */
export type Values = Readonly<Record<Placeholder, string | null>>;

/** One channel of a person template. */
export interface ChannelTemplate {
  /** The key of the list that holds the channel, such as `twilio_configs`. */
  readonly list: string;
  /** The keys of the channel with their placeholders, apart from `after` and `urgency`. */
  readonly settings: JsonObject;
  readonly placeholders: readonly Placeholder[];
  /** The template's own `after`, or 0. The channel is not notified earlier, unless the person has no earlier channel. */
  readonly afterMs: number;
  readonly urgency: 'high' | 'low' | undefined;
  /** The keys of `global` without which a node refuses the channel. */
  readonly globalKeys: readonly string[];
}

/** The channel that people get without a template, and if no channel of the template can reach them. */
export const PLAIN_EMAIL: ChannelTemplate = {
  list: 'email_configs',
  settings: { to: '${email}' },
  placeholders: ['email'],
  afterMs: 0,
  urgency: undefined,
  globalKeys: ['smtp_from', 'smtp_smarthost'],
};

const EMAIL = /^[\p{L}\p{M}\p{N}.!#$%&'*+/=?^_|~-]+@[\p{L}\p{M}\p{N}._-]+$/u;

/** Returns the address if a channel and the key `email` can have it, and otherwise null. */
export function usableEmail(text: string | null): string | null {
  const address = text?.trim() ?? '';
  return EMAIL.test(address) && isIdentity('email', address) ? address : null;
}

/** Returns the number in the form +15005550006, or null if the text is no international number. */
export function usablePhone(text: string | null): string | null {
  return phoneNumber(text ?? '');
}

export function usableSlackId(text: string | undefined): string | null {
  return text !== undefined && isIdentity('slack_id', text) ? text : null;
}

function isIdentity(key: keyof typeof IDENTITY_FIELDS, text: string): boolean {
  return IDENTITY_FIELDS[key].safeParse(new Scalar(text, false)).success;
}

const PLACEHOLDER = new RegExp(String.raw`\$\{(${PLACEHOLDERS.join('|')})\}`, 'g');

/** Matches a text that ends within a URL. The URL may have template actions, and only these may contain spaces. */
const ENDS_IN_URL = /\bhttps?:\/\/(?:\{\{[^{}]*\}\}|[^\s{]|\{(?!\{))*$/i;

/** Returns the settings with each placeholder replaced. Within a URL, the value is percent-encoded. */
export function filled(settings: JsonObject, values: Values): JsonObject {
  const fill = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(fill);
    if (isObject(value)) return filled(value, values);
    if (typeof value !== 'string') return value;
    return value.replace(PLACEHOLDER, (_, name: Placeholder, offset: number) => {
      const text = values[name] ?? '';
      return ENDS_IN_URL.test(value.slice(0, offset)) ? encodeURIComponent(text) : text;
    });
  };
  return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, fill(value)]));
}

/** A made-up value for each key of `global` that a channel may need. The import does not know the real file. */
const ASSUMED_GLOBAL = {
  jira_api_url: 'https://example.com/',
  mattermost_webhook_url: 'https://example.com/',
  opsgenie_api_key: 'key',
  pushover_token: 'token',
  rocketchat_token: 'token',
  rocketchat_token_id: 'id',
  slack_app_token: 'token',
  smtp_from: 'tocsin@example.com',
  smtp_smarthost: 'example.com:25',
  telegram_bot_token: 'token',
  twilio_account_sid: `AC${'0'.repeat(32)}`,
  twilio_auth_token: 'token',
  twilio_from: '+15005550006',
  victorops_api_key: 'key',
  wechat_api_corp_id: 'id',
  wechat_api_secret: 'secret',
};

/** Returns why a node would refuse a filled channel, if its `global` has every key apart from `missingKey`. */
export function problemsOfChannel(
  list: string,
  settings: JsonObject,
  missingKey?: string,
): readonly DefinitionProblem[] {
  const assumed = Object.entries(ASSUMED_GLOBAL).filter(([key]) => key !== missingKey);
  const global = { ...GLOBAL_DEFAULTS, ...Object.fromEntries(assumed) };
  return problemsOf('people', { name: 'person', [list]: [settings] }, { global });
}

/** Returns the keys of `global` that a valid, filled channel needs. */
export function globalKeysOf(list: string, settings: JsonObject): readonly string[] {
  return Object.keys(ASSUMED_GLOBAL).filter(
    (key) => problemsOfChannel(list, settings, key).length > 0,
  );
}
