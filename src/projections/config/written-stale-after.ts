/** Strips the mark of a written `stale_after: 10m` from commands. Builds before reducer version 10 cannot decode it. */

import type { Command } from '../../commands/command.ts';
import type { DefinitionChange } from '../../commands/config/definitions.ts';
import type { ExpressionCheck } from '../../commands/config/expression-checks.ts';

export function keepsLastValue(check: ExpressionCheck | undefined): check is ExpressionCheck {
  return check?.keepsLastValue !== undefined;
}

/** Returns the command without that mark, or the same object if no check has it. */
export function withoutKeptValues(command: Command): Command {
  if (command.kind === 'config' && command.config.expressionChecks?.some(keepsLastValue) === true) {
    const expressionChecks = command.config.expressionChecks.map(checkWithout);
    return { ...command, config: { ...command.config, expressionChecks } };
  }
  if (command.kind !== 'define') return command;
  const changes = command.changes.map(changeWithout);
  return changes.every((each, i) => each === command.changes[i])
    ? command
    : { ...command, changes };
}

function changeWithout(change: DefinitionChange): DefinitionChange {
  const { definition } = change;
  if (definition === null || !keepsLastValue(definition.model.expressionChecks)) return change;
  const model = { expressionChecks: checkWithout(definition.model.expressionChecks) };
  return { ...change, definition: { ...definition, model } };
}

function checkWithout({
  keepsLastValue: _keepsLastValue,
  ...check
}: ExpressionCheck): ExpressionCheck {
  return check;
}
