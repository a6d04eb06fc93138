/**
 * Finds the channels that a person can change in their stored definition, and shows them without secrets.
 *
 * Such a channel takes its server and its credentials from `global`, and has a fixed destination. So whatever a person
 * writes, the node connects only to a provider that an administrator has chosen.
 */

import { createHmac } from 'node:crypto';
import { isObject } from '#base/lib/text/json-values.ts';
import { pastedNumber } from '#base/lib/text/pasted-number.ts';
import { parseDuration } from '#base/lib/time/durations.ts';
import type { Providers } from '#base/ports/forms.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { OWN_CHANNEL_TYPES, type OwnChannelType } from '#commands/on-call/channel-codes.ts';
import type { OwnChannel } from '#service/api/people/me.ts';

/** A person, or one of their channels, as it is written in a definition. */
export type Written = Readonly<Record<string, unknown>>;

interface ChannelType {
  /** The type of the integration, which is the key of its list without `_configs`. */
  readonly integration: string;
  /** The key that holds the destination. */
  readonly key: string;
  readonly isSecret: boolean;
  /** Returns the destination in its plain form, or null if the text is no destination. No template passes. */
  readonly parse: (text: string) => string | null;
  /** What a destination must be, for an error message. */
  readonly expected: string;
}

const matching = (pattern: RegExp) => (text: string) => (pattern.test(text) ? text : null);

const PHONE: ChannelType = {
  integration: 'twilio',
  key: 'to',
  isSecret: false,
  parse: pastedNumber,
  expected: 'a phone number with + and its country code, such as +15005550009',
};

export const TYPES: Readonly<Record<OwnChannelType, ChannelType>> = {
  sms: PHONE,
  call: PHONE,
  ntfy: {
    integration: 'ntfy',
    key: 'topic',
    isSecret: true,
    parse: matching(/^[\w-]{1,64}$/),
    expected: 'a topic of 1 to 64 letters, digits, - and _',
  },
  pushover: {
    integration: 'pushover',
    key: 'user_key',
    isSecret: true,
    parse: matching(/^[\w-]{1,64}$/),
    expected: 'the user key that the Pushover app shows',
  },
  telegram: {
    integration: 'telegram',
    key: 'chat_id',
    isSecret: false,
    parse: matching(/^-?[1-9]\d{0,14}$/),
    expected: 'the number of your chat with the bot, not an @name',
  },
};

export const MASK = '<secret>';

export interface StoredChannel {
  readonly type: OwnChannelType;
  /** The destination in its plain form. It may be a secret. */
  readonly to: string;
  /** The index of the channel in the list of its integration type. */
  readonly position: number;
  readonly written: Written;
}

/** Returns the types of channel that have a provider in `global`. */
export function providedTypes(providers: Providers): readonly OwnChannelType[] {
  return OWN_CHANNEL_TYPES.filter((type) => Boolean(providers[type]));
}

export function listIn(person: Written, key: string): readonly Written[] {
  const list = person[key];
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** Returns the channels that a person can change, in the order in which a page uses them. */
export function storedChannels(person: Written, providers: Providers): readonly StoredChannel[] {
  const channels = providedTypes(providers).flatMap((type) => {
    const { integration, key, parse } = TYPES[type];
    return listIn(person, `${integration}_configs`).flatMap((written, position) => {
      const to = parse(scalarOf(written[key]));
      const isOfType = (written['type'] === 'call') === (type === 'call');
      if (to === null || !isOfType || hasOwnLogin(integration, written)) return [];
      return [{ type, to, position, written }];
    });
  });
  return channels.toSorted((a, b) => delayOf(a.written) - delayOf(b.written));
}

/** Whether a channel names a server or credentials of its own. A sender of its own does not count. */
function hasOwnLogin(integration: string, channel: Written): boolean {
  return ['http_config', ...(channelTraits(integration)?.loginKeys ?? [])]
    .flatMap((key) => [key, `${key}_file`])
    .some((key) => (channel[key] ?? '') !== '');
}

/** Returns a string or a number as text, and the empty string for any other value. */
export function scalarOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

function delayOf(channel: Written): number {
  const after = parseDuration(scalarOf(channel['after']));
  return after.ok ? after.value : 0;
}

/**
 * Returns the destination of a channel as the API shows it. A mask has a tag only if the person has several secret
 * destinations of that type. The tag is a keyed hash, so a reader cannot use it to test guesses.
 */
export function shownDestination(
  { to, type }: StoredChannel,
  all: readonly StoredChannel[],
  tagKey: string,
): string {
  if (!TYPES[type].isSecret) return to;
  if (all.every((each) => each.type !== type || each.to === to)) return MASK;
  const tag = createHmac('sha256', tagKey).update(JSON.stringify(['own channel', type, to]));
  return `<secret ${tag.digest('hex').slice(0, 8)}>`;
}

export function shownChannel(
  channel: StoredChannel,
  all: readonly StoredChannel[],
  tagKey: string,
): OwnChannel {
  const after = scalarOf(channel.written['after']);
  const urgency = channel.written['urgency'];
  return {
    type: channel.type,
    to: shownDestination(channel, all, tagKey),
    ...(after !== '' && { after }),
    ...((urgency === 'high' || urgency === 'low') && { urgency }),
  };
}
