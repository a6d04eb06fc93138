/** Defines the flags of `tocsin plan`. */

import { Command, CommanderError } from 'commander';
import type { RangeFlags } from '../history/range-options.ts';
import { outputOption } from '../shared/render-table.ts';
import { zoneOption } from '../shared/time-flags.ts';
import { PLAN_FORMATS, type PlanFormat } from './plan-print.ts';
import { allSeriesOption } from './what-if-options.ts';

export interface PlanFlags extends RangeFlags {
  readonly base?: string;
  readonly strict?: true;
  readonly allSeries?: true;
  readonly verbose?: true;
  readonly output: PlanFormat;
}

export function withPlanOptions(command: Command): Command {
  return command
    .option(
      '--base <file>',
      'count only the edits since this version of the file (default: the configuration in force)',
    )
    .option('--since, --from <point>', 'start of the replay (default: seven days before its end)')
    .option('--until, --to <point>', 'end of the replay (default: the end of the log)')
    .option('--strict', 'also exit with 1 if the edits cause a new warning')
    .option('--verbose', 'show every line, and not only what fits on one screen')
    .addOption(allSeriesOption())
    .addOption(outputOption(PLAN_FORMATS))
    .addOption(zoneOption());
}

/** Parses the arguments of a plan that a node will run. They may be invalid, because the node reports that. */
export function givenToPlan(
  args: readonly string[],
): PlanFlags & { readonly file?: string | undefined } {
  const command = withPlanOptions(new Command().exitOverride());
  let operands: readonly string[] = [];
  try {
    ({ operands } = command.configureOutput({ writeErr: () => undefined }).parseOptions([...args]));
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
  }
  return { ...command.opts<PlanFlags>(), file: operands[0] };
}
