/**
 * The projection of notifications that a service has only accepted, such as an SMS or a call.
 *
 * Promise: for decisions an accepted notification counts as sent, so it is not repeated and holds nothing back. For
 * deadlines it counts as delivered only when the service confirms it. If it reached nobody, it counts as a refusal.
 */

import { OWN_FAULT_STATUS, type FinalOutcome, type Receipt } from '../../commands/delivery.ts';
import { noteRefusal } from '../on-call/escalations.ts';
import { hastenDeadline, withDeadline, withoutDeadline } from '../on-call/fallbacks.ts';
import type { Alert, Group, LastNotified, Notification } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { FOLLOWED_MAX } from '../tables/followed.ts';
import type { Unconfirmed } from '../tables/groups.ts';
import { attemptResult } from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';

/** The accepted notifications that a group remembers for each integration. The end of an older one does not affect the group. */
export const UNCONFIRMED_KEPT = 16;

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;

/** Makes the leader poll the status of a notification. */
export function follow(tx: Transaction, id: string, receipt: Receipt | undefined): void {
  if (tx.base.followed.size >= FOLLOWED_MAX) return;
  tx.put('followed', id, { acceptedAt: tx.at, ...(receipt !== undefined && { receipt }) });
}

/** The record of a notification that was only accepted. `before` is the record that it replaces. */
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

/** The firing alerts that are known to have reached an integration. */
export function confirmedAlerts(told: LastNotified | undefined): readonly string[] {
  if (told?.unconfirmed === undefined) return told?.firing ?? [];
  const unconfirmed = new Set(told.unconfirmed.alerts);
  return told.firing.filter((each) => !unconfirmed.has(each));
}

/** Whether the last notification has an alert, and is not known to have reached anybody with it. */
export function isOnlyTried({ resolved, unconfirmed }: LastNotified, fingerprint: string): boolean {
  if (unconfirmed === undefined) return false;
  return unconfirmed.alerts.includes(fingerprint) || resolved.includes(fingerprint);
}

/** Whether an outcome is the end of a followed attempt. A new leader may also call that attempt interrupted. */
export function endsFollowing(tx: Transaction, outcome: FinalOutcome): boolean {
  const { notification: id, result, status } = outcome;
  return (
    tx.get('followed', id) !== undefined &&
    tx.get('notifications', id)?.tries === outcome.try &&
    result !== 'retry' &&
    status !== OWN_FAULT_STATUS
  );
}

/** A followed notification with its end, which is also the result of its last attempt. */
export function withEnd(row: Notification, outcome: FinalOutcome, at: number): Notification {
  const { detail, result } = outcome;
  const status = result === 'delivered' || result === 'rejected' ? result : 'unconfirmed';
  const lastResult = `${status}${outcome.status === 0 ? '' : ` ${outcome.status}`}: ${detail}`;
  const attempts = row.attempts?.map((each, i, all) =>
    i < all.length - 1 ? each : { ...each, result: attemptResult(lastResult) },
  );
  return { ...row, status, lastResult, lastAt: at, ...(attempts && { attempts }) };
}

/** A group that has recorded an accepted notification, and the present key of the integration. */
export interface Awaiting {
  readonly key: string;
  readonly integration: string;
}

/** Reads the rows of a state or of a transaction. */
export interface Rows {
  readonly alert: (fingerprint: string) => Alert | undefined;
  readonly group: (key: string) => Group | undefined;
}

/**
 * The groups that wait for the end of a notification. They are found through its alerts, because a digest has many
 * groups, and because a reload may have given the group or the integration another key.
 */
export function* awaitingGroups(
  rows: Rows,
  id: string,
  { firing, group }: Pick<Notification, 'firing' | 'group'>,
): Steps<readonly Awaiting[]> {
  const keys = new Set([group]);
  for (const [i, fingerprint] of firing.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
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

/** Applies to its groups that a followed notification is now `delivered` or `rejected`. */
export function* settleGroups(tx: Transaction, id: string, row: Notification): Steps<void> {
  const rows: Rows = {
    alert: (fingerprint) => tx.get('alerts', fingerprint),
    group: (key) => tx.get('groups', key),
  };
  const listed = new Set(row.firing);
  for (const awaiting of yield* awaitingGroups(rows, id, row)) {
    yield* tx.pauseAmong('flushTimers');
    if (row.status === 'delivered') markConfirmed(tx, awaiting, id, listed);
    else markUndelivered(tx, awaiting, id, row);
  }
}

function markConfirmed(
  tx: Transaction,
  { integration, key }: Awaiting,
  id: string,
  listed: ReadonlySet<string>,
): void {
  const group = tx.get('groups', key);
  const { unconfirmed: before, ...told } = group?.told[integration] ?? NOT_TOLD;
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
  // If a notification that is still needed has reached nobody, the fallback stays in use.
  if (isUndelivered !== true && !earlier.some(isRejected)) {
    after = withoutDeadline(tx, key, after, integration);
    const next = tx.get('notifications', notifications[0] ?? group.owed[integration] ?? '');
    if (next !== undefined && next.firing.length > 0)
      after = withDeadline(tx, key, after, integration, next.decidedAt);
  }
  tx.put('groups', key, after);
}

/**
 * The notifications before `id` that list an unconfirmed alert which the last notification lacks. Only a merged group has
 * such notifications, because each notification of a group lists all of its firing alerts.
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

const NOT_TOLD: LastNotified = { at: 0, firing: [], resolved: [], notification: '' };

function markUndelivered(
  tx: Transaction,
  { integration, key }: Awaiting,
  id: string,
  row: Notification,
): void {
  const group = tx.get('groups', key);
  const told = group?.told[integration];
  if (group === undefined || told?.unconfirmed === undefined) return;
  if (told.notification === id) {
    const last = { ...told, unconfirmed: { ...told.unconfirmed, isUndelivered: true as const } };
    tx.put('groups', key, { ...group, told: { ...group.told, [integration]: last } });
  }
  if (isOfPresentStep(group, integration, row)) noteRefusal(tx, { group: key, integration });
  hastenDeadline(tx, key, integration);
}

/** False if a later step has named the integration again, or if a newer notification is still to be sent. */
function isOfPresentStep(
  { escalation, owed }: Group,
  integration: string,
  { onCall }: Notification,
): boolean {
  const reach = escalation?.reached.find((each) => each.integration === integration);
  if (reach === undefined || owed[integration] !== undefined) return false;
  return reach.round === onCall?.round && reach.step === onCall.step;
}

/** Whether an integration has had a confirmed delivery of the group's escalation. */
export function hasReached({ escalation, owed, told }: Group, integration: string): boolean {
  const last = told[integration];
  if (escalation === undefined || last === undefined) return false;
  const deliveredAt = last.unconfirmed?.deliveredAt ?? last.at;
  if (deliveredAt === 0 || deliveredAt < (escalation.startedAt ?? 0)) return false;
  // After a dip, the record has the alert as resolved, or as left without a resolution.
  const known = new Set([...confirmedAlerts(last), ...last.resolved, ...(last.leftUntold ?? [])]);
  if (escalation.alerts.some((each) => known.has(each))) return true;
  // Other alerts have replaced the delivered alerts. The integration was reached unless a later notification has failed.
  const isSettled = last.unconfirmed === undefined && owed[integration] === undefined;
  const reach = escalation.reached.find((each) => each.integration === integration);
  return isSettled && last.notification !== '' && reach?.status === 'notified';
}
