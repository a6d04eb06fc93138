/**
 * Folds the life cycle of owed notifications: their delivery attempts, and the outcomes of these attempts.
 *
 * A notification goes `owed → trying → delivered | rejected`. It returns to `owed` if an attempt fails or its outcome
 * is unknown. It becomes `replaced` if the group's next decision supersedes it. If a service accepts it for later
 * delivery, it is `unconfirmed` until the final status arrives (see `followed.ts`).
 *
 * A notification has at most one running attempt, and each attempt number is used once. Attempts and outcomes write
 * rows directly, for speed in a storm.
 */

import { isNotice } from '#commands/notifications/decisions.ts';
import {
  isFinalOutcome,
  OWN_FAULT_STATUS,
  UNREADABLE_STATUS,
  type Attempt,
  type FinalOutcome,
  type Outcome,
  type Receipt,
} from '#commands/notifications/delivery.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Notification, NotificationStatus, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { attemptResult } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { markUncertain, markFailed, markNotified } from '../alerts/groups.ts';
import { catchUp } from '../alerts/missed-ticks.ts';
import { forgetMessage, rememberMessage, settleMessage } from '../answers/messages.ts';
import { digestOutcome } from '../on-call/digest-outcomes.ts';
import { recordRejection } from '../on-call/escalations.ts';
import { expireDeadline } from '../on-call/fallbacks.ts';
import { whyNotOwed, withStepDueAgain } from '../on-call/owed-steps.ts';
import { backoffMs, retryDelayMs, UNREADABLE_COPIES_MAX } from './back-off.ts';
import { noteAttempt } from './failures.ts';
import {
  asUnconfirmed,
  isFinalStatusOfFollowed,
  follow,
  settleGroups,
  withFinalStatus,
} from './followed.ts';
import { NOTICE_OUTDATED, supersededBy, withoutOutdated } from './superseded.ts';

/** How long a notification is kept after it has reached a final status. */
export const FINAL_KEEP_MS = 24 * 3_600_000;
/** If the table has more rows than this, finished notifications are kept only briefly. */
export const NOTIFICATIONS_KEPT = 100_000;
/**
 * The budget for the alerts listed by all notifications together. A finished notification that lists more than its
 * equal share is kept only briefly. Otherwise a large group would leave a copy of its alert list behind at every tick.
 */
const NAMED_ALERTS_KEPT = 1_000_000;
const FINAL_KEEP_IN_STORM_MS = 60_000;
/** An unconfirmed notification is kept longer in a storm, because its status is polled only while its row exists. */
const UNCONFIRMED_KEEP_IN_STORM_MS = 15 * 60_000;
/** A finished bundle with more than `alerts` alerts is kept for `keepMs`. So is every bundle if the table is crowded. */
const LARGE_BUNDLE = { alerts: 2_000, keepMs: 3_600_000 };
/** The number of most recent attempts that a notification records. */
const ATTEMPTS_KEPT = 10;

/** Folds the start of an attempt. `bundle` is the id of the bundle that carries the notification, if there is one. */
export function attempt(tx: Transaction, command: Attempt, bundle?: string): void {
  const row = tx.get('notifications', command.notification);
  if (row === undefined || row.status !== 'owed' || command.try !== row.tries + 1) {
    ignore(tx, 'attempt', command, row);
    return;
  }
  const current = withoutOutdated(tx, row);
  if (current === null) return void replaceNotification(tx, command.notification, NOTICE_OUTDATED);
  tx.clearTimer('attemptTimers', command.notification, row.wakeAt);
  const trying: Notification = {
    ...inBundle(current, bundle),
    status: 'trying',
    tries: command.try,
    wakeAt: 0,
    node: command.node,
    lastAt: tx.at,
  };
  tx.put('notifications', command.notification, trying);
  if (bundle === undefined) rememberMessage(tx, command.notification, trying);
  note(tx, command.notification, trying, `try ${command.try} by ${command.node}`);
}

function inBundle(row: Notification, bundle: string | undefined): Notification {
  if (bundle === row.bundle) return row;
  const { bundle: _former, ...single } = row;
  return bundle === undefined ? single : { ...row, bundle };
}

/** Folds the outcome of an attempt. */
export function* outcome(tx: Transaction, command: Outcome): Interruptible<void> {
  const id = command.notification;
  const row = tx.get('notifications', id);
  if (row !== undefined && isFinalOutcome(command) && isFinalStatusOfFollowed(tx, command)) {
    return yield* endFollowedAttempt(tx, id, row, command);
  }
  if (row === undefined || row.status !== 'trying' || command.try !== row.tries) {
    ignore(tx, 'outcome', command, row);
    return;
  }
  settleMessage(tx, row, command);
  yield* endOpenAttempt(tx, row, command);
}

/**
 * Applies the outcome of a bundle to a notification that the bundle carried. Only the bundle itself counts as an attempt of
 * the integration, and only its status is polled.
 */
export function* outcomeInBundle(
  tx: Transaction,
  row: Notification,
  command: Outcome,
): Interruptible<void> {
  if (row.status === 'trying') yield* endOpenAttempt(tx, row, command);
  else if (row.status === 'unconfirmed' && isFinalOutcome(command))
    yield* endFollowedAttempt(tx, command.notification, row, command);
}

function* endOpenAttempt(
  tx: Transaction,
  row: Notification,
  command: Outcome,
): Interruptible<void> {
  const id = command.notification;
  yield* endAttempt(tx, id, row, command);
  if (row.reason === 'digest') return yield* digestOutcome(tx, id, row, command.result);
  if (isNotice(row.reason)) return;
  if (row.onCall !== undefined) yield* dropUnlessOwed(tx, id, row);
  catchUp(tx, row.group);
}

/**
 * Cancels the retry of a notification if its escalation ended or paused, or its person went off call, while the attempt
 * was running.
 */
function* dropUnlessOwed(tx: Transaction, id: string, row: Notification): Interruptible<void> {
  const group = tx.get('groups', row.group);
  if (group?.owed[row.integration] !== id) return;
  const givenUp = whyNotOwed(row, group);
  if (givenUp === null) return;
  replaceNotification(tx, id, givenUp);
  tx.put('groups', row.group, withStepDueAgain(tx, group, row));
  yield* markFailed(tx, row.group, row.integration, id);
}

/** Applies the outcome of the running attempt to its notification and its group. */
function* endAttempt(
  tx: Transaction,
  id: string,
  row: Notification,
  command: Outcome,
): Interruptible<void> {
  const isUnreadable = hasRule(tx, 'unreadableAnswers') && command.status === UNREADABLE_STATUS;
  const isOwnFault = hasRule(tx, 'failures') && command.status === OWN_FAULT_STATUS;
  const hasStatus = command.status !== 0 && !isUnreadable && !isOwnFault;
  const status = hasStatus ? ` ${command.status}` : '';
  const lastResult = `${command.result}${status}${command.detail === '' ? '' : `: ${command.detail}`}`;
  const tried: Notification = {
    ...row,
    lastResult,
    lastAt: tx.at,
    ...withAttempt(tx, row, command, lastResult),
  };
  const isSingle = row.bundle === undefined;
  if (!isOwnFault && isSingle) yield* noteAttempt(tx, tried, command);
  if (!isFinalOutcome(command)) {
    finish(tx, id, tried, 'unconfirmed', { acceptance: command });
    if (isSingle) follow(tx, id, command.receipt);
    const told = { at: tx.at, firing: row.firing, resolved: row.resolved, notification: id };
    const before = tx.get('groups', row.group)?.told[row.integration];
    return yield* markNotified(tx, row.group, row.integration, asUnconfirmed(told, before));
  }
  switch (command.result) {
    case 'delivered': {
      finish(tx, id, tried, 'delivered', { outcome: command });
      const { firing, resolved } = row;
      yield* markNotified(tx, row.group, row.integration, {
        at: tx.at,
        firing,
        resolved,
        notification: id,
        ...(command.receipt === undefined ? {} : { receipt: command.receipt }),
      });
      return;
    }
    case 'rejected':
      finish(tx, id, tried, 'rejected', { outcome: command });
      if (supersededBy(tx, id, row) === null) {
        if (row.onCall?.step !== undefined) recordRejection(tx, row);
        expireDeadline(tx, row.group, row.integration);
      }
      yield* markFailed(tx, row.group, row.integration, id);
      return;
    case 'retry': {
      const waitMs = Math.max(retryDelayMs(tx, id, row), command.retryAfterMs ?? 0);
      tryAgain(tx, id, tried, command, waitMs);
      return;
    }
    case 'unknown':
      markUncertain(tx, id, tried);
      if (isUnreadable) retryAfterUnreadable(tx, id, { ...tried, uncertain: true }, command);
      else tryAgain(tx, id, { ...tried, uncertain: true }, command, retryDelayMs(tx, id, row));
      return;
  }
}

/**
 * Folds the final status of a notification that a service had accepted. The result `unknown` means that the service
 * never reported a status, and the leader has stopped polling.
 */
function* endFollowedAttempt(
  tx: Transaction,
  id: string,
  row: Notification,
  command: FinalOutcome,
): Interruptible<void> {
  const ended = withFinalStatus(row, command, tx.at);
  tx.remove('followed', id);
  tx.put('notifications', id, ended);
  note(tx, id, ended, ended.lastResult, { outcome: command, wasAccepted: true });
  if (ended.status === 'unconfirmed') return;
  if (row.bundle === undefined) yield* noteAttempt(tx, ended, command, true);
  yield* settleGroups(tx, id, ended);
}

/** Returns the notification's list of attempts with the attempt that has just ended appended. */
function withAttempt(
  tx: Transaction,
  { attempts = [], lastAt: startedAt, node }: Notification,
  { tookMs }: Outcome,
  lastResult: string,
): Pick<Notification, 'attempts'> {
  if (!hasRule(tx, 'attempts')) return {};
  const ended = { startedAt, tookMs, node, result: attemptResult(lastResult) };
  return { attempts: [...attempts.slice(1 - ATTEMPTS_KEPT), ended] };
}

/**
 * Returns the receipt of the group's last notification, which identifies the existing message at the receiver, or
 * undefined if there is none. A group that was notified as resolved has no receipt, so it gets a new message when it
 * fires again, as in Alertmanager.
 */
export function receiptFor(
  state: Pick<State, 'groups'>,
  { group, integration }: Notification,
): Receipt | undefined {
  const last = get(state.groups, group)?.told[integration];
  return last === undefined || last.firing.length === 0 ? undefined : last.receipt;
}

/**
 * Marks a waiting notification as replaced, because its group was decided again or removed. Returns false and changes
 * nothing if an attempt is running, because an attempt cannot be cancelled.
 */
export function replaceNotification(tx: Transaction, id: string, givenUp: GivenUp): boolean {
  const row = tx.get('notifications', id);
  if (row === undefined) return true;
  if (row.status === 'trying') return false;
  if (row.status === 'owed') {
    tx.clearTimer('attemptTimers', id, row.wakeAt);
    finish(tx, id, row, 'replaced', { givenUp });
  }
  return true;
}

/**
 * Returns the time since which the history of notifications is complete: every notification that finished at or after
 * that time is still in the state. Both times are in epoch milliseconds.
 */
export function notificationsKnownSince({ facts, notifications }: State, now: number): number {
  // Older reducer versions do not record `keptBrieflyAt`, so also check the size of the table.
  const brieflyAt = notifications.size > NOTIFICATIONS_KEPT ? now : (facts.keptBrieflyAt ?? 0);
  return Math.max(now - FINAL_KEEP_MS, Math.min(brieflyAt + 1, now - FINAL_KEEP_IN_STORM_MS));
}

/** Handles the timer of a finished notification: removes the row, unless its group still needs it. */
export function notificationDue(tx: Transaction, id: string): void {
  const row = tx.get('notifications', id);
  if (row === undefined || row.status === 'owed' || row.status === 'trying') return;
  const group = hasRule(tx, 'rowExpiry') ? tx.get('groups', row.group) : undefined;
  if (group?.doubts?.[row.integration]?.notification !== id) {
    tx.remove('notifications', id);
    if (tx.get('followed', id) !== undefined) tx.remove('followed', id);
    if (row.carries !== undefined) forgetMessage(tx, id);
    return;
  }
  // Keep the row, because the group's next notification inherits its idempotency key and its count of copies.
  const wakeAt = Math.max(tx.at, group.nextFlush) + FINAL_KEEP_IN_STORM_MS;
  tx.update('notifications', id, (draft) => void (draft.wakeAt = wakeAt));
  tx.setTimer('foldTimers', `notification:${id}`, wakeAt);
}

/**
 * Schedules the retry after a response that could not be parsed. After a few copies, retries slow down to one per
 * `repeat_interval`.
 */
function retryAfterUnreadable(
  tx: Transaction,
  id: string,
  row: Notification,
  command: FinalOutcome,
): void {
  const copies = (row.unreadable ?? 0) + 1;
  const counted: Notification = { ...row, unreadable: copies };
  const group = tx.get('groups', row.group);
  const isGroupless = row.reason === 'digest' || isNotice(row.reason);
  if (copies < UNREADABLE_COPIES_MAX || (group === undefined && !isGroupless)) {
    tryAgain(tx, id, counted, command, backoffMs(tx, id, row.tries));
    return;
  }
  const lastResult = `${row.lastResult} (after ${copies} copies the next ones follow by repeat_interval)`;
  const { route } = group === undefined ? configOf(tx).command.config : routeOfGroup(tx, group);
  const waitMs = route.repeatIntervalMs;
  tryAgain(tx, id, { ...counted, lastResult }, command, waitMs);
}

/** Schedules the next attempt after `waitMs`, unless the notification has been superseded in the meantime. */
function tryAgain(
  tx: Transaction,
  id: string,
  row: Notification,
  command: FinalOutcome,
  waitMs: number,
): void {
  const givenUp = supersededBy(tx, id, row);
  if (givenUp !== null) {
    finish(tx, id, row, 'replaced', { outcome: command, givenUp });
    return;
  }
  const owed: Notification = { ...row, status: 'owed', wakeAt: tx.at + waitMs };
  tx.put('notifications', id, owed);
  tx.setTimer('attemptTimers', id, owed.wakeAt);
  note(tx, id, owed, row.lastResult, { outcome: command });
}

/**
 * Details for a notification's transition: the outcome of an attempt, or why it was replaced. Fields that do not apply
 * are absent.
 */
interface TransitionDetails {
  readonly outcome?: FinalOutcome;
  readonly acceptance?: Outcome;
  readonly wasAccepted?: true;
  readonly givenUp?: GivenUp;
}

/** Stores a notification that needs no further attempt, and sets the timer that removes its row. */
function finish(
  tx: Transaction,
  id: string,
  row: Notification,
  status: Exclude<NotificationStatus, 'owed' | 'trying'>,
  ended: TransitionDetails,
): void {
  const { size } = tx.base.notifications;
  const isStorm = hasRule(tx, 'stateLimits') && size > NOTIFICATIONS_KEPT;
  const isLarge =
    hasRule(tx, 'rowExpiry') &&
    (row.firing.length + row.resolved.length) * size > NAMED_ALERTS_KEPT;
  const briefMs = status === 'unconfirmed' ? UNCONFIRMED_KEEP_IN_STORM_MS : FINAL_KEEP_IN_STORM_MS;
  const keepMs =
    bundleKeepMs(row, status, isStorm) ?? (isStorm || isLarge ? briefMs : FINAL_KEEP_MS);
  if ((isStorm || isLarge) && hasRule(tx, 'rowExpiry') && tx.facts.keptBrieflyAt !== tx.at) {
    tx.facts = { ...tx.facts, keptBrieflyAt: tx.at };
  }
  const final: Notification = {
    ...withoutAuthors(row),
    status,
    alerts: [],
    wakeAt: tx.at + keepMs,
  };
  tx.put('notifications', id, final);
  tx.setTimer('foldTimers', `notification:${id}`, final.wakeAt);
  note(tx, id, final, row.lastResult, ended);
}

/**
 * Returns how long a finished bundle is kept, or undefined for any other notification. A bundle has no group, so it can be
 * answered only while its row exists.
 */
function bundleKeepMs(
  { carries, firing, lastResult, unnamed = [] }: Notification,
  status: NotificationStatus,
  isStorm: boolean,
): number | undefined {
  if (carries === undefined) return undefined;
  const isLarge = Math.max(carries.length, firing.length + unnamed.length) > LARGE_BUNDLE.alerts;
  // A channel that is down leaves a failed bundle behind at each attempt, and nobody has got these bundles.
  if (status === 'replaced' && !lastResult.startsWith('unknown')) return FINAL_KEEP_IN_STORM_MS;
  return isLarge || isStorm ? LARGE_BUNDLE.keepMs : FINAL_KEEP_MS;
}

function withoutAuthors(row: Notification): Notification {
  if (row.onCall?.acknowledged === undefined) return row;
  const { acknowledged: _authors, held: _held, ...onCall } = row.onCall;
  return { ...row, onCall };
}

function note(
  tx: Transaction,
  id: string,
  row: Notification,
  detail: string,
  ended: TransitionDetails = {},
): void {
  tx.note({ kind: 'notification', id, row, detail, ...ended });
}

function ignore(
  tx: Transaction,
  command: 'attempt' | 'outcome',
  { notification: id, try: tryNumber }: Attempt | Outcome,
  row: Notification | undefined,
): void {
  const is = row === undefined ? 'not known (any more)' : `${row.status} after try ${row.tries}`;
  tx.note({
    kind: 'ignored',
    command,
    subject: id,
    why: `try ${tryNumber} of ${id}: the notification is ${is}`,
  });
}
