/**
 * `tocsin test --record DATA-DIR … FILE` turns a range of the recorded log into a test file.
 *
 * The data directory is only read, and no existing file is replaced. The written test contains no secrets. The command
 * reads it back and checks that it passes. A comment in the test says how many of the recorded notifications it
 * reproduces.
 */

import { open } from 'node:fs/promises';
import path from 'node:path';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { readConfigFile } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import type { ReadRange } from '#replay/reader/written-range.ts';
import type { Point, Range } from '#replay/recording/point.ts';
import { earliestKnown, entryUpTo } from '#replay/recording/range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { compareRun } from '#tools/pipeline-test/compare.ts';
import { expectationsOf } from '#tools/pipeline-test/expectations-of-run.ts';
import { readIncident, type Incident } from '#tools/pipeline-test/incident.ts';
import { withKnownNames } from '#tools/pipeline-test/known-names.ts';
import { readTests } from '#tools/pipeline-test/read-tests.ts';
import { runTest } from '#tools/pipeline-test/run-test.ts';
import { shareableConfig } from '#tools/pipeline-test/shareable-config.ts';
import { similarityText } from '#tools/pipeline-test/similarity.ts';
import { testOfIncident } from '#tools/pipeline-test/test-of-incident.ts';
import { testText } from '#tools/pipeline-test/test-text.ts';
import { sentenceOf } from '../history/range-options.ts';
import { inRange } from '../history/recorded-range.ts';
import { withProgress } from '../history/replay-progress.ts';
import type { Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { withCleanup } from '../shared/unfinished.ts';

export interface RecordArgs {
  readonly directory: string;
  readonly range: ReadRange;
  /** The path of the test file to write. */
  readonly file: string;
  /**
   * The configuration file that the test refers to. If undefined, the recorded configuration is written next to the
   * test.
   */
  readonly config: string | undefined;
}

export function recordTest(args: RecordArgs, { stderr }: Terminals): Promise<ExitCode> {
  const diagnostics = new Output(stderr);
  const { directory } = args;
  return inRange({ directory, written: args.range.range }, { stderr }, async (recording, range) => {
    const shown = withProgress(recording, stderr, range.to);
    const incident = await readIncident(shown, await timesOf(shown, range));
    if (!incident.ok) return diagnostics.fail(EXIT.unknown, sentenceOf(incident));
    const written = await writeTest(incident.value, args);
    if (!written.ok) return diagnostics.fail(EXIT.refused, sentenceOf(written));
    await diagnostics.lines([...args.range.remarks, ...written.value]);
    return EXIT.ok;
  });
}

async function timesOf(
  recording: Recording,
  { from, to }: Range,
): Promise<{ readonly from: number; readonly to: number }> {
  const last: Point = { kind: 'index', index: Number.MAX_SAFE_INTEGER };
  const timeOf = async (point: Point): Promise<number> =>
    point.kind === 'time' ? point.at : ((await entryUpTo(recording, point))?.at ?? 0);
  // An export has no history before its range, so the default start is its earliest known state.
  const first = recording.exportedFrom === null ? null : await earliestKnown(recording);
  return {
    from: from === null ? (first?.at ?? 0) : await timeOf(from),
    to: await timeOf(to ?? last),
  };
}

/**
 * Writes the test and its configuration, and returns the lines to print. If any file cannot be written or turns out to
 * be invalid, all written files are removed.
 */
async function writeTest(
  incident: Incident,
  { config: named, file }: RecordArgs,
): Promise<Parsed<readonly string[]>> {
  const written: string[] = [];
  const unfinished = new Set<string>();
  const write = async (name: string, text: string): Promise<void> => {
    const handle = await open(name, 'wx');
    unfinished.add(name);
    written.push(name);
    try {
      await handle.writeFile(text);
    } finally {
      await handle.close();
    }
  };
  const folder = path.dirname(file);
  const stem = path.basename(file).replace(/\.ya?ml$/, '');
  const configName = named === undefined ? `${stem}-config.yml` : path.relative(folder, named);
  const writeAll = async (): Promise<Parsed<readonly string[]>> => {
    if (named === undefined) {
      for (const { name, text } of shareableConfig(
        incident.config,
        configName,
        incident.definitions,
      )) {
        await write(path.join(folder, name), text);
      }
    }
    const command = await readConfig(path.join(folder, configName));
    const { remarks, text } = textOf(incident, stem, configName, command);
    await write(file, text);
    await requirePassing(file);
    unfinished.clear();
    return good([...remarks.map((remark) => `note: ${remark}`), `wrote ${written.join(', ')}`]);
  };
  try {
    return await withCleanup(unfinished, writeAll);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return bad(`${message.replace(/^EEXIST: /, '')}`, 'name another file');
    if (code === 'ENOENT') return bad(`${folder} does not exist`, 'create the directory first');
    return bad(message);
  }
}

function textOf(incident: Incident, name: string, config: string, command: ApplyConfig) {
  const { inputs, omissions } = withKnownNames(testOfIncident(name, incident), command.config);
  const run = runTest(inputs, command, { localTimeIn });
  const test = { ...inputs, expect: expectationsOf(run, command.config) };
  const range = `Recorded from ${timeText(incident.from)} to ${timeText(incident.to)}.`;
  const remarks = [similarityText(incident, test, run), ...incident.remarks, ...omissions];
  return { remarks, text: testText(test, { config, remarks: [range, ...remarks] }) };
}

async function readConfig(file: string): Promise<ApplyConfig> {
  const read = await readConfigFile({ file });
  if (read.ok) return { kind: 'config', ...read.command };
  const [problem] = read.problems;
  const why = problem === undefined ? '' : problemText(problem);
  throw new Error(`the recorded configuration cannot be used without its secrets: ${why}`);
}

async function requirePassing(file: string): Promise<void> {
  const read = await readTests({ file });
  const problem = read.ok ? undefined : read.problems[0];
  if (problem !== undefined)
    throw new Error(`the recorded test is invalid: ${problemText(problem)}`);
  if (!read.ok) return;
  for (const test of read.file.tests) {
    const { comparisons } = compareRun(test, runTest(test, read.file.config, { localTimeIn }));
    const difference = comparisons.find(({ problem: why }) => why !== '');
    if (difference === undefined) continue;
    throw new Error(`the recorded test does not pass: ${JSON.stringify(difference)}`);
  }
}
