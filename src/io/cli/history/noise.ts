/**
 * `tocsin noise DATA-DIR` shows which alerts fired and flapped most, which receivers were notified, and which
 * notifications were unnecessary.
 *
 * The data directory is only read. The exit code is 0 only if the whole range is known.
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { secondsCell } from '#base/lib/text/csv.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { preciseSpanText, spanText } from '#base/lib/time/time-text.ts';
import { Noise, NOISE_NEEDS, type NoiseRow } from '#replay/noise.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import { outageNotes } from '#replay/reader/outages.ts';
import { HistoryReader } from '#replay/reader/reader.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { readTeam } from '#replay/review/team-filter.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { POINT_HELP, rangeOf, rangeOptions, sentenceOf, type RangeFlags } from './range-options.ts';
import { inRange } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf, verboseOption } from './replay-summary.ts';

interface Flags extends RangeFlags {
  readonly groupBy: readonly string[];
  readonly team?: string;
  readonly output: Format;
  readonly verbose?: true;
}

export function noiseCommand(io: CommandIo): Command {
  const command: Command = new Command('noise')
    .argument('<data-dir>', 'data directory of a node, which may be running, or a backup file')
    .addOption(
      new Option(
        '--group-by <what>',
        'group by check, receiver, person, hour, host, team or any other label; separate several with commas',
      )
        .default(['check'], 'check')
        .argParser(parseDimensions),
    )
    .option('--team <name>', 'count only the alerts and pages of this team, as in tocsin review')
    .addOption(outputOption())
    .addOption(verboseOption())
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, flags: Flags) => {
    const { range: written, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const run = (recording: Recording, range: Range): Promise<ExitCode> =>
      printNoise(recording, range, flags, io);
    io.finish(await inRange({ directory, written }, { ...io, acceptsBackup: true }, run));
  });
}

const HELP = `${POINT_HELP}

The rows with the most pages come first, and then the rows with the most notifications.

Some of the columns:
  LASTED     the median time for which the alerts fired
  FLAPS      firings that began soon after the same alert resolved
  QUIET-FOR  the value of \`for\` that would have prevented those flaps
  STALE      notifications that were delivered after all of their firing alerts had resolved
  AT-NIGHT   notifications that were delivered between 22:00 and 07:00 in the zone of --tz
  PAGES      notifications to a person about a firing alert
  TO-ACK     the median time from the firing of an alert to its acknowledgement

The INTERRUPTIONS of tocsin review are fewer than PAGES, because they count the pages of a person
within five minutes once. Its SLEEP ends at 08:00, an hour later than the night of NIGHT-PAGES.
Without --tz, a person's night is measured in the time zone of their schedule.
An event that concerns several receivers, hosts or teams is counted once for each of them.

Exit codes:
  0  success
  1  the replayed state differs from a snapshot
  2  invalid command line
  3  part of the range is not known
  5  stored data is damaged

Examples:
  tocsin noise /var/lib/tocsin --from -7d
  tocsin noise /var/lib/tocsin --from -30d --group-by person
  tocsin noise /var/lib/tocsin --group-by receiver,hour --tz Europe/Berlin -o csv`;

const DIMENSIONS_MAX = 5;

function parseDimensions(text: string): readonly string[] {
  const words = text.split(',').map((word) => word.trim());
  const areGood = words.every((word) => /^[\p{L}_][\p{L}\p{N}_.-]*$/u.test(word));
  if (areGood && words.length <= DIMENSIONS_MAX) return [...new Set(words)];
  throw new InvalidArgumentError(
    `write up to ${DIMENSIONS_MAX} of check, receiver, person, hour, host or labels.`,
  );
}

async function printNoise(
  recording: Recording,
  range: Range,
  { groupBy: by, output, team, tz, verbose: isVerbose }: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const began = performance.now();
  const progress = new Progress(stderr, recording, range.to);
  const onProgress = (index: number): void => progress.at(index);
  const isOfTeam = await readTeam(recording, team, { range, onProgress });
  if (!isOfTeam.ok) {
    progress.clear();
    return new Output(stderr).fail(EXIT.usage, sentenceOf(isOfTeam));
  }
  const noise = new Noise(by, tz ?? null, isOfTeam.value);
  const reader = new HistoryReader(recording, {
    ...NOISE_NEEDS,
    range,
    alertFilter: null,
    onProgress,
    onStart: ({ state }) => noise.begin(state),
  });
  await reader.read((event) => noise.take(event, reader));
  const findings = findingsOf(reader);
  progress.clear();
  const unknown = by.find((name) => noise.rows.every((row) => (row.by[name] ?? '') === ''));
  if (unknown !== undefined && noise.rows.length > 0) {
    await new Output(stderr).lines([`note: no alert of the range has a label ${unknown}`]);
  }
  const hasPeople = noise.rows.some(({ pages }) => pages !== undefined);
  const shown = columnsFor(by, hasPeople);
  const columns = output === 'csv' ? [...shown, ...shown.flatMap(secondsColumnOf)] : shown;
  await new Output(stdout).lines(listLines('noise', columns, noise.rows, output, stdout.columns));
  await new Output(stderr).lines(outageNotes(reader.outages, tz ?? null));
  await new Output(stderr).lines(closingLines(findings, performance.now() - began, { isVerbose }));
  return exitOf(findings);
}

function columnsFor(by: readonly string[], hasPeople: boolean): readonly Column<NoiseRow>[] {
  const names = by.map((name): Column<NoiseRow> => ({
    title: name === 'check' ? 'ALERT' : name.toUpperCase(),
    text: (row) => row.by[name] ?? '',
  }));
  if (!hasPeople) return [...names, ...ALERT_COLUMNS, ...DELIVERY_COLUMNS];
  // Firings belong to alerts and not to people, so a table by person omits those columns.
  return by.includes('person')
    ? [...names, ...PERSON_COLUMNS, ...DELIVERY_COLUMNS]
    : [...names, ...ALERT_COLUMNS, ...DELIVERY_COLUMNS, ...PERSON_COLUMNS];
}

/** The duration of a row in milliseconds, by the title of the column that shows it. */
const DURATIONS = new Map<string, (row: NoiseRow) => number | null>([
  ['LASTED', ({ medianMs }) => medianMs],
  ['QUIET-FOR', ({ quietForMs }) => quietForMs],
  ['TO-ACK', ({ ackMedianMs = null }) => ackMedianMs],
]);

/** Returns the further column of CSV that gives a duration as a number. Returns no column if `column` is no duration. */
function secondsColumnOf({ title }: Column<NoiseRow>): readonly Column<NoiseRow>[] {
  const msOf = DURATIONS.get(title);
  return msOf ? [{ title: `${title}-SECONDS`, text: (row) => secondsCell(msOf(row)) }] : [];
}

const PERSON_COLUMNS: readonly Column<NoiseRow>[] = [
  { title: 'PAGES', text: ({ pages = 0 }) => String(pages) },
  { title: 'NIGHT-PAGES', text: ({ nightPages = 0 }) => String(nightPages) },
  { title: 'ACKNOWLEDGED', text: ({ acks = 0 }) => String(acks) },
  {
    title: 'TO-ACK',
    text: ({ ackMedianMs = null }) => (ackMedianMs === null ? '' : spanText(ackMedianMs)),
    csvText: ({ ackMedianMs = null }) => (ackMedianMs === null ? '' : preciseSpanText(ackMedianMs)),
  },
];

const ALERT_COLUMNS: readonly Column<NoiseRow>[] = [
  { title: 'FIRINGS', text: ({ firings }) => String(firings) },
  {
    title: 'LASTED',
    text: ({ medianMs }) => (medianMs === null ? '' : spanText(medianMs)),
    csvText: ({ medianMs }) => (medianMs === null ? '' : preciseSpanText(medianMs)),
  },
  { title: 'FLAPS', text: ({ flaps }) => String(flaps) },
  {
    title: 'QUIET-FOR',
    text: ({ quietForMs }) => (quietForMs === null ? '' : durationText(quietForMs)),
  },
];

const DELIVERY_COLUMNS: readonly Column<NoiseRow>[] = [
  { title: 'NOTIFIED', text: ({ notified }) => String(notified) },
  { title: 'FAILED', text: ({ failed }) => String(failed) },
  { title: 'UNCERTAIN', text: ({ uncertain }) => String(uncertain) },
  { title: 'STALE', text: ({ needless }) => String(needless) },
  { title: 'AT-NIGHT', text: ({ asleep }) => String(asleep) },
];
