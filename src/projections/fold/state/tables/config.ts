/** The table that holds the applied configuration: the configuration file merged with the definitions of the API. */

import type { ApplyConfig, Config, Route } from '#commands/config/config.ts';
import type { ListName, RoutedKind } from '#commands/config/definitions.ts';
import type { Labels } from '#commands/labels.ts';
import { section, type TimeText, type WholeLayout } from './layout.ts';

export interface AppliedConfig {
  /** The log index of the command that applied the file. */
  readonly index: number;
  readonly at: number;
  /**
   * The command that applied the file, except that `config` also contains the definitions of the API. `fileCommandOf`
   * returns the original command.
   */
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'> & { readonly config: MergedConfig };
}

/**
 * A configuration whose lists have the file's items first, followed by the API's items. `defined` is absent until the
 * API has changed something.
 */
export type MergedConfig = Config & {
  readonly defined?: Defined;
  /**
   * Present if the cluster has the fold rule `teamChats`, and a quiet policy names only chats. A routing is built and cached
   * for a configuration alone, so it learns of the fold rule through this mark.
   */
  readonly yieldsToChats?: true;
};

export interface Defined {
  /**
   * For each list, the number of leading items that come from the file. `schedules`, `escalations`,
   * `subscriptions`, `intakes` and `teams` have a number only while the API owns one of their items.
   */
  readonly ofFile: Readonly<Partial<Record<ListName, number>>>;
  /** The routes of each check, heartbeat, intake and subscription that the API has defined. */
  readonly routes: readonly OwnRoutes[];
  /** The position for the next new route. Positions are never reused. */
  readonly nextRoute: number;
  /** The log index of the last change through the API. */
  readonly index: number;
  readonly at: number;
}

export interface OwnRoutes {
  readonly kind: RoutedKind;
  readonly name: string;
  /**
   * The routes for the definition's alerts, which act as children of the root route. Null if the definition was
   * deleted.
   */
  readonly routes: readonly DefinedRoute[] | null;
  /**
   * Earlier routes of the definition. They match no new alerts, but are kept because they still had a group at the last
   * change.
   */
  readonly removed: readonly DefinedRoute[];
}

export interface DefinedRoute extends Route {
  /** The number by which groups refer to this route. */
  readonly position: number;
  /** The labels that the route sets itself, without the labels that it inherits. */
  readonly labels: Labels;
  readonly routes: readonly DefinedRoute[];
}

const LAYOUT: WholeLayout<AppliedConfig | null> = {
  layout: 'whole',
  initial: null,
  hasPage: (config) => config !== null,
  rows: 'whole',
};

type NamedValue = readonly [name: string, value: (timeText: TimeText) => string];

export const CONFIG = {
  ...LAYOUT,
  counted: 'never',
  section: {
    ...section(
      'CONFIG',
      ({ config }: { readonly config: AppliedConfig | null }): readonly NamedValue[] =>
        config === null ? [] : namedValues(config),
      [
        { title: '', cell: ([name]) => name },
        { title: '', cell: ([, value], timeText) => value(timeText) },
      ],
    ),
    columns: null,
  },
} as const;

function namedValues({ index, at, command }: AppliedConfig): readonly NamedValue[] {
  const { config, externalUrl, origin, templates = [] } = command;
  const { escalations = [], intakes = [], schedules = [], subscriptions = [] } = config;
  const people = config.receivers.filter(({ isPerson }) => isPerson === true);
  const integrations = config.receivers.flatMap((receiver) => receiver.integrations);
  return [
    ['ORIGIN', () => origin],
    ['APPLIED', (timeText) => `index ${index}, ${timeText(at)}`],
    // The URL is unknown unless `--external-url` was given.
    ['EXTERNAL-URL', () => externalUrl ?? ''],
    ['ROUTES', () => String(routeCount(config.route))],
    ['RECEIVERS', () => namesOf(config.receivers.filter((each) => each.isPerson !== true))],
    ...Object.entries({
      PEOPLE: people,
      SCHEDULES: schedules,
      ESCALATIONS: escalations,
      SUBSCRIPTIONS: subscriptions,
      INTAKES: intakes,
      TEAMS: config.teams ?? [],
    })
      .filter(([, all]) => all.length > 0)
      .map(([title, all]) => [title, () => namesOf(all)] as const),
    ['INTEGRATIONS', () => String(integrations.length)],
    ['INHIBIT-RULES', () => String(config.inhibitRules.length)],
    ['TIME-INTERVALS', () => String(config.timeIntervals.length)],
    ['CHECKS', () => namesOf([...config.checks, ...(config.expressionChecks ?? [])])],
    ['MONITORS', () => namesOf(config.monitors)],
    // Omit the line if there are no template files, so that snapshots of earlier builds print as before.
    ...(templates.length === 0 ? [] : [['TEMPLATES', () => namesOf(templates)] as const]),
  ];
}

function namesOf(all: readonly { readonly name: string }[]): string {
  return all.map(({ name }) => name).join(', ');
}

/** Counts a route and all routes below it. */
export function routeCount(route: Route): number {
  return route.routes.reduce((count, child) => count + routeCount(child), 1);
}
