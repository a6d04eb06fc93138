/**
 * Keeps an unanswered alert firing after its source has fallen silent. Otherwise its expiry would stop the escalation, and
 * nobody would wake the backup of a sleeping person. Such an alert is *unreported*, and inhibits nothing.
 *
 * A source calls {@link keepUnanswered} when its alert would expire, and again at the returned time. The alert is kept until
 * each of its urgent policies has had one round. That includes the wait of the last step, in which delayed channels ring.
 */

import { causeFrom } from '#commands/notifications/causes.ts';
import type { Muted } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, ownRoutesOf, routingOf } from '#state/match/routing.ts';
import { catchAllsOf } from '#state/match/subscriptions.ts';
import type { Alert, Group } from '#state/state.ts';
import type { Escalation } from '#state/tables/groups.ts';
import { gapsSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { isOccurrenceBefore } from '../on-call/acks.ts';
import { escalatesIn, policyOfGroup } from '../on-call/directory.ts';
import { unstaffedPolicyOf } from '../on-call/pauses.ts';

/** An alert is kept at most this long, also if nobody comes on call or no page can be delivered. */
const UNREPORTED_MS_MAX = 24 * 3_600_000;
/** All unreported alerts are checked at multiples of this time, so that the checks share one log entry. */
const RECHECK_MS = 30_000;

/**
 * Decides whether to keep a firing alert that would expire now, and marks its row if so. Returns the log time at which to
 * ask again, or 0 to let the alert expire.
 */
export function keepUnanswered(tx: Transaction, key: string): number {
  const alert = tx.get('alerts', key);
  // Another source keeps a shared alert firing. A page by hand has no source that could fall silent.
  if (alert?.resolved !== false || (alert.others ?? alert.page) !== undefined) return 0;
  const { unreportedSince = tx.at } = alert;
  if (tx.at - unreportedSince - gapsSince(tx.facts, unreportedSince) >= UNREPORTED_MS_MAX) return 0;
  const until = urgentGroupsOf(tx, alert).reduce(
    (latest, group) => Math.max(latest, neededUntil(tx, key, alert, group)),
    0,
  );
  if (until <= tx.at) return 0;
  if (alert.unreportedSince === undefined) {
    tx.put('alerts', key, { ...alert, unreportedSince });
    tx.hasEndedInhibition ||= alert.hasPausedEscalation === true;
  }
  return Math.min(until, (Math.floor(tx.at / RECHECK_MS) + 1) * RECHECK_MS);
}

/** Returns the groups in which an urgent policy applies to the alert. Without the fold rule, there are none. */
export function urgentGroupsOf(tx: Transaction, alert: Alert): readonly Group[] {
  if (!hasRule(tx, 'unansweredOutlastsExpiry')) return [];
  return alert.groups.flatMap((key) => {
    const group = tx.get('groups', key);
    const policy = group && escalatesIn(alert, group) ? policyOfGroup(tx, group) : undefined;
    return group && policy && policy.urgency !== 'low' ? [group] : [];
  });
}

/** Returns the row without the marks that only the silence or the last push of its source justifies. */
export function withoutExpiryMarks(alert: Alert): Alert {
  if ((alert.unreportedSince ?? alert.isRecovering) === undefined) return alert;
  const { isRecovering: _isRecovering, unreportedSince: _since, ...rest } = alert;
  return rest;
}

/** Returns until when the policy of a group needs the alert: 0 if it does not, and Infinity if the end is not known yet. */
function neededUntil(tx: Transaction, key: string, alert: Alert, group: Group): number {
  const { escalation, flushed, last } = group;
  const hasTicked = flushed && isOccurrenceBefore(alert, last?.index ?? 0);
  const ack = tx.get('acks', key);
  // A held alert counts as answered only once a tick has told somebody of it.
  if (ack !== undefined) return ack.isHeld === true && !hasTicked ? Infinity : 0;
  if (hasTicked && wasMuted(tx, key, last?.muted ?? [])) return 0;
  if (alert.isWithCatchAll === true && unstaffedPolicyOf(group) !== null) return 0;
  if (escalation === undefined || !flushed || !isEscalating(escalation, key, alert))
    return Infinity;
  if (hasUndeliveredPage(tx, group)) return Infinity;
  const { isStepRequested, nextAt, reached, requestedStep, round, step } = escalation;
  const hasDelayedChannel = reached.some((each) => each.round === 1 && each.dueAt !== 0);
  if (isStepRequested === true || hasDelayedChannel) return Infinity;
  if (round > 1) return requestedStep?.step === step ? nextAt : 0;
  const isLastStep = step >= (policyOfGroup(tx, group)?.steps.length ?? 0);
  // The decision that begins the second round gives the alert to its catch-alls, which then have a round of their own.
  return isLastStep && !hasWaitingCatchAll(tx, alert) ? nextAt : Infinity;
}

/** These indexes are only caches. They save a search of the whole group for each alert that expires. */
const escalatedAlerts = new WeakMap<readonly string[], ReadonlySet<string>>();
const mutedCauses = new WeakMap<readonly Muted[], ReadonlyMap<string, Muted['by']>>();

function isEscalating({ alerts, index, pause }: Escalation, key: string, alert: Alert): boolean {
  const escalated = escalatedAlerts.get(alerts) ?? new Set(alerts);
  escalatedAlerts.set(alerts, escalated);
  return pause === undefined && escalated.has(key) && isOccurrenceBefore(alert, index);
}

/**
 * Whether a tick has found the alert muted. An inhibition still counts if its source has fallen silent since: otherwise the
 * death of Prometheus would page for all alerts that were inhibited. It does not count if its source has recovered.
 */
function wasMuted(tx: Transaction, key: string, muted: readonly Muted[]): boolean {
  const causes =
    mutedCauses.get(muted) ?? new Map(muted.map((each) => [each.fingerprint, each.by]));
  mutedCauses.set(muted, causes);
  return (causes.get(key) ?? []).map(causeFrom).some((cause) => {
    const source = cause?.kind === 'inhibition' ? tx.get('alerts', cause.subject) : undefined;
    return source?.resolved !== true || source.unrecovered === 'expired';
  });
}

function hasUndeliveredPage(tx: Transaction, { owed }: Group): boolean {
  return Object.values(owed).some((id) => {
    const notification = tx.get('notifications', id);
    return notification?.onCall?.step !== undefined && notification.firing.length > 0;
  });
}

function hasWaitingCatchAll(tx: Transaction, alert: Alert): boolean {
  if (alert.isWithCatchAll === true || alert.reassigned !== undefined) return false;
  const routing = routingOf(configOf(tx).command.config);
  return catchAllsOf(routing, alert.labels, ownRoutesOf(routing, alert)).length > 0;
}
