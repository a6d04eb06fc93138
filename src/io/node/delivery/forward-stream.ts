/**
 * What the leader forwards to one target: each change of an alert at once, and all firing alerts once in a period.
 *
 * Promise: one request is under way at a time, and has its alerts as they are in the state when it is made, so no older
 * request follows a newer one. An alert whose row is gone was released, and gets no end. A replaced alert is
 * forwarded as firing until its successors end, because the target would notify its end as a recovery. The queues hold fingerprints of
 * alerts, each once.
 */

import { isOver } from '../../../projections/life-cycle/successors.ts';
import { notifiedAlert } from '../../../projections/notifications/contents.ts';
import type { Forward } from '../../../projections/notifications/forwards.ts';
import { handOverMs, handOverOf } from '../../../projections/shards/hand-over.ts';
import { valueOf } from '../../../projections/series/values.ts';
import type { Alert, State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { changedDirectories, changesIn } from '../../../projections/store/table-changes.ts';
import { entries, get } from '../../../projections/store/table.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { DeliveryResult, ForwardedAlert } from '../../ports/notifier.ts';
import type { Clock, Logger } from '../../ports/system.ts';

/** Alerts of each queue in one request, so that changes and refreshes never wait for one another. */
const BATCH = 256;
const RETRY_MS = { first: 250, most: 5_000 };

const NOTHING_LEFT: DeliveryResult = { result: 'delivered', status: 0, detail: 'forwarded before' };

export interface ForwardStreamModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly state: () => State;
  /** Never rejects. */
  readonly push: (forward: Forward, alerts: readonly ForwardedAlert[]) => Promise<DeliveryResult>;
}

export class ForwardStream {
  #forward: Forward;
  readonly #modules: ForwardStreamModules;
  /** The state up to which changes are queued. */
  #seen: Pick<State, 'alerts' | 'groups'> | null = null;
  readonly #changed = new Set<string>();
  readonly #stale = new Set<string>();
  /** Attempts of notifications. Each gets the result of sending all that is queued. */
  #waiting: { firing: readonly string[]; settle: (result: DeliveryResult) => void }[] = [];
  #refreshedAtMs = -Infinity;
  #retryAtMs = -Infinity;
  #failures = 0;
  #isFailing = false;
  #isRunning = false;
  #isClosed = false;

  constructor(forward: Forward, modules: ForwardStreamModules) {
    this.#forward = forward;
    this.#modules = modules;
  }

  /** Sends what is due. `forward` is that of the applied configuration. */
  tick(forward: Forward): void {
    const { clock, state } = this.#modules;
    if (forward.integration.settings !== this.#forward.integration.settings) {
      this.#refreshedAtMs = this.#retryAtMs = -Infinity;
    }
    this.#forward = forward;
    const hasWork =
      this.#changed.size + this.#stale.size > 0 ||
      this.#seen?.alerts !== state().alerts ||
      this.#isRefreshDue();
    if (hasWork && clock.monotonicMs() >= this.#retryAtMs) void this.#run();
  }

  /** The attempt of a notification: refreshes its firing alerts. Its ends are queued or sent already. */
  attempt(firing: readonly string[]): Promise<DeliveryResult> {
    return new Promise((settle) => {
      this.#waiting.push({ firing, settle });
      void this.#run();
    });
  }

  /** Waiting attempts get `result`. */
  close(result: DeliveryResult): void {
    this.#isClosed = true;
    this.#settle(result);
  }

  #isRefreshDue(): boolean {
    const sinceMs = this.#modules.clock.monotonicMs() - this.#refreshedAtMs;
    return this.#stale.size === 0 && sinceMs >= this.#forward.periodMs;
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const { clock, push } = this.#modules;
    let result = NOTHING_LEFT;
    while (!this.#isClosed) {
      await finishedInTurns(clock, this.#collect());
      const batch = [...taken(this.#changed), ...taken(this.#stale)];
      const alerts = this.#alertsOf(new Set(batch));
      const sent = alerts.length === 0 ? null : await push(this.#forward, alerts);
      if (this.#isClosed || (sent !== null && !this.#isTaken(sent, batch))) break;
      if (sent !== null && result.result === 'delivered') result = sent;
      if (this.#stale.size > 0 || this.#changed.size > 0) continue;
      // An attempt that came during the request has not queued its alerts yet.
      if (this.#waiting.some(({ firing }) => firing.length > 0)) continue;
      // An end may have come with it.
      if (this.#waiting.length > 0 && this.#hasUnseenFor(batch)) continue;
      this.#settle(result);
      break;
    }
    this.#isRunning = false;
  }

  #hasUnseenFor(batch: readonly string[]): boolean {
    return batch.length > 0 && this.#seen?.alerts !== this.#modules.state().alerts;
  }

  /** Whether the target has dealt with a batch. If not, it is queued again. */
  #isTaken(sent: DeliveryResult, batch: readonly string[]): boolean {
    const { clock, logger } = this.#modules;
    const { detail, result, status } = sent;
    const integration = this.#forward.key;
    if (result !== 'delivered' && !this.#isFailing) {
      logger.warn('failed to forward alerts', { integration, status, detail });
    }
    this.#isFailing = result !== 'delivered';
    if (result === 'delivered' || sent.refusedAlerts !== undefined) {
      if (this.#failures > 0) {
        logger.info('forwarding alerts again', { integration });
        // The target may have restarted without its alerts.
        this.#refreshedAtMs = -Infinity;
      }
      this.#failures = 0;
      return true;
    }
    for (const fingerprint of batch) this.#changed.add(fingerprint);
    const pauseMs = Math.min(RETRY_MS.most, RETRY_MS.first * 2 ** this.#failures++);
    this.#retryAtMs = clock.monotonicMs() + pauseMs;
    this.#settle(sent);
    return false;
  }

  #settle(result: DeliveryResult): void {
    for (const { settle } of this.#waiting.splice(0)) settle(result);
  }

  *#collect(): Steps<void> {
    const { clock, state } = this.#modules;
    const [seen, now] = [this.#seen, state()];
    this.#seen = { alerts: now.alerts, groups: now.groups };
    if (seen !== null) yield* this.#queueChanges(seen, now);
    if (this.#isRefreshDue()) {
      this.#refreshedAtMs = clock.monotonicMs();
      for (const [fingerprint, alert] of entries(now.alerts)) {
        yield;
        // The leader before may not have sent an end.
        if (isOver(alert) && seen !== null) continue;
        if (this.#isRouted(now, alert)) this.#stale.add(fingerprint);
      }
    }
    for (const attempt of this.#waiting) {
      for (const fingerprint of attempt.firing) {
        yield;
        if (get(now.alerts, fingerprint)?.resolved === false) this.#stale.add(fingerprint);
      }
      attempt.firing = [];
    }
  }

  *#queueChanges(seen: Pick<State, 'alerts' | 'groups'>, now: State): Steps<void> {
    for (const position of changedDirectories(seen.alerts, now.alerts)) {
      for (const { after, before, key } of changesIn(seen.alerts, now.alerts, position)) {
        if (after === undefined) {
          this.#changed.delete(key);
          continue;
        }
        const wasRouted = before !== undefined && this.#isRouted(seen, before);
        const isNews =
          before === undefined ||
          isOver(before) !== isOver(after) ||
          (isOver(after)
            ? before.startsAt !== after.startsAt
            : !wasRouted || before.annotations !== after.annotations);
        // An alert can end and leave its group between two looks.
        if (isNews && ((wasRouted && isOver(after)) || this.#isRouted(now, after))) {
          this.#changed.add(key);
        }
      }
      yield;
    }
  }

  /** By its route, or because a step or a fallback has reached the integration. */
  #isRouted({ groups }: Pick<State, 'groups'>, alert: Alert): boolean {
    const { key, receiver } = this.#forward;
    return alert.groups.some((each) => {
      const group = get(groups, each);
      if (group === undefined) return false;
      return group.receiver === receiver || (group.told[key] ?? group.owed[key]) !== undefined;
    });
  }

  #alertsOf(fingerprints: ReadonlySet<string>): readonly ForwardedAlert[] {
    const state = this.#modules.state();
    const { integration, leaseMs } = this.#forward;
    return [...fingerprints].flatMap((fingerprint) => {
      const alert = get(state.alerts, fingerprint);
      if (alert === undefined || (isOver(alert) && !integration.sendResolved)) return [];
      const waitMs = handOverMs(state, alert);
      return {
        ...notifiedAlert(fingerprint, alert, isOver(alert), valueOf(state, alert)),
        livesMs: leaseMs + (waitMs ?? 0),
        waitMs,
        higher: alert.origin?.higher,
        handOver: handOverOf(state, alert),
      };
    });
  }
}

/** Removes the oldest of a queue. */
function taken(queue: Set<string>): readonly string[] {
  const first: string[] = [];
  for (const fingerprint of queue) {
    queue.delete(fingerprint);
    if (first.push(fingerprint) === BATCH) break;
  }
  return first;
}
