/**
 * `tocsin check receiver NAME` asks a running node to send a notification that is marked as a test. Because the node
 * sends it, the test uses the same settings, network and credentials as real notifications.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { preciseSpanText } from '#base/lib/time/time-text.ts';
import { RECEIVER_OPERATIONS, type ReceiverTestAnswer } from '#service/api/receivers.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { nodeOptions, withWebClient } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { collectPairs, type LabelPairs } from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';

interface Flags extends NodeFlags {
  readonly output: Format;
  readonly label: LabelPairs;
}

/**
 * How long to wait for the node's answer. It exceeds the time that the node allows for the firing and the resolved
 * notification of one integration together.
 */
export const TEST_ANSWER_MS = 65_000;

export function checkReceiverCommand(io: CommandIo): Command {
  const command = new Command('receiver')
    .description('send a test notification to a receiver through a running node')
    .argument('<name>', "name of a receiver in the node's current configuration")
    .addOption(
      new Option('--label <name=value>', 'label of the test alert; may be repeated')
        .default([], 'none')
        .argParser(collectPairs),
    )
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, flags: Flags) => io.finish(await checkReceiver(name, flags, io)));
  const [url] = nodeOptions();
  return withWebClient(command.addOption(url));
}

const HELP = `
Each channel of the receiver gets a notification that an alert named TocsinTest is firing. If
the channel has send_resolved, it also gets the resolution. An SMS or a call is shown as
unconfirmed if Twilio accepts it but reports no result within 15 seconds.

For a channel with interactive: true, the node also tries the way by which answers come back.

Exit codes:
  0  every notification was delivered or is unconfirmed
  1  a notification failed, answers cannot arrive, or the request was rejected
  2  invalid command line
  4  the node did not respond

Examples:
  tocsin check receiver team-web
  tocsin check receiver pager --label severity=critical --url http://10.0.0.7:9093`;

type Sent = ReceiverTestAnswer['sent'][number];

const COLUMNS: readonly Column<Sent>[] = [
  { title: 'INTEGRATION', text: ({ integration }) => integration },
  { title: 'ALERT', text: ({ alert }) => alert },
  { title: 'RESULT', text: ({ result }) => result },
  { title: 'STATUS', text: ({ status }) => (status === 0 ? '' : String(status)) },
  {
    title: 'TOOK',
    text: ({ tookMs }) => preciseSpanText(tookMs),
    csvText: ({ tookMs }) => `${tookMs} ms`,
  },
  { title: 'DETAIL', text: ({ detail }) => detail },
];

async function checkReceiver(
  name: string,
  { label, output, ...flags }: Flags,
  io: Terminals,
): Promise<ExitCode> {
  const input = { name, body: { labels: Object.fromEntries(label) } };
  const asked = await ask(RECEIVER_OPERATIONS.test, input, { ...flags, timeout: TEST_ANSWER_MS });
  if (!asked.ok) return printFailure(asked, io);
  const { sent } = asked.value;
  if (sent.length === 0) {
    return printFailure(
      { exit: EXIT.refused, message: `${name} has no channels: it sends no notifications` },
      io,
    );
  }
  return printTested(sent, output, io);
}

/** Prints the results of a test, and returns its exit code. */
export async function printTested(
  sent: readonly Sent[],
  output: Format,
  io: Terminals,
): Promise<ExitCode> {
  await new Output(io.stdout).lines(listLines('deliveries', COLUMNS, sent, output));
  if (output === 'table') await new Output(io.stdout).lines(sent.flatMap(wayBackLines));
  return sent.every(hasPassed) ? EXIT.ok : EXIT.refused;
}

function hasPassed({ result, wayBack }: Sent): boolean {
  return (
    (result === 'delivered' || result === 'unconfirmed') && (wayBack?.problem ?? null) === null
  );
}

function wayBackLines(sent: Sent): readonly string[] {
  const { integration, wayBack } = sent;
  if (wayBack === undefined) return [];
  const { problem, warning } = wayBack;
  if (warning !== undefined) return [`${integration}: warning about answers: ${warning}`];
  // After a failed test, "answers can arrive" would read like a success.
  if (problem === null && !hasPassed(sent)) return [];
  return [
    `${integration}: answers ${problem === null ? 'can arrive' : `cannot arrive: ${problem}`}`,
  ];
}
