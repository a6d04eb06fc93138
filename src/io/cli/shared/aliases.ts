/** Alternative spellings that all commands share: `ls` and `list`, and the data directory as a flag. */

import { Option, type Command } from 'commander';
import { withSubcommands } from './subcommands.ts';

const LIST_VERBS = ['ls', 'list'];

/** Makes `ls` and `list` interchangeable: a subcommand that has one of these names gets the other as an alias. */
export function withListAliases(command: Command): Command {
  for (const each of withSubcommands(command)) {
    const names = new Set([each.name(), ...each.aliases()]);
    const missing = LIST_VERBS.filter((verb) => !names.has(verb));
    if (missing.length < LIST_VERBS.length) each.aliases(missing);
  }
  return command;
}

/**
 * Lets every subcommand with a `data-dir` argument accept it as `--data-dir` too. Do not use this for tools
 * that a node runs for a client, because the client must not choose the directory.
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
  const option = new Option(
    '--data-dir <dir>',
    'the data directory, as a flag instead of an argument',
  );
  command.addOption(
    option.argParser((dir, earlier?: readonly string[]) =>
      isVariadic ? [...(earlier ?? []), dir] : [dir],
    ),
  );
  // Most history tools can ask a running node. A tool that needs a data directory therefore explains why it cannot.
  const needsDirectory =
    position === 0 &&
    command.registeredArguments[0]?.required === true &&
    command.name() !== 'restore';
  const refuse = (problem: string): never => {
    const reason = command.name() === 'export' ? ', because the log contains secrets' : '';
    return command.error(
      `error: ${problem}: this command cannot ask a running node${reason} (hint: run it on the machine of a member, with the directory of tocsin start --data-dir; replay, explain and report also work with --url)`,
    );
  };
  if (needsDirectory) {
    command.addOption(new Option('--url <url>').hideHelp());
    command.on('option:url', () => refuse('--url is not supported'));
  }
  beforeArguments(command, () => {
    const directories = (command.getOptionValue('dataDir') ?? []) as readonly string[];
    // Insert the directory only if all earlier arguments are present. Otherwise it would be taken for the missing
    // argument.
    if (command.args.length >= position) command.args.splice(position, 0, ...directories);
    if (needsDirectory && command.args.length === 0) refuse("missing required argument 'data-dir'");
  });
}

/**
 * Runs `hook` after Commander has collected the arguments of `command`, and before it checks them. Commander has no
 * public hook for that moment. The hook that is added last runs first.
 */
export function beforeArguments(command: Command, hook: () => void): void {
  const step = '_processArguments';
  const processArguments = Reflect.get(command, step) as () => void;
  Reflect.set(command, step, () => {
    hook();
    processArguments.call(command);
  });
}
