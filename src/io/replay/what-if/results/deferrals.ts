/**
 * The alerts that one fold of a what-if defers (docs/adr/0041), and those that only B does.
 *
 * B has the recorded `room` commands. A leader grants capacity in parts, as alerts use it, so the record of a quiet time
 * has less of it than B would have got.
 */

import { labelsText } from '../../../../commands/labels.ts';
import type { AlertLimit, Transition } from '../../../../projections/transitions.ts';
import { counted } from '../../../lib/text/counted.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';

export interface DeferredInB {
  readonly limit: AlertLimit;
  readonly alerts: number;
}

/** Further alerts are compared by their number alone. */
const ALERTS_MAX = 1_000_000;

export class Deferrals {
  /** By their labels, because checks may share a name. */
  readonly #alerts = new Map<string, { limit: AlertLimit; times: number }>();
  readonly #range: { readonly from: number; readonly to: number };

  /** Epoch milliseconds. */
  constructor(range: { readonly from: number; readonly to: number }) {
    this.#range = range;
  }

  take(at: number, facts: readonly Transition[]): void {
    if (at > this.#range.to) return;
    for (const fact of facts) {
      const change = pendingChangeOf(fact);
      if (change?.kind === 'alertDeferred') this.#add(labelsText(change.labels), change.limit);
      // One that ends during the warm-up is no part of the range.
      if (at >= this.#range.from || this.#alerts.size === 0) continue;
      if (change?.kind === 'alertCleared') this.#alerts.delete(labelsText(change.labels));
      if (fact.kind === 'firing' && fact.check !== null) {
        this.#alerts.delete(labelsText(fact.labels));
      }
    }
  }

  /** How many more this fold has deferred than another one, by limit. */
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

/** Whether the result depends on capacity that a real leader might have granted. */
export function lacksMemory({ limit }: DeferredInB): boolean {
  return limit === 'memory';
}

export function deferredText({ alerts, limit }: DeferredInB): string {
  return `only B defers ${counted(alerts, 'alert')} (${limit})`;
}

/** The same with what it means for the result. */
export function deferredSentence(deferred: DeferredInB): string {
  const meaning = lacksMemory(deferred)
    ? 'B has only the recorded capacity, and a real leader may have granted more, so B may have too few notifications, or late ones'
    : 'they notify late or never';
  return `${deferredText(deferred)}: ${meaning}`;
}
