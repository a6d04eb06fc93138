/**
 * Announces this cluster to the targets of its `forward_configs`, so that they notice when it dies.
 *
 * Promise: a confirmed leader announces at once and then each period, with or without alerts. A target that is no longer
 * configured gets a goodbye if it answers within a minute. Each target has one request at a time. For a while after a reload,
 * and whenever the target suggests it, an announcement also asks for the series that have moved here, so that their alerts outlast
 * their silence. An announcement that fails is logged, and is in the status until one succeeds.
 */

import type { Command } from '../../../commands/command.ts';
import type { Config } from '../../../commands/config.ts';
import { CLUSTER_MARK_LENGTH, SENDER_KEEP_MS, senderName } from '../../../commands/senders.ts';
import { expressionChecksOf } from '../../../projections/conditions/compiled-checks.ts';
import { configOf } from '../../../projections/match/routing.ts';
import type { State } from '../../../projections/state.ts';
import { FORWARD, forwardsOf } from '../../../projections/notifications/forwards.ts';
import { announcementText, movedAnswerSchema, SENDER_HEADER } from '../../ports/announcement.ts';
import type { Announcement, MovedAnswer } from '../../ports/announcement.ts';
import type { Proposed } from '../../ports/ingest.ts';
import { Canceller } from '../../lib/cancellation.ts';
import type { DeliveryResult, Notifier } from '../../ports/notifier.ts';
import type { FailedAnnouncement } from '../../ports/status.ts';
import type { SenderModules } from './sender.ts';

const ANNOUNCEMENTS_PER_REFRESH = 4;
const PERIOD_MS_MIN = 1_000;
const GOODBYE_MS = 60_000;
/** The other shards may reload this much later, and an earlier release as the target does not say so. Each question is a walk over the target's alerts. */
const ASKING_MS = 600_000;
const QUESTIONS_PER_LEASE = 4;
/** The usual time between two readings, for `for: N of M`. */
const READING_MS = 60_000;
const NO_ALERTS = new TextEncoder().encode('[]');

interface AnnouncerModules extends Pick<SenderModules, 'confirmLeadership' | 'logger' | 'state'> {
  readonly clock: Pick<SenderModules['clock'], 'monotonicMs' | 'now'>;
  readonly notifiers: ReadonlyMap<string, Pick<Notifier, 'post'>>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

interface Target {
  readonly settings: string;
  integration: string;
  failure: FailedAnnouncement | null;
  announcement: Announcement;
  dueMs: number;
  /** Infinity while it is configured. */
  endsMs: number;
  isBusy: boolean;
  /** When it is asked for moved series, and from which position on. */
  askMs: number;
  moved: string;
}

export class SenderAnnouncer {
  readonly #clusterId: string;
  readonly #modules: AnnouncerModules;
  /** By the name of this sender and the settings. */
  readonly #targets = new Map<string, Target>();
  #config: Config | undefined;
  /** The log index of the file's configuration. */
  #configIndex = -1;
  #asksUntilMs = 0;

  constructor(clusterId: string, modules: AnnouncerModules) {
    this.#clusterId = clusterId;
    this.#modules = modules;
  }

  /** Called with every tick. A follower tracks the targets too, because it may have to say the goodbye. */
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

  /** The targets whose last announcement by this node has failed. */
  failures(): readonly FailedAnnouncement[] {
    return [...this.#targets.values()].flatMap(({ failure }) => failure ?? []);
  }

  #follow(config: Config, nowMs: number): void {
    const { shard } = config;
    const { index } = configOf(this.#modules.state());
    // After every reload, because `shard` may have changed and changed back since the last tick.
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
    if (isAsking && answer?.result === 'delivered') await this.#takeOver(target, text, nowMs);
    // A target that is down may still have the alerts afterwards.
    else if (isAsking) this.#asksUntilMs = nowMs + ASKING_MS;
    else if (text !== '' && movedIn(text).shouldAsk === true)
      this.#asksUntilMs = Math.max(this.#asksUntilMs, nowMs + announcement.refreshMs);
    if (answer !== undefined) this.#report(target, answer);
    target.isBusy = false;
    if (answer?.result === 'retry') target.dueMs = Math.min(target.dueMs, nowMs + PERIOD_MS_MIN);
    if (answer?.result !== 'delivered' || announcement.signal === 'alive') return;
    if (target.announcement === announcement) target.endsMs = 0;
    // Other settings may lead to the same cluster, which must not keep the goodbye.
    for (const other of this.#targets.values()) other.dueMs = 0;
  }

  /** Logs the first failure, each other status after it, and the first success. */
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

  /** A refused page is asked for again with the next announcement. */
  async #takeOver(target: Target, text: string, nowMs: number): Promise<void> {
    const { announcement } = target;
    const { next, series } = movedIn(text);
    if (series.length > 0) {
      const { ok } = await this.#modules.propose([{ kind: 'takeOver', series }]);
      if (!ok || target.announcement !== announcement) return;
    }
    const hasMore = next !== null && next > target.moved;
    target.moved = hasMore ? next : '';
    if (hasMore) target.dueMs = 0;
    else target.askMs = nowMs + announcement.refreshMs / QUESTIONS_PER_LEASE;
  }
}

/** Alertmanager answers with an empty body. */
function movedIn(text: string): MovedAnswer {
  try {
    return movedAnswerSchema.parse(JSON.parse(text));
  } catch {
    return { series: [], next: null };
  }
}

/** Null without a target, and for a shard on standby, which nobody should miss. */
function announcementOf(state: State, clusterId: string): Announcement | null {
  const { config } = configOf(state).command;
  const [forwards, { shard }] = [forwardsOf(config), config];
  if (forwards.length === 0 || shard?.of.includes(shard.name) === false) return null;
  // One announcement serves all targets, because several may be one cluster.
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

/** The longest time in which an empty state raises an alert whose cause lasts. */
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
