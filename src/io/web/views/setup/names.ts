/** Finds a definition by its name, and gives a new definition its name, its team and the mark of the setup. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import type { Own } from './own.ts';

type Items = readonly DefinitionItem[];

/** The parts of the cluster that say which run of the setup makes a definition. */
interface Run extends Pick<Own<DefinitionItem>, 'run'> {
  readonly team: DefinitionItem | undefined;
}

export function named(items: Items, name: unknown): DefinitionItem | undefined {
  return items.find((each) => each.name === name);
}

/** Returns `wanted`, with a number after it if one of `items` already has this name. */
export function unusedName(wanted: string, items: Items): string {
  let name = wanted;
  for (let n = 2; named(items, name) !== undefined; n++) name = `${wanted}-${n}`;
  return name;
}

/** Returns the key `team` for a definition that the setup makes, if the setup is about a team. */
export function ownerKeys({ team }: Run): { readonly team?: string } {
  return team === undefined ? {} : { team: team.name };
}

/** Returns the name for a new definition. The names of a further team begin with the name of that team. */
export function nameInRun({ run, team }: Run, name: string): string {
  return run === 'team' && team !== undefined ? `${team.name}-${name}` : name;
}
