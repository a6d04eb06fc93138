/** What readers ask of a source of alerts. Each source keeps the phases of its alerts in its own rows, and answers from them. */

import type { Labels } from '../../commands/labels.ts';
import type { SourceAlert } from '../life-cycle/life-cycle.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';

export type SourceKind = SourceAlert['kind'];

/** A state, and the names of its series. */
export interface StateView {
  readonly state: State;
  /** The id of a series, or -1. */
  seriesId(name: string): number;
}

/** An alert that is pending or deferred. Times are log times. */
export interface WaitingAlert {
  readonly kind: SourceKind;
  /** The name of its check, heartbeat or rule. */
  readonly check: string;
  readonly labels: Labels;
  readonly since: number;
  /** For a plain check, the reading that began the breach. Otherwise the newest value, if there is one. */
  readonly value: number | null;
  /** What the API shows as its value. */
  readonly newestValue: number;
  /** When it fires if the breach lasts; null while it is deferred, or if further readings decide that. */
  readonly firesAt: number | null;
  /** Absent if it waits for `for` alone. */
  readonly waitsFor?: 'readings' | 'cooldown' | undefined;
  /** Since when it has waited for capacity; null unless it is deferred. */
  readonly deferredAt: number | null;
  /** The length of the gaps while it was pending, which do not count towards `for`. */
  readonly gapsMs: number;
}

export interface WaitingCounts {
  pending: number;
  deferred: number;
}

/** How many more rows a comparison of two states may read. When none are left, the answer is "changed". */
export interface RowBudget {
  rows: number;
}

/** In each list, undefined stands for a row without such an alert, so that the reader can pause there too. */
export interface AlertSource {
  waiting(state: State): Iterable<WaitingAlert | undefined>;
  /** The waiting alert with these labels, found with a few look-ups. */
  waitingWith(view: StateView, labels: Labels): WaitingAlert | undefined;
  countWaiting(state: State): Steps<WaitingCounts>;
  /** Whether a waiting alert began, ended or changed between two states. */
  hasWaitingChanged(before: State, after: State, budget: RowBudget): boolean;
  /** The labels of the alerts that the source fires now. */
  firing(state: State): Iterable<Labels | undefined>;
}
