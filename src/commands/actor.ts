/**
 * The actor of a command is who caused it, as authenticated by the node that accepted the request.
 *
 * An actor always comes from credentials, from the address of a connection or from a signal, and never from the content
 * of a request. If a command has no `actor` field, its actor is unknown.
 *
 * This file also has the commands `signIn` and `signOut`, which start and end the session of a user.
 */

import { LIMITS } from './limits.ts';
import {
  list,
  oneOf,
  omittable,
  optional,
  record,
  text,
  time,
  type Schema,
  type TypeOf,
} from './schema.ts';

/** The ways in which a person can answer a notification. */
export const ANSWER_CHANNELS = ['link', 'slack', 'telegram', 'sms', 'call', 'pushover'] as const;

export type AnswerChannel = (typeof ANSWER_CHANNELS)[number];

const CHANNEL_TEXTS: Readonly<Record<string, string>> = {
  link: 'by a link',
  slack: 'in Slack',
  telegram: 'in Telegram',
  sms: 'by SMS',
  call: 'in a call',
  pushover: 'in Pushover',
} satisfies Record<AnswerChannel, string>;

/**
 * The kinds of actor:
 * - `user`: a user of basic authentication, or a user who has signed in with a provider or through a proxy.
 * - `token`: the name of a bearer token.
 * - `address`: the address of the client, if no authentication is required.
 * - `signal`: a signal that was sent to the process.
 * - `node`: a node that acts without a request.
 * - `intake`: the intake whose sender has acknowledged an alert.
 * - one of the {@link ANSWER_CHANNELS}: the person who has answered a notification through that channel.
 */
export const ACTOR_KINDS = [
  'user',
  'token',
  'address',
  'signal',
  'node',
  'intake',
  ...ANSWER_CHANNELS,
] as const;

export type ActorKind = (typeof ACTOR_KINDS)[number];

export const actorSchema = record({ kind: oneOf(ACTOR_KINDS), name: text(LIMITS.actorName) });

export type Actor = TypeOf<typeof actorSchema>;

/** Returns an actor that can be stored. A name that is too long is truncated. */
export function actorOf(kind: ActorKind, name: string): Actor {
  return { kind, name: name.slice(0, LIMITS.actorName).toWellFormed() };
}

/**
 * The schema of the `actor` field, which comes last in a command that a user causes. An absent actor is stored as null.
 */
export const actorField: Schema<Actor | undefined> = omittable(actorSchema);

/** Returns the words for the channel of an answer, such as ` in Slack`. They are empty for any other actor. */
export function channelSuffix(actor: Actor | null | undefined): string {
  const channel = CHANNEL_TEXTS[actor?.kind ?? ''];
  return channel === undefined ? '' : ` ${channel}`;
}

/** Formats an actor, such as `user ann` or `ann in Slack`. */
export function actorText(actor: Actor | null): string {
  if (actor === null) return 'unknown';
  const channel = channelSuffix(actor);
  return channel === '' ? `${actor.kind} ${actor.name}` : actor.name + channel;
}

/**
 * A session ends this long after its sign-in, however often it is used. There is no idle timeout, because an alerter
 * stays open in the browser through a quiet shift.
 */
export const SESSION_MS = 12 * 3_600_000;
/** The most sessions of the cluster. Every member holds them in memory. One more sign-in ends the oldest session. */
export const SESSIONS_MAX = 4_096;
/** The most sessions of one user, so that a script that signs in repeatedly cannot end the sessions of other users. */
export const SESSIONS_PER_USER_MAX = 32;
/** The most groups that a session stores. The member that handles the sign-in leaves further groups out. */
export const SESSION_GROUPS_MAX = 256;

/** The id of a session is a hash of its cookie. The cookie itself never enters the log. */
const sessionId = text(64);

export const signInSchema = record({
  id: sessionId,
  /** The URL of the OpenID Connect provider that has authenticated the user. For an account, see `issuerOf`. */
  issuer: text(LIMITS.name),
  /** The user's name as an actor. */
  name: text(LIMITS.actorName),
  /** The user's e-mail address, or null if the provider has not verified any. */
  email: optional(text(LIMITS.actorName)),
  groups: list(text(LIMITS.actorName), SESSION_GROUPS_MAX),
  /** The end of the session on the believed clock. That clock can jump ahead of log time, as after a suspend. */
  endsAt: time,
});

/**
 * A member appends this command once the provider has authenticated a user for whom a grant exists, or once a user has
 * given the password of an account. The command has no scopes, because they are looked up for each request, so that a
 * changed grant or role applies at once.
 */
export type SignIn = { readonly kind: 'signIn' } & TypeOf<typeof signInSchema>;

export const signOutSchema = record({ id: sessionId });

/** A member appends this command when a user signs out, or when a new sign-in replaces the user's cookie. */
export type SignOut = { readonly kind: 'signOut' } & TypeOf<typeof signOutSchema>;
