/**
 * The sentences of an alert's timeline, in a person's words: "it fired", "ana was paged by SMS", "ben took over from
 * ana". The web interface, the page of a link and `tocsin explain` all show these sentences.
 *
 * A sentence begins in lower case, and has no full stop.
 */

import { authorText } from '#base/lib/text/author-text.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { actorText, channelSuffix, type Actor } from '#commands/actor.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { integrationKey, type Integration } from '#commands/config/config.ts';
import { DIP_MS_MAX } from '#fold/alerting/on-call/dips.ts';
import { isPersonIn } from '#fold/alerting/on-call/directory.ts';
import { isCall } from '#fold/alerting/on-call/urgency.ts';
import { integrationsOf, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import type { AckEndCause } from '#state/transitions.ts';
import { BACKUP_KEY_FILE } from '../../api/backup-key.ts';
import { receiverOf } from './names.ts';

/** The texts of one line of a timeline. */
export interface Worded {
  /** The sentence, followed by the note and the details. */
  readonly text: string;
  /** The sentence alone. */
  readonly shortText: string;
  /** What a person wrote. */
  readonly note?: string;
}

/** How a sentence calls the alerts that it is about. */
export interface AlertNaming {
  /** Words such as `the alert`, `HostDown on web-1` or `60 alerts`. Without a name, a sentence says "it". */
  readonly name?: string;
  readonly isPlural?: boolean;
}

/** Joins a sentence with what a person wrote, and with details such as the reason of a notification. Both may be empty. */
export function worded(sentence: string, { details = '', note = '' } = {}): Worded {
  const text = `${sentence}${note && `: ${note}`}${details && ` · ${details}`}`;
  return { text, shortText: sentence, ...(note !== '' && { note }) };
}

/** Names an actor as the subject of a sentence, such as `ana` or `the token ci`. */
export function actorName(actor: Actor | null): string {
  if (actor === null) return 'somebody';
  if (actor.kind === 'user') return actor.name;
  if (actor.kind === 'token' && actor.name === BACKUP_KEY_FILE) return 'a command on the server';
  if (actor.kind === 'address') return `somebody at ${actor.name}`;
  return channelSuffix(actor) === '' ? `the ${actorText(actor)}` : actorText(actor);
}

/** Returns words such as `, by ana` for an event that has no author. They are empty if the actor is unknown. */
export function bySuffix(actor: Actor | null | undefined): string {
  return actor ? `, by ${actorName(actor)}` : '';
}

/** Who has acted. A client may give any name as `author`. Only `actor` is authenticated. */
export interface Authored {
  readonly author: string;
  readonly actor?: Actor | null | undefined;
}

/** Names an author, and the authenticated user or token if that has another name: `mona (signed in as ana)`. */
export function authorName({ actor, author }: Authored): string {
  const name = author || actorName(actor ?? null);
  if (author === '' || actor?.name === author) return name;
  if (actor?.kind === 'user') return authorText(name, actor.name);
  return actor?.kind === 'token' ? `${name} (with ${actorName(actor)})` : name;
}

/** Says what an author did, and in which channel: `ana escalated in Slack`. */
export function actionSentence(who: Authored, action: string): string {
  return `${authorName(who)} ${action}${channelSuffix(who.actor)}`;
}

export function firedSentence(isAgain: boolean, name = 'it'): string {
  return `${name} fired${isAgain ? ' again' : ''}`;
}

export function pageSentence(page: Authored & { readonly to: string }): string {
  return actionSentence(page, `paged ${page.to}`);
}

interface Note extends Authored {
  readonly text: string;
  readonly isLate?: true | undefined;
  readonly incidentStartedAt?: number | undefined;
}

export function noteWords(note: Note): Worded {
  const about = note.isLate ? ` about the firing of ${timeText(note.incidentStartedAt ?? 0)}` : '';
  return worded(`${authorName(note)} wrote${about}`, { note: note.text });
}

export function reassignedSentence(who: Authored, policy: string, name = 'it'): string {
  return actionSentence(who, `reassigned ${name} to ${policy}`);
}

interface Silence extends Authored {
  readonly endsAt: number;
  /** When the silence begins, if that is later than the event. */
  readonly plannedAt?: number | undefined;
  readonly isEdit?: boolean;
}

/** Says who has silenced `subject`, and for which time. `time` words the times. */
export function silenceSentence(silence: Silence, subject: string, time = timeText): string {
  const { endsAt, isEdit, plannedAt } = silence;
  const action = `${isEdit ? 'changed the silence of' : 'silenced'} ${subject}`;
  const from = plannedAt === undefined ? '' : `from ${time(plannedAt)} `;
  return `${actionSentence(silence, action)}, ${from}until ${time(endsAt)}`;
}

interface Acknowledgement extends Authored {
  /** 0 if the acknowledgement lasts until the alert resolves. */
  readonly expiresAt: number;
  readonly isHeld?: boolean | undefined;
  readonly isRestored?: boolean | undefined;
  readonly takenFrom?: string | undefined;
}

/** `time` words the end of the acknowledgement. */
export function ackSentence(
  ack: Acknowledgement,
  time = timeText,
  { isPlural, name = 'it' }: AlertNaming = {},
): string {
  const { author, expiresAt, isHeld, isRestored, takenFrom } = ack;
  const until = expiresAt === 0 ? '' : ` until ${time(expiresAt)}`;
  if (isHeld)
    return `${name} ${isPlural ? 'are' : 'is'} held${until}, because ${author} acknowledged a similar alert`;
  if (isRestored) return `the acknowledgement of ${author} applies again${until}`;
  const object = name === 'it' ? '' : ` ${name}`;
  const action =
    takenFrom === undefined ? `acknowledged${object}` : `took over${object} from ${takenFrom}`;
  return actionSentence(ack, action) + (until && `,${until}`);
}

const ACK_ENDS: Readonly<Record<AckEndCause, string>> = {
  'by hand': 'was withdrawn',
  escalated: 'ended because the alert was escalated',
  reassigned: 'ended because the alert was reassigned',
  expired: 'expired',
  'hold ended': 'ended',
  resolved: 'ended with the alert',
  suspended: `applies again if the alert returns within ${durationText(DIP_MS_MAX)}`,
};

/** `author` had acknowledged the alert, and is empty if that is unknown. `actor` has ended the acknowledgement. */
export function ackEndSentence({
  actor,
  author,
  cause,
  isHeld,
}: Authored & { readonly cause: AckEndCause; readonly isHeld?: true | undefined }): string {
  const by = actor && actor.kind !== 'address' ? ` by ${actorName(actor)}` : '';
  const ack = `the acknowledgement${author && ` of ${author}`}`;
  if (!isHeld) return `${ack} ${ACK_ENDS[cause]}${by}`;
  return `the hold under ${ack} ${cause === 'expired' ? 'ended' : ACK_ENDS[cause]}${by}`;
}

/** The person or receiver to whom a channel leads. */
export interface Recipient {
  readonly name: string;
  readonly isPerson: boolean;
  /** Words such as ` by SMS`. They are empty if the configuration no longer has the channel. */
  readonly byChannel: string;
}

/** Looks up the channel with the key `integration`. `state` is null if it is unknown. */
export function recipientWords(integration: string, state: AlertingState | null): Recipient {
  const name = receiverOf(integration);
  const config = state?.config?.command.config;
  if (config === undefined) return { name, isPerson: false, byChannel: '' };
  const all = integrationsOf(routingOf(config), name);
  const own = all.find((each) => integrationKey(name, each) === integration);
  const isPerson = isPersonIn(config, name);
  if (own === undefined) return { name, isPerson, byChannel: '' };
  const place = all.filter((each) => channelWord(each) === channelWord(own)).indexOf(own);
  return {
    name,
    isPerson,
    byChannel: ` by ${channelWord(own)}${place > 0 ? ` ${place + 1}` : ''}`,
  };
}

/** The types of channels whose title does not fit after the word "by". */
const CHANNEL_WORDS: ReadonlyMap<string, string> = new Map([
  ['email', 'e-mail'],
  ['webhook', 'webhook'],
  ['forward', 'forwarding'],
  ['twilio', 'SMS'],
]);

function channelWord(integration: Integration): string {
  const { type } = integration;
  if (isCall(integration)) return 'phone call';
  return CHANNEL_WORDS.get(type) ?? channelTraits(type)?.title ?? type;
}

/** What a delivered message was for its recipient. Only a `page` is meant to wake a person. */
export type DeliveryKind = 'page' | 'quiet' | 'reminder' | 'message';

export function deliverySentence(
  { byChannel, isPerson, name }: Recipient,
  kind: DeliveryKind,
): string {
  const verbs = {
    page: isPerson ? 'was paged' : 'was notified',
    quiet: 'got a quiet message',
    reminder: 'was reminded',
    message: 'was notified',
  };
  return `${name} ${verbs[kind]}${byChannel}`;
}

export function unconfirmedSentence({ byChannel, name }: Recipient): string {
  return `a message was sent to ${name}${byChannel}, and its delivery is unconfirmed`;
}

export function failureSentence(
  { byChannel, name }: Recipient,
  result: 'rejected' | 'retry' | 'unknown',
  why: string,
): string {
  return `${name} ${result === 'unknown' ? 'may have been' : 'was not'} reached${byChannel}: ${why}`;
}
