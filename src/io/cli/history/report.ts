/**
 * `tocsin report DATA-DIR` writes one document about what happened in a range of the log, or about one incident.
 *
 * The data directory is only read. An output file is written completely or not at all. The directories of all members
 * produce identical documents.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { good } from '#base/lib/parsed.ts';
import { escapedLine } from '#base/lib/text/characters.ts';
import {
  idInLink,
  INCIDENT_ID_EXAMPLE,
  INCIDENT_ID_HINT,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { VERSION } from '#base/version.ts';
import { redactSecrets } from '#config/redact.ts';
import { INTEGRATION_TYPES } from '#config/sections/receivers.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { htmlOf } from '#replay/report/html.ts';
import { jsonOf } from '#replay/report/json.ts';
import { markdownOf } from '#replay/report/markdown.ts';
import { reportOf, type Report } from '#replay/report/report.ts';
import { sheetOf } from '#replay/report/sheet.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { notEmpty } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { POINT_HELP, rangeOf, rangeOptions, sentenceOf, type RangeFlags } from './range-options.ts';
import { inRange, inRecording } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf, verboseOption } from './replay-summary.ts';
import {
  formatOf,
  problemOfReport,
  REPORT_FORMATS,
  writeReport,
  type ReportFormat,
} from './report-file.ts';
import { reportIncident } from './report-incident.ts';
import { notesIn } from './report-notes.ts';

interface Flags extends RangeFlags {
  readonly title?: string;
  readonly notes?: string;
  readonly whatIf?: true;
  readonly verbose?: true;
  readonly out?: string;
  readonly output?: ReportFormat;
}

export function reportCommand(io: CommandIo): Command {
  const command: Command = new Command('report')
    .argument('<data-dir>', 'data directory of a node, which may be running, or a backup file')
    .argument('[incident]', 'the id of an incident, or the link to its page (default: a range)')
    .addOption(
      new Option(
        '-o, --output <format>',
        'output format; html is a single file without scripts (default: the extension of --out, or else md for an incident and html for a range)',
      ).choices(REPORT_FORMATS),
    )
    .option('--out <file>', 'write to this file instead of stdout', notEmpty)
    .option('--title <text>', 'the title of the document')
    .option(
      '--notes <file>',
      'text or Markdown file with notes about the incident, to show at the top',
      notEmpty,
    )
    .option(
      '--what-if',
      'also show what would have happened without each silence and without each reload',
    )
    .addOption(verboseOption())
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, incident: string | undefined, flags: Flags) => {
    const id = incident === undefined ? undefined : idIn(incident, flags, command);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    io.finish(await report({ directory, range, id, ...flags }, io));
  });
}

/** Returns the id in the argument, which may be a link. Ends with a usage error if there is none, or if a flag needs a range. */
function idIn(argument: string, flags: Flags, command: Command): string {
  const id = idInLink(argument);
  if (parseIncidentAddress(id) === null) {
    const ofAlert = /^[a-z]\w*$/i.test(id) ? `; for an alert, run tocsin explain ${id}` : '';
    const error = `"${oneLine(id)}" is not the id of an incident (hint: ${INCIDENT_ID_HINT}${ofAlert})`;
    command.error(`error: ${escapedLine(error)}`);
  }
  const { around, from, to, whatIf, within } = flags;
  if ([around, from, to, whatIf, within].some((value) => value !== undefined))
    command.error(
      'error: the report of an incident takes neither a range nor --what-if (hint: its last line is the command for the full report, which takes both)',
    );
  return id;
}

const HELP = `${POINT_HELP}

With an incident, the report is the start of its postmortem. It ends with the command for the full
report of that time. Of a link, only the id is used: --url or TOCSIN_URL still names the node.

With neither an incident nor a range, the report covers the whole log. It contains labels, names
and comments, but no secrets of the configuration. All members that have the history of the range
give the same report, and the report includes the command that reproduces it.

The file of --notes can describe what people saw and did. It may have up to 64 KiB, and is shown
as it is written.

The exit codes are the same as for tocsin replay. In addition, 6 means that the file cannot be
written. For an incident, 2 means that the id is malformed, 1 that there is no such incident, and 3
that the history lacks all or part of its time.

Examples:
  tocsin report ${INCIDENT_ID_EXAMPLE} > postmortem.md
  tocsin report /var/lib/tocsin --from 03:00 --to 04:30 --title 'Database outage' --out outage.html
  tocsin report /var/lib/tocsin --from 03:00 --to 04:30 --notes notes.md --out outage.html
  tocsin report /var/lib/tocsin --around config:7 -o md`;

export interface ReportArgs extends Pick<
  Flags,
  'title' | 'notes' | 'out' | 'output' | 'tz' | 'verbose' | 'whatIf'
> {
  readonly directory: string;
  readonly range: WrittenRange;
  /** The id of an incident, which takes the place of the range. */
  readonly id?: string | undefined;
}

export async function report(args: ReportArgs, io: Terminals): Promise<ExitCode> {
  const { id, out } = args;
  const refused = out === undefined ? null : await problemOfReport(out, new Output(io.stderr));
  if (refused !== null) return refused;
  const notes = args.notes === undefined ? good(null) : await notesIn(args.notes);
  if (!notes.ok) return new Output(io.stderr).fail(EXIT.usage, sentenceOf(notes));
  if (id !== undefined)
    return inRecording(args.directory, { ...io, acceptsBackup: true }, (recording) =>
      reportIncident(recording, { ...args, id, notes: notes.value }, io),
    );
  return inRange(
    { directory: args.directory, written: args.range },
    { ...io, acceptsBackup: args.whatIf !== true },
    (recording, range) => write(recording, range, { ...args, notes: notes.value }, io),
  );
}

async function write(
  recording: Recording,
  range: Range,
  {
    notes,
    out,
    output,
    title = 'Incident',
    tz,
    verbose: isVerbose,
    whatIf,
  }: Omit<ReportArgs, 'notes'> & { readonly notes: string | null },
  io: Terminals,
): Promise<ExitCode> {
  const began = performance.now();
  const diagnostics = new Output(io.stderr);
  const progress = new Progress(io.stderr, recording, range.to);
  const read = await reportOf(recording, {
    range,
    title,
    notes,
    zone: tz ?? null,
    build: VERSION,
    localTimeIn,
    redact: redactSecrets,
    integrationTypes: whatIf === true ? INTEGRATION_TYPES : null,
    onProgress: (index) => progress.at(index),
  });
  progress.clear();
  const findings = findingsOf(read.reader);
  const text = textOf(read.report, output ?? formatOf(out));
  let exit = exitOf(findings);
  if (out === undefined) await new Output(io.stdout).text(text);
  else exit = await writeReport(out, text, { exit, diagnostics });
  await diagnostics.lines(closingLines(findings, performance.now() - began, { isVerbose }));
  const { firstIndex, problems } = read.report.facts;
  if (firstIndex === 0 && problems.length === 0) await diagnostics.lines([EMPTY_RANGE_NOTE]);
  return exit;
}

const EMPTY_RANGE_NOTE =
  'note: the report leaves out any alerts that were already firing (hint: give an earlier --from)';

function textOf(read: Report, format: ReportFormat): string {
  if (format === 'json') return jsonOf(read);
  return format === 'md' ? markdownOf(sheetOf(read)) : htmlOf(sheetOf(read));
}
