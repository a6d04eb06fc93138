/** Tracks the breaches of one fold whose alerts have not fired: when each began, and when it was deferred. */

import { labelsText } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { gapsSince } from '#state/time/gaps.ts';
import type { Transition } from '#state/transitions.ts';
import { waitingAlerts } from '#views/sources/registry.ts';
import { pendingChangeOf } from '../../checks/pending-changes.ts';

export interface WaitingBreach {
  /** When the breach began, in epoch milliseconds. */
  readonly since: number;
  /** The value that began the breach. Undefined if the fold has not seen the breach begin. */
  readonly value?: number | null | undefined;
  /** The time without a leader since the breach began. It does not count towards `for`. */
  pausedMs: number;
  /** When the alert was deferred; null while it is pending. */
  deferredAt: number | null;
}

export class Breaches {
  /** The breaches, keyed by the labels of their alerts, because checks may share a name. */
  readonly #waiting = new Map<string, WaitingBreach>();

  /** Records the breaches in the state from which the fold starts. */
  begin(state: State): void {
    this.#waiting.clear();
    for (const { deferredAt, labels, since } of waitingAlerts(state)) {
      const pausedMs = gapsSince(state.facts, since);
      this.#waiting.set(labelsText(labels), { since, pausedMs, deferredAt });
    }
  }

  /**
   * Records a transition. If it ends a breach, because the series recovered or the alert fired, returns that breach.
   */
  take(at: number, transition: Transition): WaitingBreach | undefined {
    if (transition.kind === 'firing' && transition.check !== null)
      return this.#end(labelsText(transition.labels));
    if (transition.kind === 'leader') {
      for (const waited of this.#waiting.values()) waited.pausedMs += transition.leaderlessMs;
    }
    const change = pendingChangeOf(transition);
    if (change === null) return undefined;
    const key = labelsText(change.labels);
    if (change.kind === 'alertCleared') return this.#end(key);
    const began = { since: at, pausedMs: 0, deferredAt: null };
    const isPending = change.kind === 'alertPending';
    this.#waiting.set(
      key,
      isPending
        ? { ...began, value: change.value }
        : { ...(this.#waiting.get(key) ?? began), deferredAt: at },
    );
    return undefined;
  }

  #end(key: string): WaitingBreach | undefined {
    const waited = this.#waiting.get(key);
    this.#waiting.delete(key);
    return waited;
  }
}
