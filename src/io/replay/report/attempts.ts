/**
 * Collects all attempts to notify one receiver: how many had each result and when, and the receiver's outages.
 *
 * The counts and the ends of outages are exact, however many attempts there were. Only the times of individual attempts
 * get coarser.
 */

import type { FinalOutcome } from '#commands/notifications/delivery.ts';

/** `count` events between the times `from` and `to`, in epoch milliseconds. */
export interface Burst {
  readonly from: number;
  to: number;
  count: number;
}

/** The most bursts in one list. Beyond this, neighbouring bursts are merged. */
const BURSTS_MAX = 2_000;

/** A list of bursts in time order. When there are too many, bursts that begin close together are merged. */
class Bursts {
  all: Burst[] = [];
  /** Time is divided into slots of this width. Bursts that begin in the same slot are merged. */
  #slotMs = 1;

  get count(): number {
    return this.all.reduce((sum, { count }) => sum + count, 0);
  }

  add(burst: Burst): void {
    this.#append(burst);
    while (this.all.length > BURSTS_MAX) {
      const finer = this.all;
      this.all = [];
      this.#slotMs *= 2;
      for (const each of finer) this.#append(each);
    }
  }

  #append(burst: Burst): void {
    const last = this.all.at(-1);
    const slotOf = ({ from }: Burst): number => Math.floor(from / this.#slotMs);
    if (last === undefined || slotOf(last) !== slotOf(burst)) {
      this.all.push(burst);
    } else {
      last.to = burst.to;
      last.count += burst.count;
    }
  }
}

export class ReceiverAttempts {
  readonly delivered = new Bursts();
  /** The attempts that did not reach the receiver, or that the receiver rejected. */
  readonly failed = new Bursts();
  readonly unanswered = new Bursts();
  readonly #endedOutages = new Bursts();
  #outage: Burst | null = null;

  /** The number of attempts that failed or got no answer. */
  get failures(): number {
    return this.failed.count + this.unanswered.count;
  }

  /** The receiver's outages. Each lasts from the first failed attempt to the last failed attempt before a delivery. */
  get outages(): readonly Burst[] {
    const all = [...this.#endedOutages.all, ...(this.#outage === null ? [] : [this.#outage])];
    return all.filter(({ from, to }) => to > from);
  }

  take(result: FinalOutcome['result'], at: number): void {
    const lists = {
      delivered: this.delivered,
      unknown: this.unanswered,
      retry: this.failed,
      rejected: this.failed,
    };
    lists[result].add({ from: at, to: at, count: 1 });
    if (result === 'rejected') return;
    if (result !== 'delivered') {
      (this.#outage ??= { from: at, to: at, count: 1 }).to = at;
      return;
    }
    if (this.#outage !== null) this.#endedOutages.add(this.#outage);
    this.#outage = null;
  }
}
