/**
 * The command `silence` creates or edits a silence, and `expireSilence` ends one early.
 *
 * The id is generated before the command is proposed, because the fold has no random numbers. The fold decides whether
 * an edit changes the silence in place or replaces it with a new silence under `freshId`. Only the fold can decide
 * that, because two users may edit the silence at once.
 */

import { actorField } from '../actor.ts';
import { annotationsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { matchersSchema } from '../matchers.ts';
import { mintedId, offset, omittable, record, text, time, type WithOptional } from '../schema.ts';

export const setSilenceSchema = record({
  /** The id of the silence to edit, or the empty string to create a silence. */
  id: text(LIMITS.name),
  /** The id for the silence if the command creates or replaces one. */
  freshId: mintedId,
  matchers: matchersSchema,
  startsAt: time,
  endsAt: time,
  createdBy: text(LIMITS.labelValue),
  comment: text(LIMITS.labelValue),
  annotations: annotationsSchema,
  /** How far the wall clock was ahead of log time when the silence was accepted. Its times are wall-clock times. */
  offsetMs: offset,
  /** The authenticated actor. In contrast, `createdBy` is whatever name the client gives. */
  actor: actorField,
  /**
   * Only for an imported silence: when the other alerter last changed it. Such a silence keeps a start that is in the
   * past.
   */
  updatedAt: omittable(time),
});

export type SetSilence = { readonly kind: 'silence' } & WithOptional<
  typeof setSilenceSchema,
  'offsetMs' | 'actor' | 'updatedAt'
>;

export const expireSilenceSchema = record({ id: text(LIMITS.name), actor: actorField });

export type ExpireSilence = {
  readonly kind: 'expireSilence';
} & WithOptional<typeof expireSilenceSchema, 'actor'>;
