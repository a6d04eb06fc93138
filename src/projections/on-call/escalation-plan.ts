/**
 * What a leader decides about the escalation of one group: start, next step, ladders, hand-over, or end.
 *
 * Promise: a pure function of the state and the time. An open alert is never given up, and one decision takes at most one
 * step that reaches somebody, however late it is.
 */

import { integrationKey, type Receiver, type Route } from '../../commands/config.ts';
import {
  REACHED_MAX,
  type EscalationChange,
  type Reach,
  type Reason,
} from '../../commands/decisions.ts';
import type { EscalationPolicy } from '../../commands/on-call.ts';
import { configOf, routingOf } from '../match/routing.ts';
import type { Group, State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { LocalTimeIn } from '../suppressors/muting.ts';
import type { Escalation } from '../tables/groups.ts';
import { isOccurrenceBefore } from './acks.ts';
import { directoryOf, receiverOfKey, recipientOf } from './directory.ts';
import { personOnCall } from './schedules.ts';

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
  readonly localTimeIn: LocalTimeIn;
  readonly group: Group;
  readonly route: Route;
  /** The firing alerts that are not muted. */
  readonly firing: readonly string[];
  readonly isTick: boolean;
}

const NO_PLAN: EscalationPlan = { change: undefined, reasons: new Map(), unstaffed: null };

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;
/** An integration has one attempt at a time for a group; a step that meets one looks again after this time. */
const BUSY_PAUSE_MS = 1_000;

export function* planEscalation(each: EscalationCase): Steps<EscalationPlan> {
  const { firing, group, isTick, route, state } = each;
  const running = group.escalation;
  if (route.escalation === undefined && running === undefined) return NO_PLAN;
  const policy = directoryOf(configOf(state).command.config).policies.get(route.escalation ?? '');
  const basedOn = running?.index ?? 0;
  const ended =
    running === undefined
      ? NO_PLAN
      : { ...NO_PLAN, change: { basedOn, isStart: false, next: null } };
  const notified = new Set(running?.alerts);
  let [hasOpen, continues] = [false, false];
  for (const [i, fingerprint] of firing.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
    if (get(state.acks, fingerprint) !== undefined) continue;
    hasOpen = true;
    continues =
      notified.has(fingerprint) && isOccurrenceBefore(get(state.alerts, fingerprint), basedOn);
    if (continues) break;
  }
  if (policy === undefined || !hasOpen || !(continues || isTick)) return ended;
  const planner = new Planner(each, policy, continues ? running : undefined);
  if (!continues && !planner.hasAnybody()) return { ...ended, unstaffed: policy.name };
  return {
    change: { basedOn, isStart: !continues, next: planner.advance() },
    reasons: planner.reasons,
    unstaffed: null,
  };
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

  constructor(each: EscalationCase, policy: EscalationPolicy, running: Escalation | undefined) {
    const { config } = configOf(each.state).command;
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

  advance(): NonNullable<EscalationChange['next']> {
    this.#climbLadders();
    if (this.#nextAt <= this.#case.now) this.#takeStep();
    if (this.#case.isTick) this.#handOver();
    const reached = [...this.#reached.values()].slice(-REACHED_MAX);
    return {
      name: this.#policy.name,
      round: this.#round,
      step: this.#step,
      nextAt: this.#nextAt,
      reached,
    };
  }

  #climbLadders(): void {
    for (const [key, reach] of this.#reached) {
      if (reach.dueAt === 0) continue;
      if (!this.#stillHolds(reach) && !this.#isReachedOtherwise(receiverOfKey(key))) {
        if (reach.status === 'waiting') this.#reached.delete(key);
        else this.#reached.set(key, { ...reach, dueAt: 0 });
      } else if (reach.dueAt <= this.#case.now) {
        this.#notify(reach, 'escalation step');
      }
    }
  }

  /** False after the end of the shift by which its person was reached. */
  #stillHolds({ integration, schedule }: Reach): boolean {
    return schedule === null || this.#onCall(schedule) === receiverOfKey(integration);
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
    this.#reached.set(integration, { ...reach, status: 'notified', dueAt: 0 });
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
    const ofRound = [...this.#reached.values()].filter(({ round }) => round === this.#round);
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
      } else if (before === undefined || before.dueAt === 0) {
        const status = before === undefined ? 'waiting' : 'notified';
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
        schedule === null ? name : (this.#onCall(name) ?? ''),
      );
      if (receiver === undefined || receiver.integrations.length === 0 || named.has(receiver.name))
        continue;
      named.set(receiver.name, [receiver, schedule]);
    }
    return [...named.values()];
  }

  #onCall(name: string): string | null {
    const { localTimeIn, now, state } = this.#case;
    const schedule = directoryOf(configOf(state).command.config).schedules.get(name);
    return schedule === undefined ? null : personOnCall(state, schedule, now, localTimeIn);
  }
}
