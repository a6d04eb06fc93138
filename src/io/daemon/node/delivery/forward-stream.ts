/**
 * Forwards alerts from the leader to one target: each change of an alert immediately, and all firing alerts once per
 * period.
 *
 * Guarantees:
 * - Only one request is in flight at a time, and it carries the alerts as they are in the state when it is built. So an
 *   older version of an alert never follows a newer version.
 * - If an alert's row is gone, the alert was released, and no resolution is sent for it.
 * - A replaced alert is forwarded as firing until its successors resolve. Otherwise the target would notify its
 *   resolution as a recovery.
 * - The queues hold each alert's fingerprint at most once.
 */

import { runInTurns } from '#base/lib/turns.ts';
import type { DeliveryResult, ForwardedAlert } from '#base/ports/notifier.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { isOver } from '#fold/alerting/life-cycle/successors.ts';
import { notifiedAlert } from '#fold/alerting/notifications/contents.ts';
import type { Forward } from '#fold/alerting/notifications/forwards.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { changedDirectories, changesIn } from '#state/store/table-changes.ts';
import { entries, get } from '#state/store/table.ts';
import { handOverMs, handOverOf } from '#views/shard-hand-over.ts';

/**
 * The most alerts that one request takes from each of the two queues, so that changes and refreshes never block each
 * other.
 */
const BATCH = 256;
const RETRY_MS = { first: 250, most: 5_000 };

const NOTHING_LEFT: DeliveryResult = { result: 'delivered', status: 0, detail: 'forwarded before' };

export interface ForwardStreamModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly state: () => State;
  /** Sends `alerts` to the target. Never rejects. */
  readonly push: (forward: Forward, alerts: readonly ForwardedAlert[]) => Promise<DeliveryResult>;
}

export class ForwardStream {
  #forward: Forward;
  readonly #modules: ForwardStreamModules;
  /** The state whose changes have already been queued. */
  #seen: Pick<State, 'alerts' | 'groups'> | null = null;
  readonly #changed = new Set<string>();
  readonly #stale = new Set<string>();
  /** The notification attempts that wait. Each gets the result of sending everything that is queued. */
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

  /** Sends the changes and refreshes that are due. `forward` comes from the currently applied configuration. */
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

  /**
   * Performs a notification attempt by refreshing its `firing` alerts. Its resolved alerts have already been queued or
   * sent as changes.
   */
  attempt(firing: readonly string[]): Promise<DeliveryResult> {
    return new Promise((settle) => {
      this.#waiting.push({ firing, settle });
      void this.#run();
    });
  }

  /** Closes the stream. Waiting attempts get `result`. */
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
      await runInTurns(clock, this.#collect());
      const batch = [...takeBatch(this.#changed), ...takeBatch(this.#stale)];
      const alerts = this.#alertsOf(new Set(batch));
      const sent = alerts.length === 0 ? null : await push(this.#forward, alerts);
      if (this.#isClosed || (sent !== null && !this.#isTaken(sent, batch))) break;
      if (sent !== null && result.result === 'delivered') result = sent;
      if (this.#stale.size > 0 || this.#changed.size > 0) continue;
      // An attempt that arrived during the request has not queued its alerts yet.
      if (this.#waiting.some(({ firing }) => firing.length > 0)) continue;
      // The state may have changed during the request, with a resolution that a waiting attempt is about.
      if (this.#waiting.length > 0 && this.#hasUnseenFor(batch)) continue;
      this.#settle(result);
      break;
    }
    this.#isRunning = false;
  }

  #hasUnseenFor(batch: readonly string[]): boolean {
    return batch.length > 0 && this.#seen?.alerts !== this.#modules.state().alerts;
  }

  /** Returns whether the target has handled `batch`. If it has not, queues the batch again. */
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
        // Refresh all alerts, because the target may have restarted and lost them.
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

  *#collect(): Interruptible<void> {
    const { clock, state } = this.#modules;
    const seen = this.#seen;
    const now = state();
    this.#seen = { alerts: now.alerts, groups: now.groups };
    if (seen !== null) yield* this.#queueChanges(seen, now);
    if (this.#isRefreshDue()) {
      this.#refreshedAtMs = clock.monotonicMs();
      for (const [fingerprint, alert] of entries(now.alerts)) {
        yield;
        // Only the first refresh includes resolved alerts. It needs them because the previous leader may not have sent
        // their resolution.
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

  *#queueChanges(seen: Pick<State, 'alerts' | 'groups'>, now: State): Interruptible<void> {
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
        // Use the old routing too, because an alert can resolve and leave its group between two comparisons.
        if (isNews && ((wasRouted && isOver(after)) || this.#isRouted(now, after))) {
          this.#changed.add(key);
        }
      }
      yield;
    }
  }

  /**
   * Whether `alert` goes to this target, by its route or because an escalation step or a fallback has reached the
   * integration.
   */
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
        unrecovered: isOver(alert) ? alert.unrecovered : undefined,
      };
    });
  }
}

/** Removes and returns the oldest fingerprints of `queue`, at most {@link BATCH}. */
function takeBatch(queue: Set<string>): readonly string[] {
  const first: string[] = [];
  for (const fingerprint of queue) {
    queue.delete(fingerprint);
    if (first.push(fingerprint) === BATCH) break;
  }
  return first;
}
