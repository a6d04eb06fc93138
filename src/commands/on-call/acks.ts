/**
 * The commands by which a person works on firing alerts: `ack`, `unack`, `escalate`, `note` and `reassign`. The member
 * that receives the request appends the command.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import { receiptSchema } from '../notifications/delivery.ts';
import {
  flag,
  list,
  optional,
  record,
  span,
  text,
  time,
  whole,
  type WithOptional,
  type TypeOf,
} from '../schema.ts';

/** The maximum number of alerts in one of these commands. */
export const ACKS_PER_COMMAND = 4_096;
export const ACK_COMMENT_MAX = 1_024;

const fingerprints = list(text(16), ACKS_PER_COMMAND);

export const ackSchema = record(
  {
    alerts: fingerprints,
    author: text(LIMITS.name),
    comment: text(ACK_COMMENT_MAX),
    /** How long the acknowledgement lasts. Null means that `ack_timeout` applies. */
    durationMs: optional(span),
    /**
     * A log index. Only alerts that began to fire before this index are acknowledged. So an old request cannot
     * acknowledge an alert that has resolved and fired again.
     */
    before: time,
    actor: actorField,
  },
  {
    /** True if the author also takes over the alerts that another author has acknowledged. */
    take: flag,
  },
);

export type Acknowledge = { readonly kind: 'ack' } & WithOptional<typeof ackSchema, 'actor'>;

/**
 * What a person states with an acknowledgement. Rows, holds, events and answers of the API copy it whole, with
 * {@link statementOf}, so that a new field cannot get lost on its way.
 */
export type Statement = Pick<Acknowledge, 'author' | 'comment'>;

export function statementOf({ author, comment }: Statement): Statement {
  return { author, comment };
}

export function isSameStatement(a: Statement, b: Statement): boolean {
  return JSON.stringify(statementOf(a)) === JSON.stringify(statementOf(b));
}

/** With an actor of the kind `node`, this author only pauses the escalation of an alert that is probably over. */
export const PAUSE_AUTHOR = 'Tocsin';

export const unackSchema = record({ alerts: fingerprints, actor: actorField });

export type Unacknowledge = { readonly kind: 'unack' } & WithOptional<typeof unackSchema, 'actor'>;

export const escalateSchema = record({
  alerts: fingerprints,
  /** A log index. Only alerts that began to fire before this index are escalated. */
  before: time,
  author: text(LIMITS.name),
  actor: actorField,
});

export type Escalate = { readonly kind: 'escalate' } & WithOptional<typeof escalateSchema, 'actor'>;

export const noteSchema = record({
  alerts: fingerprints,
  /** A log index. Only alerts that began to fire before this index get the note. */
  before: time,
  text: text(ACK_COMMENT_MAX),
  author: text(LIMITS.name),
  actor: actorField,
});

/** The command `note` adds a person's text to alerts. It notifies nobody. The comment of an `ack` needs no such command. */
export type AddNote = { readonly kind: 'note' } & WithOptional<typeof noteSchema, 'actor'>;

/** What a person states with a note, like a {@link Statement}. The comment of a close, an escalation or a reassignment is a note. */
export type NoteStatement = Pick<AddNote, 'author' | 'text'>;

export function noteStatementOf({ author, text }: NoteStatement): NoteStatement {
  return { author, text };
}

export const reassignSchema = record({
  alerts: fingerprints,
  /** A log index. Only alerts that began to fire before this index are reassigned. */
  before: time,
  /** The name of the escalation policy. */
  to: text(LIMITS.name),
  author: text(LIMITS.name),
  actor: actorField,
});

/** The command `reassign` gives firing alerts to one escalation policy, in place of the policies of their routes. */
export type Reassign = { readonly kind: 'reassign' } & WithOptional<typeof reassignSchema, 'actor'>;

/**
 * The command `linkKey` stores the secret key that signs the links in notifications. A leader appends the command once,
 * before the first notification that has such a link.
 */
export const linkKeySchema = record({ key: text(LIMITS.name) });

export type SetLinkKey = { readonly kind: 'linkKey' } & TypeOf<typeof linkKeySchema>;

export const answerSchema = record(
  {
    /** A hash of the answer's id at its service. */
    id: text(64),
    /** The number of following commands that belong to the answer. */
    follows: whole(0, 1_024),
  },
  {
    /** The message whose button was pressed. The cluster may not know this copy, if the outcome of its attempt was lost. */
    copy: record({ notification: text(64), receipt: receiptSchema }),
    /** The id of the notification in whose call a key was pressed. */
    call: text(64),
    /**
     * Present for an SMS that was refused. `sender` is a hash of the phone number, and `sentAt` is the time of the SMS
     * at its service. `isWrongCode` is false if the SMS had no code, or if its code was not even looked at.
     */
    refusal: record({ sender: text(64), sentAt: time, isWrongCode: flag }),
  },
);

/**
 * The command `answer` precedes the commands of a pressed button, a pressed key or a reply by SMS. If the same answer
 * is in the log already, the fold skips these commands. The member that receives the answer appends the command.
 */
export type TakeAnswer = { readonly kind: 'answer' } & TypeOf<typeof answerSchema>;
