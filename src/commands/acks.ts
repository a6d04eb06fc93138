/**
 * The commands `ack` and `unack`, by which a person acknowledges firing alerts or withdraws the acknowledgement. The
 * member that receives the request appends the command.
 */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import {
  list,
  optional,
  record,
  span,
  text,
  time,
  type WithOptional,
  type TypeOf,
} from './schema.ts';

/** The maximum number of alerts in one `ack` or `unack` command. */
export const ACKS_PER_COMMAND = 4_096;
export const ACK_COMMENT_MAX = 1_024;

const fingerprints = list(text(16), ACKS_PER_COMMAND);

export const ackSchema = record({
  alerts: fingerprints,
  author: text(LIMITS.name),
  comment: text(ACK_COMMENT_MAX),
  /** How long the acknowledgement lasts. Null means that `ack_timeout` of the configuration applies. */
  durationMs: optional(span),
  /**
   * A log index. Only alerts that began to fire before this index are acknowledged. So an old request cannot
   * acknowledge an alert that has resolved and fired again.
   */
  before: time,
  actor: actorField,
});

export type Acknowledge = { readonly kind: 'ack' } & WithOptional<typeof ackSchema, 'actor'>;

export const unackSchema = record({ alerts: fingerprints, actor: actorField });

export type Unacknowledge = { readonly kind: 'unack' } & WithOptional<typeof unackSchema, 'actor'>;

/**
 * The command `linkKey` stores the secret key that signs the links in notifications. A leader appends the command once,
 * before the first notification that has such a link.
 */
export const linkKeySchema = record({ key: text(LIMITS.name) });

export type SetLinkKey = { readonly kind: 'linkKey' } & TypeOf<typeof linkKeySchema>;
