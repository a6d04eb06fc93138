/**
 * Counts the alerts that one fold of a what-if defers (docs/internals/adr/0041), and finds the alerts that only the second fold
 * (B) defers.
 *
 * B gets only the recorded `room` commands. A leader grants capacity bit by bit as alerts use it, so the record of a
 * quiet time has less capacity than a real leader would have given B.
 */

import { counted } from '#base/lib/text/counted.ts';
import { labelsText } from '#commands/labels.ts';
import type { AlertLimit, Transition } from '#state/transitions.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';

export interface DeferredInB {
  readonly limit: AlertLimit;
  readonly alerts: number;
}

/** The most alerts that are tracked individually. Further alerts are compared only by their number. */
const ALERTS_MAX = 1_000_000;

export class Deferrals {
  /** The deferred alerts, keyed by their labels, because checks may share a name. */
  readonly #alerts = new Map<string, { limit: AlertLimit; times: number }>();
  readonly #range: { readonly from: number; readonly to: number };

  /** `range` is in epoch milliseconds. */
  constructor(range: { readonly from: number; readonly to: number }) {
    this.#range = range;
  }

  take(at: number, transitions: readonly Transition[]): void {
    if (at > this.#range.to) return;
    for (const transition of transitions) {
      const change = pendingChangeOf(transition);
      if (change?.kind === 'alertDeferred') this.#add(labelsText(change.labels), change.limit);
      // A deferral that ends during the warm-up, before the range, does not count.
      if (at >= this.#range.from || this.#alerts.size === 0) continue;
      if (change?.kind === 'alertCleared') this.#alerts.delete(labelsText(change.labels));
      if (transition.kind === 'firing' && transition.check !== null) {
        this.#alerts.delete(labelsText(transition.labels));
      }
    }
  }

  /** Returns how many more alerts this fold has deferred than `other`, for each limit. */
  beyond(other: Deferrals): readonly DeferredInB[] {
    const counts = { max_alerts: 0, memory: 0 };
    for (const [key, { limit, times }] of this.#alerts) {
      counts[limit] += Math.max(0, times - (other.#alerts.get(key)?.times ?? 0));
    }
    return (['max_alerts', 'memory'] as const).flatMap((limit) =>
      counts[limit] === 0 ? [] : [{ limit, alerts: counts[limit] }],
    );
  }

  #add(name: string, limit: AlertLimit): void {
    const key = this.#alerts.size < ALERTS_MAX || this.#alerts.has(name) ? name : limit;
    this.#alerts.set(key, { limit, times: (this.#alerts.get(key)?.times ?? 0) + 1 });
  }
}

/** Returns whether the result depends on capacity that a real leader might have granted. */
export function lacksMemory({ limit }: DeferredInB): boolean {
  return limit === 'memory';
}

export function deferredText({ alerts, limit }: DeferredInB): string {
  return `only B defers ${counted(alerts, 'alert')} (${limit})`;
}

/** Like {@link deferredText}, and adds what the deferrals mean for the result. */
export function deferredSentence(deferred: DeferredInB): string {
  const meaning = lacksMemory(deferred)
    ? 'B has only the recorded capacity, and a real leader may have granted more, so B may have too few notifications, or late ones'
    : 'they notify late or never';
  return `${deferredText(deferred)}: ${meaning}`;
}
