/**
 * Basic operations of the fold on escalations. An escalation is stored in the row of its group.
 *
 * A decision applies only if the escalation is unchanged since the leader read it, so no step is taken twice. An
 * escalation ends in the entry that acknowledges its last open alert, and pauses in the entry that resolves its last
 * open alert.
 */

import { heldBy, type Flush } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Escalation, LastStep } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import type { EscalationEndCause } from '#state/transitions.ts';
import { isOccurrenceBefore } from './acks.ts';
import { directoryOf, escalatesIn, hasPerson, policyOf, receiverOfKey } from './directory.ts';
import { updateEscalation } from './group-parts.ts';
import { wake } from './pauses.ts';

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;

/** Returns the alerts to which the policy of the group applies. That is the list `alerts` itself, unless one is reassigned. */
export function* escalatingAmong(
  tx: Transaction,
  group: Group,
  alerts: readonly string[],
): Interruptible<readonly string[]> {
  if (!hasRule(tx, 'reassignments')) return alerts;
  const kept: string[] = [];
  for (const [i, fingerprint] of alerts.entries()) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    if (escalatesIn(tx.get('alerts', fingerprint), group)) kept.push(fingerprint);
  }
  return kept.length === alerts.length ? alerts : kept;
}

/**
 * The position at which {@link hasOpenAlert} last found an open alert in a list. The next search begins there, so that it need
 * not pass all alerts of a storm that are acknowledged already. The position changes only the speed, never the result.
 */
const LAST_OPEN = new WeakMap<readonly string[], number>();

/** Whether any of `alerts` is unacknowledged and has been firing since before log index `index`. */
export function* hasOpenAlert(
  tx: Transaction,
  alerts: readonly string[],
  index: number,
): Interruptible<boolean> {
  const start = LAST_OPEN.get(alerts) ?? 0;
  for (let i = 0; i < alerts.length; i++) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    const position = (start + i) % alerts.length;
    const fingerprint = alerts[position] as string;
    if (tx.get('acks', fingerprint) !== undefined) continue;
    if (!isOccurrenceBefore(tx.get('alerts', fingerprint), index)) continue;
    if (position !== start) LAST_OPEN.set(alerts, position);
    return true;
  }
  return false;
}

/**
 * Whether the escalation part of a decision is outdated. That happens when an acknowledgement, a resolution or another
 * decision was folded after the leader made this decision.
 */
export function* isEscalationOutdated(
  tx: Transaction,
  group: Group,
  command: Flush,
): Interruptible<boolean> {
  const { escalation, firing, released = [] } = command;
  const running = group.escalation;
  if ((escalation?.basedOn ?? 0) !== (running?.index ?? 0)) return true;
  if (escalation === undefined || escalation.next === null) return false;
  const { alerts, index } =
    escalation.isStart || running === undefined || hasRule(tx, 'pauses')
      ? { alerts: yield* escalatingAmong(tx, group, firing), index: tx.index }
      : running;
  if (command.held === undefined) return !(yield* hasOpenAlert(tx, alerts, index));
  // The decision's lists of held and released alerts are not applied yet.
  const held = new Set(heldBy(command));
  const freed = new Set(released);
  if (alerts.some((each) => freed.has(each) && tx.get('acks', each)?.isHeld === true)) return false;
  const unheld = alerts.filter((each) => !held.has(each));
  return !(yield* hasOpenAlert(tx, unheld, index));
}

/**
 * Whether an escalation of high urgency has taken all steps of its policy without an answer. A provider accepts messages for
 * a muted phone too, so only this shows that the policy may wake nobody.
 */
export function isBeyondFirstRound(
  state: Pick<State, 'config' | 'reducers'>,
  escalation: Pick<Escalation, 'name' | 'round'> | undefined,
): boolean {
  if (escalation === undefined || escalation.round === 1) return false;
  const policy = policyOf(configOf(state).command.config, escalation.name);
  return policy !== undefined && policy.urgency !== 'low' && hasRule(state, 'oneRound');
}

/** Ends the escalation of a group: records the transition, and returns the group without the escalation. */
export function withoutEscalation(
  tx: Transaction,
  key: string,
  group: Group,
  cause: EscalationEndCause,
): Group {
  const { escalation, ...rest } = group;
  if (escalation === undefined) return group;
  tx.note({ kind: 'escalationEnded', group: key, groupLabels: group.labels, escalation, cause });
  return rest;
}

/**
 * Records that an integration has permanently rejected a notification of the escalation. If all integrations of the
 * current step's people have now rejected theirs, the next step is due at once. In a step without people, the integrations of
 * its receivers count. The last step still waits before the next round.
 */
export function recordRejection(
  tx: Transaction,
  { group: key, integration }: Pick<Notification, 'group' | 'integration'>,
): void {
  const running = tx.get('groups', key)?.escalation;
  if (running?.reached.some((each) => each.integration === integration) !== true) return;
  const reached = running.reached.map((each) =>
    each.integration === integration ? { ...each, status: 'refused' as const } : each,
  );
  const ofStep = reached.filter(
    ({ isOffCall, round, step }) =>
      round === running.round && step === running.step && isOffCall !== true,
  );
  const steps =
    directoryOf(configOf(tx).command.config).policies.get(running.name)?.steps.length ?? 0;
  const ofPeople = hasRule(tx, 'unreachableSteps')
    ? ofStep.filter((each) => hasPerson(tx, receiverOfKey(each.integration)))
    : [];
  const isLost =
    ofStep.length > 0 &&
    (ofPeople.length > 0 ? ofPeople : ofStep).every(
      ({ dueAt, status }) => status === 'refused' && dueAt === 0,
    );
  const now = running.pause?.since ?? tx.at;
  const nextAt = isLost && running.step < steps ? Math.min(running.nextAt, now) : running.nextAt;
  updateEscalation(tx, key, (escalation) => Object.assign(escalation, { reached, nextAt }));
  // The policy may wake nobody any more. The leader then gives the alerts to a catch-all, or ends their reassignment.
  if (nextAt > now && running.pause === undefined && hasRule(tx, 'wakingTeams')) wake(tx, key);
}

/**
 * Returns the escalation with all its times shifted later by `jumpMs`. Used after log time has jumped forward, and
 * after a pause of that length.
 */
export function postponedEscalation(escalation: Escalation, jumpMs: number): Escalation {
  const { nextAt, pause, reviewAt } = escalation;
  const reached = escalation.reached.map((each) =>
    each.dueAt === 0 ? each : { ...each, dueAt: each.dueAt + jumpMs },
  );
  return {
    ...escalation,
    nextAt: nextAt + jumpMs,
    reached,
    ...(reviewAt !== undefined && { reviewAt: reviewAt + jumpMs }),
    ...(pause && { pause: { ...pause, since: pause.since + jumpMs, until: pause.until + jumpMs } }),
  };
}

/**
 * Returns the `startedAt` to store for an escalation that starts now. It is stored only if the group has notified
 * before, to tell the earlier deliveries from the deliveries of this escalation.
 */
export function startToRecord(tx: Transaction, { told }: Group): number | undefined {
  return hasRule(tx, 'ownDeliveries') && Object.keys(told).length > 0 ? tx.at : undefined;
}

export function lastStepOf({ name, round, startedAt, step }: Escalation): LastStep {
  return { name, round, step, ...(startedAt !== undefined && { startedAt }) };
}
