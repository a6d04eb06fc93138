/**
 * `tocsin alert ack` and `tocsin alert unack` add and remove acknowledgements. Both print the fingerprints of the
 * affected alerts to stdout, one per line. `tocsin alert escalate` takes the next escalation step.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { labelsFrom } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { didYouMean } from '#config/nearest.ts';
import {
  ACK_OPERATIONS,
  type AckAnswer,
  type AckRequest,
  type EscalationAnswer,
} from '#service/api/acks.ts';
import { matchesAll } from '#state/match/matching.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { matchersArgument } from '../shared/label-arguments.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { tableLines, type Column } from '../shared/render-table.ts';
import { withLocalTimes, zoneOption } from '../shared/time-flags.ts';
import { durationOf, userName } from './change-flags.ts';

interface AckFlags extends NodeFlags {
  readonly author: string;
  readonly comment?: string;
  readonly duration?: number;
  readonly take?: true;
}

export function ackCommands(io: CommandIo): readonly Command[] {
  const ack = new Command('ack')
    .description('acknowledge the firing alerts that match, and print their fingerprints')
    .addArgument(matchersArgument())
    .option('-a, --author <name>', 'name of the person who acknowledges the alerts', userName())
    .option('-c, --comment <text>', 'comment that gives the reason')
    .option(
      '-d, --duration <duration>',
      'how long the acknowledgement lasts (default: ack_timeout, which is 4h for an urgent policy)',
      durationOf,
    )
    .option('--take', 'also take over the alerts that somebody else has acknowledged')
    .action(async (matchers: readonly Matcher[], flags: AckFlags) =>
      io.finish(await acknowledge(matchers, flags, io)),
    );
  const unack = new Command('unack')
    .description(
      'remove the acknowledgements of the alerts that match, and print their fingerprints',
    )
    .addArgument(matchersArgument())
    .action(async (matchers: readonly Matcher[], flags: NodeFlags) =>
      io.finish(await unacknowledge(matchers, flags, io)),
    );
  const escalate = new Command('escalate')
    .description('take the next escalation step of the firing alerts that match, now')
    .addArgument(matchersArgument())
    .option('-a, --author <name>', 'name of the person who escalates the alerts', userName())
    .option('-c, --comment <text>', 'a note for whoever is paged next')
    .addOption(zoneOption())
    .action(async (matchers: readonly Matcher[], flags: AckFlags) =>
      io.finish(await takeNextStep(matchers, flags, io)),
    );
  return [ack, unack, escalate];
}

export function askAcks(flags: NodeFlags): Promise<NodeResponse<readonly AckAnswer[]>> {
  return ask(ACK_OPERATIONS.list, {}, flags);
}

async function acknowledge(
  matchers: readonly Matcher[],
  flags: AckFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, comment = '', duration, take } = flags;
  const body: AckRequest = {
    filter: filterText(matchers),
    author,
    comment,
    ...(duration === undefined ? {} : { duration: durationText(duration) }),
    ...(take && { take }),
  };
  const asked = await ask(ACK_OPERATIONS.create, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const signedIn = await askSignedInName(flags);
  const earlier = new Map<string, number>();
  for (const ack of asked.value) {
    if (ack.author !== (signedIn ?? author))
      earlier.set(ack.author, (earlier.get(ack.author) ?? 0) + 1);
  }
  await new Output(io.stderr).lines(
    Array.from(earlier, ([name, count]) => {
      return `${counted(count, 'alert')} already acknowledged by ${JSON.stringify(name)}${take ? '' : '; add --take to take over'}`;
    }),
  );
  await new Output(io.stdout).lines(asked.value.map(({ fingerprint }) => fingerprint));
  if (signedIn === null) await warnOfUnknownAuthor(flags, io);
  return EXIT.ok;
}

/**
 * Returns the name that the node records in place of `--author`, because the client is signed in, for example with the
 * password of a person's `login`. Returns null if the node keeps `--author`, or if the request fails.
 */
async function askSignedInName(flags: NodeFlags): Promise<string | null> {
  const { accessSchema, ADMINISTRATION_OPERATIONS } =
    await import('#service/api/administration.ts');
  const schema = accessSchema.pick({ actor: true, signedIn: true });
  const asked = await ask(withAnswer(ADMINISTRATION_OPERATIONS.access, schema), {}, flags);
  if (!asked.ok || asked.value.signedIn === undefined) return null;
  return asked.value.signedIn.person ?? asked.value.actor.name;
}

/** Warns if people are configured and the author is none of them. The change is committed, so a failure is ignored. */
async function warnOfUnknownAuthor(flags: AckFlags, io: Terminals): Promise<void> {
  const { onCallSchema, SCHEDULE_OPERATIONS } = await import('#service/api/schedules.ts');
  const schema = onCallSchema.pick({ people: true });
  const asked = await ask(withAnswer(SCHEDULE_OPERATIONS.onCall, schema), {}, flags);
  const people = asked.ok ? asked.value.people : [];
  if (people.length === 0 || people.includes(flags.author)) return;
  const hint = didYouMean(flags.author, people) || 'give your name in people with --author';
  await new Output(io.stderr).lines([
    `warning: the author ${JSON.stringify(flags.author)} is none of the configured people (hint: ${hint})`,
  ]);
}

async function unacknowledge(
  matchers: readonly Matcher[],
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  const asked = await ask(ACK_OPERATIONS.list, { query: { suspended: true } }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const found = asked.value.filter(({ labels }) =>
    matchesAll(matchers, labelsFrom(Object.entries(labels))),
  );
  if (found.length === 0) {
    const message = `no acknowledged alert matches ${filterText(matchers)}`;
    return printFailure({ exit: EXIT.refused, message }, io);
  }
  let exit: ExitCode = EXIT.ok;
  for (const { fingerprint } of found) {
    const ended = await ask(withAnswer(ACK_OPERATIONS.delete, z.unknown()), { fingerprint }, flags);
    if (ended.ok) await new Output(io.stdout).lines([fingerprint]);
    else exit = await printFailure(ended, io);
    // Stop if the node is unavailable, because each further request would also wait for its timeout.
    if (exit === EXIT.unavailable) break;
  }
  return exit;
}

const ESCALATION_COLUMNS: readonly Column<EscalationAnswer>[] = [
  { title: 'POLICY', text: ({ escalation }) => escalation },
  { title: 'ROUND', text: ({ round }) => String(round) },
  { title: 'STEP', text: ({ step }) => String(step) },
  { title: 'REACHED', text: ({ notified }) => notified.join(', ') },
  { title: 'TRIED', text: ({ tried = [] }) => tried.join(', ') },
  { title: 'NEXT STEP', text: ({ nextAt }) => nextAt },
  { title: 'GROUP', text: ({ group }) => group },
];

const NO_STEP_YET =
  'the next step is requested, but not taken yet; an alert that has just resolved takes the step only if it fires again';

async function takeNextStep(
  matchers: readonly Matcher[],
  flags: AckFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, comment } = flags;
  const body = { filter: filterText(matchers), author, comment };
  const asked = await ask(ACK_OPERATIONS.escalate, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  if (asked.value.length === 0) await new Output(io.stderr).lines([NO_STEP_YET]);
  const rows = withLocalTimes(asked.value, flags);
  await new Output(io.stdout).lines(tableLines(ESCALATION_COLUMNS, rows));
  if ((await askSignedInName(flags)) === null) await warnOfUnknownAuthor(flags, io);
  return EXIT.ok;
}

export function filterText(matchers: readonly Matcher[]): string {
  return `{${matchers.map(matcherText).join(',')}}`;
}
