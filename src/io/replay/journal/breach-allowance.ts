/**
 * Decides which breaches the journal records, and counts the other breaches. Series that hover around a threshold begin
 * breaches without end, and few of these breaches fire. The decision looks only at transitions, so that a breach that is
 * left out costs neither an event nor a row.
 */

import { HOUR_MS } from '#base/lib/time/durations.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { deferredCount, limitReached } from '#fold/alerting/alerts/deferrals.ts';
import { alertLabels } from '#state/match/checks.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transition } from '#state/transitions.ts';
import { waitingAlertOf } from '#views/sources/registry.ts';
import type { StateView } from '#views/sources/source.ts';
import { WAITING_ROWS_MAX, type WaitingRows } from './waiting.ts';

/** The most breaches that are recorded in one period of log time. It bounds the processor time that a flood takes. */
export const BURST = { breaches: 1_000, ms: 10_000 } as const;
/** The number of transitions after which other work may run. */
const STEP_TRANSITIONS = 256;

/** A transition with which a breach begins, or ends without having fired. */
type BreachChange = Transition & {
  readonly kind: 'breach' | 'recovered' | 'alertPending' | 'alertCleared' | 'alertDeferred';
};

export class BreachAllowance {
  /** The number of breaches that have been left out so far. */
  leftOut = 0;
  readonly #waiting: WaitingRows;
  /** The number of the current period and of the current hour, and how many breaches each has recorded. */
  #burst = { number: 0, breaches: 0 };
  #hour = { number: 0, breaches: 0 };

  /** `waiting` must follow the selected transitions. Its rows are the breaches whose ends must be recorded. */
  constructor(waiting: WaitingRows) {
    this.#waiting = waiting;
  }

  /** Returns the transitions of an entry without the breaches that are left out. `before` has the state before the entry. */
  *select(
    transitions: readonly Transition[],
    before: StateView,
    at: number,
    perHour: number,
  ): Interruptible<readonly Transition[]> {
    const selected: Transition[] = [];
    /** For each alert of which this entry has selected a transition: whether its breach still lasts. */
    const lasts = new Map<string, boolean>();
    const mayHaveDeferred = deferredCount(before.state) > 0 || limitReached(before.state) !== null;
    for (const [i, each] of transitions.entries()) {
      if (i % STEP_TRANSITIONS === STEP_TRANSITIONS - 1) yield;
      if (each.kind === 'breach' || each.kind === 'alertPending') {
        const firesAtOnce = each.firesAt !== null && each.firesAt <= at;
        const hasRow = this.#waiting.rows.size + lasts.size < WAITING_ROWS_MAX;
        if (!firesAtOnce && !(hasRow && this.#take(at, perHour))) {
          this.leftOut++;
          continue;
        }
        if (!firesAtOnce) lasts.set(fingerprint(labelsOf(each)), true);
      } else if (each.kind === 'recovered' || each.kind === 'alertCleared') {
        // Every deferral is recorded, also beyond the limit of rows, so the end of a deferral must be recorded too.
        const wasDeferred = mayHaveDeferred && waitingAlertOf(before, labelsOf(each))?.deferredAt;
        if (!this.#endRecorded(each, lasts) && !wasDeferred && this.leftOut > 0) continue;
      }
      selected.push(each);
    }
    return selected;
  }

  /** Takes one breach from the allowance. Returns false if the allowance is used up. */
  #take(at: number, perHour: number): boolean {
    const burst = Math.floor(at / BURST.ms);
    const hour = Math.floor(at / HOUR_MS);
    if (burst !== this.#burst.number) this.#burst = { number: burst, breaches: 0 };
    if (hour !== this.#hour.number) this.#hour = { number: hour, breaches: 0 };
    if (this.#burst.breaches >= BURST.breaches || this.#hour.breaches >= perHour) return false;
    this.#burst.breaches++;
    this.#hour.breaches++;
    return true;
  }

  /** Notes the end of a breach in `lasts`. Returns false if the journal does not have the beginning of that breach. */
  #endRecorded(end: BreachChange, lasts: Map<string, boolean>): boolean {
    const series = 'series' in end ? end.series : labelValue(end.labels, 'series');
    // In a flood, this test spares nearly all ends their labels and their fingerprint.
    if (lasts.size === 0 && !this.#waiting.hasSeries(series)) return false;
    const key = fingerprint(labelsOf(end));
    if (!(lasts.get(key) ?? this.#waiting.rows.has(key))) return false;
    lasts.set(key, false);
    return true;
  }
}

function labelsOf(change: BreachChange): Labels {
  return 'series' in change ? alertLabels(change.check, change.series) : change.labels;
}
