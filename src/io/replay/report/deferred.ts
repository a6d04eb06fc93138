/** Collects the alerts of checks that were deferred during the range (docs/internals/adr/0041), and what became of each. */

import { fingerprint, labelsText, type Labels } from '../../../commands/labels.ts';
import { limitReached } from '../../../projections/alerts/deferrals.ts';
import type { State } from '../../../projections/state.ts';
import type { AlertLimit } from '../../../projections/transitions.ts';
import { pendingChangeOf } from '../checks/pending-changes.ts';
import { waitingAlerts } from '../../../projections/sources/registry.ts';
import type { Folded } from '../recording/fold.ts';
import type { Span } from './alerts.ts';

export interface Deferral extends Span {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly limit: AlertLimit;
  /** Whether the alert was already deferred when the range began, or when an unknown part ended. */
  readonly isCarried: boolean;
  ending: 'waiting' | 'fired' | 'recovered' | 'check changed' | 'not known';
}

/** The most deferrals in a report. Further deferrals are only counted. */
const DEFERRALS_MAX = 50_000;

export class Deferrals {
  readonly all: Deferral[] = [];
  /** The number of deferrals beyond `DEFERRALS_MAX`. */
  more = 0;
  /** The deferrals that have not ended, keyed by the alert's labels. */
  readonly #open = new Map<string, Deferral>();
  /** The state after the last entry, and its time. */
  #state: State | null = null;
  #at = 0;

  /** Called with each entry of the range. */
  entry({ after, batch: { at }, before, transitions }: Folded): void {
    // Start afresh at the first entry, and at any entry that does not continue the previous entry's state.
    if (before?.facts !== this.#state?.facts) this.#begin(before, at);
    this.#state = after;
    this.#at = at;
    if (after === null) return;
    const isReload = transitions.some(({ kind }) => kind === 'config' || kind === 'definition');
    for (const transition of transitions) {
      const change = pendingChangeOf(transition);
      if (change?.kind === 'alertDeferred') {
        this.#add(change.labels, { from: at, limit: change.limit, isCarried: false });
      } else if (change !== null && this.#open.size > 0) {
        const isRecovery = change.kind === 'alertCleared' && !isReload;
        this.#end(labelsText(change.labels), isRecovery ? 'recovered' : 'check changed');
      } else if (transition.kind === 'firing' && transition.check !== null && this.#open.size > 0) {
        this.#end(labelsText(transition.labels), 'fired');
      }
    }
    if (this.#open.size === 0 || !isReload) return;
    // A reload drops the breaches of a changed check without a transition, so compare with the state.
    const kept = new Set(deferredIn(after).map((labels) => labelsText(labels)));
    for (const key of this.#open.keys()) if (!kept.has(key)) this.#end(key, 'check changed');
  }

  #begin(state: State | null, from: number): void {
    for (const key of this.#open.keys()) this.#end(key, 'not known');
    const limit = state === null ? null : limitReached(state);
    if (state === null || limit === null) return;
    for (const each of deferredIn(state)) this.#add(each, { from, limit, isCarried: true });
  }

  #add(labels: Labels, how: Pick<Deferral, 'from' | 'limit' | 'isCarried'>): void {
    if (this.all.length >= DEFERRALS_MAX) {
      this.more++;
      return;
    }
    const alert = { fingerprint: fingerprint(labels), labels };
    const row: Deferral = { ...alert, ...how, to: Infinity, ending: 'waiting' };
    this.all.push(row);
    this.#open.set(labelsText(labels), row);
  }

  #end(key: string, ending: Deferral['ending']): void {
    const row = this.#open.get(key);
    if (row === undefined) return;
    row.to = this.#at;
    row.ending = ending;
    this.#open.delete(key);
  }
}

function deferredIn(state: State): readonly Labels[] {
  return [...waitingAlerts(state)].flatMap(({ deferredAt, labels }) =>
    deferredAt === null ? [] : [labels],
  );
}
