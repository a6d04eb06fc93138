/**
 * Extracts from a state the definitions that were made through the API, in the form that a `define` command carries.
 */

import {
  DEFINITION_KINDS,
  definitionKey,
  KINDS,
  type Definition,
  type DefinitionChange,
  type Model,
} from '#commands/config/definitions.ts';
import { definedOfKind, itemNamed } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

export type WithDefinitions = Pick<State, 'config' | 'definitions'>;

/** Returns the definition of this kind and name, or null if the API does not own that name. */
export function definitionIn(
  { config, definitions }: WithDefinitions,
  { kind, name }: Pick<DefinitionChange, 'kind' | 'name'>,
): Definition | null {
  const row = get(definitions, definitionKey(kind, name));
  if (row === undefined || config === null) return null;
  const pairs = KINDS[kind].lists.flatMap((list) => {
    const item = itemNamed(config.command.config, list, name);
    return item === undefined ? [] : [[list, item]];
  });
  const { attachment, routes, team, text } = row;
  const model = Object.fromEntries(pairs) as Model;
  return { text, attachment, routes, model, ...(team !== undefined && { team }) };
}

/** A change that creates or replaces a definition. */
export type Put = DefinitionChange & { readonly definition: Definition };

/** Returns all definitions that the API owns, in the order of the configuration. */
export function definitionsIn(state: WithDefinitions): readonly Put[] {
  const config = state.config?.command.config;
  if (config === undefined) return [];
  return DEFINITION_KINDS.flatMap((kind) =>
    definedOfKind(config, kind).flatMap(({ name }) => {
      const definition = definitionIn(state, { kind, name });
      return definition === null ? [] : [{ kind, name, expected: null, definition }];
    }),
  );
}

/**
 * Arranges definitions as the sections of a configuration file. They appear as they were written, including their
 * secrets.
 */
export function sectionsOf(puts: readonly Put[]): Readonly<Record<string, readonly object[]>> {
  const sections: Record<string, object[]> = {};
  for (const { definition, kind, name } of puts) {
    (sections[kind] ??= []).push({ name, ...(JSON.parse(definition.text) as object) });
  }
  return sections;
}
