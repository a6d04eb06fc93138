/**
 * The projection of decisions, each of which uses up one tick of one group.
 *
 * Promise: a decision takes effect once. Its tick must be the next one of the group, so the
 * decision of a second leader about the same tick changes nothing.
 */

import { integrationKey } from '../../commands/config.ts';
import type { Flush, Reason } from '../../commands/decisions.ts';
import { byClientClock } from '../client-time.ts';
import { gapsSince } from '../series/gaps.ts';
import { MEMBERS_PER_STEP, removeMembers, removeResolved } from './groups.ts';
import { catchUp, STILL_SENDING } from './missed-ticks.ts';
import {
  oweNotification,
  replaceNotification,
  type NotificationContent,
} from '../notifications/notifications.ts';
import { hasRule } from '../rules.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '../match/routing.ts';
import type { Alert, Group, NotifiedAlert, LastNotified } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';
import { valueIn } from '../series/values.ts';
import { countWithheld } from '../suppressors/withheld.ts';

/** How long a group offers the end of an alert to an integration that does not accept it. */
const END_OFFERED_MS = 24 * 3_600_000;
const ALERTS_DROPPED: GivenUp = { cause: 'alerts dropped', replacedBy: null };

/** Folds a decision: creates the owed notifications, and records the withheld ones. */
export function* flush(tx: Transaction, command: Flush): Steps<void> {
  const key = command.group;
  const group = tx.get('groups', key);
  if (group === undefined || group.nextFlush !== command.tick) {
    // The tick was used up before, or a reload has restarted the ticks: the state does not show
    // which.
    const is = group === undefined ? 'of a group that is gone' : 'not the next one of its group';
    const why = `its tick is ${is}: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (hasRule(tx, 'overtaking') && isForOtherIntegrations(tx, group, command)) {
    const why = `a reload has changed the integrations of its group: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  const owed: Record<string, string> = {};
  const keeps = new Set(
    command.verdicts
      .filter(({ reason }) => reason === STILL_SENDING)
      .map((each) => each.integration),
  );
  const undecided = undecidedBy(tx, group, command);
  for (const integration of undecided) keeps.add(integration);
  // Each verdict to notify uses an id, also if the earlier notification stays.
  const ids = command.verdicts.map(({ notify }) => (notify ? tx.newNotificationId() : null));
  for (const [integration, id] of Object.entries(group.owed)) {
    const position = command.verdicts.findIndex((each) => each.integration === integration);
    const givenUp: GivenUp =
      position === -1
        ? { cause: 'integration gone', replacedBy: null }
        : { cause: 'newer decision', replacedBy: ids[position] ?? null };
    // A notification with a running attempt stays, also if the attempt was running when the
    // decision was made; one that only waits is replaced or dropped.
    if (keeps.has(integration) || !replaceNotification(tx, id, givenUp)) owed[integration] = id;
  }
  // An attempt may have ended since the decision, which has decided nothing for that integration.
  const isStillSending =
    Object.keys(owed).length > 0 || (keeps.size > 0 && hasRule(tx, 'overtaking'));
  const told: Record<string, LastNotified> = { ...group.told };
  const content = yield* contentOf(tx, group, command);
  const { groupIntervalMs, repeatIntervalMs } = routeOfGroup(tx, group).route;
  if (command.verdicts.length === 0) {
    const reason = 'the receiver has no integrations';
    const integration = group.receiver;
    tx.note({
      kind: 'decision',
      flush: command,
      integration,
      notify: false,
      reason,
      notification: null,
    });
  }
  for (const [position, { integration, notify, reason }] of command.verdicts.entries()) {
    const id = ids[position] ?? null;
    const notification = id === null ? null : (owed[integration] ?? id);
    tx.note({ kind: 'decision', flush: command, integration, notify, reason, notification });
    if (id !== null) {
      if (owed[integration] !== undefined) continue;
      owed[integration] = id;
      oweNotification(
        tx,
        id,
        { group: key, integration, reason: reasonSent(reason, command, content), ...content },
        { doubt: group.doubts?.[integration], repeatIntervalMs },
      );
    } else if (reason === 'resolved notices are off for this integration') {
      const { firing, resolved } = command;
      told[integration] = { at: tx.at, firing, resolved, notification: '' };
    }
  }
  const { regularTick, ...rest } = group;
  const nextFlush =
    regularTick !== undefined && undecided.length > 0
      ? regularTick
      : tickAfter(group.nextFlush, groupIntervalMs, tx.at);
  tx.clearTimer('flushTimers', key, group.nextFlush);
  tx.setTimer('flushTimers', key, nextFlush);
  countWithheld(tx, command, group);
  const { muted, verdicts } = command;
  const flushed: Group = {
    ...rest,
    told,
    owed,
    nextFlush,
    flushed: true,
    // An integration that is still being notified of an alert must be notified of its end later.
    leaving: isStillSending ? [] : yield* resolvedMembers(tx, command),
    last: { index: tx.index, at: tx.at, muted, verdicts },
  };
  tx.put('groups', key, flushed);
  if (Object.keys(owed).length === 0) yield* removeResolved(tx, key, flushed);
  else if (hasRule(tx, 'rowExpiry')) yield* dropOverdue(tx, command, flushed);
  // The attempt may have ended since the decision was made.
  if (keeps.size > 0) catchUp(tx, key);
}

/** The integrations that the decision of a missed tick leaves to the regular one. */
function undecidedBy(tx: Transaction, group: Group, { verdicts }: Flush): readonly string[] {
  if (group.regularTick === undefined) return [];
  return integrationsOf(routingOf(configOf(tx).command.config), group.receiver)
    .map((each) => integrationKey(group.receiver, each))
    .filter((name) => !verdicts.some(({ integration }) => integration === name));
}

/** Receivers get the reason, so it must not report an end that an alert has undone since the decision. */
function reasonSent(
  decided: Reason,
  command: Flush,
  { firing }: Pick<NotificationContent, 'firing'>,
): Reason {
  const isEnd = decided === 'all alerts resolved' || decided === 'some alerts resolved';
  return isEnd && firing.length > command.firing.length ? 'new alerts added' : decided;
}

/** A reload in the millisecond of a tick restarts the group with the same tick, so the tick does not show that a decision is outdated. */
function isForOtherIntegrations(tx: Transaction, { receiver }: Group, command: Flush): boolean {
  const { at, command: applied } = configOf(tx);
  if (at !== command.tick) return false;
  const integrations = integrationsOf(routingOf(applied.config), receiver);
  return (
    integrations.length !== command.verdicts.length ||
    integrations.some(
      (each, i) => integrationKey(receiver, each) !== command.verdicts[i]?.integration,
    )
  );
}

/**
 * Removes the alerts that have been resolved for a day and for two ticks. Otherwise one integration
 * that always fails keeps all alerts of its receiver, until `max_alerts` refuses those of every other.
 */
function* dropOverdue(tx: Transaction, command: Flush, group: Group): Steps<void> {
  const { group: key } = command;
  const offeredMs = Math.max(END_OFFERED_MS, 2 * routeOfGroup(tx, group).route.groupIntervalMs);
  const overdue: string[] = [];
  for (const [i, fingerprint] of (yield* resolvedMembers(tx, command)).entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    // It may have left since the decision was made.
    if (alert === undefined || !alert.groups.includes(key)) continue;
    // Gaps do not count, because nothing is sent in a gap.
    if (tx.at - alert.updatedAt - gapsSince(tx.facts, alert.updatedAt) < offeredMs) continue;
    overdue.push(fingerprint);
    const { receiver } = group;
    tx.note({ kind: 'dropped', fingerprint, labels: alert.labels, group: key, receiver });
  }
  if (overdue.length === 0) return;
  yield* removeMembers(tx, key, group, overdue);
  if (tx.get('groups', key) !== undefined) return;
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, ALERTS_DROPPED);
}

/** Resolved alerts, notified or muted: once the flush has ended, they are no longer needed. */
function* resolvedMembers(tx: Transaction, command: Flush): Steps<readonly string[]> {
  const { group: key, muted, resolved } = command;
  const members: string[] = [];
  const all = [...resolved, ...muted.map((each) => each.fingerprint)];
  for (const [i, fingerprint] of all.entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert?.resolved !== true) continue;
    // It may have left since the decision was made.
    if (alert.groups.includes(key) || !hasRule(tx, 'overtaking')) members.push(fingerprint);
  }
  return members;
}

/**
 * The next tick on the grid of the group after `now`: a late flush does not shift the
 * later ticks.
 */
function tickAfter(tick: number, intervalMs: number, now: number): number {
  const missed = Math.max(0, Math.floor((now - tick) / intervalMs));
  return tick + (missed + 1) * intervalMs;
}

function* contentOf(
  tx: Transaction,
  group: Group,
  command: Flush,
): Steps<Omit<NotificationContent, 'group' | 'integration' | 'reason'>> {
  const { firing, resolved } = command;
  // Up to a hundred thousand alerts may be resolved at once.
  const ended = new Set(resolved);
  const alerts: NotifiedAlert[] = [];
  const firingAgain: string[] = [];
  for (const [i, fingerprint] of [...firing, ...resolved].entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined) continue;
    const isResolved = alert.resolved && ended.has(fingerprint);
    alerts.push(notifiedAlert(fingerprint, alert, isResolved, valueIn(tx, alert)));
    // It has fired since the decision. The receiver is notified of that, so it must be notified of the next end.
    if (!alert.resolved && hasRule(tx, 'overtaking') && ended.delete(fingerprint))
      firingAgain.push(fingerprint);
  }
  return {
    groupText: group.text,
    groupLabels: group.labels,
    receiver: group.receiver,
    alerts,
    firing: firingAgain.length === 0 ? firing : [...firing, ...firingAgain],
    resolved: firingAgain.length === 0 ? resolved : [...ended],
  };
}

/** An alert as a notification has it; the notification says whether it counts as resolved. */
export function notifiedAlert(
  fingerprint: string,
  alert: Alert,
  isResolved: boolean,
  value: number | null,
): NotifiedAlert {
  return {
    fingerprint,
    ...byClientClock(alert.offsetMs),
    labels: alert.labels,
    annotations: alert.annotations,
    generatorUrl: alert.generatorUrl,
    startsAt: alert.startsAt,
    endsAt: isResolved ? alert.endsAt : 0,
    resolved: isResolved,
    value,
  };
}
