/**
 * Links an alert that an edit has replaced to its successors, which report the same problem under different labels.
 *
 * A replaced alert is stored as resolved, with its successors in `replacedBy`. Each successor lists the replaced alert
 * in `replaces`.
 *
 * No group notifies the resolution of a replaced alert until all its successors have resolved, including successors of
 * successors. The links cannot form a cycle, because a firing alert never has `replacedBy`.
 */

import { castDraft } from 'immer';
import { labelValue } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { LargeMap } from '#state/store/large-map.ts';
import type { Transaction } from '#state/transaction.ts';
import { endAck, passAck } from '../on-call/acks.ts';
import { passNotes } from '../on-call/work/notes.ts';

/** Whether the problem that an alert reported is over: the alert is resolved, and has no successor. */
export function isOver({ replacedBy, resolved }: Alert): boolean {
  return resolved && replacedBy === undefined;
}

/**
 * Runs `edit`, which changes definitions, and meanwhile tracks the alerts that begin to fire. Only these alerts can
 * inherit the start time and the acknowledgement of a replaced alert.
 */
export function* duringEdit(tx: Transaction, edit: Interruptible<void>): Interruptible<void> {
  if (hasRule(tx, 'successors')) tx.begunAlerts = new LargeMap();
  yield* edit;
  tx.begunAlerts = null;
}

/** Makes the firing alert `key` a successor of the alert `old`, which is about to be replaced. */
export function linkSuccessor(tx: Transaction, oldKey: string, old: Alert, key: string): void {
  const alert = tx.get('alerts', key);
  if (alert === undefined || alert.resolved) return;
  const replaces = tx.own(alert.replaces ?? []);
  replaces.push(oldKey);
  if (tx.config?.command.config.escalations !== undefined) tx.linkedAlerts.add(oldKey);
  const predecessors = tx.begunAlerts?.get(key) ?? null;
  passNotes(tx, oldKey, key);
  // An alert that was already firing before the edit keeps its own start time and acknowledgement.
  // Write directly, because Immer would scan the growing list `replaces` on each call.
  if (predecessors === null) return tx.put('alerts', key, { ...alert, replaces });
  tx.begunAlerts?.set(key, predecessors + 1);
  const startsAt = Math.min(alert.startsAt, old.startsAt);
  // Inherit `firedIndex`, so that escalations treat the successor as the same occurrence.
  const { firedIndex = alert.firedIndex } = old;
  const row = { ...alert, replaces, startsAt };
  tx.put('alerts', key, firedIndex === undefined ? row : { ...row, firedIndex });
  if (labelValue(alert.labels, 'severity') !== labelValue(old.labels, 'severity')) return;
  // An alert that replaces several alerts is acknowledged only if all of them were.
  if (tx.get('acks', oldKey) === undefined) endAck(tx, key, 'resolved');
  else if (predecessors === 0) passAck(tx, oldKey, key);
}

/**
 * Returns the row to store for an alert whose last source has stopped. If an earlier source of the alert was edited and
 * its successors still fire, the problem continues. The alert is then marked as replaced by these successors.
 */
export function withContinuation(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.continuedIn === undefined) return alert;
  const { continuedIn, ...rest } = alert;
  if (rest.replacedBy !== undefined) return rest;
  const firing = firingSuccessors((each) => tx.get('alerts', each), { replacedBy: continuedIn });
  const replacedBy = [...firing.keys()].filter((each) => each !== key);
  for (const each of replacedBy) linkSuccessor(tx, key, rest, each);
  tx.hasReplacedAlerts ||= replacedBy.length > 0;
  return replacedBy.length === 0 ? rest : { ...rest, replacedBy };
}

/**
 * Returns the row of an alert that fires again, with `replaces` reduced to the alerts that still list it as their
 * successor.
 */
export function withPredecessors(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.replaces === undefined) return alert;
  const { replaces: all, ...rest } = alert;
  const replaces = all.filter((each) => tx.get('alerts', each)?.replacedBy?.includes(key) === true);
  return replaces.length === 0 ? rest : { ...rest, replaces };
}

/**
 * Ends a replaced alert's wait for successors that could not be evaluated at the edit, once one of them has fired or
 * `undecidedUntil` has passed. The candidates that fire at that moment become the successors. Returns the updated row.
 */
export function withSettledSuccessors(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.undecidedUntil === undefined) return alert;
  const { replacedBy: possible = [], undecidedUntil, ...rest } = alert;
  const rows = possible.map((each) => tx.get('alerts', each));
  const hasFired = rows.some((row) => row && (!row.resolved || row.startsAt > alert.updatedAt));
  if (!hasFired && undecidedUntil > tx.at) return alert;
  const replacedBy = possible.filter((_, i) => rows[i]?.resolved === false);
  for (const each of replacedBy) linkSuccessor(tx, key, alert, each);
  tx.replacedToReview.add(key);
  return { ...rest, replacedBy };
}

/**
 * Returns when to check again whether a possible successor has fired, or undefined if the alert waits for none. The
 * delay is a quarter of the time since the edit, and at least a second.
 */
export function nextSuccessorCheckAt(
  { at }: Transaction,
  { undecidedUntil, updatedAt }: Alert,
): number | undefined {
  return (
    undecidedUntil &&
    Math.min(undecidedUntil, at + Math.max(1_000, Math.floor((at - updatedAt) / 4)))
  );
}

/**
 * Clears `replacedBy` of each replaced alert whose last successor has resolved, so that groups can notify its
 * resolution. Called at the end of an entry.
 */
export function* releaseReplaced(tx: Transaction): Interruptible<void> {
  for (const [key, predecessors] of tx.endedSuccessors) {
    const successor = tx.get('alerts', key);
    // A later command of the same log entry may have made the succeeding alert fire again.
    if (successor !== undefined && !isOver(successor)) continue;
    for (const each of predecessors) {
      tx.replacedToReview.add(each);
      yield;
    }
    if (successor === undefined) continue;
    tx.update('alerts', key, (row) => {
      delete row.replaces;
    });
  }
  yield* linkAwaitedChecks(tx);
  // Releasing an alert adds its own predecessors to the set, and this loop visits them too.
  for (const key of tx.replacedToReview) {
    yield;
    tx.replacedToReview.delete(key);
    const alert = tx.get('alerts', key);
    if (alert?.replacedBy === undefined || alert.undecidedUntil !== undefined) continue;
    const { replacedBy: successors, replaces = [] } = alert;
    const replacedBy = yield* stillOpen(tx, successors);
    if (replacedBy.length > 0) {
      if (replacedBy.length < successors.length)
        tx.update('alerts', key, (row) => void (row.replacedBy = castDraft(replacedBy)));
      continue;
    }
    tx.update('alerts', key, (row) => {
      delete row.replacedBy;
      delete row.replaces;
      Object.assign(row, endingOf(tx, successors), { endsAt: tx.at, updatedAt: tx.at });
    });
    for (const each of replaces) {
      tx.replacedToReview.add(each);
      yield;
    }
  }
}

/** Returns the marks of a successor that has ended without a recovery, because the replaced alert has ended with it. */
function endingOf(
  tx: Transaction,
  successors: readonly string[],
): Pick<Alert, 'closedBy' | 'forgottenBy' | 'unrecovered'> {
  for (const key of successors.slice(0, LINKS_MAX)) {
    const { closedBy, forgottenBy, unrecovered } = tx.get('alerts', key) ?? {};
    if (unrecovered !== undefined)
      return { unrecovered, ...(closedBy && { closedBy }), ...(forgottenBy && { forgottenBy }) };
  }
  return {};
}

/** The most alerts of an awaited check that become the successors of one replaced alert. */
const AWAITED_SUCCESSORS_MAX = 64;

/**
 * For each replaced alert that has finished waiting for an `awaitedCheck`, makes the firing alerts of that check its
 * successors.
 */
function* linkAwaitedChecks(tx: Transaction): Interruptible<void> {
  const byCheck = new Map<string, readonly string[]>();
  for (const key of tx.replacedToReview) {
    yield;
    const alert = tx.get('alerts', key);
    if (alert?.awaitedCheck === undefined || alert.undecidedUntil !== undefined) continue;
    const { awaitedCheck } = alert;
    const replacedBy = byCheck.get(awaitedCheck) ?? (yield* firstAlertsOf(tx, awaitedCheck));
    byCheck.set(awaitedCheck, replacedBy);
    for (const each of replacedBy) linkSuccessor(tx, key, alert, each);
    tx.update('alerts', key, (row) => {
      delete row.awaitedCheck;
      row.replacedBy = castDraft(replacedBy);
    });
  }
}

function* firstAlertsOf(tx: Transaction, check: string): Interruptible<readonly string[]> {
  const firing = yield* tx.selected(
    'alerts',
    (each) => !each.resolved && each.origin?.check === check,
  );
  // Sort the keys, because members iterate over a table in different orders.
  const keys = yield* sortInterruptibly([...firing.keys()], compareStrings);
  return keys.slice(0, AWAITED_SUCCESSORS_MAX);
}

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;

function* stillOpen(tx: Transaction, keys: readonly string[]): Interruptible<readonly string[]> {
  const open: string[] = [];
  for (const [i, key] of keys.entries()) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    const alert = tx.get('alerts', key);
    if (alert !== undefined && !isOver(alert)) open.push(key);
  }
  return open;
}

/**
 * The most links that one search for successors follows. An alert seldom has more than one successor, or a long chain
 * of edits.
 */
const LINKS_MAX = 256;

/** Returns the firing successors of a replaced alert, including successors of successors. */
export function firingSuccessors(
  alertAt: (key: string) => Alert | undefined,
  { replacedBy = [] }: Pick<Alert, 'replacedBy'>,
): ReadonlyMap<string, Alert> {
  const firing = new Map<string, Alert>();
  const keys = new Set(replacedBy.slice(0, LINKS_MAX));
  for (const key of keys) {
    const alert = alertAt(key);
    if (alert?.resolved === false) firing.set(key, alert);
    for (const each of alert?.replacedBy?.slice(0, LINKS_MAX - keys.size) ?? []) keys.add(each);
  }
  return firing;
}
