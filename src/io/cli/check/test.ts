/**
 * `tocsin test FILE…` runs tests of the whole pipeline, from readings to notifications, in virtual time.
 *
 * The configuration is read and evaluated by the same code as on a node, but nothing is sent. A week of virtual time
 * takes well under a second. If any file is invalid, no test runs.
 */

import { Command, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { problemText } from '#config/problems.ts';
import { EntryLimitReached } from '#replay/what-if/virtual-leader.ts';
import { compareRun } from '#tools/pipeline-test/compare.ts';
import type { TestFile } from '#tools/pipeline-test/pipeline-test.ts';
import { readTests } from '#tools/pipeline-test/read-tests.ts';
import { runTest } from '#tools/pipeline-test/run-test.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from '../history/range-options.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption } from '../shared/render-table.ts';
import { resultLines, TEST_FORMATS, type TestFormat, type TestResult } from './test-output.ts';
import { recordTest } from './test-record.ts';

interface Flags extends RangeFlags {
  readonly run?: RegExp;
  readonly record?: string;
  readonly config?: string;
  readonly output: TestFormat;
}

export function testCommand(io: CommandIo): Command {
  const command: Command = new Command('test')
    .argument('<files...>', 'test files to run; with --record, the file to write')
    .option('--run <name>', 'run only tests whose name matches this regular expression', expression)
    .option(
      '--config <file>',
      'test this configuration instead of the configuration that the test files name',
    )
    .addOption(outputOption(TEST_FORMATS))
    .option(
      '--record <data-dir>',
      'instead of running tests, write a new test file from the history in this data directory',
    )
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (files: readonly string[], flags: Flags) => {
    const { config, record: directory } = flags;
    if (directory === undefined) {
      const isRanged = flags.from ?? flags.to ?? flags.around ?? flags.within;
      if (isRanged !== undefined) command.error('error: a range requires --record');
      io.finish(await runTests(files, flags, io));
      return;
    }
    const [file, second] = files;
    if (file === undefined || second !== undefined) {
      command.error('error: --record requires exactly one output file');
    }
    const range = rangeOf(flags, command);
    io.finish(await recordTest({ directory, range, file, config }, io));
  });
}

const HELP = `
A test lists its inputs with their times: readings, pushed alerts, actions of users, and failures of
receivers. It also lists the expected results. docs/guides/testing.md describes the format.

With --record, the command writes a new test from a range of the recorded history. It also writes
the recorded configuration, without secrets, next to the test. With --config, the test refers to
that file instead.
${POINT_HELP}

Exit codes:
  0  all tests passed
  1  a test failed, or --record could not write the test
  2  invalid command line, or an invalid file
  3  with --record, part of the range is not known

Examples:
  tocsin test examples/tests.yml
  tocsin test tests/*.yml --run 'disk' --config new.yml
  tocsin test tests/*.yml -o junit > results.xml
  tocsin test --record /var/lib/tocsin --around 03:10 --within 30m tests/disk-of-monday.yml`;

function expression(text: string): RegExp {
  try {
    return new RegExp(text, 'u');
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

async function runTests(
  paths: readonly string[],
  { config, output, run }: Flags,
  io: Terminals,
): Promise<ExitCode> {
  const diagnostics = new Output(io.stderr);
  const files: TestFile[] = [];
  const problems: string[] = [];
  for (const file of paths) {
    const read = await readTests({ file, config });
    if (!read.ok) {
      problems.push(...read.problems.map((problem) => `error: ${problemText(problem)}`));
      continue;
    }
    files.push(read.file);
    await diagnostics.lines(read.warnings.map((warning) => `warning: ${problemText(warning)}`));
  }
  if (problems.length > 0) {
    await diagnostics.lines(new Set(problems));
    return EXIT.usage;
  }
  let results: readonly TestResult[];
  try {
    results = files.flatMap((file) => resultsOf(file, run));
  } catch (error) {
    if (!(error instanceof TooLong)) throw error;
    return diagnostics.fail(EXIT.usage, error.message);
  }
  if (results.length === 0) {
    return diagnostics.fail(
      EXIT.usage,
      'there is no such test (hint: --run takes a part of its name)',
    );
  }
  await new Output(io.stdout).lines(resultLines(results, output));
  return results.every(({ judgement }) => judgement.passed) ? EXIT.ok : EXIT.refused;
}

/** The error for a test that would run for hours. */
class TooLong extends Error {}

function resultsOf({ config, file, tests }: TestFile, run?: RegExp): readonly TestResult[] {
  return tests
    .filter(({ name }) => run?.test(name) ?? true)
    .map((test) => {
      const began = performance.now();
      try {
        const judgement = compareRun(test, runTest(test, config, { localTimeIn }));
        return { file, test, judgement, tookMs: performance.now() - began };
      } catch (error) {
        if (!(error instanceof EntryLimitReached)) throw error;
        const hint = 'end it earlier, or repeat notifications less often';
        throw new TooLong(`${file}:${test.line}: ${error.message} (hint: ${hint})`);
      }
    });
}
