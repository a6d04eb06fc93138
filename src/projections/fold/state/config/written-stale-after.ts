/** Strips the mark of a written `stale_after: 10m` from commands. Builds before reducer version 10 cannot decode it. */

import type { Command } from '#commands/command.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { withChangedChecks } from './changed-models.ts';

export function keepsLastValue(check: ExpressionCheck | undefined): check is ExpressionCheck {
  return check?.keepsLastValue !== undefined;
}

/** Returns the command without that mark, or the same object if no check has it. */
export function withoutKeptValues(command: Command): Command {
  return withChangedChecks(command, 'expressionChecks', keepsLastValue, checkWithout);
}

function checkWithout({
  keepsLastValue: _keepsLastValue,
  ...check
}: ExpressionCheck): ExpressionCheck {
  return check;
}
