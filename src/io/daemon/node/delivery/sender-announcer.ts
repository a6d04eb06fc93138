/**
 * Announces this cluster as a sender to the targets of its `forward_configs`, so that they notice if it dies.
 *
 * Guarantees:
 * - A confirmed leader announces immediately and then once per period, whether or not there are alerts.
 * - A target that is no longer configured gets a goodbye, which is retried for one minute.
 * - Each target has at most one request in flight.
 * - For a while after a reload, and whenever the target suggests it, an announcement also asks for the series that have
 *   moved to this shard. Their alerts then keep firing even if the series send no more readings.
 * - A failed announcement is logged, and shown in the status until an announcement succeeds.
 */

import { Canceller } from '#base/lib/cancellation.ts';
import {
  announcementText,
  movedAnswerSchema,
  SENDER_HEADER,
  type Announcement,
  type MovedAnswer,
} from '#base/ports/announcement.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { DeliveryResult, Notifier } from '#base/ports/notifier.ts';
import type { FailedAnnouncement } from '#base/ports/status.ts';
import type { Command } from '#commands/command.ts';
import type { Config } from '#commands/config/config.ts';
import { CLUSTER_MARK_LENGTH, SENDER_KEEP_MS, senderName } from '#commands/input/senders.ts';
import { FORWARD, forwardsOf } from '#fold/alerting/notifications/forwards.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { DispatcherModules } from './dispatcher.ts';

const ANNOUNCEMENTS_PER_REFRESH = 4;
const PERIOD_MS_MIN = 1_000;
const GOODBYE_MS = 60_000;
/**
 * How long after a reload to keep asking for moved series. The other shards may reload this much later. Each query
 * makes the target walk over all its alerts.
 */
const ASKING_MS = 600_000;
const QUERIES_PER_LEASE = 4;
/** The assumed time between two readings, used to turn `for: N of M` into a duration. */
const READING_MS = 60_000;
const NO_ALERTS = new TextEncoder().encode('[]');

interface AnnouncerModules extends Pick<
  DispatcherModules,
  'confirmLeadership' | 'logger' | 'state'
> {
  readonly clock: Pick<DispatcherModules['clock'], 'monotonicMs' | 'now'>;
  readonly notifiers: ReadonlyMap<string, Pick<Notifier, 'post'>>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

interface Target {
  readonly settings: string;
  integration: string;
  failure: FailedAnnouncement | null;
  announcement: Announcement;
  dueMs: number;
  /** When to give up on the goodbye and forget the target. Infinity while the target is configured. */
  endsMs: number;
  isBusy: boolean;
  /** When to ask the target for moved series next, and the cursor from which to continue. */
  askMs: number;
  moved: string;
}

export class SenderAnnouncer {
  readonly #clusterId: string;
  readonly #modules: AnnouncerModules;
  /** The targets, keyed by this cluster's sender name and the target's settings. */
  readonly #targets = new Map<string, Target>();
  #config: Config | undefined;
  /** The log index at which the current configuration file was applied. */
  #configIndex = -1;
  #asksUntilMs = 0;

  constructor(clusterId: string, modules: AnnouncerModules) {
    this.#clusterId = clusterId;
    this.#modules = modules;
  }

  /**
   * Called on every tick. A follower tracks the targets too, because it may become leader and have to send a goodbye.
   */
  tick(isServing: boolean): void {
    const config = this.#modules.state().config?.command.config;
    const nowMs = this.#modules.clock.monotonicMs();
    if (config !== undefined && config !== this.#config) this.#follow(config, nowMs);
    for (const [key, target] of this.#targets) {
      if (target.isBusy) continue;
      if (target.endsMs <= nowMs) this.#targets.delete(key);
      else if (!isServing) [target.dueMs, target.failure] = [0, null];
      else if (target.dueMs <= nowMs) void this.#send(target, nowMs);
    }
  }

  /** Returns the targets to which this node's latest announcement failed. */
  failures(): readonly FailedAnnouncement[] {
    return [...this.#targets.values()].flatMap(({ failure }) => failure ?? []);
  }

  #follow(config: Config, nowMs: number): void {
    const { shard } = config;
    const { index } = configOf(this.#modules.state());
    // Ask after every reload, because `shard` may have changed and changed back since the last tick.
    if (index !== this.#configIndex)
      this.#asksUntilMs = shard === undefined ? 0 : nowMs + ASKING_MS;
    [this.#config, this.#configIndex] = [config, index];
    const announcement = announcementOf(this.#modules.state(), this.#clusterId);
    const kept = new Set<Target>();
    if (announcement !== null) {
      for (const forward of forwardsOf(config)) {
        const { settings } = forward.integration;
        const key = JSON.stringify([announcement.name, settings]);
        const fresh = { settings, announcement, dueMs: 0, endsMs: Infinity, askMs: 0, moved: '' };
        const before = this.#targets.get(key) ?? { isBusy: false, failure: null };
        const target = Object.assign(before, fresh, { integration: forward.key });
        this.#targets.set(key, target);
        kept.add(target);
      }
    }
    for (const target of this.#targets.values()) {
      if (kept.has(target) || target.endsMs !== Infinity) continue;
      const { name, shards } = target.announcement;
      const successors = shard === undefined || shard.of.includes(name) ? shards : shard.of;
      target.announcement = { ...target.announcement, signal: 'goodbye', shards: successors };
      [target.dueMs, target.endsMs] = [0, nowMs + GOODBYE_MS];
    }
  }

  async #send(target: Target, nowMs: number): Promise<void> {
    const { confirmLeadership: confirm, notifiers } = this.#modules;
    const { announcement, settings } = target;
    [target.isBusy, target.dueMs] = [true, nowMs + announcement.periodMs];
    const isAsking =
      announcement.signal === 'alive' &&
      target.askMs <= nowMs &&
      (nowMs < this.#asksUntilMs || target.moved !== '');
    const asked = isAsking ? { ...announcement, moved: target.moved } : announcement;
    let text = '';
    const posting = {
      path: 'api/v2/alerts',
      headers: { [SENDER_HEADER]: announcementText(asked) },
      body: () => NO_ALERTS,
      confirm,
      onAnswer: (body: string) => void (text = body),
    };
    const answer = await notifiers.get(FORWARD)?.post?.(settings, posting, new Canceller());
    if (isAsking && answer?.result === 'delivered')
      await this.#proposeMovedSeries(target, text, nowMs);
    // Extend the asking period, because a target that is down may still have the alerts when it comes back.
    else if (isAsking) this.#asksUntilMs = nowMs + ASKING_MS;
    else if (text !== '' && movedIn(text).shouldAsk === true)
      this.#asksUntilMs = Math.max(this.#asksUntilMs, nowMs + announcement.refreshMs);
    if (answer !== undefined) this.#report(target, answer);
    target.isBusy = false;
    if (answer?.result === 'retry') target.dueMs = Math.min(target.dueMs, nowMs + PERIOD_MS_MIN);
    if (answer?.result !== 'delivered' || announcement.signal === 'alive') return;
    if (target.announcement === announcement) target.endsMs = 0;
    // Announce to the other targets at once. Their settings may lead to the same cluster, which must not be left with
    // the goodbye.
    for (const other of this.#targets.values()) other.dueMs = 0;
  }

  /** Logs the first failure, each change of the failure's status, and the first success after a failure. */
  #report(target: Target, { detail, result, status }: DeliveryResult): void {
    const { clock, logger } = this.#modules;
    const { failure, integration } = target;
    if (result === 'delivered') {
      if (failure !== null) logger.info('announcing this cluster again', { integration });
      target.failure = null;
      return;
    }
    if (failure?.status !== status) {
      logger.warn('failed to announce this cluster', { integration, status, detail });
    }
    target.failure = { integration, since: failure?.since ?? clock.now(), status, detail };
  }

  /**
   * Proposes the moved series in a target's answer as a `takeOver` command. If the proposal is refused, the next
   * announcement asks for the same series again.
   */
  async #proposeMovedSeries(target: Target, text: string, nowMs: number): Promise<void> {
    const { announcement } = target;
    const { next, series } = movedIn(text);
    if (series.length > 0) {
      const { ok } = await this.#modules.propose([{ kind: 'takeOver', series }]);
      if (!ok || target.announcement !== announcement) return;
    }
    const hasMore = next !== null && next > target.moved;
    target.moved = hasMore ? next : '';
    if (hasMore) target.dueMs = 0;
    else target.askMs = nowMs + announcement.refreshMs / QUERIES_PER_LEASE;
  }
}

/**
 * Parses the moved series in a target's answer. Returns none for any other body, such as Alertmanager's empty answer.
 */
function movedIn(text: string): MovedAnswer {
  try {
    return movedAnswerSchema.parse(JSON.parse(text));
  } catch {
    return { series: [], next: null };
  }
}

/**
 * Returns what to announce. Null if there is no target, or if this shard is on standby, since no target should then
 * expect it.
 */
function announcementOf(state: State, clusterId: string): Announcement | null {
  const { config } = configOf(state).command;
  const forwards = forwardsOf(config);
  const { shard } = config;
  if (forwards.length === 0 || shard?.of.includes(shard.name) === false) return null;
  // All targets get the same announcement, because several targets may be members of one cluster.
  const refreshMs = Math.min(...forwards.map(({ periodMs }) => periodMs));
  return {
    name: senderName(config, clusterId),
    signal: 'alive',
    cluster: clusterId.slice(-CLUSTER_MARK_LENGTH),
    periodMs: Math.max(PERIOD_MS_MIN, Math.round(refreshMs / ANNOUNCEMENTS_PER_REFRESH)),
    refreshMs: Math.max(...forwards.map(({ leaseMs }) => leaseMs)),
    settleMs: Math.max(1, Math.min(SENDER_KEEP_MS, settleMsOf(state))),
    shards: shard?.of ?? [],
  };
}

/** Returns the longest time that a cluster with an empty state needs to raise an alert for an ongoing problem. */
function settleMsOf(state: State): number {
  const { checks, heartbeats = [], monitors } = configOf(state).command.config;
  const longest = (all: readonly number[]): number => all.reduce((a, b) => Math.max(a, b), 0);
  const rules = monitors.flatMap(({ ruleGroups = [] }) => ruleGroups);
  const waits = [
    ...checks.map(({ condition, forMs }) => forMs + condition.missingMs),
    ...Array.from(
      expressionChecksOf(state).byId.values(),
      ({ check, formula }) =>
        check.forMs + formula.longestMs + (check.among?.readings ?? 0) * READING_MS,
    ),
    ...heartbeats.map(({ graceMs, intervalMs }) => intervalMs + graceMs),
    ...rules.flatMap((group) => group.rules.map(({ forMs }) => forMs + group.intervalMs)),
  ];
  return longest(waits) + longest(monitors.map(({ intervalMs }) => intervalMs));
}
