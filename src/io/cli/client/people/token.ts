/** `tocsin token` makes, lists and revokes the tokens with which Prometheus and scripts use the API. */

import { Command, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { actorText } from '#commands/actor.ts';
import { SCOPES } from '#commands/cluster/roles.ts';
import { TOKEN_OPERATIONS, type TokenRow } from '#service/api/people/accounts.ts';
import { ask, askAndPrint, printFailure, type NodeFlags } from '../../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../../shared/client.ts';
import type { CommandIo, Terminals } from '../../shared/command-io.ts';
import { notEmpty } from '../../shared/flag-values.ts';
import { Output } from '../../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../../shared/render-table.ts';
import { timeParser, withLocalTimes, zoneOption, type TimeFlag } from '../../shared/time-flags.ts';

type Scope = (typeof SCOPES)[number];

interface Flags extends NodeFlags {
  readonly output: Format;
  readonly scope?: readonly Scope[];
  readonly team?: readonly string[];
  readonly expires?: TimeFlag;
}

export function tokenCommand(io: CommandIo): Command {
  const command = new Command('token').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  sub('add', 'make a token, and print it once')
    .argument('<name>', 'name under which the audit records the token', notEmpty)
    .option(
      '--scope <scopes>',
      `${SCOPES.join(', ')}; repeat the flag or use commas (default: push)`,
      addScopes,
    )
    .option(
      '--team <name>',
      'team whose definitions the token may change; may be repeated',
      (team, earlier?: readonly string[]) => [...(earlier ?? []), team],
    )
    .option(
      '--expires <time>',
      'when the token expires, such as 90d or 2030-01-31 (default: never)',
      timeParser('last day'),
    )
    .addOption(zoneOption())
    .addOption(outputOption(['table', 'json']))
    .action(async (name: string, flags: Flags) => io.finish(await add(name, flags, io)));
  sub('ls', 'show the tokens, without their secrets')
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (flags: Flags) => io.finish(await list(flags, io)));
  sub('revoke', 'revoke a token on every member')
    .alias('rm')
    .argument('<name>', 'name of the token', notEmpty)
    .action(async (name: string, flags: NodeFlags) => io.finish(await revoke(name, flags, io)));
  return command;
}

const HELP = `
Members accept these tokens if they run with --accounts. Give Prometheus its token before you add
that flag, so that no alert is refused. The tokens in the file of --web-config are not listed.

On the machine of a member, run these commands as the user of the node or with sudo; they then need
no login. Elsewhere, put the name and password of an admin in the file of --web-client-config.

${CLIENT_EXIT_CODES}

Examples:
  tocsin token add prometheus --scope push,read
  tocsin token add deploy --scope read,silence --expires 90d
  tocsin token add ci --scope what-if
  tocsin token revoke deploy`;

function addScopes(text: string, earlier: readonly Scope[] = []): readonly Scope[] {
  const scopes = text.split(',').map((each) => SCOPES.find((scope) => scope === each.trim()));
  if (scopes.every((each) => each !== undefined)) return [...earlier, ...scopes];
  throw new InvalidArgumentError(`write one or more of ${SCOPES.join(', ')}.`);
}

async function add(name: string, flags: Flags, io: Terminals): Promise<ExitCode> {
  const { expires, scope = ['push'], team, tz = 'UTC' } = flags;
  const expiry = expires && new Date(expires.at(tz, Date.now())).toISOString();
  const body = { name, scopes: scope, teams: team, expiresAt: expiry };
  const asked = await ask(TOKEN_OPERATIONS.create, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { expiresAt, scopes, token, warnings } = withLocalTimes(asked.value, flags);
  const document = { schema: 'tocsin.token/1', ...asked.value };
  await new Output(io.stdout).lines([
    flags.output === 'json' ? JSON.stringify(document, null, 2) : token,
  ]);
  await new Output(io.stderr).lines([
    `The token ${name} is shown only once. Scopes: ${scopes.join(', ')}. Expires: ${expiresAt ?? 'never'}.`,
    ...warnings.map((each) => `warning: ${each}`),
  ]);
  return EXIT.ok;
}

export const TOKEN_COLUMNS: readonly Column<TokenRow>[] = [
  { title: 'TOKEN', text: ({ name }) => name },
  { title: 'SCOPES', text: ({ scopes }) => scopes.join(', ') },
  { title: 'TEAMS', text: ({ teams }) => teams.join(', ') },
  { title: 'STATUS', text: ({ isExpired }) => (isExpired ? 'expired' : 'active') },
  { title: 'EXPIRES', text: ({ expiresAt }) => expiresAt ?? '' },
  { title: 'CREATED', text: ({ createdAt }) => createdAt },
  { title: 'BY', text: ({ createdBy }) => (createdBy === null ? '' : actorText(createdBy)) },
];

function list(flags: Flags, io: Terminals): Promise<ExitCode> {
  const lastUse: Column<TokenRow> = {
    title: 'LAST-USED-HERE',
    text: ({ lastUsedAt = '' }) => lastUsedAt,
  };
  return askAndPrint(TOKEN_OPERATIONS.list, {}, { flags, io }, (tokens) =>
    listLines('tokens', [...TOKEN_COLUMNS, lastUse], withLocalTimes(tokens, flags), flags.output),
  );
}

function revoke(name: string, flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  return askAndPrint(TOKEN_OPERATIONS.revoke, { name }, { flags, io }, () => [
    `Revoked the token ${name}.`,
  ]);
}
