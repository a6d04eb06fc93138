/**
 * Finds the cause of a composite alert of Hosted Graphite's API: the series that makes the alert's condition true. The
 * alert gets the name and the value of that series, so that `a || b` never names a healthy metric.
 *
 * A firing alert keeps its cause as long as that series still makes the condition true. So the resolved notification
 * names the series that recovered.
 */

import {
  annotationsFrom,
  fingerprint,
  labelPairs,
  labelValue,
  type Labels,
} from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { nameInPart } from '#state/match/one-part.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { seriesName } from '../series/series-ids.ts';
import { labelsOfLevel, type CompiledExpressionCheck } from './compiled-checks.ts';
import type { Evaluation, SeriesOfInput } from './evaluation.ts';
import type { Formula, Term } from './formula.ts';

/**
 * The annotation that marks a check as an alert of Hosted Graphite's API. It links events of the log to that alert,
 * even if the alert was renamed.
 */
export const ID_ANNOTATION = 'hosted_graphite_id';

/** Returns an annotation template that renders as exactly `text`. */
export function literal(text: string): string {
  return text.includes('{{') ? `{{ ${JSON.stringify(text).replaceAll('{', '\\u007b')} }}` : text;
}

export function isComposite(tx: Transaction, { check }: CompiledExpressionCheck): boolean {
  const isOfApi = check.isNamed && labelValue(check.annotations, ID_ANNOTATION) !== '';
  return isOfApi && hasRule(tx, 'compositeCauses');
}

/** One criterion of a composite alert, which its expression refers to by a letter such as `a`. */
interface Criterion {
  readonly input: number;
  /** Tests whether one series of the input meets the criterion. */
  readonly test: Term;
  /** The value that is compared with a threshold; null for `missing`. */
  readonly value: Term | null;
}

/** A criterion that makes the condition true. Under `!`, a criterion does that by not being met. */
interface Reason extends Criterion {
  readonly isMet: boolean;
}

interface Cause {
  /** The value for the annotation `metric`. */
  readonly metric: string;
  /** NaN if the series has no value. */
  readonly value: number;
}

/** Returns a copy of the check for this evaluation, whose annotation `metric` and whose value come from the cause. */
export function* withCause(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  seriesOf: SeriesOfInput,
  evaluation: Evaluation,
): Interruptible<CompiledExpressionCheck> {
  const { check, formula } = compiled;
  if (formula.when === null || formula.captures.length > 0) return compiled;
  const alert = tx.get('alerts', fingerprint(labelsOfLevel(compiled, [], 0)));
  const known = alert?.resolved === false ? labelValue(alert.annotations, 'metric') : null;
  const search = { tx, compiled, seriesOf, known, evaluation: evaluation.fork() };
  const reasons = [...reasonsOf(formula, formula.when, true, search.evaluation)];
  const cause =
    reasons.length > 0
      ? yield* causeAmong(search, reasons)
      : yield* recoveredCause(search, [...criteriaOf(formula, formula.when)]);
  if (cause === null) return compiled;
  return {
    ...compiled,
    check: { ...check, annotations: annotationsOf(check.annotations, cause) },
    formula: { ...formula, value: { kind: 'number', value: cause.value } },
  };
}

/**
 * Returns the annotations for the alert with these labels when it continues after an edit. A composite alert keeps its
 * cause.
 */
export function continuedAnnotations(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  labels: Labels,
): Labels {
  const { annotations } = compiled.check;
  const old = isComposite(tx, compiled) ? tx.get('alerts', fingerprint(labels)) : undefined;
  // A simple alert needs no cause: its annotation `metric` is a template that prints the label `series`.
  if (old === undefined || labelValue(labels, 'series') !== '') return annotations;
  const metric = labelValue(old.annotations, 'metric');
  const value = labelValue(old.annotations, 'value') === '' ? NaN : 0;
  return metric === '' ? annotations : annotationsOf(annotations, { metric, value });
}

function annotationsOf(annotations: Labels, { metric, value }: Cause): Labels {
  const kept = [...labelPairs(annotations)].filter(
    ([name]) => name !== 'metric' && (name !== 'value' || !Number.isNaN(value)),
  );
  return annotationsFrom([...kept, ['metric', metric]]);
}

interface Search {
  readonly tx: Transaction;
  readonly compiled: CompiledExpressionCheck;
  readonly seriesOf: SeriesOfInput;
  readonly evaluation: Evaluation;
  /** The metric that the firing alert names, or null if the alert does not fire. */
  readonly known: string | null;
}

/**
 * Returns the current cause if it still makes the condition true, and otherwise the first cause found. Criteria that
 * are met are searched before negated criteria, and thresholds before `missing`.
 */
function* causeAmong(search: Search, reasons: readonly Reason[]): Interruptible<Cause | null> {
  const rank = ({ isMet, value }: Reason): number => (isMet ? 0 : 2) + (value === null ? 1 : 0);
  let first: Cause | null = null;
  for (const reason of reasons.toSorted((a, b) => rank(a) - rank(b))) {
    for (const cause of causesOf(search, reason, reason.isMet)) {
      yield;
      if (cause === null) continue;
      if (search.known === null || cause.metric === search.known) return cause;
      first ??= cause;
    }
  }
  return first;
}

/** Returns the last cause with its current value, for use once the condition has become false. */
function* recoveredCause(
  search: Search,
  criteria: readonly Criterion[],
): Interruptible<Cause | null> {
  if (search.known === null) return null;
  for (const criterion of criteria) {
    for (const cause of causesOf(search, criterion, null)) {
      yield;
      if (cause?.metric === search.known) return cause;
    }
  }
  return { metric: search.known, value: NaN };
}

/**
 * Yields a cause for each series of a criterion, or null for a series whose result differs from `isMet`. If `isMet` is
 * null, every series counts.
 */
function* causesOf(
  { compiled: { check, formula }, evaluation, seriesOf, tx }: Search,
  { input, test, value }: Criterion,
  isMet: boolean | null,
): Generator<Cause | null> {
  const pattern = check.inputs[input]?.pattern ?? '';
  const isPolled = pattern.startsWith(`hg.${labelValue(check.annotations, ID_ANNOTATION)}.`);
  const causeOf = (series: string): Cause | null => {
    if (isMet !== null && Boolean(evaluation.valueOf(test)) !== isMet) return null;
    // The pattern for a polled series is the monitor's prefix followed by `*`. Remove that prefix.
    const name = isPolled ? nameInPart(series.slice(pattern.length - 1)) : series;
    return { metric: literal(name), value: value === null ? NaN : evaluation.valueOf(value) };
  };
  if (formula.inputs[input]?.hasWildcards !== true) {
    evaluation.select(input, -1, evaluation.samples[input]);
    yield causeOf(pattern);
    return;
  }
  for (const [id, samples] of seriesOf(input)) {
    evaluation.select(input, id, samples);
    yield causeOf(seriesName(tx, id));
  }
}

/** Yields the criteria that give `term` the result `wanted`. Yields nothing if the term has the opposite result. */
function* reasonsOf(
  formula: Formula,
  term: Term,
  wanted: boolean,
  evaluation: Evaluation,
): Generator<Reason> {
  if (Boolean(evaluation.valueOf(term)) !== wanted) return;
  if (term.kind === 'not') {
    yield* reasonsOf(formula, term.of, !wanted, evaluation);
  } else if (term.kind === 'binary') {
    yield* reasonsOf(formula, term.left, wanted, evaluation);
    yield* reasonsOf(formula, term.right, wanted, evaluation);
  } else {
    for (const criterion of criteriaOf(formula, term)) yield { ...criterion, isMet: wanted };
  }
}

/**
 * Yields the criteria of a term. The API writes each criterion as `default(TEST, 0)`, or as `default(max(TEST), 0)` if
 * its metric has wildcards.
 */
function* criteriaOf(formula: Formula, term: Term): Generator<Criterion> {
  if (term.kind === 'not') {
    yield* criteriaOf(formula, term.of);
  } else if (term.kind === 'binary') {
    yield* criteriaOf(formula, term.left);
    yield* criteriaOf(formula, term.right);
  } else if (term.kind === 'default') {
    const test = term.of.kind === 'aggregate' ? formula.aggregates[term.of.slot]?.of : term.of;
    const input = test === undefined ? null : inputOf(test);
    if (test !== undefined && input !== null) yield { input, test, value: comparedIn(test) };
  }
}

function inputOf(term: Term): number | null {
  if ('input' in term) return term.input;
  if (term.kind === 'binary') return inputOf(term.left);
  return 'of' in term ? inputOf(term.of) : null;
}

function comparedIn(test: Term): Term | null {
  if (test.kind === 'held') return comparedIn(test.of);
  if (test.kind !== 'binary') return null;
  return test.operator === '||' ? comparedIn(test.left) : test.left;
}
