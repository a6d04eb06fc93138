/** What only the reader of a file can tell about its effect on the definitions of the API. */

import type { ApplyConfig } from '../../../commands/config.ts';
import { definitionKey, singular } from '../../../commands/definitions.ts';
import { definedIn, isInFile } from '../../../projections/definitions/lists.ts';
import { withRemaining } from '../../../projections/definitions/refusals.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { get } from '../../../projections/store/table.ts';
import { readDefinition } from '../../config/definitions/read.ts';
import { problemText } from '../../config/problems.ts';
import type { ReadDetails } from './configuration.ts';

/** An export has `<secret>` for each secret, and the API's copy is gone once the file has the name. */
export function refusalOfMasks({ masked }: ReadDetails, state: State): string | null {
  const lines = masked.flatMap(({ kind, name, problem }) => {
    if (get(state.definitions, definitionKey(kind, name)) === undefined) return [];
    const message = `${problem.message}, and would replace the secret of the ${singular(kind)} ${JSON.stringify(name)} of the API`;
    return problemText({ ...problem, message });
  });
  return lines.length === 0 ? null : lines.join('\n');
}

/** Names the first receiver of the API that needs something of `global` which the file no longer has. */
export function* refusalOfGlobal(
  file: ApplyConfig,
  { global }: ReadDetails,
  state: State,
  classicNames: boolean,
): Steps<string | null> {
  const config = state.config?.command.config;
  if (config?.defined === undefined) return null;
  const applied = { ...file, config: withRemaining(file.config, config) };
  for (const { name } of definedIn(config, 'receivers')) {
    yield;
    const row = get(state.definitions, definitionKey('receivers', name));
    if (row === undefined || isInFile(file.config, 'receivers', name)) continue;
    const read = readDefinition('receivers', name, row.text, { applied, classicNames, global });
    if (read.ok) continue;
    return `with this configuration the receiver ${JSON.stringify(name)} of the API is not valid: ${read.message}; first change or delete that definition`;
  }
  return null;
}
