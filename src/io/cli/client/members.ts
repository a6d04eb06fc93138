/**
 * `tocsin members` lists and changes the members of the cluster. Any member accepts the request; a follower forwards it
 * to the leader.
 *
 * Exit code 0 means that the change is committed. Code 1 means that it was rejected, and that a retry would be rejected
 * too. Code 4 means that there was no answer, or that a retry may succeed.
 */

import { Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import { ADMINISTRATION_OPERATIONS, finalizedSchema } from '#service/api/administration.ts';
import { SENDER_OPERATIONS } from '#service/api/senders.ts';
import { memberSchema, STATUS_OPERATIONS } from '#service/api/status.ts';
import {
  callNode,
  fetchDocument,
  flagsForMember,
  type NodeCall,
  type NodeFlags,
} from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { urlOf } from '../shared/failover.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellText,
  listLines,
  outputOption,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import { downWarnings } from './member-health.ts';
import { removalWarnings } from './member-history.ts';
import { removalOf } from './member-troubles.ts';
import { fetchStatus } from './status-answer.ts';

interface Flags extends NodeFlags {
  readonly output?: Format;
}

export function membersCommand(io: CommandIo): Command {
  const command = new Command('members').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  sub('list', 'list the members of the cluster')
    .addOption(outputOption())
    .action(async (flags: Flags) => io.finish(await listMembers(flags, io)));
  sub(
    'remove',
    'remove a member permanently; it can rejoin with an empty data directory and --join, --peers or --etcd',
  )
    .argument('<node>', 'member name, or node id if the name is ambiguous')
    .action(async (node: string, flags: Flags) => {
      const warnings = await historyWarnings(node, flags);
      const answer = await callNode(ADMINISTRATION_OPERATIONS.removeMember, { node }, flags);
      io.finish(await printChange(answer, flags, io, () => printDone(io, warnings)));
    });
  sub(
    'forget-sender',
    'forget a shard or cluster that used to forward alerts to this cluster, so that its alerts can expire',
  )
    .argument('<name>', 'name of the shard or cluster, as `tocsin status` lists it')
    .action(async (name: string, flags: Flags) => {
      const answer = await callNode(SENDER_OPERATIONS.forget, { name }, flags);
      io.finish(await printChange(answer, flags, io));
    });
  sub('transfer', 'make another member the leader')
    .argument('[node]', 'name of the new leader (default: the current leader chooses)')
    .action(async (node: string | undefined, flags: Flags) => {
      const body = { to: node ?? null };
      const answer = await callNode(ADMINISTRATION_OPERATIONS.transferLeadership, { body }, flags);
      io.finish(await printChange(answer, flags, io));
    });
  sub(
    'finalize',
    'finalize an upgrade now; after that, members cannot return to the earlier release',
  )
    .addOption(outputOption(['table', 'json']))
    .action(async (flags: Flags) => io.finish(await finalize(flags, io)));
  return command;
}

const HELP = `
${CLIENT_EXIT_CODES}

Examples:
  tocsin members list
  tocsin members remove node-2
  tocsin members finalize
  tocsin members transfer node-3 --url http://10.0.0.7:9093`;

const listSchema = z.array(memberSchema.unwrap().omit({ fitness: true }));

type Member = z.infer<typeof listSchema>[number];

const HEALTH_NOTES = { up: '', down: ', down', unknown: ', health unknown' } as const;

const COLUMNS: readonly Column<Member>[] = [
  { title: 'NAME', text: ({ name }) => name },
  {
    title: 'ROLE',
    text: ({ away, health, role }) =>
      role + HEALTH_NOTES[health] + (away === undefined ? '' : ', away'),
    csvText: ({ health, role }) => role + HEALTH_NOTES[health],
  },
  { title: 'LAG', text: ({ lag }) => String(lag ?? '') },
  {
    title: 'HEARD',
    text: ({ silentMs }) => (silentMs === null ? '' : `${spanText(silentMs)} ago`),
    csvText: ({ silentMs }) => (silentMs === null ? '' : `${(silentMs / 1_000).toFixed(1)} s ago`),
  },
  { title: 'CLOCK', text: ({ clockOffsetMs: ms }) => (ms === null ? '' : `${Math.round(ms)} ms`) },
  { title: 'PEER', text: ({ peerAddress }) => peerAddress },
  { title: 'HTTP', text: ({ httpAddress }) => httpAddress },
  { title: 'NODE ID', text: ({ nodeId }) => nodeId },
];

async function listMembers(flags: Flags, io: Terminals): Promise<ExitCode> {
  const operation = withAnswer(STATUS_OPERATIONS.members, listSchema);
  const asked = await fetchDocument(operation, {}, flags);
  if (!asked.ok) return new Output(io.stderr).fail(EXIT.unavailable, asked.message);
  // Ask the leader too, because only the leader knows how far each member lags.
  const leader = asked.value.find(({ role }) => role === 'leader');
  const itself = leader && (await fetchDocument(operation, {}, flagsForMember(flags, leader)));
  const members = itself?.ok === true ? itself.value : asked.value;
  await new Output(io.stdout).lines(
    listLines('members', COLUMNS, members, flags.output ?? 'table'),
  );
  // A removed member hears no leader. It has only the list of members from the time of its removal.
  const removal = leader === undefined ? await removalWarning(flags) : [];
  await new Output(io.stderr).lines(removal.length > 0 ? removal : downWarnings(members));
  return EXIT.ok;
}

async function removalWarning(flags: Flags): Promise<readonly string[]> {
  const asked = await fetchStatus(flags);
  const removal = asked.ok ? removalOf(asked.value) : undefined;
  if (removal === undefined) return [];
  return [cellText(`warning: ${removal.problem} ${removal.consequence} ${removal.remedy}`)];
}

/** Returns a warning if only the member `node` has a part of the history. A member that is down cannot be asked. */
async function historyWarnings(node: string, flags: Flags): Promise<readonly string[]> {
  const asked = await fetchStatus(flags);
  if (!asked.ok) return [];
  const answers = await Promise.all(
    asked.value.members
      .filter(({ health, nodeId }) => health !== 'down' && nodeId !== asked.value.nodeId)
      .map((member) => fetchStatus(flagsForMember(flags, member))),
  );
  const members = [asked, ...answers].flatMap((answer) => (answer.ok ? answer.value : []));
  const removed = members.find(({ name, nodeId }) => name === node || nodeId === node);
  const others = members.filter((member) => member !== removed);
  return removed === undefined ? [] : removalWarnings(removed, others);
}

async function finalize(flags: Flags, io: Terminals): Promise<ExitCode> {
  const answer = await callNode(ADMINISTRATION_OPERATIONS.finalize, {}, flags);
  return printChange(answer, flags, io, (json) => printFinalized(json, flags, io));
}

async function printChange(
  answer: NodeCall,
  flags: Flags,
  io: Terminals,
  print: (json: unknown) => Promise<ExitCode> = () => printDone(io),
): Promise<ExitCode> {
  if (!answer.ok) return new Output(io.stderr).fail(EXIT.unavailable, answer.message);
  const { json, reason, status } = answer;
  if (status === 200) return print(json);
  const message = reason ?? `${urlOf(flags)} answered ${status}`;
  return new Output(io.stderr).fail(status < 500 ? EXIT.refused : EXIT.unavailable, message);
}

async function printDone(
  { stderr }: Terminals,
  warnings: readonly string[] = [],
): Promise<ExitCode> {
  await new Output(stderr).lines([...warnings, 'done']);
  return EXIT.ok;
}

async function printFinalized(json: unknown, flags: Flags, io: Terminals): Promise<ExitCode> {
  const { data } = finalizedSchema.safeParse(json);
  if (data === undefined)
    return new Output(io.stderr).fail(
      EXIT.unavailable,
      `${urlOf(flags)} is not a Tocsin node: unexpected response`,
    );
  const result = data.changed ? 'upgrade finalized' : 'nothing to finalize';
  await new Output(io.stdout).lines([
    flags.output === 'json'
      ? JSON.stringify({ schema: 'tocsin.finalize/1', ...data }, null, 2)
      : `${result}: the cluster runs reducer version ${data.reducerVersion}`,
  ]);
  return EXIT.ok;
}
