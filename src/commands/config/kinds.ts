/**
 * Describes each kind of definition, and derives the lists of kinds from these descriptions. The web interface uses this
 * file too, so it imports nothing.
 *
 * The fold reads `lists`, `role`, `secrets` and `max`, and the order of the kinds. To change one of these for a released
 * kind, add a fold rule. A new kind goes last.
 */

/** The kinds that each key of a definition can name. A nested key is joined by dots, without positions in lists. */
type References = Readonly<Record<string, readonly DefinitionKind[]>>;

interface KindDescription {
  /** What messages call one definition of the kind. */
  readonly noun: string;
  /** The heading of the kind's list in the web interface. */
  readonly title: string;
  /** The lists of `Config` that hold the definitions. A person is a receiver with `isPerson`. */
  readonly lists: readonly ListName[];
  /** A definition that raises alerts has the key `routes`. A definition that is a route has the keys of a route. */
  readonly role: 'raises alerts' | 'produces readings' | 'is a route' | 'is referred to';
  /**
   * The scope that a change needs. It is `admin` if a definition makes members connect to an address of its choice, or
   * decides who may change other definitions.
   */
  readonly scope: 'define' | 'admin';
  /** Where a definition can have secrets. */
  readonly secrets: 'none' | 'key' | 'settings' | 'integrations';
  /** `tocsin definition apply` sends the kinds in this order. A kind comes after the kinds that it refers to. */
  readonly applyOrder: number;
  /** The references besides `team` and {@link ROUTE_REFERENCES}. Renames and forms follow them. `usesOf` must agree with them. */
  readonly references?: References;
  /** The maximum number of definitions that the API owns, if it is not {@link DEFINITIONS_MAX}. */
  readonly max?: number;
}

/** The default for the maximum number of definitions of one kind that the API owns. */
export const DEFINITIONS_MAX = 10_000;
/** The most subscriptions of the file, and the most subscriptions of the API. Every new alert is tested against them. */
export const SUBSCRIPTIONS_MAX = 2_000;
/** The most teams of the file, and the most teams of the API. Forms offer all teams in one list. */
export const TEAMS_MAX = 1_000;

const TABLE = {
  checks: {
    noun: 'check',
    title: 'Checks',
    lists: ['checks', 'expressionChecks'],
    role: 'raises alerts',
    scope: 'define',
    secrets: 'none',
    applyOrder: 9,
  },
  heartbeats: {
    noun: 'heartbeat',
    title: 'Heartbeats',
    lists: ['heartbeats'],
    role: 'raises alerts',
    scope: 'define',
    secrets: 'key',
    applyOrder: 10,
  },
  monitors: {
    noun: 'monitor',
    title: 'Monitors',
    lists: ['monitors'],
    role: 'produces readings',
    scope: 'admin',
    secrets: 'settings',
    applyOrder: 8,
  },
  receivers: {
    noun: 'receiver',
    title: 'Receivers',
    lists: ['receivers'],
    role: 'is referred to',
    scope: 'admin',
    secrets: 'integrations',
    applyOrder: 1,
    references: { fallback: ['receivers'] },
  },
  time_intervals: {
    noun: 'time interval',
    title: 'Time intervals',
    lists: ['timeIntervals'],
    role: 'is referred to',
    scope: 'define',
    secrets: 'none',
    applyOrder: 4,
  },
  people: {
    noun: 'person',
    title: 'People',
    lists: ['receivers'],
    role: 'is referred to',
    scope: 'admin',
    secrets: 'integrations',
    applyOrder: 2,
    references: { fallback: ['receivers'] },
  },
  schedules: {
    noun: 'schedule',
    title: 'Schedules',
    lists: ['schedules'],
    role: 'is referred to',
    scope: 'define',
    secrets: 'none',
    applyOrder: 5,
    references: {
      'announce.receiver': ['receivers'],
      backs_up: ['schedules'],
      'rotations.people': ['people'],
      'rotations.mute_time_intervals': ['time_intervals'],
      'rotations.active_time_intervals': ['time_intervals'],
    },
  },
  escalations: {
    noun: 'policy',
    title: 'Policies',
    lists: ['escalations'],
    role: 'is referred to',
    scope: 'define',
    secrets: 'none',
    applyOrder: 6,
    references: { 'steps.notify': ['schedules', 'people', 'receivers'] },
  },
  subscriptions: {
    noun: 'subscription',
    title: 'Subscriptions',
    lists: ['subscriptions'],
    role: 'is a route',
    scope: 'define',
    secrets: 'none',
    applyOrder: 7,
    max: SUBSCRIPTIONS_MAX,
  },
  intakes: {
    noun: 'intake',
    title: 'Intakes',
    lists: ['intakes'],
    role: 'raises alerts',
    scope: 'define',
    secrets: 'key',
    applyOrder: 11,
  },
  teams: {
    noun: 'team',
    title: 'Teams',
    lists: ['teams'],
    role: 'is referred to',
    scope: 'admin',
    secrets: 'none',
    applyOrder: 3,
    references: { people: ['people'] },
    max: TEAMS_MAX,
  },
} as const;

const ROUTE_REFERENCES: References = {
  receiver: ['receivers'],
  escalation: ['escalations'],
  mute_time_intervals: ['time_intervals'],
  active_time_intervals: ['time_intervals'],
};

/** The name of a kind is also its section in the configuration file. */
export type DefinitionKind = keyof typeof TABLE;
export type ListName = (typeof TABLE)[DefinitionKind]['lists'][number];

/** The kinds whose description has these values. */
export type KindWith<Values> = {
  [Kind in DefinitionKind]: (typeof TABLE)[Kind] extends Values ? Kind : never;
}[DefinitionKind];

/** The lists whose items can have secrets. */
export type ListWithSecrets = (typeof TABLE)[Exclude<
  DefinitionKind,
  KindWith<{ secrets: 'none' }>
>]['lists'][number];

export const KINDS: Readonly<Record<DefinitionKind, KindDescription>> = TABLE;
export const DEFINITION_KINDS = Object.keys(KINDS) as readonly DefinitionKind[];

export type ReferredKind = KindWith<{ role: 'is referred to' }>;

/** The kinds that other definitions can name. */
export const REFERRED_KINDS = DEFINITION_KINDS.filter(
  (kind): kind is ReferredKind => KINDS[kind].role === 'is referred to',
);

/** The kinds of definitions that produce alerts or readings. No route refers to them. */
export const SOURCE_KINDS = DEFINITION_KINDS.filter(
  (kind) => KINDS[kind].role === 'raises alerts' || KINDS[kind].role === 'produces readings',
);

/** The kinds that a step of an escalation can notify. They share one namespace. */
export const NOTIFIED_KINDS: readonly DefinitionKind[] = ['receivers', 'people', 'schedules'];
export const ON_CALL_KINDS: readonly DefinitionKind[] = ['people', 'schedules', 'escalations'];

export function isKind(name: string | null): name is DefinitionKind {
  return name !== null && Object.hasOwn(KINDS, name);
}

export function singular(kind: DefinitionKind): string {
  return KINDS[kind].noun;
}

/** Whether the items of a kind have integrations, and so depend on the section `global`. */
export function hasIntegrations(kind: DefinitionKind): boolean {
  return KINDS[kind].secrets === 'integrations';
}

/** Whether a team can own the items of a kind, which then accept the key `team`. */
export function isOwnable(kind: DefinitionKind): boolean {
  return KINDS[kind].scope === 'define';
}

export type RoutedKind = KindWith<{ role: 'raises alerts' | 'is a route' }>;

/** Whether the items of a kind have routes of their own. */
export function isRouted(kind: DefinitionKind): kind is RoutedKind {
  return KINDS[kind].role === 'raises alerts' || KINDS[kind].role === 'is a route';
}

/** Returns the kinds that the key at `path` of a definition can name, such as `routes.receiver` of a check. */
export function kindsNamedAt(kind: DefinitionKind, path: string): readonly DefinitionKind[] {
  if (path === 'team' && isOwnable(kind)) return ['teams'];
  const references = { ...(isRouted(kind) && ROUTE_REFERENCES), ...KINDS[kind].references };
  const key = path.replace(/^(?:routes\.)+/, '');
  return (Object.hasOwn(references, key) && references[key]) || [];
}
