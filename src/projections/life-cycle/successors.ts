/**
 * What links an alert that an edit has replaced to its successors: the alerts that report the same problem with other labels.
 *
 * A replaced alert is resolved, and has `replacedBy`. Each successor lists it in `replaces`.
 *
 * Promise: no group notifies the end of a replaced alert before all its successors have ended. The successor of a
 * successor counts too, and the links have no cycle, because an alert that fires has no `replacedBy`.
 */

import { labelValue } from '../../commands/labels.ts';
import { endAck, passAck } from '../on-call/acks.ts';
import { hasRule } from '../rules.ts';
import type { Alert } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { LargeMap } from '../store/large-map.ts';
import { sorted, type Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';

/** Whether the problem of an alert is over: the alert is resolved, and no successor goes on in its place. */
export function isOver({ replacedBy, resolved }: Alert): boolean {
  return resolved && replacedBy === undefined;
}

/** Runs an edit of definitions. An alert that begins during the edit can take the start and the acknowledgement of a replaced alert. */
export function* duringEdit(tx: Transaction, edit: Steps<void>): Steps<void> {
  if (hasRule(tx, 'successors')) tx.begunAlerts = new LargeMap();
  yield* edit;
  tx.begunAlerts = null;
}

/** Makes a firing alert a successor of the alert `old`, which is about to be replaced. */
export function linkSuccessor(tx: Transaction, oldKey: string, old: Alert, key: string): void {
  const alert = tx.get('alerts', key);
  if (alert === undefined || alert.resolved) return;
  const replaces = tx.own(alert.replaces ?? []);
  replaces.push(oldKey);
  if (tx.config?.command.config.escalations !== undefined) tx.linkedAlerts.add(oldKey);
  const predecessors = tx.begunAlerts?.get(key) ?? null;
  // An alert that fired before the edit keeps its own start and acknowledgement.
  if (predecessors === null) return tx.put('alerts', key, { ...alert, replaces });
  tx.begunAlerts?.set(key, predecessors + 1);
  const startsAt = Math.min(alert.startsAt, old.startsAt);
  // With the index of its predecessor, the successor is the same occurrence for escalations.
  const { firedIndex = alert.firedIndex } = old;
  const row = { ...alert, replaces, startsAt };
  tx.put('alerts', key, firedIndex === undefined ? row : { ...row, firedIndex });
  if (labelValue(alert.labels, 'severity') !== labelValue(old.labels, 'severity')) return;
  // An alert that replaces several alerts is acknowledged only if all of them were.
  if (tx.get('acks', oldKey) === undefined) endAck(tx, key, 'resolved');
  else if (predecessors === 0) passAck(tx, oldKey, key);
}

/**
 * The row of an alert whose last source has ended. If an edit has passed an earlier source to successors that still fire, the
 * problem goes on, and the alert is replaced by them.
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

/** An alert that fires again after it was replaced keeps only the predecessors that still wait for it. */
export function withPredecessors(tx: Transaction, key: string, alert: Alert): Alert {
  if (alert.replaces === undefined) return alert;
  const { replaces: all, ...rest } = alert;
  const replaces = all.filter((each) => tx.get('alerts', each)?.replacedBy?.includes(key) === true);
  return replaces.length === 0 ? rest : { ...rest, replaces };
}

/** The wait for undecided successors ends when one of them has fired, or at `undecidedUntil`. The alerts that fire then are the successors. */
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

/** When a replaced alert next looks whether an undecided successor has fired: after a quarter of the time since the edit. */
export function nextLookAt(
  { at }: Transaction,
  { undecidedUntil, updatedAt }: Alert,
): number | undefined {
  return (
    undecidedUntil &&
    Math.min(undecidedUntil, at + Math.max(1_000, Math.floor((at - updatedAt) / 4)))
  );
}

/** Called at the end of an entry: lets groups notify the end of each replaced alert whose last successor has ended. */
export function* releaseReplaced(tx: Transaction): Steps<void> {
  for (const [key, predecessors] of tx.endedSuccessors) {
    const successor = tx.get('alerts', key);
    // It may have fired again in this entry.
    if (successor !== undefined && !isOver(successor)) continue;
    for (const each of predecessors) yield void tx.replacedToReview.add(each);
    if (successor === undefined) continue;
    const { replaces: _replaces, ...rest } = successor;
    tx.put('alerts', key, rest);
  }
  yield* linkAwaitedChecks(tx);
  // A released alert adds its own predecessors, and the iteration reaches them.
  for (const key of tx.replacedToReview) {
    yield;
    tx.replacedToReview.delete(key);
    const alert = tx.get('alerts', key);
    if (alert?.replacedBy === undefined || alert.undecidedUntil !== undefined) continue;
    const { replacedBy: successors, replaces = [], ...rest } = alert;
    const replacedBy = yield* stillOpen(tx, successors);
    if (replacedBy.length > 0) {
      if (replacedBy.length < successors.length) tx.put('alerts', key, { ...alert, replacedBy });
      continue;
    }
    tx.put('alerts', key, { ...rest, endsAt: tx.at, updatedAt: tx.at });
    for (const each of replaces) yield void tx.replacedToReview.add(each);
  }
}

/** An alert that waited for a check takes so many of its alerts as successors. */
const AWAITED_SUCCESSORS_MAX = 64;

/** Gives each replaced alert whose wait for a check is over the alerts of that check as its successors. */
function* linkAwaitedChecks(tx: Transaction): Steps<void> {
  const byCheck = new Map<string, readonly string[]>();
  for (const key of tx.replacedToReview) {
    yield;
    const alert = tx.get('alerts', key);
    if (alert?.awaitedCheck === undefined || alert.undecidedUntil !== undefined) continue;
    const { awaitedCheck, ...rest } = alert;
    const replacedBy = byCheck.get(awaitedCheck) ?? (yield* firstAlertsOf(tx, awaitedCheck));
    byCheck.set(awaitedCheck, replacedBy);
    for (const each of replacedBy) linkSuccessor(tx, key, alert, each);
    tx.put('alerts', key, { ...rest, replacedBy });
  }
}

function* firstAlertsOf(tx: Transaction, check: string): Steps<readonly string[]> {
  const firing = yield* tx.selected(
    'alerts',
    (each) => !each.resolved && each.origin?.check === check,
  );
  // The order of a table differs between members.
  const keys = yield* sorted([...firing.keys()], compareStrings);
  return keys.slice(0, AWAITED_SUCCESSORS_MAX);
}

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;

function* stillOpen(tx: Transaction, keys: readonly string[]): Steps<readonly string[]> {
  const open: string[] = [];
  for (const [i, key] of keys.entries()) {
    if (i % ALERTS_PER_STEP === ALERTS_PER_STEP - 1) yield;
    const alert = tx.get('alerts', key);
    if (alert !== undefined && !isOver(alert)) open.push(key);
  }
  return open;
}

/** Links that one search for successors follows. An alert seldom has more than one successor, or a chain of many edits. */
const LINKS_MAX = 256;

/** The firing alerts that go on in place of a replaced alert, also after further edits. */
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
