/** Collects the alerts of checks that were deferred during the range (docs/internals/adr/0041), and what became of each. */

import { fingerprint, labelsText, type Labels } from '#commands/labels.ts';
import { limitReached } from '#fold/alerting/alerts/deferrals.ts';
import type { AlertLimit } from '#state/transitions.ts';
import { isReload, type HistoryEntry, type Moment } from '../reader/question.ts';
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
  /** The time of the last entry. */
  #at = 0;

  /** Called at the start of the range and after each unknown part, and with null when such a part begins. */
  begin(before: Moment | null, from: number): void {
    for (const key of this.#open.keys()) this.#end(key, 'not known');
    const limit = before && limitReached(before.state);
    if (before === null || limit === null) return;
    for (const each of deferredIn(before)) this.#add(each, { from, limit, isCarried: true });
  }

  /** Called with each entry of the range. */
  entry(entry: HistoryEntry): void {
    const { after, at, events } = entry;
    if (after === null) return this.begin(null, at);
    this.#at = at;
    for (const event of events) {
      if (event.what === 'deferred')
        this.#add(event.labels, { from: at, limit: event.limit, isCarried: false });
      if (this.#open.size === 0) continue;
      if (event.what === 'breach' || event.what === 'recovered') {
        const isRecovery = event.what === 'recovered' && event.isByReload !== true;
        this.#end(labelsText(event.labels), isRecovery ? 'recovered' : 'check changed');
      } else if (event.what === 'firing' && event.check !== null) {
        this.#end(labelsText(event.labels), 'fired');
      }
    }
    if (this.#open.size === 0 || !isReload(entry)) return;
    // A reload drops the breaches of a changed check without an event, so compare with the state.
    const kept = new Set(deferredIn(after).map((labels) => labelsText(labels)));
    for (const key of this.#open.keys()) if (!kept.has(key)) this.#end(key, 'check changed');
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

function deferredIn(moment: Moment): readonly Labels[] {
  return [...moment.waiting()].flatMap(({ deferredAt, labels }) =>
    deferredAt === null ? [] : [labels],
  );
}
