/**
 * Validates a receiver name from the command line. Otherwise a misspelt name would look like a receiver without events.
 */

import { integrationKey } from '#commands/config/config.ts';
import type { AlertingState } from '#state/state.ts';

/**
 * Returns an error message if `asked` names neither a receiver nor an integration in the configuration of any of
 * `states`. Returns null if the name exists, or if no state has a configuration.
 */
export function receiverProblem(
  asked: string,
  states: readonly (AlertingState | null)[],
): string | null {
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
    return `there is no channel ${asked} (hint: there are ${[...keys].join(', ')})`;
  return `there is no receiver ${asked} (hint: there are ${[...names].join(', ')})`;
}
