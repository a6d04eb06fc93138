/**
 * What a leader decides about the escalation of one group: start, next step, ladders, hand-over, pause, resumption or end.
 *
 * Promise: a pure function of the state and the time. An open alert is never given up, and one decision takes at most one
 * step that reaches somebody, however late it is.
 */

import { integrationKey, type Receiver, type Route } from '../../commands/config.ts';
import {
  REACHED_MAX,
  type EscalationChange,
  type Muted,
  type Reach,
  type Reason,
} from '../../commands/decisions.ts';
import type { EscalationPolicy } from '../../commands/on-call.ts';
import { configOf, routingOf } from '../match/routing.ts';
import { hasRule } from '../rules.ts';
import type { Group, State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { Escalation } from '../tables/groups.ts';
import { isOccurrenceBefore } from './acks.ts';
import { isToldOfNewAlerts, takenForFiring } from './announced.ts';
import { directoryOf, receiverOfKey, recipientOf } from './directory.ts';
import { postponed } from './escalations.ts';
import type { OnCallNow } from './on-call-now.ts';
import { mutedAmong, resumeWithinMsOf } from './pauses.ts';

export interface EscalationPlan {
  /** Undefined if there was no escalation and there is none. */
  readonly change: EscalationChange | undefined;
  /** The integrations that this decision reaches, each with its reason. */
  readonly reasons: ReadonlyMap<string, Reason>;
  /** The policy that would start if any of its steps had somebody. */
  readonly unstaffed: string | null;
}

export interface EscalationCase {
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

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;
/** An integration has one attempt at a time for a group; a step that meets one looks again after this time. */
const BUSY_PAUSE_MS = 1_000;

export function* planEscalation(each: EscalationCase): Steps<EscalationPlan> {
  const { group, isTick, route, state } = each;
  const before = group.escalation;
  if (route.escalation === undefined && before === undefined) return NO_PLAN;
  const policy = directoryOf(configOf(state).command.config).policies.get(route.escalation ?? '');
  const basedOn = before?.index ?? 0;
  const { fate, open } = yield* fateOf(each);
  const stop = { basedOn, isStart: false, next: null };
  const isPause = fate === 'pauses' && policy !== undefined;
  const stopped =
    before === undefined ? NO_PLAN : { ...NO_PLAN, change: isPause ? { ...stop, isPause } : stop };
  const continues = fate === 'continues';
  if (policy === undefined || open.length === 0 || !(continues || isTick)) return stopped;
  const planner = new Planner(each, policy, continues ? before : undefined);
  if (!continues && !planner.hasAnybody()) return { ...stopped, unstaffed: policy.name };
  if (continues && before?.pause?.hasTicked === true) yield* planner.announceReturn(open);
  return {
    change: { basedOn, isStart: !continues, next: planner.advance() },
    reasons: planner.reasons,
    unstaffed: null,
  };
}

interface Fate {
  /** What becomes of the escalation that the group has. At a tick, an open alert starts a new one unless it `continues`. */
  readonly fate: 'continues' | 'pauses' | 'ends';
  readonly open: readonly string[];
}

function* fateOf({ firing, group, muted, now, state }: EscalationCase): Steps<Fate> {
  const before = group.escalation;
  const notified = new Set(before?.alerts);
  const open: string[] = [];
  let hasNotifiedOpen = false;
  for (const [i, fingerprint] of firing.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
    if (get(state.acks, fingerprint) !== undefined) continue;
    open.push(fingerprint);
    if (before === undefined || hasNotifiedOpen) continue;
    const alert = get(state.alerts, fingerprint);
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
  const takesAnyAlert = before.pause?.hasTicked !== true;
  return { fate: open.length > 0 && takesAnyAlert ? 'continues' : 'pauses', open };
}

/** Somebody whom a step names, with the schedule through which it does. */
type Named = readonly [receiver: Receiver, schedule: string | null];

class Planner {
  readonly reasons = new Map<string, Reason>();
  readonly #case: EscalationCase;
  readonly #policy: EscalationPolicy;
  readonly #reached: Map<string, Reach>;
  #round: number;
  #step: number;
  #nextAt: number;

  constructor(each: EscalationCase, policy: EscalationPolicy, before: Escalation | undefined) {
    const { config } = configOf(each.state).command;
    const running =
      before?.pause === undefined
        ? before
        : postponed(before, Math.max(0, each.now - before.pause.since));
    const reached = (running?.reached ?? []).filter(
      ({ integration }) => recipientOf(config, integration) !== undefined,
    );
    this.#case = each;
    this.#policy = policy;
    this.#reached = new Map(reached.map((reach) => [reach.integration, reach]));
    this.#round = running?.round ?? 1;
    this.#step = running?.step ?? 0;
    this.#nextAt = running?.nextAt ?? each.now;
  }

  hasAnybody(): boolean {
    return this.#policy.steps.some((_, i) => this.#namedBy(i + 1).length > 0);
  }

  /** Called on resuming: the integrations that take none of the open alerts for firing are notified, after `group_wait`. */
  *announceReturn(open: readonly string[]): Steps<void> {
    const { group, isTick, now, state } = this.#case;
    const dueAt = group.flushed || isTick ? now : Math.max(now, group.nextFlush);
    const isOpen = new Set(open);
    for (const [key, reach] of this.#reached) {
      yield;
      const recipient = recipientOf(configOf(state).command.config, key);
      const hasStepDue = reach.dueAt !== 0 && reach.isDueForReturn !== true;
      if (recipient === undefined || hasStepDue || !isToldOfNewAlerts(reach)) continue;
      // The receiver of the route learns of the return at its own tick.
      if (recipient.receiver.name === group.receiver) continue;
      const unconfirmed = group.told[key]?.unconfirmed;
      const lost = new Set(unconfirmed?.isUndelivered === true ? unconfirmed.alerts : []);
      const taken = takenForFiring(group, key, recipient);
      if (taken.some((each) => isOpen.has(each) && !lost.has(each))) continue;
      this.#reached.set(key, { ...reach, dueAt, isDueForReturn: true });
    }
  }

  advance(): NonNullable<EscalationChange['next']> {
    const isPrompt = hasRule(this.#case.state, 'promptHandOvers');
    if (isPrompt) this.#markOffCall();
    else this.#endLaddersOfPastShifts();
    this.#climbLadders();
    if (this.#nextAt <= this.#case.now) this.#takeStep();
    if (this.#case.isTick || isPrompt) this.#handOver();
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

  #climbLadders(): void {
    for (const reach of this.#reached.values()) {
      if (reach.dueAt === 0 || reach.dueAt > this.#case.now) continue;
      this.#notify(reach, reach.isDueForReturn === true ? 'new alerts added' : 'escalation step');
    }
  }

  /** Ends the ladders of those who are no longer on call or in the policy. From now on they get only resolutions. */
  #markOffCall(): void {
    let namedInRound: ReadonlySet<string> | undefined;
    const inPolicy = new Set(this.#policy.steps.flatMap(({ notify }) => notify));
    for (const [key, reach] of this.#reached) {
      const name = receiverOfKey(key);
      if (reach.isOffCall === true) continue;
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

  /** The steps that this round has taken or skipped. */
  #stepsSoFar(): EscalationPolicy['steps'] {
    return this.#policy.steps.slice(0, this.#step);
  }

  /** The first time at which a hand-over may be due, or a person who was reached may go off call. */
  #nextChangeOfShifts(): number {
    const names = this.#stepsSoFar().flatMap(({ notify }) => notify);
    for (const { isOffCall, schedule } of this.#reached.values())
      if (schedule !== null && isOffCall !== true) names.push(schedule);
    return names.reduce(
      (first, name) => Math.min(first, this.#case.onCall.unchangedUntil(name)),
      Infinity,
    );
  }

  /** What {@link #markOffCall} replaces, until the cluster has the rule `promptHandOvers`. */
  #endLaddersOfPastShifts(): void {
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

  /** False after the end of the shift by which its person was reached. */
  #stillHolds({ integration, schedule }: Reach): boolean {
    return schedule === null || this.#case.onCall.person(schedule) === receiverOfKey(integration);
  }

  #isReachedOtherwise(name: string): boolean {
    return [...this.#reached.values()].some(
      (each) => receiverOfKey(each.integration) === name && this.#stillHolds(each),
    );
  }

  #notify(reach: Omit<Reach, 'dueAt' | 'status'>, reason: Reason): void {
    const { group, now, state } = this.#case;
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

  /** A step that finds nobody does not wait, except the last one. */
  #takeStep(): void {
    const { steps } = this.#policy;
    if (this.#step >= steps.length) [this.#round, this.#step] = [this.#round + 1, 0];
    let named: readonly Named[];
    do named = this.#namedBy(++this.#step);
    while (named.length === 0 && this.#step < steps.length);
    for (const each of named) this.#reach(each, this.#step, 'escalation step');
    this.#nextAt =
      this.#case.now + (steps[this.#step - 1]?.waitMs ?? this.#case.route.repeatIntervalMs);
  }

  #handOver(): void {
    const ofRound = [...this.#reached.values()].filter(
      ({ isOffCall, round }) => round === this.#round && isOffCall !== true,
    );
    const known = new Set(ofRound.map(({ integration }) => receiverOfKey(integration)));
    for (let step = 1; step <= this.#step; step++) {
      for (const each of this.#namedBy(step)) {
        const [{ name }, schedule] = each;
        if (schedule === null || known.has(name)) continue;
        known.add(name);
        this.#reach(each, step, 'hand-over');
      }
    }
  }

  #reach([receiver, schedule]: Named, step: number, reason: Reason): void {
    for (const each of receiver.integrations) {
      const integration = integrationKey(receiver.name, each);
      const before = this.#reached.get(integration);
      const reach = { integration, round: this.#round, step, schedule };
      if (each.afterMs === undefined) {
        this.#notify(reach, reason);
      } else if (before === undefined || before.dueAt === 0 || before.isDueForReturn === true) {
        const status = before === undefined || before.isOffCall === true ? 'waiting' : 'notified';
        this.#reached.set(integration, { ...reach, status, dueAt: this.#case.now + each.afterMs });
      }
    }
  }

  /** Those with an integration, each once. */
  #namedBy(step: number): readonly Named[] {
    const { config } = configOf(this.#case.state).command;
    const named = new Map<string, Named>();
    for (const name of this.#policy.steps[step - 1]?.notify ?? []) {
      const schedule = directoryOf(config).schedules.has(name) ? name : null;
      const receiver = routingOf(config).receivers.get(
        schedule === null ? name : (this.#case.onCall.person(name) ?? ''),
      );
      if (receiver === undefined || receiver.integrations.length === 0 || named.has(receiver.name))
        continue;
      named.set(receiver.name, [receiver, schedule]);
    }
    return [...named.values()];
  }
}
