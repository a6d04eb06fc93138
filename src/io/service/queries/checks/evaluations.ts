/**
 * Shows the values behind the state of an instance of an expression check: its inputs, its function calls, the result,
 * and each level with its reason.
 *
 * It evaluates with the same code as the fold, at the time that the caller gives, and changes no state.
 */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { fingerprint, labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { limitReached } from '#fold/alerting/alerts/deferrals.ts';
import { checksByName } from '#fold/sources/conditions/check-census.ts';
import {
  labelsOfLevel,
  type CompiledExpressionCheck,
} from '#fold/sources/conditions/compiled-checks.ts';
import { engineOf } from '#fold/sources/conditions/engines.ts';
import type { Evaluation } from '#fold/sources/conditions/evaluation.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import {
  rowsOfState,
  seriesOfInputs,
  type ConditionRows,
  type SharedResults,
} from '#fold/sources/conditions/instance-series.ts';
import { firesAtOf } from '#fold/sources/conditions/levels.ts';
import { seriesIdIn } from '#fold/sources/series/series-ids.ts';
import {
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  type Samples,
} from '#fold/sources/windows/samples.ts';
import type { State } from '#state/state.ts';
import { firstOf, type Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { endOfWait, listeningTime } from '#state/time/gaps.ts';
import { waitsForPoint } from '#views/census/notes.ts';
import {
  isNamedEvaluated,
  isSeriesEvaluated,
  isUnknown,
  levelStatuses,
  mostUrgent,
  type InstanceStatus,
} from '#views/census/statuses.ts';
import { evaluationAt, type InstanceView } from '#views/conditions/views.ts';
import { labelsObject } from '#views/views.ts';
import type { EvaluationAnswer, InstanceState } from '../../api/evaluations.ts';
import { callsIn, limitsOf, termText, thresholdText } from './formula-text.ts';
import { levelReason, reasonsOf, type LevelContext } from './level-reasons.ts';
import { noReadingSinceEditText, notEvaluatedText } from './unknown-reasons.ts';

type InputAnswer = EvaluationAnswer['inputs'][number];
type LevelAnswer = EvaluationAnswer['levels'][number];

/** The most series of one input whose readings are shown. */
const READINGS_MAX = 5;

/** Evaluates instances in one state at one log time. Values that the instances of a check share are computed once. */
export class Evaluator {
  readonly #state: State;
  readonly #at: number;
  readonly #now: number;
  readonly #rows: ConditionRows;
  readonly #sharedResults: SharedResults = new Map();
  readonly #sharedInputs = new Map<object, InputAnswer>();

  constructor(state: State, at: number) {
    this.#state = state;
    this.#at = at;
    this.#now = listeningTime(state.facts, at);
    this.#rows = rowsOfState(state);
  }

  /** Returns the instance that a check with a single pattern has for a series, or null if it has none. */
  seriesInstance(compiled: CompiledExpressionCheck, id: number): InstanceView | null {
    const track = this.#rows.tracksOf(id)?.find(({ checkId }) => checkId === compiled.id);
    if (track === undefined || typeof track.instance === 'string') return null;
    const values = [rowAt(this.#state.series, id) ?? ''];
    return { compiled, instance: track.instance, values, seriesOf: () => [[id, track.samples]] };
  }

  namedInstance(compiled: CompiledExpressionCheck, values: readonly string[]): InstanceView | null {
    const instance = this.#rows.instanceAt(instanceKey(compiled.id, values));
    if (instance === undefined) return null;
    return { compiled, instance, values, seriesOf: seriesOfInputs(this.#rows, compiled, instance) };
  }

  /**
   * Evaluates the instance whose alert has these labels. Returns null if no expression check has such an instance.
   * `guess` may return the id of a series, which saves a search.
   */
  *ofAlert(
    labels: Labels,
    guess?: (series: string) => number,
  ): Interruptible<EvaluationAnswer | null> {
    for (const compiled of checksByName(this.#state).get(labelValue(labels, 'alertname')) ?? []) {
      if (!('formula' in compiled)) continue;
      const { isNamed, levels } = compiled.check;
      const names = isNamed ? compiled.formula.captures : ['series'];
      const values = names.map((name) => labelValue(labels, name));
      if (!levels.some((_, i) => sameLabels(labelsOfLevel(compiled, values, i), labels))) continue;
      const view = isNamed
        ? this.namedInstance(compiled, values)
        : this.seriesInstance(compiled, yield* this.#idOf(values[0] ?? '', guess));
      if (view !== null) return yield* this.of(view);
    }
    return null;
  }

  *#idOf(series: string, guess?: (series: string) => number): Interruptible<number> {
    const id = guess?.(series) ?? -1;
    return rowAt(this.#state.series, id) === series ? id : yield* seriesIdIn(this.#state, series);
  }

  /** Whether a series has a reading that is not stale. */
  #isFresh({ check }: CompiledExpressionCheck, samples: Samples): boolean {
    const readAt = samples[READ_AT] as number;
    const { staleAfterMs } = check;
    const staleAt = endOfWait(this.#state.facts, readAt + staleAfterMs + 1, staleAfterMs);
    return readAt !== NEVER && this.#now < staleAt;
  }

  *of(view: InstanceView): Interruptible<EvaluationAnswer> {
    const { compiled, instance } = view;
    const { check, formula } = compiled;
    const evaluation =
      'captures' in instance
        ? yield* engineOf(this.#state).evaluationOfNamed(
            this.#rows,
            compiled,
            instance,
            this.#now,
            this.#sharedResults,
          )
        : yield* evaluationAt(this.#state, view, this.#at);
    const inputs: InputAnswer[] = [];
    for (const input of formula.inputs.keys())
      inputs.push(yield* this.#input(view, input, evaluation));
    const { value, when } = evaluation.resultOf(formula);
    const heldInputs = formula.inputs.flatMap(({ name }, input) => {
      const samples = evaluation.samples[input];
      return samples !== undefined && evaluation.isHeldBack(samples) ? name : [];
    });
    const lacking = formula.inputs.flatMap(({ hasWildcards, name, windows }, input) => {
      const isPlain = !hasWildcards && windows.length === 0;
      const lacksValue = isPlain
        ? Number.isNaN(evaluation.valueOf({ kind: 'input', input }))
        : evaluation.onStep?.hasPoint === false;
      return lacksValue ? name : [];
    });
    const { onStep } = evaluation;
    const step = onStep && {
      endsAt: timeText(onStep.end),
      durationMs: onStep.stepMs,
      waitsFor: onStep.awaited.map((input) => formula.inputs[input]?.name ?? ''),
      ...(onStep.stallEndsAt !== null && {
        waitsUntil: timeText(onStep.stallEndsAt + this.#at - this.#now),
      }),
    };
    const roots = [
      ...(check.value === null ? [] : [formula.value]),
      ...(formula.when === null ? [] : [formula.when]),
    ];
    const terms = new Map(
      [...roots.flatMap((root) => callsIn(formula, root)), ...roots].map((term) => [
        termText(formula, term),
        numberOrNull(evaluation.valueOf(term)),
      ]),
    );
    const times = inputs.flatMap(({ readings }) => readings[0]?.readAt ?? []);
    const readAt = times.sort().at(-1) ?? null;
    const isEvaluated = yield* this.#isEvaluated(view);
    const verdicts = levelStatuses({ compiled, instance, evaluation, isEvaluated });
    const contexts = verdicts.map((each, level) => {
      const alert = instance.alerts.find((own) => own.level === level);
      return this.#contextOf(view, level, each, {
        alert,
        inputs,
        value,
        when,
        heldInputs,
        lacking,
        step,
        openCause: evaluation.openCause(check, level, alert),
        estimatedMs: evaluation.estimatedMs ?? 0,
        isWaitingForPoint: waitsForPoint(compiled, alert, evaluation),
        noReadingSinceEdit: noReadingSinceEditText(this.#state, compiled.id, readAt),
      });
    });
    const levels = contexts.map((each, level) =>
      this.#level(view, each, verdicts[level] as InstanceStatus),
    );
    const verdict = mostUrgent(verdicts);
    // Show the highest level that has an alert. If no level has an alert, show the lowest, which would be reached
    // first.
    const isQuiet = verdict === 'ok' || isUnknown(verdict);
    const shown = isQuiet ? verdicts.indexOf(verdict) : verdicts.lastIndexOf(verdict);
    const { state, text } = levels[shown] as LevelAnswer;
    return {
      check: check.name,
      name: instanceName(view),
      state,
      text,
      ...(isUnknown(verdict) && {
        unknown: { cause: verdict, reason: reasonsOf(contexts[shown] as LevelContext) },
      }),
      value: numberOrNull(value),
      readAt,
      when: formula.when === null || Number.isNaN(when) ? null : when !== 0,
      terms: Array.from(terms, ([term, result]) => ({ text: term, value: result })),
      ...(step && { step }),
      inputs,
      levels,
    };
  }

  *#isEvaluated({ compiled, instance, seriesOf }: InstanceView): Interruptible<boolean> {
    if ('captures' in instance)
      return yield* isNamedEvaluated(this.#state, compiled, instance, seriesOf);
    const [[, samples] = [0, []]] = seriesOf(0);
    return isSeriesEvaluated(this.#state, compiled, samples[READ_AT_LOG_TIME] ?? 0, this.#now);
  }

  *#input(
    { compiled, seriesOf }: InstanceView,
    index: number,
    evaluation: Evaluation,
  ): Interruptible<InputAnswer> {
    const { check, formula } = compiled;
    const input = formula.inputs[index] as (typeof formula.inputs)[number];
    const known = this.#sharedInputs.get(input);
    if (known !== undefined) return known;
    const { count, items } = yield* firstOf(
      seriesOf(index),
      READINGS_MAX,
      ([, a], [, b]) => (b[READ_AT] as number) - (a[READ_AT] as number),
    );
    const hasPoint = pointTest(evaluation, index);
    let seriesInStep = 0;
    for (const each of hasPoint === null ? [] : seriesOf(index)) {
      seriesInStep += Number(hasPoint?.(each));
      yield;
    }
    const readings = items.map(([id, samples]) => {
      const hasReading = samples[READ_AT] !== NEVER;
      return {
        series: rowAt(this.#state.series, id) ?? '',
        value: hasReading ? (samples[READING] as number) : null,
        readAt: hasReading ? timeOrNull(samples[READ_AT_LOG_TIME] as number) : null,
        isStale: hasReading && !this.#isFresh(compiled, samples),
        ...(hasPoint && { isInStep: hasPoint([id, samples]) }),
        windows: input.windows.map((window) => ({
          text: termText(formula, { kind: 'window', input: index, window }),
          value: numberOrNull(evaluation.valueOfWindow(samples, window, index)),
        })),
      };
    });
    const pattern = check.inputs[index]?.pattern ?? '';
    const answer = {
      name: input.name,
      pattern,
      series: count,
      ...(hasPoint && { seriesInStep }),
      readings,
    };
    if (check.isNamed && input.captures.length === 0) this.#sharedInputs.set(input, answer);
    return answer;
  }

  #contextOf(
    { compiled }: InstanceView,
    level: number,
    verdict: InstanceStatus,
    results: Omit<LevelContext, 'check' | 'level' | 'now' | 'gapsMs' | 'limit' | 'notEvaluated'>,
  ): LevelContext {
    return {
      check: compiled.check,
      level,
      ...results,
      now: this.#now,
      gapsMs: this.#at - this.#now,
      limit: limitReached(this.#state),
      notEvaluated: verdict === 'not-evaluated' ? notEvaluatedText(this.#state, compiled.id) : null,
    };
  }

  #level(
    { compiled, values }: InstanceView,
    context: LevelContext,
    verdict: InstanceStatus,
  ): LevelAnswer {
    const { alert, check, level } = context;
    const { severity = null, threshold = null } = check.levels[level] ?? {};
    const labels = labelsOfLevel(compiled, values, level);
    const phase = alert?.phase ?? 'clear';
    const firesAt =
      alert?.phase === 'pending' && !context.isWaitingForPoint
        ? firesAtOf(this.#state.facts, check, alert)
        : null;
    return {
      severity,
      threshold: threshold === null ? '' : thresholdText(threshold),
      limits: threshold === null ? null : limitsOf(threshold),
      fingerprint: fingerprint(labels),
      labels: labelsObject(labels),
      state: stateOf(verdict),
      since: phase === 'clear' ? null : timeOrNull(alert?.since ?? 0),
      firesAt: timeOrNull(firesAt ?? 0),
      ...levelReason(context),
    };
  }
}

/**
 * Evaluates the instance that has, or would have, the alert with these labels. Returns null if no expression check has
 * such an instance.
 */
export function evaluationOfAlert(
  state: State,
  labels: Labels,
  now: number,
  guess?: (series: string) => number,
): Interruptible<EvaluationAnswer | null> {
  return new Evaluator(state, now).ofAlert(labels, guess);
}

export function instanceName({
  compiled,
  values,
}: Pick<InstanceView, 'compiled' | 'values'>): string {
  if (!compiled.check.isNamed) return values[0] ?? '';
  return compiled.formula.captures.map((name, i) => `${name}=${values[i] ?? ''}`).join(', ');
}

/** Returns the state that the API shows for a verdict. Both kinds of unknown instance are shown as `no-data`. */
export function stateOf(verdict: InstanceStatus): InstanceState {
  return isUnknown(verdict) ? 'no-data' : verdict;
}

/** Returns a test of whether a series of `input` has a value in the evaluated step, or null if there is no step. */
function pointTest(
  evaluation: Evaluation,
  input: number,
): ((series: readonly [id: number, samples: Samples]) => boolean) | null {
  if (evaluation.onStep === null) return null;
  const fork = evaluation.fork();
  return ([id, samples]) => {
    fork.select(input, id, samples);
    return !Number.isNaN(fork.valueOf({ kind: 'input', input }));
  };
}

function numberOrNull(value: number): number | null {
  return Number.isNaN(value) ? null : value;
}
