/**
 * `tocsin check shards FILE` shows which cluster evaluates each check of a shared configuration file. It needs no
 * running node.
 */

import { writeFile } from 'node:fs/promises';
import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { scalarText } from '#base/schema/tree.ts';
import { readDivision } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import type { PlacedCheck } from '#config/sharding/placement.ts';
import { relayExpression } from '#config/sharding/series-paths.ts';
import { fieldsOf, itemsOf, patternsOf } from '#config/sharding/written.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';

interface Flags {
  readonly shardingConfig?: string;
  readonly relayRules?: string;
}

export function checkShardsCommand(io: CommandIo): Command {
  return new Command('shards')
    .description('show for each check whether the shards or the notifying cluster evaluate it')
    .argument('<file>', 'the configuration file that all clusters share')
    .option(
      '--sharding-config <file>',
      'sharding file of any of the clusters; its keep_checks setting is applied',
    )
    .option(
      '--relay-rules <file>',
      'write carbon-c-relay rules to this file; they copy the series that the notifying cluster needs',
    )
    .addHelpText('after', HELP)
    .action(async (file: string, flags: Flags) => io.finish(await checkShards(file, flags, io)));
}

const HELP = `
The output has one line for each check: "shards NAME" if the shards evaluate it, or "notifier NAME:
REASON" if the notifying cluster does. Each intake has a "notifier" line too. The file of
--relay-rules expects carbon-c-relay to have clusters named "notifier" and "shards". Include it in
the relay's configuration before the "match *" rule.

Exit codes:
  0  success
  1  the configuration is invalid or cannot be divided, or the relay rules cannot be written
  2  invalid command line

Examples:
  tocsin check shards tocsin.yml
  tocsin check shards tocsin.yml --sharding-config notifier.yml --relay-rules copies.conf`;

const INTAKE_REASON = 'it is an intake, so its senders must send to the notifying cluster';

async function checkShards(
  file: string,
  { relayRules, shardingConfig }: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const refuse = async (problems: readonly string[]): Promise<ExitCode> => {
    await new Output(stderr).lines(problems.map((problem) => `error: ${problem}`));
    return EXIT.refused;
  };
  const division = await readDivision(file, shardingConfig);
  if (!division.ok) return refuse(division.problems.map(problemText));
  try {
    if (relayRules !== undefined) await writeFile(relayRules, rulesFor(division.checks));
  } catch (error) {
    return refuse([`--relay-rules cannot be written: ${(error as Error).message}`]);
  }
  await new Output(stdout).lines(
    division.checks.map(({ check, whyKept }) => {
      const name = scalarText(check['name']);
      return printable(whyKept === null ? `shards ${name}` : `notifier ${name}: ${whyKept}`);
    }),
  );
  await new Output(stdout).lines(
    itemsOf(division.shared['intakes']).map((intake) =>
      printable(`notifier ${scalarText(fieldsOf(intake)['name'])}: ${INTAKE_REASON}`),
    ),
  );
  return EXIT.ok;
}

/**
 * Returns the carbon-c-relay rules that copy series to the notifying cluster. Each rule ends with `stop`, so that the
 * cluster gets a line only once even if several rules match it.
 */
function rulesFor(checks: readonly PlacedCheck[]): string {
  const patterns = checks.flatMap(({ check, whyKept }) =>
    whyKept === null ? [] : patternsOf(check),
  );
  const rules = [...new Set(patterns.map(relayExpression))].map(
    (expression) => `match ${expression} send to notifier shards stop;\n`,
  );
  return `# The series of the checks that the notifying cluster evaluates.\n${rules.join('')}`;
}
