/**
 * `tocsin check config FILE` reports all problems of a configuration file at once, without starting a node.
 *
 * The command accepts exactly the files that `tocsin start` accepts. Problems and warnings go to stderr, as lines that
 * an editor can jump to. The summary goes to stdout.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { readConfigFile } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import type { ReadConfig } from '#config/read.ts';
import { checkReceiverCommand } from '../client/check-receiver.ts';
import { listChecksCommand } from '../client/definition.ts';
import { classicNamesOption } from '../shared/classic-names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { toggleOption } from '../shared/environment.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption } from '../shared/render-table.ts';
import { checkOwnerCommand } from './check-owner.ts';
import { checkRoutesCommand } from './check-routes.ts';
import { checkShardsCommand } from './check-shards.ts';

const CHECK_FORMATS = ['text', 'json'] as const;

interface Flags {
  readonly output: (typeof CHECK_FORMATS)[number];
  readonly classicNames: boolean;
  readonly configExpandEnv: boolean;
  readonly shardingConfig?: string;
  readonly strict?: true;
}

export function checkCommand(io: CommandIo): Command {
  const config = new Command('config')
    .description('validate a configuration file and report all problems')
    .argument('<file>', 'configuration file, in the format of Tocsin or of Alertmanager')
    .addOption(outputOption(CHECK_FORMATS))
    .option('--strict', 'also exit with 1 if the file has a warning')
    .addOption(classicNamesOption())
    .addOption(
      toggleOption(
        '--config-expand-env',
        'replace ${NAME} in secrets with the environment variable NAME',
      ),
    )
    .option(
      '--sharding-config <file>',
      'sharding file of a shard or notifying cluster; validates the part of the configuration that this cluster would apply',
    )
    .showHelpAfterError('(add --help for the flags)')
    .exitOverride()
    .addHelpText('after', HELP)
    .action(async (file: string, flags: Flags) => io.finish(await checkConfig(file, flags, io)));
  return new Command('check')
    .addHelpText('after', EXAMPLES)
    .addCommand(listChecksCommand(io))
    .addCommand(config)
    .addCommand(checkRoutesCommand(io))
    .addCommand(checkOwnerCommand(io))
    .addCommand(checkShardsCommand(io))
    .addCommand(checkReceiverCommand(io));
}

const EXAMPLES = `
Examples:
  tocsin check ls
  tocsin check config tocsin.yml
  tocsin check routes tocsin.yml severity=critical team=web
  tocsin check receiver db-pager`;

const HELP = `
Each problem is one line on stderr, in the form FILE:LINE:COLUMN: KEY: PROBLEM (hint: HOW TO FIX
IT).

Exit codes:
  0  the file is valid, although it may have warnings
  1  the file is invalid, or --strict has found a warning
  2  invalid command line

Examples:
  tocsin check config tocsin.yml
  tocsin check config alertmanager.yml -o json | jq '.problems[].line'`;

/** Checks one file, and returns the exit code. */
export async function checkConfig(
  file: string,
  { output, classicNames, configExpandEnv, shardingConfig, strict }: Flags,
  { stdout, stderr }: Terminals,
): Promise<ExitCode> {
  const read = await readConfigFile({
    file,
    classicNames,
    shardingFile: shardingConfig,
    needsKeys: true,
    now: Date.now(),
    environment: configExpandEnv ? process.env : null,
  });
  const isGood = read.ok && (strict !== true || read.warnings.length === 0);
  if (output === 'json')
    await new Output(stdout).lines([
      JSON.stringify({ schema: 'tocsin.check/1', ...jsonOf(file, read), ok: isGood }, null, 2),
    ]);
  else await printProblems(file, read, isGood, { stdout, stderr });
  return isGood ? EXIT.ok : EXIT.refused;
}

async function printProblems(
  file: string,
  read: ReadConfig,
  isGood: boolean,
  { stdout, stderr }: Terminals,
): Promise<void> {
  const found = read.ok
    ? read.warnings.map((warning) => `warning: ${problemText(warning)}`)
    : read.problems.map((problem) => `error: ${problemText(problem)}`);
  await new Output(stderr).lines(found);
  if (!read.ok) return;
  const warned = counted(read.warnings.length, 'warning');
  if (isGood) await new Output(stdout).lines([`${file} is good: ${read.summary}`]);
  else await new Output(stderr).lines([`error: ${file} has ${warned}, and --strict allows none`]);
}

function jsonOf(file: string, read: ReadConfig): object {
  return read.ok
    ? { file, ok: true, summary: read.summary, problems: [], warnings: read.warnings }
    : { file, ok: false, summary: null, problems: read.problems, warnings: [] };
}
