/**
 * How the receivers of B answer: as they did in the record, always, or with an outage.
 *
 * While an integration fails in the record, a try of B's own fails as the last recorded one did.
 * Between the last failure and the next delivery the time of its recovery is unknown; {@link
 * RecordedReceivers.failingUntil} is the earliest possible time.
 */

import type { Notification } from '../../../projections/state.ts';
import type { Transition } from '../../../projections/transitions.ts';
import {
  delivering,
  downDuring,
  type ModelledOutcome,
  type ModelledTry,
  type Outage,
} from '../outcome-models.ts';
import type { ReceiversOfB } from './second-fold.ts';

export type OutcomeModel = 'recorded' | 'ideal' | 'down';

/** What was recorded of one integration so far. */
interface Known {
  /** The answer to the last try, where that failed. */
  failure: ModelledOutcome | null;
  /** When the last try failed, in epoch milliseconds; 0 for never. */
  failedAt: number;
  /** How long the last deliveries took, in milliseconds. */
  readonly tookMs: number[];
  next: number;
}

/** Deliveries of an integration from which the usual time is taken. */
const DELIVERIES_KEPT = 101;
/** Of an integration that was never tried. */
const ASSUMED_MS = 100;

export class RecordedReceivers implements ReceiversOfB {
  readonly #known = new Map<string, Known>();
  readonly #outages: readonly Outage[];
  /** Tries that a model answered, and those of them of integrations that were never tried. */
  modelled = 0;
  assumed = 0;

  constructor(outages: readonly Outage[] = []) {
    this.#outages = outages;
  }

  /** Whether they answer differently from the record. */
  get isChanged(): boolean {
    return this.#outages.length > 0;
  }

  /** Records the outcomes of recorded attempts. */
  take(at: number, transitions: readonly Transition[]): void {
    for (const fact of transitions) {
      if (fact.kind !== 'notification' || fact.outcome === undefined) continue;
      const { detail, result, status, tookMs } = fact.outcome;
      // A refusal concerns one message, and not the others.
      if (result === 'rejected') continue;
      const known = this.#of(fact.row.integration);
      if (result === 'delivered') {
        known.failure = null;
        known.tookMs[known.next] = tookMs;
        known.next = (known.next + 1) % DELIVERIES_KEPT;
      } else {
        known.failure = { result: 'retry', status, detail, tookMs };
        known.failedAt = at;
      }
    }
  }

  /** Until when it is known that an integration failed; 0 for never. */
  failingUntil(integration: string): number {
    const ends = this.#outages
      .filter(({ receiver }) => receiver === integration || integration.startsWith(`${receiver}/`))
      .map(({ until }) => until);
    return Math.max(this.#known.get(integration)?.failedAt ?? 0, ...ends);
  }

  keeps(notification: Notification, at: number): boolean {
    return !this.#outages.some(({ from, receiver, until }) => {
      const isMeant = receiver === notification.receiver || receiver === notification.integration;
      return isMeant && from <= at && at < until;
    });
  }

  outcomes = (attempt: ModelledTry): ModelledOutcome => {
    this.modelled++;
    return downDuring(this.#outages, (each) => this.#recorded(each))(attempt);
  };

  #recorded({ notification }: ModelledTry): ModelledOutcome {
    const known = this.#known.get(notification.integration);
    if (known?.failure !== null && known !== undefined) return known.failure;
    const times = known?.tookMs.toSorted((a, b) => a - b) ?? [];
    const tookMs = times[times.length >>> 1];
    if (tookMs === undefined) this.assumed++;
    return { result: 'delivered', status: 0, detail: '', tookMs: tookMs ?? ASSUMED_MS };
  }

  #of(integration: string): Known {
    let known = this.#known.get(integration);
    if (known === undefined) {
      known = { failure: null, failedAt: 0, tookMs: [], next: 0 };
      this.#known.set(integration, known);
    }
    return known;
  }
}

/** Receivers that accept everything at once, as those of a shadow. */
export class IdealReceivers extends RecordedReceivers {
  override get isChanged(): boolean {
    return true;
  }

  override keeps(): boolean {
    return false;
  }

  override outcomes = (attempt: ModelledTry): ModelledOutcome => {
    this.modelled++;
    return delivering()(attempt);
  };
}
