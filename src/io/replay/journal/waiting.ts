/** Follows the pending and deferred alerts for the journal, which keeps none of the tables that they are stored in. */

import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { waitingAlertOf, waitingAlertsInterruptibly } from '#views/sources/registry.ts';
import type { StateView, WaitingAlert } from '#views/sources/source.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { RowBody } from './rows.ts';

/** Changed rows, with undefined wherever other work may run. */
type Changes = Generator<RowBody<WaitingAlert> | undefined>;

/** The last event of each alert in one entry, by fingerprint. */
export type LastEvents = Map<string, Pick<TimelineEvent, 'what'> & { readonly labels: Labels }>;

/**
 * The most waiting alerts that are followed. Each takes about 500 bytes, which no node reserves, and all series can breach
 * at once. A further breach is only counted. A further deferral has its events in the journal, but no row.
 */
export const WAITING_ROWS_MAX = 10_000;

export class WaitingRows {
  /** The waiting alerts by fingerprint. */
  readonly rows = new Map<string, WaitingAlert>();
  /** The number of rows for each value of the label `series`. */
  readonly #rowsBySeries = new Map<string, number>();

  /** Whether a waiting alert has this value of the label `series`. An alert without that label has the empty value. */
  hasSeries(series: string): boolean {
    return this.#rowsBySeries.has(series);
  }

  /** Reads all waiting alerts of a state. */
  *scan(state: State): Changes {
    const seen = new Set<string>();
    for (const alert of waitingAlertsInterruptibly(state)) {
      const key = alert && fingerprint(alert.labels);
      yield key === undefined || seen.has(key) ? undefined : this.#set(key, alert);
      if (key !== undefined && this.rows.has(key)) seen.add(key);
    }
    const wasFull = this.#isFull;
    for (const key of this.rows.keys()) yield seen.has(key) ? undefined : this.#set(key, undefined);
    // The rows that were just removed may have kept other alerts out.
    if (wasFull && !this.#isFull) yield* this.scan(state);
  }

  /** Follows an entry that has turned `before` into the state of `view`. */
  *follow(before: State, view: StateView, lastEvents: LastEvents): Changes {
    const { state } = view;
    // An edit can relabel a waiting alert without an event.
    if (this.rows.size > 0 && before.config !== state.config) return yield* this.scan(state);
    const lookUp = (labels: Labels, key: string): RowBody<WaitingAlert> | undefined =>
      this.#set(key, waitingAlertOf(view, labels));
    for (const [key, { labels, what }] of lastEvents) {
      if (what === 'recovered') yield this.#set(key, undefined);
      else if (this.rows.has(key) || (!this.#isFull && (what === 'breach' || what === 'deferred')))
        yield lookUp(labels, key);
    }
    const areAllAffected =
      before.facts.gaps !== state.facts.gaps || before.facts.forgotten !== state.facts.forgotten;
    if (!areAllAffected && before.labelSets === state.labelSets) return;
    for (const [key, { kind, labels }] of this.rows)
      yield areAllAffected || kind === 'rule' ? lookUp(labels, key) : undefined;
  }

  get #isFull(): boolean {
    return this.rows.size >= WAITING_ROWS_MAX;
  }

  #set(key: string, alert: WaitingAlert | undefined): RowBody<WaitingAlert> | undefined {
    if (this.#isFull && !this.rows.has(key)) return undefined;
    const row = alert && { ...alert, newestValue: 0 };
    const old = this.rows.get(key);
    // The value of a rule changes at each evaluation. That change alone is not worth a row.
    const compared = old?.kind === 'rule' && row ? { ...row, value: old.value } : row;
    if (isSameData(old, compared)) return undefined;
    const series = labelValue((row ?? old)?.labels ?? [], 'series');
    const count = (this.#rowsBySeries.get(series) ?? 0) + Number(!old) - Number(!row);
    if (count === 0) this.#rowsBySeries.delete(series);
    else this.#rowsBySeries.set(series, count);
    if (row === undefined) this.rows.delete(key);
    else this.rows.set(key, row);
    return [key, row ?? null];
  }
}
