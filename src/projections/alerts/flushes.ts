/**
 * The projection of decisions, each of which uses up one tick of one group.
 *
 * Promise: a decision takes effect once. Its tick must be the next one of the group, so the
 * decision of a second leader about the same tick changes nothing.
 */

import { integrationKey } from '../../commands/config.ts';
import type { Flush, Verdict } from '../../commands/decisions.ts';
import { isOver } from '../life-cycle/successors.ts';
import { gapsSince } from '../time/gaps.ts';
import {
  intervalOf,
  MEMBERS_PER_STEP,
  removeDeparted,
  removeMembers,
  removeResolved,
} from './groups.ts';
import { catchUp, STILL_SENDING } from './missed-ticks.ts';
import { oweNotification, replaceNotification } from '../notifications/notifications.ts';
import { withSupersededDoubt } from '../notifications/uncertain-deliveries.ts';
import { Contents } from '../notifications/contents.ts';
import { isPromisedEnds, withoutAwaited } from '../on-call/announced.ts';
import { awaitedOf } from '../on-call/departed.ts';
import { isHoldOvertaken, windowMs, withHeld } from '../on-call/digest-windows.ts';
import { directoryOf, receiverOfKey, recipientOf, type Recipient } from '../on-call/directory.ts';
import { withDecided } from '../on-call/escalation-decisions.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { isOvertaken } from '../on-call/escalations.ts';
import {
  isFallbackOvertaken,
  withDeadline,
  withFallbacks,
  withoutIdleDeadlines,
} from '../on-call/fallbacks.ts';
import { usesOnCall } from '../on-call/group-parts.ts';
import { offTickAt } from '../on-call/off-ticks.ts';
import { ESCALATION_ENDED, OFF_CALL } from '../on-call/owed-steps.ts';
import { hasRule } from '../rules.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '../match/routing.ts';
import type { Alert, Group, LastNotified } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';
import { countWithheld } from '../suppressors/withheld.ts';

/** How long a group offers the end of an alert to an integration that does not accept it. */
const END_OFFERED_MS = 24 * 3_600_000;
const ALERTS_DROPPED: GivenUp = { cause: 'alerts dropped', replacedBy: null };

/** Folds a decision: creates the owed notifications, and records the withheld ones. */
export function* flush(tx: Transaction, command: Flush): Steps<void> {
  const key = command.group;
  const group = tx.get('groups', key);
  if (
    group === undefined ||
    (command.isOffTick === true ? offTickAt(group) : group.nextFlush) !== command.tick
  ) {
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
  if (yield* isOvertakenByDefinition(tx, group, command)) {
    const why = `a definition has changed the alerts or the integrations of its group: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (
    (command.escalation ?? group.escalation) !== undefined &&
    (yield* isOvertaken(tx, group, command))
  ) {
    const why = `the escalation of its group has changed: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (isFallbackOvertaken(group, command)) {
    const why = `an integration of its group has delivered in time: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  if (isHoldOvertaken(group, command)) {
    const why = `a digest has delivered what its group was holding: ${key}`;
    tx.note({ kind: 'ignored', command: 'flush', subject: key, why });
    return;
  }
  const escalated = withHeld(
    tx,
    withFallbacks(tx, yield* withDecided(tx, group, command), command),
    command,
  );
  yield* command.isOffTick === true
    ? offTick(tx, escalated, command)
    : tick(tx, escalated, command);
  if (group.departed !== undefined) yield* reviewDeparted(tx, key);
}

/** A decision between ticks changes only what its verdicts notify, and what an escalation that it ends has owed. */
function* offTick(tx: Transaction, group: Group, command: Flush): Steps<void> {
  const { group: key, verdicts } = command;
  const ids = verdicts.map(({ notify }) => (notify ? tx.newNotificationId() : null));
  const owed = { ...group.owed };
  for (const [position, { integration }] of verdicts.entries()) {
    const [before, replacedBy = null] = [owed[integration], ids[position]];
    if (before === undefined || replacedBy === null) continue;
    if (replaceNotification(tx, before, { cause: 'newer decision', replacedBy }))
      delete owed[integration];
  }
  const after = { ...(yield* oweDecided(tx, group, command, ids, owed)), owed };
  tx.put('groups', key, after.escalation === undefined ? withoutOwedSteps(tx, after) : after);
}

/** Notes each verdict, and adds its notification to `owed` unless an earlier one stays there. Returns the group with their deadlines and doubts. */
function* oweDecided(
  tx: Transaction,
  group: Group,
  command: Flush,
  ids: readonly (string | null)[],
  owed: Record<string, string>,
): Steps<Group> {
  const { route } = routeOfGroup(tx, group);
  const contents = new Contents(tx, group, command);
  const isInUse = usesOnCall(configOf(tx).command.config, group);
  let after = group;
  for (const [position, verdict] of command.verdicts.entries()) {
    const { integration, notify, reason } = verdict;
    const id = ids[position] ?? null;
    const content =
      id === null || owed[integration] !== undefined ? null : yield* contents.of(verdict);
    // A muted end has been undone since the decision.
    const isVoid = isInUse && content?.alerts.length === 0;
    const notification = id === null || isVoid ? null : (owed[integration] ?? id);
    tx.note({ kind: 'decision', flush: command, integration, notify, reason, notification });
    if (id === null || content === null || isVoid) continue;
    owed[integration] = id;
    if (verdict.isReached === true) after = withSupersededDoubt(after, integration);
    const before = { doubt: after.doubts?.[integration], repeatIntervalMs: route.repeatIntervalMs };
    oweNotification(tx, id, content, before);
    if (isInUse && content.firing.length > 0)
      after = withDeadline(tx, command.group, after, integration);
  }
  return after;
}

function* tick(tx: Transaction, group: Group, command: Flush): Steps<void> {
  const key = command.group;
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
        ? withoutVerdict(tx, group, integration)
        : { cause: 'newer decision', replacedBy: ids[position] ?? null };
    // A notification with a running attempt stays, also if the attempt was running when the
    // decision was made; one that only waits is replaced or dropped.
    if (keeps.has(integration) || !replaceNotification(tx, id, givenUp)) owed[integration] = id;
  }
  // An attempt may have ended since the decision, which has decided nothing for that integration.
  const isStillSending =
    Object.keys(owed).length > 0 || (keeps.size > 0 && hasRule(tx, 'overtaking'));
  const told: Record<string, LastNotified> = { ...group.told };
  // The decision of a missed tick can have no verdict either.
  if (command.verdicts.length + undecided.length === 0 && group.alerts.length > 0) {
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
  const decided = yield* oweDecided(tx, group, command, ids, owed);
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
  tx.clearTimer('flushTimers', key, group.nextFlush);
  tx.setTimer('flushTimers', key, nextFlush);
  countWithheld(tx, command, group);
  const { muted, verdicts } = command;
  const flushed = withoutIdleDeadlines(tx, command, {
    ...rest,
    told,
    owed,
    nextFlush,
    flushed: true,
    // An integration that is still being notified of an alert must be notified of its end later.
    leaving:
      isStillSending || group.held !== undefined ? [] : yield* leavingMembers(tx, group, command),
    last: { index: tx.index, at: tx.at, muted, verdicts: verdicts.map(storedVerdict) },
  });
  tx.put('groups', key, flushed);
  if (Object.keys(owed).length === 0 && group.held === undefined)
    yield* removeResolved(tx, key, flushed);
  else if (hasRule(tx, 'rowExpiry')) yield* dropOverdue(tx, command, flushed);
  // The attempt may have ended since the decision was made.
  if (keeps.size > 0) catchUp(tx, key);
}

/** `isReached` has had its effect when the decision is folded. */
function storedVerdict(verdict: Verdict): Verdict {
  if (verdict.isReached === undefined) return verdict;
  const { isReached: _isReached, ...stored } = verdict;
  return stored;
}

/** The integrations that the decision of a missed tick leaves to the regular one. */
function undecidedBy(tx: Transaction, group: Group, { verdicts }: Flush): readonly string[] {
  if (group.regularTick === undefined) return [];
  return integrationsOf(routingOf(configOf(tx).command.config), group.receiver)
    .map((each) => integrationKey(group.receiver, each))
    .filter((name) => !verdicts.some(({ integration }) => integration === name));
}

function withoutVerdict(tx: Transaction, group: Group, integration: string): GivenUp {
  const { config } = configOf(tx).command;
  const exists = directoryOf(config).isInUse && recipientOf(config, integration) !== undefined;
  if (!exists) return { cause: 'integration gone', replacedBy: null };
  const isOfStep =
    group.fallbacks?.[integration] === undefined && receiverOfKey(integration) !== group.receiver;
  // The person has gone off call, and a step has named them again in the same decision: their `after` begins anew.
  const reach = group.escalation?.reached.find((each) => each.integration === integration);
  if (isOfStep && reach?.status === 'waiting' && hasRule(tx, 'pauses')) return OFF_CALL;
  return isOfStep ? ESCALATION_ENDED : { cause: 'newer decision', replacedBy: null };
}

/** A muted alert that has resolved since the decision stays for those who are promised its end. */
function* leavingMembers(tx: Transaction, group: Group, command: Flush): Steps<readonly string[]> {
  const waits = (key: string, { receiver }: Recipient): boolean =>
    isPromisedEnds(group, key, receiver) &&
    !command.verdicts.some(
      ({ integration, notify, reason }) =>
        integration === key && (notify || reason === 'this build has no such integration'),
    );
  return withoutAwaited(
    configOf(tx).command.config,
    group,
    yield* resolvedMembers(tx, command),
    waits,
  );
}

/** A reload in the millisecond of a tick restarts the group with the same tick, so the tick does not show that a decision is outdated. */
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

/** A definition restarts no tick, so only the content of a decision shows that it is outdated. */
function* isOvertakenByDefinition(tx: Transaction, group: Group, command: Flush): Steps<boolean> {
  const { config } = configOf(tx).command;
  if (config.defined === undefined) return false;
  const isGone = ({ integration }: Verdict): boolean =>
    receiverOfKey(integration) === group.receiver && recipientOf(config, integration) === undefined;
  if (command.verdicts.some(isGone)) return true;
  for (const [i, fingerprint] of command.firing.entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    if (tx.get('alerts', fingerprint)?.groups.includes(command.group) !== true) return true;
  }
  return false;
}

/**
 * Removes the alerts that have been resolved for a day and for two ticks. Otherwise one integration
 * that always fails keeps all alerts of its receiver, until `max_alerts` refuses those of every other.
 */
function* dropOverdue(tx: Transaction, command: Flush, group: Group): Steps<void> {
  const { group: key } = command;
  const offeredMs = offeredMsOf(tx, group);
  const overdue: string[] = [];
  for (const [i, fingerprint] of (yield* resolvedMembers(tx, command)).entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    // It may have left since the decision was made.
    if (alert === undefined || !alert.groups.includes(key)) continue;
    if (!isOverdue(tx, alert, offeredMs)) continue;
    overdue.push(fingerprint);
    const { receiver } = group;
    tx.note({ kind: 'dropped', fingerprint, labels: alert.labels, group: key, receiver });
  }
  if (overdue.length === 0) return;
  yield* removeMembers(tx, key, group, overdue);
  if (tx.get('groups', key) !== undefined) return;
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, ALERTS_DROPPED);
}

/** The wait for a digest does not count. */
function offeredMsOf(tx: Transaction, group: Group): number {
  const heldMs = Math.max(0, ...Object.keys(group.held ?? {}).map((each) => windowMs(tx, each)));
  return Math.max(END_OFFERED_MS, 2 * intervalOf(tx, group), 2 * heldMs);
}

/** Gaps do not count, because nothing is sent in a gap. */
function isOverdue(tx: Transaction, { updatedAt }: Alert, offeredMs: number): boolean {
  return tx.at - updatedAt - gapsSince(tx.facts, updatedAt) >= offeredMs;
}

/** Forgets the departed alerts whose end nobody waits for any more, or was offered for a day. */
function* reviewDeparted(tx: Transaction, key: string): Steps<void> {
  const group = tx.get('groups', key);
  if (group?.departed === undefined) return;
  const awaited = new Set(yield* awaitedOf(tx, group, group.departed));
  const offeredMs = offeredMsOf(tx, group);
  const done: string[] = [];
  for (const [i, fingerprint] of group.departed.entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert !== undefined && awaited.has(fingerprint)) {
      if (!isOver(alert) || !isOverdue(tx, alert, offeredMs)) continue;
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

/** Resolved alerts, notified or muted: once the flush has ended, they are no longer needed. */
function* resolvedMembers(tx: Transaction, command: Flush): Steps<readonly string[]> {
  const { group: key, muted, resolved } = command;
  const members: string[] = [];
  const all = [...resolved, ...muted.map((each) => each.fingerprint)];
  for (const [i, fingerprint] of all.entries()) {
    if (i % MEMBERS_PER_STEP === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined || !isOver(alert)) continue;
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
