/** Counts, for the checks or pushed alerts of one name in one fold, how often they fired and how often a breach ended without firing. */

import { labelValue, type Labels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';
import { Breaches } from './breaches.ts';

/** The most alerts whose labels are remembered. With more alerts, `tune` gives only their number of firings. */
const FIRED_MAX = 10_000;
/** The most firings of pushed alerts whose durations are kept. */
const DURATIONS_MAX = 1_000_000;

export class CheckCounts {
  firings = 0;
  /** The labels of the alerts that fired, by fingerprint. Null if there were too many alerts. */
  fired: Map<string, Labels> | null = new Map();
  /** The number of breaches that ended before `for` had elapsed. */
  notFired = 0;
  /** The duration of the longest of these breaches, in milliseconds. */
  longestMs = 0;
  /** The number of breaches that lasted for `for`, but ended while their alerts were deferred. */
  endedDeferred = 0;
  /** The duration of each firing of a pushed alert that has ended, in milliseconds. */
  readonly pushedMs: number[] = [];
  /** When each firing pushed alert began, by fingerprint. */
  readonly #pushedAt = new Map<string, number>();
  readonly #isPushed: boolean;
  readonly #check: string;
  readonly #from: number;
  readonly #breaches = new Breaches();

  /** Counts what happens at or after `from`, in epoch milliseconds. */
  constructor(check: string, from: number, isPushed = false) {
    this.#isPushed = isPushed;
    this.#check = check;
    this.#from = from;
  }

  begin(state: State): void {
    this.#breaches.begin(state);
  }

  /**
   * Pass the transitions before the range too, because a breach that ends inside the range may have begun before it.
   */
  take(at: number, transitions: readonly Transition[]): void {
    for (const transition of transitions) {
      const waited = this.#breaches.take(at, transition);
      if (at < this.#from) continue;
      if (transition.kind === 'resolved') this.#onResolved(at, transition.fingerprint);
      if (transition.kind === 'firing' && this.#isCounted(transition)) {
        if (this.#isPushed) this.#pushedAt.set(transition.fingerprint, at);
        this.firings++;
        this.fired?.set(transition.fingerprint, transition.labels);
        if ((this.fired?.size ?? 0) > FIRED_MAX) this.fired = null;
      }
      if (waited === undefined || pendingChangeOf(transition)?.check !== this.#check) continue;
      if (waited.deferredAt === null) {
        this.notFired++;
        this.longestMs = Math.max(this.longestMs, at - waited.since - waited.pausedMs);
      } else {
        this.endedDeferred++;
      }
    }
  }

  #isCounted({ check, labels }: Extract<Transition, { kind: 'firing' }>): boolean {
    return (this.#isPushed ? labelValue(labels, 'alertname') : check) === this.#check;
  }

  #onResolved(at: number, key: string): void {
    const pushedAt = this.#pushedAt.get(key);
    this.#pushedAt.delete(key);
    if (pushedAt !== undefined && this.pushedMs.length < DURATIONS_MAX)
      this.pushedMs.push(at - pushedAt);
  }
}
