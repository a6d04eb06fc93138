/** The breaches whose alerts have not fired, in one fold: when each began, and when it was deferred. */

import { labelsText } from '../../../../commands/labels.ts';
import { gapsSince } from '../../../../projections/time/gaps.ts';
import type { State } from '../../../../projections/state.ts';
import type { Transition } from '../../../../projections/transitions.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';
import { waitingAlerts } from '../../../../projections/sources/registry.ts';

export interface Waited {
  /** Epoch milliseconds. */
  readonly since: number;
  /** Time without a leader since then, which does not count towards `for`. */
  pausedMs: number;
  /** Null while it waits for `for`. */
  deferredAt: number | null;
}

export class Breaches {
  /** By the labels of their alerts, because checks may share a name. */
  readonly #waiting = new Map<string, Waited>();

  /** Takes those of the state with which the fold begins. */
  begin(state: State): void {
    this.#waiting.clear();
    for (const { deferredAt, labels, since } of waitingAlerts(state)) {
      const pausedMs = gapsSince(state.facts, since);
      this.#waiting.set(labelsText(labels), { since, pausedMs, deferredAt });
    }
  }

  /** Returns the breach whose wait this fact ends: it has recovered, or its alert fires. */
  take(at: number, fact: Transition): Waited | undefined {
    if (fact.kind === 'firing' && fact.check !== null) return this.#end(labelsText(fact.labels));
    if (fact.kind === 'leader') {
      for (const waited of this.#waiting.values()) waited.pausedMs += fact.leaderlessMs;
    }
    const change = pendingChangeOf(fact);
    if (change === null) return undefined;
    const key = labelsText(change.labels);
    if (change.kind === 'alertCleared') return this.#end(key);
    const began = { since: at, pausedMs: 0, deferredAt: null };
    const isPending = change.kind === 'alertPending';
    this.#waiting.set(
      key,
      isPending ? began : { ...(this.#waiting.get(key) ?? began), deferredAt: at },
    );
    return undefined;
  }

  #end(key: string): Waited | undefined {
    const waited = this.#waiting.get(key);
    this.#waiting.delete(key);
    return waited;
  }
}
