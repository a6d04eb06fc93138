/**
 * Folds the attempts and outcomes of bundles.
 *
 * The attempt of a waiting notification takes along all other notifications that wait for the same allowance. The fold
 * creates one further notification, the bundle, and only the bundle is sent. So links, codes, buttons and the polling of a
 * status work for a bundle as for any other message.
 *
 * A bundle has one attempt, and each of its notifications gets the outcome of that attempt. After a failure they wait
 * again, and leave in a new bundle. So a code never answers other alerts than its message named.
 */

import { castDraft } from 'immer';
import type { Attempt, Outcome } from '#commands/notifications/delivery.ts';
import type { Notification, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { markFailed } from '../alerts/groups.ts';
import { isOver } from '../life-cycle/successors.ts';
import { oweNotification } from '../notifications/creation.ts';
import {
  attempt,
  outcome,
  outcomeInBundle,
  replaceNotification,
} from '../notifications/notifications.ts';
import { NOTICE_OUTDATED, withoutOutdated } from '../notifications/superseded.ts';
import { withoutDeadline } from '../on-call/fallbacks.ts';
import { isStep } from '../on-call/owed-steps.ts';
import { wake } from '../on-call/pauses.ts';
import { withStepsDue } from '../reload/notified.ts';
import {
  allowanceKindOf,
  BUNDLE_AFTER_MS,
  bundlingIntegration,
  recordDeparture,
  recordNamed,
} from './allowances.ts';
import { bundleContent, bundledAlertsOf, type BundledAlert } from './contents.ts';
import { mediumOf } from './problems.ts';

const OVERTAKEN: GivenUp = { cause: 'alerts changed', replacedBy: null };

export type NotificationEntry = readonly [id: string, row: Notification];

/** Whether a notification is owed, and will leave with the next bundle of its integration. */
export function isWaitingForBundle(row: Notification | undefined): boolean {
  return row?.status === 'owed' && row.waitsUntil !== undefined;
}

/** Returns a text that is equal exactly for the waiting notifications that leave in the same bundle. */
export function bundleKeyOf(row: Notification): string {
  return `${allowanceKindOf(row)} ${row.integration}`;
}

/**
 * Returns the message to send for a committed attempt: its notification, or the bundle that carries its notification.
 * Returns undefined if the fold has ignored the attempt, or if the attempt has already ended.
 */
export function messageOfAttempt(
  { notifications }: Pick<State, 'notifications'>,
  { notification, try: tries }: Attempt,
): NotificationEntry | undefined {
  const own = get(notifications, notification);
  if (own?.status !== 'trying' || own.tries !== tries || own.carries !== undefined)
    return undefined;
  const id = own.bundle ?? notification;
  const row = get(notifications, id);
  return row && [id, row];
}

/** Folds the start of an attempt. A bundle of one notification is sent as that notification. */
export function* attemptOrBundle(tx: Transaction, command: Attempt): Interruptible<void> {
  const row = tx.get('notifications', command.notification);
  const isNext = row !== undefined && isWaitingForBundle(row) && command.try === row.tries + 1;
  // An edit may have turned bundles off since the notification began to wait.
  const integration = isNext ? bundlingIntegration(tx, row) : undefined;
  if (!isNext || integration === undefined) return attempt(tx, command);
  const ids: string[] = [];
  const rows: Notification[] = [];
  const alerts: BundledAlert[] = [];
  for (const [id, waiting] of yield* waitingWith(tx, row)) {
    yield* tx.yieldWithTimers('foldTimers');
    const current = withoutOutdated(tx, waiting);
    const own = current === null ? [] : yield* bundledAlertsOf(tx, current);
    if (own.length === 0) {
      yield* giveUp(tx, id, waiting, current === null ? NOTICE_OUTDATED : OVERTAKEN);
      continue;
    }
    ids.push(id);
    rows.push(waiting);
    for (const each of own) alerts.push(each);
  }
  const [first, ...others] = rows;
  // If the notification of this attempt was given up, the leader sends nothing. The others leave with a later attempt.
  if (first === undefined || !ids.includes(command.notification)) return;
  recordDeparture(tx, row, integration);
  if (others.length === 0) return attempt(tx, command);
  const bundle = tx.newNotificationId();
  const content = {
    ...(yield* bundleContent(tx, [first, ...others], alerts, mediumOf(integration))),
    carries: ids,
  };
  const isCopy = rows.some(({ uncertain }) => uncertain);
  oweNotification(tx, bundle, content, { doubt: undefined, repeatIntervalMs: 0, isCopy });
  attempt(tx, { ...command, notification: bundle, try: 1 });
  for (const [i, id] of ids.entries()) {
    yield* tx.yieldWithTimers('attemptTimers');
    const carried = rows[i] as Notification;
    yield* leaveOutEnded(tx, id, carried);
    attempt(tx, { ...command, notification: id, try: carried.tries + 1 }, bundle);
  }
}

/**
 * Removes from a notification the alerts that have ended while it waited, because its bundle leaves them out. Otherwise
 * the group would count such an alert as told, and would not page for its return.
 */
function* leaveOutEnded(tx: Transaction, id: string, row: Notification): Interruptible<void> {
  const ended = new Set<string>();
  for (const key of row.firing) {
    const alert = tx.get('alerts', key);
    if (alert === undefined || isOver(alert)) ended.add(key);
    yield;
  }
  if (ended.size === 0) return;
  tx.update('notifications', id, (draft) => {
    draft.alerts = castDraft(row.alerts.filter(({ fingerprint }) => !ended.has(fingerprint)));
    draft.firing = row.firing.filter((key) => !ended.has(key));
  });
}

/** Returns the notifications that wait for the same bundle as `row`, the oldest first. */
function* waitingWith(
  tx: Transaction,
  row: Notification,
): Interruptible<readonly NotificationEntry[]> {
  const key = bundleKeyOf(row);
  const waiting = yield* tx.selected(
    'notifications',
    (each) => isWaitingForBundle(each) && bundleKeyOf(each) === key,
  );
  return yield* sortInterruptibly(
    [...waiting],
    ([a, rowA], [b, rowB]) => rowA.decidedAt - rowB.decidedAt || compareStrings(a, b),
  );
}

/**
 * Gives up a waiting notification. Its group has not told the integration, so the next tick decides again. A step is due
 * again at once, because its escalation may be running for other alerts than the notification had.
 */
function* giveUp(
  tx: Transaction,
  id: string,
  row: Notification,
  why: GivenUp,
): Interruptible<void> {
  replaceNotification(tx, id, why);
  const group = tx.get('groups', row.group);
  if (group === undefined) return;
  const stepsDue = isStep(row) ? [row.integration] : [];
  tx.put('groups', row.group, withStepsDue(tx, withoutDeadline(group, row.integration), stepsDue));
  yield* markFailed(tx, row.group, row.integration, id);
}

/** Folds the outcome of an attempt. The outcome of a bundle applies to each notification that the bundle carries. */
export function* outcomeOfMessage(tx: Transaction, command: Outcome): Interruptible<void> {
  const { notification: id, receipt: _receipt, ...shared } = command;
  const before = tx.get('notifications', id);
  yield* outcome(tx, command);
  const after = tx.get('notifications', id);
  if (before === undefined || after === undefined || after === before) return;
  const isTaken = command.result === 'delivered' || command.result === 'accepted';
  if (isTaken && before.status === 'trying') recordNamed(tx, before);
  if (before.carries === undefined) return waitIfChannelIsDown(tx, id, after);
  for (const carried of before.carries) {
    yield* tx.yieldWithTimers('foldTimers');
    const row = tx.get('notifications', carried);
    if (row?.bundle !== id) continue;
    yield* outcomeInBundle(tx, row, { ...shared, notification: carried, try: row.tries });
  }
}

/**
 * Lets a notification that was within its allowance join the next bundle, once its channel has failed for a minute.
 * Otherwise all single pages of a long outage would arrive at once when the outage ends.
 */
function waitIfChannelIsDown(tx: Transaction, id: string, row: Notification): void {
  if (row.status !== 'owed' || row.waitsUntil !== undefined) return;
  const { count = 0, since = tx.at } = tx.get('failures', row.integration) ?? {};
  if (count === 0 || tx.at - since < BUNDLE_AFTER_MS || bundlingIntegration(tx, row) === undefined)
    return;
  tx.update('notifications', id, (draft) => void (draft.waitsUntil = draft.decidedAt));
}

/**
 * Makes the leader decide again about each escalation whose page waits for a bundle. Called at the end of an entry that has
 * set a silence. Otherwise a person who silences a storm would still get its next bundle, because the fold evaluates no
 * silences.
 */
export function* reviewWaitingPages(tx: Transaction): Interruptible<void> {
  for (const { group } of (yield* tx.selected('notifications', isWaitingForBundle)).values())
    yield wake(tx, group);
}
