/**
 * Evaluates a formula for one instance, on one step or, for a check without steps, on the newest readings.
 *
 * A result that would change an alert is computed a second time, *filled*: with the points that series owe, and with
 * each total that may still grow taken as huge. If the two verdicts differ, the result is open and changes nothing.
 *
 * Both sides of an operator are always evaluated, because each `held` must see every result.
 */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { isSameList } from '#state/store/collections.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { LevelAlert } from '#state/tables/conditions.ts';
import { endOfWait, RETURN_MS } from '#state/time/gaps.ts';
import { silentSince, type Evaluation, type OpenCause } from '../conditions/evaluation.ts';
import { TIME_FUNCTIONS_MAX } from '../conditions/expression.ts';
import { DOUBTS, type FormulaResult } from '../conditions/formula-result.ts';
import type { Aggregate, Formula, Term } from '../conditions/formula.ts';
import { addPairs } from '../conditions/held-times.ts';
import { resultOfLevel } from '../conditions/levels.ts';
import { applyOperator, decidesAlone } from '../conditions/operators.ts';
import { EMPTY_STEP_WINDOW, endOfPointsUntil, newestTime, pointsAt } from '../windows/layout.ts';
import {
  accumulate,
  NEVER,
  READ_AT,
  READING,
  resultOf,
  takesDifferences,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { isEstimated } from '../windows/summaries.ts';
import type { AggregateResult, Context, Step } from './context.ts';
import { SERIES_PER_YIELD } from './input-series.ts';
import { MINUTE_MS } from './intervals.ts';
import { withPoint } from './points.ts';
import { readingInStep } from './readings.ts';
import { traitsOf, type Traits } from './traits.ts';
import {
  changeAround,
  changeAtLastPoint,
  changeOf,
  fillingOf,
  growthOfWindow,
  percentileOf,
  statisticOf,
} from './window-values.ts';
import { youthMsOf } from './youth.ts';

/** Stands for a total that may still grow. Sums and products of a few of these stay finite. */
const HUGE = 1e100;

export class StepEvaluation implements Evaluation {
  changesAt = Infinity;
  hasMissed = false;
  estimatedMs = 0;
  readonly samples: (Samples | undefined)[];
  readonly onStep: Step | null;
  /** The windows over expressions, including the points that this evaluation has added. */
  stepWindows: readonly Samples[] | undefined;
  /** The second evaluation, or null if it was not needed. */
  filled: StepEvaluation | null = null;
  readonly #context: Context;
  readonly #traits: Traits;
  readonly #isFilled: boolean;
  #result: readonly [Formula, FormulaResult] | undefined;
  #aggregates: AggregateResult[] = [];
  readonly #held: number[] = [];
  /** The key and start time of each `held` whose duration has elapsed, but whose expression has no value now. */
  readonly #lasted: number[] = [];
  #heldBefore = new Map<number, number>();
  /** The id of the series that a function over series is visiting, and its input. Both are -1 outside such a function. */
  #series = -1;
  #input = -1;
  #doubts = 0;
  /** Why a total has been taken as huge, or null if none has. */
  #growth: OpenCause | null = null;
  /** Whether a young function over series is used in a way that does not show in which direction it is wrong. */
  #lacksSeries = false;
  /** See {@link AggregateResult.unpairedAt}. Only a filled evaluation sets it. */
  #unpairedAt = Infinity;
  /** One bit for each window over an expression, set once this evaluation has computed the expression. */
  #steppedSlots = 0;

  constructor(context: Context, isFilled = false) {
    const { compiled, inputs, instance, step, variant } = context;
    this.#context = context;
    this.#traits = traitsOf(compiled);
    this.#isFilled = isFilled;
    this.onStep = step;
    this.samples = inputs.map(({ latest }, i) =>
      compiled.formula.inputs[i]?.hasWildcards === true ? undefined : (variant?.[i] ?? latest),
    );
    this.stepWindows = (isFilled ? instance.filledWindows : undefined) ?? instance.stepWindows;
  }

  /** Computes the functions over series. Call it first. `shared` caches the results that all instances share. */
  *prepare(shared?: Map<Aggregate, AggregateResult>): Interruptible<this> {
    const { compiled, instance } = this.#context;
    for (let from = 0; from < instance.held.length; from += 2 * SERIES_PER_YIELD) {
      if (from > 0) yield;
      addPairs(this.#heldBefore, instance.held.slice(from, from + 2 * SERIES_PER_YIELD));
    }
    for (const aggregate of compiled.formula.aggregates) {
      const result = shared?.get(aggregate) ?? (yield* this.#over(aggregate));
      if (aggregate.isShared) shared?.set(aggregate, result);
      this.#aggregates.push(result);
      this.changesAt = Math.min(this.changesAt, result.changesAt);
      this.#growth ??= result.growth;
      this.estimatedMs ||= result.estimatedMs;
    }
    return this;
  }

  *#over({ input, name, of, percent }: Aggregate): Interruptible<AggregateResult> {
    const { compiled, inputs } = this.#context;
    const outside = this.samples[input];
    const values = [] as number[];
    let total = 0;
    let weight = 0;
    let work = 0;
    [this.#doubts, this.#input, this.#unpairedAt] = [0, input, Infinity];
    for (const [id, samples] of inputs[input]?.all ?? []) {
      if ((work += compiled.formula.cost) > SERIES_PER_YIELD) {
        work = 0;
        yield;
      }
      this.select(input, id, samples);
      const value = this.valueOf(of);
      if (Number.isNaN(value)) continue;
      if (name === 'median') values.push(value);
      total = accumulate(name, total, weight++, value);
    }
    if (this.#series === -1) this.#doubts |= DOUBTS.unread;
    this.select(input, -1, outside);
    this.#input = -1;
    const sorted = yield* sortInterruptibly(values, (a, b) => a - b);
    let value =
      name === 'median'
        ? percentileOf(weight, percent, (rank) => sorted[rank])
        : resultOf(name, total, weight);
    if (name === 'sum' && weight === 0) value = 0;
    const { changesAt, estimatedMs } = this;
    const doubts = this.#doubts;
    const growth = this.#growth;
    const unpairedAt = this.#unpairedAt;
    return { value, changesAt, estimatedMs, doubts, growth, unpairedAt };
  }

  resultOf(formula: Formula): FormulaResult {
    if (this.#result?.[0] === formula) return this.#result[1];
    this.#doubts = 0;
    const value = this.valueOf(formula.value);
    const ofValue = this.#doubts;
    this.#doubts = 0;
    const when = formula.when === null ? 1 : this.valueOf(formula.when);
    let result = { value, when, doubts: when === 0 ? this.#doubts : ofValue };
    const { compiled, inputs, instance } = this.#context;
    // The 0 of a total over nothing can be a breach, but it is no proof of health.
    const isEmpty = this.onStep?.isEmpty ?? inputs.every(({ latest }) => latest === undefined);
    if (isEmpty && !this.#traits.hasValueInSilence && !formula.usesMissing) {
      const isBreach = (_: unknown, level: number): boolean =>
        resultOfLevel(
          compiled.check,
          level,
          value,
          when,
          instance.alerts.find((each) => each.level === level),
        ) === 1;
      if (!compiled.check.levels.some(isBreach)) result = { ...result, value: NaN, when: NaN };
    }
    this.#result = [formula, result];
    return result;
  }

  openCause(
    check: ExpressionCheck,
    level: number,
    before: LevelAlert | undefined,
  ): OpenCause | null {
    const { filled, onStep: step } = this;
    const { formula } = this.#context.compiled;
    const { value, when } = this.#result?.[1] ?? this.resultOf(formula);
    const result = resultOfLevel(check, level, value, when, before);
    if (step !== null && !this.hasMissed) {
      const counts = result === 1 ? this.#traits.noticesSilence : this.#traits.countsEvents;
      if (step.cause !== null || !(step.hasPoint || counts)) return step.cause ?? 'no point';
    }
    if (filled === null) return null;
    const other = filled.resultOf(formula);
    // With `outside`, a value that is too low and a value that is too high are not the same verdict.
    const low =
      check.levels[level]?.threshold?.kind === 'outside'
        ? check.levels[level].threshold.recoverLow
        : NaN;
    const isSame =
      result === resultOfLevel(check, level, other.value, other.when, before) &&
      (result === 0 || value < low === other.value < low);
    if (isSame && !filled.#lacksSeries) return null;
    return filled.#growth ?? 'lost point';
  }

  /** Whether the instance is too young for the values of this step to be remembered. */
  get lacksSeries(): boolean {
    return this.filled !== null && this.filled.#lacksSeries;
  }

  isWithoutData(hadValue: boolean): boolean {
    const { compiled, instance } = this.#context;
    const { noData, staleAfterMs } = compiled.check;
    if (noData === 'keep') return false;
    if (!hadValue) return this.hasCome(instance.startedAt + staleAfterMs);
    // Without steps, or if values are kept, a value has ended only because `stale_after` has passed.
    if (this.onStep === null || this.#traits.keepsValueMs > 0) return true;
    return this.#isOver(instance.progress?.valuedAt ?? 0, staleAfterMs);
  }

  get isBatch(): boolean {
    return this.#context.inputs.some(({ isBatch }) => isBatch);
  }

  isHeldBack(samples: Samples): boolean {
    return this.onStep !== null && newestTime(samples) >= this.onStep.end;
  }

  hasCome(time: number): boolean {
    if (time <= this.#context.now) return true;
    this.changesAt = Math.min(this.changesAt, time);
    return false;
  }

  awaitsSenders(): boolean {
    const { compiled, gaps } = this.#context;
    const resumedAt = gaps.resumedAt?.at(-1) ?? -Infinity;
    return !this.hasCome(resumedAt + Math.min(compiled.check.staleAfterMs, RETURN_MS));
  }

  heldAfter(keepsLasted: boolean): readonly number[] {
    const before = this.#context.instance.held;
    const after = this.#held.concat(keepsLasted ? this.#lasted : []);
    return isSameList(before, after) ? before : after;
  }

  fork(): StepEvaluation {
    const copy = new StepEvaluation(this.#context);
    copy.#aggregates = this.#aggregates;
    copy.#heldBefore = this.#heldBefore;
    return copy;
  }

  select(input: number, id: number, samples: Samples | undefined): void {
    this.#series = id;
    this.samples[input] = samples;
  }

  valueOf(term: Term): number {
    switch (term.kind) {
      case 'number':
        return term.value;
      case 'input':
        return this.#valueOfInput(term.input);
      case 'not':
        return applyOperator('==', this.valueOf(term.of), 0);
      case 'negate':
        return applyOperator('*', this.valueOf(term.of), -1);
      case 'abs':
        return Math.abs(this.valueOf(term.of));
      case 'binary':
        return this.#binary(term);
      case 'window': {
        const value = this.valueOfWindow(this.samples[term.input], term.window, term.input);
        const growth = this.#isFilled && !Number.isNaN(value) ? this.#growthOf(term) : null;
        return growth === null ? value : this.#huge(value, growth);
      }
      case 'overSteps':
        return this.#overSteps(term);
      case 'missing':
        return this.#missing(term);
      case 'held':
        return this.#hold(term.slot, this.valueOf(term.of), term.ms);
      case 'aggregate':
        return this.#aggregated(term);
      case 'default': {
        const value = this.valueOf(term.of);
        return Number.isNaN(value) ? term.value : value;
      }
    }
  }

  /** A counter that statsd has left out is 0 if another counter of the instance shows that statsd has flushed. */
  #valueOfInput(input: number): number {
    const { rules, step } = this.#context;
    const samples = this.samples[input];
    const reading = this.#readingOf(input, samples);
    const mayBeLeftOut = this.#traits.readsStatsd && rules.realSenders && input !== this.#input;
    if (!mayBeLeftOut || !Number.isNaN(reading) || step?.hasPoint !== true) return reading;
    if (!this.#isRead(samples)) return NaN;
    // The rest of the flush may still be on its way.
    return this.#isFilled && !step.isOver ? this.#huge(0, 'step not over') : 0;
  }

  #readingOf(input: number, samples: Samples | undefined, isFilled = this.#isFilled): number {
    const { compiled, step } = this.#context;
    if (!this.#isRead(samples)) return NaN;
    if (step === null)
      return this.#isOver((samples[READ_AT] as number) + 1, compiled.check.staleAfterMs)
        ? NaN
        : (samples[READING] as number);
    return readingInStep(this.#context, step, input, samples, isFilled);
  }

  valueOfWindow(samples: Samples | undefined, window: Window, input: number): number {
    const { rules, step } = this.#context;
    const { ms, name } = window;
    // Inside a function over series, a series without points is left out, so that a host that has left is not a 0.
    const isZero =
      name === 'count' || (name === 'sum' && input !== this.#input && this.#traits.usesSteps);
    let value = NaN;
    if (
      this.#isRead(samples) &&
      (step !== null || !this.#isOver(samples[READ_AT] as number, ms + MINUTE_MS))
    ) {
      const end = step?.end ?? newestTime(samples) + 1;
      if (isEstimated(samples, window, end)) this.estimatedMs = ms;
      if (!takesDifferences(window))
        value = statisticOf(
          samples,
          window,
          end,
          this.#isFilled && step !== null ? fillingOf(samples, window, end) : undefined,
        );
      else if (!Number.isNaN(this.#readingOf(input, samples, false)))
        value = changeOf(samples, window, end, rules);
      else if (!Number.isNaN(this.#readingOf(input, samples)))
        value = changeAround(samples, window, end, rules);
      if (Number.isNaN(value) && input === this.#input && rules.realSenders && step !== null)
        value = this.#valueOfEmptyWindow(samples, window, input, end);
    }
    return Number.isNaN(value) && isZero ? 0 : value;
  }

  /** A window can be shorter than a usual gap. A function over series must not lose the series during such a gap. */
  #valueOfEmptyWindow(samples: Samples, window: Window, input: number, end: number): number {
    if (window.name === 'sum' || window.name === 'count') return NaN;
    const reading = this.#readingOf(input, samples);
    if (Number.isNaN(reading) || !takesDifferences(window)) return reading;
    const first = pointsAt(samples);
    const [time = 0, goneMs = 0] = [samples[first], this.#context.inputs[input]?.newSeriesGoneMs];
    if (this.#isFilled && end - time <= goneMs && endOfPointsUntil(samples, end - 1) === first + 2)
      this.#unpairedAt = Math.min(this.#unpairedAt, time);
    return changeAtLastPoint(samples, window, end, this.#context.rules);
  }

  /** Returns why a total over time that is compared with a number may be too small, or null if it is complete. */
  #growthOf(term: Term & { readonly kind: 'window' }): OpenCause | null {
    const isPooled = this.#traits.compared.get(term);
    if (isPooled === undefined) return null;
    const { inputs, instance, step } = this.#context;
    const { input, window } = term;
    const samples = isPooled ? inputs[input]?.eldest : this.samples[input];
    if (samples === undefined || samples[READ_AT] === NEVER) {
      const isFull =
        step === null
          ? this.hasCome(instance.startedAt + window.ms)
          : step.end - window.ms >= step.born;
      return isFull ? null : 'young';
    }
    return growthOfWindow(
      samples,
      window,
      step?.end ?? newestTime(samples) + 1,
      step?.isOver ?? true,
    );
  }

  #huge(value: number, growth: OpenCause): number {
    this.#growth ??= growth;
    return value < 0 ? -HUGE : HUGE;
  }

  #aggregated(term: Term & { readonly kind: 'aggregate' }): number {
    const { compiled, instance, step } = this.#context;
    const result = this.#aggregates[term.slot];
    const aggregate = compiled.formula.aggregates[term.slot];
    if (result === undefined || aggregate === undefined) return NaN;
    this.#doubts |= result.doubts;
    const { input, name } = aggregate;
    if (
      !this.#isFilled ||
      !this.#traits.usesSteps ||
      compiled.formula.inputs[input]?.hasWildcards !== true
    )
      return result.value;
    const isCompared = this.#traits.compared.has(term);
    const youthMs = youthMsOf(this.#context, input, isCompared);
    const isYoung =
      step === null
        ? !this.hasCome(instance.startedAt + youthMs)
        : // A series that has reported in the instance's youth prolongs that youth until its second point.
          Math.min(step.end, isCompared ? result.unpairedAt : Infinity) - step.born < youthMs;
    if (!isYoung)
      return isCompared && term.isTotal && step?.isOver === false
        ? this.#huge(result.value, 'step not over')
        : result.value;
    this.#lacksSeries ||= !isCompared;
    const huge = this.#huge(term.isTotal ? result.value : name === 'min' ? -1 : 1, 'young');
    return isCompared ? huge : result.value;
  }

  #overSteps({ of, slot, window }: Term & { readonly kind: 'overSteps' }): number {
    const { rules, now, step } = this.#context;
    if (step === null) return NaN;
    // Inside a function over series, this term is reached once for each series. Evaluate its expression only once.
    if ((this.#steppedSlots & (1 << slot)) === 0) {
      this.#steppedSlots |= 1 << slot;
      const outer = [this.#series, this.#input] as const;
      [this.#series, this.#input] = [-1, -1];
      const value = this.valueOf(of);
      [this.#series, this.#input] = outer;
      const all = [...(this.stepWindows ?? [])];
      while (all.length <= slot) all.push(EMPTY_STEP_WINDOW);
      const point = {
        time: step.end - 1,
        value,
        hasOwnTime: true,
        replaces: true,
        pollMs: 0,
        now,
        logTime: now,
      };
      if (!Number.isNaN(value))
        this.stepWindows = all.with(
          slot,
          withPoint(all[slot] as Samples, [window], point, step.end, rules),
        );
    }
    const samples = this.stepWindows?.[slot];
    if (!this.#isRead(samples)) return NaN;
    if (isEstimated(samples, window, step.end)) this.estimatedMs = window.ms;
    return statisticOf(samples, window, step.end);
  }

  #missing({ input, ms }: Term & { readonly kind: 'missing' }): number {
    const { instance } = this.#context;
    const readAt = this.samples[input]?.[READ_AT] ?? NEVER;
    const isMissing = this.#isOver(readAt === NEVER ? silentSince(instance) : readAt, ms);
    this.hasMissed ||= isMissing;
    if (!isMissing && readAt < instance.startedAt) this.#doubts |= DOUBTS.tooEarly;
    return Number(isMissing);
  }

  /** If one side of `&&` or `||` decides the result beyond doubt, doubts about the other side are dropped. */
  #binary({ left, operator, right }: Term & { readonly kind: 'binary' }): number {
    const before = this.#doubts;
    this.#doubts = 0;
    const first = this.valueOf(left);
    const ofFirst = this.#doubts;
    this.#doubts = 0;
    const second = this.valueOf(right);
    const isCertain =
      (operator === '&&' || operator === '||') &&
      ((ofFirst === 0 && decidesAlone(operator, first)) ||
        (this.#doubts === 0 && decidesAlone(operator, second)));
    this.#doubts = isCertain ? before : before | ofFirst | this.#doubts;
    if (operator === '!=' && this.#isFilled && this.#context.rules.realSenders) {
      // A total that may still grow may end at any number that it has not passed.
      if (first >= HUGE && this.fork().valueOf(left) <= second) return 0;
      if (second >= HUGE && this.fork().valueOf(right) <= first) return 0;
    }
    return applyOperator(operator, first, second);
  }

  /** Evaluates `held`. It counts in the senders' time if there is a step, and otherwise in listening time. */
  #hold(slot: number, value: number, ms: number): number {
    if (value === 0) return 0;
    const key = (this.#series + 1) * TIME_FUNCTIONS_MAX + slot;
    const time = this.onStep?.time ?? this.#context.now;
    const before = this.#heldBefore.get(key);
    const since = Math.min(before ?? time, time);
    if (Number.isNaN(value)) {
      // A step without a value changes nothing.
      if (before !== undefined && this.onStep !== null) this.#held.push(key, since);
      else if (since + ms <= time) this.#lasted.push(key, since);
      return NaN;
    }
    this.#held.push(key, since);
    const hasLasted = this.onStep === null ? this.hasCome(since + ms) : since + ms <= time;
    if (!hasLasted) this.#doubts |= DOUBTS.tooEarly;
    return Number(hasLasted);
  }

  /** Whether a wait of `waitMs` for a reading, begun at the listening time `since`, has run out. */
  #isOver(since: number, waitMs: number): boolean {
    return this.hasCome(endOfWait(this.#context.gaps, since + waitMs, waitMs));
  }

  #isRead(samples: Samples | undefined): samples is Samples {
    if (samples !== undefined && samples[READ_AT] !== NEVER) return true;
    this.#doubts |= DOUBTS.unread;
    return false;
  }
}
