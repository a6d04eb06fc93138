/**
 * `config`: a configuration that was applied, as a command, so that a replay knows which
 * configuration was applied at each index.
 *
 * The model is what the fold and the senders read; it is made from the file at the edge, with all
 * inheritance resolved. The text of the file is included for `/api/v2/status` and for tools.
 * Secrets in the file are therefore in the log, which is why data directories are private; `*_file`
 * keys keep them out (docs/adr/0005).
 */

import { actorField } from './actor.ts';
import { conditionSchema } from './conditions.ts';
import { excludeSchema, expressionCheckSchema } from './expression-checks.ts';
import { heartbeatSchema, HEARTBEATS_MAX } from './heartbeats.ts';
import { annotationsSchema, labelsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import {
  escalationPolicySchema,
  ESCALATIONS_MAX,
  onCallScheduleSchema,
  SCHEDULES_MAX,
} from './on-call.ts';
import { matchersSchema, type Matcher } from './matchers.ts';
import { RULE_GROUPS_MAX, ruleGroupSchema } from './rule-groups.ts';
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
  type Since2,
  type TypeOf,
  type Wire,
} from './schema.ts';

const name = text(LIMITS.name);
const names = list(name, 4_096);

/** A node of the route tree, with everything inherited from its parents filled in. */
export interface Route {
  readonly receiver: string;
  readonly matchers: readonly Matcher[];
  readonly groupBy: readonly string[];
  /** `group_by: ['...']`: every label set is a group of its own. */
  readonly groupByAll: boolean;
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly repeatIntervalMs: number;
  readonly continue: boolean;
  /** Names of the intervals in which this route is muted. */
  readonly muteIntervals: readonly string[];
  /** Names of the intervals outside which this route is muted; empty means always active. */
  readonly activeIntervals: readonly string[];
  readonly routes: readonly Route[];
  /** A route of a check or a heartbeat, which takes no alert from elsewhere; absent for others. */
  readonly isOfDefinition?: boolean;
  /** The name of its escalation policy; absent without one. */
  readonly escalation?: string;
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
    { isOfDefinition: flag, escalation: name },
  ),
);

const integrationSchema = record(
  {
    /** `webhook`, `email`, `slack` …: the key of the configuration without `_configs`. */
    type: name,
    /** The index in its list, from 0. */
    position: whole(0, 4_096),
    sendResolved: flag,
    /** The settings for the sender of this type, as JSON with sorted keys. */
    settings: text(LIMITS.labelValue),
  },
  {
    /** In the ladder of a person: how long after the person was reached it is notified. */
    afterMs: span,
  },
);

export type Integration = TypeOf<typeof integrationSchema>;

/** Receivers and people together. */
export const RECEIVERS_MAX = 16_384;

export const receiverSchema = record(
  {
    name,
    integrations: list(integrationSchema, LIMITS.integrationsPerReceiver),
  },
  {
    /** True for an item of `people`, which only steps can name; absent for others. */
    isPerson: flag,
    /** True for `resolved_contract: always`; absent otherwise. */
    resolvesAlways: flag,
    /** The receiver that is notified when an integration has not delivered in time. */
    fallback: record({ receiver: name, afterMs: span }),
    /** At most `limit` notifications in `perMs`, unless a firing alert matches all of `except`, which may be empty. */
    digest: record({ limit: whole(1, 1_000_000), perMs: span, except: matchersSchema }),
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

/** Each list is a choice, each field a condition; an empty list means "any". */
const intervalPartSchema = record({
  /** Minutes of the day, `from` inclusive, `to` exclusive. */
  times: ranges,
  /** Days of the week, Sunday is 0, both ends inclusive. */
  weekdays: ranges,
  /** Days of the month from 1, negative from its end, both ends inclusive. */
  daysOfMonth: ranges,
  months: ranges,
  years: ranges,
  /** An IANA zone; UTC when the file names none. */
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
    /** All labels but `series`: `alertname`, `severity` and those of the file. */
    labels: labelsSchema,
    annotations: annotationsSchema,
  },
  {
    /** Only views use it; absent for the default. */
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
    /** The settings for the monitor of this type, as JSON with sorted keys. */
    settings: text(LIMITS.labelValue),
  },
  {
    /** The groups with alerting rules in the rule files of a `prometheus` monitor. */
    ruleGroups: list(ruleGroupSchema, RULE_GROUPS_MAX),
    /** Absent where the leader polls. */
    pollFrom: oneOf(['any', 'all']),
  },
);

export type Monitor = TypeOf<typeof monitorSchema>;

/** The prefix itself is a secret. */
const metricPrefixSchema = record({ hash: text(LIMITS.hash), length: whole(1, LIMITS.name) });

export type MetricPrefix = TypeOf<typeof metricPrefixSchema>;

export const SHARDS_MAX = 256;

/** `of` is in the order of the relay's hash, and never empty. A shard on standby is not in it, and owns nothing. */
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
    /** Absent without any, like all that follow. */
    expressionChecks: list(expressionCheckSchema, 65_536),
    heartbeats: list(heartbeatSchema, HEARTBEATS_MAX),
    schedules: list(onCallScheduleSchema, SCHEDULES_MAX),
    escalations: list(escalationPolicySchema, ESCALATIONS_MAX),
    /** For acknowledgements without a duration. */
    ackTimeoutMs: span,
    hostedGraphite: record(
      {},
      { prefix: metricPrefixSchema, graphiteUrl: text(LIMITS.labelValue) },
    ),
    shard: shardSchema,
  },
);

export type Config = TypeOf<typeof configSchema>;

const wireByConfig = new WeakMap<Config, Wire>();
const configByWire = new WeakMap<object, Config>();

/**
 * From now on `wire` is written for this very object, and read as it, without any check: the caller has both from
 * {@link configSchema}.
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
  /** The path as the configuration file names it: relative to its folder unless it is absolute. */
  name: text(LIMITS.seriesName),
  text: text(LIMITS.templateText),
});

export type TemplateFile = TypeOf<typeof templateFileSchema>;

const templateFiles = list(templateFileSchema, LIMITS.templateFiles);

/** The template files, in the order in which they are read; absent without any. */
const templatesField: Schema<readonly TemplateFile[] | undefined> = {
  encode: (value, where) =>
    value === undefined ? null : templateFiles.encode(bounded(value, where), where),
  decode: (wire, where) =>
    wire === null ? undefined : bounded(templateFiles.decode(wire, where), where),
};

function bounded(files: readonly TemplateFile[], where: string): readonly TemplateFile[] {
  const length = files.reduce((sum, { text: each }) => sum + each.length, 0);
  if (length <= LIMITS.templateText) return files;
  throw new MalformedCommand(
    where,
    `have ${length} characters together, at most ${LIMITS.templateText} fit`,
  );
}

/** The limits of the state. Existing rows are kept when a limit is lowered. */
export const stateLimitsSchema = record({
  /** Names of series. */
  maxSeries: whole(1, LIMITS.seriesIds),
  /** A series without a reading for this time is removed. */
  seriesExpiryMs: span,
  /** Alerts, resolved ones included, and their groups. */
  maxAlerts: whole(1, 100_000_000),
  /** Silences, expired ones included. */
  maxSilences: whole(1, 100_000_000),
});

export type StateLimits = TypeOf<typeof stateLimitsSchema>;

/** Absent is written as null. */
const limitsField: Schema<StateLimits | undefined> = omittable(stateLimitsSchema);

const ownLabelsSchema = record({
  /** The position of the route in the tree, depth first; the root is 0. */
  route: whole(0, LIMITS.configText),
  /** Templates; an empty one replaces an inherited label. */
  labels: annotationsSchema,
});

/** The labels that one route sets itself. */
export type RouteLabels = TypeOf<typeof ownLabelsSchema>;

const routeLabelsList = list(ownLabelsSchema, 65_536);

/** Absent is written as null. */
const routeLabelsField: Schema<readonly RouteLabels[] | undefined> = omittable(routeLabelsList);

export const applyConfigSchema = record({
  /** The path of the file as the user wrote it. */
  origin: text(LIMITS.seriesName),
  /** The text of the file, unchanged. */
  source: text(LIMITS.configText),
  /** The URL under which users reach this cluster; it goes into every notification. */
  externalUrl: optional(text(LIMITS.seriesName)),
  config: configField,
  /** The authenticated actor who applied it. */
  actor: actorField,
  /** The texts of the files that `templates` names, so that every leader renders the same. */
  templates: templatesField,
  /** The limits of the file; absent if it has none. */
  limits: limitsField,
  /** The labels of routes, in the order of the tree; absent if no route has any. */
  routeLabels: routeLabelsField,
});

export type ApplyConfig = { readonly kind: 'config' } & Since2<
  typeof applyConfigSchema,
  'actor' | 'templates' | 'limits' | 'routeLabels'
>;

/** The items of `receivers` in the file: those that are not people. */
export function withoutPeople(receivers: readonly Receiver[]): readonly Receiver[] {
  return receivers.filter(({ isPerson }) => isPerson !== true);
}

/** The key of an integration in decisions, metrics and tables: `team-web/webhook[0]`. */
export function integrationKey(receiver: string, integration: Integration): string {
  return `${receiver}/${integration.type}[${integration.position}]`;
}
