/** Changes the checks of one kind, or the receivers, in a `config` command and in a `define` command alike. */

import type { Command } from '#commands/command.ts';
import type { Model } from '#commands/config/definitions.ts';

type CheckList = 'checks' | 'expressionChecks' | 'receivers';
type Item<List extends CheckList> = NonNullable<Model[List]>;

/** Returns the command with `change` applied to its checks, or the same object if `applies` selects no check. */
export function withChangedChecks<List extends CheckList>(
  command: Command,
  list: List,
  applies: (check: Item<List>) => boolean,
  change: (check: Item<List>) => Item<List>,
): Command {
  if (command.kind === 'config') {
    const all: readonly unknown[] = command.config[list] ?? [];
    const checks = all as readonly Item<List>[];
    if (!checks.some(applies)) return command;
    return { ...command, config: { ...command.config, [list]: checks.map(change) } };
  }
  if (command.kind !== 'define') return command;
  const changes = command.changes.map((each) => {
    const { definition } = each;
    const check = definition?.model[list];
    if (definition === null || check === undefined || !applies(check)) return each;
    return { ...each, definition: { ...definition, model: { [list]: change(check) } } };
  });
  return changes.every((each, i) => each === command.changes[i])
    ? command
    : { ...command, changes };
}
