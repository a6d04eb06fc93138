/** The breaches whose alerts have not fired, in one fold: when each began, and when it was deferred. */

import { labelsText } from '../../../../commands/labels.ts';
import { alertLabels } from '../../../../projections/match/checks.ts';
import { gapsSince } from '../../../../projections/series/gaps.ts';
import type { State } from '../../../../projections/state.ts';
import { isDeferred } from '../../../../projections/tables/series.ts';
import type { Transition } from '../../../../projections/transitions.ts';
import { waitingBreaches, type WaitingBreach } from '../../../../projections/views.ts';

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
    for (const each of waitingBreaches(state)) {
      const { gapsMs = 0, since } = each.breach;
      const deferredAt = isDeferred(each.breach) ? since + gapsMs + each.check.forMs : null;
      const pausedMs = gapsSince(state.facts, since);
      this.#waiting.set(keyOf(each), { since, pausedMs, deferredAt });
    }
  }

  /** Returns the breach whose wait this fact ends: it has recovered, or its alert fires. */
  take(at: number, fact: Transition): Waited | undefined {
    if (fact.kind === 'recovered') return this.#end(keyOf(fact));
    if (fact.kind === 'firing' && fact.check !== null) return this.#end(labelsText(fact.labels));
    if (fact.kind === 'breach') {
      this.#waiting.set(keyOf(fact), { since: at, pausedMs: 0, deferredAt: null });
    } else if (fact.kind === 'deferred') {
      const waited = this.#waiting.get(keyOf(fact));
      if (waited !== undefined) waited.deferredAt = at;
    } else if (fact.kind === 'leader') {
      for (const waited of this.#waiting.values()) waited.pausedMs += fact.leaderlessMs;
    }
    return undefined;
  }

  #end(key: string): Waited | undefined {
    const waited = this.#waiting.get(key);
    this.#waiting.delete(key);
    return waited;
  }
}

function keyOf({ check, series }: Pick<WaitingBreach, 'check' | 'series'>): string {
  return labelsText(alertLabels(check, series));
}
