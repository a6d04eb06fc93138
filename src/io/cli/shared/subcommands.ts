/** Helpers for applying a setting to a command and to all of its subcommands. */

import type { Command } from 'commander';

export function withSubcommands(command: Command): readonly Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

/**
 * Makes a command report an unknown flag before a missing one. By default, Commander would answer the typo `--confg` by
 * saying that `--config` is missing.
 */
export function nameUnknownFlagsFirst(command: Command): void {
  for (const option of command.options.filter(({ mandatory }) => mandatory)) {
    option.makeOptionMandatory(false);
    command.hook('preAction', () => {
      if (command.getOptionValue(option.attributeName()) !== undefined) return;
      command.error(`error: required option '${option.flags}' not specified`);
    });
  }
}
