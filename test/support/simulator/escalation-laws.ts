/**
 * Checks the laws of acknowledgements and escalations. All routes of the configuration must use its first policy, or
 * else only its subscription must have a policy.
 *
 * A law is broken if:
 * - an open alert has no next step;
 * - a step is lost, also for a person whom it names through a schedule;
 * - a step is taken twice, or is taken early although the step before it can reach a person;
 * - an acknowledgement covers a later occurrence of its alert;
 * - a reload ends an escalation or repeats a notification.
 *
 * The checker follows the transitions itself, and trusts no log index that is stored in a row. It identifies an
 * integration by its settings, so these must be unique.
 */

import type { Config } from '../../../src/commands/config/config.ts';
import type { Flush, Reason } from '../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import type { LocalTimeIn } from '../../../src/projections/fold/alerting/muting/muting.ts';
import { hasObstacle } from '../../../src/projections/fold/alerting/notifications/obstacles.ts';
import {
  receiverOfKey,
  recipientOf,
} from '../../../src/projections/fold/alerting/on-call/directory.ts';
import { isChat } from '../../../src/projections/fold/state/config/chats.ts';
import { offTickAt } from '../../../src/projections/fold/state/off-ticks.ts';
import type { Notification, State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import type { Escalation } from '../../../src/projections/fold/state/tables/groups.ts';
import type { Transition } from '../../../src/projections/fold/state/transitions.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import { BundleLaws } from './on-call/bundle-laws.ts';
import { ClimbingLaw } from './on-call/climbing-law.ts';
import { HoldLaws } from './on-call/hold-laws.ts';
import { NoticeLaws } from './on-call/notice-laws.ts';
import { OffCallLaw } from './on-call/off-call-law.ts';
import { integrationsOf, StepRecipients } from './on-call/step-recipients.ts';
import { TimeoutLaw } from './on-call/timeout-law.ts';
import { UrgencyLaws } from './on-call/urgency-laws.ts';

const NEXT_STEP = 'an open alert has a next step';
const NOT_LOST = 'no step is lost';
const ONCE = 'no step is taken twice';
const CLIMBS = 'an alert that flaps climbs';
const ONE_OCCURRENCE = 'an acknowledgement covers one occurrence';
const NO_REPLAY = 'an answer takes effect once';
const SAME_MEANING = 'a reload that means the same changes nothing';

/** How late a step may be in a cluster without faults. */
const LATE_MS_MAX = 2_000;
/** The time allowed for delivering a step. It is long because simulated receivers are slow, and sometimes fail. */
const DELIVERED_WITHIN_MS = 25_000;

type TransitionOf<Kind> = Extract<Transition, { readonly kind: Kind }>;

interface Delivered {
  /** The log index of the decision that created the notification. */
  readonly index: number;
  readonly row: Notification;
}

/** The reasons for a notification which imply that the integration does not know one of its alerts yet. */
const NEW_ALERT_REASONS: readonly Reason[] = [
  'first notification',
  'new alerts added',
  'escalation step',
];

interface Running {
  /** The integrations that the current step has paged. */
  readonly paged: Escalation['reached'];
  readonly startedAt: number;
  readonly round: number;
  readonly step: number;
  readonly nextAt: number;
  readonly pausedAt?: number;
  /** For each integration, the time of the first step that has not been delivered to it. */
  readonly undelivered: Map<string, number>;
  /** The integrations in `undelivered` that are owed their step only while their person stays on call. */
  readonly scheduled: Set<string>;
  /** For each integration, the last notification that was delivered to it since the last step or pause. */
  readonly delivered: Map<string, Delivered>;
  /** The time of the last step or pause. */
  readonly deliveredFrom: number;
}

interface World {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
}

export class EscalationLaws {
  #config: Config;
  /** The log index of the last reload. */
  #reloadedAt = 0;
  readonly #count: (condition: string) => void;
  readonly #furtherLaws: readonly Pick<EscalationLaws, 'applied'>[];
  readonly #bundles: BundleLaws;
  readonly #recipients: StepRecipients;
  readonly #running = new Map<string, Running>();
  /**
   * These maps hold log indexes: when each alert began to fire, when it last became open, and when each group last
   * ticked.
   */
  readonly #fired = new Map<string, number>();
  readonly #opened = new Map<string, number>();
  readonly #ticked = new Map<string, number>();
  /** For the settings of each integration, the index of the last decision that found its person off call. */
  readonly #offCall = new Map<string, number>();
  /** The index at which each answer took effect, by the comment of its acknowledgement. */
  readonly #answers = new Map<string, number>();
  /** For each notification that has replaced others, when the first of them was decided. */
  readonly #owedSince = new Map<string, number>();
  /** The alerts for which somebody has asked for the next step, until a step is taken. */
  readonly #requested = new Set<string>();
  /** The alerts for which somebody has asked for the next step during a dip, until they fire again. */
  readonly #requestedInDip = new Set<string>();
  /** For each group, its last decision. */
  readonly #decisions = new Map<string, Flush>();
  readonly #acknowledged = new Set<string>();
  readonly #resolved = new Set<string>();
  /** Alerts that have resolved without an acknowledgement, or that a person has handed back during their dip. */
  readonly #dipped = new Set<string>();
  /** The time of the last entry. */
  #at = 0;
  /** The newest state that is known. */
  #state: State | undefined;

  constructor(config: Config, { cluster, count }: World, localTimeIn: LocalTimeIn) {
    this.#config = config;
    this.#count = count;
    this.#bundles = new BundleLaws(count);
    this.#recipients = new StepRecipients(cluster, localTimeIn);
    this.#furtherLaws = [
      this.#bundles,
      new ClimbingLaw(count),
      new OffCallLaw(cluster, localTimeIn, count),
      new NoticeLaws(count),
      new HoldLaws(config.escalations?.[0]?.ackHoldMs ?? 0, count),
      new TimeoutLaw(config.escalations?.[0]?.ackTimeoutMs ?? Infinity, count),
      new UrgencyLaws(config, count),
    ];
  }

  /** Called once for each entry, when the first node folds it. */
  applied(entry: AppliedEntry, state: State | undefined): void {
    if (this.#config.escalations === undefined) return;
    for (const law of this.#furtherLaws) law.applied(entry, state);
    const { batch, index, transitions } = entry;
    this.#at = batch.at;
    this.#state = state ?? this.#state;
    for (const each of batch.commands)
      if (each.kind === 'flush') this.#decisions.set(each.group, each);
    this.#recipients.follow(batch.at, state);
    for (const { scheduled, undelivered } of this.#running.values())
      for (const each of scheduled)
        if (!this.#recipients.isOnCall(each) && scheduled.delete(each)) undelivered.delete(each);
    const ticks = new Set<Flush>();
    for (const transition of transitions) {
      this.#follow(transition, index, batch.at);
      if (transition.kind === 'decision') {
        this.#noteOffCall(transition.flush, index);
        this.#noteSkippedWait(transition.flush, batch.at);
        if (transition.flush.isOffTick !== true) ticks.add(transition.flush);
      }
      // `state` is the state after the entry, in which a reload may have given the groups of these ticks other keys.
      if (transition.kind === 'config') ticks.clear();
    }
    if (state === undefined) return;
    for (const tick of ticks) this.#expectNextStep(state, tick, index);
    for (const [alert] of entries(state.acks)) {
      if (!this.#acknowledged.has(alert)) throw new LawBroken(ONE_OCCURRENCE, alert);
    }
  }

  /** Checks that no step is overdue or undelivered. Call it when the faults have been over for some time. */
  expectOnTime(state: State | undefined): void {
    const now = this.#at;
    for (const [key, { pausedAt, undelivered }] of this.#running) {
      if (pausedAt !== undefined) continue;
      if (offTickAt(state && get(state.groups, key)) < now - LATE_MS_MAX)
        throw new LawBroken(NEXT_STEP, `${key} is overdue`);
      for (const [integration, since] of undelivered) {
        if (since < now - DELIVERED_WITHIN_MS - this.#bundles.waitMsMax)
          throw new LawBroken(NOT_LOST, `${key} has not reached ${integration}`);
      }
    }
  }

  #noteOffCall({ escalation }: Flush, index: number): void {
    for (const { integration, isOffCall } of escalation?.next?.reached ?? []) {
      const { settings = '' } = recipientOf(this.#config, integration)?.integration ?? {};
      if (isOffCall === true) this.#offCall.set(settings, index);
    }
  }

  #follow(transition: Transition, index: number, at: number): void {
    if (transition.kind === 'config') {
      [this.#config, this.#reloadedAt] = [transition.config, index];
    } else if (transition.kind === 'escalationMoved') {
      this.#onMove(transition);
    } else if (transition.kind === 'firing') {
      // An alert that fires again after a dip returns to its escalation. An acknowledgement of the occurrence before
      // the dip still applies to it.
      if (!this.#dipped.delete(transition.fingerprint))
        this.#fired.set(transition.fingerprint, index);
      this.#opened.set(transition.fingerprint, index);
      this.#resolved.delete(transition.fingerprint);
      if (this.#requestedInDip.delete(transition.fingerprint))
        this.#requested.add(transition.fingerprint);
    } else if (transition.kind === 'resolved') {
      this.#resolved.add(transition.fingerprint);
      if (transition.cause === 'page expired') this.#count('test page expired');
      if (!this.#acknowledged.delete(transition.fingerprint))
        this.#dipped.add(transition.fingerprint);
    } else if (transition.kind === 'acknowledged') {
      if (transition.isRestored === true) this.#fired.delete(transition.fingerprint);
      const { comment, isHeld } = transition.ack;
      // A hold is meant to cover later occurrences. `HoldLaws` checks its bounds.
      if (isHeld !== true && (this.#fired.get(transition.fingerprint) ?? 0) > Number(comment))
        throw new LawBroken(ONE_OCCURRENCE, `${transition.fingerprint} at ${index}`);
      this.#acknowledged.add(transition.fingerprint);
      if (transition.actor?.kind === 'sms' && transition.isRestored !== true)
        this.#onAnswer(comment, index);
    } else if (transition.kind === 'stepRequested') {
      this.#requested.add(transition.fingerprint);
      if (this.#resolved.has(transition.fingerprint)) {
        this.#count('step requested in a dip');
        this.#requestedInDip.add(transition.fingerprint);
        this.#dipped.add(transition.fingerprint);
      }
      if (transition.actor?.kind === 'sms') this.#onAnswer(transition.author, index);
    } else if (transition.kind === 'pageOpened') {
      this.#count('page opened');
    } else if (transition.kind === 'admin') {
      this.#count(`audited: ${transition.action}`);
    } else if (transition.kind === 'unacknowledged') {
      this.#count(`acknowledgement ended: ${transition.cause}`);
      this.#acknowledged.delete(transition.fingerprint);
      if (transition.cause === 'by hand' && this.#resolved.has(transition.fingerprint)) {
        this.#count('acknowledgement withdrawn in a dip');
        this.#dipped.add(transition.fingerprint);
      }
      this.#opened.set(transition.fingerprint, index);
    } else if (transition.kind === 'escalationEnded') {
      this.#count(`escalation ended: ${transition.cause}`);
      if (transition.cause === 'reload')
        throw new LawBroken(SAME_MEANING, `${transition.group} has ended`);
      this.#running.delete(transition.group);
    } else if (transition.kind === 'escalationPaused' || transition.kind === 'escalationResumed') {
      this.#onPause(transition, at);
    } else if (transition.kind === 'escalated') this.#onStep(transition, at);
    else if (transition.kind === 'notification') this.#onNotification(transition, index);
  }

  /** If only some alerts of an escalation move, the escalation continues in the old group and in the new group. */
  #onMove({ escalation, from, group }: TransitionOf<'escalationMoved'>): void {
    this.#count('escalation moved');
    const running = this.#running.get(from);
    const left = this.#state && get(this.#state.groups, from)?.escalation;
    if (left === undefined || left.alerts.some((each) => escalation.alerts.includes(each)))
      this.#running.delete(from);
    if (running !== undefined) this.#running.set(group, structuredClone(running));
  }

  /**
   * Records that a decision has ended a step's wait early, because the step reached nobody. This is checked now, because
   * a channel may work again before the next step.
   */
  #noteSkippedWait({ escalation, group }: Flush, at: number): void {
    const next = escalation?.next ?? null;
    const running = this.#running.get(group);
    if (next === null || running === undefined || next.nextAt > at) return;
    if (this.#reachesNoPerson(next, running))
      this.#running.set(group, { ...running, nextAt: next.nextAt });
  }

  #onAnswer(answer: string, index: number): void {
    if ((this.#answers.get(answer) ?? index) !== index)
      throw new LawBroken(NO_REPLAY, `${answer} again at ${index}`);
    this.#answers.set(answer, index);
    this.#count('answer taken');
  }

  /**
   * Checks that a pause postpones the next step by no more than the length of the pause. Then the times for which an
   * alert fires add up to the waits of the steps.
   */
  #onPause(
    { escalation, group, kind }: TransitionOf<'escalationPaused' | 'escalationResumed'>,
    at: number,
  ): void {
    const running = this.#running.get(group);
    // A request for the next step creates an escalation, which can pause before the leader has taken that step.
    const isRequested =
      escalation.isStepRequested === true ||
      escalation.alerts.some((each) => this.#requested.has(each));
    if (running === undefined && isRequested) return;
    if (running === undefined)
      throw new LawBroken(ONCE, `${group} pauses or resumes without a start`);
    const { pausedAt = at, ...rest } = {
      ...running,
      delivered: new Map<string, Delivered>(),
      deliveredFrom: at,
    };
    if (kind === 'escalationPaused') {
      this.#count('escalation paused');
      this.#running.set(group, { ...rest, nextAt: escalation.nextAt, pausedAt: at });
      return;
    }
    this.#count('escalation resumed');
    const { nextAt, round, step } = escalation;
    const latest = Math.max(at, running.nextAt + at - pausedAt) + LATE_MS_MAX;
    if (round !== running.round || step !== running.step || nextAt > latest)
      throw new LawBroken(CLIMBS, `${group} resumes at step ${step}, with the next at ${nextAt}`);
    const undelivered = new Map([...running.undelivered.keys()].map((each) => [each, at]));
    this.#running.set(group, { ...rest, nextAt: running.nextAt, undelivered });
  }

  #onStep({ escalation, group }: TransitionOf<'escalated' | 'escalationEnded'>, at: number): void {
    const { nextAt, round, step } = escalation;
    const steps = this.#config.escalations?.[0]?.steps ?? [];
    const before = this.#running.get(group);
    const position = (each: { readonly round: number; readonly step: number }): number =>
      (each.round - 1) * steps.length + each.step;
    // A person may ask for the next step of a muted alert, which the escalation then does not list.
    const { muted = [], verdicts = [] } = this.#decisions.get(group) ?? {};
    const alerts = [...escalation.alerts, ...muted.map(({ fingerprint }) => fingerprint)];
    const isRequested = alerts.filter((each) => this.#requested.delete(each)).length > 0;
    if (isRequested) this.#count('step requested');
    const to = position(escalation);
    // After an acknowledgement, a request continues where the escalation had ended.
    const from = before === undefined ? (isRequested ? to - 1 : 0) : position(before);
    const facts = `${group} takes step ${step} of round ${round}`;
    const isEarly = !isRequested && at < (before?.nextAt ?? 0);
    if (to <= from || (isEarly && !this.#reachesNoPerson(escalation, before)))
      throw new LawBroken(ONCE, facts);
    // A step may be skipped only if it has nobody to notify, which can happen only with a schedule.
    for (let skipped = from; skipped < to - 1; skipped++) {
      const named = integrationsOf(this.#config, steps[skipped % steps.length]?.notify);
      if (named.length + this.#recipients.scheduledIn(skipped % steps.length).length > 0)
        throw new LawBroken(NOT_LOST, facts);
      this.#count('step skipped');
    }
    const { startedAt = at, undelivered = new Map<string, number>() } = before ?? {};
    const scheduled = before?.scheduled ?? new Set<string>();
    // A step notifies an integration now, or soon if the integration is busy.
    const notified = [
      ...verdicts.filter(({ notify }) => notify),
      ...escalation.reached.filter(({ dueAt }) => dueAt !== 0),
    ].map(({ integration }) => recipientOf(this.#config, integration)?.integration.settings);
    for (const each of this.#recipients.scheduledIn(step - 1)) {
      if (!notified.includes(each)) throw new LawBroken(NOT_LOST, `${facts} without ${each}`);
      if (!undelivered.has(each)) scheduled.add(each);
      undelivered.set(each, undelivered.get(each) ?? at);
      this.#count('step taken for a person on call');
    }
    for (const each of integrationsOf(this.#config, steps[step - 1]?.notify))
      if (scheduled.delete(each) || !undelivered.has(each)) undelivered.set(each, at);
    this.#running.set(group, {
      startedAt,
      round,
      step,
      nextAt,
      paged: escalation.reached.filter((each) => each.round === round && each.step === step),
      undelivered,
      scheduled,
      delivered: new Map(),
      deliveredFrom: at,
    });
    this.#count('step taken');
  }

  /**
   * Whether a step has paged people, but none of their channels is left. A channel drops out if it has
   * an obstacle or has rejected the page, or if its person is off call.
   */
  #reachesNoPerson(
    { reached }: Pick<Escalation, 'reached'>,
    last?: Pick<Running, 'paged' | 'round' | 'step'>,
  ): boolean {
    const state = this.#state;
    const ofStep = reached.filter((each) => each.round === last?.round && each.step === last.step);
    // If the next step pages the same person again, `reached` lists that person only under the next step.
    const pagedAgain = (last?.paged ?? []).filter(({ integration }) =>
      ofStep.every((each) => each.integration !== integration),
    );
    const ofPeople = [...ofStep, ...pagedAgain].filter(
      (each) => recipientOf(this.#config, each.integration)?.receiver.isPerson,
    );
    const offCall = new Set(
      reached
        .filter((each) => each.isOffCall === true)
        .map((each) => receiverOfKey(each.integration)),
    );
    const isObstructed = (key: string): boolean =>
      state !== undefined && hasObstacle(state, key, (row) => get(state.obstacles, row));
    return (
      ofPeople.length > 0 &&
      ofPeople.every(
        ({ integration, status }) =>
          status === 'refused' ||
          isObstructed(integration) ||
          offCall.has(receiverOfKey(integration)),
      )
    );
  }

  #onNotification({ givenUp, id, row }: TransitionOf<'notification'>, index: number): void {
    const running = this.#running.get(row.group);
    const { afterMs = 0, settings = '' } =
      recipientOf(this.#config, row.integration)?.integration ?? {};
    const decidedAt = Number.parseInt(id, 10);
    if (typeof givenUp?.replacedBy === 'string')
      this.#owedSince.set(givenUp.replacedBy, this.#owedSince.get(id) ?? row.decidedAt);
    const last = running?.delivered.get(settings);
    // A person who has been off call since the last page is paged again by the hand-over, whatever a reload did.
    const isBack = (this.#offCall.get(settings) ?? 0) > (last?.index ?? Infinity);
    if (decidedAt === index && NEW_ALERT_REASONS.includes(row.reason) && !row.uncertain && !isBack)
      this.#expectNewAlert(last, row, `${id} to ${row.integration}`);
    if (row.status === 'delivered' || row.status === 'unconfirmed') {
      this.#count(`${row.status}: ${row.reason}`);
      for (const { undelivered } of this.#escalationsIn(row))
        if (row.decidedAt >= (undelivered.get(settings) ?? Infinity)) undelivered.delete(settings);
      // A notification that was owed before the step and its `after` belongs to an earlier step, and does not count.
      const since = Math.min(row.decidedAt, this.#owedSince.get(id) ?? Infinity);
      if (since >= (running?.deliveredFrom ?? Infinity) + afterMs)
        running?.delivered.set(settings, { index: decidedAt, row });
    }
    // The carrier has refused a page that it had accepted, so that page may be sent again.
    if (row.status === 'rejected' && last?.index === decidedAt) running?.delivered.delete(settings);
    const isOnCall = running?.scheduled.has(settings) === true && running.undelivered.has(settings);
    const excuses = ['escalation paused', 'alerts changed', ...(isOnCall ? [] : ['off call'])];
    // A step that waits for a chat's digest stays in `undelivered` until that digest is delivered.
    const { held } = (this.#state && get(this.#state.groups, row.group)) ?? {};
    const receiver = recipientOf(this.#config, row.integration)?.receiver;
    const isHeld =
      held?.[row.integration] !== undefined && receiver !== undefined && isChat(receiver);
    const isExcused = isHeld || excuses.includes(givenUp?.cause ?? '');
    const isDropped =
      row.reason === 'escalation step' && givenUp?.replacedBy === null && !isExcused;
    if (isDropped && row.decidedAt >= (running?.startedAt ?? Infinity))
      throw new LawBroken(NOT_LOST, `${id} to ${row.integration}: ${givenUp.cause}`);
  }

  /** Returns the escalations whose steps a notification delivers. A chat may get the steps of several groups in a digest. */
  #escalationsIn({ firing, group, integration, reason }: Notification): readonly Running[] {
    const receiver = recipientOf(this.#config, integration)?.receiver;
    const isDigestOfChat = reason === 'digest' && receiver !== undefined && isChat(receiver);
    const isListed = (key: string): boolean =>
      firing.some((each) => this.#state && get(this.#state.groups, key)?.alerts.includes(each));
    return [...this.#running].flatMap(([key, running]) =>
      key === group || (isDigestOfChat && isListed(key)) ? running : [],
    );
  }

  /** Checks that a notification after a reload has an alert that the last notification before the reload lacked. */
  #expectNewAlert(last: Delivered | undefined, row: Notification, facts: string): void {
    const { firing } = row;
    if (last === undefined || last.index > this.#reloadedAt || firing.length === 0) return;
    // A step's notification may repeat an earlier notification that had another reason, because it had to wait for its
    // `after` or for a running attempt.
    const stepOf = ({ onCall, reason }: Notification): string =>
      `${reason} ${onCall?.round} ${onCall?.step}`;
    if (row.reason === 'escalation step' && stepOf(row) !== stepOf(last.row)) return;
    const isKnown = (alert: string): boolean =>
      last.row.firing.includes(alert) && (this.#opened.get(alert) ?? 0) < last.index;
    if (firing.every(isKnown)) throw new LawBroken(SAME_MEANING, `${facts} repeats a page`);
  }

  /**
   * Checks at a tick that a group with an open alert has a running escalation. Alerts that became open since the
   * previous tick are ignored, because they may have been folded after this tick was decided.
   */
  #expectNextStep(state: State, { firing, group, verdicts }: Flush, index: number): void {
    if (this.#config.route.escalation === undefined && !group.includes('subscription=')) return;
    const since = this.#ticked.get(group) ?? 0;
    this.#ticked.set(group, index);
    if (verdicts.some(({ reason }) => reason === 'nobody is on call')) return;
    const open = firing.find(
      (alert) =>
        (this.#opened.get(alert) ?? 0) < since &&
        get(state.alerts, alert)?.resolved === false &&
        get(state.acks, alert) === undefined,
    );
    if (open === undefined) return;
    this.#count('tick with an open alert');
    const escalation = get(state.groups, group)?.escalation;
    if (escalation === undefined || escalation.pause !== undefined)
      throw new LawBroken(NEXT_STEP, `${open} in ${group} at ${index}`);
  }
}
