/**
 * `tocsin bisect DATA-DIR A.yml B.yml --expect 'to=db-pager alertname=DiskLow'` finds the difference between two
 * configurations that decides whether a notification is sent. It tries the configurations on the events in a range of
 * the log.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { Fields } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import {
  differencesBetween,
  sectionsOf,
  withDifferences,
  type Difference,
} from '#config/config-difference.ts';
import { readConfigFile } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import { readConfig } from '#config/read.ts';
import { redactSecrets, SECRET } from '#config/redact.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { parseStrictly } from '#replay/timeline/alert-filter.ts';
import { findCausingEdits, type Expected } from '#replay/what-if/bisect/search.ts';
import { QuietSeriesFinder } from '#replay/what-if/quiet-series/quiet-series.ts';
import { AFTER_MS, type WhatIf } from '#replay/what-if/what-if.ts';
import { withFilesOf } from '#tools/plan/recorded-files.ts';
import {
  POINT_HELP,
  rangeOf,
  rangeOptions,
  sentenceOf,
  type RangeFlags,
} from '../history/range-options.ts';
import { Progress } from '../history/replay-progress.ts';
import { worstOf } from '../history/replay-summary.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { truncateToWidth } from '../shared/render-width.ts';
import { allSeriesOption } from './what-if-options.ts';
import {
  coverageExitOf,
  PARTLY_UNKNOWN,
  spanOf,
  STILL_WAITS,
  whatIfOver,
  inWhatIf,
  type Span,
} from './what-if-run.ts';

interface Flags extends RangeFlags {
  readonly expect: string;
  readonly allSeries?: true;
}

export function bisectCommand(io: CommandIo): Command {
  const command: Command = new Command('bisect')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .argument('<a-file>', 'first configuration file')
    .argument('<b-file>', 'second configuration file')
    .requiredOption(
      '--expect <notification>',
      "the notification to look for, by receiver and labels, such as 'to=db-pager alertname=DiskLow'",
    )
    .addOption(allSeriesOption())
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, a: string, b: string, flags: Flags) => {
    const expected = parseExpected(flags.expect);
    if (!expected.ok) return command.error(`error: --expect: ${sentenceOf(expected)}`);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const args = {
      ...range,
      directory,
      a,
      b,
      expected: expected.value,
      allSeries: flags.allSeries,
      text: flags.expect.replace(/^\s*page\s+/, ''),
    };
    io.finish(await bisect(args, io));
  });
}

const HELP = `${POINT_HELP}

The command simulates both configurations on the range. If only one of them sends the expected
notification, it tries subsets of their differences until it finds the smallest subset that decides
whether the notification is sent.

Exit codes:
  0  the deciding differences were found
  1  both configurations send the notification, neither sends it, or they do not differ
  2  invalid command line
  3  part of the range is not known, or the notification is still unsent when the range ends
  5  stored data is damaged
  70 internal error: the simulation could not reproduce the recorded history

Example:
  tocsin bisect /var/lib/tocsin before.yml after.yml --from -2h \\
    --expect 'to=db-pager alertname=DiskLow'`;

/** Parses the value of `--expect`, such as `to=db-pager alertname=DiskLow`. A leading word `page` is ignored. */
function parseExpected(text: string): Parsed<Expected> {
  const words = text.trim().split(/\s+/);
  if (words[0] === 'page') words.shift();
  const to = words.find((word) => word.startsWith('to='))?.slice('to='.length) ?? '';
  const labels = words.filter((word) => !word.startsWith('to='));
  if (to === '' && labels.length === 0) {
    return bad('it names no notification', "write for example 'to=db-pager alertname=DiskLow'");
  }
  const matchers = labels.length === 0 ? good([]) : parseStrictly(labels.join(','));
  return matchers.ok ? good({ to, matchers: matchers.value }) : matchers;
}

interface BisectArgs extends WrittenRange {
  readonly directory: string;
  readonly a: string;
  readonly b: string;
  readonly expected: Expected;
  readonly allSeries: true | undefined;
  readonly text: string;
}

function bisect(args: BisectArgs, terminals: Terminals): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  return inWhatIf(args.directory, terminals, async (recording) => {
    const span = await spanOf(recording, args, stderr);
    const known: ExitCode[] = [];
    const finder = args.allSeries ? undefined : new QuietSeriesFinder(recording);
    const search = { ...args, ...span, known, finder };
    const { isOpen, lines } = await bisectLines(recording, search, terminals);
    await new Output(terminals.stdout).lines(lines);
    if (worstOf(known) !== EXIT.ok) await stderr.lines([PARTLY_UNKNOWN]);
    if (isOpen) await stderr.lines([`unknown: with one file, ${STILL_WAITS}`]);
    return worstOf([...known, isOpen ? EXIT.unknown : EXIT.ok]);
  });
}

interface Search extends BisectArgs, Span {
  /** Collects an exit code from each what-if. It is `ok` if that what-if knew the whole range. */
  readonly known: ExitCode[];
  readonly finder: QuietSeriesFinder | undefined;
}

async function bisectLines(
  recording: Recording,
  args: Search,
  terminals: Terminals,
): Promise<{ readonly lines: readonly string[]; readonly isOpen: boolean }> {
  const before = await read(args.a);
  const after = await read(args.b);
  const differences = differencesBetween(before.sections, after.sections);
  if (differences.length === 0) throw new CommandFailed(EXIT.refused, 'both files say the same');
  const { edits, inA, inB, isOpen, whatIfs } = await findCausingEdits({
    ...args,
    a: before.command,
    b: after.command,
    edits: differences,
    withEdits: (some) => withSome(before, some),
    whatIf: (command) => runWith(recording, command, args, terminals),
  });
  if (inA === inB) {
    const both = `${inA ? 'both files lead' : 'neither file leads'} to the notification ${args.text}`;
    const known = worstOf(args.known);
    if (known === EXIT.ok && isOpen)
      throw new CommandFailed(EXIT.unknown, `${both} so far; ${STILL_WAITS}`);
    if (known === EXIT.ok) throw new CommandFailed(EXIT.refused, both);
    throw new CommandFailed(known, `${both} in what is known; part of the range is not`);
  }
  const shown = differencesBetween(
    sectionsOf(redactSecrets(before.source)),
    sectionsOf(redactSecrets(after.source)),
  );
  const [adds, loses] = isOpen ? ['adds or sends earlier', 'delays or loses'] : ['adds', 'loses'];
  const what = `${args.b} ${inB ? adds : loses}`;
  const lines = [
    `${what} the notification ${args.text} by ${edits.length} of ${differences.length} edits (${whatIfs} what-ifs):`,
    ...edits.map(({ name }) => `  ${name}: ${editText(shown.find((each) => each.name === name))}`),
  ];
  return { lines, isOpen };
}

interface ReadFile {
  readonly file: string;
  readonly source: string;
  readonly sections: Fields;
  readonly command: ApplyConfig;
}

async function read(file: string): Promise<ReadFile> {
  const config = await readConfigFile({ file, isSimulated: true }, 'the command line');
  if (!config.ok) throw new CommandFailed(EXIT.usage, config.problems.map(problemText).join('\n'));
  const { source } = config.command;
  const sections = sectionsOf(source);
  return { file, source, sections, command: { kind: 'config', ...config.command } };
}

/**
 * Returns the first configuration with `some` of the edits applied, or null if the result is not a valid configuration.
 */
function withSome(
  { command, file, sections, source }: ReadFile,
  some: readonly Difference[],
): ApplyConfig | null {
  const edited = readConfig(source, {
    isSimulated: true,
    file,
    isRecorded: true,
    prepare: () => withDifferences(sections, some),
  });
  return edited.ok ? withFilesOf(edited.command, command) : null;
}

async function runWith(
  recording: Recording,
  command: ApplyConfig,
  { end, finder, known, start }: Search,
  { stderr }: Terminals,
): Promise<WhatIf> {
  const progress = new Progress(stderr, recording, { kind: 'time', at: end + AFTER_MS });
  const { run } = await whatIfOver(recording, {
    wanted: [{ kind: 'config', command, from: null, text: command.origin }],
    start,
    end,
    toleranceMs: 0,
    finder,
    onProgress: (index, pass) =>
      progress.at(index, `run ${known.length + 1}${pass ? `, ${pass}` : ''}`),
  });
  progress.clear();
  if (run.fault !== null) {
    throw new CommandFailed(EXIT.fault, `the proof failed, so there is no answer: ${run.fault}`);
  }
  known.push(coverageExitOf(run, { start, end }));
  return run;
}

/**
 * Formats an edit between the redacted files. `edit` is undefined if the redacted files do not differ there, which
 * means that only a secret changed.
 */
function editText(edit: Difference | undefined): string {
  return edit === undefined ? SECRET : `${valueText(edit.before)} → ${valueText(edit.after)}`;
}

/** The number of characters shown of a value, which may be a whole new section. */
const VALUE_CHARACTERS = 120;

function valueText(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = JSON.stringify(value, (_key, each: unknown) => {
    return typeof each === 'object' && each !== null && 'text' in each && 'plain' in each
      ? each.text
      : each;
  });
  return truncateToWidth(text, VALUE_CHARACTERS);
}
