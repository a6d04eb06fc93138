/** `ack` and `unack`: somebody takes firing alerts, or gives them back. The member that gets the request appends them. */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { list, optional, record, span, text, time, type Since2, type TypeOf } from './schema.ts';

/** Alerts in one command. */
export const ACKS_PER_COMMAND = 4_096;
export const ACK_COMMENT_MAX = 1_024;

const fingerprints = list(text(16), ACKS_PER_COMMAND);

export const ackSchema = record({
  alerts: fingerprints,
  author: text(LIMITS.name),
  comment: text(ACK_COMMENT_MAX),
  /** Null for `ack_timeout`. */
  durationMs: optional(span),
  /** A log index: an alert that began to fire there or later is another occurrence. */
  before: time,
  actor: actorField,
});

export type Acknowledge = { readonly kind: 'ack' } & Since2<typeof ackSchema, 'actor'>;

export const unackSchema = record({ alerts: fingerprints, actor: actorField });

export type Unacknowledge = { readonly kind: 'unack' } & Since2<typeof unackSchema, 'actor'>;

/** A leader appends the key that signs links, once, before the first message that has one. It is a secret. */
export const linkKeySchema = record({ key: text(LIMITS.name) });

export type SetLinkKey = { readonly kind: 'linkKey' } & TypeOf<typeof linkKeySchema>;
