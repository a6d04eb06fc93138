/**
 * The command `config` records an applied configuration, so that a replay knows which configuration held at each index.
 *
 * The command holds the parsed model, with all inheritance resolved. The fold and the integrations read only this
 * model. The command also holds the text of the file, for `/api/v2/status` and for the history tools. Secrets in the
 * file are therefore in the log, which is why data directories are private. The `*_file` keys keep secrets out of the
 * log (docs/internals/adr/0005).
 */

import { actorField } from '../actor.ts';
import { heartbeatSchema, HEARTBEATS_MAX } from '../input/heartbeats.ts';
import { intakeSchema, INTAKES_MAX } from '../input/intakes.ts';
import { annotationsSchema, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { matchersSchema, type Matcher } from '../matchers.ts';
import { escalationPolicySchema, ESCALATIONS_MAX, URGENCIES } from '../on-call/escalations.ts';
import { onCallScheduleSchema, SCHEDULES_MAX } from '../on-call/schedules.ts';
import {
  MalformedCommand,
  flag,
  list,
  oneOf,
  optional,
  omittable,
  record,
  recursive,
  span,
  text,
  whole,
  type Schema,
  type WithOptional,
  type TypeOf,
  type Wire,
} from '../schema.ts';
import { conditionSchema } from './conditions.ts';
import { excludeSchema, expressionCheckSchema } from './expression-checks.ts';
import { SUBSCRIPTIONS_MAX, TEAMS_MAX } from './kinds.ts';
import { RULE_GROUPS_MAX, ruleGroupSchema } from './rule-groups.ts';
import { subscriptionSchema } from './subscriptions.ts';
import { ownershipSchema, teamSchema } from './teams.ts';

const name = text(LIMITS.name);
const names = list(name, 4_096);

/** A node of the route tree, with everything inherited from its parents filled in. */
export interface Route {
  readonly receiver: string;
  readonly matchers: readonly Matcher[];
  readonly groupBy: readonly string[];
  /** True for `group_by: ['...']`, which puts each label set into a separate group. */
  readonly groupByAll: boolean;
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly repeatIntervalMs: number;
  readonly continue: boolean;
  /** The names of the time intervals during which this route is muted. */
  readonly muteIntervals: readonly string[];
  /**
   * The names of the time intervals outside which this route is muted. If the list is empty, the route is always
   * active.
   */
  readonly activeIntervals: readonly string[];
  readonly routes: readonly Route[];
  /**
   * True if a check, a heartbeat or an intake defines this route. Such a route accepts only the alerts of that definition.
   */
  readonly isOfDefinition?: boolean;
  /** The name of the route's escalation policy; absent if the route has none. */
  readonly escalation?: string;
  /** If the route belongs to a subscription, the name of that subscription. Such a route is not part of the routing tree. */
  readonly subscription?: string;
  /** If the route is an item of the `routes` of an intake, the name of that intake. */
  readonly intake?: string;
}

const routeSchema: Schema<Route> = recursive<Route>(LIMITS.routeDepth, (self) =>
  record(
    {
      receiver: name,
      matchers: matchersSchema,
      groupBy: names,
      groupByAll: flag,
      groupWaitMs: span,
      groupIntervalMs: span,
      repeatIntervalMs: span,
      continue: flag,
      muteIntervals: names,
      activeIntervals: names,
      routes: list(self, 65_536),
    },
    { isOfDefinition: flag, escalation: name, subscription: name, intake: name },
  ),
);

const integrationSchema = record(
  {
    /** The type, such as `webhook` or `email`. It is the key in the configuration file without `_configs`. */
    type: name,
    /** The index of the integration among the receiver's integrations of this type, from 0. */
    position: whole(0, 4_096),
    sendResolved: flag,
    /** The settings that are specific to the type, as JSON with sorted keys. */
    settings: text(LIMITS.labelValue),
  },
  {
    /**
     * Only for a person's integration: the delay from the escalation reaching the person until this integration is
     * notified.
     */
    afterMs: span,
    /** True for `send_acknowledged: true`; absent otherwise. */
    sendAcknowledged: flag,
    /** Only for a person's integration: the urgency of the policies that it serves. If absent, it serves all policies. */
    urgency: oneOf(URGENCIES),
  },
);

export type Integration = TypeOf<typeof integrationSchema>;

/** The maximum number of receivers and people together. */
export const RECEIVERS_MAX = 16_384;

export const receiverSchema = record(
  {
    name,
    integrations: list(integrationSchema, LIMITS.integrationsPerReceiver),
  },
  {
    /**
     * True for an item of `people`, and absent for an item of `receivers`. A route cannot name a person; an escalation
     * can.
     */
    isPerson: flag,
    /** True for `resolved_contract: always`; absent otherwise. */
    resolvesAlways: flag,
    /** The receiver that is notified if one of the integrations has not delivered within `afterMs`. */
    fallback: record({ receiver: name, afterMs: span }),
    /**
     * Limits each integration to `limit` notifications in `perMs`; further notifications wait for a digest. A
     * notification is exempt if one of its firing alerts matches all matchers of `except`. An empty `except` exempts
     * nothing.
     */
    digest: record({ limit: whole(1, 1_000_000), perMs: span, except: matchersSchema }),
    /** The person's e-mail address, in lower case. A user who signs in with this verified address is this person. */
    email: name,
    /** The person's member id in Slack, and user id in Telegram. They say who has pressed a button there. */
    slackId: name,
    telegramId: name,
    /** The person gets a notice this long before each of their shifts. */
    shiftNoticeMs: span,
    /** The labels by which `receiver_matchers` of API v2 selects the receiver. Absent if it has none. */
    labels: labelsSchema,
    /** True for a person with `bundle: false`, whose notifications never wait for a bundle. */
    sendsSingly: flag,
    /** The user of `basic_auth_users` who is this person. */
    login: name,
  },
);

export type Receiver = TypeOf<typeof receiverSchema>;

const inhibitRuleSchema = record({
  sourceMatchers: matchersSchema,
  targetMatchers: matchersSchema,
  equal: names,
});

export type InhibitRule = TypeOf<typeof inhibitRuleSchema>;

const rangeSchema = record({ from: whole(-366, 9_999), to: whole(-366, 9_999) });
const ranges = list(rangeSchema, 366);

/**
 * One part of a time interval. A time is inside the part if it satisfies every field. It satisfies a list if it is in
 * any of the list's ranges, or if the list is empty.
 */
const intervalPartSchema = record({
  /** Minutes of the day, `from` inclusive, `to` exclusive. */
  times: ranges,
  /** Days of the week, Sunday is 0, both ends inclusive. */
  weekdays: ranges,
  /** Days of the month from 1, both ends inclusive. A negative day counts back from the end of the month. */
  daysOfMonth: ranges,
  months: ranges,
  years: ranges,
  /** An IANA time zone; UTC if the file names none. */
  zone: name,
});

export const timeIntervalSchema = record({ name, parts: list(intervalPartSchema, 1_024) });

export type IntervalPart = TypeOf<typeof intervalPartSchema>;
export type TimeInterval = TypeOf<typeof timeIntervalSchema>;

export type Condition = TypeOf<typeof conditionSchema>;

export const checkSchema = record(
  {
    name,
    /** A Graphite glob, with `name;tag=value` for tagged series. */
    series: text(LIMITS.seriesName),
    condition: conditionSchema,
    forMs: span,
    /**
     * The labels of the check's alerts, except `series`: `alertname`, `severity` and the labels that the file gives.
     */
    labels: labelsSchema,
    annotations: annotationsSchema,
  },
  {
    /**
     * After this long without a reading, views show the series as having no value. No alert depends on the field. It is
     * absent for the default.
     */
    staleAfterMs: span,
    exclude: excludeSchema,
  },
);

export type Check = TypeOf<typeof checkSchema>;

export const monitorSchema = record(
  {
    name,
    type: oneOf(['http', 'graphite', 'host', 'prometheus', 'tcp']),
    intervalMs: span,
    timeoutMs: span,
    /** The settings that are specific to the type, as JSON with sorted keys. */
    settings: text(LIMITS.labelValue),
  },
  {
    /** Only for a `prometheus` monitor: the groups in its rule files that have alerting rules. */
    ruleGroups: list(ruleGroupSchema, RULE_GROUPS_MAX),
    /** Which members poll. Absent if only the leader polls. */
    pollFrom: oneOf(['any', 'all']),
  },
);

export type Monitor = TypeOf<typeof monitorSchema>;

/**
 * The hash and the length of the prefix that is cut from series names. The prefix is an API key, so it is not stored.
 */
const metricPrefixSchema = record({ hash: text(LIMITS.hash), length: whole(1, LIMITS.name) });

export type MetricPrefix = TypeOf<typeof metricPrefixSchema>;

export const SHARDS_MAX = 256;

/**
 * `name` is this shard. `of` lists the shards that own series, in the order that the relay's hash uses, and is never
 * empty. A shard on standby is not listed in `of`, and owns no series.
 */
const shardSchema = record({ name, of: list(name, SHARDS_MAX) });

export type Shard = TypeOf<typeof shardSchema>;

export const configSchema = record(
  {
    resolveTimeoutMs: span,
    route: routeSchema,
    receivers: list(receiverSchema, RECEIVERS_MAX),
    inhibitRules: list(inhibitRuleSchema, 4_096),
    timeIntervals: list(timeIntervalSchema, 16_384),
    checks: list(checkSchema, 65_536),
    monitors: list(monitorSchema, 16_384),
  },
  {
    /** This field and all following fields are absent if the file does not use them. */
    expressionChecks: list(expressionCheckSchema, 65_536),
    heartbeats: list(heartbeatSchema, HEARTBEATS_MAX),
    schedules: list(onCallScheduleSchema, SCHEDULES_MAX),
    escalations: list(escalationPolicySchema, ESCALATIONS_MAX),
    /** How long an acknowledgement lasts if its author gives no duration. */
    ackTimeoutMs: span,
    hostedGraphite: record(
      {},
      { prefix: metricPrefixSchema, graphiteUrl: text(LIMITS.labelValue) },
    ),
    shard: shardSchema,
    subscriptions: list(subscriptionSchema, SUBSCRIPTIONS_MAX),
    intakes: list(intakeSchema, INTAKES_MAX),
    teams: list(teamSchema, TEAMS_MAX),
    /** The teams of the file's definitions. A definition of the API has its team in its row. See `teamOf`. */
    ownerships: list(ownershipSchema, LIMITS.configText),
    /** The key `trouble_alerts`. See `raisesTroubles`. */
    troubleAlerts: flag,
  },
);

export type Config = TypeOf<typeof configSchema>;

const wireByConfig = new WeakMap<Config, Wire>();
const configByWire = new WeakMap<object, Config>();

/**
 * Caches `wire` as the encoded form of the object `config`. From now on each is converted to the other without
 * validation, so the caller must have obtained both from {@link configSchema}.
 */
export function keepWire(config: Config, wire: object): void {
  wireByConfig.set(config, wire as Wire);
  configByWire.set(wire, config);
}

const configField: Schema<Config> = {
  encode: (value, where) => wireByConfig.get(value) ?? configSchema.encode(value, where),
  decode: (wire, where) => configByWire.get(wire as object) ?? configSchema.decode(wire, where),
};

const templateFileSchema = record({
  /** The path as written in the configuration file. A relative path starts at the folder of that file. */
  name: text(LIMITS.seriesName),
  text: text(LIMITS.templateText),
});

export type TemplateFile = TypeOf<typeof templateFileSchema>;

const templateFiles = list(templateFileSchema, LIMITS.templateFiles);

/** The template files, in the order in which they are read. Absent if there are none. */
const templatesField: Schema<readonly TemplateFile[] | undefined> = {
  encode: (value, where) =>
    value === undefined ? null : templateFiles.encode(checkTotalLength(value, where), where),
  decode: (wire, where) =>
    wire === null ? undefined : checkTotalLength(templateFiles.decode(wire, where), where),
};

function checkTotalLength(files: readonly TemplateFile[], where: string): readonly TemplateFile[] {
  const length = files.reduce((sum, { text: each }) => sum + each.length, 0);
  if (length <= LIMITS.templateText) return files;
  throw new MalformedCommand(
    where,
    `have ${length} characters together, at most ${LIMITS.templateText} fit`,
  );
}

/** The limits on the size of the state. Lowering a limit does not remove existing rows. */
export const stateLimitsSchema = record({
  /** The maximum number of series. */
  maxSeries: whole(1, LIMITS.seriesIds),
  /** A series is removed after this long without a reading. */
  seriesExpiryMs: span,
  /** The maximum number of alerts, including resolved alerts. The limit also bounds their groups. */
  maxAlerts: whole(1, 100_000_000),
  /** The maximum number of silences, including expired silences. */
  maxSilences: whole(1, 100_000_000),
});

export type StateLimits = TypeOf<typeof stateLimitsSchema>;

/** Absent limits are stored as null. */
const limitsField: Schema<StateLimits | undefined> = omittable(stateLimitsSchema);

const ownLabelsSchema = record({
  /** The position of the route in the tree, depth first; the root is 0. */
  route: whole(0, LIMITS.configText),
  /** The values are templates. An empty value overrides a label that the route would inherit. */
  labels: annotationsSchema,
});

/** The labels that one route sets itself, without the labels that it inherits. */
export type RouteLabels = TypeOf<typeof ownLabelsSchema>;

const routeLabelsList = list(ownLabelsSchema, 65_536);

/** Absent route labels are stored as null. */
const routeLabelsField: Schema<readonly RouteLabels[] | undefined> = omittable(routeLabelsList);

export const applyConfigSchema = record({
  /** The path of the file as the user wrote it. */
  origin: text(LIMITS.seriesName),
  /** The text of the file, unchanged. */
  source: text(LIMITS.configText),
  /** The URL at which users reach this cluster. Every notification includes it. */
  externalUrl: optional(text(LIMITS.seriesName)),
  config: configField,
  /** The authenticated actor who applied the configuration. */
  actor: actorField,
  /**
   * The contents of the files that `templates` names. They are in the log so that every leader renders the same text.
   */
  templates: templatesField,
  /** The limits that the file sets; absent if it sets none. */
  limits: limitsField,
  /** The labels of routes, in depth-first order of the routes; absent if no route has labels. */
  routeLabels: routeLabelsField,
});

export type ApplyConfig = { readonly kind: 'config' } & WithOptional<
  typeof applyConfigSchema,
  'actor' | 'templates' | 'limits' | 'routeLabels'
>;

/** Returns the receivers that are not people, which are the items of `receivers` in the file. */
export function withoutPeople(receivers: readonly Receiver[]): readonly Receiver[] {
  return receivers.filter(({ isPerson }) => isPerson !== true);
}

/** Returns the key that identifies an integration in decisions, metrics and tables, such as `team-web/webhook[0]`. */
export function integrationKey(receiver: string, integration: Integration): string {
  return `${receiver}/${integration.type}[${integration.position}]`;
}

/** Whether this is a person who has no channel, and so cannot be paged. */
export function lacksChannels(receiver: Receiver | undefined): boolean {
  return (
    receiver?.isPerson === true && receiver.integrations.length === 0 && !('isLeftOut' in receiver)
  );
}

/**
 * Returns a receiver that sends nothing, for a what-if. Such a person may stay on call, unlike a person who
 * {@link lacksChannels}. The mark `isLeftOut` is never stored.
 */
export function leftOutReceiver(receiver: Receiver): Receiver & { readonly isLeftOut: true } {
  return { ...receiver, integrations: [], isLeftOut: true };
}
