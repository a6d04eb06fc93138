/** Determines which step of an escalation policy comes next, and whom a step notifies at the moment. */

import {
  integrationKey,
  type Config,
  type Integration,
  type Receiver,
} from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, integrationsOf, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { takesNotices } from '../notifications/notices.ts';
import { obstaclesOf } from '../notifications/obstacles.ts';
import { directoryOf, isPersonIn } from './directory.ts';
import type { OnCallNow } from './schedules/on-call-now.ts';
import { serves } from './urgency.ts';

/** How long a quiet channel must have been failing before a substitute is used. */
const SUBSTITUTE_AFTER_MS = 5 * 60_000;
/** A failed attempt that is older than this says nothing about whether the channel works now. */
const FAILURE_FRESH_MS = 30 * 60_000;

/**
 * A receiver or person that a step notifies, and the schedule that selected them (null if the step names them
 * directly, or names the absent person whom they cover).
 */
export type StepTarget = readonly [
  receiver: Pick<Receiver, 'integrations' | 'name'>,
  schedule: string | null,
];

export interface Staff {
  readonly state: AlertingState;
  readonly onCall: OnCallNow;
}

interface Position {
  readonly round: number;
  readonly step: number;
}

/**
 * Returns the step that follows `last`. After the last step of the policy, a new round begins. A step that has nobody
 * to notify is skipped, unless it is the last step of the policy. If a person has asked for the step (`isRequested`),
 * an empty last step is skipped too, because that person wants somebody to be notified now.
 */
export function stepAfter(
  staff: Staff,
  policy: EscalationPolicy,
  last: Position,
  isRequested: boolean,
): Position & { readonly targets: readonly StepTarget[] } {
  const count = policy.steps.length;
  const from = last.step >= count ? { round: last.round + 1, step: 0 } : last;
  let { step } = from;
  let targets: readonly StepTarget[];
  do targets = targetsOf(staff, policy, ++step);
  while (targets.length === 0 && step < count);
  const next = { round: from.round, step, targets };
  if (targets.length > 0 || !isRequested) return next;
  const ofNextRound = stepAfter(staff, policy, next, false);
  return ofNextRound.targets.length > 0 ? ofNextRound : next;
}

/** Whether any step of the policy has somebody to notify now. */
export function hasAnybody(staff: Staff, policy: EscalationPolicy): boolean {
  return policy.steps.some((_, i) => targetsOf(staff, policy, i + 1).length > 0);
}

/**
 * Whether the policy can wake somebody now. If the policy names people or schedules, one of these people must be on call, and
 * have a working channel that the policy uses. Otherwise one of its receivers must have a working channel. A channel does
 * not work if it is failing, or has lately rejected a message.
 *
 * A policy takes an alert from a catch-all, or by a reassignment, only while this is true.
 */
export function canWake(staff: Staff, policy: EscalationPolicy): boolean {
  if (!hasRule(staff.state, 'wakingTeams')) return hasAnybody(staff, policy);
  const { config } = configOf(staff.state).command;
  const needsPerson = policy.steps.some((step) => namesPeople(config, step));
  return policy.steps.some((_, i) =>
    targetsOf(staff, policy, i + 1).some(
      ([{ integrations, name }]) =>
        (!needsPerson || isPersonIn(config, name)) &&
        integrations.some(
          (each) => !isFailing(staff, name, each) && !hasRejected(staff, name, each),
        ),
    ),
  );
}

/**
 * Whether the next step follows `step` without a wait: the step names people or schedules but can reach none of these people,
 * and a later step can reach somebody. `isRefused` tells which integrations have rejected the page of the step.
 */
export function skipsWait(
  staff: Staff,
  policy: EscalationPolicy,
  step: number,
  isRefused: (integration: string) => boolean = () => false,
): boolean {
  const { config } = configOf(staff.state).command;
  const definition = policy.steps[step - 1];
  if (definition === undefined || step === policy.steps.length) return false;
  if (!hasRule(staff.state, 'unreachableSteps') || !namesPeople(config, definition)) return false;
  const reachesPerson = reachableIn(staff, policy, step).some(
    ({ integrations, name }) =>
      isPersonIn(config, name) &&
      integrations.some((each) => !isRefused(integrationKey(name, each))),
  );
  return (
    !reachesPerson &&
    policy.steps.some((_, i) => i >= step && reachableIn(staff, policy, i + 1).length > 0)
  );
}

/**
 * Returns the names of the people and receivers whom `step` notifies now, together with the steps that follow it without a
 * wait. A name whose channels are all failing is left out, unless no other name remains.
 */
export function notifiedBy(
  staff: Staff,
  policy: EscalationPolicy,
  step: number,
): readonly string[] {
  const names = new Set<string>();
  let current = step;
  do for (const { name } of reachableIn(staff, policy, current)) names.add(name);
  while (skipsWait(staff, policy, current++));
  return names.size > 0 ? [...names] : targetsOf(staff, policy, step).map(([{ name }]) => name);
}

/** Like {@link targetsOf}, but leaves out the integrations that have an obstacle or keep failing. */
export function reachableIn(
  staff: Staff,
  policy: EscalationPolicy,
  step: number,
): readonly StepTarget[0][] {
  return targetsOf(staff, policy, step).flatMap(([{ integrations: all, name }]) => {
    const integrations = all.filter((each) => !isFailing(staff, name, each));
    return integrations.length === 0 ? [] : { name, integrations };
  });
}

export function namesPeople(
  config: Config,
  { notify }: EscalationPolicy['steps'][number],
): boolean {
  return notify.some((name) => directoryOf(config).schedules.has(name) || isPersonIn(config, name));
}

/**
 * Returns the receivers and people that a step notifies now, without duplicates. Each has only the integrations that
 * the policy uses now, and is left out if it has none.
 */
export function targetsOf(
  staff: Staff,
  policy: EscalationPolicy,
  step: number,
): readonly StepTarget[] {
  const { onCall, state } = staff;
  const { config } = configOf(state).command;
  const named = new Map<string, StepTarget>();
  for (const name of policy.steps[step - 1]?.notify ?? []) {
    const schedule = directoryOf(config).schedules.has(name) ? name : null;
    for (const each of schedule === null
      ? [coveredName(staff, policy, name)]
      : onCall.people(name)) {
      const receiver = routingOf(config).receivers.get(each);
      const integrations = receiver === undefined ? [] : integrationsInUse(staff, receiver, policy);
      if (integrations.length === 0 || named.has(each)) continue;
      named.set(each, [{ name: each, integrations }, schedule]);
    }
  }
  return [...named.values()];
}

/**
 * Returns the cover of a person whom a step names, while that person is away. Returns `name` itself if it is not the name
 * of an absent person, if the policy has no channel for the cover, or for a page by hand to the person.
 */
export function coveredName(staff: Staff, policy: EscalationPolicy, name: string): string {
  const cover = staff.onCall.coverOf(name);
  if (cover === name) return name;
  const { config } = configOf(staff.state).command;
  const isPageByHand = policy.name === name && !directoryOf(config).policies.has(policy.name);
  const hasChannel = integrationsOf(routingOf(config), cover).some((each) => serves(each, policy));
  return hasChannel && !isPageByHand ? cover : name;
}

/**
 * Returns the integrations of a receiver or person that a policy uses now. These are the integrations that serve the
 * urgency of the policy, and any substitutes.
 *
 * While all of a person's channels for quiet messages are failing, a policy of low urgency also uses the person's
 * channels with `urgency: high`, except calls and channels with `after`. Without these substitutes, the person would
 * miss every warning, including the warning about the failure.
 */
export function integrationsInUse(
  staff: Staff,
  { integrations, name }: Receiver,
  policy: EscalationPolicy,
): readonly Integration[] {
  const serving = integrations.filter((each) => serves(each, policy));
  const needsSubstitutes =
    policy.urgency === 'low' &&
    hasRule(staff.state, 'substituteChannels') &&
    serving.length > 0 &&
    serving.every((each) => isFailing(staff, name, each));
  if (!needsSubstitutes) return serving;
  return integrations.filter(
    (each) => serves(each, policy) || (each.afterMs === undefined && takesNotices(each)),
  );
}

/** Whether an integration has an obstacle, or has been failing for {@link SUBSTITUTE_AFTER_MS}. */
function isFailing({ onCall, state }: Staff, receiver: string, integration: Integration): boolean {
  if (obstaclesOf(state, integration).length > 0) return true;
  const failure = get(state.failures, integrationKey(receiver, integration));
  if (failure === undefined || failure.count === 0) return false;
  const { now } = onCall;
  return now - failure.since >= SUBSTITUTE_AFTER_MS && now - failure.lastAt <= FAILURE_FRESH_MS;
}

/** Whether an integration has permanently rejected its last attempt, at most {@link FAILURE_FRESH_MS} ago. */
function hasRejected(
  { onCall, state }: Staff,
  receiver: string,
  integration: Integration,
): boolean {
  const failure = get(state.failures, integrationKey(receiver, integration));
  if (failure === undefined || failure.count === 0 || failure.isDown) return false;
  return onCall.now - failure.lastAt <= FAILURE_FRESH_MS;
}
