/**
 * The command `define` creates, changes or deletes items of the configuration, such as checks and receivers, through
 * the API. The member that receives the request parses the items with the reader of the configuration file, and appends
 * the command.
 */

import { actorField } from '../actor.ts';
import { heartbeatSchema } from '../input/heartbeats.ts';
import { intakeSchema } from '../input/intakes.ts';
import { annotationsSchema, type Labels } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { matchersSchema, type Matcher } from '../matchers.ts';
import { escalationPolicySchema } from '../on-call/escalations.ts';
import { onCallScheduleSchema } from '../on-call/schedules.ts';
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
  type WithOptional,
  type TypeOf,
} from '../schema.ts';
import { checkSchema, monitorSchema, receiverSchema, timeIntervalSchema } from './config.ts';
import { expressionCheckSchema } from './expression-checks.ts';
import {
  DEFINITION_KINDS,
  DEFINITIONS_MAX,
  SUBSCRIPTIONS_MAX,
  type DefinitionKind,
  type ListName,
} from './kinds.ts';
import { subscriptionSchema } from './subscriptions.ts';
import { teamSchema } from './teams.ts';

export * from './kinds.ts';

/** The maximum length of one definition as JSON, in characters. */
export const DEFINITION_TEXT_MAX = 65_536;
/** The maximum number of routes of one definition, including nested routes. */
export const OWN_ROUTES_MAX = 256;
/**
 * The maximum number of changes in one command. A rename also changes every check, heartbeat, intake and subscription
 * that refers to the old name.
 */
const CHANGES_MAX = 3 * DEFINITIONS_MAX + SUBSCRIPTIONS_MAX + 2;

const name = text(LIMITS.name);
const names = list(name, 4_096);
const logIndex = whole(0, Number.MAX_SAFE_INTEGER);

/**
 * A route with only the settings that its author wrote. The fold fills in the absent settings by inheritance, because a
 * reload may change the root route that they come from.
 */
export interface WrittenRoute {
  readonly matchers: readonly Matcher[];
  readonly continue: boolean;
  readonly muteIntervals: readonly string[];
  readonly activeIntervals: readonly string[];
  readonly labels: Labels;
  readonly routes: readonly WrittenRoute[];
  readonly receiver?: string;
  /** The empty string means no escalation, even if the parent route has one. */
  readonly escalation?: string;
  /** If the list has `...`, which groups by all labels, it has no other item. */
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

/**
 * The parsed form of one definition. Exactly one field is present. It has the name of the list in `Config` to which the
 * definition belongs.
 */
const modelSchema = record({}, {
  checks: checkSchema,
  expressionChecks: expressionCheckSchema,
  heartbeats: heartbeatSchema,
  monitors: monitorSchema,
  receivers: receiverSchema,
  timeIntervals: timeIntervalSchema,
  schedules: onCallScheduleSchema,
  escalations: escalationPolicySchema,
  subscriptions: subscriptionSchema,
  intakes: intakeSchema,
  teams: teamSchema,
} satisfies Record<ListName, unknown>);

export type Model = TypeOf<typeof modelSchema>;

/** One function for each list, which takes an item of that list. */
export type ByList = {
  readonly [List in ListName]: (item: NonNullable<Model[List]>) => object;
};

/** Calls the function of `byList` that takes the item of `model`. */
export function mapModel(model: Model, byList: ByList): object {
  const [list] = Object.keys(model) as readonly ListName[];
  return list === undefined ? {} : byList[list](model[list] as never);
}

const definitionSchema = record(
  {
    /** The item as it was written, in JSON, with its secrets. */
    text: text(DEFINITION_TEXT_MAX),
    /** Extra JSON that a compatibility API, such as Hosted Graphite's, stores with the definition. Otherwise empty. */
    attachment: text(DEFINITION_TEXT_MAX),
    model: modelSchema,
    routes: list(writtenRouteSchema, OWN_ROUTES_MAX),
  },
  {
    /** The team that owns the definition. Absent if it has no team. */
    team: name,
  },
);

export type Definition = TypeOf<typeof definitionSchema>;

const changeSchema = record(
  {
    kind: oneOf(DEFINITION_KINDS),
    name,
    /**
     * The version that the definition must have for the change to apply. 0 means that the name must be unused, and null
     * accepts any version.
     */
    expected: optional(logIndex),
    /** The new definition. Null deletes the definition. */
    definition: optional(definitionSchema),
  },
  {
    /** Present if the change deletes a person who leaves. This person takes their overrides and open pages by hand. */
    successor: name,
    /** Present if the change deletes the old name of a renamed person or team. Accounts and tokens follow only this field. */
    renamedTo: name,
  },
);

export type DefinitionChange = TypeOf<typeof changeSchema>;

export const defineSchema = record({
  /**
   * The id of the request. The proposing member looks for this id in the state to learn whether the command took
   * effect.
   */
  request: mintedId,
  /**
   * The log index of the configuration whose `global` section was used to parse the definitions. Null if they do not
   * depend on that section.
   */
  readWith: optional(logIndex),
  /** The changes take effect together or not at all. No two changes have the same kind and name. */
  changes: list(changeSchema, CHANGES_MAX),
  actor: actorField,
});

export type Define = { readonly kind: 'define' } & WithOptional<typeof defineSchema, 'actor'>;

/** Returns the key of a definition in the state and in the audit, such as `checks/HighLoad`. */
export function definitionKey(kind: DefinitionKind, ownName: string): string {
  return `${kind}/${ownName}`;
}
