/**
 * Evaluates an instance on each step that has closed since its last evaluation, and updates its alerts.
 *
 * Only the newest step fires or resolves an alert. The steps before it count for `for`, `N of M` and `held`. The exception
 * is a breach that ends within these steps: its alert fires, and lingers (`series/lingering.ts`).
 */

import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { visitRows } from '#state/store/visited.ts';
import { newInstance, type Instance, type Progress, type Wait } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import { endAlert } from '../../alerting/life-cycle/life-cycle.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { heldShiftedBy } from '../conditions/held-times.ts';
import {
  alertOfLevel,
  evaluateInstance,
  resultOfLevel,
  type Occasion,
  type Subject,
} from '../conditions/levels.ts';
import { HEARD_EVERY_MS } from '../troubles/heard-sources.ts';
import { closesInSilenceAt, reachedBy, stepMsOf } from './closing.ts';
import {
  courseOf,
  evaluationOn,
  NOT_BEGUN,
  overAt,
  pairedAt,
  stepOf,
  type Course,
  type Sources,
} from './course.ts';
import type { StepEvaluation } from './evaluation.ts';
import { FAR_MS, stepEndAt } from './intervals.ts';
import type { StepRules } from './rules.ts';
import { traitsOf } from './traits.ts';

/** The most steps that one evaluation catches up on. Older steps are skipped. */
const STEPS_MAX = 128;

/** Returns the new row, and the listening time at which to evaluate the instance again if no reading arrives. */
export function* advance<Row extends Instance>(
  tx: Transaction,
  subject: Subject,
  sources: Sources,
  before: Row,
  occasion: Occasion,
): Interruptible<readonly [row: Row, deadline: number]> {
  const { compiled, inputs } = sources;
  const course = yield* courseOf(sources, before);
  if (course === null) return yield* evaluateWithoutSteps(tx, subject, sources, before, occasion);
  const { closed, closing, front, pace, progress } = course;
  const { stepMs } = pace;
  const { hasOneSeries } = traitsOf(compiled);
  let row = withProgress(
    course.isRewound ? rewound(before, course, sources.rules) : before,
    progress,
  );
  let end = progress.closed;
  // The last step is evaluated again first, because a late point may have changed it.
  if (
    closed > end &&
    (end !== before.progress?.closed || (hasOneSeries && compiled.check.stepMs === undefined))
  )
    end = stepEndAt(end, stepMs) + stepMs;
  end =
    occasion === 'start' ? closed : Math.min(closed, Math.max(end, closed - STEPS_MAX * stepMs));
  for (;;) {
    visitRows(compiled.formula.cost);
    const step = yield* stepOf(sources, course, end);
    const evaluation = yield* evaluationOn(sources, row, step);
    if (occasion === 'start') row = evaluateInstance(tx, subject, row, evaluation, occasion);
    else row = evaluateStep(tx, subject, row, evaluation, course);
    if (end === closed) {
      row = withProgress(row, progressAfter(row.progress ?? progress, closed, closing.waits));
      const deadline = Math.min(
        evaluation.changesAt,
        closing.changesAt,
        silenceDeadline(sources, row, course),
      );
      const only = hasOneSeries && inputs[0]?.all.length === 1 ? inputs[0].latest : undefined;
      const isImplied =
        only !== undefined &&
        isCalm(row) &&
        row.progress?.valuedAt === front.heardAt &&
        reachedBy(only, stepMsOf(compiled, only)) === closed;
      return [isImplied ? withoutProgress(row) : row, deadline];
    }
    // The steps of a gap all have the same value, so only the first and the last of them are evaluated.
    const isCounted = compiled.formula.stepWindows > 0 || compiled.check.among !== null;
    const isSkipping = step.isEmpty && step.next !== Infinity && !isCounted;
    const last = isSkipping ? stepEndAt(step.next, stepMs) : 0;
    end = Math.min(closed, Math.max(last, stepEndAt(end, stepMs) + stepMs));
    yield;
  }
}

function progressAfter(
  { born, counted, valuedAt }: Progress,
  closed: number,
  waits: readonly Wait[],
): Progress {
  return {
    closed,
    born,
    valuedAt,
    ...(counted !== undefined && { counted }),
    ...(waits.length > 0 && { waits }),
  };
}

/** Moves an instance back to the step `closed`. `for` and `held` keep the time that they have lasted. */
function rewound<Row extends Instance>(row: Row, { closed, front }: Course, rules: StepRules): Row {
  // A step that has got shorter explains a small move. The senders' clocks have not changed then, so all times stay valid.
  if (rules.realSenders && (row.progress?.closed ?? 0) - front.newest <= FAR_MS) return row;
  if (row.held.length + row.alerts.length === 0) return withWindows(row, undefined, undefined);
  const ms = closed - (row.progress?.closed ?? closed);
  const held = heldShiftedBy(row.held, ms);
  const alerts = row.alerts.map((each) =>
    each.breachStep === undefined ? each : { ...each, breachStep: each.breachStep + ms },
  );
  return withWindows({ ...row, held, alerts }, undefined, undefined);
}

/** Evaluates a check that has no steps, or an instance whose series have had no point. */
function* evaluateWithoutSteps<Row extends Instance>(
  tx: Transaction,
  subject: Subject,
  sources: Sources,
  before: Row,
  occasion: Occasion,
): Interruptible<readonly [row: Row, deadline: number]> {
  const { check, formula } = sources.compiled;
  const isMarked = traitsOf(sources.compiled).usesSteps && (before.hadValue || check.isNamed);
  let row = isMarked ? withProgress(before, NOT_BEGUN) : before;
  const evaluation = yield* evaluationOn(sources, row, null);
  // An instance without captures outlives its series. Its alerts end with the last series, unless they report a lack.
  if ((before.progress?.closed ?? 0) !== 0 && sources.inputs.every(({ all }) => all.length === 0)) {
    const { value, when } = evaluation.resultOf(formula);
    const ended = row.alerts.filter(
      (each) =>
        check.noData !== 'fire' && resultOfLevel(check, each.level, value, when, each) !== 1,
    );
    for (const alert of ended)
      endAlert(tx, alertOfLevel(subject, alert), alert.phase, 'series forgotten');
    row = { ...row, alerts: row.alerts.filter((each) => !ended.includes(each)) };
  }
  return [evaluateInstance(tx, subject, row, evaluation, occasion), evaluation.changesAt];
}

/** Whether an instance has had a value, and has no alert. */
export function isCalm({ alerts, hadValue, presumed }: Instance): boolean {
  return hadValue && alerts.length === 0 && presumed === undefined;
}

/** Whether silence could start a breach. A total that only has an upper threshold can only recover in silence. */
export function needsTimerWhenCalm(compiled: CompiledExpressionCheck): boolean {
  const { check, quiet } = compiled;
  return check.noData === 'fire' || (traitsOf(compiled).noticesSilence && quiet?.low !== -Infinity);
}

function evaluateStep<Row extends Instance>(
  tx: Transaction,
  subject: Subject,
  before: Row,
  evaluation: StepEvaluation,
  { closed, front, progress: first }: Course,
): Row {
  const { check, formula } = subject.compiled;
  const { value, when } = evaluation.resultOf(formula);
  const end = evaluation.onStep?.end ?? closed;
  let progress = before.progress ?? first;
  const occasion = progress.counted === end ? 'revision' : 'reading';
  for (let level = 0; level < check.levels.length; level++) {
    const alert = before.alerts.find((each) => each.level === level);
    if (Number.isNaN(resultOfLevel(check, level, value, when, alert))) continue;
    if (progress.valuedAt !== front.heardAt) progress = { ...progress, valuedAt: front.heardAt };
    const cause = evaluation.openCause(check, level, alert);
    if (cause === 'step not over') evaluation.hasCome(overAt(subject.compiled, front, end));
    if (evaluation.onStep?.cause === 'young') evaluation.hasCome(pairedAt(front, progress.born));
    if (cause === null && check.among !== null) progress = { ...progress, counted: end };
  }
  // With `keep_firing_for`, a breach that is over still deserves its alert.
  const isPast = end < closed && check.keepFiringMs === 0;
  const row = evaluateInstance(
    tx,
    subject,
    withProgress(before, progress),
    evaluation,
    occasion,
    isPast,
  );
  if (formula.stepWindows === 0 || evaluation.lacksSeries || evaluation.onStep?.cause !== null)
    return row;
  return withWindows(row, evaluation.stepWindows, evaluation.filled?.stepWindows);
}

/**
 * Returns the listening time at which the next step closes if all series stay silent. Returns Infinity if such a step
 * cannot change an alert, so that most instances need no timer.
 */
function silenceDeadline(
  { compiled, flowedAt, gaps, inputs, now }: Sources,
  row: Instance,
  { closed, front, pace }: Course,
): number {
  const { check, formula } = compiled;
  const { hasOneSeries, keepsValueMs, noticesSilence } = traitsOf(compiled);
  const matters =
    isCalm(row) && row.held.length === 0
      ? needsTimerWhenCalm(compiled)
      : check.noData !== 'keep' || noticesSilence || keepsValueMs > 0;
  // After this long, all windows are empty, and every count of steps is complete.
  const countedMs = check.forMs + (3 + (check.among?.readings ?? 0)) * pace.stepMs;
  // A series with a few long gaps can be gone up to three times as late as its mean gap suggests.
  let goneMs = FAR_MS;
  for (const each of hasOneSeries ? [] : inputs)
    goneMs = Math.max(goneMs, 3 * each.newSeriesGoneMs);
  const lastingMs =
    keepsValueMs + Math.max(formula.windowMs, goneMs) + formula.longestMs + countedMs;
  if (!matters || closed > front.newest + lastingMs) return Infinity;
  const next = stepEndAt(closed, pace.stepMs) + pace.stepMs;
  const closesAt = Math.max(now + 1, closesInSilenceAt(compiled, front, pace, next, gaps));
  // Other readings can end the wait early, but they do not evaluate this instance.
  return flowedAt === undefined ? closesAt : Math.min(closesAt, now + HEARD_EVERY_MS);
}

export function withProgress<Row extends Instance>(row: Row, progress: Progress): Row {
  if (row.progress === progress) return row;
  return { ...row, progress };
}

function withoutProgress<Row extends Instance>({ progress: _progress, ...row }: Row): Row {
  // A copy that begins with this literal has a compact shape, which all such rows share.
  return Object.assign(newInstance(row.startedAt), row) as Instance as Row;
}

function withWindows<Row extends Instance>(
  { filledWindows: _filled, stepWindows: _real, ...row }: Row,
  stepWindows: Instance['stepWindows'],
  filledWindows: Instance['stepWindows'],
): Row {
  const differs = filledWindows !== undefined && !isSameData(filledWindows, stepWindows);
  const windows = { ...(stepWindows && { stepWindows }), ...(differs && { filledWindows }) };
  return Object.assign({}, row, windows) as Instance as Row;
}
