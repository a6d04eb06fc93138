/**
 * Strips `stale_after` of plain checks from commands. Builds before reducer version 9 ignore that setting in the file,
 * and cannot decode it in a command.
 */

import type { Command } from '#commands/command.ts';
import type { Check } from '#commands/config/config.ts';
import { withChangedChecks } from './changed-models.ts';

export function hasStaleAfter(check: Check | undefined): check is Check {
  return check?.staleAfterMs !== undefined;
}

/** Returns the command without `stale_after` in its plain checks, or the same object if it has none. */
export function withoutStaleAfter(command: Command): Command {
  return withChangedChecks(command, 'checks', hasStaleAfter, checkWithout);
}

function checkWithout({ staleAfterMs: _staleAfterMs, ...check }: Check): Check {
  return check;
}
