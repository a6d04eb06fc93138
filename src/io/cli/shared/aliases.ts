/** Alternative spellings that all commands share: `ls` and `list`, and the data directory as a flag. */

import { Option, type Command } from 'commander';
import { withSubcommands } from './subcommands.ts';

const LIST_VERBS = ['ls', 'list'];

/** A subcommand that has one of the names `ls` and `list` gets the other. */
export function withListAliases(command: Command): Command {
  for (const each of withSubcommands(command)) {
    const names = new Set([each.name(), ...each.aliases()]);
    const missing = LIST_VERBS.filter((verb) => !names.has(verb));
    if (missing.length < LIST_VERBS.length) each.aliases(missing);
  }
  return command;
}

/**
 * A subcommand with an argument named `data-dir` also accepts it as `--data-dir` or `--data`.
 * Not for tools that a node runs for a client, which must not choose the directory.
 */
export function withDataFlags(command: Command): Command {
  for (const each of withSubcommands(command)) {
    const position = each.registeredArguments.findIndex((arg) => arg.name() === 'data-dir');
    if (position >= 0) addDataFlag(each, position);
  }
  return command;
}

function addDataFlag(command: Command, position: number): void {
  const isVariadic = command.registeredArguments[position]?.variadic === true;
  const option = new Option('--data, --data-dir <dir>', 'alternative to the data-dir argument');
  command.addOption(
    option.argParser((dir, earlier?: readonly string[]) =>
      isVariadic ? [...(earlier ?? []), dir] : [dir],
    ),
  );
  // Commander has no public hook between collecting the arguments and checking them.
  const step = '_processArguments';
  const processArguments = Reflect.get(command, step) as () => void;
  Reflect.set(command, step, () => {
    const directories = (command.getOptionValue('dataDir') ?? []) as readonly string[];
    // With an earlier argument missing, the directory would be taken for that one.
    if (command.args.length >= position) command.args.splice(position, 0, ...directories);
    processArguments.call(command);
  });
}
