/**
 * `tocsin replay DATA-DIR` prints a timeline of events and notifications, with their reasons. It either folds the
 * recorded log and checks the state against the root hashes of the snapshots, or reads the events from the journal.
 *
 * With `--against`, it folds a second log and prints where the decisions of the two differ.
 *
 * The directory is only read, so a node may be running on it. The timeline goes to stdout, and everything else goes to
 * stderr. The exit code says whether the replay can be trusted.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { parseDuration } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { outageNotes } from '#replay/reader/outages.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { tableRows } from '#replay/table/table-rows.ts';
import {
  parseAlertOrSeries,
  parseAlertQuery,
  AlertFilter,
  type AlertQuery,
} from '#replay/timeline/alert-filter.ts';
import {
  isNeverHidden,
  isShown,
  parseCause,
  parseEventKinds,
  type EventFilter,
} from '#replay/timeline/event-filter.ts';
import { withIntervals } from '#replay/timeline/interval-events.ts';
import type { TimelineEvent } from '#replay/timeline/timeline-event.ts';
import { causeName } from '#service/queries/wording/names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { valueOf } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption, type Format } from '../shared/render-table.ts';
import { alertArgument, selectorOf } from './alert-argument.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from './range-options.ts';
import { receiverProblem } from './receiver-names.ts';
import { inRange } from './recorded-range.ts';
import { replayAgainst } from './replay-against.ts';
import { linesOf, type Summary } from './replay-print.ts';
import { Progress } from './replay-progress.ts';
import { openSource, type WantedSource } from './replay-source.ts';
import {
  closingLines,
  exitOf,
  exitOfUnknown,
  sourceLine,
  verboseOption,
  worstOf,
} from './replay-summary.ts';

export interface ReplayArgs extends WrittenRange {
  readonly directory: string;
  readonly alert: AlertQuery | null;
  /** The argument that names an alert in place of `alert`. */
  readonly words?: string | undefined;
  readonly isVerbose?: boolean | undefined;
  /** Whether to fold the log and prove the result. If undefined, only a table on a terminal may come from the journal. */
  readonly prove?: boolean | undefined;
  readonly format: Format;
  /** Selects the events to show. Null or undefined shows all events. */
  readonly filter?: EventFilter | null;
  /** Whether Markdown has all ids and labels, as the format `wide` has. */
  readonly isFull?: boolean;
  /** The time zone of tables. */
  readonly zone?: string | null;
  /** Whether colours are allowed. They are used only if stdout is also a terminal. */
  readonly color: boolean;
}

interface Flags extends RangeFlags {
  readonly output: Format;
  readonly verbose?: true;
  readonly tolerance?: number;
  readonly receiver?: string;
  readonly what?: EventFilter['what'];
  readonly cause?: string;
  readonly text?: string;
  readonly failed?: true;
  readonly uncertain?: true;
  readonly full?: true;
  readonly alert?: AlertQuery;
  readonly against?: string;
  readonly otherCluster?: true;
  readonly prove?: boolean;
  readonly color: boolean;
}

export function replayCommand(io: CommandIo): Command {
  const command: Command = new Command('replay')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .addArgument(alertArgument())
    .option(
      '--alert <alert>',
      'show only the alerts with this name, series or fingerprint, or that match these matchers',
      (text) => valueOf(parseAlertOrSeries(text)),
    )
    .option(
      '--against <other-data-dir>',
      'compare with another data directory, and show only the notifications that differ',
    )
    .option(
      '--tolerance <duration>',
      'with --against, treat notifications as simultaneous if their times differ by at most this (default: 30s)',
      (text) => valueOf(parseDuration(text)),
    )
    .option('--other-cluster', 'with --against, allow comparing the logs of unrelated clusters')
    .addOption(outputOption())
    .option('--receiver <name>', 'show only decisions and notifications for this receiver')
    .option('--what <kinds>', 'show only events of these kinds, such as firing,notify', (text) =>
      valueOf(parseEventKinds(text)),
    )
    .option(
      '--cause <cause>',
      'show only events with this cause, such as silence, silence:ID, inhibited, interval:NAME or reload',
      (text) => valueOf(parseCause(text)),
    )
    .option('--text <word>', 'show only events with this word in a label, a name or a detail')
    .option('--failed', 'show only failed attempts and abandoned notifications')
    .option(
      '--uncertain',
      'show only notifications whose delivery is unknown, or that may be duplicates',
    )
    .option(
      '--full',
      'print each event on a line of its own, with all ids and labels; same as -o wide',
    )
    .option(
      '--prove',
      'evaluate all readings of the log again, and check the result against the snapshots',
    )
    .option(
      '--no-prove',
      'read the timeline from the journal, which is much faster and reaches further back',
    )
    .addOption(verboseOption())
    .option('--no-color', 'disable colours; same as setting NO_COLOR')
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, words: string | undefined, flags: Flags) => {
    const { alert = null, against, output, color, verbose: isVerbose } = flags;
    if (words !== undefined && (alert !== null || against !== undefined))
      command.error(`error: too many arguments (hint: here, only --alert can name an alert)`);
    if (flags.prove === false && against !== undefined) command.error(NEEDS_LOG);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    if (against !== undefined) {
      const [first, last] = timesOf(range);
      if (first === 'position' || last === 'position') command.error(TIMES_REQUIRED);
      const toleranceMs = flags.tolerance ?? TOLERANCE_MS;
      const sides = { a: directory, b: against, from: first, to: last };
      const allowed = { isOtherCluster: flags.otherCluster === true };
      const how = { ...sides, ...allowed, alert, toleranceMs, format: output, isVerbose };
      io.finish(await replayAgainst(how, io));
      return;
    }
    if (flags.tolerance !== undefined) command.error('error: --tolerance requires --against');
    if (flags.otherCluster) command.error('error: --other-cluster requires --against');
    const isColored = color && (process.env['NO_COLOR'] ?? '') === '';
    const filter = filterOf(flags);
    const format = flags.full && output === 'table' ? 'wide' : output;
    const zone = flags.tz ?? null;
    const args = { directory, ...range, alert, format, color: isColored, filter, zone };
    const { full: isFull = false, prove } = flags;
    io.finish(await replay({ ...args, words, isVerbose, isFull, prove }, io));
  });
}

function filterOf(flags: Flags): EventFilter | null {
  const {
    cause: by = null,
    failed = false,
    receiver = null,
    text = null,
    uncertain = false,
  } = flags;
  const { what = null } = flags;
  const isAny = failed || uncertain || [by, receiver, text, what].some((each) => each !== null);
  return isAny ? { by, isFailed: failed, isUncertain: uncertain, receiver, text, what } : null;
}

const TOLERANCE_MS = 30_000;

const NEEDS_LOG =
  'error: --no-prove cannot be combined with --against, which must evaluate the readings of the log (hint: leave out --no-prove)';

const TIMES_REQUIRED =
  'error: with --against, a range takes times: an index, config:N and silence:ID mean nothing in another log';

type TimeOrPosition = number | null | 'position';

/**
 * Returns both ends of the range in epoch milliseconds. An end is null if it is open. It is `'position'` if it is not a
 * time but a position in one particular log, such as an index.
 */
function timesOf({
  around,
  from,
  to,
}: WrittenRange): readonly [from: TimeOrPosition, to: TimeOrPosition] {
  const timeOf = (point: WrittenRange['to']): TimeOrPosition => {
    if (point === null) return null;
    return point.kind === 'time' ? point.at : 'position';
  };
  if (around === undefined) return [timeOf(from), timeOf(to)];
  const middle = timeOf(around.point);
  if (typeof middle !== 'number') return [middle, middle];
  return [middle - around.withinMs, middle + around.withinMs];
}

const HELP = `${POINT_HELP}

The timeline has two sources, and the last line on stderr names the source that has answered.
With --prove, the command replays the log, which has 14 days by default, and checks the result
against the snapshots. With --no-prove, it reads the journal, which has 400 days by default, and
replays the log only where the journal lacks events. --prove is the default, except for a table on
a terminal if the range has many readings or begins before the log.

The timeline shows a reading only if it starts or ends a breach; other readings are just counted.
A notification is one line, at the time of its outcome, and a repetition is counted in its first
line. So are the further alerts of a storm. Decisions that found nothing new are left out. --what
shows all events of its kinds, and --full shows every event. JSON output has more fields;
docs/schema/replay-1.json lists them.

With --against, the command compares two logs: A is the data-dir argument, and B is the other
directory. It prints a line for each notification that only one side sent, with what the other side
decided instead. It also prints a line for each notification whose times differ by more than
--tolerance.

Exit codes (the first that applies):
  2  invalid command line
  5  stored data is damaged
  1  the replay failed, or the replayed state differs from a snapshot
  3  part of the range is not known, because the source lacks it, or because the journal has left
     out events that the filters would show
  1  with --against, the notifications of A and B differ
  0  the timeline is complete, and a replay of the log matches the snapshots; with --against, A and
     B also have the same notifications

Examples:
  tocsin replay /var/lib/tocsin --from -2h
  tocsin replay HighCpu --from -1d
  tocsin replay --no-prove --from -90d --what firing,resolved -o csv
  tocsin replay /var/lib/tocsin --around config:3 --within 10m
  tocsin replay /var/lib/tocsin --from 2026-01-05T03:00:00Z --to 2026-01-05T04:00:00Z
  tocsin replay /var/lib/tocsin --alert 'alertname=HighCpu,series=~"servers.web-1.*"'
  tocsin replay /var/lib/tocsin --against /var/lib/tocsin-shadow --from -1d
  tocsin replay /var/lib/tocsin -o jsonl | jq 'select(.what == "withhold")'`;

/** Replays a data directory, prints the timeline, and returns the exit code. */
export function replay(args: ReplayArgs, io: Terminals): Promise<ExitCode> {
  const { directory, words } = args;
  const { stderr, stdout } = io;
  const wanted = wantedSource(args, stdout);
  const readerIo = { ...io, acceptsBackup: wanted !== 'log' };
  return inRange({ directory, written: args }, readerIo, async (recording, range) => {
    const diagnostics = new Output(stderr);
    const selector = words === undefined ? null : await selectorOf(words, recording, range, stderr);
    if (typeof selector === 'number') return selector;
    const alert = selector === null ? args.alert : valueOf(parseAlertQuery(selector));
    return replayRecording(
      recording,
      { ...args, alert, range, wanted },
      { stdout, stderr, diagnostics },
    );
  });
}

/** Scripts rely on the proof's exit code, so only a table that a person reads may come from the journal unasked. */
function wantedSource({ format, prove }: ReplayArgs, stdout: Terminals['stdout']): WantedSource {
  if (prove !== undefined) return prove ? 'log' : 'journal';
  // A node that runs the command knows only the width of its client's terminal.
  const isTerminal = stdout.isTTY === true || stdout.columns !== undefined;
  return format === 'table' && isTerminal ? 'either' : 'log';
}

async function replayRecording(
  recording: Recording,
  {
    range,
    alert,
    format,
    color,
    filter = null,
    isFull = false,
    isVerbose,
    wanted,
    zone = null,
  }: ReplayArgs & { readonly range: Range; readonly wanted: WantedSource },
  { stdout, stderr, diagnostics }: Terminals & { readonly diagnostics: Output },
): Promise<ExitCode> {
  const began = performance.now();
  const progress = new Progress(stderr, recording, range.to);
  const alertFilter = alert === null ? null : new AlertFilter(alert);
  const onProgress = (index: number): void => progress.at(index);
  const source = await openSource(recording, wanted, { range, alertFilter, filter, onProgress });
  await diagnostics.lines(source.hints);
  const out = new Output(stdout, () => progress.clear());
  const isColored = color && stdout.isTTY === true && (format === 'table' || format === 'wide');
  const tookMs = (): number => performance.now() - began;
  const found = { count: 0 };
  const { clock } = recording;
  const { run } = source;
  const all = inWallTime(
    withIntervals(run, { localTimeIn: clock.calendar(localTimeIn), range }),
    recording,
  );
  // Events that no filter hides are shown, but not counted.
  const passes = (event: TimelineEvent, words?: () => string): boolean => {
    if (filter !== null && !isShown(event, filter, run, words)) return false;
    if (!isNeverHidden(event)) found.count++;
    return true;
  };
  const rowsOf =
    format === 'table' || (format === 'md' && !isFull)
      ? (events: AsyncIterable<TimelineEvent>) =>
          tableRows(events, { run, filter, isShown: passes })
      : undefined;
  const events = filter === null || rowsOf !== undefined ? all : filterEvents(all, passes);
  const causeText = (recorded: string): string => causeName(recorded, run.state);
  const options = { format, isColored, width: stdout.columns, zone, causeText, rowsOf };
  const summary = (): Summary => clock.inWallTime(source.ending(tookMs()).summary);
  await out.lines(linesOf(events, summary, options), { isEscaped: isColored });
  progress.clear();
  // The reader closed the output early, as `head` does, so the rest of the log need not be verified.
  if (out.isClosed) return EXIT.ok;
  const receiver = filter?.receiver ?? null;
  const isNothing = filter !== null && found.count === 0;
  const problem = !isNothing || receiver === null ? null : receiverProblem(receiver, [run.state]);
  if (problem !== null) return diagnostics.fail(EXIT.usage, problem);
  const { findings, missing, notes, outages, unknown: inLogTime } = source.ending(tookMs());
  const unknown = clock.inWallTime(inLogTime);
  await diagnostics.lines(outageNotes(outages, zone));
  if (isVerbose ?? unknown.length > 0) await diagnostics.lines(recording.remarks);
  await diagnostics.lines(closingLines(findings, 0, { isVerbose, unknown, omitsVerdict: true }));
  await diagnostics.lines([...missing.map((text) => `unknown: ${text}`), ...notes]);
  if (isNothing) await diagnostics.lines(['note: the filters exclude all events in the range']);
  if (isNothing && filter.what?.has('page'))
    await diagnostics.lines([
      'hint: the kind page is a page by hand; --what outcome shows who was paged',
    ]);
  await diagnostics.lines([sourceLine(findings, tookMs())]);
  const exitOfMissing = missing.length > 0 ? EXIT.unknown : EXIT.ok;
  return worstOf([exitOf(findings), exitOfUnknown(unknown), exitOfMissing]);
}

async function* inWallTime(
  events: AsyncIterable<TimelineEvent>,
  { clock }: Recording,
): AsyncGenerator<TimelineEvent> {
  for await (const event of events) yield clock.inWallTime(event);
}

async function* filterEvents(
  events: AsyncIterable<TimelineEvent>,
  passes: (event: TimelineEvent) => boolean,
): AsyncGenerator<TimelineEvent> {
  for await (const event of events) if (passes(event)) yield event;
}
