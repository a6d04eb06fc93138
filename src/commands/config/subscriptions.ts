/**
 * A subscription sends the alerts that match it to a policy or a receiver, in addition to where the routing tree sends
 * them.
 *
 * The model of a subscription has few fields. Everything else is one route whose field `subscription` has its name.
 * The route of a subscription of the file is among the last children of the root route. The route of a subscription of
 * the API is stored like the own routes of a check.
 */

import { LIMITS } from '../limits.ts';
import { SETUP_RUNS } from '../on-call/escalations.ts';
import { flag, oneOf, record, text, type TypeOf } from '../schema.ts';

/** Returns the receiver that views show for a subscription that has only a policy. No configuration defines it. */
export function receiverOfSubscription(name: string): string {
  return `(subscription ${name})`;
}

/** Reverses {@link receiverOfSubscription}. Returns undefined for the name of any other receiver. */
export function subscriptionOfReceiver(receiver: string): string | undefined {
  return /^\(subscription (.+)\)$/s.exec(receiver)?.[1];
}

/** The longest name of a subscription. {@link receiverOfSubscription} must still fit where a receiver's name is stored. */
export const SUBSCRIPTION_NAME_MAX = LIMITS.name - receiverOfSubscription('').length;

export const subscriptionSchema = record(
  { name: text(SUBSCRIPTION_NAME_MAX) },
  {
    /** True for `otherwise: true`; absent otherwise. The subscription yields the alerts for which another subscription pages. */
    isOtherwise: flag,
    /** Present if the guided setup has made the subscription. It changes no notification. */
    setup: oneOf(SETUP_RUNS),
  },
);

export type Subscription = TypeOf<typeof subscriptionSchema>;
