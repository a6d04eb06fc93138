/**
 * Models of how receivers answer a leader in virtual time: everything is delivered, or a receiver is down for a while.
 * `what-if/receivers.ts` has a model that answers as in a recording.
 *
 * The same attempt always gets the same outcome.
 */

import type { Outcome } from '#commands/notifications/delivery.ts';
import type { Notification } from '#state/state.ts';

/** An attempt that has begun. */
export interface ModelledAttempt {
  /** The id of the notification. */
  readonly id: string;
  /** The notification's row. Its `tries` is the number of this attempt. */
  readonly notification: Notification;
  /** When the attempt begins, in epoch milliseconds. */
  readonly at: number;
}

/** The outcome of an attempt. It arrives `tookMs` after the attempt began. */
export type ModelledOutcome = Omit<Outcome, 'kind' | 'notification' | 'try'>;

export type Outcomes = (attempt: ModelledAttempt) => ModelledOutcome;

/** Returns a model in which every receiver accepts every notification after `tookMs`. */
export function delivering(tookMs = 0): Outcomes {
  return () => ({ result: 'delivered', status: 200, detail: '', tookMs });
}

/** A period in which a receiver accepts nothing. */
export interface Outage {
  /** The name of a receiver, or the key of one of its integrations, such as `team/webhook[0]`. */
  readonly receiver: string;
  /** The period in epoch milliseconds, including `from` and excluding `until`. */
  readonly from: number;
  readonly until: number;
}

/**
 * Returns a model in which attempts during an outage fail at once, as if the connection were refused. `otherwise`
 * answers all other attempts.
 */
export function downDuring(outages: readonly Outage[], otherwise: Outcomes): Outcomes {
  return (attempt) => {
    const { integration, receiver } = attempt.notification;
    const isDown = outages.some((outage) => {
      const isMeant = outage.receiver === receiver || outage.receiver === integration;
      return isMeant && outage.from <= attempt.at && attempt.at < outage.until;
    });
    if (!isDown) return otherwise(attempt);
    return { result: 'retry', status: 0, detail: 'the receiver is down', tookMs: 0 };
  };
}
