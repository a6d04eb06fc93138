/** Lists the fold rules of reducer versions 2 to 8. These rules are released, and never change. */

import type { ApplyConfig } from '#commands/config/config.ts';
import { hasSetting } from '../config/settings.ts';
import type { FoldRuleDefinition } from '../fold-rule-definition.ts';
import { FAILURES_SERIES } from '../tables/failures.ts';

export const RULES_UP_TO_8 = {
  /** Time in which no node listened does not count towards `for`, `missing` and repeats (ADR 2). */
  gaps: { since: 2 },
  /** Commands carry the clock offset of the node that proposed them, and log time can jump forward (ADR 2). */
  clockOffsets: { since: 2 },
  /**
   * A receiver whose responses cannot be parsed gets three copies of a notification, and then one per
   * `repeat_interval`.
   */
  unreadableAnswers: { since: 2 },
  /** Annotations with an empty value are kept. */
  emptyAnnotations: { since: 2 },

  /** The audit table records actions with their actors (ADR 22). */
  actors: { since: 3, kind: 'admin', fields: ['actor'] },

  /** Outcomes carry a receipt, and the delay that the receiver asks for. */
  receipts: { since: 4, fields: ['retryAfterMs', 'receipt'] },
  /** The contents of template files are stored with the configuration. */
  templates: { since: 4, fields: ['templates'], setting: 'templates', wasIgnored: true },
  /** Notifications that Alertmanager has sent can be imported. */
  imports: { since: 4, kind: 'imported' },
  /** Series that get no readings are forgotten, and the limits on series, alerts and silences are enforced. */
  stateLimits: {
    since: 4,
    kind: 'forgetSeries',
    fields: ['limits', 'generation'],
    setting: 'max_series, series_expiry, max_alerts or max_silences',
  },
  /** The state tracks failing integrations, and the retry back-off has jitter (ADR 28). */
  failures: {
    since: 4,
    setting: 'delivery_failures',
    usedBy: ({ config }) =>
      config.checks.some(({ series }) => series === `${FAILURES_SERIES};integration=*`),
  },
  /** A webhook can have a custom payload. A leader of version 1 would send the default payload instead. */
  webhookPayloads: {
    since: 4,
    setting: 'payload of a webhook',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some((each) => each.type === 'webhook' && hasSetting(each, 'payload')),
      ),
  },

  /** Notifications list their last attempts. */
  attempts: { since: 5 },
  /** Members record how many readings were lost. */
  losses: { since: 5, kind: 'lost' },
  /** The state counts what each silence has withheld. */
  withheldCounts: { since: 5 },

  /** Resolved alerts that no receiver accepts are eventually dropped. Large notifications and imports expire too. */
  rowExpiry: { since: 6 },
  /** A reload that changes no `missing` check leaves the timers of these checks unchanged. */
  stableMissingTimers: { since: 6 },
  /** Snapshots store a large chunk in parts. */
  chunkParts: { since: 6 },

  /** Alerts of checks are deferred while the state has no capacity for them (ADR 41). */
  deferrals: { since: 7, kind: 'room' },
  /** If very many timers are due at once, they are spread over several entries. */
  deadlineLimit: { since: 7 },
  /**
   * Folding a decision or an attempt takes into account the outcomes, alerts and reloads that were folded after the
   * leader made it.
   */
  overtaking: { since: 7 },

  /** The state stores the newest reading of each series in breach, in addition to the first. */
  newestValues: { since: 8 },
  /** If a group's tick comes while an attempt is running, the group is decided again when the attempt ends. */
  missedTicks: { since: 8 },
  /** The back-off grows by a factor of 1.5 and counts from the start of an attempt, as in Alertmanager. */
  quickRetries: { since: 8 },
  /** Imported silences keep their original timestamps. */
  importedTimes: { since: 8, fields: ['updatedAt'] },
  /** Routes have labels. */
  routeLabels: { since: 8, fields: ['routeLabels'], setting: 'labels of routes', wasIgnored: true },
  /**
   * Monitors support `http_config` and `skip_open_step`. An older leader would poll without credentials, or evaluate
   * incomplete Graphite steps.
   */
  monitorSettings: {
    since: 8,
    setting: 'http_config or skip_open_step of a monitor',
    usedBy: ({ config }) =>
      config.monitors.some(
        (each) => hasSetting(each, 'http_config') || hasSetting(each, 'skip_open_step'),
      ),
  },
  /** A silence also counts the notifications that it has withheld. */
  withheldNotifications: { since: 8 },
  /** The audit table records when a node merges into the cluster (ADR 29). */
  merges: { since: 8 },
  /** Checks have expressions, named inputs, levels and policies, with the tables `tracks` and `instances`. */
  expressionChecks: {
    since: 8,
    setting:
      'value, when, named inputs, levels, N of M, no_data, keep_firing_for or cooldown of a check',
    usedBy: ({ config }) => config.expressionChecks !== undefined,
  },
  /** Monitors evaluate Prometheus rule files, and the state has the label sets of each rule. */
  ruleFiles: {
    since: 8,
    kind: 'evaluation',
    setting: 'a prometheus monitor',
    usedBy: ({ config }) => config.monitors.some(({ type }) => type === 'prometheus'),
  },
  /** Heartbeats receive pings from jobs, and are stored in the table `heartbeats`. */
  heartbeats: {
    since: 8,
    kind: 'ping',
    setting: 'heartbeats',
    usedBy: ({ config }) => config.heartbeats !== undefined,
  },
  /** Clusters that forward alerts announce themselves, and the state has the table `senders`. */
  senders: { since: 8, kind: 'sender' },
  /** When series move between shards, the new shard continues their alerts. */
  takeOvers: { since: 8, kind: 'takeOver' },
  /** The leader records when each heartbeat with a `cron` schedule is next due. */
  heartbeatSchedules: { since: 8, kind: 'schedule' },
  /** Monitors can run on followers, and the leader records which members are reachable. */
  pollers: {
    since: 8,
    kind: 'pollers',
    setting: 'poll_from of a monitor',
    usedBy: ({ config }) => config.monitors.some(({ pollFrom }) => pollFrom !== undefined),
  },
  /** The state has the last result of each monitor, in the table `polls`. */
  pollResults: { since: 8, kind: 'polls' },
  /** Monitors probe TCP ports and certificates. */
  tcpMonitors: {
    since: 8,
    setting: 'a tcp monitor',
    usedBy: ({ config }) => config.monitors.some(({ type }) => type === 'tcp'),
  },
  /** Checks and heartbeats can define their own routes. */
  ownRoutes: {
    since: 8,
    setting: 'routes of a check',
    usedBy: ({ config }) =>
      config.route.routes.some(({ isOfDefinition }) => isOfDefinition === true),
  },
  /** Receivers can use Twilio and ntfy. An older leader would not send these notifications. */
  phoneChannels: {
    since: 8,
    setting: 'twilio_configs or ntfy_configs',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some(({ type }) => type === 'twilio' || type === 'ntfy'),
      ),
  },
  /** A push that changes only `endsAt` is stored in the log as just the fingerprint and the new `endsAt` (ADR 51). */
  refreshes: { since: 8, kind: 'refresh' },
  /**
   * Receivers can forward alerts to another alerter, without `group_wait`. An older leader would let the forwarded
   * alerts expire.
   */
  forwarding: {
    since: 8,
    setting: 'forward_configs',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some(({ type }) => type === 'forward'),
      ),
  },
  /** Alerts can be acknowledged. */
  acks: { since: 8, kind: 'ack' },
  unacks: { since: 8, kind: 'unack' },
  overrides: { since: 8, kind: 'override' },
  cancelledOverrides: { since: 8, kind: 'cancelOverride' },
  /** The table `secrets` stores the key that signs acknowledgement links. */
  ackLinks: { since: 8, kind: 'linkKey' },
  /** Receivers can collect notifications into digests, and the leader decides when a digest window ends. */
  digests: { since: 8, kind: 'digest' },
  /** The API defines checks, heartbeats, monitors, receivers and time intervals, in the table `definitions`. */
  definitions: { since: 8, kind: 'define' },
  /**
   * Lists in the configuration can be long enough to hold all definitions of the API. An older member cannot decode
   * such lists.
   */
  longLists: {
    since: 8,
    setting: 'over 4,096 time intervals, or routes in one list',
    usedBy: ({ config }) => config.timeIntervals.length > 4_096 || hasLongList(config.route),
  },
  /**
   * Members strip a prefix from series names, and monitors can add a prefix. Older members would give these series
   * different names.
   */
  hostedGraphite: {
    since: 8,
    setting: 'hosted_graphite, or series_prefix of a monitor',
    usedBy: ({ config }) =>
      config.hostedGraphite !== undefined ||
      config.monitors.some((each) => hasSetting(each, 'series_prefix')),
  },
  /** A cluster can be a shard that owns only some series. A reload releases the series that move to another shard. */
  shards: { since: 8, setting: 'shard', usedBy: ({ config }) => config.shard !== undefined },
  /** On-call is available: people, schedules, escalations, fallbacks, guaranteed resolutions and digests. */
  onCall: {
    since: 8,
    setting: 'people, schedules, escalations, ack_timeout, fallback, resolved_contract or digest',
    usedBy: ({ config }) =>
      (config.escalations ?? config.schedules ?? config.ackTimeoutMs) !== undefined ||
      config.receivers.some(
        (each) =>
          (each.isPerson ?? each.resolvesAlways ?? each.fallback ?? each.digest) !== undefined,
      ),
  },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;

function hasLongList({ routes }: ApplyConfig['config']['route']): boolean {
  return routes.length > 4_096 || routes.some(hasLongList);
}
