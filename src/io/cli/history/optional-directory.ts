/** Makes the data directory of a history tool optional. Without a directory, the tool asks a running node. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { EXIT } from '#base/exit.ts';
import { escapedLine } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { beginsLikeIncidentId } from '#base/lib/text/incident-id.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { parseTime } from '#base/lib/time/written-time.ts';
import { parsePoint } from '#replay/recording/point.ts';
import { beforeArguments } from '../shared/aliases.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { historyNodeOptions } from '../shared/node-address.ts';
import { Output } from '../shared/render-output.ts';
import { withSubcommands } from '../shared/subcommands.ts';
import { FILE_FLAG, NODE_FLAGS } from './node-flags.ts';

const HELP = `
Without a data directory, the command asks the running node at --url, which answers from its log.`;

const WITHOUT_URL_HINT = 'hint: to read a data directory, leave out --url';

/** The flags that the client handles itself, and does not send to the node. */
const CLIENT_FLAGS = ['--url', '--timeout', '--web-client-config', FILE_FLAG];

/**
 * Lets `tool` and its subcommands run without their first argument, the data directory. Call this before
 * `withDataFlags`, so that a directory from `--data-dir` is among the arguments when they are inspected.
 */
export function withOptionalDirectory(tool: Command, io: CommandIo): Command {
  for (const command of withSubcommands(tool)) {
    const [directory] = command.registeredArguments;
    if (directory?.name() !== 'data-dir') continue;
    directory.required = false;
    directory.description += ' (default: ask the node at --url)';
    for (const option of historyNodeOptions()) command.addOption(option);
    const flags = recordFlags(command);
    let forNode: readonly string[] | null = null;
    beforeArguments(command, () => {
      if (hasDirectory(tool, command, flags)) return;
      forNode = commandLineForNode(tool, command, flags);
      // An empty directory keeps the other arguments at their positions, so Commander still reports a missing argument.
      command.args.unshift('');
    });
    // Commander has no public way to call the action that a command already has.
    const readDirectory = Reflect.get(command, '_actionHandler') as (
      args: unknown,
    ) => Promise<void>;
    command.action(async () => {
      if (forNode === null) return readDirectory(command.processedArgs);
      const { askTool } = await import('./ask-tool.ts');
      const exit = await askTool(forNode, io);
      // A single word that the node does not know as an alert may be a mistyped directory.
      const word = takesAlert(command) ? (command.args[1] ?? '') : '';
      const isInDoubt = WORD.test(word) && (exit === EXIT.refused || exit === EXIT.unavailable);
      return isInDoubt ? readDirectory([word, undefined]) : io.finish(exit);
    });
  }
  return tool.addHelpText('after', HELP);
}

/** A flag as the user wrote it. `value` is undefined if the flag takes no value. */
interface WrittenFlag {
  readonly name: string;
  readonly value: string | undefined;
}

/** Returns a list that receives each flag of the command line while Commander parses it. */
function recordFlags(command: Command): readonly WrittenFlag[] {
  const flags: WrittenFlag[] = [];
  for (const option of command.options) {
    command.on(`option:${option.name()}`, (value?: string) => {
      flags.push({ name: `--${option.name()}`, value });
    });
  }
  return flags;
}

/** Returns whether the first argument is a data directory, rather than the argument that follows the directory. */
function hasDirectory(tool: Command, command: Command, flags: readonly WrittenFlag[]): boolean {
  const { args, registeredArguments } = command;
  const [first] = args;
  if (first === undefined) return false;
  if (args.length >= registeredArguments.length) return true;
  if (registeredArguments[1]?.name() === 'file') return existsSync(path.join(first, 'log'));
  // In `explain DIRECTORY`, the user has forgotten the alert, and Commander says so.
  if (registeredArguments[1]?.required === true) {
    return /^[./]/.test(first) || existsSync(path.join(first, 'log'));
  }
  if (takesAlert(command)) {
    const needsDirectory = command.getOptionValue('dataDir') ?? refusedFlag(tool, flags);
    return needsDirectory !== undefined || mayBeDirectory(first);
  }
  if (takesIncident(command)) return !mayBeIncident(first);
  // The other arguments are optional points. A mistyped directory must be reported, and not be sent to a node.
  return existsSync(first) || !isPoint(first);
}

function takesAlert({ registeredArguments: [, second] }: Command): boolean {
  return second?.name() === 'alert' && !second.required;
}

function takesIncident({ registeredArguments: [, second] }: Command): boolean {
  return second?.name() === 'incident';
}

/** Whether `text` is meant as the id of an incident or as a link, even if it is malformed. A path that exists never is. */
function mayBeIncident(text: string): boolean {
  return /^(?:\d[^/]*$|https?:\/\/)|#\/incidents\//.test(text) && !existsSync(text);
}

/** Returns the error for arguments that name more than one incident, or null. */
function severalIncidents(command: Command, args: readonly string[]): string | null {
  const ids = args.filter((text) => beginsLikeIncidentId(text.replace(/^.*#\/incidents\//, '')));
  if (!takesIncident(command) || ids.filter(mayBeIncident).length < 2) return null;
  return `error: a report takes one incident, but got ${ids.length}\nhint: for several incidents, report their time: tocsin report --from TIME --to TIME --out report.html`;
}

const WORD = /^[\w.-]+$/;

/** Returns whether `text` exists, or is written like a path. */
function mayBeDirectory(text: string): boolean {
  return /^(?:$|[./~]|[^\s={]*\/)/.test(text) || existsSync(text);
}

/** Makes a history tool that takes no alert as an argument say where the name of an alert belongs. */
export function withAlertHint(command: Command, { stderr }: CommandIo): void {
  const names = command.registeredArguments.map((each) => each.name()).join();
  if (names !== 'data-dir' && !takesIncident(command)) return;
  const expected = takesIncident(command)
    ? `${command.name()} takes a data directory, the id of an incident, or both`
    : `the only argument of ${command.name()} is a data directory`;
  const hintFor = (text: string): string => `hint: ${expected}; ${alertHint(command, text)}`;
  beforeArguments(command, () => {
    const several = severalIncidents(command, command.args);
    if (several !== null) command.error(several);
    const excess = command.args[command.registeredArguments.length];
    if (excess !== undefined)
      command.error(`error: too many arguments\n${escapedLine(hintFor(excess))}`);
  });
  command.hook('postAction', async ({ args: [first = ''] }) => {
    if (!mayBeDirectory(first)) await new Output(stderr).lines([hintFor(first)]);
  });
}

function alertHint({ options }: Command, text: string): string {
  const word = shellQuoted(text);
  const flag = ['--alert', '--check', '--series'].find((name) =>
    options.some(({ long }) => long === name),
  );
  if (flag === '--series')
    return `for a series, add --series ${word}; for an alert, run tocsin explain ${word}`;
  return `for an alert, ${flag === undefined ? '' : `add ${flag} ${word}, or `}run tocsin explain ${word}`;
}

/**
 * Returns the error for a command line with `--url` that has too many arguments, or null. The node's own error would count
 * the node's data directory as an argument. `args` are the words after the name of the tool.
 */
export function excessForNode(tool: Command, args: readonly string[]): string | null {
  const command =
    tool.commands.find((each) => [each.name(), ...each.aliases()].includes(args[0] ?? '')) ?? tool;
  const given: string[] = [];
  for (let i = command === tool ? 0 : 1; i < args.length; i++) {
    const [name] = /^--[^=]*|^-\D/.exec(args[i] ?? '') ?? [];
    const option = command.options.find(({ long, short }) => name === long || name === short);
    if (name === undefined) given.push(args[i] ?? '');
    // The node reports a flag that it does not accept.
    else if (!option || refusedFlag(tool, [{ name, value: undefined }])) return null;
    else if (name === args[i] && (option.required || option.optional)) i++;
  }
  const several = severalIncidents(command, given);
  if (several !== null) return several;
  const [directory, ...expected] = command.registeredArguments;
  const [first = ''] = given;
  if (
    takesIncident(command) &&
    given.length === 1 &&
    mayBeDirectory(first) &&
    !mayBeIncident(first)
  )
    return `error: with --url, the only argument of ${command.name()} is an incident\n${WITHOUT_URL_HINT}`;
  if (!directory || given.length <= expected.length || expected.at(-1)?.variadic) return null;
  const limit =
    expected.length === 0 ? 'no arguments' : `at most ${counted(expected.length, 'argument')}`;
  const error = `error: too many arguments: with --url, ${command.name()} takes ${limit}, but got ${given.length}`;
  if (mayBeDirectory(first)) return `${error}\n${WITHOUT_URL_HINT}`;
  return command === tool && expected.length === 0
    ? `${error}\nhint: ${escapedLine(alertHint(command, first))}`
    : error;
}

function refusedFlag(tool: Command, flags: readonly WrittenFlag[]): WrittenFlag | undefined {
  const accepted = [...(NODE_FLAGS[tool.name()] ?? []), ...CLIENT_FLAGS];
  return flags.find(({ name }) => !accepted.includes(name));
}

function isPoint(text: string): boolean {
  if (text === 'latest' || text === 'previous') return true;
  const now = Date.now();
  // A time of day that is in the future in UTC is still a time. It may have passed in the zone of --tz.
  return parseTime(text, now).ok || parsePoint(text, { now, zone: null }).ok;
}

/**
 * Returns the command line that runs `command` on a node. `command` is `tool` or one of its subcommands. A flag that a
 * node does not accept is a usage error.
 */
function commandLineForNode(
  tool: Command,
  command: Command,
  flags: readonly WrittenFlag[],
): readonly string[] {
  const refused = refusedFlag(tool, flags);
  const words = command === tool ? [tool.name()] : [tool.name(), command.name()];
  if (refused !== undefined) {
    command.error(
      `error: ${refused.name} needs a data directory, because a running node does not accept this flag (hint: write tocsin ${words.join(' ')} DATA-DIR ${refused.name} …)`,
    );
  }
  return [
    ...words,
    ...command.args,
    ...flags.map(({ name, value }) => (value === undefined ? name : `${name}=${value}`)),
  ];
}
