/**
 * `tocsin alert close` closes the alerts of intakes, pages by hand, and the troubles of lost sources. It prints the fingerprints of the closed alerts
 * to stdout, one per line.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import type { Matcher } from '#commands/matchers.ts';
import { PAGE_OPERATIONS, type CloseRequest } from '#service/api/pages.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { collectMatchers } from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import { filterText } from './alert-acks.ts';
import { userName } from './change-flags.ts';

/** The most alerts for which a warning says why they were not closed. Further alerts are only counted. */
const WARNINGS_MAX = 10;

interface CloseFlags extends NodeFlags {
  readonly author: string;
  readonly comment?: string;
}

export function closeCommand(io: CommandIo): Command {
  return new Command('close')
    .description(
      'close the matching alerts of intakes, pages by hand and troubles of lost sources, and print their fingerprints',
    )
    .argument(
      '<matchers...>',
      'label matchers that select alerts, such as intake=zabbix intake_id=4711',
      collectMatchers,
    )
    .option('-a, --author <name>', 'name of the person who closes the alerts', userName())
    .option('-c, --comment <text>', 'a note that gives the reason')
    .action(async (matchers: readonly Matcher[], flags: CloseFlags) =>
      io.finish(await close(matchers, flags, io)),
    );
}

async function close(
  matchers: readonly Matcher[],
  flags: CloseFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, comment } = flags;
  const body: CloseRequest = { filter: filterText(matchers), author, comment };
  const asked = await ask(PAGE_OPERATIONS.closeAlerts, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { closed, notClosed, notClosedCount } = asked.value;
  const named = notClosed.slice(0, WARNINGS_MAX);
  const rest = notClosedCount - named.length;
  await new Output(io.stderr).lines([
    ...named.map((each) => `warning: the alert ${each.fingerprint} was not closed: ${each.reason}`),
    ...(rest > 0
      ? [`warning: ${counted(rest, 'more alert was', 'more alerts were')} not closed`]
      : []),
  ]);
  await new Output(io.stdout).lines(closed);
  return EXIT.ok;
}
