/**
 * The commands `clock` and `lead` record the passing of time and changes of leadership.
 *
 * `clock` has no fields, and only carries the time `at` of its entry. The leader appends it when a deadline is due and
 * there is no other command to append.
 *
 * `lead` is the first command of a new leader. A leader also appends it after a gap, such as when its process was
 * suspended or log time was set forward. The fold then does not count the gap as time with missing readings.
 */

import { LIMITS } from '../limits.ts';
import { offset, record, text, time, type WithOptional } from '../schema.ts';

export const clockSchema = record({});

export type Clock = { readonly kind: 'clock' };

export const leadSchema = record({
  node: text(LIMITS.name),
  /** The start of the gap: the last log time at which a leader is known to have run. 0 in an empty log. */
  previousAt: time,
  /** How many milliseconds of the gap are due to log time being set forward. */
  stepMs: offset,
});

export type Lead = { readonly kind: 'lead' } & WithOptional<typeof leadSchema, 'stepMs'>;
