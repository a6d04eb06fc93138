/**
 * Finds the steps that an instance has yet to be evaluated on, and prepares their evaluations. Nothing here changes the
 * state, so the fold and all views see the same steps.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { Instance, Progress } from '#state/tables/conditions.ts';
import type { Resumptions } from '#state/time/gaps.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { Aggregate } from '../conditions/formula.ts';
import { resultOfLevel } from '../conditions/levels.ts';
import { READ_AT } from '../windows/samples.ts';
import {
  closesInSilenceAt,
  closingOf,
  frontOf,
  paceOf,
  sendersTime,
  type Closing,
  type Front,
} from './closing.ts';
import type { AggregateResult, Context, Step } from './context.ts';
import { StepEvaluation } from './evaluation.ts';
import type { InputSeries, Pace } from './input-series.ts';
import { FAR_MS, JITTER_MS, MINUTE_MS, SECOND_MS, stepEndAt } from './intervals.ts';
import type { StepRules } from './rules.ts';
import { traitsOf } from './traits.ts';
import type { Variant } from './variants.ts';
import { withWorstVariant } from './worst-variant.ts';

/** The series of an instance at the listening time `now`. */
export interface Sources {
  readonly compiled: CompiledExpressionCheck;
  readonly inputs: readonly InputSeries[];
  readonly now: number;
  readonly gaps: Resumptions;
  readonly rules: StepRules;
  /** See `carbonFlowedAt`. It is set only in the fold, and only for a check that counts the events of statsd. */
  readonly flowedAt?: number | undefined;
  readonly variants?: readonly Variant[];
  /** The results of functions over series that all instances share, keyed by the step. */
  readonly shared?: Map<string, Map<Aggregate, AggregateResult>>;
}

/** Where the steps of an instance stand. */
export interface Course {
  readonly closing: Closing;
  /** The end of the newest closed step. */
  readonly closed: number;
  readonly front: Front;
  readonly pace: Pace;
  /** The progress before this evaluation. Its step is the last step that was evaluated, or precedes the first. */
  readonly progress: Progress;
  /** Whether the senders' clocks have gone back, so that the steps begin again. */
  readonly isRewound: boolean;
}

/** The progress of an instance whose series have had no point. */
export const NOT_BEGUN: Progress = { closed: 0, born: 0, valuedAt: 0 };

const PAIRING_MS = 90_000;

/** Returns null if the check has no steps, or if no series of the instance has had a point. */
export function* courseOf(
  { compiled, flowedAt, gaps, inputs, now, rules }: Sources,
  instance: Instance,
): Interruptible<Course | null> {
  const front = traitsOf(compiled).usesSteps ? frontOf(inputs) : null;
  if (front === null) return null;
  const pace = paceOf(compiled, inputs, rules);
  const before = instance.progress?.closed === 0 ? undefined : instance.progress;
  // This happens if a clock is set back, if the step gets shorter, or if a spool follows steps that closed in silence.
  const isRewound = before !== undefined && before.closed > sendersTime(front, now) + pace.stepMs;
  const closing = yield* closingOf(
    compiled,
    inputs,
    front,
    pace,
    isRewound ? undefined : before,
    now,
    gaps,
    flowedAt,
  );
  if (before !== undefined && !isRewound) {
    // The first series to report may have a slow clock. So youth counts from the newest of the first points.
    const isFirstRound = front.newest - before.born < FAR_MS && !inputs.some(hasSecondPoint);
    const progress = isFirstRound ? { ...before, born: front.newest } : before;
    return { closing, closed: closing.closed, front, pace, progress, isRewound };
  }
  const { hadValue, progress: marker, startedAt } = instance;
  const valuedAt = front.heardAt;
  let progress: Progress;
  if (before !== undefined) {
    progress = {
      closed: closing.closed - pace.stepMs,
      born: Math.min(before.born, front.newest),
      valuedAt,
    };
  } else if (hadValue && marker === undefined) {
    // A calm instance of one series stores no progress, and neither does an older reducer version.
    const born = sendersTime(front, now) - (now - startedAt);
    // An older reducer version may have evaluated the newest points already. An earlier step must not undo its result.
    const closed = traitsOf(compiled).hasOneSeries
      ? closing.closed
      : Math.max(closing.closed, closing.reached);
    progress = { closed, born, valuedAt, counted: closed };
  } else if (inputs.every((each) => wasKnownBefore(each, startedAt))) {
    // An edit has created the instance from series that other checks had kept. These may have dropped older points.
    progress = { closed: closing.closed, born: 0, valuedAt };
  } else {
    const oldest = Math.min(...inputs.map((each) => each.oldest));
    progress = { closed: stepEndAt(oldest, pace.stepMs), born: front.newest, valuedAt };
  }
  return {
    closing,
    closed: Math.max(closing.closed, progress.closed),
    front,
    pace,
    progress,
    isRewound,
  };
}

function hasSecondPoint({ suggestedMs }: InputSeries): boolean {
  return suggestedMs !== Infinity;
}

function wasKnownBefore({ hasUnread, latest }: InputSeries, startedAt: number): boolean {
  return !hasUnread && latest !== undefined && (latest[READ_AT] as number) < startedAt;
}

/**
 * Returns the listening time at which the step that ends at `end` is over on the senders' clocks. A minute without a
 * point ends a long step too, unless a window may still gain points in a step that is written.
 */
export function overAt(
  { check, formula }: CompiledExpressionCheck,
  { arrivedAt, newest }: Front,
  end: number,
): number {
  const longestMs = check.stepMs !== undefined && formula.windowMs > 0 ? Infinity : MINUTE_MS;
  return arrivedAt + Math.min(end + JITTER_MS - newest, longestMs);
}

/** Returns the listening time until which a new instance waits for a second point to show which points belong together. */
export function pairedAt({ arrivedAt, newest }: Front, born: number): number {
  return arrivedAt + born + PAIRING_MS - newest;
}

/** Describes the step that ends at `end`. `next` is the time of the first point after the step. */
export function* stepOf(
  { compiled, gaps, inputs, now, rules }: Sources,
  course: Course,
  end: number,
): Interruptible<Step & { readonly next: number }> {
  const {
    front,
    pace,
    progress: { born },
  } = course;
  const {
    bridgesGaps,
    countsEvents,
    hasLowerThreshold,
    keepsValueMs,
    noticesSilence,
    readsStatsd,
  } = traitsOf(compiled);
  const awaited: number[] = [];
  let hasPoint = false;
  let isEmpty = true;
  let isDropped = false;
  let isJoined = false;
  let next = Infinity;
  let last = -Infinity;
  let previous = -Infinity;
  let isInGap = false;
  for (const [i, input] of inputs.entries()) {
    const found = yield* input.surroundings(pace, end, keepsValueMs);
    // A counter that statsd leaves out is 0, so its last point must not add to a total. Under a lower threshold, a usual
    // gap must still page nobody.
    const isSilenceZero = (input.omitsZeros || readsStatsd) && !hasLowerThreshold;
    input.bridgesGaps = rules.realSenders && bridgesGaps[i] === true && !isSilenceZero;
    isInGap ||= end - found.last <= input.roundMs;
    hasPoint ||= found.hasPoint;
    isEmpty &&= !found.hasPoint && found.last < end - (compiled.formula.inputs[i]?.keepMs ?? 0);
    isDropped ||= found.isDropped;
    isJoined ||= found.hasNewSeries && input.knownMs !== Infinity && inputs.length > 1;
    next = Math.min(next, found.next);
    last = Math.max(last, found.last);
    previous = Math.max(previous, found.previous);
    if (course.closing.waits.length > 0 && input.rear < stepEndAt(front.newest, pace.stepMs))
      awaited.push(i);
  }
  const isUnpaired =
    inputs.length > 1 &&
    now < pairedAt(front, born) &&
    !inputs.some(hasSecondPoint) &&
    inputs.some(({ rear }) => rear <= front.newest - SECOND_MS);
  const isOver = end < course.closed || overAt(compiled, front, end) <= now;
  let cause: Step['cause'] = isJoined && !isOver ? 'step not over' : null;
  // `N of M` must not count one point of a slow sender once for each step in the gap after it.
  if (isInGap && !hasPoint && !countsEvents && compiled.check.among !== null) cause = 'no point';
  if (isUnpaired || isDropped) cause = isDropped ? 'dropped' : 'young';
  const { behindMsMax, delayMs, isWritten, stepMs } = pace;
  const isStalled =
    noticesSilence && now - front.heardAt > delayMs && end === course.closing.reached;
  const stallEndsAt = isStalled
    ? closesInSilenceAt(compiled, front, pace, end + stepMs, gaps)
    : null;
  return {
    stepMs,
    isWritten,
    delayMs,
    behindMsMax,
    end,
    // A step closes before its end if its points have come. Counting from end to end could thus cut `for` short.
    time: rules.realSenders && last >= end - stepMs ? last : end,
    previous,
    newest: front.newest,
    born,
    isOver,
    hasPoint,
    isEmpty,
    cause,
    next,
    awaited,
    stallEndsAt,
  };
}

/** Evaluates an instance on one step, and a second time if the result would change anything. */
export function* evaluationOn(
  sources: Sources,
  instance: Instance,
  step: Step | null,
): Interruptible<StepEvaluation> {
  const { compiled, gaps, rules, inputs, now, shared } = sources;
  const { variants = [] } = sources;
  let context: Context = { compiled, instance, inputs, now, gaps, step, rules };
  const sharedOf = (isFilled: boolean): Map<Aggregate, AggregateResult> | undefined => {
    if (shared === undefined || compiled.formula.aggregates.length === 0) return undefined;
    const key = `${step?.end ?? ''} ${step?.stepMs ?? ''} ${isFilled}`;
    return shared.get(key) ?? shared.set(key, new Map()).get(key);
  };
  if (step !== null && variants.length > 0)
    context = yield* withWorstVariant(context, step, variants, sharedOf(false));
  const evaluation = yield* new StepEvaluation(context).prepare(sharedOf(false));
  if (!mayChange(compiled, instance, evaluation)) return evaluation;
  const filled = yield* new StepEvaluation(context, true).prepare(sharedOf(true));
  filled.resultOf(compiled.formula);
  evaluation.hasCome(Math.max(filled.changesAt, now + 1));
  evaluation.filled = filled;
  return evaluation;
}

function mayChange(
  compiled: CompiledExpressionCheck,
  { alerts, presumed }: Instance,
  evaluation: StepEvaluation,
): boolean {
  const { check, formula } = compiled;
  // Without steps, only a window that is not full leaves a result open.
  if (!traitsOf(compiled).usesSteps) return formula.windowMs > 0;
  const { value, when } = evaluation.resultOf(formula);
  if (formula.stepWindows > 0 || presumed !== undefined) return true;
  return check.levels.some((_, level) => {
    const alert = alerts.find((each) => each.level === level);
    const result = resultOfLevel(check, level, value, when, alert);
    if (alert === undefined) return result === 1;
    if (result !== 1 || !alert.isInBreach || check.among !== null) return true;
    // A breach that goes on changes its alert only by completing `for`.
    const lastedMs = (evaluation.onStep?.end ?? Infinity) - (alert.breachStep ?? -Infinity);
    return alert.phase !== 'firing' && lastedMs >= check.forMs;
  });
}

/** Returns the evaluation of the newest closed step, as views show it. */
export function* newestEvaluation(
  sources: Sources,
  instance: Instance,
): Interruptible<StepEvaluation> {
  const course = yield* courseOf(sources, instance);
  return yield* evaluationOn(
    sources,
    instance,
    course && (yield* stepOf(sources, course, course.closed)),
  );
}
