/**
 * `tocsin log DATA-DIR` prints the commands of the log, or the readings of some series. It does not replay the log, and
 * shows only the fields that `shown-fields.ts` lists.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import {
  commandRows,
  ReadingRows,
  ROW_KINDS,
  type CommandRow,
  type ReadingRow,
} from '#replay/entries/entry-rows.ts';
import { EntryScan } from '#replay/entries/entry-scan.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { globMatches, parseGlob } from '#state/match/glob.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { valueOf } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption, type Format } from '../shared/render-table.ts';
import { routineKindOf } from './log-flushes.ts';
import { logLines } from './log-print.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from './range-options.ts';
import { inRange } from './recorded-range.ts';
import { withProgress } from './replay-progress.ts';
import { exitOfUnknown, missingLines, problemLines, unknownJson } from './replay-summary.ts';

interface SeriesPattern {
  readonly matches: (name: string) => boolean;
  /** The first names that `matches` has refused, although they contain every word of the pattern. */
  readonly similar: ReadonlySet<string>;
  /** Why the text is no valid pattern, and so matches only a series of exactly that name. Null if it is valid. */
  readonly problem: string | null;
}

/** The most series that are suggested if no series matches. */
const SIMILAR_MAX = 3;

interface Flags extends RangeFlags {
  readonly kind?: ReadonlySet<string>;
  readonly series?: SeriesPattern;
  readonly output: Format;
}

export function logCommand(io: CommandIo): Command {
  const command: Command = new Command('log')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .option(
      '--kind <kinds>',
      'show only commands of these kinds, such as silence,ack',
      (text, earlier?: ReadonlySet<string>) =>
        new Set([...(earlier ?? []), ...valueOf(parseKinds(text))]),
    )
    .option(
      '--series <pattern>',
      'show the readings of one series, or of the series that match a pattern such as servers.*.cpu',
      (text) => valueOf(parsePattern(text)),
    )
    .addOption(outputOption())
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, flags: Flags) => {
    if (flags.series && [...(flags.kind ?? [])].some((kind) => kind !== 'observe'))
      command.error('error: --series shows only readings (hint: leave out --kind or --series)');
    const { range: written, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    io.finish(
      await inRange({ directory, written }, io, (recording, range) =>
        printLog(recording, range, flags, io),
      ),
    );
  });
}

function parseKinds(text: string): Parsed<readonly string[]> {
  const kinds = text.split(',').map((word) => word.trim());
  const wrong = kinds.find((kind) => !ROW_KINDS.includes(kind));
  if (wrong === undefined) return good(kinds.includes('note') ? [...kinds, 'lateNote'] : kinds);
  return bad(`"${wrong}" is not a kind of command`, `the kinds are ${ROW_KINDS.join(', ')}`);
}

function parsePattern(text: string): Parsed<SeriesPattern> {
  const parsed = parseGlob(text);
  const problem = parsed.ok ? null : `${parsed.message}, at character ${parsed.position + 1}`;
  if (problem !== null && text.trim() === '') return bad(problem);
  const words = text.toLowerCase().split(/[.*?]/);
  const similar = new Set<string>();
  // `matches` sees the name of every series. For a plain name, comparing the texts suffices.
  const glob = parsed.ok && (parsed.glob.literal !== text || text.includes(';')) && parsed.glob;
  const [longest = ''] = words.toSorted((a, b) => b.length - a.length);
  const matches = (name: string): boolean => {
    // A name that was copied from a page may have characters that are special in a pattern.
    if (name === text || (glob !== false && globMatches(glob, name))) return true;
    const lower = similar.size < SIMILAR_MAX ? name.toLowerCase() : null;
    if (lower?.includes(longest) && words.every((word) => lower.includes(word))) similar.add(name);
    return false;
  };
  return good({ matches, similar, problem });
}

const HELP = `${POINT_HELP}

The log holds every observation and every decision as a command. The main kinds are:
  observe, alerts, intake, ping    readings, pushed alerts, events of intakes, pings of heartbeats
  flush, attempt, outcome          the decision about a group, and the deliveries that follow it
  silence, ack, note, override     what people did
  config, define                   changes of the configuration
  newLeader, lead, membership      elections, and changes of the voters
That an alert fired or resolved is no command, but follows from the commands: see tocsin replay.
The table leaves out requests and flushes without news, unless you give --kind or -o wide.

With --series, TIME is when a reading entered the log, and OWN TIME is the time that its sender
gave it. Secrets and the texts of errors are never shown. A running node requires the scope admin.

Exit codes: 5 if stored data is damaged, 1 if an entry cannot be read, 3 if a part of the range is
not in the log.

Examples:
  tocsin log --series servers.web1.cpu --from -1h
  tocsin log --kind silence,ack --from -1d
  tocsin log /var/lib/tocsin --around 03:00 --within 10s -o jsonl`;

async function printLog(
  recording: Recording,
  range: Range,
  { kind, output: format, series, tz }: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const { clock, healed } = recording;
  const scan = new EntryScan(withProgress(recording, stderr, range.to), range);
  const readings = series && new ReadingRows(recording, series.matches);
  let count = 0;
  let hasFingerprints = false as boolean;
  // These commands would fill over half of the table.
  const hidesRoutine = format === 'table' && kind === undefined;
  const leftOut = { request: 0, flush: 0 };
  const isShown = (row: CommandRow | ReadingRow): boolean => {
    const routine = hidesRoutine && 'kind' in row ? routineKindOf(row) : null;
    if (routine !== null) leftOut[routine]++;
    return routine === null;
  };
  async function* batches() {
    for await (const all of readings
      ? scan.rows(readings.decode, readings.selection)
      : scan.rows(commandRows(kind))) {
      count += all.length;
      const rows = [...all].filter(isShown);
      if (rows.length === 0) continue;
      hasFingerprints ||= rows.some(
        (row) => 'kind' in row && row.kind !== 'alerts' && 'alerts' in row.content,
      );
      yield rows.map((row) => ({ ...row, at: row.at && clock.wallTimeOf(row.at) }));
    }
  }
  const findings = () => ({
    entries: scan.entriesInRange,
    unnamedReadings: readings?.unnamed ?? 0,
    unknown: clock.inWallTime(scan.unknown),
    damages: [...scan.damages, ...(readings?.names.damages ?? [])],
    unreadable: scan.unreadable,
    tail: scan.tail,
  });
  const summary = (): object => ({ ...findings(), unknown: findings().unknown.map(unknownJson) });
  const name = readings ? 'readings' : 'commands';
  const out = new Output(stdout);
  for await (const lines of logLines(batches(), summary, {
    name,
    format,
    zone: tz ?? null,
    width: stdout.columns,
  })) {
    await out.lines(lines);
    // The reader has closed the output early, as `head` does.
    if (out.isClosed) return EXIT.ok;
  }
  const found = findings();
  const { damages, entries, unknown, unnamedReadings, unreadable } = found;
  const isInvalid = count === 0 && typeof series?.problem === 'string';
  await new Output(stderr).lines([
    ...leftOutNotes(leftOut),
    ...(hasFingerprints && format === 'table' ? [FINGERPRINTS_NOTE] : []),
    ...problemLines({ ...found, healed }),
    ...missingLines(unknown),
    ...(unnamedReadings > 0 ? [unnamedNote(unnamedReadings)] : []),
    ...(count > 0
      ? []
      : [entries === 0 ? 'note: the range contains no log entries' : noMatchNote(series)]),
    ...(isInvalid
      ? [`error: --series names no series of this range, and is no pattern: ${series.problem}`]
      : []),
  ]);
  if (isInvalid) return EXIT.usage;
  if (damages.length > 0) return EXIT.corrupt;
  if (unreadable.length > 0) return EXIT.refused;
  return unnamedReadings > 0 ? EXIT.unknown : exitOfUnknown(unknown);
}

const FINGERPRINTS_NOTE =
  'note: alerts=[…] lists fingerprints; tocsin replay shows the same range with the names of the alerts';

function unnamedNote(count: number): string {
  return `unknown: the series of ${countedWithCommas(count, 'reading')} cannot be named, because earlier entries or snapshots are missing`;
}

function leftOutNotes({ flush, request }: Record<'flush' | 'request', number>): readonly string[] {
  const parts = [
    ...(flush > 0 ? [`${countedWithCommas(flush, 'flush', 'flushes')} without news`] : []),
    ...(request > 0 ? [countedWithCommas(request, 'request')] : []),
  ];
  const hint = '--kind flush,request or -o wide shows them';
  return parts.length === 0 ? [] : [`note: left out ${parts.join(' and ')} (hint: ${hint})`];
}

function noMatchNote(series: SeriesPattern | undefined): string {
  if (series === undefined) return 'note: the range has no command of these kinds';
  const flags = Array.from(series.similar, (name) => `--series ${shellQuoted(name)}`).join(' or ');
  return `note: the range has no reading of a series that matches (hint: a pattern must match the whole name, and a * matches within one part${flags ? `; try ${flags}` : ', as in servers.*.cpu'})`;
}
