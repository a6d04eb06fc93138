/** `tocsin me` shows, tests and changes the channels of the person whose password the command gives. */

import { Argument, Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { OWN_CHANNEL_TYPES, type OwnChannelType } from '#commands/on-call/channel-codes.ts';
import type { AnswerOf } from '#service/api/operation-types.ts';
import { ME_OPERATIONS, type OwnChannel, type OwnOverview } from '#service/api/people/me.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { withLocalTimes, zoneOption } from '../shared/time-flags.ts';
import { printTested, TEST_ANSWER_MS } from './check-receiver.ts';

type Row = OwnOverview['integrations'][number] & { readonly number: number };

interface ListFlags extends NodeFlags {
  readonly output: Format;
}

interface ChannelFlags extends NodeFlags {
  readonly to?: string;
  readonly after?: string;
  readonly urgency?: 'all' | 'high' | 'low';
}

export function meCommand(io: CommandIo): Command {
  const me = new Command('me').addHelpText('after', HELP);
  const sub = nodeSubcommands(me);
  const withTiming = (command: Command): Command =>
    command
      .option('--after <duration>', 'how long after a page the channel is used; 0s for at once')
      .addOption(
        new Option('--urgency <urgency>', 'the policies that use the channel').choices([
          'all',
          'high',
          'low',
        ]),
      )
      .addOption(zoneOption());
  const NUMBER = 'number of the channel in `tocsin me ls`';
  sub('ls', 'list your channels, in the order in which a page uses them')
    .addOption(outputOption())
    .action(async (flags: ListFlags) => io.finish(await list(flags, io)));
  withTiming(sub('add', 'add a channel'))
    .addArgument(new Argument('<type>', 'type of the channel').choices(OWN_CHANNEL_TYPES))
    .argument('<to>', 'phone number, ntfy topic, Pushover user key or Telegram chat id')
    .action(async (type: OwnChannelType, to: string, flags: ChannelFlags) => {
      const added = { type, to, ...timingOf(flags) };
      io.finish(await change(undefined, (all) => [...all, added], flags, io));
    });
  withTiming(sub('set', 'change the destination, the delay or the urgency of a channel'))
    .argument('<number>', NUMBER)
    .option('--to <to>', 'new destination; an SMS and a call to the same number change together')
    .action(async (number: string, flags: ChannelFlags) => {
      const edit: Edit = (all, chosen) => all.map((each) => edited(each, chosen, flags));
      io.finish(await change(number, edit, flags, io));
    });
  sub('rm', 'remove a channel')
    .argument('<number>', NUMBER)
    .action(async (number: string, flags: NodeFlags) => {
      const edit: Edit = (all, chosen) => all.filter((each) => each !== chosen);
      io.finish(await change(number, edit, flags, io));
    });
  sub('verify', 'apply a change with the code that the new destination has got')
    .argument('<code>', 'the six digits')
    .action(async (code: string, flags: NodeFlags) => {
      const asked = await ask(ME_OPERATIONS.verify, { body: { code } }, withLongTimeout(flags));
      io.finish(await printChange(asked, flags, io));
    });
  sub('test', 'send a test notification to your channels')
    .argument('[number]', `${NUMBER}; by default, all channels`)
    .addOption(outputOption())
    .action(async (number: string | undefined, flags: ListFlags) =>
      io.finish(await test(number, flags, io)),
    );
  return me;
}

const HELP = `
The file of --web-client-config must have the password of the user who is your person's login.
A new destination gets a code, and nothing changes until you give that code to \`tocsin me verify\`.

${CLIENT_EXIT_CODES}

Examples:
  tocsin me ls
  tocsin me add call +15005550009 --after 5m
  tocsin me set 2 --to +15005550010
  tocsin me verify 482913
  tocsin me test 2`;

const COLUMNS: readonly Column<Row>[] = [
  { title: 'NUMBER', text: ({ number }) => String(number) },
  { title: 'CHANNEL', text: ({ title }) => title },
  { title: 'TO', text: ({ channel }) => String(channel?.to ?? '(set by an administrator)') },
  { title: 'AFTER', text: ({ after }) => after ?? '0s' },
  { title: 'URGENCY', text: ({ urgency }) => urgency ?? 'all' },
];

/** Returns the person's channels and the channel with `number`, or prints why it cannot and returns the exit code. */
async function readRows(
  number: string | undefined,
  flags: NodeFlags,
  io: Terminals,
): Promise<{ readonly rows: readonly Row[]; readonly chosen: Row | undefined } | ExitCode> {
  const asked = await ask(ME_OPERATIONS.overview, {}, flags);
  if (!asked.ok) return printFailure(asked, io);
  const rows = asked.value.integrations.map((each, i) => ({ number: i + 1, ...each }));
  const chosen = rows.find((each) => String(each.number) === number);
  if (number === undefined || chosen !== undefined) return { rows, chosen };
  const message = `you have no channel ${number}: give a number from \`tocsin me ls\``;
  return printFailure({ exit: EXIT.refused, message }, io);
}

async function list(flags: ListFlags, io: Terminals): Promise<ExitCode> {
  const read = await readRows(undefined, flags, io);
  if (typeof read === 'number') return read;
  await new Output(io.stdout).lines(listLines('channels', COLUMNS, read.rows, flags.output));
  return EXIT.ok;
}

async function test(
  number: string | undefined,
  flags: ListFlags,
  io: Terminals,
): Promise<ExitCode> {
  const read = await readRows(number, flags, io);
  if (typeof read === 'number') return read;
  const body = { integration: read.chosen?.integration };
  const asked = await ask(ME_OPERATIONS.test, { body }, { ...flags, timeout: TEST_ANSWER_MS });
  return asked.ok ? printTested(asked.value.sent, flags.output, io) : printFailure(asked, io);
}

type Edit = (all: readonly OwnChannel[], chosen: OwnChannel | undefined) => readonly OwnChannel[];

async function change(
  number: string | undefined,
  edit: Edit,
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  const read = await readRows(number, flags, io);
  if (typeof read === 'number') return read;
  const { chosen, rows } = read;
  if (chosen !== undefined && chosen.channel === undefined) {
    const message = `only an administrator can change channel ${number} (${chosen.title})`;
    return printFailure({ exit: EXIT.refused, message }, io);
  }
  const stored = rows.flatMap(({ channel }) => channel ?? []);
  const body = { channels: edit(stored, chosen?.channel) };
  const asked = await ask(ME_OPERATIONS.putChannels, { body }, withLongTimeout(flags));
  return printChange(asked, flags, io);
}

function edited(
  channel: OwnChannel,
  chosen: OwnChannel | undefined,
  flags: ChannelFlags,
): OwnChannel {
  const isSameNumber = channel.to === chosen?.to && String(channel.to).startsWith('+');
  if (channel !== chosen && !isSameNumber) return channel;
  // With null, a new number keeps the urgency of the old number, and does not get the default.
  const moved = { urgency: null, ...channel, to: flags.to ?? channel.to };
  return channel === chosen ? { ...moved, ...timingOf(flags) } : moved;
}

function timingOf({ after, urgency }: ChannelFlags): Pick<OwnChannel, 'after' | 'urgency'> {
  return {
    ...(after !== undefined && { after: /^0+[smh]?$/.test(after) ? null : after }),
    ...(urgency !== undefined && { urgency: urgency === 'all' ? null : urgency }),
  };
}

/** The node answers only once the provider has taken the message with the code. */
function withLongTimeout(flags: NodeFlags): NodeFlags {
  return { ...flags, timeout: Math.max(flags.timeout, TEST_ANSWER_MS) };
}

async function printChange(
  asked: NodeResponse<AnswerOf<typeof ME_OPERATIONS.putChannels>>,
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  if (!asked.ok) return printFailure(asked, io);
  const { pending } = withLocalTimes(asked.value, flags);
  await new Output(io.stderr).lines(
    warningSentences(asked.value).map((each) => `warning: ${each}`),
  );
  await new Output(io.stdout).lines([
    pending === undefined
      ? 'your channels are saved'
      : `nothing has changed yet: a code was sent by ${pending.type}; run \`tocsin me verify CODE\` by ${pending.endsAt}`,
  ]);
  return EXIT.ok;
}
