/** The generated parts of the pages docs/cli*.md, from the definitions of the commands. */

import { PassThrough } from 'node:stream';
import type { Argument, Command, Option } from 'commander';
import { EXIT } from '../../../src/io/base/exit.ts';
import { commandList, COMMANDS } from '../../../src/io/cli/command-list.ts';
import { NODE_TOOLS } from '../../../src/io/cli/node-tools.ts';
import { withSubcommands } from '../../../src/io/cli/shared/subcommands.ts';
import { code, codes, filledPage, prose, table } from './markdown.ts';

const EXITS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: 'The command succeeded, or the node stopped on request.',
  refused:
    'The request was rejected, or a validation or test failed. A node exits with 1 if its configuration is invalid, an address is in use, or its data directory is unusable.',
  usage: 'The command line is invalid.',
  unknown: 'The result is incomplete: part of the requested history is not known.',
  unavailable:
    'The node is unreachable, knows no leader, or is at a [limit](limits.md) such as `max_silences`; or the service from which `import` reads is unavailable. Retry later.',
  corrupt: 'Stored data is damaged, has a newer format, or belongs to another cluster.',
  disk: 'A write or sync failed, for example on a full disk. A node recovers at its next start.',
  inUse: 'Another process uses the data directory.',
  conflict:
    "Committed entries of this node conflict with the leader's. Keep all data directories, and see the [runbook](../guides/runbooks.md#committed-entries-that-conflict).",
  fault: 'An internal error occurred. The log has the stack trace; please report it.',
};

/** Defaults that differ between machines. */
const MACHINE_DEFAULTS: Readonly<Record<string, string>> = {
  '--name': 'the host name',
  '--author': 'the user name',
};

/** The help of each command words `--author` for its own action. The pages describe the flag once. */
const AUTHOR = 'name of the person who takes the action';

/** On one page, a longer description than this is printed only once. */
const REPEATED_LENGTH_MAX = 30;

/** The description of an argument that says no more than the command's own line, such as "name of the person". */
const OBVIOUS = /^((name|id) of the \w+|silence ids|a configuration file|show only this \w+)$/;

/** A flag or argument that this many commands define alike is described once. */
const SHARED_MIN = 3;

/** The name under which the pages list the `--timeout` of the history commands, which has a default of its own. */
const HISTORY_TIMEOUT = '--timeout (5m)';

/** Shared flags that go together. A command that has all flags of a set names only the set. */
const FLAG_SETS: Readonly<Record<string, readonly string[]>> = {
  node: ['--url', '--timeout', '--web-client-config'],
  history: ['--url', HISTORY_TIMEOUT, '--web-client-config', '--data-dir'],
  range: ['--from', '--to', '--around', '--within', '--tz'],
  import: [
    '--api-url',
    '--token-file',
    '--save',
    '--saved',
    '--person-template',
    '--teams',
    '--out',
    '--overrides',
  ],
};

/** The `--output` that most commands have. The pages name it like a set of flags. */
const LIST_OUTPUT = {
  name: '*list output*',
  text: '`-o, --output <format>`: `table`, `wide`, `json`, `jsonl`, `csv`, `md`; default: `table`',
};

interface Entry {
  /** The command that has the flag or argument, without `tocsin`. */
  readonly command: string;
  readonly name: string;
  readonly syntax: string;
  readonly meaning: string;
}

function loadGroups(): Promise<readonly Command[]> {
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
  return Promise.all(Object.values(commandList(io, io.finish)).map((load) => load()));
}

function isAlertmanager(command: Command): boolean {
  return command.name() === 'alertmanager' && command.parent === null;
}

export async function alertmanagerFlagsPage(): Promise<string> {
  const groups = await loadGroups();
  const entries = groups.filter(isAlertmanager).flatMap(entriesOf);
  const startEntries = groups.filter((group) => group.name() === 'start').flatMap(entriesOf);
  const isAsInStart = (entry: Entry) => startEntries.some((each) => textOf(each) === textOf(entry));
  const own = merged(entries.filter((entry) => !isAsInStart(entry)));
  const lines = [
    ...own.map((entry) => `- ${textOf(entry)}`),
    '',
    `The command also has these [flags of \`tocsin start\`](cli.md#tocsin-start): ${codes(entries.filter(isAsInStart).map(({ name }) => name))}.`,
  ];
  return filledPage('reference/cli-alertmanager.md', { flags: lines.join('\n') });
}

function isOfHistory(command: Command): boolean {
  return COMMANDS[command.name()]?.group === 'history';
}

function isOfOnCall(command: Command): boolean {
  return ['page', 'oncall', 'me', 'invite', 'account', 'token', 'session'].includes(command.name());
}

function sectionsOf(groups: readonly Command[], shared: ReadonlyMap<string, Entry>): string {
  const commands = groups.flatMap(runnable);
  const lines = groups.flatMap((group) => [
    `### tocsin ${group.name()}`,
    ...runnable(group).flatMap((command) =>
      linesOf(command, shared, commands.slice(0, commands.indexOf(command)).flatMap(entriesOf)),
    ),
  ]);
  return lines.join('\n');
}

export function historyCommandsPage(): Promise<string> {
  return commandsPage('reference/cli-history.md', isOfHistory);
}

export function onCallCommandsPage(): Promise<string> {
  return commandsPage('reference/cli-on-call.md', isOfOnCall);
}

async function commandsPage(page: string, isOwn: (group: Command) => boolean): Promise<string> {
  const groups = await loadGroups();
  const shared = sharedEntries(groups.flatMap(runnable).flatMap(entriesOf));
  return filledPage(page, { commands: sectionsOf(groups.filter(isOwn), shared) });
}

export async function cliPage(): Promise<string> {
  const groups = await loadGroups();
  const shared = sharedEntries(groups.flatMap(runnable).flatMap(entriesOf));
  const exits = Object.entries(EXIT).map(([name, exit]) => [
    String(exit),
    EXITS[name as keyof typeof EXIT],
  ]);
  const remote = `Without a data directory, ${codes([...NODE_TOOLS.keys()])} ask the running node at \`--url\`. \`export\`, \`bisect\` and \`replay --against\` always need a data directory.`;
  const sets = [
    ...Object.entries(FLAG_SETS).map(([name, flags]) => `- *${name}*: ${codes(flags)}`),
    `- ${LIST_OUTPUT.name}: ${LIST_OUTPUT.text}`,
  ];
  return filledPage('reference/cli.md', {
    'sets of flags': sets.join('\n'),
    'exit codes': table(['code', 'meaning'], exits),
    shared: `${[...shared.values()].map((entry) => `- ${textOf(entry)}`).join('\n')}\n\n${remote}`,
    commands: sectionsOf(
      groups.filter((group) => !isOfHistory(group) && !isOfOnCall(group)),
      shared,
    ),
  });
}

function runnable(group: Command): readonly Command[] {
  return withSubcommands(group).filter(({ commands }) => commands.length === 0);
}

/** By name; of several definitions with one name, the most frequent. */
function sharedEntries(entries: readonly Entry[]): ReadonlyMap<string, Entry> {
  const counts = new Map<string, number>();
  const count = (entry: Entry) => counts.get(textOf(entry)) ?? 0;
  for (const entry of entries) counts.set(textOf(entry), count(entry) + 1);
  const frequent = entries.filter((entry) => count(entry) >= SHARED_MIN);
  const isTop = (entry: Entry) =>
    frequent.every((each) => each.name !== entry.name || count(each) <= count(entry));
  return new Map(frequent.filter(isTop).map((entry) => [entry.name, entry]));
}

/** `above` has the entries of the earlier commands of the same page. The lines only name an entry that is among them. */
function linesOf(
  command: Command,
  shared: ReadonlyMap<string, Entry>,
  above: readonly Entry[],
): readonly string[] {
  const isShared = (entry: Entry) => {
    const common = shared.get(entry.name);
    return common !== undefined && textOf(common) === textOf(entry);
  };
  const entries = entriesOf(command);
  const common = entries.filter((entry) => isShared(entry) && entry.name.startsWith('-'));
  const output = command.options.find(isOutput);
  const usage = [pathOf(command), ...command.registeredArguments.map(syntaxOf)].join(' ');
  const outputText = output && `${code(output.flags)}: ${factsOf(output).join('; ')}`;
  const hasListOutput = outputText === LIST_OUTPUT.text;
  const sharedNames = [
    ...namesWithSets(common.map(({ name }) => name)),
    ...(hasListOutput ? [LIST_OUTPUT.name] : []),
  ];
  const sentences = [
    `**${code(usage)}**: ${prose(command.description())}`,
    command.aliases().length > 0 && `Alias: ${codes(command.aliases())}`,
    sharedNames.length > 0 && `Shared flags: ${sharedNames.join(', ')}`,
    outputText !== undefined && !hasListOutput && outputText,
  ].filter((sentence) => sentence !== false);
  if (isAlertmanager(command)) {
    return [`- ${sentences[0]}. [Its flags](cli-alertmanager.md) have their own page.`];
  }
  const firstOf = (entry: Entry) =>
    entry.meaning.length > REPEATED_LENGTH_MAX
      ? above.find((each) => textOf(each) === textOf(entry))
      : undefined;
  const unshared = entries.filter((entry) => !isShared(entry) && !OBVIOUS.test(entry.meaning));
  const own = merged([
    ...unshared.filter((entry) => firstOf(entry) === undefined),
    ...unshared.flatMap((entry) => {
      const first = firstOf(entry);
      if (first === undefined) return [];
      return [{ ...entry, syntax: code(entry.name), meaning: `as in ${code(first.command)}` }];
    }),
  ]);
  return [`- ${sentences.join('. ')}.`, ...own.map((entry) => `  - ${textOf(entry)}`)];
}

/** The names of the complete sets among `flags`, followed by the remaining flags. */
function namesWithSets(flags: readonly string[]): readonly string[] {
  const sets = Object.entries(FLAG_SETS).filter(([, set]) =>
    set.every((flag) => flags.includes(flag)),
  );
  const remaining = flags.filter((flag) => !sets.some(([, set]) => set.includes(flag)));
  return [...sets.map(([name]) => `*${name}*`), ...remaining.map(code)];
}

function pathOf(command: Command): string {
  return `${command.parent === null ? 'tocsin' : pathOf(command.parent)} ${command.name()}`;
}

function isOutput({ long }: Option): boolean {
  return long === '--output';
}

function nameOf({ defaultValue, flags, long = flags }: Option): string {
  return long === '--timeout' && defaultValue === '5m' ? HISTORY_TIMEOUT : long;
}

function entriesOf(owner: Command): readonly Entry[] {
  const { options, registeredArguments } = owner;
  const command = pathOf(owner).replace('tocsin ', '');
  const entry = (name: string, syntax: string, of: Argument | Option): Entry => {
    const facts = factsOf(of).join('; ');
    const description = name === '--author' ? AUTHOR : of.description;
    const meaning = prose(description) + (facts === '' ? '' : ` (${facts})`);
    return { command, name, syntax: code(syntax), meaning };
  };
  return [
    ...registeredArguments.map((each) => entry(each.name(), each.name(), each)),
    ...options
      .filter((option) => !option.hidden && !isOutput(option))
      .map((option) => entry(nameOf(option), option.flags, option)),
  ].filter(({ meaning }) => meaning !== '');
}

function syntaxOf(argument: Argument): string {
  const name = argument.name() + (argument.variadic ? '...' : '');
  return argument.required ? `<${name}>` : `[${name}]`;
}

function factsOf(of: Argument | Option): readonly string[] {
  const fallback = defaultOf(of);
  const facts = [
    'mandatory' in of && of.mandatory && 'required',
    of.argChoices !== undefined && codes(of.argChoices),
    fallback !== '' && `default: ${fallback}`,
    'envVar' in of && of.envVar !== undefined && code(of.envVar),
  ];
  return facts.filter((fact) => fact !== false);
}

function defaultOf(of: Argument | Option): string {
  const machine = MACHINE_DEFAULTS[`--${of.name()}`];
  if (machine !== undefined && of.defaultValue !== undefined) return machine;
  const text = of.defaultValueDescription ?? String(of.defaultValue ?? '');
  if (['', 'false', 'none'].includes(text)) return '';
  return text.includes(' ') ? prose(text) : code(text);
}

/** Neighbours with the same meaning share a line. */
function merged(entries: readonly Entry[]): readonly Entry[] {
  return entries.reduce<readonly Entry[]>((done, entry) => {
    const last = done.at(-1);
    if (last?.meaning !== entry.meaning) return [...done, entry];
    return done.with(-1, { ...last, syntax: `${last.syntax}, ${entry.syntax}` });
  }, []);
}

function textOf({ meaning, syntax }: Entry): string {
  return `${syntax}: ${meaning}`;
}
