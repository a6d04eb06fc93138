/**
 * The sources of the alerts that the fold raises, and what readers ask of all of them.
 *
 * Promise: the API, metrics, history tools, invariants and the tests of the laws learn of a source only here. The compiler
 * demands a line for each kind.
 */

import type { Labels } from '../../commands/labels.ts';
import { deferredCount, limitReached } from '../alerts/deferrals.ts';
import type { State } from '../state.ts';
import { finished, type Steps } from '../store/steps.ts';
import { HEARTBEATS, SENDERS } from './down-alerts.ts';
import { EXPRESSION_CHECKS } from './expression-checks.ts';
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
};

const ALL = Object.values(ALERT_SOURCES);

/** The pending and the deferred alerts. Undefined is a pause. */
export function* waitingAlertsInSteps(state: State): Generator<WaitingAlert | undefined> {
  for (const source of ALL) yield* source.waiting(state);
}

/** The same without pauses, for tools. */
export function* waitingAlerts(state: State): Generator<WaitingAlert> {
  for (const alert of waitingAlertsInSteps(state)) if (alert !== undefined) yield alert;
}

export function waitingAlertOf(view: StateView, labels: Labels): WaitingAlert | undefined {
  for (const source of ALL) {
    const alert = source.waitingWith(view, labels);
    if (alert !== undefined) return alert;
  }
  return undefined;
}

export function* waitingCounts(state: State): Steps<WaitingCounts> {
  const sums = { pending: 0, deferred: 0 };
  for (const source of ALL) addCounts(sums, yield* source.countWaiting(state));
  return sums;
}

/** The number of deferred alerts. Without a reached limit nothing is walked: the few that are left fire at their next try. */
export function deferredAlerts(state: State): number {
  const others = limitReached(state) === null ? [] : ALL.filter((each) => each !== PLAIN_CHECKS);
  const counts = others.map((source) => finished(source.countWaiting(state)).deferred);
  // The state counts the deferred breaches of plain checks, which can be millions.
  return counts.reduce((sum, count) => sum + count, deferredCount(state));
}

/** Whether a waiting alert began, ended or changed. True also if the answer needs more than `rowsMax` rows of each state. */
export function hasWaitingChanged(before: State, after: State, rowsMax: number): boolean {
  const budget = { rows: 2 * rowsMax };
  return ALL.some((source) => source.hasWaitingChanged(before, after, budget));
}
