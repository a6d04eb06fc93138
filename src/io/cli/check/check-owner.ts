/** `tocsin check owner FILE NAME…` shows which shard owns a series or a heartbeat. It needs no running node. */

import { Command, Option } from 'commander';
import { withPlainDots } from '../../../commands/series-path.ts';
import { ownerOf } from '../../../projections/match/ownership.ts';
import { readConfigFile } from '../../config/files/file.ts';
import { problemText } from '../../config/problems.ts';
import { KEEP_CHECKS } from '../../config/sharding/own-part.ts';
import { withoutKey } from '../../config/sharding/written.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { toggle } from '../shared/environment.ts';
import { Output } from '../shared/render-output.ts';

interface Flags {
  readonly classicNames: boolean;
}

export function checkOwnerCommand(io: CommandIo): Command {
  return new Command('owner')
    .description('show which shard owns a series or a heartbeat')
    .argument('<file>', 'the configuration file or the sharding file of any shard')
    .argument('<names...>', 'names of series, without a metric_prefix, or of heartbeats')
    .addOption(toggle(new Option('--classic-names', 'accept only classic label names')))
    .addHelpText('after', HELP)
    .action(async (file: string, names: readonly string[], flags: Flags) =>
      io.finish(await checkOwner(file, names, flags, io)),
    );
}

const HELP = `
Prints one line for each name: its shard, a space, and the name.
Exit codes: 0 shown; 1 the file cannot be used, or has no shard; 2 wrong usage.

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
    names.map((name) => `${ownerOf(shard, withPlainDots(name))} ${name}`),
  );
  return EXIT.ok;
}
