/** Defines `tocsin what-if`. */

import { Command } from 'commander';
import { parseAlertOrSeries } from '#replay/timeline/alert-filter.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from '../history/range-options.ts';
import { verboseOption } from '../history/replay-summary.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { durationFlag, valueOf } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption } from '../shared/render-table.ts';
import { replayWhatIf } from './replay-what-if.ts';
import { hasChange, ON_A_NODE_HELP, whatIfOptions, type WhatIfFlags } from './what-if-options.ts';

export function whatIfCommand(io: CommandIo): Command {
  const command: Command = new Command('what-if').argument(
    '<data-dir>',
    'data directory of a node; it is only read, so the node may be running',
  );
  for (const option of whatIfOptions()) command.addOption(option);
  command
    .option('--alert <alert>', 'compare only the notifications about these alerts', (text) =>
      valueOf(parseAlertOrSeries(text)),
    )
    .option('--receiver <name>', 'compare only the notifications to this receiver')
    .option('--text <word>', 'show only differences with this word in an alert, group or reason')
    .option(
      '--tolerance <duration>',
      'treat notifications as simultaneous if their times differ by at most this (default: 1s)',
      durationFlag,
    );
  for (const option of [outputOption(), verboseOption(), ...rangeOptions()])
    command.addOption(option);
  command.addHelpText('after', HELP);
  return command.action(async (directory: string, flags: RangeFlags & WhatIfFlags) => {
    if (!hasChange(flags)) command.error(NO_CHANGE);
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    io.finish(await replayWhatIf({ directory, ...range, flags }, io));
  });
}

const NO_CHANGE =
  'error: name the change to try, with --set, --config, --without, --with-silence or --outcomes (hint: for example, --set checks.HighCpu.for=2m)';

const HELP = `${POINT_HELP}

The command compares what happened (A) with a simulation of what would have happened (B), and prints
each notification that would differ, with the reason. Nothing is sent. To check a new file before
you apply it, use tocsin plan.

${ON_A_NODE_HELP}
The file of --config is sent with its templates and rule files. Its files of secrets need not exist.

Exit codes (the first that applies):
  2  invalid command line
  4  the node cannot be reached
  1  the node has refused the request
  70 internal error: the simulation could not reproduce the recorded history
  5  stored data is damaged
  1  the replayed state differs from a snapshot
  3  part of the range is not known
  1  the notifications of A and B differ
  3  one side has sent a notification that the other side is still waiting to send at the end
  0  A and B have the same notifications

Examples:
  tocsin what-if /var/lib/tocsin --from -2h --set checks.HighCpu.for=30s
  tocsin what-if /var/lib/tocsin --from -2h --without silence:4f1c
  tocsin what-if /var/lib/tocsin --from -7d --config new.yml --fail-if-lost
  tocsin what-if --url http://tocsin-1:9093,http://tocsin-2:9093 --from -7d --config new.yml`;
