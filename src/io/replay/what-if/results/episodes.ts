/** When alerts fired, from one beginning to one end each, in one fold. */

import { fingerprint as fingerprintOf } from '../../../../commands/labels.ts';
import { labelsOfLevel } from '../../../../projections/conditions/compiled-checks.ts';
import { instancesOf } from '../../../../projections/conditions/views.ts';
import { checksOf } from '../../../../projections/match/checks.ts';
import { rowAt } from '../../../../projections/store/pages.ts';
import type { Alert, Breach, State } from '../../../../projections/state.ts';
import { entries, get } from '../../../../projections/store/table.ts';
import type { Transition } from '../../../../projections/transitions.ts';
import type { Span } from '../../messages/message.ts';
import { Breaches } from './breaches.ts';

/** One alert from its firing to its end; `to` is Infinity while it fires. */
export interface Episode extends Span {
  /** When its breach began, or it was pushed. */
  readonly breachedAt: number;
  /** How long it was deferred before it fired. */
  readonly deferredMs: number;
  to: number;
  /** It fired already in the state with which the fold began, so a change had no effect on its beginning. */
  readonly isCarried: boolean;
}

export class Episodes {
  readonly #latest = new Map<string, Episode>();
  readonly #breaches = new Breaches();
  /** The state with which the fold begins: alerts that fired already. */
  #first: State | null = null;
  /** By fingerprint: since when the alerts of expression checks and rules that fire in that state are in breach. */
  readonly #carriedSince = new Map<string, number>();

  begin(state: State): void {
    this.#first = state;
    this.#carriedSince.clear();
    for (const view of instancesOf(state)) {
      if (view === undefined) continue;
      for (const { level, phase, since } of view.instance.alerts) {
        if (phase !== 'firing') continue;
        this.#carriedSince.set(
          fingerprintOf(labelsOfLevel(view.compiled, view.values, level)),
          since,
        );
      }
    }
    // oxlint-disable-next-line walks/in-steps -- once, by a tool
    for (const [key, { alerts }] of entries(state.labelSets)) {
      const firing = alerts.find(({ phase }) => phase === 'firing');
      if (firing !== undefined) this.#carriedSince.set(key, firing.activeAt);
    }
    this.#breaches.begin(state);
  }

  take(at: number, transitions: readonly Transition[]): void {
    for (const fact of transitions) {
      const waited = this.#breaches.take(at, fact);
      if (fact.kind === 'resolved') this.of(fact.fingerprint, at).to = at;
      if (fact.kind !== 'firing') continue;
      this.#latest.set(fact.fingerprint, {
        breachedAt: waited?.since ?? at,
        deferredMs: at - (waited?.deferredAt ?? at),
        from: at,
        to: Infinity,
        isCarried: false,
      });
    }
  }

  /** The latest episode of an alert. */
  of(fingerprint: string, at: number): Episode {
    const known = this.#latest.get(fingerprint);
    if (known !== undefined) return known;
    const alert = this.#first === null ? undefined : get(this.#first.alerts, fingerprint);
    const from = alert?.startsAt ?? at;
    const isCarried = alert !== undefined && !alert.resolved;
    const breachedAt = this.#carriedSince.get(fingerprint) ?? this.#breachOf(alert)?.since ?? from;
    const episode = { breachedAt, deferredMs: 0, from, to: Infinity, isCarried };
    this.#latest.set(fingerprint, episode);
    return episode;
  }

  /** The breach that made an alert of the first state fire. */
  #breachOf(alert: Alert | undefined): Breach | undefined {
    const [state, origin] = [this.#first, alert?.origin ?? null];
    if (state === null || origin === null || origin.kind !== undefined) return undefined;
    const { byId } = checksOf(state.config, state.facts);
    return rowAt(state.breaches, origin.series)?.find(
      ({ checkId, firesAt }) => firesAt === 0 && byId.get(checkId)?.check.name === origin.check,
    );
  }
}
