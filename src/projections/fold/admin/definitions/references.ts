/**
 * Finds what a definition refers to, and whether a configuration has it. A reference is called a use, and is written
 * like the key of a definition, such as `receivers/team`.
 */

import type { Config } from '#commands/config/config.ts';
import {
  DEFINITION_KINDS,
  definitionKey,
  NOTIFIED_KINDS,
  singular,
  type Definition,
  type DefinitionKind,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import { hasItem } from '#state/config/lists.ts';

/** Stands in place of the kind in the use of an escalation step, because a step names any of {@link NOTIFIED_KINDS}. */
const NOTIFIED = 'notified';

export interface DefinitionName {
  readonly kind: DefinitionKind;
  readonly name: string;
}

/** Returns the uses of a definition, without duplicates. The state stores them, so a change needs a fold rule. */
export function usesOf({
  model,
  routes,
  team,
}: Pick<Definition, 'model' | 'routes' | 'team'>): readonly string[] {
  const intervalsOf = (timed: Pick<WrittenRoute, 'activeIntervals' | 'muteIntervals'>): string[] =>
    [...timed.muteIntervals, ...timed.activeIntervals].map((each) => `time_intervals/${each}`);
  const ofRoute = (route: WrittenRoute): readonly string[] => [
    ...(route.receiver === undefined ? [] : [`receivers/${route.receiver}`]),
    ...((route.escalation ?? '') === '' ? [] : [`escalations/${route.escalation}`]),
    ...intervalsOf(route),
    ...route.routes.flatMap(ofRoute),
  ];
  const receiver =
    model.receivers?.fallback?.receiver ?? model.schedules?.announce?.receiver ?? null;
  const ofReceiver = receiver === null ? [] : [`receivers/${receiver}`];
  const ofSchedule = (model.schedules?.rotations ?? []).flatMap((rotation) => [
    ...rotation.people.flat().map((person) => `people/${person}`),
    ...intervalsOf(rotation),
  ]);
  const backedUp = model.schedules?.backsUp;
  if (backedUp !== undefined) ofSchedule.push(`schedules/${backedUp}`);
  const ofPolicy = (model.escalations?.steps ?? []).flatMap(({ notify }) =>
    notify.map((name) => `${NOTIFIED}/${name}`),
  );
  const members = (model.teams?.people ?? []).map((person) => `people/${person}`);
  const owner = team === undefined ? [] : [`teams/${team}`];
  const all = [routes.flatMap(ofRoute), ofReceiver, ofSchedule, ofPolicy, members, owner];
  return [...new Set(all.flat())];
}

/** Returns the definitions that a use can mean. Only the use of an escalation step can mean several. */
export function targetsOf(use: string): readonly DefinitionName[] {
  const slash = use.indexOf('/');
  const prefix = use.slice(0, slash);
  const name = use.slice(slash + 1);
  const kinds = prefix === NOTIFIED ? NOTIFIED_KINDS : DEFINITION_KINDS.filter((k) => k === prefix);
  return kinds.map((kind) => ({ kind, name }));
}

/** Returns the keys of the definitions that a use can mean. */
export function keysOfUse(use: string): readonly string[] {
  return targetsOf(use).map(({ kind, name }) => definitionKey(kind, name));
}

/** Returns a function that tells whether the configuration has the object that a use names. */
export function referenceTestOf(config: Config): (use: string) => boolean {
  return (use) => targetsOf(use).some(({ kind, name }) => hasItem(config, kind, name));
}

/**
 * Returns the kind of the item in `config` that has the name of this receiver, person or schedule, but is of another of
 * these three kinds. Returns undefined if there is no such item.
 */
export function kindOfNamesake(
  config: Config,
  { kind, name }: DefinitionName,
): DefinitionKind | undefined {
  if (!NOTIFIED_KINDS.includes(kind)) return undefined;
  return NOTIFIED_KINDS.find((other) => other !== kind && hasItem(config, other, name));
}

/** Names a definition in a message, such as `the check "HighLoad"`. */
export function titleOf(kind: DefinitionKind, name: string): string {
  return `the ${singular(kind)} ${JSON.stringify(name)}`;
}

/** Names the object of a use in a message. If `config` has the object, the text gives its actual kind. */
export function titleOfUse(use: string, config: Config): string {
  const targets = targetsOf(use);
  const known = targets.find(({ kind, name }) => hasItem(config, kind, name));
  const kinds = (known === undefined ? targets : [known]).map(({ kind }) => singular(kind));
  const words = kinds.join(', ').replace(/, (?!.*, )/, ' or ');
  return `the ${words} ${JSON.stringify(targets[0]?.name)}`;
}
