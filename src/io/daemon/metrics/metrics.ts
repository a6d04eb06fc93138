/**
 * The metrics of a node, in the text format of Prometheus. Their names must not change (docs/reference/metrics.md), because
 * users' dashboards and alerts depend on them.
 *
 * Every possible label set starts at 0 from the first scrape, so that Prometheus misses no increase. Values from the
 * state are read at each scrape. Nothing is added to the global registry of prom-client.
 */

import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { AppliedEntry, NodeHandle, NodeObserver, StateLimitName } from '#base/ports/node.ts';
import type { SnapshotWritten } from '#base/ports/snapshots.ts';
import type { TransferReason, MonitorReport } from '#base/ports/status.ts';
import { TROUBLE_KINDS, type Trouble } from '#base/ports/troubles.ts';
import { UNREADABLE_STATUS, type Outcome } from '#commands/notifications/delivery.ts';
import { downConnections } from '#fold/alerting/answers/connections.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import { unmatchedChecks } from '#fold/sources/conditions/check-census.ts';
import { alertsReachingNobody } from '#service/queries/alerts/reach.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { failingRuleNames } from '#views/census/rules.ts';
import { unknownChecks, type UnknownChecks } from '#views/census/unknown.ts';
import { alertmanagerNames, type AlertmanagerNames } from './alertmanager-names.ts';
import {
  failingGauges,
  reachGauges,
  ruleGauges,
  senderGauges,
  unknownGauges,
  unmatchedGauges,
} from './attention-gauges.ts';
import { backupGauges, type WatchedBackups } from './backup-gauges.ts';
import {
  connectionCounters,
  type HistoryResult,
  type ConnectionReasons,
} from './connection-counters.ts';
import { eventLoopLag } from './event-loop.ts';
import { intakeMetrics, type CountRequest } from './intake-metrics.ts';
import { journalGauges, type JournalFigures } from './journal-gauges.ts';
import { memoryGauges, type ProcessMemory } from './memory-gauges.ts';
import { MetricSet } from './metric-set.ts';
import { monitorCounters } from './monitor-counters.ts';
import { nodeGauges } from './node-gauges.ts';
import { failingReplicas, replicaGauges, type FailingReplica } from './replica-gauges.ts';
import {
  countsInterruptibly,
  escalationsInterruptibly,
  mutedInterruptibly,
} from './state-counts.ts';
import {
  omittedByLimit,
  refusedByLimit,
  stateLimitGauges,
  type OmittingLimit,
} from './state-limits.ts';

export interface MetricsOptions {
  readonly version: string;
  readonly revision: string;
  /** Types of integrations that this build can send, such as `webhook`. */
  readonly integrations: readonly string[];
  /** Reasons for which readings are dropped. */
  readonly dropReasons: readonly string[];
  /** The names of the limits at which HTTP requests are rejected or truncated. */
  readonly limits: readonly string[];
  /** The possible reasons for refusing and for closing an HTTP connection. */
  readonly connectionReasons: ConnectionReasons;
  readonly memory?: ProcessMemory;
}

export interface Metrics extends NodeObserver {
  ticked(lateMs: number): void;
  transferring(reason: TransferReason): void;
  refused(limit: StateLimitName, count: number): void;
  omitted(limit: OmittingLimit, count: number): void;
  readonly contentType: string;
  /** Counts the rows of the state. Run it before `text`, which reports these counts. */
  count(): Interruptible<void>;
  /** Returns all current values in the text format of Prometheus. */
  text(): Promise<string>;
  /** Registers the metrics that are read from `node` and its state. They are absent until this is called. */
  watch(node: NodeHandle): void;
  /**
   * Adds an input, such as the carbon listener, that counts its own dropped readings. Each scrape calls `drops` for the
   * totals by reason.
   */
  watchDrops(drops: () => Readonly<Record<string, number>>): void;
  /** Registers the metrics of the monitors that run on this node. Each scrape calls `read`. */
  watchMonitors(read: () => readonly MonitorReport[]): void;
  /** Sets the source of the journal's metrics. Each scrape calls `read`. */
  watchJournal(read: () => JournalFigures): void;
  /** Sets the source of the metrics of `--backup-dir`. */
  watchBackups(backups: WatchedBackups): void;
  /** Sets the source of `tocsin_trouble`. Each scrape calls `read`. */
  watchTroubles(read: () => readonly Trouble[]): void;
  readingsDropped(reason: string, count: number): void;
  alertsReceived(count: number, resolvedCount: number): void;
  alertsInvalid(count: number): void;
  readonly intakeRequest: CountRequest;
  overLimit(limit: string): void;
  bytesInFlight(bytes: number): void;
  eventStreams(count: number): void;
  historyAsked(result: HistoryResult): void;
  connectionsOpen(count: number): void;
  connectionRefused(reason: string): void;
  connectionClosed(reason: string): void;
  /**
   * Records a reload of the configuration: whether it was applied, and when, in epoch milliseconds.
   */
  configReloaded(ok: boolean, at: number | null): void;
  /** Records when this node last merged into another cluster, in epoch milliseconds. */
  merged(at: number): void;
  /** Records when this node last continued alone in a new epoch, in epoch milliseconds. */
  recovered(at: number): void;
}

/** The Alertmanager version whose API Tocsin implements. The dashboard karma requires at least 0.22. */
const ALERTMANAGER_VERSION = '0.28.0';

export function createMetrics(options: MetricsOptions, registry = new Registry()): Metrics {
  const metrics = new MetricSet(registry);
  buildInfo(options, metrics);
  memoryGauges(options.memory, metrics);
  let readJournal = (): JournalFigures | null => null;
  journalGauges(() => readJournal(), metrics);
  const watchBackups = backupGauges(metrics);
  const watchTroubles = troubleGauge(metrics);
  const counts = counters(options, metrics);
  const drops: (() => Readonly<Record<string, number>>)[] = [];
  droppedReadings(options, counts.dropped, drops, metrics);
  const refused = refusedByLimit(metrics);
  const omitted = omittedByLimit(metrics);
  const alertmanager = alertmanagerNames(options.integrations, metrics);
  let watched: NodeHandle | null = null;
  let muted = 0;
  let escalations = 0;
  let reachingNobody = 0;
  let unmatched: readonly string[] = [];
  let unknown: UnknownChecks = { names: [], instances: new Map() };
  let failingRules: readonly string[] = [];
  let replicas: readonly FailingReplica[] = [];
  const connections = connectionCounters(options.connectionReasons, metrics);
  const ticked = eventLoopLag(metrics.registers);
  return {
    contentType: registry.contentType,
    *count() {
      if (watched === null) return;
      unmatched = yield* unmatchedChecks(watched.view().state);
      unknown = yield* unknownChecks(watched.view().state, watched.time().at);
      failingRules = yield* failingRuleNames(watched.view().state);
      replicas = yield* failingReplicas(watched.view().state);
      yield* countsInterruptibly(watched.view().state, watched.time().at);
      muted = yield* mutedInterruptibly(watched.view().state, watched.time().at);
      escalations = yield* escalationsInterruptibly(watched.view().state);
      reachingNobody = yield* countReachingNobody(watched);
      yield* deliveriesInterruptibly(watched.view().state);
    },
    text: () => registry.metrics(),
    watch: (node) => {
      watched = node;
      nodeGauges(node, options.integrations, () => muted, metrics);
      stateLimitGauges(node, metrics);
      reachGauges(() => reachingNobody, metrics);
      unmatchedGauges(() => unmatched, metrics);
      unknownGauges(() => unknown, metrics);
      ruleGauges(() => failingRules, metrics);
      replicaGauges(() => replicas, metrics);
      senderGauges(() => node.view().state, metrics);
      onCallGauges(node, () => escalations, metrics);
    },
    watchJournal: (read) => void (readJournal = read),
    watchBackups,
    watchTroubles,
    watchDrops: (read) => void drops.push(read),
    watchMonitors: (read) => {
      monitorCounters(read, metrics.registers);
      failingGauges(read, metrics);
    },
    readingsDropped: (reason, count) => {
      counts.dropped.set(reason, (counts.dropped.get(reason) ?? 0) + count);
    },
    alertsReceived: (count, resolvedCount) => {
      counts.alertsReceived.inc(count);
      alertmanager.alertsReceived(count - resolvedCount, resolvedCount);
    },
    alertsInvalid: (count) => {
      counts.alertsInvalid.inc(count);
      alertmanager.alertsInvalid(count);
    },
    intakeRequest: intakeMetrics(() => watched?.view().state, metrics.registers),
    overLimit: (limit) => counts.overLimit.inc({ limit }),
    bytesInFlight: (bytes) => counts.bytesInFlight.set(bytes),
    eventStreams: (count) => connections.eventStreams.set(count),
    historyAsked: (result) => connections.history.inc({ result }),
    connectionsOpen: (count) => connections.open.set(count),
    connectionRefused: (reason) => connections.refused.inc({ reason }),
    connectionClosed: (reason) => connections.closed.inc({ reason }),
    configReloaded: (ok, at) => {
      counts.reloadOk.set(ok ? 1 : 0);
      if (ok && at !== null) counts.reloadedAt.set(at / 1000);
      alertmanager.configReloaded(ok, at);
    },
    recovered: (at) => counts.recoveredAt.set(at / 1000),
    merged: (at) => counts.mergedAt.set(at / 1000),
    ticked,
    appended: (seconds) => counts.append.observe(seconds),
    applied: (entry) => {
      countEntry(entry, counts, watched?.isServing() === true ? alertmanager : null);
    },
    refused: (limit, count) => refused.inc({ limit }, count),
    remembered: (count) => counts.alertsRemembered.inc(count),
    omitted: (limit, count) => omitted.inc({ limit }, count),
    transferring: (reason) => counts.transfers.inc({ reason }),
    snapshotTaken: ({ tookMs }: SnapshotWritten) => counts.snapshot.observe(tookMs / 1000),
  };
}

function troubleGauge(metrics: MetricSet): Metrics['watchTroubles'] {
  let read = (): readonly Trouble[] => [];
  const help =
    'Whether this node has a trouble of this kind. tocsin status shows its consequence and its remedy.';
  metrics.readGauge('tocsin_trouble', help, ['kind'], () => {
    const present = new Set(read().map(({ kind }) => kind));
    return TROUBLE_KINDS.map((kind) => [{ kind }, present.has(kind) ? 1 : 0]);
  });
  return (source) => void (read = source);
}

function* countReachingNobody(node: NodeHandle): Interruptible<number> {
  const { at, offsetMs } = node.time();
  const found = yield* alertsReachingNobody({
    state: node.view().state,
    now: at,
    localTimeIn: (time, zone) => localTimeIn(time + offsetMs, zone),
  });
  return found?.count ?? 0;
}

function onCallGauges(node: NodeHandle, escalations: () => number, metrics: MetricSet): void {
  metrics.readGauges({
    tocsin_alerts_acknowledged: [
      'Firing alerts that are acknowledged.',
      () => node.view().state.acks.size,
    ],
    tocsin_escalations_running: ['Groups with a running escalation.', escalations],
    tocsin_answer_connections_down: [
      'Connections to ntfy, Slack, Telegram or Twilio over which no answer can arrive.',
      () => downConnections(node.view().state).length,
    ],
  });
}

function buildInfo({ version, revision }: MetricsOptions, metrics: MetricSet): void {
  new Gauge({
    name: 'tocsin_build_info',
    help: 'Build information; the value is always 1.',
    labelNames: ['version', 'revision', 'nodeversion'],
    registers: metrics.registers,
  }).set({ version, revision, nodeversion: process.version }, 1);
  new Gauge({
    name: 'alertmanager_build_info',
    help: 'Alertmanager version whose API is served; the value is always 1.',
    labelNames: ['version', 'revision', 'branch', 'goversion'],
    registers: metrics.registers,
  }).set({ version: ALERTMANAGER_VERSION, revision, branch: '', goversion: '' }, 1);
}

const RESULTS: readonly Outcome['result'][] = ['delivered', 'retry', 'rejected', 'unknown'];

const TRANSFER_REASONS: readonly TransferReason[] = [
  'receivers',
  'descriptors',
  'disk',
  'event loop',
];

type Counters = ReturnType<typeof counters>;

function counters({ integrations, limits }: MetricsOptions, metrics: MetricSet) {
  return {
    notifications: metrics.counter(
      'tocsin_notifications_total',
      'Delivery attempts, by channel type and outcome.',
      { integration: integrations, outcome: RESULTS },
    ),
    accepted: metrics.counter(
      'tocsin_notifications_accepted_total',
      'Delivery attempts that a service has only queued. Each is counted by outcome once the service reports the result.',
      { integration: [] },
    ),
    unreadable: metrics.counter(
      'tocsin_notifications_unreadable_total',
      'Delivery attempts with an unparsable response from the receiver; they need investigation.',
      { integration: integrations },
    ),
    overLimit: metrics.counter(
      'tocsin_over_limit_total',
      'HTTP requests, or parts of them, that were rejected or truncated, by exceeded limit.',
      { limit: limits },
    ),
    transfers: metrics.counter(
      'tocsin_leadership_transfers_total',
      'Leadership transfers that this node started because it was unhealthy, by reason.',
      { reason: TRANSFER_REASONS },
    ),
    dropped: new Map<string, number>(),
    observations: metrics.counter(
      'tocsin_observations_applied_total',
      'Readings committed and applied on this node.',
    ),
    alertsReceived: metrics.counter(
      'tocsin_alerts_received_total',
      'Valid alerts pushed to this node through API v2.',
    ),
    alertsRemembered: metrics.counter(
      'tocsin_alerts_answered_from_memory_total',
      'Repeated alerts that this node answered from memory, before their new end was in the log.',
    ),
    alertsInvalid: metrics.counter(
      'tocsin_alerts_invalid_total',
      'Alerts pushed to this node through API v2 and rejected.',
    ),
    bytesInFlight: metrics.gauge(
      'tocsin_request_bytes_in_flight',
      'Total size of request bodies in flight; the limit is 32 MiB.',
    ),
    append: new Histogram({
      name: 'tocsin_append_seconds',
      help: 'Time from appending an entry on this node until it is durable.',
      buckets: [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
      registers: metrics.registers,
    }),
    snapshot: new Histogram({
      name: 'tocsin_snapshot_seconds',
      help: 'Time to save a snapshot, including the sync of its manifest.',
      buckets: [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
      registers: metrics.registers,
    }),
    recoveredAt: metrics.gauge(
      'tocsin_cluster_last_recovery_timestamp_seconds',
      'Time at which this node last continued alone in a new epoch, without the other members; 0 if it never did.',
    ),
    mergedAt: metrics.gauge(
      'tocsin_cluster_last_merge_timestamp_seconds',
      'Time at which this node last set its data aside to merge into another cluster; 0 if it never did.',
    ),
    reloadOk: metrics.gauge(
      'tocsin_config_last_reload_successful',
      'Whether the last configuration reload succeeded.',
    ),
    reloadedAt: metrics.gauge(
      'tocsin_config_last_reload_success_timestamp_seconds',
      'Time of the last successful configuration reload on this node.',
    ),
  };
}

function countEntry(
  { batch, transitions }: AppliedEntry,
  counts: Counters,
  alertmanager: AlertmanagerNames | null,
): void {
  for (const command of batch.commands) {
    if (command.kind === 'observe') counts.observations.inc(command.ids.length);
  }
  for (const transition of transitions) {
    // A bundle counts as one notification.
    if (transition.kind !== 'notification' || transition.row.bundle !== undefined) continue;
    const integration = typeOf(transition.row.integration);
    alertmanager?.notified(integration, transition);
    if (transition.acceptance !== undefined) counts.accepted.inc({ integration });
    if (transition.outcome === undefined) continue;
    const { result, status } = transition.outcome;
    counts.notifications.inc({ integration, outcome: result });
    if (status === UNREADABLE_STATUS) counts.unreadable.inc({ integration });
  }
}

/** Returns the integration type from an integration's key: `webhook` from `team-web/webhook[0]`. */
function typeOf(integrationKey: string): string {
  return /([^/]*)\[\d+\]$/.exec(integrationKey)?.[1] ?? 'unknown';
}

/**
 * Registers the counter of dropped readings. It adds the drops that were `reported` through `readingsDropped` to the
 * drops that the `watched` inputs count themselves.
 */
function droppedReadings(
  { dropReasons }: MetricsOptions,
  reported: ReadonlyMap<string, number>,
  watched: readonly (() => Readonly<Record<string, number>>)[],
  metrics: MetricSet,
): void {
  new Counter({
    name: 'tocsin_observations_dropped_total',
    help: 'Readings received by this node and dropped, by reason.',
    labelNames: ['reason'],
    registers: metrics.registers,
    collect() {
      const totals = new Map(dropReasons.map((reason) => [reason, 0]));
      for (const counts of [Object.fromEntries(reported), ...watched.map((read) => read())]) {
        for (const [reason, count] of Object.entries(counts)) {
          totals.set(reason, (totals.get(reason) ?? 0) + count);
        }
      }
      this.reset();
      for (const [reason, count] of totals) this.inc({ reason }, count);
    },
  });
}
