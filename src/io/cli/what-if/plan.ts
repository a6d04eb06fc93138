/**
 * `tocsin plan FILE` shows what a configuration file or a file of definitions would do, and changes nothing. It predicts
 * the reload on a copy of the present state, and replays the recent history with the edits.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { runInTurns } from '#base/lib/turns.ts';
import { realClock } from '#daemon/app/process/system-ports.ts';
import { revisionsOf } from '#replay/reader/revisions.ts';
import { stateAt } from '#replay/reader/state-at.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import { limitedTo, type Recording } from '#replay/recording/recording.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import { firingAlertsOf } from '#tools/plan/firing-alerts.ts';
import { likelyMistakes } from '#tools/plan/likely-mistakes.ts';
import { newWarnings, type Present } from '#tools/plan/proposal.ts';
import { POINT_HELP, rangeOf } from '../history/range-options.ts';
import { Progress } from '../history/replay-progress.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { proposalOf } from './plan-files.ts';
import { replayOf } from './plan-history.ts';
import { withPlanOptions, type PlanFlags } from './plan-options.ts';
import { planFailure, planLines, withVerdict } from './plan-print.ts';
import { ON_A_NODE_HELP } from './what-if-options.ts';
import { inWhatIf, spanOf } from './what-if-run.ts';

export function planCommand(io: CommandIo): Command {
  const command: Command = withPlanOptions(new Command('plan'))
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .argument('<file>', 'the new configuration file, or a file for tocsin definition apply')
    .addHelpText('after', HELP);
  return command.action(async (directory: string, file: string, flags: PlanFlags) => {
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const fail = planFailure(io, flags.output === 'md');
    io.finish(
      await inWhatIf(directory, { ...io, fail }, (recording) =>
        plan(recording, { file, range, flags }, io),
      ),
    );
  });
}

const HELP = `${POINT_HELP}

The command changes nothing and sends nothing. It prints its verdict, the edits, the warnings and
refusals of a reload, what would happen to the alerts that fire now, and who would have got more or
fewer pages in the replay. With -o md, it prints at most 40 lines for a review comment, also
after an error.

${ON_A_NODE_HELP}
The file is sent with its templates and rule files. Its files of secrets need not exist.

Exit codes (the first that applies):
  2  invalid command line, or the node has refused the request or its credential
  4  the node cannot be reached
  70 internal error: the replay could not reproduce the recorded history
  5  stored data is damaged
  1  a page would be lost, the file would be refused, or --strict has found a new warning
  3  the answer is incomplete
  0  no page would be lost

Examples:
  tocsin plan tocsin.yml
  tocsin plan /var/lib/tocsin tocsin.yml --from -30d
  tocsin plan tocsin.yml --base main.yml --strict -o md --url http://tocsin-1:9093`;

const EXITS: Readonly<Record<PlanDocument['verdict'], ExitCode>> = {
  refused: EXIT.refused,
  lost: EXIT.refused,
  warnings: EXIT.refused,
  incomplete: EXIT.unknown,
  ok: EXIT.ok,
};

async function plan(
  recording: Recording,
  {
    file,
    flags,
    range,
  }: { readonly file: string; readonly flags: PlanFlags; readonly range: WrittenRange },
  terminals: Terminals,
): Promise<ExitCode> {
  const span = await spanOf(recording, range, new Output(terminals.stderr));
  const present = await presentOf(recording, terminals);
  const { after, incomplete, kind, wanted, ...proposal } = await proposalOf(
    present,
    { file, base: flags.base },
    terminals,
  );
  const question = { ...span, ...flags, present, wanted };
  // A running node appends to the log meanwhile. An alert that recovers in these entries would seem to end by the edits.
  const untilPresent = limitedTo(recording, present.index);
  const replay = wanted.length === 0 ? null : await replayOf(untilPresent, question, terminals);
  const { checksLosingSeries, warnings: mistakes } =
    after === undefined
      ? { checksLosingSeries: [], warnings: [] }
      : await runInTurns(realClock, likelyMistakes(present.state, after, replay?.labels ?? []));
  const findings = {
    file,
    kind,
    base: flags.base ?? null,
    ...proposal,
    warnings: [...newWarnings(mistakes), ...proposal.warnings].sort(
      (a, b) => Number(b.isNew) - Number(a.isNew),
    ),
    checksLosingSeries,
    firing: after === undefined ? null : firingAlertsOf(present, after, replay?.stateNow ?? null),
    history: replay?.history ?? null,
    incomplete: [
      ...(terminals.behind === undefined ? [] : [BEHIND]),
      ...(replay?.incomplete ?? []),
      ...(incomplete?.() ?? []),
    ],
  };
  const document = withVerdict(findings, flags.strict === true);
  await new Output(terminals.stdout).lines(planLines(document, flags));
  return EXITS[document.verdict];
}

const BEHIND = 'this member may lack the newest entries of the log (hint: ask another member)';
const NO_CONFIGURATION =
  'the configuration in force is not known (hint: ask another member; tocsin check config needs no cluster)';

/** The end of the log, however late that is. */
const END = { kind: 'time', at: Number.MAX_SAFE_INTEGER } as const;

async function presentOf(recording: Recording, { stderr }: Terminals): Promise<Present> {
  const damages: string[] = [];
  const progress = new Progress(stderr, recording, null);
  const onProgress = (index: number): void => progress.at(index, 'reading the present state');
  const view = await stateAt(recording, END, { damages, onProgress });
  if (damages.length > 0) throw new CommandFailed(EXIT.corrupt, damages.join('\n'));
  if (view === null || view.state.config === null)
    throw new CommandFailed(EXIT.unknown, NO_CONFIGURATION);
  const { at, index, state, term } = view;
  let configuredAt = at;
  for await (const first of revisionsOf(recording, { damages })) {
    configuredAt = first.at;
    break;
  }
  return { at, index, state, term, configuredAt, now: Date.now() };
}
