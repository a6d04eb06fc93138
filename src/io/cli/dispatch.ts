/** The `tocsin` program: parses the command line and runs a subcommand. Results go to stdout, messages to stderr. */

import { writeSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { EXIT } from '#base/exit.ts';
import { FULL_VERSION } from '#base/version.ts';
import { PRIVATE_UMASK } from '#storage/disk/private-files.ts';
import { commandList, COMMANDS, GROUPS, helpSection } from './command-list.ts';
import { suggestionFor, withGuessReplaced, withSubcommand } from './first-guesses.ts';
import { NODE_FLAGS } from './history/node-flags.ts';
import { withAges } from './shared/ages.ts';
import { forgetEmptyVariables } from './shared/environment.ts';
import { withHelpLayout } from './shared/help-layout.ts';
import { barOn } from './shared/progress-bar.ts';
import { isClosed, OutputFailed } from './shared/render-output.ts';
import { nameUnknownFlagsFirst, withSubcommands } from './shared/subcommands.ts';

// The files that a node and its tools write contain secrets. A umask also covers the files that LevelDB creates.
process.umask(PRIVATE_UMASK);
forgetEmptyVariables(process.env);

const finish = (code: number): void => {
  process.exitCode = code;
};
const io = { stdout: process.stdout, stderr: process.stderr, finish };

const exit = (code: number): never => process.exit(code);
const LOADERS = commandList(io, exit);

const EXAMPLES = `
Examples:
  tocsin init && tocsin start --config tocsin.yml    write a first configuration, and run a node
  tocsin status                                      see what needs attention
  tocsin alert ls                                    list the firing alerts
  tocsin silence add host=db1 -d 2h -c upgrade       mute the alerts of one host for two hours
  tocsin explain HighCpu                             find out who was notified of an alert, and when
  tocsin log --series 'servers.*.cpu' --from 1h      see which readings have arrived, and when
  tocsin reload                                      apply the edited configuration file
  tocsin help silence                                read more about one command`;

/** The subcommands that take points as arguments. There, an age such as `-2h` would be mistaken for a flag. */
const COMMANDS_WITH_POINTS: ReadonlySet<string> = new Set(['config', 'snapshot']);

/**
 * The commands outside the group `history` that can take long. They and that group show a progress bar, so they must ask
 * no question on the terminal, and print only through `Output`.
 */
const LONG_COMMANDS = [
  'plan',
  'backup',
  'restore',
  'snapshot',
  'verify',
  'oncall who',
  'oncall shifts',
];

/** These commands only ask a node and fold no log, so they need not load the fold to turn off its freezing of states. */
const CLIENT_COMMANDS = ['alert', 'page', 'reload', 'silence', 'status'];

const program = new Command('tocsin')
  .description('An event-sourced, fault-tolerant alerter.')
  .version(FULL_VERSION, '-V, --version')
  .commandsGroup(GROUPS.first)
  .helpCommand('help [command]', 'show the flags and examples of a command')
  .addHelpText('after', EXAMPLES)
  .showSuggestionAfterError();
withHelpLayout(program, {
  subcommandTerm: (command) => command.name(),
  formatItemList: helpSection,
});

let args = withGuessReplaced(process.argv.slice(2));
const called = args[0] ?? '';
const suggestion = suggestionFor(args, Object.hasOwn(COMMANDS, called));
// Only the command that the command line names is loaded, as in `tocsin start` or `tocsin help start`. The other
// commands are empty placeholders, which suffice for the help and for suggestions after a typo.
const named = args.find((arg) => Object.hasOwn(COMMANDS, arg));
if (named !== undefined && !CLIENT_COMMANDS.includes(named))
  (await import('#state/transaction.ts')).freezeStates(false);
for (const [name, { description, group }] of Object.entries(COMMANDS)) {
  const loaded = name === named ? await LOADERS[name]?.() : undefined;
  const command = loaded ?? new Command(name).description(description);
  program.addCommand(command.helpGroup(GROUPS[group]));
  if (name === called) args = withSubcommand(command, args);
}

const bar = barOn(process.stderr);
process.once('exit', () => bar.clear());

for (const command of withSubcommands(program)) {
  command.showHelpAfterError('(add --help for the flags)').exitOverride();
  // Commander quotes an invalid value, and an invalid URL may contain a password.
  command.configureOutput({
    outputError: (text, write) => {
      bar.clear();
      write(text.replace(/(?<=--url(?:=| <url>' \w+ ')).*@/s, '…@'));
    },
  });
  nameUnknownFlagsFirst(command);
}

// A tool leaves no temporary files behind, so a signal may end it at any moment, with the exit code that shells expect.
// A running node handles these signals itself and shuts down gracefully.
for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const) {
  process.once(signal, () => process.exit(code));
}

// Commander writes help and version texts directly to these streams, so their errors are handled here. A closed pipe,
// as after `| head`, is ignored. So is any error on stderr, because a node keeps running when its log cannot be
// written.
process.stdout.on('error', (error) => {
  if (!isClosed(error)) exitOnWriteError(error);
});
process.stderr.on('error', () => undefined);

try {
  const isListed = [called, `${called} ${args[1]}`].some((name) => LONG_COMMANDS.includes(name));
  await (isListed || COMMANDS[called]?.group === 'history' ? bar.during(run) : run());
} catch (error) {
  if (error instanceof OutputFailed) exitOnWriteError(error);
  if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error.exitCode === 0 ? 0 : EXIT.usage;
}

async function run(): Promise<void> {
  if (suggestion !== null) program.error(suggestion);
  if (Object.hasOwn(NODE_FLAGS, called) && asksNode()) {
    const { excessForNode } = await import('./history/optional-directory.ts');
    const tool = program.commands.find((each) => each.name() === called);
    const excess = tool && excessForNode(tool, args.slice(1));
    if (excess) program.error(excess);
    // Imported only here, because loading the HTTP client takes a third of the start-up time.
    const { askTool } = await import('./history/ask-tool.ts');
    finish(await askTool(args, io));
  } else
    await program.parseAsync(COMMANDS_WITH_POINTS.has(called) ? withAges(args) : args, {
      from: 'user',
    });
}

/**
 * Returns whether the command line has `--url`. The command line then goes to that node unparsed, so the tool need not
 * be run here.
 */
function asksNode(): boolean {
  if (args.includes('--help') || args.includes('-h')) return false;
  return args.some((arg) => arg === '--url' || arg.startsWith('--url='));
}

/**
 * Reports that the output could not be written, and exits with an error. Incomplete output must not look like success.
 */
function exitOnWriteError({ message }: Error): never {
  try {
    bar.clear();
    writeSync(
      2,
      `error: the output could not be written: ${message} (hint: the disk may be full)\n`,
    );
  } catch {
    // stderr may be full as well; the exit code still reports the failure.
  }
  process.exit(EXIT.disk);
}
