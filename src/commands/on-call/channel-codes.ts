/**
 * The commands for the code with which a person proves that a new phone number, topic or chat is their own. No command
 * contains the code. The log decides how many codes and tries count, so these limits hold for all members together.
 */

import { LIMITS } from '../limits.ts';
import { oneOf, record, text, time, whole, type TypeOf } from '../schema.ts';

/** The types of channel that people can change themselves. */
export const OWN_CHANNEL_TYPES = ['sms', 'call', 'ntfy', 'pushover', 'telegram'] as const;

export type OwnChannelType = (typeof OWN_CHANNEL_TYPES)[number];

/** How long a code can be used. */
export const CODE_MS = 15 * 60_000;
/** The most tries of one code, so that nobody can guess it. After that, not even the right code is accepted. */
export const CODE_TRIES_MAX = 5;
/** The most codes of one person within {@link CODE_WINDOW_MS}. Each code is a message, which may go to a stranger. */
export const CODES_MAX = 5;
export const CODE_WINDOW_MS = 3_600_000;

const id = text(64);

export const issueCodeSchema = record({
  person: text(LIMITS.name),
  id,
  /** The name of the user who has asked for the change. Only this user can verify the code. */
  user: text(LIMITS.actorName),
  /** The version of the person's definition. The code is void once the person has another version. */
  version: whole(0, Number.MAX_SAFE_INTEGER),
  /** The channel that gets the code. `to` is its destination, or a mask if the destination is a secret. */
  type: oneOf(OWN_CHANNEL_TYPES),
  to: text(64),
  /** The wanted channels, encrypted with a keyed hash of the code. */
  sealed: text(8_192),
  /** When the code expires, on the believed clock. */
  endsAt: time,
});

/** A member appends this command before it sends a code. The new code replaces the person's previous code. */
export type IssueCode = { readonly kind: 'issueCode' } & TypeOf<typeof issueCodeSchema>;

/** `id` names the code, and `attempt` is a new id for this try. */
export const tryCodeSchema = record({ person: text(LIMITS.name), id, attempt: id });

/** A member appends this command before it looks at a typed code, and goes on only if the fold has counted the try. */
export type TryCode = { readonly kind: 'tryCode' } & TypeOf<typeof tryCodeSchema>;
