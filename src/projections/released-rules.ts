/** Lists the fold rules of the released reducer versions. These rules never change; `rules.ts` adds the newer rules. */

import type { ApplyConfig } from '../commands/config/config.ts';
import { interactiveIntegrations } from './answers/interactive.ts';
import { needsPointTimes } from './conditions/formula.ts';
import { hasStaleAfter, withoutStaleAfter } from './config/plain-stale-after.ts';
import { hasSetting } from './config/settings.ts';
import type { RuleDefinition } from './rule-definition.ts';
import { FAILURES_SERIES } from './tables/failures.ts';

export const RELEASED_RULES = {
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

  /**
   * When an edit of a check or a heartbeat changes its alerts, they continue in successor alerts instead of being
   * notified as resolved.
   */
  successors: { since: 9 },
  /**
   * Several sources can fire the same label set. The alert follows the routes of all sources, and resolves when the
   * last source stops.
   */
  sharedAlerts: { since: 9 },
  /**
   * While an alert fires, a `held()` that has already reached its duration is not reset when its series stops
   * reporting.
   */
  lastingHolds: { since: 9 },
  /** A composite alert of Hosted Graphite's API has the metric and the value of the series that triggered it. */
  compositeCauses: { since: 9 },

  /**
   * If on-call is configured, the record of past notifications follows a moved or renamed integration, and overrides
   * follow a renamed schedule or person.
   */
  pairedReloads: { since: 9 },
  /** An escalation, a fallback or a digest continues when its alerts, or their successors, move to other groups. */
  movedGroups: { since: 9 },

  /** For each Prometheus rule, the state records which replicas fail and which replicas lack each label set. */
  ruleReplicas: { since: 9 },
  /** Notifications are not repeated for stale alerts of Prometheus rules. An older member cannot decode that reason. */
  staleAlerts: { since: 9 },
  /**
   * A Prometheus rule that is edited, renamed or moved keeps its label sets. Its first result links their alerts to
   * successors.
   */
  ruleSuccessors: { since: 9 },
  /**
   * Prometheus rule groups can allow partial responses and add query parameters. An older member cannot decode such a
   * group.
   */
  ruleGroupQueries: {
    since: 9,
    setting: 'params or partial_response_strategy: warn of a rule group',
    usedBy: ({ config }) =>
      config.monitors.some(({ ruleGroups = [] }) =>
        ruleGroups.some(({ allowsPartial, params }) => (allowsPartial ?? params) !== undefined),
      ),
  },

  /**
   * A notification that a service has accepted but not yet delivered is `unconfirmed`. The table `followed` lists it
   * for status polling.
   */
  followedMessages: { since: 9 },

  /**
   * An escalation records its start time if its group has notified before, so that earlier deliveries do not count for
   * it.
   */
  ownDeliveries: { since: 9 },

  /** A digest does not repeat what the previous digest delivered. */
  digestsOnce: { since: 9 },

  /** An alert with long labels or annotations, or with many routes, uses more of the capacity for alerts of checks. */
  largeAlerts: { since: 9 },
  /** A push whose `endsAt` is less than a second ahead of log time resolves its alert. */
  nearEnds: { since: 9 },
  /**
   * After a long gap, a wait for readings or pings continues with its remaining time, and forwarding clusters get time
   * to reconnect.
   */
  resumedWaits: { since: 9 },
  /**
   * While the number of shards changes, forwarded alerts do not expire until their new shards have had time to raise
   * them.
   */
  heldMoves: { since: 9 },
  /**
   * A shard accepts the hand-over of an alert even if it already has readings of the series, unless those readings show
   * a recovery.
   */
  lateTakeOvers: { since: 9 },
  /** The state records which definitions of the API a reload has replaced with different definitions from the file. */
  replacedDefinitions: { since: 9 },
  /** The API can define people, schedules and escalation policies. An older member cannot decode such a change. */
  onCallDefinitions: { since: 9 },

  /** Secret links give access to the calendars of schedules, and are stored in the table `calendarLinks`. */
  calendarLinks: { since: 9, kind: 'calendarLink' },
  revokedCalendarLinks: { since: 9, kind: 'revokeCalendarLink' },
  /** The leader reviews schedules, to send shift notices and to warn of gaps. The table `scheduleWatches` has the results. */
  scheduleReviews: {
    since: 9,
    kind: 'scheduleReview',
    setting: 'shift_notice of a person, or gaps of a schedule',
    usedBy: ({ config: { receivers, schedules = [] } }) =>
      receivers.some(({ shiftNoticeMs }) => shiftNoticeMs !== undefined) ||
      schedules.some(({ gapWarningMs }) => gapWarningMs !== undefined),
  },
  /** An integration with `send_acknowledged` gets a notice when an alert that it was notified of is acknowledged. */
  ackNotices: {
    since: 9,
    setting: 'send_acknowledged of an integration',
    usedBy: ({ config: { receivers } }) =>
      receivers.some(({ integrations }) =>
        integrations.some((each) => each.sendAcknowledged === true),
      ),
  },
  /** Several people can share a shift. An older member cannot decode such a rotation. */
  sharedShifts: {
    since: 9,
    setting: 'several people in one shift',
    usedBy: ({ config: { schedules = [] } }) =>
      schedules.some(({ rotations }) => rotations.some(({ people }) => people.some(Array.isArray))),
  },

  /** Users sign in with OpenID Connect, and the table `sessions` stores their sessions. */
  sessions: { since: 9, kind: 'signIn' },
  signOuts: { since: 9, kind: 'signOut' },

  /**
   * Escalations and delivery deadlines pause while their alerts are briefly resolved. Acknowledgements with a duration
   * survive such a dip. An `unack` or `escalate` during the dip takes effect when the alert returns.
   */
  pauses: {
    since: 9,
    setting: 'resume_within of an escalation',
    usedBy: ({ config }) =>
      config.escalations?.some(({ resumeWithinMs }) => resumeWithinMs !== undefined) === true,
  },
  /**
   * A hand-over at a shift change does not wait for the group's next tick, and a person who is off call gets only
   * resolutions.
   */
  promptHandOvers: { since: 9 },
  /** When an acknowledgement expires or is withdrawn, an escalation starts without waiting for `group_interval`. */
  promptRestarts: { since: 9 },

  /**
   * Windows order points by their timestamps, named inputs are evaluated one series step at a time, and an incomplete
   * total neither fires nor resolves an alert.
   */
  timedWindows: {
    since: 9,
    setting:
      'median, abs, a window over an expression, an input with some of the captures, or N of M with named inputs',
    usedBy: ({ config }) => config.expressionChecks?.some(needsPointTimes) === true,
  },

  /**
   * A person can ask for the next escalation step. An acknowledgement records the last step that was taken, so that the
   * escalation can continue from there.
   */
  requestedSteps: { since: 9, kind: 'escalate' },
  /** A person can page a person, a schedule or an escalation policy by hand, and close that page. */
  pages: { since: 9, kind: 'page' },
  closedPages: { since: 9, kind: 'closePage' },

  /** The state records roughly when each series was last read, and when each check was last edited. */
  readTimes: { since: 9 },
  /** After an edit of a monitor, its health is unknown until its next result. */
  editedPolls: { since: 9 },
  /**
   * A plain check stores its `stale_after`. After that time without a reading, views show the series as having no
   * value.
   */
  plainStaleAfter: {
    since: 9,
    setting: 'values of stale_after in checks with only a threshold',
    usedBy: ({ config }) => config.checks.some(hasStaleAfter),
    strip: withoutStaleAfter,
    wasIgnored: true,
    onlyAffectsViews: true,
  },

  /**
   * Readings carry the timestamps that their senders gave them, and checks order points by these timestamps (ADR 14).
   */
  pointTimes: { since: 9, fields: ['times', 'replaces'] },
  /** Checks can exclude series. An older member cannot decode such a check. */
  exclusions: {
    since: 9,
    setting: 'exclude of a check',
    usedBy: ({ config }) =>
      [...config.checks, ...(config.expressionChecks ?? [])].some(
        ({ exclude }) => exclude !== undefined,
      ),
  },

  /**
   * Pings carry a run id and the tail of their body. A heartbeat stores its unfinished runs and its most recent pings.
   */
  pingDetails: { since: 9, fields: ['runId', 'outputEnd'] },

  /** A person can answer in a chat or by phone, and the actor of an answer names its channel. */
  answers: {
    since: 9,
    kind: 'answer',
    setting: 'integrations with interactive: true',
    usedBy: ({ config }) => interactiveIntegrations(config).size > 0,
  },
  /** The state remembers the messages of interactive integrations, and what their last edit shows. */
  editedMessages: { since: 9, kind: 'edited' },
  /** The leader records which connections for answers are down. */
  connections: { since: 9, kind: 'connections' },
  /** People have identities, which say who is acting. An older member cannot decode such a person. */
  identities: {
    since: 9,
    setting: 'email, slack_id or telegram_id of a person',
    usedBy: ({ config }) =>
      config.receivers.some(
        (each) => (each.email ?? each.slackId ?? each.telegramId) !== undefined,
      ),
  },
} as const satisfies Readonly<Record<string, RuleDefinition>>;

function hasLongList({ routes }: ApplyConfig['config']['route']): boolean {
  return routes.length > 4_096 || routes.some(hasLongList);
}
