/** `stale_after` of plain checks in commands. Builds before version 9 ignore the key, and cannot decode its field. */

import type { Command } from '../../commands/command.ts';
import type { Check } from '../../commands/config.ts';
import type { DefinitionChange } from '../../commands/definitions.ts';

export function hasStaleAfter(check: Check | undefined): check is Check {
  return check?.staleAfterMs !== undefined;
}

/** The same object for a command without the field. */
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
