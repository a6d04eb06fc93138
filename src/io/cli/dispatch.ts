/** The `tocsin` program: parses the command line and runs a subcommand. Results go to stdout, messages to stderr. */

import { writeSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { freezeStates } from '../../projections/transaction.ts';
import { EXIT } from '../daemon/process/exit.ts';
import { FULL_VERSION } from '../daemon/version.ts';
import { PRIVATE_UMASK } from '../disk/private-files.ts';
import { forgetEmptyVariables } from './shared/environment.ts';
import { withAges } from './shared/ages.ts';
import { commandList } from './command-list.ts';
import { NODE_TOOLS } from './node-tools.ts';
import { isGone, OutputFailed } from './shared/render-output.ts';
import { nameUnknownFlagsFirst, withSubcommands } from './shared/subcommands.ts';

// Files of a node and its tools contain secrets. The umask also applies to the files of LevelDB.
process.umask(PRIVATE_UMASK);
freezeStates(false);
forgetEmptyVariables(process.env);

const finish = (code: number): void => {
  process.exitCode = code;
};
const io = { stdout: process.stdout, stderr: process.stderr, finish };

const exit = (code: number): never => process.exit(code);
const COMMANDS = commandList(io, exit);

const NODE_HELP = `
With --url URL instead of a data directory, a running node answers from its own log;
--web-client-config FILE has credentials and TLS.`;

/** Subcommands with points as arguments, where `-2h` looks like a flag. */
const TAKE_POINTS: ReadonlySet<string> = new Set(['config', 'snapshot']);

const program = new Command('tocsin')
  .description('An event-sourced, fault-tolerant alerter.')
  .version(FULL_VERSION, '-V, --version')
  .showSuggestionAfterError();

const called = process.argv[2] ?? '';
// The help, and the error about an unknown name, need all of them.
const isOne = Object.hasOwn(COMMANDS, called) || called === '--version';
const needed = isOne ? [called] : Object.keys(COMMANDS);
for (const name of needed) {
  const command = await COMMANDS[name]?.();
  if (command === undefined) continue;
  program.addCommand(command);
  if (NODE_TOOLS.has(name)) command.addHelpText('after', NODE_HELP);
}

for (const command of withSubcommands(program)) {
  command.showHelpAfterError('(add --help for the flags)').exitOverride();
  nameUnknownFlagsFirst(command);
}

// A tool leaves no temporary files, so it may end at any point, with the exit code that shells
// expect. A running node handles these signals itself and stops in order.
for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const) {
  process.once(signal, () => process.exit(code));
}

// Commander itself writes help and versions. After `| head` the rest of them is not needed, and a
// node continues when its log cannot be written.
process.stdout.on('error', (error) => {
  if (!isGone(error)) endUnwritten(error);
});
process.stderr.on('error', () => undefined);

try {
  if (NODE_TOOLS.has(called) && asksNode(process.argv)) {
    // The HTTP client takes a third of the time in which the program starts, and a daemon has no use for it.
    const { askTool } = await import('./history/ask-tool.ts');
    finish(await askTool(process.argv.slice(2), io));
  } else await program.parseAsync(TAKE_POINTS.has(called) ? withAges(process.argv) : process.argv);
} catch (error) {
  if (error instanceof OutputFailed) endUnwritten(error);
  if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error.exitCode === 0 ? 0 : EXIT.usage;
}

/** Whether a command line asks a running node. */
function asksNode(args: readonly string[]): boolean {
  return args.some((arg) => arg === '--url' || arg.startsWith('--url='));
}

/** A result that was not written completely counts as a failure. */
function endUnwritten({ message }: Error): never {
  try {
    writeSync(
      2,
      `error: the output could not be written: ${message} (hint: the disk may be full)\n`,
    );
  } catch {
    // stderr may be full as well; the exit code still reports the failure.
  }
  process.exit(EXIT.disk);
}
