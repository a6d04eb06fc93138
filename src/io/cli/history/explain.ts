/**
 * `tocsin explain ALERT` tells the history of one alert from the journal: when its breach began, when it fired,
 * which receivers were notified, what delayed them, and why other receivers were not notified.
 *
 * The exit code is 0 only if the alert was found and the whole range is known.
 */

import { Command } from 'commander';
import { runToCompletion } from '../../../projections/store/steps.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { Stories, Story } from '../../api/stories.ts';
import { parseAlertQuery, type AlertQuery } from '../../replay/timeline/alert-filter.ts';
import type { Range } from '../../replay/recording/point.ts';
import type { Recording } from '../../replay/recording/recording.ts';
import { SummarySearch } from '../../replay/story/summary-search.ts';
import { integrationName } from '../../queries/wording/names.ts';
import { outageNotes } from '../../replay/reader/outages.ts';
import { findingsOf } from '../../replay/reader/findings.ts';
import { explain } from '../../replay/story/explain.ts';
import {
  overviewRows,
  storyMarkdown,
  storyText,
  noStoryLines,
} from '../../replay/story/story-text.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { POINT_HELP, rangeOf, rangeOptions, sentenceOf, type RangeFlags } from './range-options.ts';
import { receiverProblem } from './receiver-names.ts';
import { inRange } from './recorded-range.ts';
import { Output } from '../shared/render-output.ts';
import { wrapLine } from '../shared/render-cells.ts';
import { terminalLines, terminalWidth, outputOption } from '../shared/render-table.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf } from './replay-summary.ts';
import { counted } from '../../lib/text/counted.ts';

const EXPLAIN_FORMATS = ['text', 'md', 'json'] as const;

interface Flags extends RangeFlags {
  readonly receiver?: string;
  readonly whyNot?: string;
  readonly full?: true;
  readonly output: (typeof EXPLAIN_FORMATS)[number];
}

export function explainCommand(io: CommandIo): Command {
  const command: Command = new Command('explain')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .argument(
      '<alert>',
      'the alert to explain: its name, its fingerprint, or matchers such as alertname=HighCpu,host=~"web-.*"',
    )
    .option('--receiver <name>', 'show only the notifications to this receiver')
    .option('--why-not <receiver>', 'explain why this receiver or person was not notified')
    .option('--full', 'do not shorten the output, and explain every matching alert in full')
    .addOption(outputOption(EXPLAIN_FORMATS))
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, text: string, flags: Flags) => {
    const query = parseAlertQuery(text);
    const syntaxError = query.ok ? null : `error: ${sentenceOf(query)}`;
    if (syntaxError !== null && !PROSE.test(text)) command.error(syntaxError);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const where = { directory, written: range };
    const args = { ...flags, text, query: query.ok ? query.value : nameQuery(text), syntaxError };
    io.finish(
      await inRange(where, io, (recording, at) => explainRecording(recording, at, args, io)),
    );
  });
}

/** Matches several words without the signs of matchers. They may be the summary of an alert, pasted from a message. */
const PROSE = /^\s*[^\s=~{}]+\s+[^\s=~{}][^=~{}]*$/;

function nameQuery(name: string): AlertQuery {
  return { kind: 'matchers', matchers: [{ name: 'alertname', op: '=', value: name }] };
}

const HELP = `${POINT_HELP}

Without --from, the whole history is read. If more than three alerts match, each gets only a summary
line; add --full to explain them all.

Exit codes:
  0  success
  1  no such alert fired, or the replayed state differs from a snapshot
  2  invalid command line, or too many alerts match
  3  part of the range is not known
  5  stored data is damaged

Examples:
  tocsin explain HighCpu
  tocsin explain /var/lib/tocsin HighCpu --from -2h
  tocsin explain /var/lib/tocsin 'alertname=HighCpu,host="web-07"' --why-not db-pager`;

interface ExplainArgs extends Flags {
  readonly text: string;
  readonly query: AlertQuery;
  /** Why `text` is no list of matchers, or null if it is valid. It is printed if no alert has `text` as its name. */
  readonly syntaxError: string | null;
}

async function explainRecording(
  recording: Recording,
  range: Range,
  args: ExplainArgs,
  io: Terminals,
): Promise<ExitCode> {
  const began = performance.now();
  const progress = new Progress(io.stderr, recording, range.to);
  const { reader, stories } = await explain(recording, {
    query: args.query,
    text: args.text,
    range,
    whyNot: args.whyNot ?? null,
    onProgress: (index) => progress.at(index),
  });
  progress.clear();
  const diagnostics = new Output(io.stderr);
  const asked = args.whyNot ?? args.receiver;
  const isDoubtful =
    asked !== undefined && stories.stories.length > 0 && !isNamedIn(stories, asked);
  const problem = isDoubtful ? receiverProblem(asked, [reader.state]) : null;
  if (problem !== null) return diagnostics.fail(EXIT.usage, problem);
  const only =
    args.receiver === undefined ? {} : { receiver: integrationName(args.receiver, reader.state) };
  await new Output(io.stdout).lines(linesOf(stories, { ...args, ...only }));
  const findings = findingsOf(reader);
  // A history names the outages that concern it. Any other outage may hide an alert that the user expected.
  if (stories.stories.length === 0 || args.whyNot !== undefined || args.full === true)
    await diagnostics.lines(outageNotes(reader.outages, args.tz ?? null));
  await diagnostics.lines(closingLines(findings, performance.now() - began));
  if (stories.more > 0) {
    return diagnostics.fail(
      EXIT.usage,
      `${counted(stories.more, 'more alert matches', 'more alerts match')} (hint: add matchers or a range)`,
    );
  }
  const exit = exitOf(findings);
  if (stories.stories.length > 0 || exit !== EXIT.ok) return exit;
  const summaries = new SummarySearch(args.text);
  await summaries.read(recording, { range, onProgress: () => undefined });
  const bySummary = runToCompletion(summaries.lines(reader.state));
  if (args.syntaxError !== null) {
    const error = bySummary.length > 0 ? 'error: no alert has this name' : args.syntaxError;
    await diagnostics.lines([error, ...bySummary]);
    return EXIT.usage;
  }
  const breach = stories.breachesLeftOut === undefined ? 'was in breach' : 'has a recorded breach';
  await diagnostics.lines([
    `error: no alert ${args.text} fired or ${breach} in this range`,
    ...noStoryLines(stories),
    ...bySummary,
  ]);
  return EXIT.refused;
}

/**
 * Returns whether any line of the stories mentions the receiver `name`. The current configuration may no longer have
 * that receiver.
 */
function isNamedIn({ stories }: Stories, name: string): boolean {
  const isNamed = (other: string): boolean => other === name || other.startsWith(`${name}/`);
  return stories.some(({ lines }) => lines.some(({ receiver }) => isNamed(receiver)));
}

/** If more alerts than this match, the output is a table with one row for each alert instead of their full stories. */
const FULL_STORIES_MAX = 3;

function linesOf(stories: Stories, flags: Flags): readonly string[] {
  const options = { zone: flags.tz ?? null, isFull: flags.full === true };
  const all = stories.stories.map((story) => filterByReceiver(story, flags.receiver));
  if (flags.output === 'json') return [JSON.stringify({ ...stories, stories: all }, null, 2)];
  if (flags.output === 'md') return all.flatMap((story) => [...storyMarkdown(story, options), '']);
  if (all.length <= FULL_STORIES_MAX || options.isFull) {
    const lines = all.flatMap((story, i) => [
      ...(i === 0 ? [] : ['']),
      ...storyText(story, options),
    ]);
    return lines.flatMap((line) => [...wrapLine(line, terminalWidth())]);
  }
  const column = (title: string, name: string) => ({
    title,
    text: (row: Readonly<Record<string, string>>) => row[name] ?? '',
  });
  const rows = overviewRows(stories);
  const columns = [
    column('FINGERPRINT', 'fingerprint'),
    column('ALERT', 'alert'),
    ...(rows.some((row) => row['summary'] !== '') ? [column('SUMMARY', 'summary')] : []),
    column('STATE', 'state'),
    column('FIRED', 'firings'),
    column('LAST', 'last'),
    column('NOTIFIED', 'notified'),
    ...(flags.whyNot === undefined ? [] : [column('WHY-NOT', 'whyNot')]),
  ];
  return terminalLines(columns, rows, terminalWidth());
}

/** Returns the story without the lines about other receivers. Lines about the alert itself are kept. */
function filterByReceiver(story: Story, receiver: string | undefined): Story {
  if (receiver === undefined) return story;
  const isOwn = (name: string): boolean =>
    name === '' || name === receiver || name.startsWith(`${receiver}/`);
  return { ...story, lines: story.lines.filter((line) => isOwn(line.receiver)) };
}
