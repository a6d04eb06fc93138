/**
 * The commands that amend the notes of a firing: `lateNote` and `withdrawNote`. The member that receives the request
 * finds the firing in its history, and appends the command. The state may have forgotten that firing long ago.
 */

import { actorField } from '../actor.ts';
import { labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { record, text, time, type WithOptional } from '../schema.ts';
import { ACK_COMMENT_MAX } from './acks.ts';

const AMENDMENT = {
  /** The labels of the firing's alert. */
  labels: labelsSchema,
  incidentStartedAt: time,
  /** If the alert still fires, this is the time of the request. */
  incidentEndedAt: time,
  text: text(ACK_COMMENT_MAX),
  author: text(LIMITS.name),
  actor: actorField,
};

export const lateNoteSchema = record(AMENDMENT);

/** The command `lateNote` adds a note to a firing that has ended. Only the history keeps that note. */
export type AddLateNote = { readonly kind: 'lateNote' } & WithOptional<
  typeof lateNoteSchema,
  'actor'
>;

export const withdrawNoteSchema = record({
  ...AMENDMENT,
  writtenAt: time,
  writtenBy: text(LIMITS.name),
  /** The fingerprint of the alert that got the note. It differs from `labels` if an edit has replaced that alert since. */
  writtenOn: text(16),
});

/** With the command `withdrawNote`, `author` withdraws the note in which `writtenBy` wrote `text`. */
export type WithdrawNote = { readonly kind: 'withdrawNote' } & WithOptional<
  typeof withdrawNoteSchema,
  'actor'
>;
