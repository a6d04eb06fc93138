/**
 * The engine of expression checks from reducer version 10 on. A check with a window or with named inputs is evaluated
 * once for each step, on all series of an instance together (docs/reference/expressions.md).
 *
 * A reading only marks its instance, which is evaluated at the end of the entry. Nearly all readings of an instance with
 * one series take a fast path, which gives the same results. For speed, each reading writes rows directly.
 */

import { hasRule } from '#state/fold-rules.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import { visitRows } from '#state/store/visited.ts';
import type { Instance, NamedInstance, Progress, Track } from '#state/tables/conditions.ts';
import { gapsBetween, listeningTime, type Resumptions } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { evaluateComposite } from '../conditions/composite-alerts.ts';
import { isComposite } from '../conditions/composites.ts';
import type { Engine } from '../conditions/engine.ts';
import type { Input } from '../conditions/formula.ts';
import { heldShiftedBy } from '../conditions/held-times.ts';
import { subjectOf } from '../conditions/instance-rows.ts';
import {
  rowsIn,
  seriesOfInputs,
  type ConditionRows,
  type SharedResults,
} from '../conditions/instance-series.ts';
import { withDeadline } from '../conditions/instance-timers.ts';
import { hasFired, subjectOfSeries, type Occasion } from '../conditions/levels.ts';
import { OLD_POINT_MS } from '../series/lingering.ts';
import { newestTime, pointsAt } from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import { NEVER, READ_AT, READING, type Samples } from '../windows/samples.ts';
import { advance, isCalm, withProgress } from './advance.ts';
import { mayStayCalm, staysCalm } from './calm.ts';
import { reachedBy, stepMsOf } from './closing.ts';
import { evaluationOn, newestEvaluation, type Sources } from './course.ts';
import { InputSeries } from './input-series.ts';
import { INTERVAL } from './owed.ts';
import { IS_POLLED, isLate, isRepeated, withPoint } from './points.ts';
import { stepRulesOf, type StepRules } from './rules.ts';
import { carbonFlowedAt } from './statsd.ts';
import { traitsOf } from './traits.ts';
import { variantsOf } from './variants.ts';

/** Returns the engine for the rules of a reducer version from 10 on. */
export function stepEngine(rules: StepRules): Engine {
  return {
    withReading: withReading.bind(null, rules),
    evaluateSeries,
    evaluateNamed,
    markListed,
    evaluationOfSeries(compiled, id, samples, instance, now, gaps) {
      const sources = sourcesOfSeries(compiled, id, samples, now, gaps, rules);
      return runToCompletion(newestEvaluation(sources, instance));
    },
    *evaluationOfNamed(rows, compiled, row, now, shared = new Map()) {
      const sources = yield* sourcesOfNamed(rows, compiled, row, now, shared, rules);
      return yield* newestEvaluation(sources, row);
    },
  };
}

function withReading(
  rules: StepRules,
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  track: Track,
  point: Point,
  isPast: boolean,
): Track {
  const { checkId, input, instance, samples: before } = track;
  const { windows } = compiled.formula.inputs[input] as Input;
  const { bridgesGaps, hasOneSeries, usesSteps } = traitsOf(compiled);
  visitRows(compiled.formula.cost);
  if (!usesSteps) {
    const samples = withPoint(before, windows, point, Infinity, rules);
    if (typeof instance !== 'string')
      return {
        checkId,
        input,
        samples,
        instance: evaluateReading(
          tx,
          compiled,
          id,
          before,
          samples,
          rules.realSenders
            ? withHeldInSendersTime(tx, compiled, instance, before, samples)
            : instance,
          point,
          isPast,
        ),
      };
    if (samples !== before) tx.instancesToEvaluate.set(instance, 'reading');
    return { checkId, input, samples, instance };
  }
  const row =
    typeof instance === 'string' ? (tx.get('instances', instance) as NamedInstance) : instance;
  const readAt = before[READ_AT] as number;
  const isDerived = hasOneSeries && row.progress === undefined && row.hadValue && readAt !== NEVER;
  const closed = isDerived
    ? reachedBy(before, stepMsOf(compiled, before))
    : (row.progress?.closed ?? 0);
  const learnsGaps = rules.realSenders && bridgesGaps[input] === true;
  const samples = withPoint(before, windows, point, closed, rules, learnsGaps);
  if (samples === before) return track;
  if (isDerived && mayStayCalm(compiled, row) && staysCalm(compiled, samples, closed, rules))
    return { checkId, input, samples, instance };
  const progress = isDerived ? { closed, born: 0, valuedAt: readAt } : null;
  return markedTrack(tx, id, track, samples, row, progress);
}

/**
 * Marks the instance `row` for evaluation at the end of the entry, and returns its track with the new samples. An instance
 * that stores no progress gets `derived`, which is its progress before the reading.
 */
export function markedTrack(
  tx: Transaction,
  id: number,
  { checkId, input, instance }: Track,
  samples: Samples,
  row: Instance,
  derived: Progress | null,
): Track {
  const marked = derived === null ? row : withProgress(row, derived);
  if (typeof instance !== 'string') {
    tx.tracksToEvaluate.add(`${checkId}:${id}`);
    return { checkId, input, samples, instance: marked };
  }
  if (marked !== row) tx.put('instances', instance, marked as NamedInstance);
  tx.instancesToEvaluate.set(instance, 'reading');
  return { checkId, input, samples, instance };
}

/**
 * Without steps, `held` counts listening time. So that arrival does not matter, each new point corrects that count by the
 * time that has passed for its sender.
 */
function withHeldInSendersTime(
  { facts }: Transaction,
  { check }: CompiledExpressionCheck,
  instance: Instance,
  before: Samples,
  samples: Samples,
): Instance {
  // A late point must not take back a duration that has already fired an alert.
  if (instance.held.length === 0 || instance.alerts.some(({ isInBreach }) => isInBreach))
    return instance;
  const from = newestTime(before);
  const to = newestTime(samples);
  const sentMs = to - from - gapsBetween(facts, from, to);
  // A poll may revise its points, and its timestamps always advance. A sender that repeats a timestamp may have a clock
  // that stands still, so the listening time counts for that sender.
  const isReliable =
    samples[IS_POLLED] === 1
      ? (samples[INTERVAL] as number) <= check.staleAfterMs
      : to > from && !isLate(before) && !isRepeated(before);
  if (!isReliable || sentMs > check.staleAfterMs) return instance;
  const arrivedMs = (samples[READ_AT] as number) - (before[READ_AT] as number);
  return { ...instance, held: heldShiftedBy(instance.held, arrivedMs - sentMs) };
}

/** Evaluates a check without steps, after a point has changed the samples of its series from `before` to `samples`. */
function evaluateReading(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  before: Samples,
  samples: Samples,
  instance: Instance,
  point: Point,
  isPast: boolean,
): Instance {
  const { check, formula, quiet } = compiled;
  const { alerts, wakeAt } = instance;
  const isQuiet = quiet?.window === null && point.value >= quiet.low && point.value <= quiet.high;
  if (isQuiet && isCalm(instance) && (wakeAt !== 0 || !quiet.needsValue)) return instance;
  // The point is already known. A poll repeats its newest point after any older points, so evaluate that point now.
  if (samples === before)
    return isPast ? instance : evaluateSeries(tx, compiled, id, samples, instance, 'timer');
  // An older point of a poll can restart `for`. But it must not resolve an alert that is in breach again by now, nor
  // fire an alert that cannot linger, because the point is too old or out of order.
  const isPending = alerts.length > 0 && !alerts.some(hasFired);
  const mayLinger =
    hasRule(tx, 'lingeringAlerts') &&
    point.time >= tx.at - OLD_POINT_MS &&
    !isLate(samples) &&
    !alerts.some((each) => hasFired(each) && each.isInBreach && each.since < tx.at);
  if (isPast && check.among === null && !isPending && !mayLinger) return instance;
  if (!isLate(samples)) {
    const isRevision = point.replaces && point.time === newestTime(before);
    return evaluateSeries(tx, compiled, id, samples, instance, isRevision ? 'revision' : 'reading');
  }
  // A late point can start a breach, but it never ends one. A point that is far too old, or older than all kept points, is ignored.
  const isOld =
    !point.replaces && point.time < newestTime(samples) - OLD_POINT_MS && hasRule(tx, 'oldPoints');
  const counts =
    !isOld &&
    formula.holds + formula.windowMs === 0 &&
    check.among === null &&
    point.time >= (samples[pointsAt(samples)] as number);
  const isEvaluated = counts && !alerts.some(({ isInBreach }) => isInBreach);
  return evaluateSeries(
    tx,
    compiled,
    id,
    isEvaluated ? samples.with(READING, point.value) : samples,
    instance,
    'timer',
  );
}

function evaluateSeries(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  instance: Instance,
  occasion: Occasion,
): Instance {
  const sources = sourcesOfSeries(
    compiled,
    id,
    samples,
    listeningTime(tx.facts, tx.at),
    tx.facts,
    stepRulesOf(tx),
  );
  const [row, deadline] = runToCompletion(
    advance(tx, subjectOfSeries(tx, compiled, id), withFlow(tx, sources), instance, occasion),
  );
  // A stale reading changes no alert of a calm instance, unless `no_data` fires.
  const needsNone = isCalm(row) && compiled.quiet?.window === null && !compiled.quiet.needsValue;
  return withDeadline(tx, compiled.id, id, row, needsNone ? Infinity : deadline);
}

function* evaluateNamed(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  occasion: Occasion,
  shared: SharedResults,
): Interruptible<readonly [row: NamedInstance, deadline: number]> {
  const sources = yield* sourcesOfNamed(
    rowsIn(tx),
    compiled,
    row,
    listeningTime(tx.facts, tx.at),
    shared,
    stepRulesOf(tx),
  );
  if (!isComposite(tx, compiled))
    return yield* advance(tx, subjectOf(compiled, row), withFlow(tx, sources), row, occasion);
  const evaluation = yield* evaluationOn(sources, row, null);
  return [yield* evaluateComposite(tx, compiled, row, evaluation, occasion), evaluation.changesAt];
}

/** The shared row records the earliest step of its instances, so that its series keep the points of that step. */
function* markListed(
  tx: Transaction,
  row: NamedInstance,
  occasion: 'reading' | 'timer',
): Interruptible<NamedInstance> {
  let closed = Number.MAX_SAFE_INTEGER;
  for (const key of itemsOf(row.instances)) {
    closed = Math.min(closed, tx.get('instances', key)?.progress?.closed ?? 0);
    tx.instancesToEvaluate.set(key, occasion);
    yield;
  }
  return withProgress(row, { closed, born: 0, valuedAt: 0 });
}

/** Lets a check that counts the events of statsd know whether other readings arrive. A written `delay` needs no such help. */
function withFlow(tx: Transaction, sources: Sources): Sources {
  const { compiled, inputs, rules } = sources;
  const { countsEvents, readsStatsd } = traitsOf(compiled);
  if (!readsStatsd || !countsEvents || !rules.realSenders || compiled.check.delayMs !== undefined)
    return sources;
  const isPushed = inputs.some(({ newestPushed }) => newestPushed > 0);
  // A relay that sends in batches holds points back while other readings arrive.
  const isBatched = inputs.some(({ isBatch }) => isBatch);
  return isPushed && !isBatched ? { ...sources, flowedAt: carbonFlowedAt(tx) } : sources;
}

function sourcesOfSeries(
  compiled: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  now: number,
  gaps: Resumptions,
  rules: StepRules,
): Sources {
  return { compiled, inputs: [new InputSeries().add([id, samples])], now, gaps, rules };
}

/** What all instances of a check share: the series of the inputs without captures, and the results computed from them. */
interface Shared {
  readonly inputs: InputSeries[];
  readonly aggregates: NonNullable<Sources['shared']>;
}

function* sourcesOfNamed(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  now: number,
  all: SharedResults,
  rules: StepRules,
): Interruptible<Sources> {
  const { formula } = compiled;
  const shared = (all.get(formula) as Shared | undefined) ?? { inputs: [], aggregates: new Map() };
  all.set(formula, shared);
  const seriesOf = seriesOfInputs(rows, compiled, row);
  const inputs: InputSeries[] = [];
  for (const [i, { captures }] of formula.inputs.entries()) {
    const input = shared.inputs[i] ?? (yield* InputSeries.of(seriesOf(i), captures.length === 0));
    if (captures.length === 0) shared.inputs[i] = input;
    inputs.push(input);
  }
  const variants = rules.realSenders ? yield* variantsOf(formula, inputs, rows.nameOf) : [];
  return { compiled, inputs, now, gaps: rows.facts, rules, variants, shared: shared.aggregates };
}
