/** Runs the what-if of `tocsin plan`, and keeps the parts of its result that a plan shows. */

import { EXIT } from '#base/exit.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Labels } from '#commands/labels.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { ChangeRefused, type RequestedChange } from '#replay/what-if/changes.ts';
import { QuietSeriesFinder } from '#replay/what-if/quiet-series/quiet-series.ts';
import { deferredSentence, lacksMemory } from '#replay/what-if/results/deferrals.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import type { State } from '#state/state.ts';
import type { Present } from '#tools/plan/proposal.ts';
import type { RangeFlags } from '../history/range-options.ts';
import { Progress } from '../history/replay-progress.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { Terminals } from '../shared/command-io.ts';
import { documentIn, TOLERANCE_MS } from './replay-what-if.ts';
import { unrecordedOf } from './what-if-print.ts';
import {
  coverageExitOf,
  STILL_WAITS,
  whatIfOver,
  type Span,
  type WhatIfResult,
} from './what-if-run.ts';

interface Question extends Span, RangeFlags {
  readonly present: Present;
  readonly wanted: readonly RequestedChange[];
  readonly allSeries?: true;
}

interface Replay extends Pick<PlanDocument, 'history' | 'incomplete'> {
  /** The labels of the alerts that were notified. */
  readonly labels?: Iterable<Labels>;
  /** The state with the edits after the last entry of the log. Null if the range ends earlier. */
  readonly stateNow?: State | null;
}

const DEFAULT_RANGE_MS = 7 * DAY_MS;

const PARTLY_UNKNOWN =
  'the log lacks a part of the range, so that part was not replayed (hint: tocsin replay names that part; choose another range with --from)';

export async function replayOf(
  recording: Recording,
  question: Question,
  { stderr }: Terminals,
): Promise<Replay> {
  const { allSeries, end, present, tz, wanted } = question;
  const last = Math.min(end, Math.max(present.at, recording.quietUntil ?? 0));
  const asked = question.from === undefined ? last - DEFAULT_RANGE_MS : question.start;
  // The history of a young cluster is complete, although it is shorter than the range.
  const isYoung = (recording.segments[0] ?? 1) === 1 && asked < present.configuredAt;
  const span = { start: isYoung ? -Infinity : asked, end };
  const progress = new Progress(stderr, recording, { kind: 'time', at: last });
  let result: WhatIfResult;
  try {
    result = await whatIfOver(recording, {
      ...span,
      wanted,
      toleranceMs: TOLERANCE_MS,
      finder: allSeries ? undefined : new QuietSeriesFinder(recording),
      onProgress: (index, pass) => progress.at(index, pass),
    });
  } catch (error) {
    if (!(error instanceof ChangeRefused)) throw error;
    const hint = 'begin later with --from';
    return {
      history: null,
      incomplete: [`the edits cannot be replayed: ${error.message} (hint: ${hint})`],
    };
  } finally {
    progress.clear();
  }
  const { differences, run } = result;
  if (run.fault !== null)
    throw new CommandFailed(EXIT.fault, `the proof failed, so there is no answer: ${run.fault}`);
  const coverage = coverageExitOf(run, span);
  if (coverage === EXIT.corrupt) throw new CommandFailed(coverage, run.replay.damages.join('\n'));
  const about = {
    ...span,
    directory: '',
    zone: tz ?? null,
    wanted,
    model: 'recorded',
    outages: [],
  } as const;
  const {
    lostIncidents: all,
    pages,
    people = [],
    receivers,
  } = documentIn(recording, result, about);
  // B has no results for some edited Prometheus rules. Their alerts are then not known, rather than lost.
  const isUnknown = (alert: string): boolean => run.unrecordedRules.has(alert.split(' ')[0] ?? '');
  const lostIncidents = all.filter(
    ({ alertCount, alerts }) => alertCount > alerts.length || !alerts.every(isUnknown),
  );
  const first = Math.min(
    last,
    isYoung ? present.configuredAt : Math.max(asked, run.replay.knownAt),
  );
  const [from = '', to = ''] = [first, last].map((at) => timeText(recording.clock.wallTimeOf(at)));
  const newIncidents = differences.newIncidents.map((each) => ({
    ...each,
    at: timeText(recording.clock.wallTimeOf(each.at)),
  }));
  return {
    history: {
      from,
      to,
      people,
      receivers,
      lostIncidents,
      newIncidents,
      differences: pages.length,
    },
    incomplete: [
      ...(coverage === EXIT.ok ? [] : [PARTLY_UNKNOWN]),
      ...unrecordedOf(run),
      ...run.deferred.filter(lacksMemory).map(deferredSentence),
      ...(differences.mayLose ? [`with the edits, ${STILL_WAITS}`] : []),
    ],
    labels: Iterator.from(run.messages.a).flatMap(({ alerts }) =>
      alerts.map(({ labels }) => labels),
    ),
    stateNow: end === Infinity ? run.stateOfB : null,
  };
}
