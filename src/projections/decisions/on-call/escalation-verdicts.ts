/**
 * Decides whether to notify the integrations that do not belong to the route's receiver: integrations that an
 * escalation has reached, and integrations that are still owed a resolution.
 */

import {
  isNotifyReason,
  VERDICTS_MAX,
  type Reach,
  type Reason,
  type Verdict,
} from '#commands/notifications/decisions.ts';
import { STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import {
  alertsKnownTo,
  isNotifiedOfNewAlerts,
  recordedKeys,
  selectionFor,
  type CurrentAlerts,
} from '#fold/alerting/on-call/announced.ts';
import {
  escalatesIn,
  receiverOfKey,
  recipientOf,
  type Recipient,
} from '#fold/alerting/on-call/directory.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { EscalationPlan } from './escalation-plan.ts';
import { keepsResolvedAlerts } from './missed-resolutions.ts';

export interface VerdictInput {
  readonly state: State;
  readonly group: Group;
  readonly alerts: CurrentAlerts;
  readonly plan: EscalationPlan;
  readonly integrationTypes: ReadonlySet<string>;
  readonly isTick: boolean;
}

/**
 * Adds the verdicts for these integrations to `own`, the verdicts for the route's receiver. If a step names the route's
 * receiver too, its two verdicts are merged.
 */
export function* addEscalationVerdicts(
  own: readonly Verdict[],
  each: VerdictInput,
): Interruptible<readonly Verdict[]> {
  const { group, isTick, plan, integrationTypes, state } = each;
  const { config } = configOf(state).command;
  const reached = (plan.change?.next?.reached ?? []).filter(isNotifiedOfNewAlerts);
  const active = new Map(reached.map((reach) => [reach.integration, reach]));
  const verdicts = new Map(own.map((verdict) => [verdict.integration, verdict]));
  for (const key of isTick
    ? new Set([...active.keys(), ...recordedKeys(group)])
    : plan.reasons.keys()) {
    yield;
    const recipient = recipientOf(config, key);
    const reach = active.get(key);
    const planned = plan.reasons.get(key);
    const owed = reach && owedStep(each, key);
    // An undelivered step stays a step when its alert returns. Otherwise a digest could hold it back.
    let reason = (planned === 'new alerts added' ? (owed ?? planned) : (planned ?? owed)) ?? null;
    if (recipient === undefined || (reason === null && recipient.receiver.name === group.receiver))
      continue;
    if (verdicts.get(key)?.notify === true) reason = verdicts.get(key)?.reason ?? reason;
    else if (get(state.notifications, group.owed[key] ?? '')?.status === 'trying')
      reason = STILL_SENDING;
    else reason ??= reasonAtTick(each, key, recipient, reach);
    if (reason === null) continue;
    if (!integrationTypes.has(recipient.integration.type))
      reason = 'this build has no such integration';
    const verdict = {
      integration: key,
      notify: isNotifyReason(reason),
      reason,
      ...(plan.reasons.has(key) ? { isReached: true } : {}),
    };
    verdicts.set(
      key,
      reach === undefined
        ? verdict
        : { ...verdict, via: { round: reach.round, step: reach.step, schedule: reach.schedule } },
    );
  }
  const all = [...verdicts.values()].slice(0, VERDICTS_MAX - 1);
  return plan.unstaffed === null
    ? all
    : [...all, { integration: plan.unstaffed, notify: false, reason: 'nobody is on call' }];
}

/**
 * Returns the reason of the integration's undelivered step or hand-over, or null if it has none. Such a notification is
 * decided again, so that it lists the current alerts.
 */
function owedStep({ group, state }: VerdictInput, key: string): Reason | null {
  const reason = get(state.notifications, group.owed[key] ?? '')?.reason;
  return reason === 'escalation step' || reason === 'hand-over' ? reason : null;
}

/**
 * Returns the reason to notify an escalation's integration at a regular tick, or null if there is no news. Unlike the
 * route's receiver, these integrations get no repeats after `repeat_interval`.
 */
function reasonAtTick(
  each: VerdictInput,
  key: string,
  recipient: Recipient,
  reach: Reach | undefined,
): Reason | null {
  const { integration, receiver } = recipient;
  const { alerts, group } = each;
  const selection = selectionFor(group, key, receiver, reach !== undefined, alerts);
  if (reach !== undefined && hasNewAlert(each, reach, integration.sendResolved))
    return 'new alerts added';
  if (selection.resolved.length === 0 || !integration.sendResolved) return null;
  return selection.firing.length === 0 ? 'all alerts resolved' : 'some alerts resolved';
}

/**
 * Whether a firing alert is new to the integration. If the integration has rejected its last notification, only an
 * alert that has joined the escalation since then counts as new. So it is not retried at every tick, but only for a new
 * alert or by a later step.
 */
function hasNewAlert(
  { alerts, group, state }: VerdictInput,
  reach: Reach,
  sendResolved: boolean,
): boolean {
  const last = reach.status === 'refused' ? undefined : group.told[reach.integration];
  // A person who has passed held alerts on is not paged for them on the channels that their quiet message left out.
  const name = receiverOfKey(reach.integration);
  const channels =
    group.escalation?.requestedBy?.includes(name) === true
      ? recordedKeys(group).filter((key) => receiverOfKey(key) === name)
      : [reach.integration];
  const known = new Set(
    last === undefined
      ? group.escalation?.alerts
      : channels.flatMap((key) => alertsKnownTo(group, key)),
  );
  // An alert that has left the group is no longer known when it returns. If it could not leave, only its start shows
  // the return.
  const returnsAfter = last !== undefined && keepsResolvedAlerts(state, group) ? last.at : Infinity;
  return alerts.triggering.some((each) => {
    const alert = get(state.alerts, each);
    const startsAt = alert === undefined ? 0 : logTimeOf(alert.startsAt, alert);
    const ack = get(state.acks, each);
    // A held alert pages nobody: see `hold-verdicts.ts`.
    if (ack?.isHeld === true || !escalatesIn(alert, group)) return false;
    // An alert that returns with its acknowledgement is news only to an integration that was sent its resolution.
    if ((ack?.at ?? Infinity) < startsAt) return sendResolved && !known.has(each);
    const isRenewed = (alert?.renewedAt ?? 0) > (last?.at ?? Infinity);
    return !known.has(each) || startsAt > returnsAfter || isRenewed;
  });
}
