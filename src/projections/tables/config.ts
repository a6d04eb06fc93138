/** The applied configuration: that of the file, with the definitions of the API. */

import type { ApplyConfig, Config, Route } from '../../commands/config.ts';
import type { ListName } from '../../commands/definitions.ts';
import type { Labels } from '../../commands/labels.ts';
import { section, type TimeText, type WholeLayout } from './layout.ts';

export interface AppliedConfig {
  /** The log index of the file's command. */
  readonly index: number;
  readonly at: number;
  /** As it was applied, except for `config`; `fileCommandOf` gives the original. */
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'> & { readonly config: MergedConfig };
}

/** In its lists the items of the API follow those of the file. `defined` is absent while the API has changed nothing. */
export type MergedConfig = Config & { readonly defined?: Defined };

export interface Defined {
  /** How many items at the start of each list are the file's. */
  readonly ofFile: Readonly<Record<ListName, number>>;
  /** One item for each check and heartbeat of the API. */
  readonly routes: readonly OwnRoutes[];
  /** The lowest position that no route has had. */
  readonly nextRoute: number;
  /** The entry of the last change. */
  readonly index: number;
  readonly at: number;
}

export interface OwnRoutes {
  readonly kind: 'checks' | 'heartbeats';
  readonly name: string;
  /** Children of the root for its alerts; null if it is deleted. */
  readonly routes: readonly DefinedRoute[] | null;
  /** Earlier ones that take no alert, but had a group at the last change. */
  readonly removed: readonly DefinedRoute[];
}

export interface DefinedRoute extends Route {
  /** Groups name their route by it. */
  readonly position: number;
  /** Those that it sets itself. */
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
  const { escalations = [], schedules = [] } = config;
  const people = config.receivers.filter(({ isPerson }) => isPerson === true);
  const integrations = config.receivers.flatMap((receiver) => receiver.integrations);
  return [
    ['ORIGIN', () => origin],
    ['APPLIED', (timeText) => `index ${index}, ${timeText(at)}`],
    // Unknown without the flag.
    ['EXTERNAL-URL', () => externalUrl ?? ''],
    ['ROUTES', () => String(routeCount(config.route))],
    ['RECEIVERS', () => namesOf(config.receivers.filter((each) => each.isPerson !== true))],
    ...Object.entries({ PEOPLE: people, SCHEDULES: schedules, ESCALATIONS: escalations })
      .filter(([, all]) => all.length > 0)
      .map(([title, all]) => [title, () => namesOf(all)] as const),
    ['INTEGRATIONS', () => String(integrations.length)],
    ['INHIBIT-RULES', () => String(config.inhibitRules.length)],
    ['TIME-INTERVALS', () => String(config.timeIntervals.length)],
    ['CHECKS', () => namesOf([...config.checks, ...(config.expressionChecks ?? [])])],
    ['MONITORS', () => namesOf(config.monitors)],
    // None without files, as for snapshots of earlier builds.
    ...(templates.length === 0 ? [] : [['TEMPLATES', () => namesOf(templates)] as const]),
  ];
}

function namesOf(all: readonly { readonly name: string }[]): string {
  return all.map(({ name }) => name).join(', ');
}

function routeCount(route: Route): number {
  return route.routes.reduce((count, child) => count + routeCount(child), 1);
}
