/**
 * `tocsin replay DATA-DIR` folds the recorded log and prints a timeline of events and notifications, with their
 * reasons. It checks the replayed state against the root hashes of the snapshots.
 *
 * With `--against`, it folds a second log and prints where the decisions of the two differ. With the flags of a
 * what-if, it folds the same log a second time with a change.
 *
 * The directory is only read, so a node may be running on it. The timeline goes to stdout, and everything else goes to
 * stderr. The exit code says whether the replay can be trusted.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '../../base/exit.ts';
import { parseDuration } from '../../base/lib/time/durations.ts';
import { localTimeIn } from '../../base/lib/time/zone.ts';
import { listJournal } from '../../replay/journal/files.ts';
import { outageNotes, Outages } from '../../replay/reader/outages.ts';
import type { Range, WrittenPoint } from '../../replay/recording/point.ts';
import type { Recording } from '../../replay/recording/recording.ts';
import { Replay } from '../../replay/recording/run.ts';
import type { WrittenRange } from '../../replay/recording/written-range.ts';
import {
  parseAlertQuery,
  AlertFilter,
  type AlertQuery,
} from '../../replay/timeline/alert-filter.ts';
import {
  isNeverHidden,
  isShown,
  parseCause,
  parseEventKinds,
  type EventFilter,
} from '../../replay/timeline/event-filter.ts';
import { withIntervals } from '../../replay/timeline/interval-events.ts';
import { tableRows } from '../../replay/timeline/table-rows.ts';
import type { TimelineEvent } from '../../replay/timeline/timeline-event.ts';
import { causeName } from '../../service/queries/wording/names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { valueOf } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption, type Format } from '../shared/render-table.ts';
import {
  hasChange,
  isWhatIf,
  whatIfOptions,
  type WhatIfFlags,
} from '../what-if/what-if-options.ts';
import { alertArgument, selectorOf } from './alert-argument.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from './range-options.ts';
import { receiverProblem } from './receiver-names.ts';
import { inRange } from './recorded-range.ts';
import { replayAgainst } from './replay-against.ts';
import { linesOf, type Summary } from './replay-print.ts';
import { Progress } from './replay-progress.ts';
import {
  closingLines,
  exitOf,
  exitOfUnknown,
  summaryOf,
  verboseOption,
  worstOf,
} from './replay-summary.ts';

export interface ReplayArgs extends WrittenRange {
  readonly directory: string;
  readonly alert: AlertQuery | null;
  /** The argument that names an alert in place of `alert`. */
  readonly words?: string | undefined;
  readonly isVerbose?: boolean | undefined;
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

interface Flags extends RangeFlags, WhatIfFlags {
  readonly receiver?: string;
  readonly what?: EventFilter['what'];
  readonly by?: string;
  readonly text?: string;
  readonly failed?: true;
  readonly uncertain?: true;
  readonly full?: true;
  readonly alert?: AlertQuery;
  readonly against?: string;
  readonly otherCluster?: true;
  readonly color: boolean;
}

export function replayCommand(io: CommandIo): Command {
  const command: Command = new Command('replay')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .addArgument(alertArgument())
    .option(
      '--alert <alert>',
      'show only the alerts with this name or fingerprint, or that match these matchers',
      (text) => valueOf(parseAlertQuery(text)),
    )
    .option(
      '--against <other-data-dir>',
      'compare with another data directory, and show only the notifications that differ',
    )
    .option(
      '--tolerance <duration>',
      'treat notifications as simultaneous if their times differ by at most this (default: 30s with --against, 1s in a what-if)',
      (text) => valueOf(parseDuration(text)),
    )
    .option('--other-cluster', 'with --against, allow comparing the logs of unrelated clusters')
    .addOption(outputOption())
    .option('--receiver <name>', 'show only decisions and notifications for this receiver')
    .option('--what <kinds>', 'show only events of these kinds, such as firing,notify', (text) =>
      valueOf(parseEventKinds(text)),
    )
    .option(
      '--cause, --by <cause>',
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
    .addOption(verboseOption())
    .option('--no-color', 'disable colours; same as setting NO_COLOR')
    .addHelpText('after', HELP);
  for (const option of [...rangeOptions(), ...whatIfOptions()]) command.addOption(option);
  return command.action(async (directory: string, words: string | undefined, flags: Flags) => {
    const { alert = null, against, output, color, verbose: isVerbose } = flags;
    if (words !== undefined && (alert !== null || against !== undefined || hasChange(flags)))
      command.error(`error: too many arguments (hint: here, only --alert can name an alert)`);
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
    if (isWhatIf(flags, command)) {
      const [refused] = NOT_IN_WHAT_IF.filter((flag) => flags[flag] !== undefined);
      if (refused !== undefined)
        command.error(`error: --${refused} cannot be combined with a what-if`);
      const { replayWhatIf } = await import('../what-if/replay-what-if.ts');
      io.finish(await replayWhatIf({ directory, ...range, flags }, io));
      return;
    }
    if (flags.tolerance !== undefined) {
      command.error('error: --tolerance requires --against or a what-if');
    }
    if (flags.otherCluster) command.error('error: --other-cluster requires --against');
    const isColored = color && (process.env['NO_COLOR'] ?? '') === '';
    const filter = filterOf(flags);
    const format = flags.full && output === 'table' ? 'wide' : output;
    const zone = flags.tz ?? null;
    const args = { directory, ...range, alert, format, color: isColored, filter, zone };
    io.finish(await replay({ ...args, words, isVerbose, isFull: flags.full === true }, io));
  });
}

function filterOf(flags: Flags): EventFilter | null {
  const { by = null, failed = false, receiver = null, text = null, uncertain = false } = flags;
  const { what = null } = flags;
  const isAny = failed || uncertain || [by, receiver, text, what].some((each) => each !== null);
  return isAny ? { by, isFailed: failed, isUncertain: uncertain, receiver, text, what } : null;
}

/**
 * The event filters that a what-if rejects. A what-if lists notifications, and only `--alert`, `--receiver` and
 * `--text` filter those.
 */
const NOT_IN_WHAT_IF = ['what', 'by', 'failed', 'uncertain'] as const;

const TOLERANCE_MS = 30_000;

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
  const timeOf = (point: WrittenPoint | null): TimeOrPosition => {
    if (point === null) return null;
    return point.kind === 'time' ? point.at : 'position';
  };
  if (around === undefined) return [timeOf(from), timeOf(to)];
  const middle = timeOf(around.point);
  if (typeof middle !== 'number') return [middle, middle];
  return [middle - around.withinMs, middle + around.withinMs];
}

const HELP = `${POINT_HELP}

The command replays the log and checks the result against the snapshots. Without --from, it replays
the whole log. With --from, it starts at the newest snapshot before that point.

The timeline shows a reading only if it starts or ends a breach; other readings are just counted.
A notification is one line, at the time of its outcome, and a repetition is counted in its first
line. So are the further alerts of a storm. Decisions that found nothing new are left out. --what
shows all events of its kinds, and --full shows every event. JSON output has more fields;
docs/schema/replay-1.json lists them.

With --against, the command compares two logs: A is the data-dir argument, and B is the other
directory. It prints a line for each notification that only one side sent, with what the other side
decided instead. It also prints a line for each notification whose times differ by more than
--tolerance.

--what-if, --set, --without, --with-silence and --outcomes run tocsin what-if; see its help.

Exit codes (the first that applies):
  2  invalid command line
  5  stored data is damaged
  1  the replay failed, or the replayed state differs from a snapshot
  3  part of the range is not known, because its entries are not in the log and no snapshot
     covers them
  1  with --against, the notifications of A and B differ
  0  the replay matches the snapshots; with --against, A and B also have the same notifications

Examples:
  tocsin replay /var/lib/tocsin --from -2h
  tocsin replay HighCpu --from -1d
  tocsin replay /var/lib/tocsin --around config:3 --within 10m
  tocsin replay /var/lib/tocsin --from 2026-01-05T03:00:00Z --to 2026-01-05T04:00:00Z
  tocsin replay /var/lib/tocsin --alert 'alertname=HighCpu,series=~"servers.web-1.*"'
  tocsin replay /var/lib/tocsin --against /var/lib/tocsin-shadow --from -1d
  tocsin replay /var/lib/tocsin -o jsonl | jq 'select(.what == "withhold")'`;

/** Replays a data directory, prints the timeline, and returns the exit code. */
export function replay(args: ReplayArgs, io: Terminals): Promise<ExitCode> {
  const { directory, words } = args;
  const { stderr, stdout } = io;
  return inRange({ directory, written: args }, io, async (recording, range) => {
    const diagnostics = new Output(stderr);
    const selector = words === undefined ? null : await selectorOf(words, recording, range, stderr);
    if (typeof selector === 'number') return selector;
    const alert = selector === null ? args.alert : valueOf(parseAlertQuery(selector));
    return replayRecording(recording, { ...args, alert, range }, { stdout, stderr, diagnostics });
  });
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
    zone = null,
  }: ReplayArgs & { readonly range: Range },
  { stdout, stderr, diagnostics }: Terminals & { readonly diagnostics: Output },
): Promise<ExitCode> {
  const began = performance.now();
  const progress = new Progress(stderr, recording, range.to);
  const alertFilter = alert === null ? null : new AlertFilter(alert);
  const onProgress = (index: number): void => progress.at(index);
  const run = new Replay(recording, { range, alertFilter, onProgress });
  const out = new Output(stdout, () => progress.clear());
  const isColored = color && stdout.isTTY === true && (format === 'table' || format === 'wide');
  const tookMs = (): number => performance.now() - began;
  const found = { count: 0 };
  const [{ clock }, { unrecorded }] = [recording, run];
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
  const summary = (): Summary =>
    clock.inWallTime(summaryOf(run, tookMs(), [...run.unknown, ...unrecorded]));
  await out.lines(linesOf(events, summary, options), { isEscaped: isColored });
  progress.clear();
  // The reader closed the output early, as `head` does, so the rest of the log need not be verified.
  if (out.isClosed) return EXIT.ok;
  const receiver = filter?.receiver ?? null;
  const isNothing = filter !== null && found.count === 0;
  const problem = !isNothing || receiver === null ? null : receiverProblem(receiver, [run.state]);
  if (problem !== null) return diagnostics.fail(EXIT.usage, problem);
  const unknown = clock.inWallTime([...run.unknown, ...unrecorded]);
  // The row of an outage stands at its end, so the table lacks an outage in which the range ends.
  const outages = new Outages();
  if (run.leaderAfterRange !== null) outages.take([run.leaderAfterRange]);
  await diagnostics.lines(outageNotes(outages.within(range, clock), zone));
  if (isVerbose ?? unknown.length > 0) await diagnostics.lines(recording.remarks);
  await diagnostics.lines(closingLines(run, tookMs(), { isVerbose, unknown, hasProof: true }));
  await diagnostics.lines(await journalNotes(run, recording));
  if (isNothing) await diagnostics.lines(['note: the filters exclude all events in the range']);
  if (isNothing && filter.what?.has('page'))
    await diagnostics.lines([
      'hint: the kind page is a page by hand; --what outcome shows who was paged',
    ]);
  return worstOf([exitOf(run), exitOfUnknown(unknown)]);
}

async function* inWallTime(
  events: AsyncIterable<TimelineEvent>,
  { clock }: Recording,
): AsyncGenerator<TimelineEvent> {
  for await (const event of events) yield clock.inWallTime(event);
}

/** Returns a note if the journal has entries that the replay has lacked. */
async function journalNotes({ unknown }: Replay, { directories }: Recording): Promise<string[]> {
  if (unknown.length === 0) return [];
  const { files } = await listJournal(directories);
  const isInJournal = unknown.some(({ from, to }) =>
    files.some(({ base, reach }) => reach.index >= from && base.index < (to ?? Infinity)),
  );
  const note =
    'note: a replay reads only the log; the journal has more: with the same range, tocsin incidents lists its alerts, tocsin explain ALERT tells their stories, and tocsin report writes a postmortem';
  return isInJournal ? [note] : [];
}

async function* filterEvents(
  events: AsyncIterable<TimelineEvent>,
  passes: (event: TimelineEvent) => boolean,
): AsyncGenerator<TimelineEvent> {
  for await (const event of events) if (passes(event)) yield event;
}
