/**
 * `tocsin verify --url` checks that running members have the same history.
 *
 * Each member computes the chain hash of its log and the root hash of its state at the entries that the members had
 * applied when the command began. Equal chain hashes at an entry mean that the logs are equal up to that entry, even if
 * a member no longer has the older entries.
 */

import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { jsonValue } from '#base/lib/text/json-values.ts';
import { HISTORY_OPERATIONS, toolLineSchema } from '#service/api/history.ts';
import { nodeStatusSchema, STATUS_OPERATIONS } from '#service/api/status.ts';
import { ask, fetchDocument, flagsForMember } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import type { ListRow } from '../shared/documents.ts';
import { PROBE_MS_MAX, urlOf, type NodeFlags } from '../shared/failover.ts';
import { withAnswer, withTextAnswer } from '../shared/node-operations.ts';
import { barOn } from '../shared/progress-bar.ts';
import { Output } from '../shared/render-output.ts';
import { cellText, listLines, type Column, type Format } from '../shared/render-table.ts';

type Row = ListRow<'replicas'>;
type Hashes = Row['hashes'][number];

const statusSchema = nodeStatusSchema
  .unwrap()
  .pick({ name: true, nodeId: true, clusterId: true, firstIndex: true, appliedIndex: true })
  .extend({
    members: z.array(
      z.object({
        name: z.string(),
        nodeId: z.string(),
        httpAddress: z.string(),
        away: z.unknown().optional(),
      }),
    ),
  });

/** The first line of `tocsin snapshot show -o jsonl`. */
const headSchema = z.object({
  snapshot: z.object({ index: z.number(), root: z.string(), chain: z.string() }),
});

/** The exit code for each state of a member. The first state that any member has decides. */
const EXITS: readonly (readonly [Row['state'], ExitCode])[] = [
  ['damaged', EXIT.corrupt],
  ['differs', EXIT.refused],
  ['no answer', EXIT.unavailable],
  ['not compared', EXIT.unknown],
];

const COLUMNS: readonly Column<Row>[] = [
  { title: 'MEMBER', text: ({ name }) => name ?? '' },
  { title: 'URL', text: ({ url }) => url },
  { title: 'FIRST', text: ({ firstIndex }) => String(firstIndex ?? '') },
  { title: 'APPLIED', text: ({ appliedIndex }) => String(appliedIndex ?? '') },
  { title: 'STATE', text: ({ state }) => state },
];

export async function verifyMembers(
  flags: NodeFlags,
  format: Format,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const found = await findMembers(flags);
  // Any two members are compared at the last entry that both have applied, so a member that lags hides no difference.
  const applied = found.flatMap(({ appliedIndex }) => appliedIndex || []).sort((a, b) => a - b);
  const indexes = [...new Set(applied.slice(0, -1))];
  let answered = 0;
  const askAll = async (): Promise<readonly Row[]> => {
    const first = await Promise.all(
      found.map((row) => withHashes(row, indexes, flags).finally(() => answered++)),
    );
    // Asked for a change of the membership, a member answers with the last command before it, unless the member has a
    // snapshot at that change. So also ask each member for the entries that the others have answered with.
    const known = first.flatMap(({ hashes }) => hashes.map(({ index }) => index));
    const earlier = [...new Set(known)].filter((index) => !indexes.includes(index));
    return Promise.all(first.map((row) => withHashes(row, earlier, flags)));
  };
  const asked = await barOn(stderr).during(askAll, () => ({
    text: `${answered} of ${found.length} members have computed their hashes`,
  }));
  const rows = asked.map((row) => judged(row, asked));
  const exit = EXITS.find(([state]) => rows.some((row) => row.state === state))?.[1] ?? EXIT.ok;
  const out = new Output(stdout);
  await out.lines(listLines('replicas', COLUMNS, rows, format));
  const problems = rows.flatMap(({ name, problem, url }) =>
    problem === null ? [] : cellText(`${name ?? url}: ${problem}`),
  );
  const isText = format === 'table' || format === 'wide';
  await (isText ? out : new Output(stderr)).lines([...problems, verdict(rows)]);
  return exit;
}

/** Returns a row for each URL of a list, or for each member that is not away if there is only one URL. */
async function findMembers(flags: NodeFlags): Promise<readonly Row[]> {
  const timeout = Math.min(flags.timeout, PROBE_MS_MAX);
  const operation = withAnswer(STATUS_OPERATIONS.get, statusSchema);
  const askMember = async (url: string, expected?: { name: string; nodeId: string }) => {
    const answer = await fetchDocument(operation, {}, { ...flags, timeout, url });
    if (!answer.ok || (expected && expected.nodeId !== answer.value.nodeId)) {
      const problem = answer.ok ? `${url} leads to another node` : answer.message;
      const row: Row = {
        name: expected?.name ?? null,
        url,
        state: 'no answer',
        problem,
        hashes: [],
      };
      return { row, others: [] };
    }
    const { members, ...status } = answer.value;
    const row: Row = { ...status, url, state: 'not compared', problem: null, hashes: [] };
    return {
      row,
      others: members.filter(({ away, nodeId }) => nodeId !== status.nodeId && away === undefined),
    };
  };
  if (typeof flags.url !== 'string') {
    const rows = await Promise.all(flags.url.all.map(async (url) => (await askMember(url)).row));
    // A node with two addresses must not be compared with itself.
    return rows.filter(
      ({ nodeId }, i) => !nodeId || rows.findIndex((each) => each.nodeId === nodeId) === i,
    );
  }
  const { others, row } = await askMember(flags.url);
  const asked = await Promise.all(
    others.map((each) => askMember(urlOf(flagsForMember(flags, each)), each)),
  );
  return [row, ...asked.map((each) => each.row)];
}

/** Adds a member's hashes at each of `indexes` that it has applied. It may no longer have the older entries. */
async function withHashes(row: Row, indexes: readonly number[], flags: NodeFlags): Promise<Row> {
  if (row.problem !== null) return row;
  const hashes = [...row.hashes];
  const isNew = (index: number): boolean => hashes.every((each) => each.index !== index);
  const operation = withTextAnswer(HISTORY_OPERATIONS.output, /json/, outputSchema);
  for (const index of indexes.filter((each) => each <= (row.appliedIndex ?? 0) && isNew(each))) {
    // The command needs no rows of the state, so it selects a table that has only one row.
    const args = ['snapshot', 'show', String(index), '--table=facts', '--output=jsonl'];
    const input = { query: { arg: args, progress: true }, isStreamed: true };
    const answer = await ask(operation, input, { ...flags, url: row.url });
    if (!answer.ok) return { ...row, hashes, state: 'no answer', problem: answer.message };
    const { exit, head, problem } = answer.value;
    if (head && isNew(head.index)) hashes.push(head);
    if (exit === EXIT.corrupt) return { ...row, hashes, state: 'damaged', problem };
    // The member's log does not lead to the member's own next snapshot.
    if (exit === EXIT.refused && head) return { ...row, hashes, state: 'differs', problem };
    if (exit === undefined || exit === EXIT.fault)
      return {
        ...row,
        hashes,
        state: 'no answer',
        problem: `its answer is incomplete. ${problem}`,
      };
  }
  return { ...row, hashes: hashes.toSorted((a, b) => a.index - b.index) };
}

/** Reads the answer of `snapshot show` on a node: its exit code, its first line, and its last message. */
const outputSchema = z.string().transform((text) => {
  const lines = text
    .split('\n')
    .flatMap((line) => toolLineSchema.safeParse(jsonValue(line)).data ?? []);
  const [first = ''] = lines
    .map((line) => ('out' in line ? line.out : ''))
    .join('')
    .split('\n');
  return {
    exit: lines.find((line) => 'exit' in line)?.exit,
    head: headSchema.safeParse(jsonValue(first)).data?.snapshot,
    problem:
      lines
        .flatMap((line) => ('err' in line && (line.refused?.message ?? line.err.trim())) || [])
        .at(-1) ?? '',
  };
});

/** Returns the row with its final state. A member differs unless most of the compared members agree with it. */
function judged(row: Row, rows: readonly Row[]): Row {
  if (row.problem !== null) return row;
  const foreign = rows.find(({ clusterId = row.clusterId }) => clusterId !== row.clusterId);
  if (foreign) return { ...row, problem: `it belongs to another cluster than ${foreign.url}` };
  for (const own of row.hashes) {
    const all = hashesAt(own.index, rows);
    const logs = all.filter(({ chain }) => chain === own.chain);
    const states = all.filter(({ root }) => root === own.root);
    if (Math.min(logs.length, states.length) > all.length / 2) continue;
    const what = logs.length > all.length / 2 ? 'state' : 'log';
    const problem = `its ${what} at entry ${own.index} differs from another member's: chain ${own.chain}, root ${own.root}`;
    return { ...row, state: 'differs', problem };
  }
  if (row.hashes.some(({ index }) => hashesAt(index, rows).length > 1))
    return { ...row, state: 'good' };
  return { ...row, problem: 'no other member that answered has an entry in common with it' };
}

function hashesAt(index: number, rows: readonly Row[]): readonly Hashes[] {
  return rows.flatMap(({ hashes }) => hashes.filter((each) => each.index === index));
}

function verdict(rows: readonly Row[]): string {
  if (rows.some(({ state }) => state === 'differs'))
    return 'the members differ (hint: tocsin verify with copies of their data directories finds the first entry that differs)';
  const good = rows.filter(({ state }) => state === 'good');
  if (good.length < 2)
    return 'nothing was compared: that needs two members of one cluster that answer';
  const upTo = Math.min(...good.map(({ hashes }) => hashes.at(-1)?.index ?? 0));
  const rest = good.length < rows.length ? '; the other members are not verified' : '';
  const names = cellText(good.map(({ name }) => name).join(', '));
  return `up to entry ${upTo}, ${names} have the same log and state${rest}`;
}
