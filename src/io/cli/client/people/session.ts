/** `tocsin session` shows who is signed in, and ends the sessions of a user on every member. */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { SESSION_OPERATIONS, type SignedInUser } from '#service/api/people/sessions.ts';
import { ask, askAndPrint, printFailure, type NodeFlags } from '../../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../../shared/client.ts';
import type { CommandIo, Terminals } from '../../shared/command-io.ts';
import { Output } from '../../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../../shared/render-table.ts';
import { withLocalTimes, zoneOption } from '../../shared/time-flags.ts';

interface ListFlags extends NodeFlags {
  readonly output: Format;
}

export function sessionCommand(io: CommandIo): Command {
  const command = new Command('session').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  sub('list', 'show the users who are signed in')
    .alias('ls')
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (flags: ListFlags) => io.finish(await list(flags, io)));
  sub('end', 'end all sessions of a user, on every member')
    .argument('<user>', 'name of the user, or of their person')
    .action(async (user: string, flags: NodeFlags) => io.finish(await end(user, flags, io)));
  return command;
}

const HELP = `
Both commands need the scope admin. Users who sign in with an account or with OpenID Connect have
sessions. A user can sign in again for as long as they have an account, or the provider knows them
and a grant matches them.

${CLIENT_EXIT_CODES}

Examples:
  tocsin session list
  tocsin session end ana@example.com`;

const COLUMNS: readonly Column<SignedInUser>[] = [
  { title: 'USER', text: ({ user }) => user },
  { title: 'PERSON', text: ({ person }) => person ?? '' },
  { title: 'SESSIONS', text: ({ sessions }) => String(sessions) },
  { title: 'SIGNED-IN', text: ({ signedInAt }) => signedInAt },
];

function list(flags: ListFlags, io: Terminals): Promise<ExitCode> {
  return askAndPrint(SESSION_OPERATIONS.list, {}, { flags, io }, (users) =>
    listLines('sessions', COLUMNS, withLocalTimes(users, flags), flags.output),
  );
}

async function end(user: string, flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  const asked = await ask(SESSION_OPERATIONS.end, { user }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { ended } = asked.value;
  await new Output(io.stderr).lines(
    warningSentences(asked.value).map((each) => `warning: ${each}`),
  );
  await new Output(io.stdout).lines([`Ended ${counted(ended, 'session')} of ${user}.`]);
  return EXIT.ok;
}
