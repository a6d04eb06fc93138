/** The applied configuration. */

import type { ApplyConfig, Route } from '../../commands/config.ts';
import { section, type TimeText, type WholeLayout } from './layout.ts';

export interface AppliedConfig {
  /** The log index of its command. */
  readonly index: number;
  readonly at: number;
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'>;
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
