/** Tracks the episodes of alerts in one fold. An episode lasts from an alert's firing to its resolution. */

import { fingerprint as fingerprintOf } from '#commands/labels.ts';
import { labelsOfLevel } from '#fold/sources/conditions/compiled-checks.ts';
import { checksOf } from '#state/match/checks.ts';
import type { Alert, Breach, State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { instancesOf } from '#views/conditions/views.ts';
import type { Span } from '../../messages/message.ts';
import { Breaches } from './breaches.ts';

/** One episode of an alert. `to` is Infinity while the alert fires. */
export interface Episode extends Span {
  /** When the alert's breach began, or when the alert was pushed. */
  readonly breachedAt: number;
  /** How long the alert was deferred before it fired. */
  readonly deferredMs: number;
  to: number;
  /** Whether the alert was already firing when the fold began. If so, the change could not affect how it began. */
  readonly isCarried: boolean;
}

export class Episodes {
  readonly #latest = new Map<string, Episode>();
  readonly #breaches = new Breaches();
  /** The state from which the fold starts. It has the alerts that were already firing. */
  #first: State | null = null;
  /**
   * When the breach began, for each alert of an expression check or Prometheus rule that fires in the starting state.
   * The keys are fingerprints.
   */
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
    // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
    for (const [key, { alerts }] of entries(state.labelSets)) {
      const firing = alerts.find(({ phase }) => phase === 'firing');
      if (firing !== undefined) this.#carriedSince.set(key, firing.activeAt);
    }
    this.#breaches.begin(state);
  }

  take(at: number, transitions: readonly Transition[]): void {
    for (const transition of transitions) {
      const waited = this.#breaches.take(at, transition);
      if (transition.kind === 'resolved') this.of(transition.fingerprint, at).to = at;
      if (transition.kind !== 'firing') continue;
      this.#latest.set(transition.fingerprint, {
        breachedAt: waited?.since ?? at,
        deferredMs: at - (waited?.deferredAt ?? at),
        from: at,
        to: Infinity,
        isCarried: false,
      });
    }
  }

  /** Returns the latest episode of an alert, and creates it from the starting state if necessary. */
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

  /** Returns the breach that made a plain check's alert fire, for an alert in the starting state. */
  #breachOf(alert: Alert | undefined): Breach | undefined {
    const state = this.#first;
    const origin = alert?.origin ?? null;
    if (state === null || origin === null || origin.kind !== undefined) return undefined;
    const { byId } = checksOf(state.config, state.facts);
    return rowAt(state.breaches, origin.series)?.find(
      ({ checkId, firesAt }) => firesAt === 0 && byId.get(checkId)?.check.name === origin.check,
    );
  }
}
