/**
 * Folds decisions (`flush` commands). Each decision consumes one tick of one group.
 *
 * A decision takes effect only if it names the group's next tick. So if a second leader decides the same tick again,
 * its decision is ignored. For speed, each decision writes rows directly.
 */

import { integrationKey } from '#commands/config/config.ts';
import { subscriptionOfReceiver } from '#commands/config/subscriptions.ts';
import { COVERED, heldBy, type Flush, type Verdict } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import { offTickAt } from '#state/off-ticks.ts';
import type { Alert, Group, LastNotified } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { gapsSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { isOver } from '../life-cycle/successors.ts';
import { countWithheld } from '../muting/withheld.ts';
import { announceAckEnds } from '../notifications/ack-end-notices.ts';
import { Contents } from '../notifications/contents.ts';
import { oweNotification } from '../notifications/creation.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { withSupersededDoubt } from '../notifications/uncertain-deliveries.ts';
import { tickHolds } from '../on-call/ack-holds.ts';
import { isGuaranteedResolutions, withoutOwedResolutions } from '../on-call/announced.ts';
import { awaitedOf } from '../on-call/departed.ts';
import { isOutdatedByDigest, windowMs, withDigestWaits } from '../on-call/digest-windows.ts';
import { directoryOf, receiverOfKey, recipientOf, type Recipient } from '../on-call/directory.ts';
import { applyEscalationChange } from '../on-call/escalation-decisions.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { isEscalationOutdated } from '../on-call/escalations.ts';
import {
  isFallbackOutdated,
  withDeadline,
  withFallbacks,
  withoutIdleDeadlines,
} from '../on-call/fallbacks.ts';
import { usesOnCall } from '../on-call/group-parts.ts';
import { applyHoldLists } from '../on-call/hold-decisions.ts';
import { ESCALATION_ENDED, OFF_CALL } from '../on-call/owed-steps.ts';
import { scheduleExtraTick } from '../on-call/pauses.ts';
import { markCatchAllAlerts } from '../on-call/work/catch-alls.ts';
import { endFailedReassignments } from '../on-call/work/reassignments.ts';
import {
  intervalOf,
  MEMBERS_PER_YIELD,
  removeDeparted,
  removeMembers,
  removeResolved,
} from './groups.ts';
import { catchUp, STILL_SENDING } from './missed-ticks.ts';

/** How long a group keeps trying to deliver a resolution to an integration that does not accept it. */
const RESOLUTION_RETRY_MS = 24 * 3_600_000;
const ALERTS_DROPPED: GivenUp = { cause: 'alerts dropped', replacedBy: null };

/**
 * Folds a decision: creates the notifications that it orders, and records the notifications that it withholds. An
 * outdated decision is ignored.
 */
export function* flush(tx: Transaction, command: Flush): Interruptible<void> {
  const key = command.group;
  const group = tx.get('groups', key);
  if (
    group === undefined ||
    (command.isOffTick === true ? offTickAt(group) : group.nextFlush) !== command.tick
  ) {
    // Either another decision has consumed this tick, or a reload has restarted the group's ticks. The state does not
    // show which.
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
  if (yield* isOutdatedByDefinition(tx, group, command)) {
    const why = `a definition has changed the alerts or the integrations of its group: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (
    (command.escalation ?? group.escalation) !== undefined &&
    (yield* isEscalationOutdated(tx, group, command))
  ) {
    const why = `the escalation of its group has changed: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (isFallbackOutdated(group, command)) {
    const why = `an integration of its group has delivered in time: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (isOutdatedByDigest(group, command)) {
    const why = `a digest has delivered what its group was holding: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  const holding = command.held === undefined ? group : yield* applyHoldLists(tx, command);
  const escalated = withDigestWaits(
    tx,
    withFallbacks(tx, yield* applyEscalationChange(tx, holding, command), command),
    command,
  );
  if (command.isOffTick !== true) yield* announceAckEnds(tx, group, command);
  yield* command.isOffTick === true
    ? foldOffTick(tx, escalated, command)
    : foldTick(tx, escalated, command);
  if (group.ackHolds !== undefined && command.isOffTick !== true) yield* tickHolds(tx, command);
  // If a hold has ended since the leader decided, the decision has paged nobody for an alert that is open.
  if (heldBy(command).some((each) => tx.get('acks', each) === undefined))
    scheduleExtraTick(tx, key);
  if (group.departed !== undefined) yield* reviewDeparted(tx, key);
  if (group.isReassignment === true) yield* endFailedReassignments(tx, command);
  if ((command.toCatchAll ?? command.fromCatchAll) !== undefined)
    yield* markCatchAllAlerts(tx, command);
}

/**
 * Folds a decision that was made between two ticks. It affects only the integrations that it notifies. If it ends the
 * escalation, the escalation's undelivered notifications are dropped too.
 */
function* foldOffTick(tx: Transaction, group: Group, command: Flush): Interruptible<void> {
  const { group: key, verdicts } = command;
  const ids = verdicts.map(({ notify }) => (notify ? tx.newNotificationId() : null));
  const owed = { ...group.owed };
  for (const [position, { integration }] of verdicts.entries()) {
    const [before, replacedBy = null] = [owed[integration], ids[position]];
    if (before === undefined || replacedBy === null) continue;
    if (replaceNotification(tx, before, { cause: 'newer decision', replacedBy }))
      delete owed[integration];
  }
  const after = { ...(yield* createNotifications(tx, group, command, ids, owed)), owed };
  tx.put('groups', key, after.escalation === undefined ? withoutOwedSteps(tx, after) : after);
}

/**
 * Records a transition for each verdict. For each verdict to notify, creates the notification and adds it to `owed`,
 * unless `owed` already has one for that integration. Returns the group with updated delivery deadlines and uncertain
 * deliveries.
 */
function* createNotifications(
  tx: Transaction,
  group: Group,
  command: Flush,
  ids: readonly (string | null)[],
  owed: Record<string, string>,
): Interruptible<Group> {
  const { route } = routeOfGroup(tx, group);
  const contents = new Contents(tx, group, command);
  const isInUse = usesOnCall(configOf(tx).command.config, group);
  let after = group;
  for (const [position, verdict] of command.verdicts.entries()) {
    const { integration, notify, reason } = verdict;
    const id = ids[position] ?? null;
    const content =
      id === null || owed[integration] !== undefined ? null : yield* contents.of(verdict);
    // The notification would be empty: it was to report only a muted alert's resolution, and that alert has fired again
    // since the decision.
    const isVoid = isInUse && content?.alerts.length === 0;
    const notification = id === null || isVoid ? null : (owed[integration] ?? id);
    tx.note({ kind: 'decision', flush: command, integration, notify, reason, notification });
    if (id === null || content === null || isVoid) continue;
    owed[integration] = id;
    if (verdict.isReached === true) after = withSupersededDoubt(after, integration);
    const replacedId = group.owed[integration];
    const { waitsUntil } = oweNotification(tx, id, content, {
      doubt: after.doubts?.[integration],
      repeatIntervalMs: route.repeatIntervalMs,
      replaced: replacedId === undefined ? undefined : tx.get('notifications', replacedId),
    });
    // The wait for a bundle does not count towards the delivery deadline.
    if (isInUse && content.firing.length > 0 && reason !== COVERED)
      after = withDeadline(tx, after, integration, Math.max(tx.at, waitsUntil ?? 0));
  }
  return after;
}

/** Folds a decision that was made at a tick of the group, and schedules the next tick. */
function* foldTick(tx: Transaction, group: Group, command: Flush): Interruptible<void> {
  const key = command.group;
  const owed: Record<string, string> = {};
  const keeps = new Set(
    command.verdicts
      .filter(({ reason }) => reason === STILL_SENDING)
      .map((each) => each.integration),
  );
  const undecided = undecidedBy(tx, group, command);
  for (const integration of undecided) keeps.add(integration);
  // Every verdict to notify consumes a notification id, even if an earlier notification stays in its place.
  const ids = command.verdicts.map(({ notify }) => (notify ? tx.newNotificationId() : null));
  for (const [integration, id] of Object.entries(group.owed)) {
    const position = command.verdicts.findIndex((each) => each.integration === integration);
    const givenUp: GivenUp =
      position === -1
        ? withoutVerdict(tx, group, integration, command)
        : { cause: 'newer decision', replacedBy: ids[position] ?? null };
    // Keep a notification whose attempt is running now, or was running when the leader decided. Replace or drop a
    // notification that is only waiting.
    if (keeps.has(integration) || !replaceNotification(tx, id, givenUp)) owed[integration] = id;
  }
  // Count an attempt that was running when the leader decided, even if it has ended since, because the decision skipped
  // that integration.
  const isStillSending =
    Object.keys(owed).length > 0 || (keeps.size > 0 && hasRule(tx, 'overtaking'));
  const told: Record<string, LastNotified> = { ...group.told };
  // No verdicts normally means that the receiver has no integrations. But a catch-up decision after a missed tick can
  // also have none, and leaves integrations `undecided`.
  // The group of a page by hand has no receiver at all, and the group of a subscription may have none.
  const hasNoVerdict = command.verdicts.length + undecided.length === 0;
  if (
    hasNoVerdict &&
    group.alerts.length > 0 &&
    group.pageTo === undefined &&
    subscriptionOfReceiver(group.receiver) === undefined
  ) {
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
  const decided = yield* createNotifications(tx, group, command, ids, owed);
  for (const { integration, reason } of command.verdicts) {
    if (reason !== 'resolved notices are off for this integration') continue;
    const { firing, resolved } = command;
    told[integration] = { at: tx.at, firing, resolved, notification: '' };
  }
  const { regularTick, ...rest } = decided;
  const nextFlush =
    regularTick !== undefined && undecided.length > 0
      ? regularTick
      : tickAfter(group.nextFlush, intervalOf(tx, group), tx.at);
  countWithheld(tx, command, group);
  const { muted, verdicts } = command;
  const flushed = withoutIdleDeadlines(tx, command, {
    ...rest,
    told,
    owed,
    nextFlush,
    flushed: true,
    // Keep resolved alerts while a notification is being sent, or is collected for a digest. It may report them as firing, and then their
    // resolution must follow later.
    leaving:
      isStillSending || group.held !== undefined ? [] : yield* leavingMembers(tx, group, command),
    last: { index: tx.index, at: tx.at, muted, verdicts: verdicts.map(storedVerdict) },
  });
  tx.put('groups', key, flushed);
  if (Object.keys(owed).length === 0 && group.held === undefined)
    yield* removeResolved(tx, key, flushed);
  else if (hasRule(tx, 'rowExpiry')) yield* dropOverdue(tx, command, flushed);
  // The attempt that made an integration miss this tick may have ended since the leader decided. If so, decide again at
  // once.
  if (keeps.size > 0) catchUp(tx, key);
}

/**
 * Returns the verdict to store in the group. `isReached` is dropped, because it matters only while the decision is
 * folded.
 */
function storedVerdict(verdict: Verdict): Verdict {
  if (verdict.isReached === undefined) return verdict;
  const { isReached: _isReached, ...stored } = verdict;
  return stored;
}

/** Returns the integrations that an extra tick skips, because they wait for the group's regular tick. */
function undecidedBy(tx: Transaction, group: Group, { verdicts }: Flush): readonly string[] {
  if (group.regularTick === undefined) return [];
  return integrationsOf(routingOf(configOf(tx).command.config), group.receiver)
    .map((each) => integrationKey(group.receiver, each))
    .filter((name) => !verdicts.some(({ integration }) => integration === name));
}

/** Returns why an owed notification is given up when the group's new decision has no verdict for its integration. */
function withoutVerdict(
  tx: Transaction,
  group: Group,
  integration: string,
  { escalation }: Flush,
): GivenUp {
  const { config } = configOf(tx).command;
  const exists = directoryOf(config).isInUse && recipientOf(config, integration) !== undefined;
  if (!exists) return { cause: 'integration gone', replacedBy: null };
  const isOfStep =
    group.fallbacks?.[integration] === undefined && receiverOfKey(integration) !== group.receiver;
  // If the person went off call, an integration that waited for its `after` has left `reached`. If a step named the
  // person again in the same decision, the delay starts again. In both cases the old notification is dropped.
  const reach = group.escalation?.reached.find((each) => each.integration === integration);
  const hasLeft = reach === undefined && escalation?.isStart === false && escalation.next !== null;
  if (isOfStep && (hasLeft || reach?.status === 'waiting') && hasRule(tx, 'pauses'))
    return OFF_CALL;
  return isOfStep ? ESCALATION_ENDED : { cause: 'newer decision', replacedBy: null };
}

/**
 * Returns the resolved alerts that can leave the group once this decision's notifications are delivered. A muted alert
 * that resolved after the leader decided must stay if an integration is guaranteed its resolution.
 */
function* leavingMembers(
  tx: Transaction,
  group: Group,
  command: Flush,
): Interruptible<readonly string[]> {
  const waits = (key: string, { receiver }: Recipient): boolean =>
    isGuaranteedResolutions(group, key, receiver) &&
    !command.verdicts.some(
      ({ integration, notify, reason }) =>
        integration === key && (notify || reason === 'this build has no such integration'),
    );
  return withoutOwedResolutions(
    configOf(tx).command.config,
    group,
    yield* resolvedMembers(tx, command),
    waits,
  );
}

/**
 * Whether a decision was made for other integrations than the receiver has now. Normally a reload changes the group's
 * tick, which invalidates the decision. But a reload in the very millisecond of a tick restarts the group with the same
 * tick.
 */
function isForOtherIntegrations(tx: Transaction, group: Group, command: Flush): boolean {
  const { receiver } = group;
  const { at, command: applied } = configOf(tx);
  if (at !== command.tick || command.isOffTick === true || group.alerts.length === 0) return false;
  const integrations = integrationsOf(routingOf(applied.config), receiver);
  const isInUse = usesOnCall(applied.config, group);
  const verdicts = command.verdicts.filter(
    (each) => !isInUse || receiverOfKey(each.integration) === receiver,
  );
  return (
    integrations.length !== verdicts.length ||
    integrations.some((each, i) => integrationKey(receiver, each) !== verdicts[i]?.integration)
  );
}

/**
 * Whether a change of a definition through the API has made the decision outdated, by removing one of its integrations
 * or moving one of its alerts. Such a change does not restart the group's ticks, so the content of the decision must be
 * checked.
 */
function* isOutdatedByDefinition(
  tx: Transaction,
  group: Group,
  command: Flush,
): Interruptible<boolean> {
  const { config } = configOf(tx).command;
  if (config.defined === undefined) return false;
  const isGone = ({ integration }: Verdict): boolean =>
    receiverOfKey(integration) === group.receiver && recipientOf(config, integration) === undefined;
  if (command.verdicts.some(isGone)) return true;
  for (const [i, fingerprint] of command.firing.entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    if (tx.get('alerts', fingerprint)?.groups.includes(command.group) !== true) return true;
  }
  return false;
}

/**
 * Drops the resolved alerts whose resolution has been undeliverable for at least a day and two ticks. Otherwise an
 * integration that always fails would keep all alerts of its receiver in the state, until `max_alerts` rejects the
 * alerts of every other receiver.
 */
function* dropOverdue(tx: Transaction, command: Flush, group: Group): Interruptible<void> {
  const { group: key } = command;
  const retryMs = resolutionRetryMsOf(tx, group);
  const overdue: string[] = [];
  for (const [i, fingerprint] of (yield* resolvedMembers(tx, command)).entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    // The alert may have left the group since the leader decided.
    if (alert === undefined || !alert.groups.includes(key)) continue;
    if (!isOverdue(tx, alert, retryMs)) continue;
    overdue.push(fingerprint);
    const { receiver } = group;
    tx.note({ kind: 'dropped', fingerprint, labels: alert.labels, group: key, receiver });
  }
  if (overdue.length === 0) return;
  yield* removeMembers(tx, key, group, overdue);
  if (tx.get('groups', key) !== undefined) return;
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, ALERTS_DROPPED);
}

/**
 * Returns how long the group tries to deliver a resolution before it drops the alert: a day, but at least twice its
 * `group_interval` and twice its longest digest window.
 */
function resolutionRetryMsOf(tx: Transaction, group: Group): number {
  const heldMs = Math.max(0, ...Object.keys(group.held ?? {}).map((each) => windowMs(tx, each)));
  return Math.max(RESOLUTION_RETRY_MS, 2 * intervalOf(tx, group), 2 * heldMs);
}

/**
 * Whether an alert has been resolved for `retryMs`. Gaps in which no node was running do not count, because nothing
 * could be sent then.
 */
function isOverdue(tx: Transaction, { updatedAt }: Alert, retryMs: number): boolean {
  return tx.at - updatedAt - gapsSince(tx.facts, updatedAt) >= retryMs;
}

/**
 * Removes a departed alert from the group once no integration is owed its resolution, or once the resolution has been
 * undeliverable for a day.
 */
function* reviewDeparted(tx: Transaction, key: string): Interruptible<void> {
  const group = tx.get('groups', key);
  if (group?.departed === undefined) return;
  const awaited = new Set(yield* awaitedOf(tx, group, group.departed));
  const retryMs = resolutionRetryMsOf(tx, group);
  const done: string[] = [];
  for (const [i, fingerprint] of group.departed.entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert !== undefined && awaited.has(fingerprint)) {
      if (!isOver(alert) || !isOverdue(tx, alert, retryMs)) continue;
      const { receiver } = group;
      tx.note({ kind: 'dropped', fingerprint, labels: alert.labels, group: key, receiver });
    }
    done.push(fingerprint);
  }
  if (done.length === 0) return;
  yield* removeDeparted(tx, key, group, done);
  if (tx.get('groups', key) !== undefined) return;
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, ALERTS_DROPPED);
}

/**
 * Returns the alerts of a decision that are resolved, whether they are muted or not. The group no longer needs them
 * once the decision's notifications are delivered.
 */
function* resolvedMembers(tx: Transaction, command: Flush): Interruptible<readonly string[]> {
  const { group: key, muted, resolved } = command;
  const members: string[] = [];
  const all = [...resolved, ...muted.map((each) => each.fingerprint)];
  for (const [i, fingerprint] of all.entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined || !isOver(alert)) continue;
    // The alert may have left the group since the leader decided.
    if (alert.groups.includes(key) || !hasRule(tx, 'overtaking')) members.push(fingerprint);
  }
  return members;
}

/**
 * Returns the first tick after `now` that is a whole number of intervals after `tick`. So a late decision does not
 * shift the later ticks.
 */
function tickAfter(tick: number, intervalMs: number, now: number): number {
  const missed = Math.max(0, Math.floor((now - tick) / intervalMs));
  return tick + (missed + 1) * intervalMs;
}
