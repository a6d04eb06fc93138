/** Formats and compares the definitions that the API owns, for `tocsin config show` and `tocsin config diff`. */

import { stringify } from 'yaml';
import { definitionKey, singular } from '#commands/config/definitions.ts';
import { redactSecrets } from '#config/redact.ts';
import {
  definitionsIn,
  sectionsOf,
  type Put,
  type WithDefinitions,
} from '#replay/recording/definitions.ts';
import { definitionChanges } from '#replay/timeline/configuration-changes.ts';
import { isSameData } from '#state/store/collections.ts';

export const DEFINITIONS_UNKNOWN = 'the definitions of the API are not known: entries are missing';

/**
 * Returns the definitions as YAML sections of a configuration file, with secrets redacted. Returns '' if there are no
 * definitions.
 */
export function definitionsText(puts: readonly Put[]): string {
  return puts.length === 0 ? '' : redactSecrets(stringify(sectionsOf(puts), { lineWidth: 0 }));
}

export interface DefinitionsDifference {
  /** The YAML of the definitions that differ, before and after. */
  readonly texts: readonly [before: string, after: string];
  readonly sentences: readonly string[];
}

export function definitionsDifference(
  a: WithDefinitions,
  b: WithDefinitions,
): DefinitionsDifference {
  const byKey = (state: WithDefinitions): ReadonlyMap<string, Put> =>
    new Map(definitionsIn(state).map((put) => [definitionKey(put.kind, put.name), put]));
  const old = byKey(a);
  const now = byKey(b);
  const before: Put[] = [];
  const after: Put[] = [];
  const sentences: string[] = [];
  for (const key of new Set([...old.keys(), ...now.keys()])) {
    const was = old.get(key);
    const is = now.get(key);
    if (isSameData(was, is)) continue;
    if (was !== undefined) before.push(was);
    if (is !== undefined) after.push(is);
    if (was !== undefined && is !== undefined) {
      sentences.push(...definitionChanges(is, was.definition, is.definition));
      continue;
    }
    const { kind, name } = (was ?? is) as Put;
    sentences.push(`${singular(kind)} ${name} of the API is ${is === undefined ? 'gone' : 'new'}`);
  }
  return { texts: [definitionsText(before), definitionsText(after)], sentences };
}
