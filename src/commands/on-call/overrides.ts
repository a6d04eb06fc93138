/**
 * The command `override` puts a person on call in a schedule for a period, and `cancelOverride` cancels that. The
 * member that receives the request appends the command.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import { record, text, time, type WithOptional } from '../schema.ts';

export const OVERRIDE_COMMENT_MAX = 1_024;
/** The maximum number of overrides of one schedule, including ended overrides that are still kept. */
export const OVERRIDES_PER_SCHEDULE_MAX = 1_000;
/** How long an override is kept after its end. */
export const OVERRIDE_KEEP_MS = 30 * 86_400_000;

const name = text(LIMITS.name);
const id = text(64);

export const overrideSchema = record({
  schedule: name,
  id,
  person: name,
  /** The start and the end are wall-clock times, like the times of shifts. */
  startsAt: time,
  endsAt: time,
  /** When the override is removed from the state. This is a log time, which may differ from the wall clock. */
  forgetAt: time,
  author: name,
  comment: text(OVERRIDE_COMMENT_MAX),
  actor: actorField,
});

export type SetOverride = { readonly kind: 'override' } & WithOptional<
  typeof overrideSchema,
  'actor'
>;

export const cancelOverrideSchema = record({ schedule: name, id, actor: actorField });

export type CancelOverride = { readonly kind: 'cancelOverride' } & WithOptional<
  typeof cancelOverrideSchema,
  'actor'
>;
