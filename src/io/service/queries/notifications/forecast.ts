/**
 * Finds out who would be notified of an alert, and when. It fires the alert in a throw-away copy of the state, and runs the
 * leader's decisions and the fold on that copy in virtual time. So it has no rules of its own about who is paged.
 *
 * In the copy, nobody answers, every message arrives, and the other alerts keep firing. Nothing is sent or stored.
 */

import { nextCronTime } from '#base/lib/time/cron.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Command } from '#commands/command.ts';
import { integrationKey } from '#commands/config/config.ts';
import { fingerprint, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import type { Attempt } from '#commands/notifications/delivery.ts';
import { nextCommandsInterruptibly, nextWakeAt } from '#decisions/next-commands.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { beginFiring, withLinks } from '#fold/alerting/alerts/alerts.ts';
import { messageOfAttempt } from '#fold/alerting/bundles/bundles.ts';
import { AttemptQueue } from '#fold/alerting/notifications/attempt-queue.ts';
import { escalatesIn } from '#fold/alerting/on-call/directory.ts';
import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import { Projection } from '#fold/projection.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import { THIS_BUILD } from '#state/reducers.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { NameIndex } from '#state/store/name-index.ts';
import { existing, get } from '#state/store/table.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Forecast, ForecastMessage } from '../../api/routing.ts';
import { forecastStart, type ForecastStart } from './forecast-start.ts';

/** A forecast ends after this time, even if the alert is still muted or nobody has come on call. */
const HORIZON_MS = DAY_MS;
/**
 * A forecast also ends after this much work, because a group may be huge or may tick every second. Each turn of the leader
 * counts as {@link TURN_WORK}, and each firing alert in a decision counts as 1.
 */
const WORK_MAX = 200_000;
const TURN_WORK = 25;

/** `index` is the log index of the state. */
export function* forecastOf(
  at: StateAtTime,
  index: number,
  labels: Labels,
): Interruptible<Forecast> {
  const start = yield* forecastStart(at, labels);
  return yield* new ForecastRun(at, index, start).run();
}

class ForecastRun {
  readonly #at: StateAtTime;
  readonly #start: ForecastStart;
  readonly #fingerprint: string;
  readonly #projection: Projection;
  readonly #messages: ForecastMessage[] = [];
  /** The pairs of a step and an integration that `#messages` has. A later round or a reminder is not listed again. */
  readonly #listed = new Set<string>();
  /** The round and the step at which the alert has joined the escalation of each group, by the key of the group. */
  readonly #joinedAt = new Map<string, Pick<Escalation, 'round' | 'step'>>();
  #ack: Forecast['ack'] = null;
  #index: number;
  #now: number;
  #work = 0;

  constructor(at: StateAtTime, index: number, start: ForecastStart) {
    this.#at = at;
    this.#start = start;
    this.#fingerprint = fingerprint(start.alert.labels);
    // The copy folds no reading, so it needs no index of the names of series.
    this.#projection = new Projection(start.state, THIS_BUILD, new NameIndex());
    this.#index = index;
    this.#now = at.now;
  }

  get #state(): State {
    return this.#projection.state;
  }

  *run(): Interruptible<Forecast> {
    const stored = get(this.#state.alerts, this.#fingerprint);
    const isFiring = stored?.resolved === false;
    yield* this.#deliver(this.#start.openAttempts);
    if (!isFiring) {
      const alert = withLinks(this.#start.alert, stored);
      yield* this.#projection.suppose(++this.#index, this.#now, (tx) =>
        beginFiring(tx, this.#fingerprint, alert, { check: null, value: null, pushedBy: null }),
      );
    }
    const isComplete = yield* this.#lead();
    return {
      isFiring,
      ack: this.#ack,
      messages: this.#messages,
      endsAfterMs: Math.min(HORIZON_MS, this.#now - this.#at.now),
      isComplete,
    };
  }

  /** Does what a leader does, until the alert has had a whole round. Returns false if a limit ends the forecast earlier. */
  *#lead(): Interruptible<boolean> {
    const { receivers } = configOf(this.#state).command.config;
    const types = receivers.flatMap(({ integrations }) => integrations.map(({ type }) => type));
    const leader = {
      node: 'forecast',
      integrationTypes: new Set(types),
      localTimeIn: this.#at.localTimeIn,
      nextCronTime,
      underWay: [],
      queue: new AttemptQueue(),
      holdUntil: 0,
    };
    while (this.#now <= this.#at.now + HORIZON_MS && this.#work < WORK_MAX) {
      this.#work += TURN_WORK;
      const options = { ...leader, appliedAt: this.#now };
      const commands = yield* nextCommandsInterruptibly(this.#state, this.#now, options);
      if (commands.length > 0) {
        yield* this.#append(commands);
        yield* this.#deliver(commands.filter((command) => command.kind === 'attempt'));
        continue;
      }
      this.#noteAlert();
      const { groups } = existing(this.#state.alerts, this.#fingerprint);
      if (groups.every((key) => this.#hasHadRound(key))) return true;
      this.#now = Math.max(this.#now + 1, nextWakeAt(this.#state, this.#now, leader));
    }
    return false;
  }

  *#append(commands: readonly Command[]): Interruptible<void> {
    for (const command of commands)
      if (command.kind === 'flush') this.#work += command.firing.length + command.muted.length;
    yield* this.#projection.foldInterruptibly(++this.#index, { at: this.#now, commands });
  }

  /** Lets the message of each attempt arrive at once. */
  *#deliver(attempts: readonly Attempt[]): Interruptible<void> {
    const outcomes: Command[] = [];
    for (const attempt of attempts) {
      yield;
      const message = messageOfAttempt(this.#state, attempt);
      if (message === undefined) continue;
      const [notification, { carries = [notification], tries }] = message;
      for (const id of carries) this.#noteMessage(existing(this.#state.notifications, id));
      const arrival = { result: 'delivered', status: 200, detail: '', tookMs: 0 } as const;
      outcomes.push({ kind: 'outcome', notification, try: tries, ...arrival });
    }
    if (outcomes.length > 0) yield* this.#append(outcomes);
  }

  #noteMessage(notification: Notification): void {
    const { firing, integration, onCall, reason, receiver } = notification;
    if (isNotice(reason) || !firing.includes(this.#fingerprint)) return;
    const isQuiet = isSilent(notification);
    const step = onCall?.step ?? null;
    const policy = step === null ? null : (onCall?.escalation ?? null);
    const key = JSON.stringify([integration, isQuiet, policy, step]);
    if (this.#listed.has(key)) return;
    this.#listed.add(key);
    const afterMs = this.#now - this.#at.now;
    this.#messages.push({ afterMs, receiver, integration, isQuiet, policy, step });
  }

  /** Notes who has acknowledged the alert, and which escalations the alert has joined. */
  #noteAlert(): void {
    const { acks, alerts, groups } = this.#state;
    const ack = get(acks, this.#fingerprint);
    if (ack !== undefined) this.#ack ??= { author: ack.author, isHeld: ack.isHeld === true };
    for (const key of existing(alerts, this.#fingerprint).groups) {
      const { escalation } = existing(groups, key);
      if (ack === undefined && escalation?.alerts.includes(this.#fingerprint))
        this.#joinedAt.getOrInsert(key, escalation);
    }
  }

  /** Whether the alert fires already, and one of these integrations got it from the group before the forecast began. */
  #wasToldBefore(key: string, integrations: readonly string[]): boolean {
    const { alerts, groups } = this.#at.state;
    const told = get(groups, key)?.told ?? {};
    return (
      get(alerts, this.#fingerprint)?.resolved === false &&
      integrations.some((each) => told[each]?.firing.includes(this.#fingerprint))
    );
  }

  /** Whether a group has notified its receiver of the alert, and has taken each step of its policy for the alert. */
  #hasHadRound(key: string): boolean {
    const state = this.#state;
    const group = existing(state.groups, key);
    const routing = routingOf(configOf(state).command.config);
    const channels = integrationsOf(routing, group.receiver).map((each) =>
      integrationKey(group.receiver, each),
    );
    const isReceiverNotified =
      channels.length === 0 ||
      this.#wasToldBefore(key, channels) ||
      this.#messages.some(({ receiver }) => receiver === group.receiver);
    const isWaiting = Object.keys({ ...group.owed, ...group.held }).length > 0;
    if (!isReceiverNotified || isWaiting) return false;
    const hasPolicy = routeOfGroup(state, group).route.escalation !== undefined;
    if (!hasPolicy || !escalatesIn(get(state.alerts, this.#fingerprint), group)) return true;
    const first = this.#joinedAt.get(key);
    if (first === undefined || group.escalation === undefined) return false;
    const { reached, round, step } = group.escalation;
    const roundsNeeded = step >= first.step ? 1 : 2;
    // A channel with `after` may still be waiting when the next round begins.
    return (
      round >= first.round + roundsNeeded && reached.every(({ status }) => status !== 'waiting')
    );
  }
}
