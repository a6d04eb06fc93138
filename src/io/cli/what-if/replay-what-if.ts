/**
 * `tocsin what-if DATA-DIR` shows which notifications would have been sent with another configuration,
 * without a silence, or with a receiver that is down. A is the recorded history, and B is the simulated one.
 *
 * The command proves that the simulation without the change reproduces the recorded history. If that proof fails, it
 * prints no result. The exit code is 0 only if the whole range is known and nothing would differ.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { VERSION } from '#base/version.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { AlertFilter } from '#replay/timeline/alert-filter.ts';
import { documentOf } from '#replay/what-if/document.ts';
import { QuietSeriesFinder } from '#replay/what-if/quiet-series/quiet-series.ts';
import { lacksMemory } from '#replay/what-if/results/deferrals.ts';
import { isTo } from '#replay/what-if/results/messages.ts';
import { AFTER_MS, type WhatIf } from '#replay/what-if/what-if.ts';
import type { WhatIfDocument } from '#service/api/what-if.ts';
import { MISFIT } from '#tools/plan/file-edits.ts';
import { clockOf, type ZoneFlag } from '../history/range-options.ts';
import { receiverProblem } from '../history/receiver-names.ts';
import { Progress } from '../history/replay-progress.ts';
import type { Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { queryOf, type WhatIfQuery, type WhatIfFlags } from './what-if-options.ts';
import {
  filterByText,
  inZone,
  proofLines,
  reportLines,
  undecidedOf,
  unknownOf,
} from './what-if-print.ts';
import {
  coverageExitOf,
  spanOf,
  whatIfOver,
  inWhatIf,
  orUsageError,
  type Span,
  type WhatIfResult,
} from './what-if-run.ts';

export interface WhatIfArgs extends WrittenRange {
  readonly directory: string;
  readonly flags: WhatIfFlags & ZoneFlag;
}

/** The default of `--tolerance` in a what-if. Notifications that are closer in time than this count as simultaneous. */
export const TOLERANCE_MS = 1_000;

export function replayWhatIf(args: WhatIfArgs, terminals: Terminals): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  return inWhatIf(args.directory, terminals, async (recording) => {
    const span = await spanOf(recording, args, stderr);
    const context = { clock: clockOf(args.flags), end: span.end, files: terminals.files };
    const query = orUsageError(await queryOf(recording, args.flags, context));
    return runAndPrint(recording, { ...args, query, ...span }, terminals);
  });
}

interface About extends Span, Pick<WhatIfQuery, 'fileEdits' | 'model' | 'outages' | 'wanted'> {
  readonly directory: string;
  readonly zone: string | null;
}

/** Returns the document of a what-if, with the times of the wall clock. */
export function documentIn(
  { clock, clusterId }: Recording,
  result: WhatIfResult,
  about: About,
): WhatIfDocument {
  const { differences, receivers, run } = result;
  const whole = documentOf(run, differences, {
    ...about,
    build: VERSION,
    node: process.version,
    tz: about.zone,
    clusterId,
    from: about.start,
    to: about.end,
    modelled: receivers.modelled,
    assumed: receivers.assumed,
    unknown: [
      ...unknownOf(run, receivers, about),
      ...undecidedOf(differences),
      ...(about.fileEdits?.hasMisfit ? [MISFIT] : []),
    ],
  });
  const { change, pages, unknown } = clock.inWallTime(whole);
  return {
    ...clock.inWallTime(whole),
    ...clock.sentencesInWallTime({ change, unknown }),
    pages: pages.map((each) => ({ ...each, because: clock.sentencesInWallTime(each.because) })),
  };
}

async function runAndPrint(
  recording: Recording,
  args: WhatIfArgs & Span & { readonly query: WhatIfQuery },
  terminals: Terminals,
): Promise<ExitCode> {
  const { query, end, flags, start } = args;
  const { output: format, tolerance: toleranceMs = TOLERANCE_MS, tz: zone = null } = flags;
  const stderr = new Output(terminals.stderr);
  const progress = new Progress(terminals.stderr, recording, { kind: 'time', at: end + AFTER_MS });
  const alertFilter = flags.alert === undefined ? undefined : new AlertFilter(flags.alert);
  const result = await whatIfOver(recording, {
    wanted: query.wanted,
    outcomes: query,
    start,
    end,
    warmUpMs: flags.warmUp,
    toleranceMs,
    includesAllTypes: flags.senders === 'all',
    receiver: flags.receiver,
    alertFilter,
    finder: flags.allSeries ? undefined : new QuietSeriesFinder(recording),
    onProgress: (index, pass) => progress.at(index, pass),
  });
  progress.clear();
  const { differences, run } = result;
  if (run.fault !== null) {
    await stderr.lines([
      `error: the proof failed, so there is no answer: ${run.fault}`,
      FAULT_HINT,
    ]);
    return EXIT.fault;
  }
  const isKnown = coverageExitOf(run, args) === EXIT.ok;
  const unused = query.edits.filter(({ hasApplied }) => !hasApplied());
  // An edit that was never applied is an error, unless the range lies before the log and so has no configuration at
  // all.
  if (unused.length > 0 && end >= run.replay.knownAt) {
    const texts = unused.map(({ wanted }) => (wanted.kind === 'edit' ? wanted.text : ''));
    return stderr.fail(
      EXIT.usage,
      `no configuration of the range has what is to be changed: ${texts.join(', ')}`,
    );
  }
  const { endedAt } = run.replay;
  const last = Math.min(end, endedAt);
  const isLate = query.wanted.some((each) => each.kind === 'config' && (each.from ?? 0) > last);
  if (isLate && isKnown) {
    const message = `--config begins after the end of the ${end < endedAt ? 'range' : 'log'}`;
    return stderr.fail(EXIT.usage, `${message} (hint: name a point up to ${timeText(last)})`);
  }
  for (const { receiver } of query.outages) {
    const isNotified = [...run.messages.a, ...run.messages.b].some((each) => isTo(each, receiver));
    const problem = receiverProblem(receiver, [run.replay.state, run.stateOfB]);
    if (!isNotified && problem !== null) return stderr.fail(EXIT.usage, problem);
  }
  const document = filterByText(
    documentIn(recording, result, { ...args, ...query, zone }),
    flags.text,
  );
  const { receiver } = flags;
  if (receiver !== undefined && document.receivers.length === 0) {
    const problem = receiverProblem(receiver, [run.replay.state, run.stateOfB]);
    if (problem !== null) return stderr.fail(EXIT.usage, problem);
  }
  if (alertFilter?.size === 0 && isKnown) {
    const message = 'no alert that --alert names fired in A or in B';
    const hint = 'tocsin replay --what firing lists the alerts that fired in A';
    return stderr.fail(EXIT.usage, `${message} (hint: ${hint})`);
  }
  const overdue = differences.overdue.length;
  if (flags.verbose ?? !isKnown) await stderr.lines(recording.remarks);
  await new Output(terminals.stdout).lines(
    reportLines(document, { format, zone, width: terminals.stdout.columns, overdue, isKnown }),
  );
  await stderr.lines(proofLines(document).map((line) => inZone(line, zone)));
  await stderr.lines(run.replay.damages.map((damage) => `damaged: ${damage}`));
  await stderr.lines(document.unknown.map((each) => `note: ${inZone(each, zone)}`));
  const isStrict = flags.failIfLost !== true;
  const exit = exitOf(run, document, { start, end, isStrict });
  const isOpen = isStrict
    ? overdue > 0 || document.deferred.some(lacksMemory)
    : differences.mayLose;
  // The log has no results for some Prometheus rules. Differences may be due to that alone, so the answer is unknown.
  if (isKnown && run.unrecordedRules.size > 0) return EXIT.unknown;
  if (exit === EXIT.ok && run.ineffectiveSettings.size > 0) return EXIT.unknown;
  return exit === EXIT.ok && isOpen ? EXIT.unknown : exit;
}

const FAULT_HINT =
  'This is a fault of Tocsin: please report it with the range, and the log if you can.';

function exitOf(
  run: WhatIf,
  { lost, pages }: WhatIfDocument,
  { isStrict, ...span }: Span & { readonly isStrict: boolean },
): ExitCode {
  const known = coverageExitOf(run, span);
  if (known !== EXIT.ok) return known;
  return (isStrict ? pages.length : lost.length) === 0 ? EXIT.ok : EXIT.refused;
}
