/** `tocsin check owner FILE NAME…` shows which shard owns a series or a heartbeat. It needs no running node. */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { normalizeDots } from '#commands/input/series-path.ts';
import { readConfigFile } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import { KEEP_CHECKS } from '#config/sharding/own-part.ts';
import { withoutKey } from '#config/sharding/written.ts';
import { intakesIn } from '#state/config/intakes.ts';
import { ownerOf } from '#state/match/ownership.ts';
import { classicNamesOption } from '../shared/classic-names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';

interface Flags {
  readonly classicNames: boolean;
}

export function checkOwnerCommand(io: CommandIo): Command {
  return new Command('owner')
    .description('show which shard owns a series or a heartbeat')
    .argument('<file>', 'the configuration file or the sharding file of any shard')
    .argument('<names...>', 'series names (without the metric_prefix) or heartbeat names')
    .addOption(classicNamesOption())
    .addHelpText('after', HELP)
    .action(async (file: string, names: readonly string[], flags: Flags) =>
      io.finish(await checkOwner(file, names, flags, io)),
    );
}

const HELP = `
The output has one line for each name, in the form SHARD NAME.

Exit codes:
  0  success
  1  the file is invalid, or has no shard section
  2  invalid command line

Examples:
  tocsin check owner tocsin.yml servers.web1.cpu 'disk.used;host=db1'`;

async function checkOwner(
  file: string,
  names: readonly string[],
  { classicNames }: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const read = await readConfigFile({
    file,
    classicNames,
    prepare: (sections) => withoutKey(sections, KEEP_CHECKS),
  });
  const shard = read.ok ? read.command.config.shard : undefined;
  if (shard === undefined) {
    const problems = read.ok
      ? [`${file} has no "shard", so its cluster owns every name`]
      : read.problems.map(problemText);
    await new Output(stderr).lines(problems.map((problem) => `error: ${problem}`));
    return EXIT.refused;
  }
  await new Output(stdout).lines(
    names.map((name) => `${ownerOf(shard, normalizeDots(name))} ${name}`),
  );
  const intakes = read.ok ? intakesIn(read.command.config) : undefined;
  await new Output(stderr).lines(
    names
      .filter((name) => intakes?.has(name))
      .map(
        (name) =>
          `note: the intake ${name} has no owner: its alerts stay on the cluster that its sender sends to`,
      ),
  );
  return EXIT.ok;
}
