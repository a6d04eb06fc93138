/**
 * Applies the definitions of the API in the second fold (B), when B has a different configuration.
 *
 * B gets every change that took effect in the record, with the requested edits, unless B's file defines the same name.
 * If B cannot apply a change, the what-if fails, because a result without that change would mislead.
 */

import type { Command } from '#commands/command.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { definitionKey, type Define, type DefinitionChange } from '#commands/config/definitions.ts';
import { wasDefined } from '#fold/admin/definitions/define.ts';
import { withRemaining } from '#fold/admin/definitions/refusals.ts';
import { fileConfigOf, isInFile } from '#state/config/lists.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { definitionsIn, type Put, type WithDefinitions } from '../recording/definitions.ts';
import type { Sides } from './change.ts';

type Applied = AppliedConfig['command'];

/**
 * Edits one definition. Returns `put` itself if the edit does not concern it, or a change without a definition to leave
 * it out. `applied` is B's configuration.
 */
export type DefinitionEdit = (put: Put, applied: Applied) => DefinitionChange;

/** Returns the changes that `edits` make to the definitions in a state, given that `file` is the configuration file. */
export function editedDefinitions(
  state: WithDefinitions,
  file: ApplyConfig,
  edits: readonly DefinitionEdit[],
): readonly DefinitionChange[] {
  if (edits.length === 0 || state.config === null) return [];
  const applied = { ...file, config: withRemaining(file.config, state.config.command.config) };
  return definitionsIn(state).flatMap((put) => {
    const own = isInFile(file.config, put.kind, put.name)
      ? put
      : editDefinition(put, applied, edits);
    return own === put ? [] : [own];
  });
}

export function defineOf(changes: readonly DefinitionChange[]): Command {
  return { kind: 'define', request: 'what-if', readWith: null, changes };
}

/**
 * Returns B's version of a recorded `define` command, or null if it had no effect in the record. The command's
 * preconditions are removed, because versions and the index of the configuration differ in B.
 */
export function defineInB(
  recorded: Define,
  { after, b, before }: Sides,
  edits: readonly DefinitionEdit[],
): Define | null {
  if (!wasDefined(after, recorded)) return null;
  // Without a configuration, the fold rejects the command and reports why.
  if (b.config === null) return recorded;
  const { command: applied } = b.config;
  const changes = recorded.changes.flatMap((change) => {
    if (isInFile(fileConfigOf(applied.config), change.kind, change.name)) return [];
    const own = editDefinition(change, applied, edits);
    if (own.definition !== null) return [{ ...own, expected: null }];
    const has = ({ definitions }: State): boolean =>
      get(definitions, definitionKey(own.kind, own.name)) !== undefined;
    // If the record deletes a definition that it did not have before, this same entry must have created it.
    const exists = has(b) || (change.definition === null && !has(before));
    return exists ? [{ ...own, expected: null }] : [];
  });
  return { ...recorded, readWith: null, changes };
}

export function editDefinition(
  change: DefinitionChange,
  applied: Applied,
  edits: readonly DefinitionEdit[],
): DefinitionChange {
  return edits.reduce((each, edit) => (isPut(each) ? edit(each, applied) : each), change);
}

function isPut(change: DefinitionChange): change is Put {
  return change.definition !== null;
}
