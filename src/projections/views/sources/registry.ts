/**
 * The registry of all sources of alerts that Tocsin raises itself, and queries over all of them.
 *
 * The API, metrics, history tools and tests find the sources only through this registry. The compiler requires an entry
 * for each kind of source.
 */

import type { Labels } from '#commands/labels.ts';
import { deferredCount, limitReached } from '#fold/alerting/alerts/deferrals.ts';
import type { State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { HEARTBEATS, SCHEDULE_GAPS, SENDERS, TROUBLES } from './down-alerts.ts';
import { EXPRESSION_CHECKS } from './expression-checks.ts';
import { INTAKES } from './intakes.ts';
import { addCounts } from './phase-counts.ts';
import { PLAIN_CHECKS } from './plain-checks.ts';
import { PROMETHEUS_RULES } from './rules.ts';
import type { AlertSource, SourceKind, StateView, WaitingAlert, WaitingCounts } from './source.ts';

export const ALERT_SOURCES: Readonly<Record<SourceKind, AlertSource>> = {
  plain: PLAIN_CHECKS,
  expression: EXPRESSION_CHECKS,
  rule: PROMETHEUS_RULES,
  heartbeat: HEARTBEATS,
  sender: SENDERS,
  schedule: SCHEDULE_GAPS,
  intake: INTAKES,
  trouble: TROUBLES,
};

const ALL = Object.values(ALERT_SOURCES);

/**
 * Yields the pending and deferred alerts of all sources. It yields undefined where the caller may yield to the event
 * loop.
 */
export function* waitingAlertsInterruptibly(state: State): Generator<WaitingAlert | undefined> {
  for (const source of ALL) yield* source.waiting(state);
}

/** Like {@link waitingAlertsInterruptibly}, but yields only the alerts. For tools, which may block. */
export function* waitingAlerts(state: State): Generator<WaitingAlert> {
  for (const alert of waitingAlertsInterruptibly(state)) if (alert !== undefined) yield alert;
}

/** Returns the pending or deferred alert with these labels from any source, or undefined if there is none. */
export function waitingAlertOf(view: StateView, labels: Labels): WaitingAlert | undefined {
  for (const source of ALL) {
    const alert = source.waitingWith(view, labels);
    if (alert !== undefined) return alert;
  }
  return undefined;
}

export function* waitingCounts(state: State): Interruptible<WaitingCounts> {
  const sums = { pending: 0, deferred: 0 };
  for (const source of ALL) addCounts(sums, yield* source.countWaiting(state));
  return sums;
}

/**
 * Returns the number of deferred alerts. Unless a limit is reached, only the stored count for plain checks is used: the
 * few deferred alerts of other sources fire at their next retry.
 */
export function deferredAlerts(state: State): number {
  const others = limitReached(state) === null ? [] : ALL.filter((each) => each !== PLAIN_CHECKS);
  const counts = others.map((source) => runToCompletion(source.countWaiting(state)).deferred);
  // The deferred breaches of plain checks can number millions, so the state keeps their count.
  return counts.reduce((sum, count) => sum + count, deferredCount(state));
}

/**
 * Whether a pending or deferred alert began, ended or changed between two states. Also returns true if finding out
 * would mean reading more than `rowsMax` rows of each state.
 */
export function hasWaitingChanged(before: State, after: State, rowsMax: number): boolean {
  const budget = { rows: 2 * rowsMax };
  return ALL.some((source) => source.hasWaitingChanged(before, after, budget));
}
