/**
 * `tocsin incidents DATA-DIR` searches past incidents by words, labels, person and time.
 *
 * The data directory is only read. The exit code is 0 only if the whole range is known.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { incidentColumns } from '#replay/incidents/columns.ts';
import { parseSearchTerms, type SearchTerms } from '#replay/incidents/search-terms.ts';
import { searchIncidents } from '#replay/incidents/search.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import { outageNotes } from '#replay/reader/outages.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { readTeam } from '#replay/review/team-filter.ts';
import { parseAlertQuery } from '#replay/timeline/alert-filter.ts';
import type { IncidentRow } from '#service/api/incidents.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { valueOf } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Format } from '../shared/render-table.ts';
import { alertArgument, selectorOf } from './alert-argument.ts';
import { byOption } from './by-option.ts';
import { POINT_HELP, rangeOf, rangeOptions, sentenceOf, type RangeFlags } from './range-options.ts';
import { inRange } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf, verboseOption } from './replay-summary.ts';

/** The flags that select incidents. Each is the API's parameter of the same name, except that `--alert` is `filter`. */
const TERMS = [
  [
    'text',
    'words',
    'words, or phrases in quotes, that all occur in the alerts, the notes or the names of the people',
  ],
  ['alert', 'alert', 'name of an alert, its fingerprint, or matchers on its labels'],
  ['person', 'name', 'person who was paged, acknowledged or wrote a note'],
  ['policy', 'name', 'policy of the alert'],
  ['urgency', 'urgency', 'with "high", only the incidents that tocsin review counts'],
  ['answer', 'answer', 'first answer: acknowledged, held or unanswered'],
  ['ending', 'ending', 'such as resolved, expired or closed; none if an alert still fires'],
  ['hour', 'hours', 'only incidents with a page in these hours, such as 3 or 22-7'],
  ['weekday', 'days', 'only incidents with a page on these days, such as 6,7; Monday is 1'],
  ['limit', 'number', 'the most incidents to list, up to 1000 (default: 100)'],
] as const;

type Flags = RangeFlags & {
  readonly output: Format;
  readonly team?: string;
  readonly verbose?: true;
} & {
  readonly [Name in (typeof TERMS)[number][0]]?: readonly string[];
};

export function incidentsCommand(io: CommandIo): Command {
  const command: Command = new Command('incidents')
    .argument('<data-dir>', 'data directory of a node, which may be running, or a backup file')
    .addArgument(alertArgument());
  const collect = (text: string, earlier: readonly string[] = []) => [...earlier, text];
  for (const [name, value, help] of TERMS) command.option(`--${name} <${value}>`, help, collect);
  command.option('--team <name>', 'list only the incidents of this team, as in tocsin review');
  for (const option of [byOption(), outputOption(), verboseOption(), ...rangeOptions()])
    command.addOption(option);
  command.addHelpText('after', HELP);
  return command.action(async (directory: string, words: string | undefined, flags: Flags) => {
    const { range: written, remarks } = rangeOf(flags, command);
    const query = new URLSearchParams({ tz: flags.tz ?? '' });
    for (const [name] of TERMS)
      for (const text of flags[name] ?? []) query.append(name === 'alert' ? 'filter' : name, text);
    const terms = parseSearchTerms(query, (name) => `--${name === 'filter' ? 'alert' : name}`);
    if (!terms.ok) command.error(`error: ${sentenceOf(terms)}`);
    await new Output(io.stderr).lines(remarks);
    const run = async (recording: Recording, range: Range): Promise<ExitCode> => {
      const selector =
        words === undefined ? null : await selectorOf(words, recording, range, io.stderr);
      if (selector === EXIT.refused)
        await new Output(io.stderr).lines(['hint: --text also searches descriptions and notes']);
      if (typeof selector === 'number') return selector;
      const named = selector === null ? [] : [valueOf(parseAlertQuery(selector))];
      const alerts = [...terms.value.alerts, ...named];
      return printIncidents(recording, range, { ...flags, terms: { ...terms.value, alerts } }, io);
    };
    io.finish(await inRange({ directory, written }, { ...io, acceptsBackup: true }, run));
  });
}

const HELP = `${POINT_HELP}

An incident is the alerts of one group that began to fire together. It is found if one of
its alerts matches. The newest incident comes first. Give its ID to tocsin report.
PAGED names the people whose page was delivered, and marks an unconfirmed page with "?". It
begins with "…" if the incident began before the range, and so may have had earlier pages.
NOTE is the newest note or comment; -o json has the earlier notes too.
Without --tz, --hour and --weekday follow the time zone of the paged person's schedule.

Exit codes:
  0  success
  1  the replayed state differs from a snapshot
  2  invalid command line
  3  part of the range is not known
  5  stored data is damaged

Examples:
  tocsin incidents /var/lib/tocsin --from -90d --text "disk full"
  tocsin incidents /var/lib/tocsin --from -30d --person ana --hour 22-7
  tocsin incidents /var/lib/tocsin --alert 'team="db"' --urgency high --answer unanswered -o csv`;

async function printIncidents(
  recording: Recording,
  range: Range,
  { output, team, terms, verbose: isVerbose }: Flags & { readonly terms: SearchTerms },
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
  const { found, reader } = await searchIncidents(
    recording,
    terms,
    { range, onProgress },
    isOfTeam.value,
  );
  const { count, incidents } = found;
  const findings = findingsOf(reader);
  progress.clear();
  const columns = incidentColumns(terms.zone ?? null, output === 'csv');
  await new Output(stdout).lines(
    listLines('incidents', columns, incidents, output, stdout.columns),
  );
  const cut = `note: only the newest ${incidents.length} of ${count} incidents are listed; narrow the search, or raise --limit`;
  await new Output(stderr).lines([
    ...(count > incidents.length ? [cut] : []),
    ...carriedNotes(incidents, output),
    ...outageNotes(reader.outages, terms.zone ?? null),
    ...closingLines(findings, performance.now() - began, { isVerbose }),
  ]);
  return exitOf(findings);
}

/** Returns a note that explains the mark of the incidents which began before the range. */
function carriedNotes(incidents: readonly IncidentRow[], output: Format): readonly string[] {
  const oldest = incidents.findLast(({ isCarried }) => isCarried);
  if (oldest === undefined || !['table', 'wide', 'md'].includes(output)) return [];
  return [
    `note: a row with "…" began before the range, and its earlier pages and notes are left out (hint: --from ${oldest.startedAt})`,
  ];
}
