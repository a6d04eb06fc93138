/**
 * `define`: checks, heartbeats, monitors, receivers and time intervals that the API creates, changes or deletes. The
 * member that gets the request reads them as the file is read, and appends them.
 */

import { actorField } from './actor.ts';
import { checkSchema, monitorSchema, receiverSchema, timeIntervalSchema } from './config.ts';
import { expressionCheckSchema } from './expression-checks.ts';
import { heartbeatSchema } from './heartbeats.ts';
import { annotationsSchema, type Labels } from './labels.ts';
import { LIMITS } from './limits.ts';
import { matchersSchema, type Matcher } from './matchers.ts';
import {
  flag,
  list,
  mintedId,
  oneOf,
  optional,
  record,
  recursive,
  span,
  text,
  whole,
  type Schema,
  type Since2,
  type TypeOf,
} from './schema.ts';

export const DEFINITION_KINDS = [
  'checks',
  'heartbeats',
  'monitors',
  'receivers',
  'time_intervals',
] as const;

export type DefinitionKind = (typeof DEFINITION_KINDS)[number];

/** Of one kind, among those that the API owns. */
export const DEFINITIONS_MAX = 10_000;
/** Characters of one definition as JSON. */
export const DEFINITION_TEXT_MAX = 65_536;
/** Routes of one definition, at all depths. */
export const OWN_ROUTES_MAX = 256;
/** A rename changes everything that names the old name. */
const CHANGES_MAX = 2 * DEFINITIONS_MAX + 2;

const name = text(LIMITS.name);
const names = list(name, 4_096);
const logIndex = whole(0, Number.MAX_SAFE_INTEGER);

/** A route as it was written. What is absent is inherited in the fold, because a reload may change the root. */
export interface WrittenRoute {
  readonly matchers: readonly Matcher[];
  readonly continue: boolean;
  readonly muteIntervals: readonly string[];
  readonly activeIntervals: readonly string[];
  readonly labels: Labels;
  readonly routes: readonly WrittenRoute[];
  readonly receiver?: string;
  /** Empty for none, even if the parent has one. */
  readonly escalation?: string;
  /** `...` stands alone. */
  readonly groupBy?: readonly string[];
  readonly groupWaitMs?: number;
  readonly groupIntervalMs?: number;
  readonly repeatIntervalMs?: number;
}

const writtenRouteSchema: Schema<WrittenRoute> = recursive<WrittenRoute>(
  LIMITS.routeDepth,
  (self) =>
    record(
      {
        matchers: matchersSchema,
        continue: flag,
        muteIntervals: names,
        activeIntervals: names,
        labels: annotationsSchema,
        routes: list(self, OWN_ROUTES_MAX),
      },
      {
        receiver: name,
        escalation: name,
        groupBy: names,
        groupWaitMs: span,
        groupIntervalMs: span,
        repeatIntervalMs: span,
      },
    ),
);

/** Exactly one field is present. Each has the name of the list of the configuration that it goes into. */
const modelSchema = record(
  {},
  {
    checks: checkSchema,
    expressionChecks: expressionCheckSchema,
    heartbeats: heartbeatSchema,
    monitors: monitorSchema,
    receivers: receiverSchema,
    timeIntervals: timeIntervalSchema,
  },
);

export type Model = TypeOf<typeof modelSchema>;
export type ListName = keyof Model;

export const LISTS_OF: Readonly<Record<DefinitionKind, readonly ListName[]>> = {
  checks: ['checks', 'expressionChecks'],
  heartbeats: ['heartbeats'],
  monitors: ['monitors'],
  receivers: ['receivers'],
  time_intervals: ['timeIntervals'],
};

const definitionSchema = record({
  /** The item as it was written, in JSON, with its secrets. */
  text: text(DEFINITION_TEXT_MAX),
  /** What an API that translates into definitions keeps with it, in JSON; empty for others. */
  attachment: text(DEFINITION_TEXT_MAX),
  model: modelSchema,
  routes: list(writtenRouteSchema, OWN_ROUTES_MAX),
});

export type Definition = TypeOf<typeof definitionSchema>;

const changeSchema = record({
  kind: oneOf(DEFINITION_KINDS),
  name,
  /** The version that it replaces: 0 if the name must be free, null for any. */
  expected: optional(logIndex),
  /** Null deletes it. */
  definition: optional(definitionSchema),
});

export type DefinitionChange = TypeOf<typeof changeSchema>;

export const defineSchema = record({
  /** By this id its sender learns whether it took effect. */
  request: mintedId,
  /** The index of the configuration whose `global` it was read with; null if it depends on none. */
  readWith: optional(logIndex),
  /** All take effect, or none. Each has another kind or name. */
  changes: list(changeSchema, CHANGES_MAX),
  actor: actorField,
});

export type Define = { readonly kind: 'define' } & Since2<typeof defineSchema, 'actor'>;

/** Names a definition in the state and in the audit: `checks/HighLoad`. */
export function definitionKey(kind: DefinitionKind, ownName: string): string {
  return `${kind}/${ownName}`;
}

/** `time interval` for `time_intervals`. */
export function singular(kind: DefinitionKind): string {
  return kind.slice(0, -1).replace('_', ' ');
}
