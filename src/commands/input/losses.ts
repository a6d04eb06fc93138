/**
 * The command `lost` counts readings that reached a member but were not appended to the log. So the log shows when data
 * was missing. Each member appends at most one such command a minute.
 */

import { LIMITS } from '../limits.ts';
import { list, record, span, text, whole, type TypeOf } from '../schema.ts';

const lossSchema = record({
  /** Why the readings were lost, spelled as in the metrics, such as `queue-full` or `late`. */
  reason: text(LIMITS.name),
  count: whole(1, Number.MAX_SAFE_INTEGER),
});

export const lostSchema = record({
  /** The name of the member. */
  node: text(LIMITS.name),
  /** The readings were lost within this many milliseconds before the time of the entry. */
  withinMs: span,
  losses: list(lossSchema, LIMITS.lossReasons),
});

export type Lost = { readonly kind: 'lost' } & TypeOf<typeof lostSchema>;
