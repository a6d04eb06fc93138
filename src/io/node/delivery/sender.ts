/**
 * Sends owed notifications: attempt committed → connected → leadership confirmed → sent → outcome
 * committed.
 *
 * Promise: nothing is sent before its attempt is in the log, and nothing unless a quorum has just
 * confirmed that this process leads (the notifiers ensure this); the outcome of each attempt is
 * proposed, and if this process cannot do it, the next leader records `unknown`. The number of
 * concurrent attempts is bounded, in total and for each integration, so that one slow receiver
 * cannot delay the others.
 */

import {
  OWN_FAULT_STATUS,
  receiptProblem,
  type Attempt,
  type Outcome,
} from '../../../commands/delivery.ts';
import { LIMITS } from '../../../commands/limits.ts';
import { receiptFor } from '../../../projections/notifications/notifications.ts';
import { hasRule } from '../../../projections/rules.ts';
import { keyOf } from '../../../projections/notifications/uncertain-deliveries.ts';
import { routeLabelsOf } from '../../../projections/match/route-labels.ts';
import type { Notification, State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { openAttemptsInSteps } from '../../../projections/views.ts';
import { ackUrlOf, withoutToken } from '../../lib/ack-links.ts';
import { Canceller } from '../../lib/cancellation.ts';
import type { Confirmation, Delivery, DeliveryResult, Notifier } from '../../ports/notifier.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import { integrationAt } from './integrations.ts';
import { OutcomeBatch } from './outcome-batch.ts';
import { inTurn } from '../../lib/turns.ts';

/** Attempts that begin in one turn of the event loop: their work is done before the next turn. */
const BEGUN_PER_TURN = 64;

/** The longest time of an attempt, also with a longer time-out of its receiver. */
const SEND_MS_MAX = 5 * 60_000;

export interface SenderOptions {
  readonly node: string;
  readonly clusterId: string;
  /** The external URL of this cluster if the configuration has none. */
  readonly externalUrl: () => string;
}

export interface SenderModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly state: () => State;
  /** Resolves once a quorum has said whether this node leads. */
  readonly confirmLeadership: () => Promise<Confirmation>;
  /** Appends outcomes to the log, in one entry where they fit. */
  readonly report: (outcomes: readonly Outcome[]) => void;
  /**
   * Called when an attempt has shown whether this process can connect to the receiver of an
   * integration.
   */
  readonly onConnect: (integration: string, isConnected: boolean) => void;
}

interface UnderWay {
  readonly integration: string;
  readonly cancel: Canceller;
}

export class Sender {
  readonly #options: SenderOptions;
  readonly #modules: SenderModules;
  /** By attempt, those that this process started. */
  readonly #underWay = new Map<string, UnderWay>();
  /** Attempts that are committed and not started yet. At most as many as may run. */
  readonly #waiting: (() => void)[] = [];
  /** How many were begun in this turn of the event loop, and whether there is time for more. */
  #begunCount = 0;
  #isTurnOver: () => boolean = () => false;
  readonly #outcomes: OutcomeBatch;

  constructor(options: SenderOptions, modules: SenderModules) {
    this.#options = options;
    this.#modules = modules;
    this.#outcomes = new OutcomeBatch(modules);
  }

  /** The integration of each attempt that is under way. */
  underWay(): readonly string[] {
    return Array.from(this.#underWay.values(), ({ integration }) => integration);
  }

  /** Outcomes for attempts whose process has ended; a new leader records them first. */
  *orphans(): Steps<readonly Outcome[]> {
    const open = yield* openAttemptsInSteps(this.#modules.state());
    const known = new Set(this.#underWay.keys());
    for (const outcome of this.#outcomes.waiting) {
      known.add(attemptKey(outcome.notification, outcome.try));
    }
    return open
      .filter(({ id, notification: { tries } }) => {
        // Some may have ended while the others were checked.
        return !known.has(attemptKey(id, tries)) && this.#isOpen(id, tries);
      })
      .map(({ id, notification }) => ({
        kind: 'outcome',
        notification: id,
        try: notification.tries,
        result: 'unknown',
        status: this.#ownFault(),
        detail: `${notification.node} stopped before it could say`,
        tookMs: 0,
      }));
  }

  /** Proposes outcomes of {@link orphans} like those of its own attempts. */
  report(outcomes: readonly Outcome[]): void {
    if (outcomes.length > 0) this.#modules.report(outcomes);
  }

  /** Sends the notification of a committed attempt, unless the fold ignored the attempt. */
  start(attempt: Attempt): void {
    const id = attempt.notification;
    const notification = get(this.#modules.state().notifications, id);
    if (notification === undefined || !this.#isOpen(id, attempt.try)) return;
    const cancel = new Canceller();
    const { integration } = notification;
    this.#underWay.set(attemptKey(id, attempt.try), { integration, cancel });
    this.#waiting.push(() => void this.#send(id, notification, cancel));
    if (this.#begunCount === 0) this.#begin();
    else if (this.#mayBegin()) this.#beginOne();
  }

  #mayBegin(): boolean {
    return this.#begunCount < BEGUN_PER_TURN && !this.#isTurnOver();
  }

  /**
   * Starts waiting attempts. Hundreds of attempts may be committed at once, and the texts and the
   * connection of each take a millisecond, so heartbeats are handled between them.
   */
  #begin(): void {
    inTurn(this.#modules.clock, (isOver) => {
      this.#isTurnOver = isOver;
      do this.#beginOne();
      while (this.#waiting.length > 0 && this.#mayBegin());
    });
    this.#modules.clock.after(0, () => {
      this.#begunCount = 0;
      if (this.#waiting.length > 0) this.#begin();
    });
  }

  #beginOne(): void {
    this.#begunCount++;
    this.#waiting.shift()?.();
  }

  #ownFault(): number {
    return hasRule(this.#modules.state(), 'failures') ? OWN_FAULT_STATUS : 0;
  }

  #isOpen(id: string, tries: number): boolean {
    const notification = get(this.#modules.state().notifications, id);
    return notification?.status === 'trying' && notification.tries === tries;
  }

  /** Resolves when nothing is under way, or after `waitMs`. */
  async drain(waitMs: number): Promise<void> {
    const { clock } = this.#modules;
    const until = clock.monotonicMs() + waitMs;
    while (this.#underWay.size > 0 && clock.monotonicMs() < until) {
      await new Promise<void>((resolve) => clock.after(20, resolve));
    }
    for (const { cancel } of this.#underWay.values()) cancel.abort();
  }

  async #send(id: string, notification: Notification, cancel: Canceller): Promise<void> {
    const { clock, onConnect } = this.#modules;
    const startedAt = clock.monotonicMs();
    const result = this.#readable(await this.#deliver(id, notification, cancel));
    this.#underWay.delete(attemptKey(id, notification.tries));
    if (result.connected !== undefined) onConnect(notification.integration, result.connected);
    const outcome: Outcome = {
      kind: 'outcome',
      notification: id,
      try: notification.tries,
      result: result.result,
      status: result.status,
      detail: result.detail.slice(0, LIMITS.detail).toWellFormed(),
      tookMs: Math.round(clock.monotonicMs() - startedAt),
      ...this.#answerOf(notification, result),
    };
    this.#outcomes.add(outcome, this.#underWay.size === 0);
  }

  /** Until an upgrade is finalized, `accepted` is recorded as `delivered`, because earlier builds cannot read it. */
  #readable(sent: DeliveryResult): DeliveryResult {
    if (sent.result !== 'accepted' || hasRule(this.#modules.state(), 'followedMessages'))
      return sent;
    return { ...sent, result: 'delivered', receipt: undefined };
  }

  /**
   * The further fields of a result. Fields that cannot be stored are left out, because the outcome
   * must be recorded.
   */
  #answerOf(
    { integration }: Notification,
    { result, retryAfterMs = 0, receipt }: DeliveryResult,
  ): Pick<Outcome, 'retryAfterMs' | 'receipt'> {
    if (result === 'retry' && retryAfterMs > 0) {
      return { retryAfterMs: Math.min(Math.ceil(retryAfterMs), LIMITS.retryAfterMs) };
    }
    if ((result !== 'delivered' && result !== 'accepted') || receipt === undefined) return {};
    const problem = receiptProblem(receipt);
    if (problem === null) return { receipt };
    this.#modules.logger.warn('failed to store receipt', { integration, problem });
    return {};
  }

  async #deliver(
    id: string,
    notification: Notification,
    cancel: Canceller,
  ): Promise<DeliveryResult> {
    const { clock, confirmLeadership, logger, notifiers, state } = this.#modules;
    const command = state().config?.command;
    const integration = integrationAt(state(), notification.integration);
    if (command === undefined || integration === undefined) {
      return {
        result: 'rejected',
        status: 0,
        detail: 'the live configuration has no such receiver',
      };
    }
    const notifier = notifiers.get(integration.type);
    if (notifier === undefined) {
      return {
        result: 'rejected',
        status: 0,
        detail: `this build cannot send ${integration.type}`,
      };
    }
    let isStale = false;
    const externalUrl = command.externalUrl ?? this.#options.externalUrl();
    const ackUrl = ackUrlOf(state(), externalUrl, id, notification);
    const delivery: Delivery = {
      id,
      notification,
      try: notification.tries,
      idempotencyKey: `${this.#options.clusterId}/${keyOf(id, notification)}`,
      receipt: receiptFor(state(), notification),
      uncertainForMs: uncertainForMs(state(), notification),
      settings: integration.settings,
      externalUrl,
      ackUrl,
      templates: command.templates,
      ...routeLabelsOf(command, notification),
      // A node that lost leadership and regained it may not send for an attempt that another leader
      // has ended.
      confirm: async () => {
        const confirmed = await confirmLeadership();
        const isFresh = (): boolean => {
          isStale = !confirmed.isFresh() || !this.#isOpen(id, notification.tries);
          return !isStale;
        };
        return { isFresh };
      },
    };
    let cancelTimer = (): void => undefined;
    const isOverdue = new Promise<DeliveryResult>((resolve) => {
      cancelTimer = clock.after(SEND_MS_MAX, () => {
        cancel.abort();
        resolve({ result: 'unknown', status: 0, detail: 'no answer in five minutes' });
      });
    });
    try {
      const sent = await Promise.race([notifier.send(delivery, cancel), isOverdue]);
      const result = { ...sent, detail: withoutToken(sent.detail, ackUrl) };
      // Nothing was sent, so this is not a failure of the receiver.
      const isOurs = isStale && result.result === 'retry' && result.status === 0;
      return isOurs ? { ...result, status: this.#ownFault() } : result;
    } catch (error) {
      // A notifier never rejects; if it does nevertheless, this is a bug and not an answer.
      logger.error('notifier failed', { integration: notification.integration, error });
      return { result: 'unknown', status: 0, detail: withoutToken(String(error), ackUrl) };
    } finally {
      cancelTimer();
    }
  }
}

/**
 * The key of one attempt: another process may have made the next one while this one has no answer
 * yet.
 */
function attemptKey(id: string, tries: number): string {
  return `${id}/${tries}`;
}

/** For a notification whose attempt has begun. The uncertain attempt may be of one that it replaced. */
function uncertainForMs(
  { groups, notifications }: State,
  { group, integration, lastAt: startedAt }: Notification,
): number | undefined {
  const doubt = get(groups, group)?.doubts?.[integration];
  if (doubt === undefined) return undefined;
  const attempts = get(notifications, doubt.notification)?.attempts ?? [];
  // A row keeps only its last attempts; the oldest of them followed the uncertain one.
  const last = attempts.findLast(({ result }) => result.startsWith('unknown')) ?? attempts[0];
  return last === undefined ? undefined : Math.max(0, startedAt - last.startedAt - last.tookMs);
}
