/**
 * `tocsin explain ALERT` tells the history of one alert from the journal: when its breach began, when it fired,
 * which receivers were notified, what delayed them, and why other receivers were not notified.
 *
 * The exit code is 0 only if the alert was found and the whole range is known.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { idInLink, INCIDENT_ID_EXAMPLE, parseIncidentAddress } from '#base/lib/text/incident-id.ts';
import { incidentById } from '#replay/incident-document/open.ts';
import { AFTERMATH_MS } from '#replay/incidents/members.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import { outageNotes } from '#replay/reader/outages.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { collectStories, explain } from '#replay/story/explain.ts';
import { STORIES_MAX } from '#replay/story/stories.ts';
import { overviewRows, storyMarkdown, storyText, noStoryLines } from '#replay/story/story-text.ts';
import { isSelector, parseAlertQuery, type AlertQuery } from '#replay/timeline/alert-filter.ts';
import type { Stories, Story } from '#service/api/stories.ts';
import { integrationName } from '#service/queries/wording/names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { valueOf } from '../shared/flag-values.ts';
import { wrapLine } from '../shared/render-cells.ts';
import { Output } from '../shared/render-output.ts';
import { terminalLines, outputOption } from '../shared/render-table.ts';
import { ALERT_FORMS, searchAlert } from './alert-argument.ts';
import { POINT_HELP, rangeOf, rangeOptions, sentenceOf, type RangeFlags } from './range-options.ts';
import { receiverProblem } from './receiver-names.ts';
import { inRange } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf, verboseOption } from './replay-summary.ts';

const EXPLAIN_FORMATS = ['text', 'md', 'json'] as const;

interface Flags extends RangeFlags {
  readonly receiver?: string;
  readonly whyNot?: string;
  readonly full?: true;
  readonly verbose?: true;
  readonly output: (typeof EXPLAIN_FORMATS)[number];
}

export function explainCommand(io: CommandIo): Command {
  const command: Command = new Command('explain')
    .argument('<data-dir>', 'data directory of a node, which may be running, or a backup file')
    .argument('<alert>', `the id of an incident, or the alert to explain: ${ALERT_FORMS}`)
    .option('--receiver <name>', 'show only the notifications to this receiver')
    .option('--why-not <receiver>', 'explain why this receiver or person was not notified')
    .option(
      '--full',
      'do not shorten the output, explain every matching alert, and search all readings of a series',
    )
    .addOption(outputOption(EXPLAIN_FORMATS))
    .addOption(verboseOption())
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, text: string, flags: Flags) => {
    const query = parseAlertQuery(text);
    const syntaxError = query.ok ? null : `error: ${sentenceOf(query)}`;
    if (syntaxError !== null && isSelector(text)) command.error(syntaxError);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const where = { directory, written: range };
    const args = { ...flags, text, query: query.ok ? query.value : nameQuery(text), syntaxError };
    const run = parseIncidentAddress(idInLink(text)) === null ? explainRecording : explainIncident;
    io.finish(
      await inRange(where, { ...io, acceptsBackup: true }, (recording, at) =>
        run(recording, at, args, io),
      ),
    );
  });
}

function nameQuery(name: string): AlertQuery {
  return { kind: 'matchers', matchers: [{ name: 'alertname', op: '=', value: name }] };
}

const HELP = `${POINT_HELP}

Without --from, the whole history is read. If more than three alerts match, each gets only a summary
line; add --full to explain them all. With the id of an incident, or the link to its page, the
command explains the alerts of that incident, and the range is the time of that incident.

For a series that raised no alert, the command says whether readings arrived, which checks matched,
and how near the values came to each threshold. It searches about the newest 20 million readings of
the range; --full searches them all.

Exit codes:
  0  success
  1  no such alert fired, or the replayed state differs from a snapshot
  2  invalid command line, or too many alerts match
  3  part of the range is not known
  5  stored data is damaged

Examples:
  tocsin explain HighCpu
  tocsin explain servers.web1.cpu
  tocsin explain ${INCIDENT_ID_EXAMPLE}
  tocsin explain /var/lib/tocsin HighCpu --from -2h
  tocsin explain /var/lib/tocsin 'alertname=HighCpu,host="web-07"' --why-not db-pager`;

interface ExplainArgs extends Flags {
  readonly text: string;
  readonly query: AlertQuery;
  /** Why `text` is no list of matchers, or null if it is valid. It is printed if no alert has `text` as its name. */
  readonly syntaxError: string | null;
}

/** Explains the alerts of the incident that `args.text` names. An end of the range that the user has given stays. */
async function explainIncident(
  recording: Recording,
  { from, to }: Range,
  args: ExplainArgs,
  io: Terminals,
): Promise<ExitCode> {
  const diagnostics = new Output(io.stderr);
  const progress = new Progress(io.stderr, recording, null);
  const onProgress = (index: number): void => progress.at(index);
  const incident = await incidentById(recording, idInLink(args.text), { onProgress });
  progress.clear();
  if ('code' in incident) {
    const exit = incident.code === 'incident-not-recorded' ? EXIT.unknown : EXIT.refused;
    return diagnostics.fail(exit, incident.detail);
  }
  const { end, first, firings } = incident;
  const all = [...new Set(firings.flatMap(({ fingerprints }) => fingerprints))];
  if (all.length > STORIES_MAX)
    await diagnostics.lines([
      `note: only the first ${STORIES_MAX} of ${all.length} alerts are explained`,
    ]);
  const query = {
    kind: 'matchers',
    matchers: [],
    among: new Set(all.slice(0, STORIES_MAX)),
  } as const;
  const range = {
    from: from ?? recording.clock.pointAt(first.seenAt),
    to: to ?? (end && recording.clock.pointAt(end.at + AFTERMATH_MS)),
  };
  return explainRecording(recording, range, { ...args, query, syntaxError: null }, io);
}

async function explainRecording(
  recording: Recording,
  range: Range,
  args: ExplainArgs,
  io: Terminals,
): Promise<ExitCode> {
  const began = performance.now();
  const progress = new Progress(io.stderr, recording, range.to);
  const onProgress = (index: number, pass?: string): void => progress.at(index, pass);
  const { full: isFull, text, tz: zone, whyNot = null } = args;
  const options = { text, range, whyNot, isFull, zone, onProgress };
  const byName = await collectStories(recording, { ...options, query: args.query });
  progress.clear();
  // The search reads all alerts of the range, so it runs only if the words are no name.
  const isFound = byName.isFound || isSelector(text);
  const searched = isFound ? null : await searchAlert(text, recording, range, io.stderr);
  const { lines: searchLines = [], selector = null } = searched ?? {};
  const { reader, stories } =
    selector === null || searchLines.length === 0
      ? await byName.finish()
      : await explain(recording, { ...options, query: valueOf(parseAlertQuery(selector)) });
  progress.clear();
  const diagnostics = new Output(io.stderr);
  const asked = args.whyNot ?? args.receiver;
  const isDoubtful =
    asked !== undefined && stories.stories.length > 0 && !isNamedIn(stories, asked);
  const problem = isDoubtful ? receiverProblem(asked, [reader.state]) : null;
  if (problem !== null) return diagnostics.fail(EXIT.usage, problem);
  const only =
    args.receiver === undefined ? {} : { receiver: integrationName(args.receiver, reader.state) };
  await new Output(io.stdout).lines(linesOf(stories, { ...args, ...only }, io.stdout.columns));
  const findings = findingsOf(reader);
  const failure = failureOf(stories, args, exitOf(findings), searchLines.length > 0);
  // A history names the outages that concern it. Any other outage may hide an alert that the user expected.
  const needsOutages = stories.stories.length === 0 || args.whyNot !== undefined || args.full;
  // An error already says that no alert was found.
  const closing = failure === null ? findings : { ...findings, alertFilter: null };
  await diagnostics.lines([
    ...(failure?.lines ?? stories.series?.lines ?? []),
    ...searchLines,
    ...(needsOutages ? outageNotes(reader.outages, args.tz ?? null) : []),
    ...closingLines(closing, performance.now() - began, { isVerbose: args.verbose }),
  ]);
  return failure?.exit ?? exitOf(findings);
}

/** Returns the error for too many alerts, or for no alert in a range that is known. Otherwise returns null. */
function failureOf(
  stories: Stories,
  { syntaxError, text }: ExplainArgs,
  exit: ExitCode,
  hasChoices: boolean,
): { readonly exit: ExitCode; readonly lines: readonly string[] } | null {
  if (stories.more > 0) {
    const more = counted(stories.more, 'more alert matches', 'more alerts match');
    return { exit: EXIT.usage, lines: [`error: ${more} (hint: add matchers or a range)`] };
  }
  if (stories.stories.length > 0 || exit !== EXIT.ok) return null;
  if (syntaxError !== null) {
    // The name of a series may have characters that a matcher cannot have.
    const { checks = [], hasArrived, lines = [] } = stories.series ?? {};
    const isName = hasChoices || hasArrived === true || checks.length > 0;
    const error = isName ? 'error: no alert has this name' : syntaxError;
    return { exit: EXIT.usage, lines: [error, ...lines] };
  }
  const breach = stories.breachesLeftOut === undefined ? 'was in breach' : 'has a recorded breach';
  const error = `error: no alert ${text} fired or ${breach} in this range`;
  return { exit: EXIT.refused, lines: [error, ...noStoryLines(stories)] };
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

function linesOf(stories: Stories, flags: Flags, width?: number): readonly string[] {
  const options = {
    zone: flags.tz ?? null,
    isFull: flags.full === true,
    hasEnd: (flags.to ?? flags.around) !== undefined,
  };
  const all = stories.stories.map((story) => filterByReceiver(story, flags.receiver));
  if (flags.output === 'json') return [JSON.stringify({ ...stories, stories: all }, null, 2)];
  if (flags.output === 'md') return all.flatMap((story) => [...storyMarkdown(story, options), '']);
  if (all.length <= FULL_STORIES_MAX || options.isFull) {
    const lines = all.flatMap((story, i) => [
      ...(i === 0 ? [] : ['']),
      ...storyText(story, options),
    ]);
    return lines.flatMap((line) => [...wrapLine(line, width)]);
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
  return terminalLines(columns, rows, width);
}

/** Returns the story without the lines about other receivers. Lines about the alert itself are kept. */
function filterByReceiver(story: Story, receiver: string | undefined): Story {
  if (receiver === undefined) return story;
  const isOwn = (name: string): boolean =>
    name === '' || name === receiver || name.startsWith(`${receiver}/`);
  return { ...story, lines: story.lines.filter((line) => isOwn(line.receiver)) };
}
