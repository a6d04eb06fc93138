/**
 * `tocsin series forget` forgets series, and so ends their alerts.
 *
 * Exit code 0 means that the change is committed.
 */

import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { labelsFrom } from '#commands/labels.ts';
import {
  FORGETTING_OPERATIONS,
  NEEDS_CONFIRMATION,
  type ForgottenAnswer,
} from '#service/api/forgetting.ts';
import { alertName } from '#service/queries/wording/names.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { cellText } from '../shared/render-table.ts';
import { userName } from './change-flags.ts';

interface ForgetFlags extends NodeFlags {
  readonly author: string;
  readonly recursive?: true;
  readonly yes?: true;
}

type Keyboard = Readable & { readonly isTTY?: boolean };

/** `stdin` is where the user answers a question. The default is the standard input of the process. */
export function seriesCommand(io: CommandIo, stdin?: Keyboard): Command {
  const forget = new Command('forget')
    .description('forget the series that match a pattern, and end their alerts')
    .argument('<pattern>', 'name of a series, or pattern as in a check, such as servers.web-1.*')
    .option('-a, --author <name>', 'name of the person who forgets the series', userName())
    .option('-r, --recursive', 'also forget every series below a path that matches, at any depth')
    .option('-y, --yes', 'do not ask if the pattern matches every series')
    .action(async (pattern: string, flags: ForgetFlags) =>
      io.finish(await forgetSeries(pattern, flags, io, stdin ?? process.stdin)),
    );
  return new Command('series').addHelpText('after', HELP).addCommand(withNodeOptions(forget));
}

const HELP = `
Forget the series of a host that has left, so that its alerts stop paging. Messages say who ended
the alerts, and do not report a recovery. A series that reports again starts anew.

A * matches within one element of the path:
servers.web-1.* does not match servers.web-1.disk.used. The output names the series that are left.
If a series has exactly the given name, such as 'queue[0].lag', only that series is forgotten.

Exit codes:
  0  success
  1  no series matches, or the request was rejected
  2  invalid command line
  4  the node is unreachable or unavailable; retry later

Examples:
  tocsin series forget --recursive servers.web-1
  tocsin series forget 'servers.{web-1,web-2}.disk.*'`;

async function forgetSeries(
  match: string,
  flags: ForgetFlags,
  io: Terminals,
  stdin: Keyboard,
): Promise<ExitCode> {
  const send = (all: boolean): Promise<NodeResponse<ForgottenAnswer>> => {
    const body = { match, all, author: flags.author, recursive: flags.recursive };
    return ask(FORGETTING_OPERATIONS.forgetSeries, { body }, flags);
  };
  let asked = await send(flags.yes === true);
  if (!asked.ok && asked.status === NEEDS_CONFIRMATION) {
    const fact = `${match} matches every series of the cluster`;
    const question = `${fact}. Forget them all, and end their alerts? [y/N] `;
    if (stdin.isTTY !== true || !(await confirm(question, stdin, io))) {
      const message = `nothing was forgotten: ${fact} (hint: add --yes to forget them all)`;
      return printFailure({ exit: EXIT.refused, message }, io);
    }
    asked = await send(true);
  }
  if (!asked.ok) return printFailure(asked, io);
  const { ended, endedCount, series, warnings } = asked.value;
  await new Output(io.stdout).lines([
    `forgot ${series} series, and ended ${endedCount === 0 ? 'no alert' : `${counted(endedCount, 'alert')}:`}`,
    ...ended.map(({ labels }) => `  ${cellText(alertName(labelsFrom(Object.entries(labels))))}`),
    ...(endedCount > ended.length ? [`  and ${endedCount - ended.length} more`] : []),
  ]);
  await new Output(io.stderr).lines(warnings.map((each) => `warning: ${cellText(each)}`));
  return EXIT.ok;
}

/** Asks a question, and resolves to whether the user has answered yes. */
async function confirm(question: string, input: Keyboard, { stderr }: Terminals): Promise<boolean> {
  stderr.write(question);
  const lines = createInterface({ input });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return answer.done !== true && /^y(?:es)?$/i.test(answer.value.trim());
}
