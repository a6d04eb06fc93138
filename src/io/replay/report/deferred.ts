/** The alerts of checks that were deferred in the range (docs/adr/0041), and what became of each. */

import { fingerprint, labelsText, type Labels } from '../../../commands/labels.ts';
import { alertLabels } from '../../../projections/match/checks.ts';
import { limitReached } from '../../../projections/series/deferrals.ts';
import type { State } from '../../../projections/state.ts';
import { isDeferred } from '../../../projections/tables/series.ts';
import type { AlertLimit } from '../../../projections/transitions.ts';
import { waitingBreaches, type WaitingBreach } from '../../../projections/views.ts';
import type { Folded } from '../recording/fold.ts';
import type { Span } from './alerts.ts';

export interface Deferral extends Span {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly limit: AlertLimit;
  /** Whether it was deferred already when the range began, or after a part that is not known. */
  readonly isCarried: boolean;
  ending: 'waiting' | 'fired' | 'recovered' | 'check changed' | 'not known';
}

/** More are counted only. */
const DEFERRALS_MAX = 50_000;

export class Deferrals {
  readonly all: Deferral[] = [];
  /** Deferrals beyond the limit of this report. */
  more = 0;
  /** Those that have not ended, by their labels. */
  readonly #open = new Map<string, Deferral>();
  /** The state after the last entry, and its time. */
  #state: State | null = null;
  #at = 0;

  /** Called with each entry of the range. */
  entry({ after, batch: { at }, before, transitions }: Folded): void {
    // The first entry, or one that does not continue the state of the last.
    if (before?.deferred !== this.#state?.deferred) this.#begin(before, at);
    this.#state = after;
    this.#at = at;
    if (after === null) return;
    for (const fact of transitions) {
      if (fact.kind === 'deferred')
        this.#add(fact, { from: at, limit: fact.limit, isCarried: false });
      if (this.#open.size === 0) continue;
      if (fact.kind === 'recovered') this.#end(keyOf(fact), 'recovered');
      if (fact.kind === 'breach') this.#end(keyOf(fact), 'check changed');
      if (fact.kind === 'firing' && fact.check !== null) {
        this.#end(labelsText(fact.labels), 'fired');
      }
    }
    if (this.#open.size === 0 || !transitions.some(({ kind }) => kind === 'config')) return;
    // A reload drops the breaches of a changed check without a fact.
    const kept = new Set(deferredIn(after).map(keyOf));
    for (const key of this.#open.keys()) if (!kept.has(key)) this.#end(key, 'check changed');
  }

  #begin(state: State | null, from: number): void {
    for (const key of this.#open.keys()) this.#end(key, 'not known');
    const limit = state === null ? null : limitReached(state);
    if (state === null || limit === null) return;
    for (const each of deferredIn(state)) this.#add(each, { from, limit, isCarried: true });
  }

  #add(breach: Named, how: Pick<Deferral, 'from' | 'limit' | 'isCarried'>): void {
    if (this.all.length >= DEFERRALS_MAX) {
      this.more++;
      return;
    }
    const labels = alertLabels(breach.check, breach.series);
    const alert = { fingerprint: fingerprint(labels), labels };
    const row: Deferral = { ...alert, ...how, to: Infinity, ending: 'waiting' };
    this.all.push(row);
    this.#open.set(keyOf(breach), row);
  }

  #end(key: string, ending: Deferral['ending']): void {
    const row = this.#open.get(key);
    if (row === undefined) return;
    row.to = this.#at;
    row.ending = ending;
    this.#open.delete(key);
  }
}

type Named = Pick<WaitingBreach, 'check' | 'series'>;

/** Not the name of the check, which several may share. */
function keyOf({ check, series }: Named): string {
  return labelsText(alertLabels(check, series));
}

function deferredIn(state: State): readonly WaitingBreach[] {
  return [...waitingBreaches(state)].filter(({ breach }) => isDeferred(breach));
}
