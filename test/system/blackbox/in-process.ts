/**
 * Runs a subcommand in the process of the test. A start of the program takes half a second of a core,
 * which is many times what most commands need.
 */

import { Command, CommanderError } from 'commander';
import { onTestFinished } from 'vitest';
import { EXIT } from '../../../src/io/base/exit.ts';
import { commandList } from '../../../src/io/cli/command-list.ts';
import { NODE_TOOLS } from '../../../src/io/cli/node-tools.ts';
import { withSubcommands } from '../../../src/io/cli/shared/subcommands.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { Captured } from '../../io/cli/recording.ts';
import type { Finished } from './program.ts';

/** Until the test ends, this process does not freeze states, just like the program. That halves the time of a long replay. */
export function foldWithoutFreezing(): void {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
}

/** Like `tocsin` of program.ts, for commands that start no node and need no signal, umask or standard input. */
export async function inProcess(...args: readonly string[]): Promise<Finished> {
  const [name = ''] = args;
  const stdout = new Captured();
  const stderr = new Captured();
  let code: number | null = null;
  const finish = (exit: number): void => void (code = exit);
  const io = { stdout, stderr, finish };
  if (NODE_TOOLS.has(name) && args.includes('--url')) {
    const { askTool } = await import('../../../src/io/cli/history/ask-tool.ts');
    finish(await askTool(args, io));
  } else {
    const load = commandList(io, finish)[name];
    if (load === undefined) throw new Error(`there is no command ${name}`);
    const program = new Command('tocsin').addCommand(await load());
    for (const command of withSubcommands(program)) {
      command.exitOverride().configureOutput({ writeErr: (text) => void stderr.write(text) });
    }
    await program.parseAsync(args, { from: 'user' }).catch((error: unknown) => {
      if (!(error instanceof CommanderError)) throw error;
      finish(EXIT.usage);
    });
  }
  return { code, stdout: stdout.text, stderr: stderr.text };
}
