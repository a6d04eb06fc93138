/**
 * Evaluates a formula once for one instance, under reducer versions 8 and 9.
 *
 * It always evaluates both sides of an operator,
 * because each `held` must see every result, and each term must report when its value will change.
 */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Instance, LevelAlert } from '#state/tables/conditions.ts';
import { endOfWait, RETURN_MS, type Resumptions } from '#state/time/gaps.ts';
import { silentSince, type Evaluation, type SeriesOfInput } from '../conditions/evaluation.ts';
import { TIME_FUNCTIONS_MAX } from '../conditions/expression.ts';
import { DOUBTS } from '../conditions/formula-result.ts';
import { isNumber, type Aggregate, type Formula, type Term } from '../conditions/formula.ts';
import { addPairs } from '../conditions/held-times.ts';
import { applyOperator, decidesAlone } from '../conditions/operators.ts';
import { EMPTY_STEP_WINDOW, endOfPointsUntil, hasPointTimes, pointsAt } from '../windows/layout.ts';
import {
  accumulate,
  medianOf,
  NEVER,
  READ_AT,
  READING,
  resultOf,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { valueOfBuckets } from './buckets.ts';
import { overtakenWaitMs, withPoint } from './points.ts';
import {
  isOpenResult,
  leftOpen,
  type RangedResult,
  rangeBetween,
  rangeOfIncomplete,
  rangeOfOperator,
  type Range,
} from './ranges.ts';
import type { Positions } from './steps.ts';
import { emptyAfterMs, hasSkippedPoint, isIncomplete, valueOfPoints } from './values.ts';

/** The result of a function over series. */
export interface AggregateResult {
  readonly value: number;
  readonly range: Range;
  readonly isIncomplete: boolean;
  readonly changesAt: number;
  readonly doubts: number;
}

/** The step for which an evaluation is made. Such an evaluation adds a point to each window over an expression. */
export interface Step {
  /** The point time of the step. Later points of the inputs are ignored. */
  readonly time: number;
  readonly pollMs: number;
  readonly logTime: number;
}

/** The number of series to evaluate between two yields. They take about a millisecond. */
const SERIES_PER_YIELD = 2_048;

const NOTHING_HELD: readonly number[] = [];

export class LegacyEvaluation implements Evaluation {
  readonly onStep = null;
  changesAt = Infinity;
  hasMissed = false;
  /** The samples of each input, or undefined for an input without a series. */
  readonly samples: (Samples | undefined)[];
  /** Tells which series are held back at an earlier step. Null if no series can wait for another. */
  positions: Positions | null = null;
  step: Step | null = null;
  /** Whether totals over series count as incomplete in a new instance, which may not know all its series yet. */
  awaitsSeries = false;
  /** The windows over expressions, including the points that this evaluation added for {@link step}. */
  stepWindows: readonly Samples[] | undefined;
  readonly #staleAfterMs: number;
  readonly #instance: Instance;
  readonly #now: number;
  readonly #gaps: Resumptions;
  #result: RangedResult | null = null;
  #results: AggregateResult[] | null = null;
  #held: number[] | null = null;
  /** The key and start time of each `held` whose duration has elapsed, but whose expression has no value now. */
  #lasted: number[] | null = null;
  #heldBefore: Map<number, number> | null = null;
  /** The id of the series that a function over series is visiting, or -1 outside such a function. */
  #series = -1;
  /** The doubts about the terms evaluated so far. */
  #doubts = 0;
  /** `#range` and `#isIncomplete` describe the term that was evaluated last (see `ranges.ts`). */
  #range: Range = null;
  #isIncomplete = false;
  /** One bit for each window over an expression, set once this evaluation has computed the expression. */
  #steppedSlots = 0;
  /** One bit for each window over an expression, set if the expression is an incomplete total. */
  #incompleteSlots = 0;
  /** The work since the last yield: the number of series, weighted by the cost of the formula. */
  #work = 0;

  /** `now` is a listening time. */
  constructor(
    staleAfterMs: number,
    instance: Instance,
    now: number,
    samples: (Samples | undefined)[],
    gaps: Resumptions = {},
  ) {
    this.#gaps = gaps;
    this.#staleAfterMs = staleAfterMs;
    this.#instance = instance;
    this.#now = now;
    this.samples = samples;
    this.stepWindows = instance.stepWindows;
  }

  heldAfter(keepsLasted: boolean): readonly number[] {
    const before = this.#instance.held;
    const held = this.#held ?? NOTHING_HELD;
    const after = keepsLasted && this.#lasted !== null ? held.concat(this.#lasted) : held;
    const isSame = before.length === after.length && before.every((each, i) => each === after[i]);
    return isSame ? before : after;
  }

  fork(): LegacyEvaluation {
    const copy = new LegacyEvaluation(this.#staleAfterMs, this.#instance, this.#now, [
      ...this.samples,
    ]);
    copy.positions = this.positions;
    copy.#results = this.#results;
    copy.#heldBefore = this.#heldBefore;
    return copy;
  }

  select(input: number, id: number, samples: Samples | undefined): void {
    this.#series = id;
    this.samples[input] = samples;
  }

  /**
   * Computes the functions over series. Call it before {@link valueOf}. `shared` caches the results that all instances
   * share.
   */
  *aggregate(
    { aggregates, cost }: Formula,
    seriesOf: SeriesOfInput,
    shared?: Map<Aggregate, AggregateResult>,
  ): Interruptible<void> {
    const { held } = this.#instance;
    for (let from = 0; from < held.length; from += 2 * SERIES_PER_YIELD) {
      if (from > 0) yield;
      addPairs((this.#heldBefore ??= new Map()), held.slice(from, from + 2 * SERIES_PER_YIELD));
    }
    const results: AggregateResult[] = (this.#results = []);
    for (const aggregate of aggregates) {
      const result = shared?.get(aggregate) ?? (yield* this.#over(aggregate, seriesOf, cost));
      if (aggregate.isShared) shared?.set(aggregate, result);
      results.push(result);
      this.changesAt = Math.min(this.changesAt, result.changesAt);
    }
  }

  *#over(
    { input, name, of }: Aggregate,
    seriesOf: SeriesOfInput,
    cost: number,
  ): Interruptible<AggregateResult> {
    const outside = this.samples[input];
    const values: number[] = [];
    let total = 0;
    let low = 0;
    let high = 0;
    let weight = 0;
    let incomplete = 0;
    this.#doubts = 0;
    for (const [id, samples] of seriesOf(input)) {
      this.#work += cost;
      if (this.#work > SERIES_PER_YIELD) {
        this.#work = 0;
        yield;
      }
      this.#series = id;
      this.samples[input] = samples;
      const value = this.valueOf(of);
      if (Number.isNaN(value)) continue;
      if (name === 'median') values.push(value);
      if (this.#isIncomplete) incomplete++;
      low = accumulate(name, low, weight, this.#range?.[0] ?? value);
      high = accumulate(name, high, weight, this.#range?.[1] ?? value);
      total = accumulate(name, total, weight++, value);
    }
    if (this.#series === -1) this.#doubts |= DOUBTS.unread;
    this.#series = -1;
    this.samples[input] = outside;
    const ordered = name === 'median' ? yield* sortInterruptibly(values, (a, b) => a - b) : null;
    return {
      value: ordered ? medianOf(weight, (rank) => ordered[rank]) : resultOf(name, total, weight),
      range: rangeBetween(resultOf(name, low, weight), resultOf(name, high, weight)),
      // One incomplete window among many does not make the result incomplete. Otherwise a fleet whose hosts come and go
      // would never alert.
      isIncomplete:
        name !== 'count' && incomplete > 0 && (2 * incomplete >= weight || name === 'min'),
      changesAt: this.changesAt,
      doubts: this.#doubts,
    };
  }

  resultOf(formula: Formula): RangedResult {
    this.#doubts = 0;
    const value = this.valueOf(formula.value);
    const ofValue = this.#doubts;
    const isValueIncomplete = this.#isIncomplete;
    const rangeOfValue = this.#range;
    this.#doubts = 0;
    const when = formula.when === null ? 1 : this.valueOf(formula.when);
    const result = {
      value,
      when,
      doubts: when === 0 ? this.#doubts : ofValue,
      isIncomplete: isValueIncomplete,
      rangeOfValue,
      rangeOfWhen: formula.when === null ? null : this.#range,
    };
    return (this.#result = this.positions?.mixesSteps(this) === true ? leftOpen(result) : result);
  }

  openCause(check: ExpressionCheck, level: number, before: LevelAlert | undefined): 'young' | null {
    return this.#result !== null && isOpenResult(check, level, this.#result, before)
      ? 'young'
      : null;
  }

  isWithoutData(hadValue: boolean): boolean {
    return hadValue || this.hasCome(this.#instance.startedAt + this.#staleAfterMs);
  }

  valueOf(term: Term): number {
    this.#range = null;
    this.#isIncomplete = false;
    switch (term.kind) {
      case 'number':
        return term.value;
      case 'input':
        return this.#readingOf(this.samples[term.input]);
      case 'not':
        return this.#withConstant('==', this.valueOf(term.of), 0);
      case 'negate':
        return this.#withConstant('*', this.valueOf(term.of), -1);
      case 'abs':
        return this.#absolute(this.valueOf(term.of));
      case 'binary':
        return this.#binary(term);
      case 'window':
        return this.valueOfWindow(this.samples[term.input], term.window);
      case 'overSteps':
        return this.#overSteps(term);
      case 'missing': {
        const readAt = this.samples[term.input]?.[READ_AT] ?? NEVER;
        const isMissing = this.#isOver(
          readAt === NEVER ? silentSince(this.#instance) : readAt,
          term.ms,
        );
        this.hasMissed ||= isMissing;
        if (!isMissing && readAt < this.#instance.startedAt) this.#doubts |= DOUBTS.tooEarly;
        return Number(isMissing);
      }
      case 'held':
        return this.#hold(term.slot, this.valueOf(term.of), term.ms);
      case 'aggregate':
        return this.#aggregated(term);
      case 'default': {
        const value = this.valueOf(term.of);
        if (!Number.isNaN(value)) return value;
        this.#range = null;
        this.#isIncomplete = false;
        return term.value;
      }
    }
  }

  isHeldBack(samples: Samples): boolean {
    return hasPointTimes(samples) && this.#endOf(samples) < samples.length;
  }

  /** Returns the position after the newest point of the series that this evaluation may use. */
  #endOf(samples: Samples): number {
    if (this.positions === null && this.step === null) return samples.length;
    const heldAt = this.positions?.heldAt(samples, this) ?? Infinity;
    return endOfPointsUntil(samples, Math.min(heldAt, this.step?.time ?? Infinity));
  }

  #readingOf(samples: Samples | undefined): number {
    if (!this.#isRead(samples)) return NaN;
    if (this.#isOver(this.#lastArrivalOf(samples) + 1, this.#staleAfterMs)) return NaN;
    if (!hasPointTimes(samples)) return samples[READING] as number;
    const end = this.#endOf(samples);
    return end === pointsAt(samples) ? NaN : (samples[end - 1] as number);
  }

  valueOfWindow(samples: Samples | undefined, window: Window): number {
    const empty = resultOf(window.name, 0, 0);
    if (!this.#isRead(samples)) {
      this.#isIncomplete = this.#isYoung(window.ms);
      return empty;
    }
    if (!hasPointTimes(samples)) return valueOfBuckets(samples, window, this.#now, this);
    if (this.#isEmpty(samples, window)) return empty;
    const end = this.#endOf(samples);
    if (end === pointsAt(samples)) return NaN;
    this.#isIncomplete = isIncomplete(samples, window, end) || this.#awaitsPoint(samples, window);
    return valueOfPoints(samples, window, end);
  }

  #isEmpty(samples: Samples, window: Window): boolean {
    const waitMs = emptyAfterMs(samples, window, this.#staleAfterMs);
    return this.#isOver(this.#lastArrivalOf(samples), waitMs);
  }

  #lastArrivalOf(samples: Samples): number {
    return this.positions?.lastArrivalOf(samples) ?? (samples[READ_AT] as number);
  }

  /**
   * Whether a `sum` or `count` lacks the point before its newest point, and that point may still arrive in a moment.
   */
  #awaitsPoint(samples: Samples, { name }: Window): boolean {
    if ((name !== 'sum' && name !== 'count') || !hasSkippedPoint(samples)) return false;
    return !this.hasCome((samples[READ_AT] as number) + overtakenWaitMs(samples));
  }

  #overSteps({ of, slot, window }: Term & { readonly kind: 'overSteps' }): number {
    // Inside a function over series, this term is reached once for each series. Evaluate its expression only the first
    // time.
    if ((this.#steppedSlots & (1 << slot)) === 0) {
      this.#steppedSlots |= 1 << slot;
      const series = this.#series;
      this.#series = -1;
      const value = this.valueOf(of);
      this.#series = series;
      if (this.#isIncomplete) this.#incompleteSlots |= 1 << slot;
      if (!Number.isNaN(value) && this.#range === null) this.#addStep(slot, window, value);
    }
    this.#range = null;
    this.#isIncomplete = (this.#incompleteSlots & (1 << slot)) !== 0;
    const samples = this.stepWindows?.[slot];
    if (!this.#isRead(samples)) return NaN;
    if (this.#isEmpty(samples, window)) return NaN;
    const end = endOfPointsUntil(samples, this.step?.time ?? Infinity);
    return end === pointsAt(samples) ? NaN : valueOfPoints(samples, window, end);
  }

  #addStep(slot: number, window: Window, value: number): void {
    if (this.step === null) return;
    const all = [...(this.stepWindows ?? [])];
    while (all.length <= slot) all.push(EMPTY_STEP_WINDOW);
    const retention = { windows: [window], keepMs: window.ms, isStepped: false };
    const point = { ...this.step, value, hasOwnTime: true, replaces: true, now: this.#now };
    all[slot] = withPoint(all[slot] as Samples, retention, point);
    this.stepWindows = all;
  }

  #aggregated({ isTotal, slot }: Term & { readonly kind: 'aggregate' }): number {
    const result = this.#results?.[slot];
    if (result === undefined) return NaN;
    this.#doubts |= result.doubts;
    this.#range = result.range;
    // An instance that continues an alert after an edit already has all known series. So its total waits only until
    // each series has reported, and not for `stale_after`.
    const { alerts, startedAt } = this.#instance;
    const hasAll =
      result.doubts === 0 &&
      alerts.some(({ changedAt, isInBreach }) => isInBreach && changedAt < startedAt);
    this.#isIncomplete =
      result.isIncomplete || (isTotal && !hasAll && this.#isYoung(this.#staleAfterMs));
    return result.value;
  }

  #isYoung(ms: number): boolean {
    return this.awaitsSeries && !this.hasCome(this.#instance.startedAt + ms);
  }

  /** Applies an operator to the term that was evaluated last and a constant. */
  #withConstant(operator: '==' | '*', value: number, number: number): number {
    this.#range = rangeOfOperator(operator, value, this.#range, number, null);
    this.#isIncomplete = false;
    return applyOperator(operator, value, number);
  }

  #absolute(value: number): number {
    if (this.#range !== null) {
      const [low, high] = this.#range;
      this.#range = rangeBetween(Math.max(0, low, -high), Math.max(-low, high));
    }
    return Math.abs(value);
  }

  hasCome(time: number): boolean {
    if (time <= this.#now) return true;
    this.changesAt = Math.min(this.changesAt, time);
    return false;
  }

  awaitsSenders(): boolean {
    const resumedAt = this.#gaps.resumedAt?.at(-1);
    if (resumedAt === undefined) return false;
    return !this.hasCome(resumedAt + Math.min(this.#staleAfterMs, RETURN_MS));
  }

  /** Whether a wait of `waitMs` for a reading, begun at `since`, has run out. */
  #isOver(since: number, waitMs: number): boolean {
    return this.hasCome(endOfWait(this.#gaps, since + waitMs, waitMs));
  }

  #isRead(samples: Samples | undefined): samples is Samples {
    if (samples !== undefined && samples[READ_AT] !== NEVER) return true;
    this.#doubts |= DOUBTS.unread;
    return false;
  }

  /**
   * Evaluates a binary operator. If one side of `&&` or `||` decides the result beyond doubt, doubts about the other
   * side are dropped.
   */
  #binary({ left, operator, right }: Term & { readonly kind: 'binary' }): number {
    const before = this.#doubts;
    this.#doubts = 0;
    const first = this.valueOf(left);
    const ofFirst = this.#doubts;
    const rangeOfFirst = this.#range;
    const isFirstIncomplete = this.#isIncomplete;
    this.#doubts = 0;
    const second = this.valueOf(right);
    let range = rangeOfOperator(operator, first, rangeOfFirst, second, this.#range);
    if (isFirstIncomplete && isNumber(right))
      range ??= rangeOfIncomplete(operator, first, second, true);
    if (this.#isIncomplete && isNumber(left))
      range ??= rangeOfIncomplete(operator, second, first, false);
    this.#range = range;
    this.#isIncomplete = false;
    const isCertain =
      (operator === '&&' || operator === '||') &&
      ((ofFirst === 0 && decidesAlone(operator, first)) ||
        (this.#doubts === 0 && decidesAlone(operator, second)));
    this.#doubts = isCertain ? before : before | ofFirst | this.#doubts;
    return applyOperator(operator, first, second);
  }

  /**
   * Evaluates `held`. While the result of its expression is open (see `ranges.ts`), its time neither starts nor
   * ends.
   */
  #hold(slot: number, value: number, ms: number): number {
    const isOpen = this.#range !== null;
    this.#range = null;
    this.#isIncomplete = false;
    if (value === 0 && !isOpen) return 0;
    const key = (this.#series + 1) * TIME_FUNCTIONS_MAX + slot;
    this.#heldBefore ??= addPairs(new Map(), this.#instance.held);
    if (isOpen && !this.#heldBefore.has(key)) {
      this.#range = [0, 1];
      return 0;
    }
    const since = this.#heldBefore.get(key) ?? this.#now;
    if (Number.isNaN(value)) {
      if (since + ms <= this.#now) (this.#lasted ??= []).push(key, since);
      return NaN;
    }
    (this.#held ??= []).push(key, since);
    const hasLasted = this.hasCome(since + ms);
    if (!hasLasted) this.#doubts |= DOUBTS.tooEarly;
    return Number(hasLasted);
  }
}
