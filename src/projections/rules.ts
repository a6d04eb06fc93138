/**
 * The rules of the fold that came after version 1, each with the reducer version that has it first.
 * Old logs are folded without them for ever, and a leader appends only what every member can read.
 */

import type { Command } from '../commands/command.ts';
import type { ApplyConfig } from '../commands/config.ts';
import { needsPointTimes } from './conditions/formula.ts';
import { hasStaleAfter, withoutStaleAfter } from './config/plain-stale-after.ts';
import type { State } from './state.ts';
import { FAILURES_SERIES } from './tables/failures.ts';

export interface RuleDefinition {
  readonly since: number;
  /** A kind of command, and fields of commands, that earlier builds cannot read. */
  readonly kind?: Command['kind'];
  readonly fields?: readonly string[];
  /** For a field deeper in a command: the command without that field, or the same object if it has none. */
  readonly strip?: (command: Command) => Command;
  /** The part of a configuration that needs the rule, in the words of the file. */
  readonly setting?: string;
  /** Whether a configuration has that part; by default, whether it has one of `fields`. */
  readonly usedBy?: (command: ApplyConfig) => boolean;
  /** Earlier releases accept the setting and ignore it, so a file that has it keeps working. */
  readonly wasIgnored?: true;
  /** With `wasIgnored`: no notification depends on the setting, so a reload may also add it. */
  readonly onlyAffectsViews?: true;
}

export const RULES = {
  /** Time in which no node listened does not count towards `for`, `missing` and repeats (ADR 18). */
  gaps: { since: 2 },
  /** Commands carry the clock offset of their sender, and log time can be set (ADR 18). */
  clockOffsets: { since: 2 },
  /** A receiver whose answers cannot be read gets three copies, then one each `repeat_interval`. */
  unreadableAnswers: { since: 2 },
  /** Annotations keep empty values. */
  emptyAnnotations: { since: 2 },

  /** The audit table records actions with their actors (ADR 25). */
  actors: { since: 3, kind: 'admin', fields: ['actor'] },

  /** Outcomes carry a receipt, and the delay that the receiver asks for. */
  receipts: { since: 4, fields: ['retryAfterMs', 'receipt'] },
  /** The texts of template files are part of the configuration. */
  templates: { since: 4, fields: ['templates'], setting: 'templates', wasIgnored: true },
  /** Notifications that Alertmanager has sent can be imported. */
  imports: { since: 4, kind: 'imported' },
  /** Series without readings are forgotten, and the limits of the state hold. */
  stateLimits: {
    since: 4,
    kind: 'forgetSeries',
    fields: ['limits', 'generation'],
    setting: 'max_series, series_expiry, max_alerts or max_silences',
  },
  /** The state has the integrations that fail, and the back-off has jitter (ADR 30). */
  failures: {
    since: 4,
    setting: 'delivery_failures',
    usedBy: ({ config }) =>
      config.checks.some(({ series }) => series === `${FAILURES_SERIES};integration=*`),
  },
  /** A webhook can have a body of its own. A leader of version 1 would send the default one. */
  webhookPayloads: {
    since: 4,
    setting: 'payload of a webhook',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some((each) => each.type === 'webhook' && sets(each, 'payload')),
      ),
  },

  /** Notifications list their last attempts. */
  attempts: { since: 5 },
  /** Members record how many readings were lost. */
  losses: { since: 5, kind: 'lost' },
  /** The state counts what each silence has withheld. */
  withheldCounts: { since: 5 },

  /** Ends that no receiver accepts, large notifications and imports expire (ADR 38). */
  rowExpiry: { since: 6 },
  /** A reload that changes no `missing` check leaves their timers as they are. */
  stableMissingTimers: { since: 6 },
  /** Snapshots store a large chunk in parts. */
  chunkParts: { since: 6 },

  /** Alerts of checks are deferred while the state has no capacity for them (ADR 41). */
  deferrals: { since: 7, kind: 'room' },
  /** Very many deadlines of one instant are spread over several entries. */
  deadlineLimit: { since: 7 },
  /** A decision or an attempt allows for the outcomes, alerts and reloads that overtook it. */
  overtaking: { since: 7 },

  /** The state has the newest reading of each series in breach, not only the first. */
  newestValues: { since: 8 },
  /** A tick that fell into an attempt is decided when the attempt ends. */
  missedTicks: { since: 8 },
  /** The back-off grows by half and counts from the start of an attempt, as in Alertmanager. */
  quickRetries: { since: 8 },
  /** Imported silences keep their times. */
  importedTimes: { since: 8, fields: ['updatedAt'] },
  /** Routes have labels. */
  routeLabels: { since: 8, fields: ['routeLabels'], setting: 'labels of routes', wasIgnored: true },
  /** Monitors have more settings. An earlier leader would poll without credentials, or judge open steps. */
  monitorSettings: {
    since: 8,
    setting: 'http_config or skip_open_step of a monitor',
    usedBy: ({ config }) =>
      config.monitors.some((each) => sets(each, 'http_config') || sets(each, 'skip_open_step')),
  },
  /** A silence also counts the notifications that it has withheld. */
  withheldNotifications: { since: 8 },
  /** The audit has an action for a node that has merged into the cluster (ADR 46). */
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
  /** Jobs ping, and the state has the table `heartbeats`. */
  heartbeats: {
    since: 8,
    kind: 'ping',
    setting: 'heartbeats',
    usedBy: ({ config }) => config.heartbeats !== undefined,
  },
  /** Clusters that forward alerts announce themselves, and the state has the table `senders`. */
  senders: { since: 8, kind: 'sender' },
  /** A shard continues the alerts of series that have moved to it. */
  takeOvers: { since: 8, kind: 'takeOver' },
  /** The leader records the times of cron at which heartbeats are due. */
  heartbeatSchedules: { since: 8, kind: 'schedule' },
  /** Monitors run on other members than the leader, which records those that it hears. */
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
  /** Checks and heartbeats have routes of their own. */
  ownRoutes: {
    since: 8,
    setting: 'routes of a check',
    usedBy: ({ config }) =>
      config.route.routes.some(({ isOfDefinition }) => isOfDefinition === true),
  },
  /** Receivers can use Twilio and ntfy. An earlier leader would withhold their notifications. */
  phoneChannels: {
    since: 8,
    setting: 'twilio_configs or ntfy_configs',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some(({ type }) => type === 'twilio' || type === 'ntfy'),
      ),
  },
  /** A push of an unchanged alert is stored as its fingerprint and its end (ADR 51). */
  refreshes: { since: 8, kind: 'refresh' },
  /** Receivers can forward alerts, and their groups have no `group_wait`. An earlier leader would let the alerts expire. */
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
  /** The state has a key that signs the links in messages, in the table `secrets`. */
  ackLinks: { since: 8, kind: 'linkKey' },
  /** The leader decides the end of a digest's window. */
  digests: { since: 8, kind: 'digest' },
  /** The API defines checks, heartbeats, monitors, receivers and time intervals, in the table `definitions`. */
  definitions: { since: 8, kind: 'define' },
  /** A file can hold all that the API owns. An earlier member cannot decode such lists. */
  longLists: {
    since: 8,
    setting: 'over 4,096 time intervals, or routes in one list',
    usedBy: ({ config }) => config.timeIntervals.length > 4_096 || hasLongList(config.route),
  },
  /** Members cut a prefix from names, and monitors add one. Earlier members would name these series otherwise. */
  hostedGraphite: {
    since: 8,
    setting: 'hosted_graphite, or series_prefix of a monitor',
    usedBy: ({ config }) =>
      config.hostedGraphite !== undefined ||
      config.monitors.some((each) => sets(each, 'series_prefix')),
  },
  /** A cluster owns a part of all series, and a reload releases those that move. */
  shards: { since: 8, setting: 'shard', usedBy: ({ config }) => config.shard !== undefined },
  /** Groups escalate, and receivers make promises of delivery. */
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

  /** An edit of a check or a heartbeat passes its alerts on to their successors, and is not notified as a recovery. */
  successors: { since: 9 },
  /** Several sources can fire one label set. The alert takes the routes of each, and ends with its last source. */
  sharedAlerts: { since: 9 },
  /** While an alert fires, a `held` that has lasted keeps its time through a silence of its series. */
  lastingHolds: { since: 9 },
  /** A composite alert of Hosted Graphite's API has the metric and the value of the series that triggered it. */
  compositeCauses: { since: 9 },

  /** With on-call keys, what was notified follows a moved or renamed integration, and overrides follow a renamed schedule or person. */
  pairedReloads: { since: 9 },
  /** An escalation, a fallback or a digest goes on when its alerts, or their successors, get other groups. */
  movedGroups: { since: 9 },

  /** The state knows which replicas lack each label set of a rule, and which replicas fail. */
  ruleReplicas: { since: 9 },
  /** Stale alerts of rules are not repeated. An earlier member cannot decode the reason. */
  staleAlerts: { since: 9 },
  /** An edited, renamed or moved rule keeps its label sets, and passes their alerts on at its first result. */
  ruleSuccessors: { since: 9 },
  /** Rule groups can allow partial answers and add parameters. An earlier member cannot decode such a group. */
  ruleGroupQueries: {
    since: 9,
    setting: 'params or partial_response_strategy: warn of a rule group',
    usedBy: ({ config }) =>
      config.monitors.some(({ ruleGroups = [] }) =>
        ruleGroups.some(({ allowsPartial, params }) => (allowsPartial ?? params) !== undefined),
      ),
  },

  /** A message that a service has only accepted is unconfirmed, and is followed in the table `followed`. */
  followedMessages: { since: 9 },

  /** An escalation records its start if its group has notified before. */
  ownDeliveries: { since: 9 },

  /** A digest does not repeat what the digest before it has delivered. */
  digestsOnce: { since: 9 },

  /** An alert with long texts or many routes takes more of the capacity for alerts of checks. */
  largeAlerts: { since: 9 },
  /** A push whose end is less than a second ahead of log time ends its alert. */
  nearEnds: { since: 9 },
  /** After a long gap a wait for readings or pings has the time left that it had, and senders get time to return. */
  resumedWaits: { since: 9 },
  /** The alerts of shards do not expire during a resize, until the new owners have had time to raise them. */
  heldMoves: { since: 9 },
  /** A shard takes over the alert of a series that it has read, unless the readings have shown a recovery. */
  lateTakeOvers: { since: 9 },
  /** The state names the definitions of the API that the file has replaced with different ones. */
  replacedDefinitions: { since: 9 },

  /** Secret links read the calendars of schedules, and the state has the table `calendarLinks`. */
  calendarLinks: { since: 9, kind: 'calendarLink' },
  revokedCalendarLinks: { since: 9, kind: 'revokeCalendarLink' },

  /** Escalations and deadlines of delivery pause while their alerts dip, and acknowledgements with a duration outlast dips. */
  pauses: {
    since: 9,
    setting: 'resume_within of an escalation',
    usedBy: ({ config }) =>
      config.escalations?.some(({ resumeWithinMs }) => resumeWithinMs !== undefined) === true,
  },
  /** A hand-over does not wait for a tick, and a person who is off call gets only resolutions. */
  promptHandOvers: { since: 9 },
  /** After an expiry or `unack`, an escalation starts without waiting for `group_interval`. */
  promptRestarts: { since: 9 },

  /** Windows hold points by their own time, named inputs are evaluated step by step, and incomplete totals decide nothing. */
  timedWindows: {
    since: 9,
    setting:
      'median, abs, a window over an expression, an input with some of the captures, or N of M with named inputs',
    usedBy: ({ config }) => config.expressionChecks?.some(needsPointTimes) === true,
  },

  /** The state has the coarse time of the last reading of each series, and the time of the last edit of each check. */
  readTimes: { since: 9 },
  /** After an edit of a monitor, its health is unknown until its next result. */
  editedPolls: { since: 9 },
  /** A plain check keeps its `stale_after`, after which views show that a series has no value. */
  plainStaleAfter: {
    since: 9,
    setting: 'values of stale_after in checks with only a threshold',
    usedBy: ({ config }) => config.checks.some(hasStaleAfter),
    strip: withoutStaleAfter,
    wasIgnored: true,
    onlyAffectsViews: true,
  },

  /** Readings carry the times that their senders gave them, and checks order points by these times (ADR 14). */
  pointTimes: { since: 9, fields: ['times', 'replaces'] },
  /** Checks leave series out. An earlier member cannot decode such a check. */
  exclusions: {
    since: 9,
    setting: 'exclude of a check',
    usedBy: ({ config }) =>
      [...config.checks, ...(config.expressionChecks ?? [])].some(
        ({ exclude }) => exclude !== undefined,
      ),
  },

  /** Pings carry a run id and the end of their body, and a heartbeat keeps its open runs and its last pings. */
  pingDetails: { since: 9, fields: ['runId', 'outputEnd'] },
} as const satisfies Readonly<Record<string, RuleDefinition>>;

function hasLongList({ routes }: ApplyConfig['config']['route']): boolean {
  return routes.length > 4_096 || routes.some(hasLongList);
}

function sets({ settings }: { readonly settings: string }, key: string): boolean {
  return key in (JSON.parse(settings) as object);
}

export type Rule = keyof typeof RULES;

/** Whether a rule holds in a state, or at a reducer version. */
export function hasRule(at: Pick<State, 'reducers'> | number, rule: Rule): boolean {
  return (typeof at === 'number' ? at : at.reducers.version) >= RULES[rule].since;
}

/** What a user runs to get the rules of a newer version. */
export const FINALIZE_COMMAND = 'tocsin members finalize';

/** The sentence that refuses `what` until the cluster has a rule; null once it has. */
export function ruleRefusal(
  state: Pick<State, 'reducers'>,
  rule: Rule,
  what: string,
): string | null {
  if (hasRule(state, rule)) return null;
  return (
    `${what}: this needs reducer version ${RULES[rule].since}, and the cluster keeps version ` +
    `${state.reducers.version} until its upgrade is finalized. Once all members run this release, ` +
    `run \`${FINALIZE_COMMAND}\`; they can then no longer go back.`
  );
}
