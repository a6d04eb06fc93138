/**
 * Refuses a configuration file that would break definitions of the API. The fold cannot make these checks, because only
 * the node that read the file has the details.
 */

import type { ApplyConfig } from '#commands/config/config.ts';
import { definitionKey, singular } from '#commands/config/definitions.ts';
import { readDefinition } from '#config/definitions/read.ts';
import { problemText } from '#config/problems.ts';
import { withRemaining } from '#fold/admin/definitions/refusals.ts';
import { definedRecipients, isInFile } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { ReadDetails } from './configuration.ts';
import { refusalOfLostRules, refusalOfLostTemplates } from './lost-files.ts';

/** Returns a refusal if the file would lose a secret of the API, a template or a rule by mistake. Otherwise null. */
export function* refusalOfDetails(
  file: ApplyConfig,
  details: ReadDetails,
  state: State,
): Interruptible<string | null> {
  return (
    refusalOfMasks(details, state) ??
    refusalOfLostTemplates(file, details, state) ??
    (yield* refusalOfLostRules(file, details, state))
  );
}

/**
 * Refuses a file in which the placeholder `<secret>` would replace a real secret of an API definition. An export
 * contains that placeholder, and the API's definition is dropped once the file defines the same name. Returns null if
 * there is no such case.
 */
function refusalOfMasks({ masked }: ReadDetails, state: State): string | null {
  const lines = masked.flatMap(({ kind, name, problem }) => {
    if (get(state.definitions, definitionKey(kind, name)) === undefined) return [];
    const message = `${problem.message}, and would replace the secret of the ${singular(kind)} ${JSON.stringify(name)} of the API`;
    return problemText({ ...problem, message });
  });
  return lines.length === 0 ? null : lines.join('\n');
}

/**
 * Returns a refusal that names the first receiver or person of the API that needs a `global` setting which the file no longer has.
 * Returns null if there is none. The reason may quote a secret, so without `showsReason` only the keys are named.
 */
export function* refusalOfGlobal(
  file: ApplyConfig,
  { global }: ReadDetails,
  state: State,
  { classicNames = false, showsReason = true },
): Interruptible<string | null> {
  const config = state.config?.command.config;
  if (config?.defined === undefined) return null;
  const applied = { ...file, config: withRemaining(file.config, config) };
  for (const { kind, name } of definedRecipients(config)) {
    yield;
    const row = get(state.definitions, definitionKey(kind, name));
    if (row === undefined || isInFile(file.config, kind, name)) continue;
    const read = readDefinition(kind, name, row.text, { applied, classicNames, global });
    if (read.ok) continue;
    const reason = showsReason
      ? read.message
      : `see its keys ${read.problems.map(({ path }) => path).join(', ')}`;
    return `with this configuration the ${singular(kind)} ${JSON.stringify(name)} of the API is not valid: ${reason}; first change or delete that definition`;
  }
  return null;
}
