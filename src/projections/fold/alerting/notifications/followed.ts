/**
 * Tracks notifications that a service has accepted but not yet delivered, such as an SMS or a phone call. The leader
 * follows such a notification by polling the service for its final status.
 *
 * For decisions, an accepted notification counts as sent: it is not repeated, and it does not block later
 * notifications. For delivery deadlines, it counts as delivered only once the service confirms that. If it reaches
 * nobody, it counts as rejected.
 */

import {
  OWN_FAULT_STATUS,
  type FinalOutcome,
  type Receipt,
} from '#commands/notifications/delivery.ts';
import type { Alert, Group, LastNotified, Notification } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { FOLLOWED_MAX } from '#state/tables/followed.ts';
import type { Unconfirmed } from '#state/tables/groups.ts';
import { attemptResult } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { recordRejection } from '../on-call/escalations.ts';
import { expireDeadline, withDeadline, withoutDeadline } from '../on-call/fallbacks.ts';

/**
 * The number of accepted notifications that a group remembers for each integration. The final status of an older
 * notification no longer affects the group.
 */
export const UNCONFIRMED_KEPT = 16;

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;

/** Makes the leader poll the service for the status of a notification, unless too many are being polled already. */
export function follow(tx: Transaction, id: string, receipt: Receipt | undefined): void {
  if (tx.base.followed.size >= FOLLOWED_MAX) return;
  tx.put('followed', id, { acceptedAt: tx.at, ...(receipt !== undefined && { receipt }) });
}

/**
 * Returns the last-notified record `told`, marked as accepted but not confirmed. `before` is the integration's previous
 * record.
 */
export function asUnconfirmed(told: LastNotified, before: LastNotified | undefined): LastNotified {
  const confirmed = new Set(confirmedAlerts(before));
  const { deliveredAt = before?.at ?? 0, notifications = [] } = before?.unconfirmed ?? {};
  const unconfirmed: Unconfirmed = {
    notifications: [...notifications.slice(1 - UNCONFIRMED_KEPT), told.notification],
    alerts: told.firing.filter((each) => !confirmed.has(each)),
    deliveredAt,
  };
  return { ...told, unconfirmed };
}

/** Returns the firing alerts that are known to have reached the integration. */
export function confirmedAlerts(told: LastNotified | undefined): readonly string[] {
  if (told?.unconfirmed === undefined) return told?.firing ?? [];
  const unconfirmed = new Set(told.unconfirmed.alerts);
  return told.firing.filter((each) => !unconfirmed.has(each));
}

/** Whether the last notification lists the alert, but its delivery has not been confirmed. */
export function isUnconfirmedAlert(
  { resolved, unconfirmed }: LastNotified,
  fingerprint: string,
): boolean {
  if (unconfirmed === undefined) return false;
  return unconfirmed.alerts.includes(fingerprint) || resolved.includes(fingerprint);
}

/**
 * Whether `outcome` reports the final status of a followed notification. An outcome with which a new leader merely
 * marks the attempt as interrupted does not count.
 */
export function isFinalStatusOfFollowed(tx: Transaction, outcome: FinalOutcome): boolean {
  const { notification: id, result, status } = outcome;
  return (
    tx.get('followed', id) !== undefined &&
    tx.get('notifications', id)?.tries === outcome.try &&
    result !== 'retry' &&
    status !== OWN_FAULT_STATUS
  );
}

/**
 * Returns a followed notification updated with its final status. That status also becomes the result of its last
 * attempt.
 */
export function withFinalStatus(
  row: Notification,
  outcome: FinalOutcome,
  at: number,
): Notification {
  const { detail, result } = outcome;
  const status = result === 'delivered' || result === 'rejected' ? result : 'unconfirmed';
  const lastResult = `${status}${outcome.status === 0 ? '' : ` ${outcome.status}`}: ${detail}`;
  const attempts = row.attempts?.map((each, i, all) =>
    i < all.length - 1 ? each : { ...each, result: attemptResult(lastResult) },
  );
  return { ...row, status, lastResult, lastAt: at, ...(attempts && { attempts }) };
}

/**
 * Identifies a group that waits for the final status of an accepted notification: the group's key, and the current key
 * of the integration.
 */
export interface Awaiting {
  readonly key: string;
  readonly integration: string;
}

/** Reads alerts and groups, from either a state or a transaction. */
export interface Rows {
  readonly alert: (fingerprint: string) => Alert | undefined;
  readonly group: (key: string) => Group | undefined;
}

/**
 * Returns the groups that wait for the final status of notification `id`. They are found through its alerts, because a
 * digest covers many groups, and because a reload may have changed the key of the group or of the integration.
 */
export function* awaitingGroups(
  rows: Rows,
  id: string,
  { firing, group }: Pick<Notification, 'firing' | 'group'>,
): Interruptible<readonly Awaiting[]> {
  const keys = new Set([group]);
  for (const [i, fingerprint] of firing.entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    for (const key of rows.alert(fingerprint)?.groups ?? []) keys.add(key);
  }
  const awaiting: Awaiting[] = [];
  for (const key of keys) {
    yield;
    for (const [integration, { unconfirmed }] of Object.entries(rows.group(key)?.told ?? {})) {
      if (unconfirmed?.notifications.includes(id) === true) awaiting.push({ key, integration });
    }
  }
  return awaiting;
}

/** Updates the groups of a followed notification after its status has become `delivered` or `rejected`. */
export function* settleGroups(tx: Transaction, id: string, row: Notification): Interruptible<void> {
  const rows: Rows = {
    alert: (fingerprint) => tx.get('alerts', fingerprint),
    group: (key) => tx.get('groups', key),
  };
  const listed = new Set(row.firing);
  for (const awaiting of yield* awaitingGroups(rows, id, row)) {
    yield;
    if (row.status === 'delivered') markConfirmed(tx, awaiting, id, listed);
    else markUndelivered(tx, awaiting, id, row);
  }
}

/** Records in a group that the accepted notification `id`, which listed the alerts in `listed`, was delivered. */
function markConfirmed(
  tx: Transaction,
  { integration, key }: Awaiting,
  id: string,
  listed: ReadonlySet<string>,
): void {
  const group = tx.get('groups', key);
  const { unconfirmed: before, ...told } = group?.told[integration] ?? NEVER_NOTIFIED;
  if (group === undefined || before === undefined) return;
  const later = before.notifications.slice(before.notifications.indexOf(id) + 1);
  const alerts = before.alerts.filter((each) => !listed.has(each));
  const earlier = stillNeeded(tx, before.notifications, id, alerts);
  const notifications = [...earlier, ...later];
  const isRejected = (each: string): boolean =>
    tx.get('notifications', each)?.status === 'rejected';
  const notification = notifications.at(-1);
  const isUndelivered = later.length > 0 ? before.isUndelivered : isRejected(notification ?? '');
  const unconfirmed: Unconfirmed = {
    notifications,
    alerts,
    deliveredAt: tx.at,
    ...(isUndelivered === true && { isUndelivered }),
  };
  const last = notification === undefined ? told : { ...told, notification, unconfirmed };
  let after: Group = { ...group, told: { ...group.told, [integration]: last } };
  // Clear the deadline only if no relevant notification has failed to reach the person. Otherwise the fallback stays in
  // use.
  if (isUndelivered !== true && !earlier.some(isRejected)) {
    after = withoutDeadline(after, integration);
    const next = tx.get('notifications', notifications[0] ?? group.owed[integration] ?? '');
    if (next !== undefined && next.firing.length > 0)
      after = withDeadline(tx, after, integration, Math.max(next.decidedAt, next.waitsUntil ?? 0));
  }
  // Write directly, because the `with…` helpers return copies.
  tx.put('groups', key, after);
}

/**
 * Returns the notifications before `id` whose status still matters, because they list an unconfirmed alert that the
 * latest notification does not list. That happens only after a reload has merged groups. Otherwise every notification
 * lists all firing alerts of its group.
 */
function stillNeeded(
  tx: Transaction,
  notifications: readonly string[],
  id: string,
  alerts: readonly string[],
): readonly string[] {
  const firingOf = (each = ''): readonly string[] => tx.get('notifications', each)?.firing ?? [];
  const earlier = notifications.slice(0, notifications.indexOf(id));
  if (earlier.length === 0 || alerts.length === 0) return [];
  const lacking = new Set(alerts);
  for (const each of firingOf(notifications.at(-1))) lacking.delete(each);
  return earlier.filter((each) => firingOf(each).some((alert) => lacking.has(alert)));
}

const NEVER_NOTIFIED: LastNotified = { at: 0, firing: [], resolved: [], notification: '' };

/** Records in a group that the accepted notification `id` reached nobody, and expires the delivery deadline. */
function markUndelivered(
  tx: Transaction,
  { integration, key }: Awaiting,
  id: string,
  row: Notification,
): void {
  const group = tx.get('groups', key);
  if (group?.told[integration]?.unconfirmed === undefined) return;
  tx.update('groups', key, (draft) => {
    const last = draft.told[integration];
    if (last?.notification === id && last.unconfirmed) last.unconfirmed.isUndelivered = true;
  });
  if (isOfPresentStep(group, integration, row)) recordRejection(tx, { group: key, integration });
  expireDeadline(tx, key, integration);
}

/**
 * Whether a notification belongs to the latest escalation step that reached the integration. False if a later step has
 * named the integration again, or if a newer notification is still owed to it.
 */
function isOfPresentStep(
  { escalation, owed }: Group,
  integration: string,
  { onCall }: Notification,
): boolean {
  const reach = escalation?.reached.find((each) => each.integration === integration);
  if (reach === undefined || owed[integration] !== undefined) return false;
  return reach.round === onCall?.round && reach.step === onCall.step;
}

/** Whether a notification of the group's current escalation is confirmed to have reached the integration. */
export function hasReached({ escalation, owed, told }: Group, integration: string): boolean {
  const last = told[integration];
  if (escalation === undefined || last === undefined) return false;
  const deliveredAt = last.unconfirmed?.deliveredAt ?? last.at;
  if (deliveredAt === 0 || deliveredAt < (escalation.startedAt ?? 0)) return false;
  // Count resolved alerts too. After an alert was briefly resolved, the record lists it in `resolved` or `leftUntold`.
  const known = new Set([...confirmedAlerts(last), ...last.resolved, ...(last.leftUntold ?? [])]);
  if (escalation.alerts.some((each) => known.has(each))) return true;
  // The alerts that were delivered have been replaced by other alerts. The integration still counts as reached, unless
  // a later notification has failed or is outstanding.
  const isSettled = last.unconfirmed === undefined && owed[integration] === undefined;
  const reach = escalation.reached.find((each) => each.integration === integration);
  return isSettled && last.notification !== '' && reach?.status === 'notified';
}
