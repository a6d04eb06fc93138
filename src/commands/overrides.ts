/**
 * `override` and `cancelOverride`: somebody takes a schedule for a time, or gives that up. The member that gets the
 * request appends them.
 */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { record, text, time, type Since2 } from './schema.ts';

export const OVERRIDE_COMMENT_MAX = 1_024;
/** Including those that have ended and are still kept. */
export const OVERRIDES_PER_SCHEDULE_MAX = 1_000;
/** How long an override is kept after its end. */
export const OVERRIDE_KEEP_MS = 30 * 86_400_000;

const name = text(LIMITS.name);
const id = text(64);

export const overrideSchema = record({
  schedule: name,
  id,
  person: name,
  /** By the clock of clients, as shifts are. */
  startsAt: time,
  endsAt: time,
  /** In log time, which may differ from that clock. */
  forgetAt: time,
  author: name,
  comment: text(OVERRIDE_COMMENT_MAX),
  actor: actorField,
});

export type SetOverride = { readonly kind: 'override' } & Since2<typeof overrideSchema, 'actor'>;

export const cancelOverrideSchema = record({ schedule: name, id, actor: actorField });

export type CancelOverride = { readonly kind: 'cancelOverride' } & Since2<
  typeof cancelOverrideSchema,
  'actor'
>;
