/** `sender`: a cluster that forwards alerts announces itself or says goodbye, or an operator forgets it. */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { list, oneOf, optional, record, text, whole, type Since2 } from './schema.ts';

/** Rows of the table `senders`, and so the shards that one sender can list. */
export const SENDERS_MAX = 1_024;
/** How long a sender that is down is kept, and its alerts with it. */
export const SENDER_KEEP_MS = 7 * 86_400_000;
export const CLUSTER_MARK_LENGTH = 8;

const name = text(LIMITS.name);
const duration = whole(0, SENDER_KEEP_MS);

export const senderSchema = record({
  sender: name,
  /** `alive` and `goodbye` come from the sender, `forget` from an operator. */
  signal: oneOf(['alive', 'goodbye', 'forget']),
  /** Null if they are those of its row, which keeps most announcements small. */
  terms: optional(
    record({
      /** The end of its cluster id: another one means that it has lost its state. */
      cluster: text(CLUSTER_MARK_LENGTH),
      /** Between two announcements. */
      periodMs: duration,
      /** Within this time it refreshes each alert that it has. */
      refreshMs: duration,
      /** Within this time it raises an alert anew, from an empty state. */
      settleMs: duration,
      /** All shards of its installation; empty if it is no shard. */
      shards: list(name, SENDERS_MAX),
    }),
  ),
  actor: actorField,
});

/** Appended by the member that a sender or an operator has called. */
export type SenderSignal = { readonly kind: 'sender' } & Since2<typeof senderSchema, 'actor'>;

export type SenderTerms = NonNullable<SenderSignal['terms']>;
