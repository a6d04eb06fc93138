/** `tocsin reload` makes a running node read its configuration again, and prints the problems if the node refuses it. */

import { Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { nodeOptions, withWebClient } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { urlOf } from '../shared/failover.ts';
import { withTextAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';

/** The answer is the line `OK`, followed by one line for each warning. */
const RELOAD = withTextAnswer(
  { method: 'POST', root: '', path: '/-/reload', answer: {} } as const,
  /^text\/plain/,
  z.string().startsWith('OK\n'),
);

export function reloadCommand(io: CommandIo): Command {
  const [url, timeout] = nodeOptions();
  const command = new Command('reload')
    .addOption(url)
    // The node answers only after it has read and committed the file, which takes long for a large configuration.
    .addOption(timeout.default(60_000, '1m'));
  return withWebClient(command)
    .addHelpText('after', HELP)
    .action(async (flags: NodeFlags) => io.finish(await reload(flags, io)));
}

const HELP = `
The node reads the files that it was started with, as it does on SIGHUP. If it refuses a file, each
problem is printed with its place in the file. The files of --config and --web-config are applied
separately: if one is refused, the other still takes effect. On a node with credentials, this needs
the scope admin. If --url lists several members, only one of them reloads, and the output names it.

Exit codes:
  0  the configuration is in force, although it may have warnings
  1  the node refused a file or the request
  2  invalid command line
  4  the node is unreachable, or has not confirmed the reload; see tocsin status

Examples:
  tocsin reload
  tocsin plan tocsin.yml && tocsin reload
  tocsin check config tocsin.yml && tocsin reload --url http://10.0.0.7:9093`;

async function reload(flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  const asked = await ask(RELOAD, {}, flags);
  if (asked.ok) {
    await new Output(io.stderr).lines(linesOf(asked.value).slice(1));
    await new Output(io.stdout).lines([`${urlOf(flags)} has reloaded its configuration`]);
    return EXIT.ok;
  }
  if (asked.status !== 400) return printFailure({ ...asked, message: asked.message.trimEnd() }, io);
  const lines = linesOf(asked.reason ?? '');
  const isPartial = asked.code === 'partly-reloaded';
  await new Output(io.stderr).lines([
    `error: ${urlOf(flags)} refused ${isPartial ? 'one of its two files' : 'the reload'}:`,
    ...lines.map((line) => `  ${line}`),
  ]);
  return EXIT.refused;
}

function linesOf(text: string): readonly string[] {
  return text.trimEnd().split('\n');
}
