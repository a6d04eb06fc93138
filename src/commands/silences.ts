/**
 * `silence` and `expireSilence`: requests to mute alerts for a while.
 *
 * Ids are generated before the command is proposed, because a fold has no random numbers. The fold
 * decides whether an edit changes a silence in place or replaces it under `freshId`, because two
 * users may edit at once.
 */

import { actorField } from './actor.ts';
import { annotationsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import { matchersSchema } from './matchers.ts';
import { mintedId, offset, omittable, record, text, time, type Since2 } from './schema.ts';

export const setSilenceSchema = record({
  /** The silence to edit, or the empty string for a new one. */
  id: text(LIMITS.name),
  /** The id that a new silence, or a replacement, gets. */
  freshId: mintedId,
  matchers: matchersSchema,
  startsAt: time,
  endsAt: time,
  createdBy: text(LIMITS.labelValue),
  comment: text(LIMITS.labelValue),
  annotations: annotationsSchema,
  /** How far the clock of its times was ahead of log time when it was accepted. */
  offsetMs: offset,
  /** The authenticated actor; `createdBy` is the name that the client gives. */
  actor: actorField,
  /** When another alerter last changed it. Only an imported silence has this, and it keeps a start in the past. */
  updatedAt: omittable(time),
});

export type SetSilence = { readonly kind: 'silence' } & Since2<
  typeof setSilenceSchema,
  'offsetMs' | 'actor' | 'updatedAt'
>;

export const expireSilenceSchema = record({ id: text(LIMITS.name), actor: actorField });

export type ExpireSilence = {
  readonly kind: 'expireSilence';
} & Since2<typeof expireSilenceSchema, 'actor'>;
