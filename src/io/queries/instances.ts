/** One page of the series or instances of a check, the most urgent first. */

import { fingerprint, type Labels } from '../../commands/labels.ts';
import type { AnyCheck } from '../../projections/census/checks.ts';
import {
  labelsOfLevel,
  type CompiledExpressionCheck,
} from '../../projections/conditions/compiled-checks.ts';
import type { InstanceView } from '../../projections/conditions/views.ts';
import { alertLabels, inBreach, type CompiledCheck } from '../../projections/match/checks.ts';
import { limitReached } from '../../projections/series/deferrals.ts';
import { firesAt } from '../../projections/series/gaps.ts';
import { valueOfBreach } from '../../projections/series/values.ts';
import type { State } from '../../projections/state.ts';
import { idAt, pagesIn, rowAt } from '../../projections/store/pages.ts';
import type { First, Steps } from '../../projections/store/steps.ts';
import { pagesOf } from '../../projections/store/table.ts';
import { breachOf, isDeferred, type Breach } from '../../projections/tables/series.ts';
import { labelsObject } from '../../projections/views.ts';
import { INSTANCE_STATES, type EvaluationAnswer, type InstanceState } from '../api/evaluations.ts';
import { numberText } from '../lib/text/evaluation-text.ts';
import { timeOrNull } from '../lib/time/time-text.ts';
import { waitingText } from '../replay/story/waiting.ts';
import { Evaluator, instanceName } from './evaluations.ts';
import { limitsOf, thresholdText } from './formula-text.ts';
import { byText, Leading } from './leading.ts';
import { firstSeries, isSelected, type FoundSeries } from './series-search.ts';

export interface InstanceQuery {
  /** In lower case: only instances whose name contains it. */
  readonly text: string;
  readonly offset: number;
  readonly countMax: number;
  /** Only instances without a pending or firing alert, of which an alert would have such labels. */
  readonly quietWith?: (labels: Labels) => boolean;
}

/** The newest reading of a series, from the log. */
export interface LastReading {
  readonly at: number;
  readonly value: number;
}

interface Ranked {
  /** The index in {@link INSTANCE_STATES}. */
  readonly rank: number;
  readonly name: string;
}

const byRank = (a: Ranked, b: Ranked): number => a.rank - b.rank || byText(a.name, b.name);
const rankOf = (state: InstanceState): number => INSTANCE_STATES.indexOf(state);

/** `at` is a log time. */
export function* instancesOfCheck(
  state: State,
  check: AnyCheck,
  query: InstanceQuery,
  at: number,
): Steps<First<EvaluationAnswer>> {
  if ('formula' in check) return yield* expressionInstances(state, check, query, at);
  const { count, items } = yield* plainSeries(state, check, query);
  return { count, items: items.map((series) => plainInstance(state, check, series)) };
}

/** The series in breach, and then the others by name. */
export function* plainSeries(
  state: State,
  compiled: CompiledCheck,
  { countMax, offset, quietWith, text }: InstanceQuery,
): Steps<First<FoundSeries>> {
  const end = offset + countMax;
  const isQuiet = ({ id }: FoundSeries): boolean =>
    breachOf(rowAt(state.breaches, id), compiled.id) === undefined;
  const selector = { glob: compiled.glob, text };
  if (quietWith !== undefined) {
    const { count, items } = yield* firstSeries(state, selector, QUIET_CANDIDATES_MAX);
    const quiet: FoundSeries[] = [];
    for (const each of items) {
      if (isQuiet(each) && quietWith(alertLabels(compiled.check, each.name))) quiet.push(each);
      if (quiet.length === end) break;
      yield;
    }
    return { count, items: quiet.slice(offset) };
  }
  const first = new Leading<Ranked & FoundSeries>(end, byRank);
  for (const [position, page] of pagesIn(state.breaches)) {
    for (const [row, breaches] of page.rows.entries()) {
      const breach = breachOf(breaches, compiled.id);
      if (breach === undefined) continue;
      const id = idAt(position, page, row);
      const name = rowAt(state.series, id) ?? '';
      if (isSelected({ glob: null, text }, name)) {
        first.offer({ id, name, rank: rankOf(stateOfBreach(breach)) });
      }
    }
    yield;
  }
  const urgent = first.items();
  // At most `urgent.length` of these are in breach, unless those fill the page alone.
  const { count, items } = yield* firstSeries(state, selector, end);
  return { count, items: [...urgent, ...items.filter(isQuiet)].slice(offset, end) };
}

/** Series of a plain check among which those without an alert are looked for. */
const QUIET_CANDIDATES_MAX = 1_000;

function stateOfBreach(breach: Breach | undefined): InstanceState {
  if (breach === undefined) return 'ok';
  if (isDeferred(breach)) return 'deferred';
  return breach.firesAt === 0 ? 'firing' : 'pending';
}

/** The state has a value only during a breach, and a time only for `missing`; `last` adds what the log has. */
export function plainInstance(
  state: State,
  { check, id: checkId }: CompiledCheck,
  { id, name }: FoundSeries,
  last?: LastReading,
): EvaluationAnswer {
  const { condition } = check;
  const breach = breachOf(rowAt(state.breaches, id), checkId);
  const hasValue = breach !== undefined && condition.kind !== 'missing';
  const value =
    last?.value ?? (hasValue ? valueOfBreach(state, breach, rowAt(state.values, id)) : null);
  const readAt = timeOrNull(last?.at ?? 0);
  const own = stateOfBreach(breach);
  const due = breach !== undefined && own === 'pending' ? firesAt(state.facts, breach) : 0;
  const phase = {
    ok: 'does not fire',
    'no-data': 'does not fire',
    firing: 'firing',
    pending: waitingText(timeOrNull(due), null),
    deferred: waitingText(null, limitReached(state)),
  }[own];
  const text = `${phase}: ${plainReason(condition, value, breach !== undefined)}`;
  const labels = alertLabels(check, name);
  const reading = { series: name, value, readAt, isStale: false, windows: [] };
  return {
    check: check.name,
    name,
    state: own,
    text,
    value,
    readAt,
    when: null,
    terms: [],
    inputs: [{ name: 'series', pattern: check.series, series: 1, readings: [reading] }],
    levels: [
      {
        severity: null,
        threshold: thresholdText(condition),
        limits: limitsOf(condition),
        fingerprint: fingerprint(labels),
        labels: labelsObject(labels),
        state: own,
        since: timeOrNull(breach?.since ?? 0),
        firesAt: timeOrNull(due),
        text,
      },
    ],
  };
}

function plainReason(
  condition: CompiledCheck['check']['condition'],
  value: number | null,
  isInBreach: boolean,
): string {
  const words = thresholdText(condition);
  if (condition.kind === 'missing') return `the series is ${isInBreach ? '' : 'not '}${words}`;
  if (value === null) return `no reading is ${words}`;
  const shown = numberText(value);
  if (inBreach(condition, value, false)) {
    return `${shown} is ${words}${isInBreach ? '' : ', and the check has not judged that reading'}`;
  }
  return isInBreach
    ? `${shown} has not passed the threshold of \`recover\``
    : `${shown} is not ${words}`;
}

function* expressionInstances(
  state: State,
  compiled: CompiledExpressionCheck,
  { countMax, offset, quietWith, text }: InstanceQuery,
  at: number,
): Steps<First<EvaluationAnswer>> {
  const evaluator = new Evaluator(state, at);
  const first = new Leading<Ranked & { readonly view: InstanceView }>(offset + countMax, byRank);
  let count = 0;
  for (const view of viewsOf(state, compiled, evaluator)) {
    if (view === undefined) yield;
    if (view === undefined || view === null) continue;
    const name = instanceName(view);
    if (!isSelected({ glob: null, text }, name)) continue;
    count++;
    const phases = view.instance.alerts.flatMap(({ phase }) =>
      phase === 'clear' ? [] : rankOf(phase),
    );
    if (quietWith !== undefined) {
      yield;
      const isWanted = compiled.check.levels.some((_, level) =>
        quietWith(labelsOfLevel(compiled, view.values, level)),
      );
      if (phases.length > 0 || !isWanted) continue;
    }
    const quiet = phases.length > 0 || (yield* hasFreshInputs(view, evaluator)) ? 'ok' : 'no-data';
    first.offer({ rank: Math.min(rankOf(quiet), ...phases), name, view });
  }
  const items: EvaluationAnswer[] = [];
  for (const { view } of first.items().slice(offset)) {
    items.push(yield* evaluator.of(view));
    yield;
  }
  return { count, items };
}

/** Undefined is a pause. */
function* viewsOf(
  state: State,
  compiled: CompiledExpressionCheck,
  evaluator: Evaluator,
): Generator<InstanceView | null | undefined> {
  if (compiled.check.isNamed) {
    const { length } = compiled.formula.captures;
    for (const { rows } of pagesOf(state.instances)) {
      for (const { captures, checkId } of rows) {
        if (checkId === compiled.id && captures.length === length)
          yield evaluator.namedInstance(compiled, captures);
      }
      yield;
    }
    return;
  }
  const isOwn = ({ checkId }: { readonly checkId: number }): boolean => checkId === compiled.id;
  for (const [position, page] of pagesIn(state.tracks)) {
    for (const [row, tracks] of page.rows.entries()) {
      if (tracks.some(isOwn)) yield evaluator.seriesInstance(compiled, idAt(position, page, row));
    }
    yield;
  }
}

/** Series that are read between two pauses. */
const SERIES_PER_STEP = 1_024;

/** Stands for "has a value" in the order, because evaluating every instance would take too long. */
function* hasFreshInputs(
  { compiled, seriesOf }: InstanceView,
  evaluator: Evaluator,
): Steps<boolean> {
  const { captures, inputs } = compiled.formula;
  for (const [index, input] of inputs.entries()) {
    if (input.captures.length < captures.length) continue;
    let [isFresh, count] = [false, 0];
    for (const [, samples] of seriesOf(index)) {
      isFresh = evaluator.isFresh(compiled, samples);
      if (isFresh) break;
      if (++count % SERIES_PER_STEP === 0) yield;
    }
    if (!isFresh) return false;
  }
  return true;
}
