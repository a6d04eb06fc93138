/** Events of the configuration: it is applied, and its time intervals begin and end. */

import { z } from 'zod';
import { withoutPeople, type Config, type Route } from '../../../../commands/config.ts';
import { counted } from '../../../lib/text/counted.ts';
import { allChecks } from '../../checks/check-of-alert.ts';
import { changesBetween } from '../configuration-changes.ts';
import { anySelected, defineEvent, type EntryContext } from '../event-definition.ts';
import { actorField, actorSuffix } from '../event-fields.ts';

export const config = defineEvent(
  'config',
  {
    origin: z.string(),
    checks: z.number(),
    receivers: z.number(),
    routes: z.number(),
    inhibitRules: z.number(),
    timeIntervals: z.number(),
    monitors: z.number(),
    /** The differences from the previous one, as sentences; null where that one is not known. */
    changes: z.array(z.string()).readonly().nullable(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ origin }) => origin,
    text: (event) =>
      (event.changes === null ? countsText(event) : changesText(event.changes)) +
      actorSuffix(event.actor),
    concerns: anySelected,
    fromTransition: {
      config({ actor, config: applied, origin }, position, entry) {
        const changes = changesIn(entry);
        return [{ ...position, what: 'config', origin, ...countsOf(applied), changes, actor }];
      },
    },
    alwaysEmittedBy: {
      config: ({ actor = null, config: applied, origin }) => [
        { kind: 'config', origin, config: applied, actor },
      ],
    },
  },
);

function countsOf(applied: Config) {
  const { inhibitRules, monitors, receivers, route, timeIntervals } = applied;
  return {
    checks: allChecks(applied).length,
    receivers: withoutPeople(receivers).length,
    routes: routesIn(route),
    inhibitRules: inhibitRules.length,
    timeIntervals: timeIntervals.length,
    monitors: monitors.length,
  };
}

function routesIn(route: Route): number {
  return route.routes.reduce((sum, child) => sum + routesIn(child), 1);
}

function countsText(counts: ReturnType<typeof countsOf>): string {
  return [
    counted(counts.checks, 'check'),
    counted(counts.receivers, 'receiver'),
    counted(counts.routes, 'route'),
    counted(counts.inhibitRules, 'inhibition rule'),
    counted(counts.timeIntervals, 'time interval'),
    counted(counts.monitors, 'monitor'),
  ].join(', ');
}

function changesIn({ after, before }: EntryContext): readonly string[] | null {
  const [previous, next] = [before?.config?.command, after?.config?.command];
  return previous === undefined || next === undefined ? null : changesBetween(previous, next);
}

/** Changes that are named in a line; JSON has all. */
const CHANGES_SHOWN = 3;

function changesText(changes: readonly string[]): string {
  if (changes.length === 0) return 'no setting is different from the one before';
  const more = changes.length - CHANGES_SHOWN;
  const shown = changes.slice(0, CHANGES_SHOWN).join('; ');
  return more > 0 ? `${shown}; and ${more} more` : shown;
}

/** A time interval begins or ends. The log has no entry for that; see `interval-events.ts`. */
export const interval = defineEvent(
  'interval',
  { name: z.string(), state: z.enum(['begins', 'ends']) },
  {
    stage: 'input',
    subject: ({ name }) => name,
    text: ({ state }) => `the time interval ${state}`,
    concerns: anySelected,
  },
);
