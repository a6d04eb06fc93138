/**
 * `tocsin definition` shows and changes the definitions of a running cluster, such as its checks, receivers and
 * schedules.
 */

import { Argument, Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { notesText, unknownInstancesText, unmatchedText } from '#base/lib/text/evaluation-text.ts';
import {
  checkStatusSchema,
  DEFINITION_KINDS,
  DEFINITION_OPERATIONS,
  heartbeatStatusSchema,
  intakeStatusSchema,
  listedDefinitionSchema,
  monitorStatusSchema,
  operationsOfKind,
  recipientStatusSchema,
  type DefinitionKind,
  type IntakeStatus,
} from '#service/api/definitions.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands, withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { withAnswer, withTextAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { setInputZone, withLocalTimes, zoneOption } from '../shared/time-flags.ts';
import type { ApplyFlags } from '../vendors/apply-imported.ts';
import { applyDefinitions, removeDefinition, renameDefinition } from './definition-changes.ts';
import { previewDefinitions, type PreviewFlags } from './definition-preview.ts';
import { checkTeam, teamOption, type TeamFlags } from './team-option.ts';
import { unreachableText } from './unreachable.ts';

type Row = z.infer<typeof listedDefinitionSchema>;

interface ListFlags extends TeamFlags {
  readonly output: Format;
}

interface ExportFlags extends NodeFlags {
  readonly tagged?: true;
}

export function definitionCommand(io: CommandIo): Command {
  const command = new Command('definition').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  sub('ls', 'list definitions with their owner, version and status')
    .addArgument(new Argument('[kind]', 'show only this kind').choices(DEFINITION_KINDS))
    .addOption(teamOption('definitions'))
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (kind: DefinitionKind | undefined, flags: ListFlags) =>
      io.finish(await listDefinitions(kind === undefined ? DEFINITION_KINDS : [kind], flags, io)),
    );
  sub('apply', 'create or update the definitions in a file; never deletes a definition')
    .argument(
      '<file>',
      'YAML file with sections of the configuration, such as checks, or - for stdin',
    )
    .option(
      '--overwrite <items>',
      'for a file of "tocsin import": also replace these edited items, given as KIND/NAME,KIND/NAME or as all',
    )
    .action(async (file: string, flags: ApplyFlags) =>
      io.finish(await applyDefinitions(file, flags, io)),
    );
  sub('rm', 'delete a definition that was created through the API')
    .addArgument(new Argument('<kind>', 'kind of the definition').choices(DEFINITION_KINDS))
    .argument('<name>', 'name of the definition')
    .action(async (kind: DefinitionKind, name: string, flags: NodeFlags) =>
      io.finish(await removeDefinition(kind, name, flags, io)),
    );
  sub('rename', 'rename a definition and every reference to it')
    .addArgument(new Argument('<kind>', 'kind of the definition').choices(DEFINITION_KINDS))
    .argument('<old-name>')
    .argument('<new-name>')
    .action(async (kind: DefinitionKind, from: string, to: string, flags: NodeFlags) =>
      io.finish(await renameDefinition(kind, [from, to], flags, io)),
    );
  sub('export', 'print all definitions that were created through the API as YAML, without secrets')
    .option('--tagged', 'give each mask a tag, so that an edited export keeps the right secrets')
    .action(async (flags: ExportFlags) => io.finish(await exportDefinitions(flags, io)));
  const preview = sub(
    'preview',
    'show which alerts the checks in a file would have fired, without applying them',
  )
    .argument('<file>', 'YAML file with a checks section, or - for stdin')
    .option('--since, --from <point>', 'start of the range', '-24h')
    .option('--until, --to <point>', 'end of the range (default: now)')
    .addOption(zoneOption())
    .addOption(outputOption())
    .hook('preAction', setInputZone)
    .action(async (file: string, flags: PreviewFlags) =>
      io.finish(await previewDefinitions(file, flags, io)),
    );
  // A preview needs a longer default timeout: it may wait for another query on the node, and then run for its full time
  // limit.
  preview.options.find(({ long }) => long === '--timeout')?.default(70_000, '70s');
  preview.setOptionValueWithSource('timeout', 70_000, 'default');
  return command;
}

const HELP = `
A definition is one check, heartbeat, intake, monitor, receiver, time interval, person, schedule,
escalation policy, subscription or team. Its owner is either the configuration file or the API.
These commands change only definitions that the API owns; change the others in the file. If a
definition has the key team, only members of that team and admins can change it.

In the output of ls, a state in capitals needs attention:
  MATCHES NOTHING  no series matches the check
  UNKNOWN          no instance of the check has a value
  FAILING          the polls of the monitor fail
  DOWN             the heartbeat is down
  FULL             the intake is at max_open, and refuses new alerts
  REFUSED          the intake has refused its last request, or another within 24 hours

${CLIENT_EXIT_CODES}

Examples:
  tocsin definition ls checks -o json
  tocsin definition preview checks.yml --from -12h
  tocsin definition apply checks.yml
  tocsin definition rm checks HighLoad
  tocsin definition rename people mia mia.k
  tocsin definition export > definitions.yml`;

/** Builds `tocsin check ls`, which is short for `tocsin definition ls checks`. */
export function listChecksCommand(io: CommandIo): Command {
  return withNodeOptions(new Command('ls'))
    .description('list the checks of a running node, with their status')
    .addOption(teamOption('checks'))
    .addOption(outputOption())
    .action(async (flags: ListFlags) => io.finish(await listDefinitions(['checks'], flags, io)));
}

async function exportDefinitions(flags: ExportFlags, io: Terminals): Promise<ExitCode> {
  const operation = withTextAnswer(DEFINITION_OPERATIONS.export, /yaml/, z.string());
  const asked = await ask(operation, { query: { tagged: flags.tagged } }, flags);
  if (!asked.ok) return printFailure(asked, io);
  await new Output(io.stdout).text(asked.value);
  return EXIT.ok;
}

async function listDefinitions(
  kinds: readonly DefinitionKind[],
  flags: ListFlags,
  io: Terminals,
): Promise<ExitCode> {
  const checked = await checkTeam(flags);
  if (!checked.ok) return printFailure(checked, io);
  const schema = z.array(listedDefinitionSchema.omit({ kind: true }));
  let rows: readonly Row[] = [];
  for (const kind of kinds) {
    const asked = await ask(withAnswer(operationsOfKind(kind).list, schema), {}, flags);
    if (!asked.ok) return printFailure(asked, io);
    const items = withLocalTimes(asked.value, flags).filter(
      ({ team }) => team === (flags.team ?? team),
    );
    rows = [...rows, ...items.map((item) => ({ kind, ...item }))];
  }
  const hasTeams = rows.some(({ team }) => team !== undefined);
  const columns = COLUMNS.filter(({ title }) => title !== 'TEAM' || hasTeams);
  await new Output(io.stdout).lines(listLines('definitions', columns, rows, flags.output));
  return EXIT.ok;
}

const COLUMNS: readonly Column<Row>[] = [
  { title: 'KIND', text: ({ kind }) => kind },
  { title: 'NAME', text: ({ name }) => name },
  { title: 'OWNER', text: ({ owner }) => owner },
  { title: 'VERSION', text: ({ version }) => String(version) },
  { title: 'STATE', text: (row) => wordsOf(row)[0] },
  { title: 'DETAIL', text: (row) => wordsOf(row)[1] },
  { title: 'TEAM', text: ({ team = '' }) => team },
];

type Words = readonly [state: string, detail: string];

function wordsOf({ kind, status }: Row): Words {
  const read = <Status>(schema: z.ZodType<Status>, words: (status: Status) => Words): Words => {
    const parsed = schema.safeParse(status);
    return parsed.success ? words(parsed.data) : ['', ''];
  };
  if (kind === 'checks') return read(checkStatusSchema, checkWords);
  if (kind === 'intakes') return read(intakeStatusSchema, intakeWords);
  if (kind === 'monitors') {
    return read(monitorStatusSchema, monitorWords);
  }
  if (kind === 'people' || kind === 'receivers') {
    return read(recipientStatusSchema, ({ unreachable }) =>
      unreachable === undefined ? ['', ''] : ['UNREACHABLE', unreachableText(unreachable)],
    );
  }
  return read(heartbeatStatusSchema, ({ dueAt, lastPingAt, state }) => [
    state === 'down' ? 'DOWN' : state,
    `last ping ${lastPingAt ?? 'never'}, due ${dueAt ?? 'never'}`,
  ]);
}

function intakeWords(status: IntakeStatus): Words {
  const { hasRecentRefusal = false, lastEvent, lastRefusal, maxOpen, open } = status;
  const detail = `${open} open, last event ${lastEvent?.at ?? 'never'}`;
  if (open >= maxOpen) return ['FULL', detail];
  if (lastRefusal !== null && (hasRecentRefusal || lastRefusal.at >= (lastEvent?.at ?? '')))
    return [
      lastRefusal.isWarning ? 'WARNING' : 'REFUSED',
      `at ${lastRefusal.at}: ${lastRefusal.reason}`,
    ];
  if (lastEvent === null) return ['new', detail];
  const warning = lastEvent.warning === undefined ? '' : `. ${lastEvent.warning}`;
  return [open > 0 ? 'firing' : 'ok', detail + warning];
}

function monitorWords(status: z.infer<typeof monitorStatusSchema>): Words {
  const { lastPollAt, members, problem } = status;
  if (problem !== null) return ['FAILING', problem];
  const by = `polled by ${members.join(', ') || 'nobody'}`;
  if (lastPollAt === null) return ['unknown', `no result yet; ${by}`];
  return [members.length === 0 ? 'unknown' : 'ok', by];
}

function checkWords(status: z.infer<typeof checkStatusSchema>): Words {
  const { firing, pending, series, unknown, unmatched } = status;
  if (unmatched !== undefined) return ['MATCHES NOTHING', unmatchedText(status)];
  const counts = `${counted(series, 'series', 'series')}, ${pending} pending, ${firing} firing`;
  const ofUnknown = unknown === undefined ? '' : `; ${unknownInstancesText(unknown)}`;
  const detail = counts + ofUnknown + notesText(status.notes);
  if (firing + pending > 0) return [firing > 0 ? 'firing' : 'pending', detail];
  if (unknown === undefined) return ['ok', detail];
  return [unknown.count === unknown.of ? 'UNKNOWN' : 'unknown', detail];
}
