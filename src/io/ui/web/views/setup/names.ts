/** Finds a definition by its name, and a name that no definition has. */

import type { DefinitionItem } from '../../../../api/definitions.ts';

type Items = readonly DefinitionItem[];

export function named(items: Items, name: unknown): DefinitionItem | undefined {
  return items.find((each) => each.name === name);
}

/** Returns `wanted`, with a number after it if one of `items` already has this name. */
export function unusedName(wanted: string, items: Items): string {
  let name = wanted;
  for (let n = 2; named(items, name) !== undefined; n++) name = `${wanted}-${n}`;
  return name;
}
