/**
 * The timeline events of the configuration: a file is applied, the API changes a definition, or a time interval begins
 * or ends.
 */

import { z } from 'zod';
import { counted } from '#base/lib/text/counted.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { withoutPeople, type Config } from '#commands/config/config.ts';
import {
  DEFINITION_KINDS,
  definitionKey,
  singular,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import type { Renames } from '#fold/alerting/reload/pairing.ts';
import { pairingSince } from '#fold/alerting/reload/renames.ts';
import { actorName, bySuffix } from '#service/queries/wording/sentences.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { routeCount } from '#state/tables/config.ts';
import { allChecks } from '#views/conditions/check-of-alert.ts';
import { definitionIn } from '../../recording/definitions.ts';
import { changesInterruptibly, definitionChanges } from '../configuration-changes.ts';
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
    /** The differences from the previous configuration, as sentences. Null if the previous configuration is unknown. */
    changes: z.array(z.string()).readonly().nullable(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ origin }) => origin,
    label: () => 'configured',
    text: (event) =>
      (event.changes === null ? countsText(event) : changesText(event.changes)) +
      actorSuffix(event.actor),
    shortText: (event) =>
      (event.changes === null ? countsText(event) : changesText(event.changes)) +
      bySuffix(event.actor),
    concerns: anySelected,
    fromTransition: {
      config({ actor, config: applied, origin }, position, entry) {
        const changes = entry.configChanges ?? runToCompletion(configChangesIn(entry));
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
    routes: routeCount(route),
    inhibitRules: inhibitRules.length,
    timeIntervals: timeIntervals.length,
    monitors: monitors.length,
  };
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

/** Returns how an entry has changed the configuration, or null if either configuration is unknown. */
export function* configChangesIn({
  after,
  before,
}: EntryContext): Interruptible<readonly string[] | null> {
  const previous = before?.config?.command;
  const next = after?.config?.command;
  return previous === undefined || next === undefined
    ? null
    : yield* changesInterruptibly(previous, next);
}

/** How many changes the text of an event lists. The JSON has all changes. */
const CHANGES_SHOWN = 3;
/** The most characters of one change in the text of an event. A changed expression can fill many lines. */
const CHANGE_LENGTH_MAX = 300;

/** Lists the first changes of a configuration, and counts the others. Returns `none` if the list is empty. */
export function changesText(changes: readonly string[], none = 'no setting has changed'): string {
  if (changes.length === 0) return none;
  const more = changes.length - CHANGES_SHOWN;
  const shown = changes
    .slice(0, CHANGES_SHOWN)
    .map((each) => oneLine(each, CHANGE_LENGTH_MAX))
    .join('; ');
  return more > 0 ? `${shown}; and ${more} more` : shown;
}

/**
 * Lists the changes of one definition, without the kind and the name with which each sentence begins. Releases have
 * stored these changes in their journals only as sentences.
 */
function ownChangesText(changes: readonly string[], kind: DefinitionKind, name: string): string {
  const title = `${singular(kind)} ${name}: `;
  return changesText(
    changes.map((each) => (each.startsWith(title) ? each.slice(title.length) : each)),
  );
}

/** If the entry has renamed a definition from or to `name`, returns the other of the two names. */
function otherNameIn(
  { after, before }: EntryContext,
  kind: DefinitionKind,
  name: string,
): string | undefined {
  // A rename leaves the number of definitions as it is. Checking that first saves pairing the configurations.
  if (before === null || after?.definitions.size !== before.definitions.size) return undefined;
  const pairing = runToCompletion(pairingSince(after, before.config?.command.config));
  const { policies: escalations, receivers, schedules } = pairing;
  const byKind: Partial<Record<DefinitionKind, Renames>> = {
    escalations,
    people: receivers,
    receivers,
    schedules,
  };
  return [...(byKind[kind] ?? [])]
    .find((names) => names.includes(name))
    ?.find((each) => each !== name);
}

export const definition = defineEvent(
  'definition',
  {
    kind: z.enum(DEFINITION_KINDS),
    name: z.string(),
    change: z
      .enum(['created', 'changed', 'deleted', 'taken over', 'saved'])
      .describe(
        'taken over: by the file. saved: created or changed, where the state is not known.',
      ),
    /** The differences from the previous version of the definition, as sentences. Null unless `change` is `changed`. */
    changes: z.array(z.string()).readonly().nullable(),
    replaced: z
      .literal(true)
      .optional()
      .describe(
        'With taken over: the definition of the file differs from the definition of the API.',
      ),
    otherName: z
      .string()
      .optional()
      .describe('Only in a rename: the former name with created, and the new name with deleted.'),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ kind, name }) => definitionKey(kind, name),
    text({ actor, change, changes, kind, name, otherName, replaced }) {
      if (otherName !== undefined)
        return `${change} by renaming ${change === 'deleted' ? 'it to ' : ''}${otherName}${actorSuffix(actor)}`;
      if (replaced === true)
        return 'taken over by the configuration file, and replaced with a different definition';
      if (change === 'taken over') return 'taken over by the configuration file';
      if (changes?.length === 0) return `saved with the same settings${actorSuffix(actor)}`;
      const details = changes === null ? '' : `: ${ownChangesText(changes, kind, name)}`;
      return change + details + actorSuffix(actor);
    },
    label: ({ change, changes, otherName }) =>
      otherName !== undefined ? 'renamed' : changes?.length === 0 ? 'saved' : change,
    shortText({ actor, change, changes, kind, name, replaced }) {
      if (change === 'taken over')
        return `by the configuration file${replaced ? ', and replaced with a different definition' : ''}`;
      if (changes === null) return `by ${actorName(actor)}`;
      return ownChangesText(changes, kind, name) + bySuffix(actor);
    },
    concerns: ({ kind, name }, alerts) =>
      kind === 'checks' || kind === 'heartbeats'
        ? alerts.hasName(name)
        : kind !== 'monitors' && alerts.size > 0,
    fromTransition: {
      definition({ actor, change, isReplaced, name, of: kind }, position, entry) {
        const [before, after] = [entry.before, entry.after].map((state) =>
          state === null || change !== 'changed' ? null : definitionIn(state, { kind, name }),
        );
        const changes = before && after ? definitionChanges({ kind, name }, before, after) : null;
        const replaced = isReplaced && { replaced: isReplaced };
        const isHalfOfRename = change === 'created' || change === 'deleted';
        const otherName = isHalfOfRename ? otherNameIn(entry, kind, name) : undefined;
        const more = { ...replaced, ...(otherName !== undefined && { otherName }) };
        return [{ ...position, what: 'definition', kind, name, change, changes, ...more, actor }];
      },
    },
    fromCommand: {
      define: ({ actor = null, changes }, position) =>
        changes.map(({ definition: saved, kind, name }) => {
          const change = saved === null ? 'deleted' : 'saved';
          return { ...position, what: 'definition', kind, name, change, changes: null, actor };
        }),
    },
  },
);

/** A time interval begins or ends. The log has no entry for that, so `interval-events.ts` computes these events. */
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
