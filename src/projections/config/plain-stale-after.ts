/**
 * Strips `stale_after` of plain checks from commands. Builds before reducer version 9 ignore that setting in the file,
 * and cannot decode it in a command.
 */

import type { Command } from '../../commands/command.ts';
import type { Check } from '../../commands/config/config.ts';
import type { DefinitionChange } from '../../commands/config/definitions.ts';

export function hasStaleAfter(check: Check | undefined): check is Check {
  return check?.staleAfterMs !== undefined;
}

/** Returns the command without `stale_after` in its plain checks, or the same object if it has none. */
export function withoutStaleAfter(command: Command): Command {
  if (command.kind === 'config' && command.config.checks.some(hasStaleAfter)) {
    const checks = command.config.checks.map(checkWithout);
    return { ...command, config: { ...command.config, checks } };
  }
  if (command.kind !== 'define') return command;
  const changes = command.changes.map(changeWithout);
  return changes.every((each, i) => each === command.changes[i])
    ? command
    : { ...command, changes };
}

function changeWithout(change: DefinitionChange): DefinitionChange {
  const { definition } = change;
  if (definition === null || !hasStaleAfter(definition.model.checks)) return change;
  const model = { checks: checkWithout(definition.model.checks) };
  return { ...change, definition: { ...definition, model } };
}

function checkWithout({ staleAfterMs: _staleAfterMs, ...check }: Check): Check {
  return check;
}
