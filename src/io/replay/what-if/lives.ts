/** When alerts fired, from one beginning to one end each, in one fold. */

import { labelValue } from '../../../commands/labels.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/table.ts';
import type { Transition } from '../../../projections/transitions.ts';

export interface Life {
  /** When its breach began, or it was pushed. */
  readonly breachedAt: number;
  /** How long it waited for room before it fired. */
  readonly deferredMs: number;
  /** Epoch milliseconds; Infinity for an alert that fires still. */
  readonly from: number;
  to: number;
  /** It fired already in the state with which the fold began, so a change had no effect on its beginning. */
  readonly isCarried: boolean;
}

export class Lives {
  readonly #latest = new Map<string, Life>();
  /** When breaches began that have not lasted yet, by check and series. */
  readonly #breaches = new Map<string, number>();
  /** When their alerts were deferred. */
  readonly #deferrals = new Map<string, number>();
  /** The state with which the fold begins: alerts that fired already. */
  #first: State | null = null;

  begin(state: State): void {
    this.#first = state;
  }

  take(at: number, transitions: readonly Transition[]): void {
    for (const fact of transitions) {
      if (fact.kind === 'breach') this.#breaches.set(`${fact.check.name} ${fact.series}`, at);
      else if (fact.kind === 'deferred')
        this.#deferrals.set(`${fact.check.name} ${fact.series}`, at);
      else if (fact.kind === 'recovered') this.#forget(`${fact.check.name} ${fact.series}`);
      else if (fact.kind === 'firing') this.#begins(at, fact);
      else if (fact.kind === 'resolved') this.of(fact.fingerprint, at).to = at;
    }
  }

  #begins(
    at: number,
    { check, fingerprint, labels }: Extract<Transition, { kind: 'firing' }>,
  ): void {
    const breach = check === null ? '' : `${check} ${labelValue(labels, 'series')}`;
    const breachedAt = this.#breaches.get(breach) ?? at;
    const deferredAt = this.#deferrals.get(breach) ?? at;
    // An earlier one is that of a breach which a reload dropped.
    const deferredMs = deferredAt < breachedAt ? 0 : at - deferredAt;
    this.#forget(breach);
    this.#latest.set(fingerprint, {
      breachedAt,
      deferredMs,
      from: at,
      to: Infinity,
      isCarried: false,
    });
  }

  #forget(breach: string): void {
    this.#breaches.delete(breach);
    this.#deferrals.delete(breach);
  }

  /** The latest life of an alert. */
  of(fingerprint: string, at: number): Life {
    const known = this.#latest.get(fingerprint);
    if (known !== undefined) return known;
    const alert = this.#first === null ? undefined : get(this.#first.alerts, fingerprint);
    const from = alert?.startsAt ?? at;
    const isCarried = alert !== undefined && !alert.resolved;
    const life = { breachedAt: from, deferredMs: 0, from, to: Infinity, isCarried };
    this.#latest.set(fingerprint, life);
    return life;
  }
}

/** Whether two alerts fire at the same time, or within `toleranceMs` of each other. */
export function isSameLife(a: Life, b: Life, toleranceMs: number): boolean {
  return a.from <= b.to + toleranceMs && b.from <= a.to + toleranceMs;
}
