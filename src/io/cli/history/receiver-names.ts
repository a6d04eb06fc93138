/** A receiver that a flag names: a misspelt name must not look like a receiver without events. */

import { integrationKey } from '../../../commands/config.ts';
import type { State } from '../../../projections/state.ts';

/**
 * What is wrong with the name of a receiver, or with the key of one of its integrations; null where a configuration of
 * these states has it, or none of them has a configuration.
 */
export function receiverProblem(asked: string, states: readonly (State | null)[]): string | null {
  const configs = states.flatMap((state) => state?.config?.command.config ?? []);
  const names = new Set(configs.flatMap(({ receivers }) => receivers.map(({ name }) => name)));
  if (names.has(asked) || configs.length === 0) return null;
  const keys = new Set(
    configs
      .flatMap(({ receivers }) => receivers)
      .filter(({ name }) => asked.startsWith(`${name}/`))
      .flatMap(({ integrations, name }) => integrations.map((each) => integrationKey(name, each))),
  );
  if (keys.has(asked)) return null;
  if (keys.size > 0)
    return `there is no integration ${asked} (hint: there are ${[...keys].join(', ')})`;
  return `there is no receiver ${asked} (hint: there are ${[...names].join(', ')})`;
}
