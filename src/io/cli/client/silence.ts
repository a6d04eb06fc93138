/**
 * `tocsin silence` lists and changes the silences of a running cluster. Its subcommands follow amtool.
 *
 * Stdout gets only results: ids, a table, or JSON. Both `amtool silence import` and `tocsin silence import` accept the
 * JSON of `export`.
 */

import { randomUUID } from 'node:crypto';
import { Command, Option } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { authorText } from '#base/lib/text/author-text.ts';
import { counted } from '#base/lib/text/counted.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import type { PostedSilence, SilenceAnswer } from '#service/api/alertmanager.ts';
import { API_V2 } from '#service/api/api-v2.ts';
import { importSchema } from '#service/api/import.ts';
import { SILENCE_OPERATIONS } from '#service/api/silences.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { readJsonList } from '../shared/json-file.ts';
import {
  collectMatchers,
  collectPairs,
  filterQuery,
  matchersArgument,
  type LabelPairs,
} from '../shared/label-arguments.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import {
  periodOf,
  timeParser,
  withLocalTimes,
  zoneOption,
  type PeriodFlags,
} from '../shared/time-flags.ts';
import { durationOf, userName } from './change-flags.ts';
import { importParts, partsOf } from './import-parts.ts';

interface ListFlags extends NodeFlags {
  readonly output: Format;
  readonly expired?: boolean;
  readonly quiet?: boolean;
  readonly within?: number;
  readonly createdBy?: string;
}

interface TimeFlags extends NodeFlags, PeriodFlags {
  readonly duration?: number;
  readonly comment?: string;
}

interface AddFlags extends TimeFlags {
  readonly author: string;
  readonly annotation: LabelPairs;
}

export function silenceCommand(io: CommandIo): Command {
  const command = new Command('silence').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  sub('ls', 'list active and pending silences')
    .alias('query')
    .argument('[matchers...]', 'show only silences with these matchers', collectMatchers)
    .option('--expired', 'show expired silences instead')
    .option(
      '--within <duration>',
      'show only silences that end within this duration from now; with --expired, that ended within it',
      durationOf,
    )
    .option('--created-by <name>', 'show only silences that this author created')
    .option('-q, --quiet', 'print only the ids')
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (matchers: readonly Matcher[], flags: ListFlags) =>
      io.finish(await listSilences(matchers, flags, io)),
    );
  addTimeFlags(sub('add', 'add a silence that mutes all matching alerts, and print its id'))
    .addArgument(matchersArgument())
    .option('-a, --author <name>', 'author of the silence', userName())
    .addOption(
      new Option('--annotation <name=value>', 'annotation of the silence; may be repeated')
        .default([], 'none')
        .argParser(collectPairs),
    )
    .action(async (matchers: readonly Matcher[], flags: AddFlags) =>
      io.finish(await addSilence(matchers, flags, io)),
    );
  addTimeFlags(sub('update', 'change the start, end or comment of silences, and print their ids'))
    .argument('<ids...>', 'silence ids')
    .action(async (ids: readonly string[], flags: TimeFlags) =>
      io.finish(await forEachId(ids, io, (id) => updateSilence(id, flags, io))),
    );
  sub('expire', 'expire silences now')
    .argument('<ids...>', 'silence ids')
    .action(async (ids: readonly string[], flags: NodeFlags) =>
      io.finish(await forEachId(ids, io, (id) => expireSilence(id, flags))),
    );
  sub('export', 'print all active and pending silences as JSON').action(async (flags: NodeFlags) =>
    io.finish(await exportSilences(flags, io)),
  );
  sub('import', 'import silences from JSON, keeping their ids; existing silences are not changed')
    .argument(
      '[file]',
      'file with the output of tocsin silence export or amtool silence query -o json (default: stdin)',
    )
    .action(async (file: string | undefined, flags: NodeFlags) =>
      io.finish(await importSilences(file, flags, io)),
    );
  return command;
}

const HELP = `
If the first matcher or label has no operator, it is the alert name: Down means alertname=Down.

Write a time as 18:00, "tomorrow 09:00", 2027-01-05T09:00:00+01:00 or +2h. A time without a date is
the next such time. A time without a zone is in UTC, or in the zone of --tz.

${CLIENT_EXIT_CODES}

Examples:
  tocsin silence add Down host=h1 --duration 2h --comment "new disk"
  tocsin silence add host=db1 --end 18:00 --tz Europe/Berlin
  tocsin silence update 5c1f… --duration 4h
  tocsin silence expire $(tocsin silence ls -q --created-by alice)
  tocsin silence export | amtool silence import --force`;

function addTimeFlags(command: Command): Command {
  return command
    .option(
      '-d, --duration <duration>',
      'how long the silence lasts (default for a new silence: 1h)',
      durationOf,
    )
    .option('--start <time>', 'start time (default: now)', timeParser('start'))
    .option('--end <time>', 'end time; use it instead of --duration', timeParser('end'))
    .addOption(zoneOption())
    .option('-c, --comment <text>', 'comment that gives the reason');
}

const COLUMNS: readonly Column<SilenceAnswer>[] = [
  { title: 'ID', text: ({ id }) => id },
  { title: 'STATE', text: ({ status }) => status.state },
  { title: 'ENDS', text: ({ endsAt }) => endsAt },
  { title: 'MATCHERS', text: (silence) => matchersOf(silence).map(matcherText).join(' ') },
  { title: 'BY', text: ({ createdBy, user }) => authorText(createdBy, user) },
  { title: 'COMMENT', text: ({ comment }) => comment },
];

async function listSilences(
  matchers: readonly Matcher[],
  flags: ListFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { createdBy, expired: wantsExpired = false, output, quiet = false, within } = flags;
  const asked = await askSilences(matchers, flags);
  if (!asked.ok) return printFailure(asked, io);
  const found = withLocalTimes(asked.value, flags).filter(
    (silence) =>
      (silence.status.state === 'expired') === wantsExpired &&
      (createdBy === undefined || silence.createdBy === createdBy) &&
      (within === undefined || Math.abs(Date.parse(silence.endsAt) - Date.now()) <= within),
  );
  const lines = quiet ? found.map(({ id }) => id) : listLines('silences', COLUMNS, found, output);
  await new Output(io.stdout).lines(lines);
  return EXIT.ok;
}

/** Prints the silences as a plain JSON array, which is the format that amtool prints and imports. */
async function exportSilences(flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  const asked = await askSilences([], flags);
  if (!asked.ok) return printFailure(asked, io);
  const open = asked.value.filter(({ status }) => status.state !== 'expired');
  await new Output(io.stdout).lines([JSON.stringify(open, null, 2)]);
  return EXIT.ok;
}

function askSilences(
  matchers: readonly Matcher[],
  flags: NodeFlags,
): Promise<NodeResponse<readonly SilenceAnswer[]>> {
  return ask(API_V2.listSilences, { query: filterQuery(matchers) }, flags);
}

async function addSilence(
  matchers: readonly Matcher[],
  flags: AddFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { annotation, author, comment = '', duration = HOUR_MS } = flags;
  const { endsAt, notes, startsAt = new Date().toISOString() } = periodOf(flags);
  await new Output(io.stderr).lines(notes);
  const body = {
    matchers: matchers.map(({ name, op, value }) => ({
      name,
      value,
      isRegex: op.endsWith('~'),
      isEqual: op.startsWith('='),
    })),
    startsAt,
    endsAt: endsAt ?? new Date(Date.parse(startsAt) + duration).toISOString(),
    createdBy: author,
    comment,
    annotations: Object.fromEntries(annotation),
  };
  const exit = await forEachId([''], io, () => post(body, flags, io));
  if (exit !== EXIT.ok) return exit;
  const startsLater = Date.parse(startsAt) > Date.now();
  await new Output(io.stderr).lines(await mutedNotes(matchers, startsLater, flags));
  return exit;
}

const PREVIEW = withAnswer(
  SILENCE_OPERATIONS.preview,
  z.object({ firing: z.number(), matching: z.number() }),
);

/** Says how many firing alerts a new silence mutes. Says nothing if the server does not tell, as an Alertmanager does not. */
async function mutedNotes(
  matchers: readonly Matcher[],
  startsLater: boolean,
  flags: NodeFlags,
): Promise<readonly string[]> {
  const asked = await ask(PREVIEW, { query: filterQuery(matchers) }, flags);
  if (!asked.ok) return [];
  const { firing, matching } = asked.value;
  if (firing === 0) return ['note: no alert fires now, so the silence mutes nothing yet'];
  const share = `${matching} of ${counted(firing, 'firing alert')}`;
  const hint =
    matching === 0
      ? ' (hint: if you expected more, compare its matchers with the labels in tocsin alert ls)'
      : '';
  return [
    startsLater
      ? `note: the silence starts later; now it would mute ${share}`
      : `note: the silence mutes ${share}${hint}`,
  ];
}

async function updateSilence(
  id: string,
  flags: TimeFlags,
  io: Terminals,
): Promise<NodeResponse<string>> {
  const asked = await ask(API_V2.getSilence, { id }, flags);
  if (!asked.ok) return asked;
  const { status: _status, updatedAt: _updatedAt, ...silence } = asked.value;
  const { comment = silence.comment, duration } = flags;
  const period = periodOf(flags, Date.parse(silence.startsAt));
  const { endsAt: end, startsAt: start = silence.startsAt } = period;
  await new Output(io.stderr).lines(period.notes);
  // As in amtool, a duration counts from the start of the silence, or from now if the start is in the past.
  const from = Math.max(Date.parse(start), Date.now());
  const lasting = duration === undefined ? silence.endsAt : new Date(from + duration).toISOString();
  return post({ ...silence, comment, startsAt: start, endsAt: end ?? lasting }, flags, io);
}

async function post(
  body: PostedSilence,
  flags: NodeFlags,
  io: Terminals,
): Promise<NodeResponse<string>> {
  const asked = await ask(API_V2.postSilence, { body }, flags);
  if (!asked.ok) return asked;
  const { silenceID, warnings = [] } = asked.value;
  await new Output(io.stderr).lines(warnings.map((warning) => `warning: ${warning}`));
  return { ok: true, value: silenceID };
}

async function expireSilence(id: string, flags: NodeFlags): Promise<NodeResponse<string>> {
  const asked = await ask(API_V2.expireSilence, { id }, flags);
  return asked.ok ? { ok: true, value: id } : asked;
}

/**
 * Runs `change` for each id, and prints the id that it returns. A failure is printed and does not stop the remaining ids.
 */
async function forEachId(
  ids: readonly string[],
  io: Terminals,
  change: (id: string) => Promise<NodeResponse<string>>,
): Promise<ExitCode> {
  let exit: ExitCode = EXIT.ok;
  for (const id of ids) {
    const asked = await change(id);
    if (asked.ok) await new Output(io.stdout).lines([asked.value]);
    else exit = await printFailure(asked, io);
  }
  return exit;
}

async function importSilences(
  file: string | undefined,
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  // A silence without an id, such as a hand-written one, is imported as a new silence. amtool does the same.
  const newIds = new Set<string>();
  const withId = z.looseObject({ id: z.string().nullish() }).transform((silence): unknown => {
    const id = silence.id || randomUUID();
    if (id !== silence.id) newIds.add(id);
    return { ...silence, id };
  });
  const schema = withId.pipe(importSchema.shape.silences.unwrap().unwrap().element);
  const silences = await readJsonList(file, 'silence', schema);
  if (typeof silences === 'string')
    return printFailure({ exit: EXIT.refused, message: silences }, io);
  const nameOf = (id: string): string =>
    newIds.has(id) ? String(silences.findIndex((silence) => silence.id === id) + 1) : id;
  const imported = await importParts(partsOf({ silences, notifications: [] }), flags, io, nameOf);
  if (typeof imported === 'number') return imported;
  await new Output(io.stdout).lines([imported.silences]);
  return imported.exit;
}

function matchersOf({ matchers }: SilenceAnswer): readonly Matcher[] {
  return matchers.map(({ isEqual, isRegex, name, value }) => {
    const op = isRegex ? (isEqual ? '=~' : '!~') : isEqual ? '=' : '!=';
    return { name, op, value };
  });
}
