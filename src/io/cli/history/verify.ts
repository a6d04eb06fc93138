/**
 * `tocsin verify DATA-DIR…` checks that the data directories of several members contain the same history. If they do
 * not, it finds the first entry that differs.
 *
 * The directories are only read, so nodes may be running on them. The exit code is 0 only if every entry of every log
 * was read and the logs agree.
 */

import { Command, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { timeOrNull, timeTextIn } from '#base/lib/time/time-text.ts';
import { listJournal } from '#replay/journal/files.ts';
import { openOwnRecording } from '#replay/recording/recording.ts';
import {
  differingRoots,
  verify,
  type NamedRecording,
  type StoreReport,
  type Verification,
} from '#replay/verify/verify.ts';
import { readNodeFlags } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { historyNodeOptions } from '../shared/node-address.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellLines,
  outputOption,
  terminalLines,
  terminalWidth,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import { printedZone, zoneOption, type ZoneFlag } from '../shared/time-flags.ts';
import { Progress } from './replay-progress.ts';
import { verifyMembers } from './verify-members.ts';

interface Flags extends ZoneFlag {
  readonly output: Format;
  readonly replay: boolean;
}

export function verifyCommand(io: CommandIo): Command {
  const command = new Command('verify')
    .argument(
      '[data-dir...]',
      'data directories of the members; they are only read, so the nodes may be running (default: compare the running members at --url)',
    )
    .option('--no-replay', 'check the journal only for damage, and do not compare it with a replay')
    .addOption(zoneOption())
    .addOption(outputOption())
    .addHelpText('after', HELP);
  for (const option of historyNodeOptions()) command.addOption(option);
  return command.action(async (directories: readonly string[], flags: Flags) => {
    if (directories.length > 0 && command.getOptionValueSource('url') === 'cli')
      command.error('error: give either data directories or --url, but not both');
    if (directories.length > 0) return io.finish(await verifyDirectories(directories, flags, io));
    try {
      return io.finish(await verifyMembers(await readNodeFlags(command), flags.output, io));
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      return command.error(`error: ${error.message}`);
    }
  });
}

const HELP = `
Without a directory, the command compares running members: all members of the cluster if --url has
one address, or else the listed members. It compares the hash chains of their logs and the root
hashes of their states, at the newest entries that they have in common.

With directories, it reads every log entry, and compares the hash chains of the logs at the last
index that all of them have. If they differ, it finds the first entry that differs. It also compares
the root hashes of the snapshots, and the journal of each directory with a replay of its log. That
replay folds every reading, which can take hours for a busy cluster.

The log of a member that was cut off may end with entries that were never committed. Such entries
are reported, but do not count as a difference. With a single directory, the command checks only
that directory, and compares no members.

Exit codes (the first that applies):
  2  invalid command line
  5  stored data is damaged or missing
  1  the histories differ, a journal differs from its log, or a directory cannot be read
  4  a running member did not answer
  3  the logs have no entry in common or belong to different clusters, or the cluster has one member
  0  the members have the same history

Examples:
  tocsin verify --url http://10.0.0.7:9093
  tocsin verify /backup/n1 /backup/n2 /backup/n3
  tocsin verify n1 n2 -o json | jq .common`;

async function verifyDirectories(
  directories: readonly string[],
  flags: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const diagnostics = new Output(stderr);
  const stores: NamedRecording[] = [];
  try {
    for (const directory of new Set(directories)) {
      const opened = await openOwnRecording(directory);
      if (!opened.ok) return await diagnostics.fail(EXIT[opened.code], opened.message);
      stores.push({ directory, recording: opened.recording });
      await new Output(stderr).lines(opened.recording.notes);
    }
    const bars = new Map<string, Progress>();
    for (const { directory, recording } of stores) {
      // The journal shows where the log ends. Only a bar needs that before the log is read.
      const journal = stderr.isTTY === true && {
        journal: await listJournal(recording.directories),
      };
      bars.set(directory, new Progress(stderr, { ...recording, ...journal }, null));
    }
    const verification = await verify(stores, flags.replay, (directory, pass, index) =>
      bars.get(directory)?.at(index, stores.length > 1 ? `${pass} of ${directory}` : pass),
    );
    const exit = exitOf(verification);
    await new Output(stdout).lines(linesOf(verification, exit, flags));
    return exit;
  } finally {
    for (const { recording } of stores) await recording.close();
  }
}

function exitOf(verification: Verification): ExitCode {
  const { clusterIds, common, stores } = verification;
  if (stores.some((store) => isDamaged(store))) return EXIT.corrupt;
  const differs = stores.some(({ isUncommitted, partsAt }) => partsAt !== null && !isUncommitted);
  if (differs || stores.some(hasFalseJournal) || differingRoots(verification).length > 0)
    return EXIT.refused;
  return common === null || clusterIds.length > 1 ? EXIT.unknown : EXIT.ok;
}

function hasFalseJournal({ journal }: StoreReport): boolean {
  return journal !== undefined && journal.differences.length > 0;
}

function isDamaged({ damages, missing }: StoreReport): boolean {
  return damages.length > 0 || missing.length > 0;
}

function linesOf(verification: Verification, exit: ExitCode, flags: Flags): readonly string[] {
  const format = flags.output;
  const columns = columnsIn(printedZone(flags));
  switch (format) {
    case 'table':
      return textLines(verification, columns, terminalWidth());
    case 'wide':
      return textLines(verification, columns, undefined);
    case 'csv':
    case 'md':
      return cellLines(columns, verification.stores, format);
    case 'json':
    case 'jsonl':
      return [jsonText(verification, exit, format)];
  }
}

/** Returns the result as one JSON document. docs/schema/verify-1.json lists its fields. */
function jsonText(verification: Verification, exit: ExitCode, format: Format): string {
  const { clusterIds, common, snapshots, stores } = verification;
  const document = {
    schema: 'tocsin.verify/1',
    isOneRecord: exit === EXIT.ok,
    clusterIds,
    common,
    stores: stores.map(({ lastAt, ...store }) => ({ ...store, lastAt: timeOrNull(lastAt) })),
    snapshots: snapshots.map(({ at, ...each }) => ({ ...each, at: timeOrNull(at) })),
  };
  return JSON.stringify(document, null, format === 'json' ? 2 : undefined);
}

const HASH_CHARACTERS = 16;

const columnsIn = (zone: string | null): readonly Column<StoreReport>[] => [
  { title: 'DIRECTORY', text: ({ directory }) => directory },
  { title: 'FIRST', text: ({ firstIndex }) => String(firstIndex) },
  { title: 'LAST', text: ({ lastIndex }) => String(lastIndex) },
  { title: 'LAST TIME', text: ({ lastAt }) => timeTextIn(lastAt, zone) },
  { title: 'COMMON CHAIN', text: ({ chain }) => chain?.slice(0, HASH_CHARACTERS) ?? '' },
  { title: 'SNAPSHOTS', text: ({ snapshots }) => String(snapshots) },
  { title: 'STATE', text: stateText },
];

function stateText(store: StoreReport): string {
  if (isDamaged(store)) return 'damaged';
  if (hasFalseJournal(store)) return 'journal differs';
  if (store.partsAt === null) return 'good';
  return store.isUncommitted ? 'good, uncommitted end' : `differs from ${store.partsAt} on`;
}

function textLines(
  verification: Verification,
  columns: readonly Column<StoreReport>[],
  width: number | undefined,
): readonly string[] {
  const { snapshots, stores } = verification;
  const shared = snapshots.filter(({ roots }) => roots.some((each) => each.directories.length > 1));
  const differing = differingRoots(verification);
  return [
    ...terminalLines(columns, stores, width),
    ...stores.flatMap(storeLines),
    ...differing.map(({ index, roots }) => {
      const each = roots.map(
        ({ directories, root }) => `${directories.join(', ')} ${root.slice(0, HASH_CHARACTERS)}`,
      );
      return `the states at ${index} differ: ${each.join('; ')}`;
    }),
    verdict(verification),
    ...(stores.length > 1 && differing.length === 0
      ? [
          `root hashes are equal at ${shared.length} of ${snapshots.length} snapshots; the others are in one store only`,
        ]
      : []),
  ];
}

function storeLines(store: StoreReport): readonly string[] {
  const { damages, directory, isUncommitted, lastIndex, missing, partsAt } = store;
  return [
    ...damages.map((damage) => `damaged: ${damage}`),
    ...(store.journal?.differences ?? []).map(
      (each) => `differs: ${each} (hint: delete the file, and the node records it again)`,
    ),
    ...missing.map(([from, to]) => `missing: ${directory} lacks entries ${from} to ${to}`),
    ...(partsAt === null || !isUncommitted
      ? []
      : [
          `note: ${directory} ends in entries ${partsAt} to ${lastIndex}, which were never committed`,
        ]),
  ];
}

function verdict(verification: Verification): string {
  const { clusterIds, common, stores } = verification;
  const what = counted(stores.length, 'directory', 'directories');
  const parting = stores.flatMap(({ isUncommitted, partsAt }) =>
    partsAt === null || isUncommitted ? [] : [partsAt],
  );
  if (parting.length > 0)
    return `${what}, not one record: entry ${Math.min(...parting)} is the first that differs`;
  const [differing] = differingRoots(verification);
  if (differing !== undefined)
    return `${what}, not one record: the states at ${differing.index} differ`;
  const damaged = stores.filter(isDamaged).length;
  if (damaged > 0) return `${what}, ${damaged} damaged: the record is not proven`;
  if (stores.some(hasFalseJournal))
    return `${what}, not one record: a journal differs from its log`;
  if (common === null) return `${what} without an entry in common: nothing can be compared`;
  if (stores.length === 1)
    return `${what}, not damaged: entries ${common.from} to ${common.to}, chain ${common.chain}\nno members were compared (hint: give the directories of several members, or run tocsin verify --url URL)`;
  const clusters = clusterIds.length > 1 ? `, of clusters ${clusterIds.join(' and ')}` : '';
  return `${what}, one record${clusters}: entries ${common.from} to ${common.to}, chain ${common.chain}`;
}
