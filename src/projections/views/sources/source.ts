/**
 * The interface through which readers query a source of alerts. Each source stores the phases of its alerts in its own
 * rows, and answers from these rows.
 */

import type { Labels } from '#commands/labels.ts';
import type { SourceAlert } from '#fold/alerting/life-cycle/life-cycle.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

export type SourceKind = SourceAlert['kind'];

/** A state, together with a lookup of its series by name. */
export interface StateView {
  readonly state: State;
  /** Returns the id of a series, or -1 if the series is unknown. */
  seriesId(name: string): number;
}

/** An alert that is pending or deferred. All times are log times. */
export interface WaitingAlert {
  readonly kind: SourceKind;
  /** The name of the check, heartbeat, intake or Prometheus rule. */
  readonly check: string;
  readonly labels: Labels;
  readonly since: number;
  /** For a plain check, the reading that began the breach. Otherwise the newest value, if there is one. */
  readonly value: number | null;
  /** The value that the API shows. */
  readonly newestValue: number;
  /** When the alert fires if the breach lasts. Null while it is deferred, or if that depends on further readings. */
  readonly firesAt: number | null;
  /** What else keeps the alert pending. Absent if it only waits for `for` to elapse. */
  readonly waitsFor?: 'readings' | 'cooldown' | undefined;
  /** Since when the alert has waited for capacity; null unless it is deferred. */
  readonly deferredAt: number | null;
  /** The total length of the gaps in listening while the alert was pending. They do not count towards `for`. */
  readonly gapsMs: number;
}

export interface WaitingCounts {
  pending: number;
  deferred: number;
}

/**
 * The number of rows that a comparison of two states may still read. Once it is used up, the states count as different.
 */
export interface RowBudget {
  rows: number;
}

/**
 * A source of alerts. Its iterables yield undefined for rows without a matching alert, so that the caller can yield to
 * the event loop during a long scan.
 */
export interface AlertSource {
  waiting(state: State): Iterable<WaitingAlert | undefined>;
  /**
   * Returns the pending or deferred alert with these labels, if there is one. It needs only a few lookups, not a scan.
   */
  waitingWith(view: StateView, labels: Labels): WaitingAlert | undefined;
  countWaiting(state: State): Interruptible<WaitingCounts>;
  /** Whether a pending or deferred alert began, ended or changed between two states. */
  hasWaitingChanged(before: State, after: State, budget: RowBudget): boolean;
  /** Yields the labels of the alerts that the source is firing now. */
  firing(state: State): Iterable<Labels | undefined>;
}
