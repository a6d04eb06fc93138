/**
 * Models how the receivers of the second fold (B) answer: as they did in the record, always with success, or with an
 * outage.
 *
 * While an integration fails in the record, an attempt that only B makes fails like the last recorded attempt. The
 * integration recovered at an unknown time between its last failure and its next delivery; {@link
 * RecordedReceivers.failingUntil} gives the earliest possible time.
 */

import type { Notification, State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import {
  delivering,
  downDuring,
  type ModelledOutcome,
  type ModelledAttempt,
  type Outage,
} from './outcome-models.ts';
import type { ReceiversOfB } from './second-fold/second-fold.ts';

export type OutcomeModel = 'recorded' | 'ideal' | 'down';

/** What the record has shown about one integration so far. */
interface IntegrationRecord {
  /** The outcome of the last attempt, or null if that attempt delivered. */
  failure: ModelledOutcome | null;
  /** When an attempt last failed, in epoch milliseconds; 0 if none has. */
  failedAt: number;
  /** A ring buffer of how long the latest deliveries took, in milliseconds. `next` is the next slot to write. */
  readonly tookMs: number[];
  next: number;
}

/** The number of an integration's latest deliveries from which the median duration is taken. */
const DELIVERIES_KEPT = 101;
/** The assumed duration of an attempt, for an integration that was never tried. */
const ASSUMED_MS = 100;

export class RecordedReceivers implements ReceiversOfB {
  readonly #known = new Map<string, IntegrationRecord>();
  readonly #outages: readonly Outage[];
  /** The number of attempts that this model has answered. */
  modelled = 0;
  /** For each integration, the number of modelled attempts made before any recorded attempt was known. */
  readonly #assumed = new Map<string, number>();

  constructor(outages: readonly Outage[] = []) {
    this.#outages = outages;
  }

  /** Whether the receivers answer differently from the record. */
  get isChanged(): boolean {
    return this.#outages.length > 0;
  }

  /** The number of modelled attempts at integrations for which the record has no attempt at all. */
  get assumed(): number {
    const untried = [...this.#assumed].filter(([integration]) => !this.#known.has(integration));
    return untried.reduce((sum, [, tries]) => sum + tries, 0);
  }

  /** Learns from a state how earlier attempts ended. */
  begin({ failures, groups, notifications }: State): void {
    for (const [, { told }] of entries(groups)) for (const key of Object.keys(told)) this.#of(key);
    const rows = Array.from(entries(notifications), ([, row]) => row);
    for (const row of rows.sort((a, b) => a.lastAt - b.lastAt)) {
      if (row.tries === 0) continue;
      const known = this.#of(row.integration);
      const tookMs = row.attempts?.at(-1)?.tookMs ?? ASSUMED_MS;
      if (row.status === 'delivered') noteDelivered(known, tookMs);
      else if (row.status === 'unconfirmed') known.failure = unconfirmedOutcome(tookMs);
      else if (row.status !== 'rejected' && row.lastResult !== '') {
        noteFailed(known, row.lastAt, { status: 0, detail: row.lastResult, tookMs });
      }
    }
    // Also read the table of failures, because the notifications of a failing integration may have been removed.
    for (const [key, { count, isDown, lastAt, lastResult: detail }] of entries(failures)) {
      const known = this.#of(key);
      if (count === 0 || !isDown || known.failure !== null) continue;
      noteFailed(known, lastAt, { status: 0, detail, tookMs: ASSUMED_MS });
    }
  }

  /** Learns from the outcomes of recorded attempts. */
  take(at: number, transitions: readonly Transition[]): void {
    for (const transition of transitions) {
      if (transition.kind !== 'notification') continue;
      const outcome = transition.outcome ?? transition.acceptance;
      if (outcome === undefined) continue;
      const { detail, result, status, tookMs } = outcome;
      const known = this.#of(transition.row.integration);
      if (result === 'accepted') noteAccepted(known, tookMs);
      else if (transition.wasAccepted === true) noteFinalResult(known, transition.row);
      else if (result === 'delivered') noteDelivered(known, tookMs);
      // A rejection concerns only that message, so it does not mark the integration as failing.
      else if (result !== 'rejected') noteFailed(known, at, { status, detail, tookMs });
    }
  }

  /** Returns the latest time at which an integration is known to fail; 0 if it never does. */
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

  outcomes = (attempt: ModelledAttempt): ModelledOutcome => {
    this.modelled++;
    return downDuring(this.#outages, (each) => this.#recorded(each))(attempt);
  };

  #recorded({ notification: { integration } }: ModelledAttempt): ModelledOutcome {
    const known = this.#known.get(integration);
    if (known?.failure !== null && known !== undefined) return known.failure;
    const times = known?.tookMs.toSorted((a, b) => a - b) ?? [];
    const tookMs = times[times.length >>> 1];
    if (known === undefined) {
      this.#assumed.set(integration, (this.#assumed.get(integration) ?? 0) + 1);
    }
    return { result: 'delivered', status: 0, detail: '', tookMs: tookMs ?? ASSUMED_MS };
  }

  #of(integration: string): IntegrationRecord {
    let known = this.#known.get(integration);
    if (known === undefined) {
      known = { failure: null, failedAt: 0, tookMs: [], next: 0 };
      this.#known.set(integration, known);
    }
    return known;
  }
}

function noteDelivered(known: IntegrationRecord, tookMs: number): void {
  known.failure = null;
  known.tookMs[known.next] = tookMs;
  known.next = (known.next + 1) % DELIVERIES_KEPT;
}

function unconfirmedOutcome(tookMs: number): ModelledOutcome {
  return { result: 'accepted', status: 0, detail: '', tookMs };
}

/**
 * Handles a message that a service has accepted. Until its final result is known, B's attempts end like the previous
 * message, or stay unconfirmed if that gives no model.
 */
function noteAccepted(known: IntegrationRecord, tookMs: number): void {
  const hasModel =
    known.failure === null ? known.tookMs.length > 0 : known.failure.result !== 'retry';
  if (!hasModel) known.failure = unconfirmedOutcome(tookMs);
}

/** Handles the final result of an accepted message. From now on, B's own attempts end the same way. */
function noteFinalResult(
  known: IntegrationRecord,
  { attempts, lastResult, status }: Notification,
): void {
  const tookMs = attempts?.at(-1)?.tookMs ?? ASSUMED_MS;
  if (status === 'delivered') noteDelivered(known, tookMs);
  else if (status === 'unconfirmed') known.failure = unconfirmedOutcome(tookMs);
  else known.failure = { result: 'rejected', status: 0, detail: lastResult, tookMs };
}

function noteFailed(
  known: IntegrationRecord,
  at: number,
  answer: Omit<ModelledOutcome, 'result'>,
): void {
  known.failure = { result: 'retry', ...answer };
  known.failedAt = at;
}

/** Receivers that accept everything at once, as they do in a shadow cluster. */
export class IdealReceivers extends RecordedReceivers {
  override get isChanged(): boolean {
    return true;
  }

  override keeps(): boolean {
    return false;
  }

  override outcomes = (attempt: ModelledAttempt): ModelledOutcome => {
    this.modelled++;
    return delivering()(attempt);
  };
}
