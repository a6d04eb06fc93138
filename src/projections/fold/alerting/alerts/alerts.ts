/**
 * Folds the table of alerts. It has one row for each label set that is firing or has recently resolved. Alerts that a
 * check raised and alerts that a client pushed are treated alike from here on.
 *
 * Pushed alerts merge as in Alertmanager (`alert.Merge`). An alert joins its groups when it begins to fire. It leaves
 * them once its resolution has been notified, or could not be delivered for a day. For speed, pushes and timers write
 * rows directly.
 */

import type { PushAlerts, PushedAlert, RefreshAlerts } from '#commands/input/alerts.ts';
import { fingerprint, sameLabels, type Labels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertsPerYield } from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  byClientClock,
  clientTimeOf,
  logTimeOf,
  postponeRow,
  type ByClientClock,
} from '#state/time/client-time.ts';
import { lostSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { ResolvedCause, Transition } from '#state/transitions.ts';
import { passToNextSource, withPushInFront } from '../life-cycle/shared-alerts.ts';
import {
  isOver,
  nextSuccessorCheckAt,
  withContinuation,
  withPredecessors,
  withSettledSuccessors,
} from '../life-cycle/successors.ts';
import { endAck, withAckEndOwed } from '../on-call/acks.ts';
import { dipEndOf, withDip } from '../on-call/dips.ts';
import { directoryOf } from '../on-call/directory.ts';
import { afterFiring } from '../on-call/returns.ts';
import { withWorkContinued, withWorkSuspended } from '../on-call/work/continuation.ts';
import { removeNotes } from '../on-call/work/notes.ts';
import { countCheckAlert } from './deferrals.ts';
import { extendForwardHold, hasForwardHold } from './forward-holds.ts';
import { joinGroups, joinForResolution } from './groups.ts';
import {
  FORWARDED_CAUSES,
  forwardedEnding,
  isNearEnd,
  isPushedEnd,
  movesEndBack,
  NEAR_END_MS,
} from './pushed-ends.ts';
import { pushOf, acceptsRefresh } from './refreshes.ts';
import { keepUnanswered, urgentGroupsOf, withoutExpiryMarks } from './unreported.ts';

/** How long a resolved alert is kept after no group needs it any more. */
export const RESOLVED_KEEP_MS = 15 * 60_000;

/** Folds pushed alerts. */
export function* pushAlerts(tx: Transaction, command: PushAlerts): Interruptible<void> {
  const clock = byClientClock(hasRule(tx, 'clockOffsets') ? command.offsetMs : 0);
  const perYield = alertsPerYield(tx);
  for (const [i, alert] of command.alerts.entries()) {
    if (i > 0 && i % perYield === 0) yield;
    const key = fingerprint(alert.labels);
    pushAlert(tx, key, tx.get('alerts', key), alert, clock, command.source);
  }
}

/** Folds a `refresh` command by expanding each of its alerts to the full push that it stands for. */
export function* refreshAlerts(tx: Transaction, command: RefreshAlerts): Interruptible<void> {
  const clock = byClientClock(command.offsetMs);
  const perYield = alertsPerYield(tx);
  const alerts: PushedAlert[] = [];
  for (let i = 0; i < command.ends.length; i++) {
    if (i > 0 && i % perYield === 0) yield;
    const key = command.fingerprints[i] as string;
    const endsAt = command.ends[i] as number;
    const row = tx.get('alerts', key);
    if (row === undefined || !acceptsRefresh(row, endsAt)) continue;
    const pushed = pushOf(row, endsAt);
    if (tx.expansions !== null) alerts.push(pushed);
    pushAlert(tx, key, row, pushed, clock, command.source);
  }
  tx.expansions?.set(command, { kind: 'alerts', source: command.source, alerts, ...clock });
}

function pushAlert(
  tx: Transaction,
  key: string,
  before: Alert | undefined,
  pushed: PushedAlert,
  clock: ByClientClock,
  pushedBy: string,
): void {
  // A client can neither change, resolve nor revive a page by hand by pushing its labels.
  if (before?.page !== undefined) return;
  const own = rowOfPushed(tx, pushed, clock);
  const isRaised = before !== undefined && before.origin !== null;
  const isShared = isRaised && !isOver(before) && hasRule(tx, 'sharedAlerts');
  // Ignore a pushed resolution if another source fires the alert or an edit has replaced it. A client may resolve only
  // what it pushed itself, and Prometheus keeps repeating a resolution for some minutes.
  if (own.resolved && (isShared || before?.replacedBy !== undefined)) return;
  const unrecovered = own.resolved ? forwardedEnding(tx, own.generatorUrl) : undefined;
  if (unrecovered === 'expired' && keepPushed(tx, key)) return;
  if (before === undefined) tx.added.alerts++;
  else if (isRaised) countCheckAlert(tx, -1);
  let after = mergePush(tx, before, own);
  if (isEarlyRecovery(tx, before, own))
    after = { ...after, endsAt: own.endsAt, isRecovering: true };
  if (isShared && !before.resolved) after = withPushInFront(tx, key, before, after);
  const begins = !after.resolved && (before === undefined || before.resolved);
  if (begins) {
    // The push revives a replaced alert. Remember its successors, because they may still be firing when the push
    // resolves.
    if (before?.replacedBy !== undefined) after = { ...after, continuedIn: before.replacedBy };
    beginFiring(tx, key, after, { check: null, value: null, pushedBy });
  } else if (after.resolved && before !== undefined && !before.resolved) {
    if (passToNextSource(tx, key, after)) return;
    if (unrecovered === undefined) resolveAlert(tx, key, after, 'pushed', pushedBy);
    else resolveAlert(tx, key, { ...after, unrecovered }, FORWARDED_CAUSES[unrecovered]);
  } else {
    const row = withWakeUp(tx, key, unrecovered === undefined ? after : { ...after, unrecovered });
    tx.put(
      'alerts',
      key,
      before === undefined ? { ...row, groups: joinForResolution(tx, key, row) } : row,
    );
  }
}

/**
 * Whether a push that leaves the alert firing is a recovery from a clock that is ahead. The alert then ends at the pushed
 * `endsAt`, unless a further push renews it. Only an urgent policy needs to know, because it would outlast that end.
 */
function isEarlyRecovery(tx: Transaction, before: Alert | undefined, pushed: Alert): boolean {
  if (before?.resolved !== false || before.origin !== null) return false;
  if (pushed.resolved || pushed.endsByTimeout) return false;
  if (before.isRecovering === true && pushed.endsAt <= before.endsAt) return true;
  const isMovedBack = movesEndBack(before, pushed.endsAt, clientTimeOf(tx.at, pushed));
  return isMovedBack && urgentGroupsOf(tx, before).length > 0;
}

/** Keeps a pushed alert that would expire now, if its page is unanswered. Returns whether the alert is kept. */
function keepPushed(tx: Transaction, key: string): boolean {
  const wakeAt = keepUnanswered(tx, key);
  const alert = tx.get('alerts', key);
  if (wakeAt === 0 || alert === undefined) return false;
  if (alert.wakeAt !== 0) tx.clearTimer('foldTimers', alertTimer(key), alert.wakeAt);
  tx.setTimer('foldTimers', alertTimer(key), wakeAt);
  tx.put('alerts', key, { ...alert, endsAt: 0, wakeAt });
  return true;
}

/**
 * Converts a pushed alert to a row. Times that the client omitted are filled in as by Alertmanager's `POST
 * /api/v2/alerts`.
 */
function rowOfPushed(tx: Transaction, pushed: PushedAlert, clock: ByClientClock): Alert {
  const endsByTimeout = pushed.endsAt === 0;
  const now = clientTimeOf(tx.at, clock);
  const endsAt = endsByTimeout ? now + resolveTimeoutMs(tx) : pushed.endsAt;
  const sentStart = pushed.startsAt !== 0 ? pushed.startsAt : endsByTimeout ? now : endsAt;
  const startsAt = sentStart > now && !keepsFutureStarts(tx) ? now : sentStart;
  const row: Alert = {
    labels: pushed.labels,
    annotations: pushed.annotations,
    generatorUrl: pushed.generatorUrl,
    origin: null,
    startsAt,
    endsAt,
    endsByTimeout,
    resolved: endsByTimeout ? endsAt <= now : isPushedEnd(tx, endsAt, now),
    updatedAt: tx.at,
    wakeAt: 0,
    groups: [],
  };
  // The optional field is spread last, because an object literal that begins with a spread is much slower and uses more
  // memory.
  return clock.offsetMs === undefined ? row : { ...row, ...clock };
}

/**
 * Whether a pushed alert may start in the future, as it does in Alertmanager if a client sends only `endsAt`. On-call
 * takes a start after the last notification for a return, so such an alert would look new at every flush.
 */
function keepsFutureStarts(tx: Transaction): boolean {
  if (tx.config === null || !hasRule(tx, 'noFutureStarts')) return true;
  return !directoryOf(tx.config.command.config).isInUse;
}

/**
 * Merges a push into the stored alert. If their time ranges overlap, the earlier `startsAt` is kept, and a later
 * explicit `endsAt` survives a push that has none. If they do not overlap, the push replaces the alert. Times are
 * compared as the client sent them, and converted to log time with the clock offset of the last push.
 */
function mergePush(tx: Transaction, before: Alert | undefined, pushed: Alert): Alert {
  if (before === undefined) return pushed;
  const { generatorUrl, offsetMs, origin, resolved, updatedAt } = pushed;
  const { endsAt, endsByTimeout, startsAt } = mergedTimes(tx, before, pushed);
  const row: Alert = {
    labels: reuseIfEqual(before.labels, pushed.labels),
    annotations: reuseIfEqual(before.annotations, pushed.annotations),
    // Reuse the stored string if the new one is equal, to save memory.
    generatorUrl: before.generatorUrl === generatorUrl ? before.generatorUrl : generatorUrl,
    origin,
    startsAt,
    endsAt,
    endsByTimeout,
    resolved,
    updatedAt,
    wakeAt: before.wakeAt,
    groups: before.groups,
  };
  const clocked = withLinks(offsetMs === undefined ? row : { ...row, offsetMs }, before);
  return before.firedIndex === undefined ? clocked : { ...clocked, firedIndex: before.firedIndex };
}

/**
 * Returns an alert's new `row` with the fields carried over from its previous row that link it to groups, escalations,
 * other sources and replaced alerts.
 */
export function withLinks(row: Alert, before: Alert | undefined): Alert {
  if (before === undefined) return row;
  const { awaitedBy, continuedIn, formerOrigins, others, replaces } = before;
  const { ackEndOwedTo, dip, expiredAck, hasPausedEscalation, hasReturned, returnsSinceAck } =
    before;
  const link = awaitedBy ?? continuedIn ?? formerOrigins ?? others ?? replaces;
  const mark = ackEndOwedTo ?? expiredAck ?? hasPausedEscalation ?? hasReturned ?? returnsSinceAck;
  const { continuesUntil, isWithCatchAll, lastResort, mayBeHeld, reassigned } = before;
  const work = continuesUntil ?? reassigned ?? isWithCatchAll ?? lastResort ?? mayBeHeld;
  if ((link ?? dip ?? mark ?? work) === undefined) return row;
  const isNewOccurrence = before.resolved && !row.resolved;
  return {
    ...row,
    ...(awaitedBy !== undefined && { awaitedBy }),
    ...(formerOrigins !== undefined && !isNewOccurrence && { formerOrigins }),
    ...(continuedIn !== undefined && { continuedIn }),
    ...(dip !== undefined && row.resolved && { dip }),
    ...(ackEndOwedTo !== undefined && !isNewOccurrence && { ackEndOwedTo }),
    ...(expiredAck !== undefined && !isNewOccurrence && { expiredAck }),
    ...(hasPausedEscalation !== undefined && { hasPausedEscalation }),
    ...(hasReturned !== undefined && !isNewOccurrence && { hasReturned }),
    ...(mayBeHeld !== undefined && !isNewOccurrence && { mayBeHeld }),
    ...(returnsSinceAck !== undefined && { returnsSinceAck }),
    ...(others !== undefined && { others }),
    ...(replaces !== undefined && { replaces }),
    ...(reassigned !== undefined && { reassigned }),
    ...(isWithCatchAll !== undefined && { isWithCatchAll }),
    ...(lastResort !== undefined && { lastResort }),
    ...(continuesUntil !== undefined && { continuesUntil }),
  };
}

function mergedTimes(
  tx: Transaction,
  before: Alert,
  pushed: Alert,
): Pick<Alert, 'startsAt' | 'endsAt' | 'endsByTimeout'> {
  const { endsAt, endsByTimeout } = pushed;
  const beforeEnds = before.endsAt === 0 ? Infinity : before.endsAt;
  const overlap = pushed.startsAt <= beforeEnds && endsAt >= before.startsAt;
  if (!overlap) return { startsAt: pushed.startsAt, endsAt, endsByTimeout };
  const startsAt = Math.min(before.startsAt, pushed.startsAt);
  if (pushed.resolved) {
    const latest = before.resolved ? Math.max(before.endsAt, endsAt) : endsAt;
    return { startsAt, endsAt: latest, endsByTimeout };
  }
  const explicitEndStands = !before.resolved && !before.endsByTimeout && before.endsAt > endsAt;
  return explicitEndStands && (endsByTimeout || !isNearEnd(tx, endsAt, clientTimeOf(tx.at, pushed)))
    ? { startsAt, endsAt: before.endsAt, endsByTimeout: false }
    : { startsAt, endsAt, endsByTimeout };
}

/**
 * Returns the existing object if it is equal, so that long-lived rows do not get new objects with
 * every push.
 */
export function reuseIfEqual(before: Labels, pushed: Labels): Labels {
  return before === pushed || sameLabels(before, pushed) ? before : pushed;
}

/** Who fired an alert: either a check, with its reading, or the client that pushed it. */
type Source = Pick<Extract<Transition, { kind: 'firing' }>, 'check' | 'value' | 'pushedBy'>;

/** Starts a new occurrence of an alert: stores it as firing, and adds it to the groups of its routes. */
export function beginFiring(tx: Transaction, key: string, fired: Alert, source: Source): void {
  const { check, pushedBy, value } = source;
  const { annotations, generatorUrl, labels, startsAt } = fired;
  const about = { fingerprint: key, labels, startsAt, annotations, generatorUrl };
  tx.note({ kind: 'firing', ...about, check, value, pushedBy });
  const alert = withWorkContinued(tx, key, fired);
  const before = tx.get('alerts', key);
  const wakeAt = wakeUpAt(tx, key, alert);
  const row = { ...withPredecessors(tx, key, alert), wakeAt, groups: joinGroups(tx, key, alert) };
  tx.begunAlerts?.set(key, 0);
  tx.put('alerts', key, mayEscalate(tx, alert) ? { ...row, firedIndex: tx.index } : row);
  afterFiring(tx, key, before);
}

/** Whether an escalation or a fallback may notify somebody of the alert. */
function mayEscalate({ config }: Transaction, { page }: Alert): boolean {
  if (page !== undefined) return true;
  return config !== null && directoryOf(config.command.config).hasEscalationsOrFallbacks;
}

/** Ends the current occurrence of an alert. `ended` is the alert's row, already marked as resolved. */
export function resolveAlert(
  tx: Transaction,
  key: string,
  ended: Alert,
  cause: ResolvedCause,
  pushedBy: string | null = null,
): void {
  const continued = withContinuation(tx, key, withoutExpiryMarks(ended));
  const alert = withWorkSuspended(tx, key, withDip(tx, key, continued));
  const { closedBy, forgottenBy, labels, replacedBy } = alert;
  tx.note({
    kind: 'resolved',
    fingerprint: key,
    labels,
    cause,
    pushedBy,
    ...(forgottenBy && { forgottenBy }),
    ...(closedBy && { closedBy }),
    ...(replacedBy && { cause: 'replaced', pushedBy: null, replacedBy }),
  });
  tx.put('alerts', key, withWakeUp(tx, key, withAckEndOwed(tx, key, alert)));
  if (alert.replaces !== undefined) tx.endedSuccessors.set(key, alert.replaces);
  endAck(tx, key, alert.dip?.suspended === undefined ? 'resolved' : 'suspended');
  if (mayEscalate(tx, alert)) for (const group of alert.groups) tx.escalationsToReview.add(group);
}

function withWakeUp(tx: Transaction, key: string, alert: Alert): Alert {
  const wakeAt = wakeUpAt(tx, key, alert);
  return wakeAt === alert.wakeAt ? alert : { ...alert, wakeAt };
}

/**
 * Makes sure that the alert has a timer no later than its next deadline, and returns the time of the timer. A timer
 * that is too early is left in place. So an alert that is pushed every minute moves its timer only once in four
 * minutes.
 */
function wakeUpAt(tx: Transaction, key: string, alert: Alert): number {
  const { wakeAt } = alert;
  const dueAt = alert.resolved
    ? (nextSuccessorCheckAt(tx, alert) ?? tx.at + RESOLVED_KEEP_MS)
    : logTimeOf(alert.endsAt, alert);
  if (dueAt === 0) return wakeAt;
  if (wakeAt !== 0 && wakeAt <= dueAt) return wakeAt;
  if (wakeAt !== 0) tx.clearTimer('foldTimers', alertTimer(key), wakeAt);
  tx.setTimer('foldTimers', alertTimer(key), dueAt);
  return dueAt;
}

/**
 * Handles the timer of an alert. Resolves a pushed alert that has expired, removes a resolved alert that is no longer
 * needed, or sets the timer again.
 */
export function alertDue(tx: Transaction, key: string): void {
  const stored = tx.get('alerts', key);
  if (stored === undefined) return;
  const alert = withSettledSuccessors(tx, key, { ...stored, wakeAt: 0 });
  const isKept = alert.origin === null && alert.unreportedSince !== undefined;
  const expiresAt = isKept || hasForwardHold(alert) ? tx.at : expiryOf(tx, alert);
  const hasExpired = !alert.resolved && expiresAt !== 0 && expiresAt <= tx.at;
  const heldUntil =
    hasExpired && !isKept && !alert.isRecovering ? extendForwardHold(tx, key, alert) : 0;
  if (heldUntil !== 0) {
    tx.setTimer('foldTimers', alertTimer(key), heldUntil);
    tx.put('alerts', key, { ...alert, endsAt: 0, wakeAt: heldUntil });
  } else if (hasExpired) {
    if (!passToNextSource(tx, key, alert)) expire(tx, key, alert, expiresAt);
  } else if (!alert.resolved && expiresAt > logTimeOf(alert.endsAt, alert)) {
    // Gaps in which no node listened have extended the alert. Store the later `endsAt`, and reset `updatedAt` so that
    // the same gaps are not added twice.
    const updatedAt = hasRule(tx, 'gaps') ? tx.at : alert.updatedAt;
    // An end that follows `updatedAt` closely would pass for a recovery.
    const earliest = urgentGroupsOf(tx, alert).length > 0 ? tx.at + NEAR_END_MS + 1 : 0;
    const endsAt = clientTimeOf(Math.max(expiresAt, earliest), alert);
    tx.put('alerts', key, withWakeUp(tx, key, { ...alert, endsAt, updatedAt }));
  } else if (
    isOver(alert) &&
    alert.groups.length + (alert.awaitedBy ?? 0) === 0 &&
    isOld(alert, tx.at)
  ) {
    tx.remove('alerts', key);
    removeNotes(tx, key);
    if (alert.origin !== null) countCheckAlert(tx, -1);
  } else {
    tx.put('alerts', key, withWakeUp(tx, key, alert));
  }
}

/** Ends a pushed alert or a page by hand whose time has run out, unless an unanswered page keeps the alert firing. */
function expire(tx: Transaction, key: string, alert: Alert, expiresAt: number): void {
  const endsAt = clientTimeOf(expiresAt, alert);
  const ended = { ...alert, endsAt, resolved: true, updatedAt: tx.at };
  if (alert.isRecovering === true) return resolveAlert(tx, key, ended, 'pushed');
  const cause = alert.page === undefined ? 'expired' : 'page expired';
  // A resolution also ends here if the clock of its sender is slightly ahead.
  const isSilence =
    alert.unreportedSince !== undefined || !isNearEnd(tx, expiresAt, alert.updatedAt);
  const isUnreported = cause === 'expired' && hasRule(tx, 'expiryMarks') && isSilence;
  if (isUnreported && keepPushed(tx, key)) return;
  const isUnansweredTest = alert.page?.isTest === true && tx.get('acks', key) === undefined;
  const isMarked = isUnreported || isUnansweredTest;
  resolveAlert(tx, key, isMarked ? { ...ended, unrecovered: 'expired' } : ended, cause);
}

/**
 * Returns the log time at which a pushed alert expires unless it is pushed again, or 0 for an alert that only its check
 * can resolve.
 *
 * A client cannot renew an alert during a gap in which no node listens. So after a long gap, the alert lasts at least
 * `resolve_timeout` from the end of the gap. After a short gap, its expiry moves by the length of the gap.
 */
export function expiryOf(tx: Pick<Transaction, 'config' | 'facts'>, alert: Alert): number {
  const { gaps, listeningSince } = tx.facts;
  const timeoutMs = resolveTimeoutMs(tx);
  const endsAt = logTimeOf(alert.endsAt, alert);
  if (endsAt === 0) return 0;
  if (alert.updatedAt < listeningSince) return Math.max(endsAt, listeningSince + timeoutMs);
  const lostMs = lostSince(tx.facts, alert.updatedAt);
  // The extension is capped at `resolve_timeout` after the last gap. Without a gap, the expiry does not move.
  const latest = (gaps?.at(-1)?.until ?? 0) + timeoutMs;
  return Math.max(endsAt, Math.min(endsAt + lostMs, latest));
}

/** Delays the expiry of all firing pushed alerts after log time has jumped forward by `jumpMs`. */
export function* postponeAlerts(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [key, alert] of tx.entries('alerts')) {
    yield;
    if (alert.endsAt === 0 || alert.resolved) continue;
    tx.update('alerts', key, (row) => postponeRow(row, jumpMs));
  }
}

function resolveTimeoutMs(tx: Pick<Transaction, 'config'>): number {
  return tx.config?.command.config.resolveTimeoutMs ?? 5 * 60_000;
}

function isOld(alert: Alert, now: number): boolean {
  return (
    Math.max(alert.updatedAt + RESOLVED_KEEP_MS, dipEndOf(alert), alert.continuesUntil ?? 0) <= now
  );
}

function alertTimer(key: string): string {
  return `alert:${key}`;
}
