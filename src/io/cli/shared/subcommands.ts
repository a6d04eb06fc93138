/** Settings that apply to a command and each of its subcommands. */

import type { Command } from 'commander';

export function withSubcommands(command: Command): readonly Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

/**
 * Commander looks for missing flags before unknown ones, so it answers `--confg` with the lack of `--config`. This
 * moves its check of required flags behind all others.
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
