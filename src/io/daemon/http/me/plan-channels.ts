/** Works out the definition that a person has after they have changed their own channels. It commits nothing. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { parseDuration, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Providers } from '#base/ports/forms.ts';
import type { Receiver } from '#commands/config/config.ts';
import { ownChannelsSchema, type OwnChannel } from '#service/api/people/me.ts';
import { settingsOf } from '#state/config/settings.ts';
import {
  listIn,
  providedTypes,
  scalarOf,
  shownDestination,
  storedChannels,
  TYPES,
  type StoredChannel,
  type Written,
} from './stored-channels.ts';

export interface Situation {
  /** The stored definition of the person, with its secrets. */
  readonly person: Written;
  /** All other people of the configuration. */
  readonly others: readonly Receiver[];
  readonly providers: Providers;
  readonly tagKey: string;
}

/** A wanted channel whose destination is in its plain form, and no longer a mask. */
export interface WantedChannel extends OwnChannel {
  readonly to: string;
}

export interface PlannedChannels {
  readonly person: Written;
  /** The channel that must get a code before the change applies, or null if no destination is new. */
  readonly unverified: WantedChannel | null;
}

/** The keys that are true only of one destination, so a channel with another destination does not take them over. */
const KEYS_OF_DESTINATION = { device: undefined, message_thread_id: undefined };

/** Parses the body of `PUT /me/channels`. */
export function readChannels(body: unknown): Parsed<readonly OwnChannel[]> {
  const parsed = ownChannelsSchema.safeParse(body);
  if (parsed.success) return good(parsed.data.channels);
  const { message, path } = parsed.error.issues[0] ?? { message: '', path: [] };
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`));
  return bad(
    `${steps.join('').slice(1) || 'the body'}: ${message.slice(0, 200)}`,
    'send {"channels": [{"type": "sms", "to": "+15005550009"}]}, where a channel may also have after and urgency',
  );
}

export function planChannels(
  given: readonly OwnChannel[],
  situation: Situation,
): Parsed<PlannedChannels> {
  const stored = storedChannels(situation.person, situation.providers);
  const wanted: WantedChannel[] = [];
  for (const [i, channel] of given.entries()) {
    const read = readChannel(channel, stored, situation);
    if (!read.ok) return { ...read, message: `channels[${i}].${read.message}` };
    wanted.push(read.value);
  }
  const known = new Set(stored.map(destinationKey));
  const added = wanted.filter((each) => !known.has(destinationKey(each)));
  if (new Set(added.map(destinationKey)).size > 1)
    return bad('there are two new destinations', 'add one, verify its code, and then add the next');
  // An SMS is easier to read than a call is to follow.
  const unverified = added.find(({ type }) => type !== 'call') ?? added[0] ?? null;
  if (unverified !== null && isOfAnotherPerson(unverified, situation.others))
    return bad(`${unverified.to} belongs to another person`, 'ask an administrator to move it');
  const person = withChannels(wanted, stored, situation);
  if (!channelsOf(person).some((each) => isImmediate(each) && each['urgency'] !== 'low')) {
    const hint = 'keep one channel that has no delay, and that is not only for low urgency';
    return bad('no channel would get an urgent page at once', hint);
  }
  return good({ person, unverified });
}

function readChannel(
  channel: OwnChannel,
  stored: readonly StoredChannel[],
  { providers, tagKey }: Situation,
): Parsed<WantedChannel> {
  const { after, type } = channel;
  if (!providedTypes(providers).includes(type))
    return bad(`type: ${type} has no provider`, 'ask an administrator to add it to global');
  const delay = typeof after === 'string' ? parseDuration(after) : good(SECOND_MS);
  if (!delay.ok || delay.value < SECOND_MS)
    return bad('after: is not a delay of at least 1s', 'write for example 5m, or leave it out');
  const text = String(channel.to).trim();
  // A mask is looked up only among the person's own destinations of this type, so it can reveal no other secret.
  const kept = stored.find(
    (each) => each.type === type && shownDestination(each, stored, tagKey) === text,
  );
  const to = kept?.to ?? TYPES[type].parse(text);
  if (to !== null) return good({ ...channel, to });
  if (text.startsWith('<secret'))
    return bad(`to: this mask stands for none of your ${type} channels`, {
      hint: 'read your channels again',
      inForm: { message: 'This page shows a channel that has changed', hint: 'reload the page' },
    });
  const inForm = { message: 'This is not a destination' };
  return bad('to: is not a destination', { hint: `write ${TYPES[type].expected}`, inForm });
}

/** An SMS and a call to the same number have the same key. */
function destinationKey({ to, type }: Pick<WantedChannel, 'to' | 'type'>): string {
  return `${TYPES[type].integration} ${to}`;
}

/**
 * Whether another person has this phone number or Telegram account, by which answers are attributed. Secret
 * destinations are not compared, because a refusal would confirm a guess of somebody else's secret.
 */
function isOfAnotherPerson({ to, type }: WantedChannel, others: readonly Receiver[]): boolean {
  const { integration, isSecret, key, parse } = TYPES[type];
  if (isSecret) return false;
  return others.some(
    ({ integrations, telegramId }) =>
      (type === 'telegram' && telegramId === to) ||
      integrations.some(
        (each) => each.type === integration && parse(scalarOf(settingsOf(each)[key])) === to,
      ),
  );
}

/**
 * Returns the person with the wanted channels in place of the stored channels. A wanted channel takes over the position
 * and the other keys of the stored channel that it continues. So a new number keeps the language of its calls.
 */
function withChannels(
  wanted: readonly WantedChannel[],
  stored: readonly StoredChannel[],
  situation: Situation,
): Written {
  const origins = originsOf(wanted, stored);
  const person: Record<string, unknown> = { ...situation.person };
  /** The SMS whose urgency the person has left to the default. */
  const undecided: Record<string, unknown>[] = [];
  for (const integration of new Set(Object.values(TYPES).map((each) => each.integration))) {
    const isHere = ({ type }: Pick<OwnChannel, 'type'>) => TYPES[type].integration === integration;
    const key = `${integration}_configs`;
    const list: (Written | null)[] = [...listIn(person, key)];
    for (const { position } of stored.filter(isHere)) list[position] = null;
    for (const channel of wanted.filter(isHere)) {
      const origin = origins.get(channel);
      const written = writtenChannel(channel, origin);
      list[origin?.position ?? list.length] = written;
      if (channel.type === 'sms' && origin?.to !== channel.to && channel.urgency === undefined)
        undecided.push(written);
    }
    const remaining = list.filter((each) => each !== null);
    if (list.length > 0) person[key] = remaining.length === 0 ? undefined : remaining;
  }
  // An SMS always makes a sound. But if no other channel takes the quiet messages, the SMS must take them.
  const isQuietCovered = channelsOf({ ...person, twilio_configs: [] }).some(takesQuietMessages);
  if (isQuietCovered) for (const sms of undecided) sms['urgency'] = 'high';
  // This removes the keys that are undefined.
  return JSON.parse(JSON.stringify(person)) as Written;
}

/** Pairs each wanted channel with the stored channel that has its destination, or else with a removed channel of its type. */
function originsOf(
  wanted: readonly WantedChannel[],
  stored: readonly StoredChannel[],
): ReadonlyMap<WantedChannel, StoredChannel> {
  const origins = new Map<WantedChannel, StoredChannel>();
  const free = new Set(stored);
  for (const needsSameDestination of [true, false]) {
    for (const channel of wanted.filter((each) => !origins.has(each))) {
      const origin = [...free].find(
        ({ to, type }) => type === channel.type && (to === channel.to || !needsSameDestination),
      );
      if (origin === undefined) continue;
      origins.set(channel, origin);
      free.delete(origin);
    }
  }
  return origins;
}

function writtenChannel(
  channel: WantedChannel,
  origin: StoredChannel | undefined,
): Record<string, unknown> {
  const timing = { after: channel.after ?? undefined, urgency: channel.urgency ?? undefined };
  if (origin?.to === channel.to) return { ...origin.written, ...timing };
  return { ...origin?.written, ...KEYS_OF_DESTINATION, ...destinationFields(channel), ...timing };
}

/** Returns the keys with which a channel of a definition names this destination. */
export function destinationFields({ to, type }: WantedChannel): Written {
  return {
    [TYPES[type].key]: type === 'telegram' ? Number(to) : to,
    ...(type === 'call' && { type }),
  };
}

function channelsOf(person: Written): readonly Written[] {
  return Object.keys(person).flatMap((key) =>
    key.endsWith('_configs') ? listIn(person, key) : [],
  );
}

function isImmediate(channel: Written): boolean {
  return (channel['after'] ?? null) === null;
}

function takesQuietMessages(channel: Written): boolean {
  return isImmediate(channel) && channel['urgency'] !== 'high' && channel['type'] !== 'call';
}

/** Returns a warning if a policy of low urgency can reach this person through no channel. */
export function quietWarnings(person: Written): readonly string[] {
  if (channelsOf(person).some(takesQuietMessages)) return [];
  return [
    'None of your channels takes quiet messages, so alerts of low urgency do not reach you. To get them, use a channel that is no call, and has no delay, for every urgency.',
  ];
}
