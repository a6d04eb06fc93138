/**
 * Asks the reader of definitions whether a node would accept an item. The writer thus needs no copy of the rules and
 * limits of the configuration.
 */

import { SECOND_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import {
  readDefinition,
  type DefinitionContext,
  type DefinitionProblem,
} from '#config/definitions/read.ts';
import { readConfig } from '#config/read.ts';
import type { Definition } from '../conversion.ts';

type Surroundings = Pick<DefinitionContext, 'coming' | 'global'>;

let emptyCluster: DefinitionContext['applied'] | undefined;

/** Returns why a node without other definitions would refuse the item. The list is empty if the node would accept it. */
export function problemsOf(
  kind: DefinitionKind,
  item: Definition,
  surroundings: Surroundings = {},
): readonly DefinitionProblem[] {
  emptyCluster ??= readEmptyCluster();
  const context = { applied: emptyCluster, classicNames: false, localZone: 'UTC', ...surroundings };
  const read = readDefinition(kind, item.name, JSON.stringify(item), context);
  return read.ok ? [] : read.problems;
}

function readEmptyCluster(): DefinitionContext['applied'] {
  const read = readConfig('{route: {receiver: default}, receivers: [{name: default}]}', {
    file: 'tocsin.yml',
  });
  if (!read.ok) throw new Error('the smallest configuration is not valid');
  return read.command;
}

/** Rounds a duration of the vendor to whole seconds, from 0 to a year. Every key for a duration accepts a year. */
export function acceptedDuration(ms: number): number {
  return ms > 0 ? Math.min(Math.round(ms / SECOND_MS) * SECOND_MS, YEAR_MS) : 0;
}
