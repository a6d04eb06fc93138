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
import type { Instance } from '../../projections/tables/conditions.ts';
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

/** An instance before it is evaluated; its view is made only if it is shown. */
interface Candidate extends Ranked {
  readonly view: () => InstanceView | null;
}

function* expressionInstances(
  state: State,
  compiled: CompiledExpressionCheck,
  { countMax, offset, quietWith, text }: InstanceQuery,
  at: number,
): Steps<First<EvaluationAnswer>> {
  const evaluator = new Evaluator(state, at);
  const first = new Leading<Candidate>(offset + countMax, byRank);
  const selector = { glob: null, text };
  const candidatesOf = compiled.check.isNamed ? namedCandidates : seriesCandidates;
  let count = 0;
  for (const candidates of candidatesOf(state, compiled, evaluator)) {
    for (const candidate of candidates ?? []) {
      if (!isSelected(selector, candidate.name)) continue;
      count++;
      if (quietWith !== undefined) {
        if (!first.mayTake(candidate) || candidate.rank < rankOf('no-data')) continue;
        yield;
        const values = candidate.view()?.values ?? [];
        const labels = compiled.check.levels.map((_, i) => labelsOfLevel(compiled, values, i));
        if (!labels.some(quietWith)) continue;
      }
      first.offer(candidate);
    }
    yield;
  }
  const items: EvaluationAnswer[] = [];
  for (const candidate of first.items().slice(offset)) {
    const view = candidate.view();
    if (view !== null) items.push(yield* evaluator.of(view));
    yield;
  }
  return { count, items };
}

function rankOfInstance({ alerts }: Instance, isFresh: boolean): number {
  let rank = rankOf(isFresh ? 'ok' : 'no-data');
  for (const { phase } of alerts) if (phase !== 'clear') rank = Math.min(rank, rankOf(phase));
  return rank;
}

/** A page at a time. */
function* seriesCandidates(
  state: State,
  compiled: CompiledExpressionCheck,
  evaluator: Evaluator,
): Generator<readonly Candidate[]> {
  for (const [position, page] of pagesIn(state.tracks)) {
    const candidates: Candidate[] = [];
    for (const [row, tracks] of page.rows.entries()) {
      for (const { checkId, instance, samples } of tracks) {
        if (checkId !== compiled.id || typeof instance === 'string') continue;
        const id = idAt(position, page, row);
        const rank = rankOfInstance(instance, evaluator.isFresh(compiled, samples));
        const view = () => evaluator.seriesInstance(compiled, id);
        candidates.push({ rank, name: rowAt(state.series, id) ?? '', view });
      }
    }
    yield candidates;
  }
}

/** Undefined is a pause. */
function* namedCandidates(
  state: State,
  compiled: CompiledExpressionCheck,
  evaluator: Evaluator,
): Generator<readonly Candidate[] | void> {
  const { length } = compiled.formula.captures;
  for (const { rows } of pagesOf(state.instances)) {
    for (const { captures, checkId } of rows) {
      const isOwn = checkId === compiled.id && captures.length === length;
      const view = isOwn ? evaluator.namedInstance(compiled, captures) : null;
      if (view === null) continue;
      const rank = rankOfInstance(view.instance, yield* hasFreshInputs(view, evaluator));
      yield [{ rank, name: instanceName(view), view: () => view }];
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
