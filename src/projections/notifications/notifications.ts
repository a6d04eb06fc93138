/**
 * The projection of notifications: the owed ones, and the outcomes of their attempts.
 *
 * Promise: `owed → trying → delivered | rejected`, or back to `owed` after an attempt that failed
 * or whose outcome is unknown; `replaced` when the next flush of the group supersedes it. A
 * notification has at most one running attempt, and each attempt number is used once. What a service
 * only accepts is `unconfirmed` between `trying` and its end (see `followed.ts`).
 */

import { integrationKey } from '../../commands/config.ts';
import {
  isFinalOutcome,
  OWN_FAULT_STATUS,
  UNREADABLE_STATUS,
  type Attempt,
  type FinalOutcome,
  type Outcome,
  type Receipt,
} from '../../commands/delivery.ts';
import { attemptResult } from '../tables/notifications.ts';
import { reusableKey, repeatsContent } from './uncertain-deliveries.ts';
import { markUncertain, markFailed, markNotified } from '../alerts/groups.ts';
import { noteAttempt } from './failures.ts';
import { asUnconfirmed, endsFollowing, follow, settleGroups, withEnd } from './followed.ts';
import { catchUp, hasMissedTick } from '../alerts/missed-ticks.ts';
import { noteRefusal } from '../on-call/escalations.ts';
import { digestOutcome } from '../on-call/digest-outcomes.ts';
import { hastenDeadline } from '../on-call/fallbacks.ts';
import { whyNotOwed, withStepDueAgain } from '../on-call/owed-steps.ts';
import { hasRule } from '../rules.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '../match/routing.ts';
import type {
  UncertainDelivery,
  Notification,
  NotificationKey,
  NotificationStatus,
  State,
} from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get, hashOf } from '../store/table.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';
import { withFields } from '../store/with-fields.ts';

/** How long a final notification is kept. */
export const FINAL_KEEP_MS = 24 * 3_600_000;
/** With more rows than this final notifications are removed soon. */
export const NOTIFICATIONS_KEPT = 100_000;
/**
 * The alerts that all notifications may name together. One that names more than its equal share is
 * removed soon after its end: a large group would leave a copy of its list at every tick.
 */
const NAMED_ALERTS_KEPT = 1_000_000;
const FINAL_KEEP_IN_STORM_MS = 60_000;
/** Longer, because a notification is followed only while it has its row. */
const UNCONFIRMED_KEEP_IN_STORM_MS = 15 * 60_000;
/** How many of its last attempts a notification has. */
const ATTEMPTS_KEPT = 10;
/** The pause before the second attempt; it grows with each further one. */
const BACKOFF_FIRST_MS = 500;
/** {@link hashOf} gives a number below this. */
const HASHES = 4_096;
/** The longest pause between two attempts. */
const BACKOFF_LAST_MS = 30_000;

/**
 * How many copies a receiver with unreadable answers gets at the usual pace; then it gets one each
 * `repeat_interval`. It probably accepts them, and more copies would only be duplicates.
 */
const UNREADABLE_COPIES_MAX = 3;

/** The fields of a notification that its decision sets. */
export type NotificationContent = Pick<
  Notification,
  | 'group'
  | 'groupText'
  | 'groupLabels'
  | 'receiver'
  | 'integration'
  | 'reason'
  | 'alerts'
  | 'firing'
  | 'resolved'
  | 'onCall'
>;

/** The data about earlier notifications that the next one needs. */
export interface Before {
  /** The uncertain deliveries of its integration. */
  readonly doubt: UncertainDelivery | undefined;
  readonly repeatIntervalMs: number;
}

/** Creates an owed notification; its first attempt is due at once. */
export function oweNotification(
  tx: Transaction,
  id: string,
  content: NotificationContent,
  before: Before,
): void {
  const sendResolved = content.reason === 'digest' || sendsResolved(tx, content);
  const mayBeCopy = before.doubt?.isSuperseded !== true;
  const key = mayBeCopy ? inheritedKey(tx, content, before) : null;
  const unreadable = mayBeCopy ? inheritedUnreadable(tx, content, before) : null;
  const row: Notification = {
    status: 'owed',
    ...content,
    ...(key === null ? {} : { key }),
    ...(unreadable === null ? {} : { unreadable: unreadable.copies }),
    alerts: sendResolved ? content.alerts : content.alerts.filter((alert) => !alert.resolved),
    uncertain: before.doubt !== undefined,
    decidedAt: tx.at,
    tries: 0,
    wakeAt: unreadable === null ? tx.at : Math.max(tx.at, unreadable.nextAt),
    node: '',
    lastResult: '',
    lastAt: 0,
  };
  tx.put('notifications', id, row);
  tx.setTimer('attemptTimers', id, row.wakeAt);
  note(tx, id, row, content.reason);
}

function inheritedKey(
  tx: Transaction,
  content: NotificationContent,
  { doubt, repeatIntervalMs }: Before,
): NotificationKey | null {
  if (doubt === undefined) return null;
  const row = tx.get('notifications', doubt.notification);
  if (row === undefined) return null;
  const decided = { at: tx.at, configAt: configOf(tx).at, repeatIntervalMs };
  return reusableKey(doubt.notification, row, content, decided);
}

/**
 * The number of unreadable answers to the same content, and when the next copy is due: a new
 * decision at every tick must not restart the count.
 */
function inheritedUnreadable(
  tx: Transaction,
  content: NotificationContent,
  { doubt, repeatIntervalMs }: Before,
): { readonly copies: number; readonly nextAt: number } | null {
  if (doubt === undefined || !hasRule(tx, 'unreadableAnswers')) return null;
  const row = tx.get('notifications', doubt.notification);
  if (row?.unreadable === undefined) return null;
  if (!repeatsContent(row, content, configOf(tx).at)) return null;
  const copies = row.unreadable;
  const isRare = copies >= UNREADABLE_COPIES_MAX;
  const waitMs = isRare ? repeatIntervalMs : backoffMs(tx, doubt.notification, copies);
  return { copies, nextAt: row.lastAt + waitMs };
}

/** Folds the start of an attempt. */
export function attempt(tx: Transaction, command: Attempt): void {
  const row = tx.get('notifications', command.notification);
  if (row === undefined || row.status !== 'owed' || command.try !== row.tries + 1) {
    ignore(tx, 'attempt', command, row);
    return;
  }
  tx.clearTimer('attemptTimers', command.notification, row.wakeAt);
  const trying: Notification = {
    ...row,
    status: 'trying',
    tries: command.try,
    wakeAt: 0,
    node: command.node,
    lastAt: tx.at,
  };
  tx.put('notifications', command.notification, trying);
  note(tx, command.notification, trying, `try ${command.try} by ${command.node}`);
}

/** Folds the outcome of an attempt. */
export function* outcome(tx: Transaction, command: Outcome): Steps<void> {
  const id = command.notification;
  const row = tx.get('notifications', id);
  if (row !== undefined && isFinalOutcome(command) && endsFollowing(tx, command)) {
    return yield* endFollowedAttempt(tx, id, row, command);
  }
  if (row === undefined || row.status !== 'trying' || command.try !== row.tries) {
    ignore(tx, 'outcome', command, row);
    return;
  }
  yield* endAttempt(tx, id, row, command);
  if (row.reason === 'digest') return yield* digestOutcome(tx, id, row, command.result);
  if (row.onCall !== undefined) yield* dropUnlessOwed(tx, id, row);
  catchUp(tx, row.group);
}

/** An attempt is not repeated if, while it ran, its escalation ended or paused, or its person went off call. */
function* dropUnlessOwed(tx: Transaction, id: string, row: Notification): Steps<void> {
  const group = tx.get('groups', row.group);
  if (group?.owed[row.integration] !== id) return;
  const givenUp = whyNotOwed(row, group);
  if (givenUp === null) return;
  replaceNotification(tx, id, givenUp);
  tx.put('groups', row.group, withStepDueAgain(tx, group, row));
  yield* markFailed(tx, row.group, row.integration, id);
}

function* endAttempt(
  tx: Transaction,
  id: string,
  row: Notification,
  command: Outcome,
): Steps<void> {
  const isUnreadable = hasRule(tx, 'unreadableAnswers') && command.status === UNREADABLE_STATUS;
  const isOwnFault = hasRule(tx, 'failures') && command.status === OWN_FAULT_STATUS;
  const hasStatus = command.status !== 0 && !isUnreadable && !isOwnFault;
  const status = hasStatus ? ` ${command.status}` : '';
  const lastResult = `${command.result}${status}${command.detail === '' ? '' : `: ${command.detail}`}`;
  const tried: Notification = withFields(row, {
    lastResult,
    lastAt: tx.at,
    ...withAttempt(tx, row, command, lastResult),
  });
  if (!isOwnFault) noteAttempt(tx, tried, command);
  if (!isFinalOutcome(command)) {
    finish(tx, id, tried, 'unconfirmed', { acceptance: command });
    follow(tx, id, command.receipt);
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
        if (row.onCall?.step !== undefined) noteRefusal(tx, row);
        hastenDeadline(tx, row.group, row.integration);
      }
      yield* markFailed(tx, row.group, row.integration, id);
      return;
    case 'retry': {
      // Few receivers send a Retry-After.
      const waitMs = Math.max(pauseAfter(tx, id, row), command.retryAfterMs ?? 0);
      tryAgain(tx, id, tried, command, waitMs);
      return;
    }
    case 'unknown':
      markUncertain(tx, id, tried);
      if (isUnreadable) notUnderstood(tx, id, { ...tried, uncertain: true }, command);
      else tryAgain(tx, id, { ...tried, uncertain: true }, command, pauseAfter(tx, id, row));
      return;
  }
}

/** The service has reported the end of what it had accepted. With `unknown` it never did, and the leader stops asking. */
function* endFollowedAttempt(
  tx: Transaction,
  id: string,
  row: Notification,
  command: FinalOutcome,
): Steps<void> {
  const ended = withEnd(row, command, tx.at);
  tx.remove('followed', id);
  tx.put('notifications', id, ended);
  note(tx, id, ended, ended.lastResult, { outcome: command, wasAccepted: true });
  if (ended.status === 'unconfirmed') return;
  noteAttempt(tx, ended, command);
  yield* settleGroups(tx, id, ended);
}

/** The attempts of a notification including the one that has just ended. */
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
 * The receipt of the last notification of the same group, which identifies the message at the
 * receiver; undefined without one. A group that was notified as resolved gets a new message when it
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
 * Called when the group decides again or was removed: a waiting notification is replaced. Returns
 * false when an attempt is running, which cannot be recalled.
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

/** Every notification that ended at or after this time is in the state; both in epoch milliseconds. */
export function notificationsKnownSince({ facts, notifications }: State, now: number): number {
  // Earlier versions do not record it.
  const brieflyAt = notifications.size > NOTIFICATIONS_KEPT ? now : (facts.keptBrieflyAt ?? 0);
  return Math.max(now - FINAL_KEEP_MS, Math.min(brieflyAt + 1, now - FINAL_KEEP_IN_STORM_MS));
}

/** Called when its timer fires: a final notification is removed, unless its group still needs it. */
export function notificationDue(tx: Transaction, id: string): void {
  const row = tx.get('notifications', id);
  if (row === undefined || row.status === 'owed' || row.status === 'trying') return;
  const group = hasRule(tx, 'rowExpiry') ? tx.get('groups', row.group) : undefined;
  if (group?.doubts?.[row.integration]?.notification !== id) {
    tx.remove('notifications', id);
    if (tx.get('followed', id) !== undefined) tx.remove('followed', id);
    return;
  }
  // The next notification takes its key and its count of copies from this one.
  const wakeAt = Math.max(tx.at, group.nextFlush) + FINAL_KEEP_IN_STORM_MS;
  tx.put('notifications', id, { ...row, wakeAt });
  tx.setTimer('foldTimers', `notification:${id}`, wakeAt);
}

/**
 * The receiver sends unreadable answers: after a few copies the next ones follow at long intervals.
 */
function notUnderstood(
  tx: Transaction,
  id: string,
  row: Notification,
  command: FinalOutcome,
): void {
  // This may be the first one.
  const copies = (row.unreadable ?? 0) + 1;
  const counted: Notification = { ...row, unreadable: copies };
  const group = tx.get('groups', row.group);
  if (copies < UNREADABLE_COPIES_MAX || (group === undefined && row.reason !== 'digest')) {
    tryAgain(tx, id, counted, command, backoffMs(tx, id, row.tries));
    return;
  }
  const lastResult = `${row.lastResult} (after ${copies} copies the next ones follow by repeat_interval)`;
  const { route } = group === undefined ? configOf(tx).command.config : routeOfGroup(tx, group);
  const waitMs = route.repeatIntervalMs;
  tryAgain(tx, id, { ...counted, lastResult }, command, waitMs);
}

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
 * Why a notification whose attempt failed gets no other attempt; null when it does. A removed group
 * may exist again under its key: then it does not owe earlier notifications.
 */
function supersededBy(tx: Transaction, id: string, row: Notification): GivenUp | null {
  const owed =
    row.reason === 'digest'
      ? (tx.get('digests', row.integration)?.owed ?? undefined)
      : tx.get('groups', row.group)?.owed[row.integration];
  if (owed === id) return null;
  return owed === undefined
    ? { cause: 'group gone', replacedBy: null }
    : { cause: 'newer decision', replacedBy: owed };
}

/** The outcome of an attempt, and why a notification was replaced; absent if it is neither. */
interface Ended {
  readonly outcome?: FinalOutcome;
  readonly acceptance?: Outcome;
  readonly wasAccepted?: true;
  readonly givenUp?: GivenUp;
}

function finish(
  tx: Transaction,
  id: string,
  row: Notification,
  status: Exclude<NotificationStatus, 'owed' | 'trying'>,
  ended: Ended,
): void {
  const { size } = tx.base.notifications;
  const isStorm = hasRule(tx, 'stateLimits') && size > NOTIFICATIONS_KEPT;
  const isLarge =
    hasRule(tx, 'rowExpiry') &&
    (row.firing.length + row.resolved.length) * size > NAMED_ALERTS_KEPT;
  const briefMs = status === 'unconfirmed' ? UNCONFIRMED_KEEP_IN_STORM_MS : FINAL_KEEP_IN_STORM_MS;
  const keepMs = isStorm || isLarge ? briefMs : FINAL_KEEP_MS;
  if ((isStorm || isLarge) && hasRule(tx, 'rowExpiry') && tx.facts.keptBrieflyAt !== tx.at) {
    tx.facts = withFields(tx.facts, { keptBrieflyAt: tx.at });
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

function withoutAuthors(row: Notification): Notification {
  if (row.onCall?.acknowledged === undefined) return row;
  const { acknowledged: _authors, ...onCall } = row.onCall;
  return { ...row, onCall };
}

/** The rest of the back-off of a running attempt that has failed. As in Alertmanager, it counts from the start. */
function pauseAfter(tx: Transaction, id: string, row: Notification): number {
  const pauseMs = backoffMs(tx, id, row.tries);
  if (!hasRule(tx, 'quickRetries')) return pauseMs;
  const group = tx.get('groups', row.group);
  // The missed tick is decided now, and replaces this notification unless another attempt has begun.
  if (group !== undefined && hasMissedTick(group, row.integration)) return pauseMs;
  return Math.max(0, row.lastAt + pauseMs - tx.at);
}

/**
 * The back-off after a failed attempt. It is shortened by up to half, by a hash of the notification
 * and the attempt, so that a thousand notifications that failed together are not sent again
 * together, and every node computes the same due time.
 */
function backoffMs(tx: Transaction, id: string, tries: number): number {
  const factor = hasRule(tx, 'quickRetries') ? 1.5 : 2;
  let pauseMs = BACKOFF_FIRST_MS;
  for (let i = 1; i < tries && pauseMs < BACKOFF_LAST_MS; i++) {
    pauseMs = Math.min(BACKOFF_LAST_MS, pauseMs * factor);
  }
  if (!hasRule(tx, 'failures')) return pauseMs;
  return Math.round(pauseMs * (1 - hashOf(`${id}/${tries}`) / HASHES / 2));
}

function sendsResolved(tx: Transaction, content: NotificationContent): boolean {
  const routing = routingOf(configOf(tx).command.config);
  const integration = integrationsOf(routing, content.receiver).find(
    (each) => integrationKey(content.receiver, each) === content.integration,
  );
  return integration?.sendResolved ?? true;
}

function note(
  tx: Transaction,
  id: string,
  row: Notification,
  detail: string,
  ended: Ended = {},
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
