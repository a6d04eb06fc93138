/**
 * Plans, on the leader, what the escalation of one group does next: start, take a step, notify an integration whose
 * `after` delay has elapsed, hand over to the next person on call, pause, resume or end.
 *
 * The plan is a pure function of the state and the time. The escalation never gives up on an open (firing and
 * unacknowledged) alert. One decision takes at most one step that notifies somebody, however late the decision is.
 */

import { integrationKey, type Integration, type Route } from '#commands/config/config.ts';
import {
  REACHED_MAX,
  type EscalationChange,
  type Muted,
  type Reach,
  type Reason,
} from '#commands/notifications/decisions.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import { alertsKnownTo, isNotifiedOfNewAlerts } from '#fold/alerting/on-call/announced.ts';
import {
  escalatesIn,
  policyOf,
  receiverOfKey,
  recipientOf,
} from '#fold/alerting/on-call/directory.ts';
import { postponedEscalation } from '#fold/alerting/on-call/escalations.ts';
import { mutedAmong, resumesForAnyAlert, resumeWithinMsOf } from '#fold/alerting/on-call/pauses.ts';
import type { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import {
  canWake,
  coveredName,
  hasAnybody,
  integrationsInUse,
  skipsWait,
  stepAfter,
  targetsOf,
  type StepTarget,
} from '#fold/alerting/on-call/step-targets.ts';
import { hasRunQuietly, serves } from '#fold/alerting/on-call/urgency.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Escalation } from '#state/tables/groups.ts';

export interface EscalationPlan {
  /** How the escalation changes. Undefined if the group has no escalation, and none starts. */
  readonly change: EscalationChange | undefined;
  /** The reason for each integration that the escalation notifies in this decision, by integration key. */
  readonly reasons: ReadonlyMap<string, Reason>;
  /**
   * The name of the policy, if an escalation cannot start because none of its steps has anybody to notify, or if the
   * policy of a reassignment can wake nobody. Otherwise null.
   */
  readonly unstaffed: string | null;
}

export interface EscalationInput {
  readonly state: State;
  readonly now: number;
  readonly onCall: OnCallNow;
  readonly group: Group;
  readonly route: Route;
  /** The firing alerts that are not muted. */
  readonly firing: readonly string[];
  readonly muted: readonly Muted[];
  readonly isTick: boolean;
}

const NO_PLAN: EscalationPlan = { change: undefined, reasons: new Map(), unstaffed: null };

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;
/**
 * A group sends to an integration one attempt at a time. If a step finds an attempt running, it tries again after this
 * delay.
 */
const BUSY_PAUSE_MS = 1_000;

/** Returns how a group's escalation changes in this decision, and whom it notifies. */
export function* planEscalation(each: EscalationInput): Interruptible<EscalationPlan> {
  const { group, isTick, route, state } = each;
  const before = group.escalation;
  if (route.escalation === undefined && before === undefined) return NO_PLAN;
  const policy = policyOf(configOf(state).command.config, route.escalation);
  const basedOn = before?.index ?? 0;
  const { fate, open } = yield* fateOf(each);
  const stop = { basedOn, isStart: false, next: null };
  const isPause = fate === 'pauses' && policy !== undefined;
  const stopped =
    before === undefined ? NO_PLAN : { ...NO_PLAN, change: isPause ? { ...stop, isPause } : stop };
  const goesOn = fate === 'continues';
  if (policy === undefined || open.length === 0 || !(goesOn || isTick)) return stopped;
  // Quiet messages have woken nobody. So if an edit has made the alerts urgent, they escalate from step 1.
  const continues = goesOn && (policy.urgency === 'low' || !hasRunQuietly(state, group));
  const planner = new Planner(each, policy, continues ? before : undefined);
  // An escalation that has begun waits for somebody to come on call. Reassigned alerts have their routes to go back to.
  const isStaffed =
    group.isReassignment === true ? canWake(each, policy) : continues || hasAnybody(each, policy);
  if (!isStaffed) return { ...stopped, unstaffed: policy.name };
  if (continues && before?.isStepRequested === true && before.reached.length === 0)
    yield* planner.restoreReached(open);
  if (continues && before?.pause?.hasTicked === true) yield* planner.announceReturn(open);
  return {
    change: { basedOn, isStart: !continues, next: planner.advance() },
    reasons: planner.reasons,
    unstaffed: null,
  };
}

interface Fate {
  /**
   * What happens to the group's existing escalation. Unless it `continues`, an open alert starts a new escalation at
   * the next tick.
   */
  readonly fate: 'continues' | 'pauses' | 'ends';
  /** The firing alerts that are neither muted, nor acknowledged, nor reassigned to another group. */
  readonly open: readonly string[];
}

/** Decides whether the group's existing escalation continues, pauses or ends. */
function* fateOf({ firing, group, muted, now, state }: EscalationInput): Interruptible<Fate> {
  const before = group.escalation;
  const notified = new Set(before?.alerts);
  const open: string[] = [];
  let hasNotifiedOpen = false;
  for (const [i, fingerprint] of firing.entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    if (get(state.acks, fingerprint) !== undefined) continue;
    const alert = get(state.alerts, fingerprint);
    if (!escalatesIn(alert, group)) continue;
    open.push(fingerprint);
    if (before === undefined || hasNotifiedOpen) continue;
    hasNotifiedOpen =
      before.pause === undefined
        ? notified.has(fingerprint) && isOccurrenceBefore(alert, before.index)
        : [fingerprint, ...(alert?.replaces ?? [])].some((key) => notified.has(key));
  }
  if (before === undefined || (before.pause?.until ?? Infinity) <= now)
    return { fate: 'ends', open };
  if (hasNotifiedOpen) return { fate: 'continues', open };
  if (resumeWithinMsOf(state, before) === 0) return { fate: 'ends', open };
  const unanswered = muted.filter(({ fingerprint }) => get(state.acks, fingerprint) === undefined);
  const { inhibited, silenced } = yield* mutedAmong(before.alerts, unanswered);
  if (inhibited.size === 0 && (silenced.size > 0 || before.pause === undefined))
    return { fate: 'ends', open };
  const takesAnyAlert = resumesForAnyAlert(state, group, now);
  return { fate: open.length > 0 && takesAnyAlert ? 'continues' : 'pauses', open };
}

/** Advances one escalation to the current time, and collects in `reasons` the integrations to notify. */
class Planner {
  readonly reasons = new Map<string, Reason>();
  readonly #input: EscalationInput;
  readonly #policy: EscalationPolicy;
  readonly #reached: Map<string, Reach>;
  readonly #isStepRequested: boolean;
  /** The authors who have asked for a step in the current round. */
  #requesters: readonly string[];
  #round: number;
  #step: number;
  #nextAt: number;
  #hasReturned = false;

  constructor(each: EscalationInput, policy: EscalationPolicy, before: Escalation | undefined) {
    const { config } = configOf(each.state).command;
    const running =
      before?.pause === undefined
        ? before
        : postponedEscalation(before, Math.max(0, each.now - before.pause.since));
    this.#requesters = running?.requestedBy ?? [];
    const reached = (running?.reached ?? []).flatMap((reach) => {
      const recipient = recipientOf(config, reach.integration);
      if (recipient === undefined) return [];
      const isInUse =
        serves(recipient.integration, policy) ||
        integrationsInUse(each, recipient.receiver, policy).includes(recipient.integration);
      if (!isInUse) return [];
      if (!this.#isSpared(recipient.receiver.name, recipient.integration)) return reach;
      if (reach.status === 'waiting') return [];
      return reach.isDueForReturn === true ? reach : { ...reach, dueAt: 0 };
    });
    this.#input = each;
    this.#policy = policy;
    this.#reached = new Map(reached.map((reach) => [reach.integration, reach]));
    this.#isStepRequested = running?.isStepRequested === true;
    this.#round = running?.round ?? 1;
    this.#step = running?.step ?? 0;
    this.#nextAt = running?.nextAt ?? each.now;
  }

  /** Whether an integration is skipped because it has `after`, and its person has passed the alert on in this round. */
  #isSpared(name: string, { afterMs }: Integration): boolean {
    return afterMs !== undefined && this.#requesters.includes(name);
  }

  /**
   * Schedules the notifications of an escalation that resumes after a pause which has outlasted a tick. If the group is
   * waiting for `group_wait`, these notifications wait too.
   *
   * If the alerts had resolved, their return is news to every integration, also to an SMS that got no resolution: its
   * person has seen the problem go away. After an inhibition, only an integration that knows none of the `open` alerts
   * is notified.
   */
  *announceReturn(open: readonly string[]): Interruptible<void> {
    const { group, isTick, now, state } = this.#input;
    const dueAt = group.flushed || isTick ? now : Math.max(now, group.nextFlush);
    const isOpen = new Set(open);
    const hadResolved = group.escalation?.pause?.cause === 'resolved';
    this.#hasReturned = true;
    for (const [key, reach] of this.#reached) {
      yield;
      const recipient = recipientOf(configOf(state).command.config, key);
      const hasStepDue = reach.dueAt !== 0 && reach.isDueForReturn !== true;
      if (recipient === undefined || hasStepDue || !isNotifiedOfNewAlerts(reach)) continue;
      // The route's own receiver is notified of the returned alert at the regular tick of the group.
      if (recipient.receiver.name === group.receiver) continue;
      const unconfirmed = group.told[key]?.unconfirmed;
      const lost = new Set(unconfirmed?.isUndelivered === true ? unconfirmed.alerts : []);
      const known = hadResolved ? [] : alertsKnownTo(group, key);
      if (known.some((each) => isOpen.has(each) && !lost.has(each))) continue;
      this.#reached.set(key, { ...reach, dueAt, isDueForReturn: true });
    }
  }

  /** Does everything that is due, and returns the new state of the escalation. */
  advance(): NonNullable<EscalationChange['next']> {
    const isPrompt = hasRule(this.#input.state, 'promptHandOvers');
    if (isPrompt) this.#markOffCall();
    else this.#cancelDelaysOfPastShifts();
    this.#notifyDelayedIntegrations();
    const isStepDue = this.#nextAt <= this.#input.now;
    if (isStepDue) this.#takeStep();
    if (this.#input.isTick || isPrompt) this.#handOver();
    if (this.#policy.urgency === 'low') this.#notifySubstitutes();
    if (!isStepDue && this.#isReturnUnheard()) this.#takeStep();
    // The next decision takes the next step, because one decision takes only one step.
    if (this.#skipsWait()) this.#nextAt = this.#input.now;
    const reviewAt = isPrompt ? this.#nextChangeOfShifts() : Infinity;
    const reached = [...this.#reached.values()].slice(-REACHED_MAX);
    return {
      name: this.#policy.name,
      round: this.#round,
      step: this.#step,
      nextAt: this.#nextAt,
      reached,
      ...(reviewAt < this.#nextAt && { reviewAt }),
    };
  }

  /** Whether the current step can reach none of its people, so that the next step must not wait. */
  #skipsWait(): boolean {
    return skipsWait(this.#input, this.#policy, this.#step, (integration) => {
      const reach = this.#reached.get(integration);
      return reach?.status === 'refused' && reach.dueAt === 0;
    });
  }

  /**
   * Whether the alerts have returned from a dip, and everybody who was paged is off call or has left the policy. These
   * people last heard that the alerts had resolved, so the next step must not wait.
   */
  #isReturnUnheard(): boolean {
    return (
      this.#hasReturned &&
      [...this.#reached.values()].every(({ isOffCall }) => isOffCall === true) &&
      hasAnybody(this.#input, this.#policy)
    );
  }

  #notifyDelayedIntegrations(): void {
    const { isTick, now } = this.#input;
    for (const reach of this.#reached.values()) {
      const isReturn = reach.isDueForReturn === true;
      // A tick reports a returned alert anyway. If the return stayed due, the integration would be paged for it twice.
      if (reach.dueAt === 0 || (reach.dueAt > now && !(isReturn && isTick))) continue;
      this.#notify(reach, isReturn ? 'new alerts added' : 'escalation step');
    }
  }

  /**
   * Marks the people who are no longer on call, or no longer in the policy. Their delayed notifications (`after`) are
   * cancelled, and from now on they get only resolutions.
   */
  #markOffCall(): void {
    let namedInRound: ReadonlySet<string> | undefined;
    const names = this.#policy.steps.flatMap(({ notify }) => notify);
    const inPolicy = new Set(names.map((name) => coveredName(this.#input, this.#policy, name)));
    for (const [key, reach] of this.#reached) {
      const name = receiverOfKey(key);
      if (reach.isOffCall === true) {
        // A pause makes an undelivered step due again, also if its person has gone off call during the attempt.
        if (reach.dueAt !== 0) this.#reached.set(key, { ...reach, dueAt: 0 });
        continue;
      }
      if (inPolicy.has(reach.schedule ?? name) && this.#stillHolds(reach)) continue;
      namedInRound ??= new Set(
        this.#stepsSoFar().flatMap((_, i) => this.#namedBy(i + 1).map(([each]) => each.name)),
      );
      if (namedInRound.has(name)) continue;
      const { isDueForReturn: _isDue, ...rest } = reach;
      if (reach.status === 'waiting') this.#reached.delete(key);
      else this.#reached.set(key, { ...rest, dueAt: 0, isOffCall: true });
    }
  }

  /** Returns the steps that the current round has taken or skipped. */
  #stepsSoFar(): EscalationPolicy['steps'] {
    return this.#policy.steps.slice(0, this.#step);
  }

  /**
   * Returns the earliest time at which a relevant schedule may change its people, or a relevant absence begins or ends. A
   * hand-over may be due then, or a notified person may go off call.
   */
  #nextChangeOfShifts(): number {
    const names = this.#stepsSoFar().flatMap(({ notify }) => notify);
    for (const { isOffCall, schedule } of this.#reached.values())
      if (schedule !== null && isOffCall !== true) names.push(schedule);
    return names.reduce(
      (first, name) => Math.min(first, this.#input.onCall.unchangedUntil(name)),
      Infinity,
    );
  }

  /**
   * Cancels the delayed notifications (`after`) of people whose shift has ended. This is the older behaviour: clusters
   * with the fold rule `promptHandOvers` use {@link #markOffCall}.
   */
  #cancelDelaysOfPastShifts(): void {
    for (const [key, reach] of this.#reached) {
      if (
        reach.dueAt === 0 ||
        this.#stillHolds(reach) ||
        this.#isReachedOtherwise(receiverOfKey(key))
      )
        continue;
      if (reach.status === 'waiting') this.#reached.delete(key);
      else this.#reached.set(key, { ...reach, dueAt: 0 });
    }
  }

  /**
   * Whether the person is still on call in the schedule through which the escalation reached them. Always true if the
   * step named them directly.
   */
  #stillHolds({ integration, schedule }: Reach): boolean {
    return (
      schedule === null || this.#input.onCall.people(schedule).includes(receiverOfKey(integration))
    );
  }

  #isReachedOtherwise(name: string): boolean {
    return [...this.#reached.values()].some(
      (each) => receiverOfKey(each.integration) === name && this.#stillHolds(each),
    );
  }

  /** Notifies an integration in this decision. If it has an attempt running, the notification is retried shortly. */
  #notify(reach: Omit<Reach, 'dueAt' | 'status'>, reason: Reason): void {
    const { group, now, state } = this.#input;
    const { integration } = reach;
    if (get(state.notifications, group.owed[integration] ?? '')?.status === 'trying') {
      const status = this.#reached.get(integration)?.status ?? 'waiting';
      this.#reached.set(integration, { ...reach, status, dueAt: now + BUSY_PAUSE_MS });
      return;
    }
    const { isDueForReturn: _isDue, ...rest } = reach;
    this.#reached.set(integration, { ...rest, status: 'notified', dueAt: 0 });
    this.reasons.set(integration, reason);
  }

  #takeStep(): void {
    const last = { round: this.#round, step: this.#step };
    const next = stepAfter(this.#input, this.#policy, last, this.#isStepRequested);
    if (next.round !== this.#round) this.#requesters = [];
    [this.#round, this.#step] = [next.round, next.step];
    for (const each of next.targets) this.#reach(each, next.step, 'escalation step');
    const waitMs = this.#policy.steps[next.step - 1]?.waitMs ?? this.#input.route.repeatIntervalMs;
    this.#nextAt = this.#input.now + waitMs;
  }

  /**
   * Restores the integrations that the steps of this round notified before an acknowledgement ended the escalation.
   * Otherwise a request for the next step would page their people again, as if they had just come on call.
   */
  *restoreReached(open: readonly string[]): Interruptible<void> {
    const { owed, told } = this.#input.group;
    const isOpen = new Set(open);
    for (let step = 1; step <= this.#step; step++) {
      for (const [{ integrations, name }, schedule] of this.#namedBy(step)) {
        yield;
        const used = integrations.filter((each) => !this.#isSpared(name, each));
        for (const integration of used.map((each) => integrationKey(name, each))) {
          const knowsAlert = told[integration]?.firing.some((each) => isOpen.has(each)) === true;
          if (!knowsAlert && owed[integration] === undefined) continue;
          const reach = { integration, round: this.#round, step, schedule };
          this.#reached.set(integration, { ...reach, status: 'notified', dueAt: 0 });
        }
      }
    }
  }

  /**
   * Notifies everybody who is new in a step that this round has already taken: they have come on call in its schedule,
   * or an edit has put their name into the step.
   */
  #handOver(): void {
    const ofRound = [...this.#reached.values()].filter(
      ({ isOffCall, round }) => round === this.#round && isOffCall !== true,
    );
    const known = new Set(ofRound.map(({ integration }) => receiverOfKey(integration)));
    for (let step = 1; step <= this.#step; step++) {
      for (const each of this.#namedBy(step)) {
        const [{ name }] = each;
        if (known.has(name)) continue;
        known.add(name);
        this.#reach(each, step, 'hand-over');
      }
    }
  }

  /** Notifies the substitutes for quiet channels that have begun to fail since their step was taken. */
  #notifySubstitutes(): void {
    for (let step = 1; step <= this.#step; step++) {
      for (const [{ integrations, name }, schedule] of this.#namedBy(step)) {
        const substitutes = integrations.filter(
          (each) => !serves(each, this.#policy) && !this.#reached.has(integrationKey(name, each)),
        );
        this.#reach([{ name, integrations: substitutes }, schedule], step, 'escalation step');
      }
    }
  }

  /** Notifies the integrations of a receiver or person, and schedules the integrations that have an `after` delay. */
  #reach([receiver, schedule]: StepTarget, step: number, reason: Reason): void {
    for (const each of receiver.integrations) {
      if (this.#isSpared(receiver.name, each)) continue;
      const integration = integrationKey(receiver.name, each);
      const before = this.#reached.get(integration);
      const reach = { integration, round: this.#round, step, schedule };
      if (each.afterMs === undefined) {
        this.#notify(reach, reason);
      } else if (before === undefined || before.dueAt === 0 || before.isDueForReturn === true) {
        const status = before === undefined || before.isOffCall === true ? 'waiting' : 'notified';
        this.#reached.set(integration, { ...reach, status, dueAt: this.#input.now + each.afterMs });
      }
    }
  }

  #namedBy(step: number): readonly StepTarget[] {
    return targetsOf(this.#input, this.#policy, step);
  }
}
