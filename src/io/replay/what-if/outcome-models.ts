/**
 * Models of how receivers answer, for a leader in virtual time: all is delivered, or a receiver is down for a while.
 * `what-if/receivers.ts` has one that answers as in a recording.
 *
 * Promise: pure; the same try gives the same outcome.
 */

import type { Outcome } from '../../../commands/delivery.ts';
import type { Notification } from '../../../projections/state.ts';

/** A try that has begun. */
export interface ModelledTry {
  /** The id of the notification. */
  readonly id: string;
  /** Its row, with the number of this try in `tries`. */
  readonly notification: Notification;
  /** When it begins, in epoch milliseconds. */
  readonly at: number;
}

/** The outcome of an attempt, `tookMs` after it began. */
export type ModelledOutcome = Omit<Outcome, 'kind' | 'notification' | 'try'>;

export type Outcomes = (attempt: ModelledTry) => ModelledOutcome;

/** Every receiver accepts every notification after `tookMs`. */
export function delivering(tookMs = 0): Outcomes {
  return () => ({ result: 'delivered', status: 200, detail: '', tookMs });
}

/** A time in which a receiver accepts nothing. */
export interface Outage {
  /** The name of a receiver, or the key of one of its integrations, such as `team/webhook[0]`. */
  readonly receiver: string;
  /** Epoch milliseconds; `until` is not part of it. */
  readonly from: number;
  readonly until: number;
}

/** Tries during an outage fail at once, as when a connection is refused; the others go by `otherwise`. */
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
