/**
 * Decides, on the leader, which integrations of a group have missed their delivery deadline, and what their fallback
 * receivers are sent.
 */

import { isNotifyReason, type Reason, type Verdict } from '#commands/notifications/decisions.ts';
import { STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import { selectionFor, type Selection } from '#fold/alerting/on-call/announced.ts';
import { recipientOf, type Recipient } from '#fold/alerting/on-call/directory.ts';
import { DEADLINE_MISSED, recipientsOf } from '#fold/alerting/on-call/fallbacks.ts';
import { configOf } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { VerdictInput } from './escalation-verdicts.ts';

export interface FallbackInput extends VerdictInput {
  readonly now: number;
  /** Returns the reason to notify an integration, or not to, by the rules that apply to the route's own receiver. */
  readonly asReceiver: (key: string, recipient: Recipient, selection: Selection) => Reason;
}

export interface FallbackPlan {
  readonly verdicts: readonly Verdict[];
  /** The keys of the integrations that this decision finds to have missed their delivery deadline. */
  readonly overdue: readonly string[];
}

/**
 * Adds the verdicts for fallback integrations to the `others`, and lists the integrations that have missed their
 * deadline.
 */
export function* addFallbackVerdicts(
  others: readonly Verdict[],
  each: FallbackInput,
): Interruptible<FallbackPlan> {
  const { alerts, group, isTick, now, plan, state } = each;
  if (group.deadlines === undefined) return { verdicts: others, overdue: [] };
  const { config } = configOf(state).command;
  const due = Object.entries(alerts.triggering.length === 0 ? {} : group.deadlines)
    .filter(([, at]) => at !== DEADLINE_MISSED && at <= now)
    .map(([key]) => key)
    .filter((key) => recipientOf(config, key)?.receiver.fallback !== undefined)
    .sort();
  const { has, activeFallbacks } = recipientsOf(
    config,
    group,
    plan.change?.next?.reached ?? [],
    due,
  );
  const overdue = due.filter(has);
  const verdicts = new Map(others.map((verdict) => [verdict.integration, verdict]));
  for (const [key, fallbackFor] of activeFallbacks) {
    yield;
    const isNew = overdue.includes(fallbackFor);
    if (!isNew && !isTick) continue;
    const isOwed =
      isNew || (group.fallbacks?.[key]?.isOwed === true && alerts.triggering.length > 0);
    const other = verdicts.get(key);
    const reason = reasonOfFallback(each, key, other, isOwed);
    if (reason === null) continue;
    const notify = isNotifyReason(reason);
    verdicts.set(key, { ...other, integration: key, notify, reason, fallbackFor });
  }
  return { verdicts: [...verdicts.values()], overdue };
}

/**
 * Returns the reason to notify a fallback integration, or not to. The integration may also belong to the route's
 * receiver or to an escalation step; `other` is the verdict that it got in that role. Returns null to keep that
 * verdict.
 */
function reasonOfFallback(
  { alerts, asReceiver, group, integrationTypes, state }: FallbackInput,
  key: string,
  other: Verdict | undefined,
  isOwed: boolean,
): Reason | null {
  const recipient = recipientOf(configOf(state).command.config, key);
  if (recipient === undefined) return null;
  if (!integrationTypes.has(recipient.integration.type))
    return 'this build has no such integration';
  if (get(state.notifications, group.owed[key] ?? '')?.status === 'trying') return STILL_SENDING;
  if (other?.reason === 'escalation step' || other?.reason === 'hand-over') return other.reason;
  if (isOwed) return 'fallback';
  if (recipient.receiver.name === group.receiver) return null;
  if (other?.notify === true) return other.reason;
  const selection = selectionFor(group, key, recipient.receiver, true, alerts);
  const isEmpty = selection.firing.length + selection.resolved.length === 0;
  return isEmpty ? null : asReceiver(key, recipient, selection);
}
