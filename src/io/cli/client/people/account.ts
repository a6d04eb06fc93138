/** `tocsin account` lists accounts, changes their roles and passwords, and ends them. */

import { Argument, Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { PASSWORD_CHARACTERS_MIN } from '#base/lib/text/password-length.ts';
import { ROLES, type Role } from '#commands/cluster/roles.ts';
import {
  ACCOUNT_OPERATIONS,
  type AccountRow,
  type ChangedAccount,
} from '#service/api/people/accounts.ts';
import { SCHEDULE_OPERATIONS } from '#service/api/schedules.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../../shared/client.ts';
import type { CommandIo, Terminals } from '../../shared/command-io.ts';
import { notEmpty } from '../../shared/flag-values.ts';
import { withAnswer } from '../../shared/node-operations.ts';
import { Output } from '../../shared/render-output.ts';
import {
  cellText,
  listLines,
  outputOption,
  type Column,
  type Format,
} from '../../shared/render-table.ts';
import { withLocalTimes, zoneOption } from '../../shared/time-flags.ts';
import { askNames } from '../team-option.ts';
import { readPasswords } from './read-passwords.ts';

interface ListFlags extends NodeFlags {
  readonly output: Format;
}

type Change = Promise<NodeResponse<ChangedAccount>>;

export function accountCommand(io: CommandIo): Command {
  const command = new Command('account').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  const print = async (change: Change, result: string): Promise<void> => {
    const asked = await change;
    if (!asked.ok) return io.finish(await printFailure(asked, io));
    await new Output(io.stderr).lines(
      warningSentences(asked.value).map((each) => `warning: ${each}`),
    );
    await new Output(io.stdout).lines([`${asked.value.person} ${result}.`]);
    io.finish(EXIT.ok);
  };
  sub('ls', 'show the people who have an account')
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (flags: ListFlags) => io.finish(await list(flags, io)));
  sub('role', 'change the role of an account')
    .argument('<name>', 'name of the person', notEmpty)
    .addArgument(new Argument('<role>', 'the new role').choices(ROLES))
    .action((name: string, role: Role, flags: NodeFlags) =>
      print(setRole(name, role, flags), `has the role ${role}`),
    );
  sub('end', 'end an account and its sessions; the person is still paged')
    .argument('<name>', 'name of the person', notEmpty)
    .action((name: string, flags: NodeFlags) =>
      print(
        setRole(name, null, flags),
        'has no account now. Their channels and shifts are unchanged',
      ),
    );
  sub('password', 'change your password, and end your sessions')
    .argument('[name]', 'your name; by default the user in the file of --web-client-config')
    .action((name: string | undefined, flags: NodeFlags) =>
      print(changePassword(name, flags, io), 'has a new password'),
    );
  sub('redeem', 'choose your password with the link of an invitation')
    .argument('<link>', 'the link; its address is the default of --url')
    .action((link: string, flags: NodeFlags, self: Command) => {
      const root = /^(https?:\/\/[^#?]+)\/#/.exec(link)?.[1];
      const url = self.getOptionValueSource('url') === 'default' ? (root ?? flags.url) : flags.url;
      return print(
        redeem(link, withAuthorization({ ...flags, url }, null), io),
        'has a new password',
      );
    });
  return command;
}

const HELP = `
tocsin invite creates an account, and resets a forgotten password. ls, role and end need the scope
admin.

A password has at least ${PASSWORD_CHARACTERS_MIN} characters. On a terminal, password and redeem prompt for passwords.
Otherwise they read lines from stdin: password reads the old and then the new password, and redeem
reads the new password. Spaces at the ends of a line are ignored, as in a password_file. To use your
account with other commands, put your name and password under basic_auth in the file of
--web-client-config.

${CLIENT_EXIT_CODES}

Examples:
  tocsin account role ben editor
  tocsin account password ben
  tocsin account redeem 'https://alerts.example.com/#/invitation/SECRET' < password.txt`;

export const ACCOUNT_COLUMNS: readonly Column<AccountRow>[] = [
  { title: 'PERSON', text: ({ person }) => person },
  { title: 'ROLE', text: ({ role }) => role },
  { title: 'STATUS', text: ({ status }) => status },
  { title: 'LINK-EXPIRES', text: ({ invitationExpiresAt }) => invitationExpiresAt ?? '' },
];

async function list(flags: ListFlags, io: Terminals): Promise<ExitCode> {
  const asked = await ask(ACCOUNT_OPERATIONS.list, {}, flags);
  if (!asked.ok) return printFailure(asked, io);
  const rows = withLocalTimes(asked.value, flags);
  await new Output(io.stdout).lines(listLines('accounts', ACCOUNT_COLUMNS, rows, flags.output));
  if (flags.output === 'table')
    await new Output(io.stderr).lines(await readinessNotes(rows, flags));
  return EXIT.ok;
}

/** Names the people who have no account, and the people who cannot be paged. */
async function readinessNotes(
  accounts: readonly AccountRow[],
  flags: NodeFlags,
): Promise<readonly string[]> {
  const peopleSchema = z.object({ people: z.array(z.string()) });
  const [all, pageable] = await Promise.all([
    askNames('people', flags),
    ask(withAnswer(SCHEDULE_OPERATIONS.onCall, peopleSchema), {}, flags),
  ]);
  if (!all.ok || !pageable.ok) return [];
  const note = (what: string, others: readonly string[]): readonly string[] => {
    const names = all.value.filter((name) => !others.includes(name));
    return names.length === 0 ? [] : [cellText(`note: ${what}: ${names.join(', ')}`)];
  };
  return [
    ...note(
      'people without an account',
      accounts.map(({ person }) => person),
    ),
    ...note('people who cannot be paged, because they have no channel', pageable.value.people),
  ];
}

function setRole(name: string, role: Role | null, flags: NodeFlags): Change {
  if (role === null) return ask(ACCOUNT_OPERATIONS.end, { name }, flags);
  return ask(ACCOUNT_OPERATIONS.setRole, { name, body: { role } }, flags);
}

async function changePassword(name: string | undefined, flags: NodeFlags, io: Terminals): Change {
  if (name === undefined && flags.webClientConfig?.authorization?.startsWith('Basic ') !== true)
    return { ok: false, exit: EXIT.usage, message: 'give your name: tocsin account password NAME' };
  const typed = await readPasswords(['old password', 'new password'], io);
  if (!typed.ok) return typed;
  const [oldPassword = '', password = ''] = typed.value;
  const body = { oldPassword, password };
  if (name === undefined) return ask(ACCOUNT_OPERATIONS.changePassword, { body }, flags);
  const login = `Basic ${Buffer.from(`${name}:${oldPassword}`).toString('base64')}`;
  const signedIn = withAuthorization(flags, login);
  const asked = await ask(ACCOUNT_OPERATIONS.changePassword, { body }, signedIn);
  if (asked.ok || asked.isUnauthorized !== true) return asked;
  const message =
    'the name or the old password is wrong: try again, or ask an admin for a new link';
  return { ok: false, exit: EXIT.refused, message };
}

async function redeem(link: string, flags: NodeFlags, io: Terminals): Change {
  const secret = link.trim().split('/').at(-1) ?? '';
  // Check the link first, so that nobody types a password in vain.
  const check = { body: { secret }, isRead: true };
  const checked = await ask(ACCOUNT_OPERATIONS.checkInvitation, check, flags);
  if (!checked.ok) return checked;
  const typed = await readPasswords(['new password'], io);
  if (!typed.ok) return typed;
  const [password = ''] = typed.value;
  return ask(ACCOUNT_OPERATIONS.redeem, { body: { secret, password } }, flags);
}

/** Replaces the credentials of `--web-client-config`, and keeps its TLS settings. */
function withAuthorization(flags: NodeFlags, authorization: string | null): NodeFlags {
  return { ...flags, webClientConfig: { tls: {}, ...flags.webClientConfig, authorization } };
}
