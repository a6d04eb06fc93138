/**
 * Translates a Graphite target into the expression of a check. docs/reference/graphite.md lists the same translations in a
 * table.
 */

import {
  hasTagOperator,
  selectionOfPattern,
  selectionOfTags,
  type Selection,
} from './tag-conditions.ts';
import type { Target } from './target.ts';

/** Collects the inputs and notes that arise while a target is translated. */
export interface Translating {
  /** Adds an input, and returns its name. */
  input(selection: Selection): string;
  /** Adds a note that tells the user how the expression differs from the target. */
  note(text: string): void;
  /** Adds a note that applies only if the check has neither a window nor named inputs, and so has no steps. */
  noteWithoutSteps(text: string): void;
  /** Records that the target aggregates several series, which a check can only do with named inputs. */
  combinesSeries(): void;
}

const OVER_SERIES: Readonly<Record<string, string>> = {
  sumSeries: 'sum',
  sum: 'sum',
  averageSeries: 'avg',
  avg: 'avg',
  average: 'avg',
  minSeries: 'min',
  min: 'min',
  maxSeries: 'max',
  max: 'max',
  countSeries: 'count',
  count: 'count',
  median: 'median',
};

const OVER_TIME: Readonly<Record<string, string>> = {
  movingAverage: 'avg',
  movingSum: 'sum',
  movingMin: 'min',
  movingMax: 'max',
  movingMedian: 'median',
};

const OPERATORS: Readonly<Record<string, string>> = {
  scale: '*',
  offset: '+',
  divideSeries: '/',
  diffSeries: '-',
  multiplySeries: '*',
};

/** Graphite functions that only rename, sort or style their series. The translation ignores them. */
const COSMETIC = /^(?:alias(?:ByNode|ByMetric|ByTags|Sub)?|color|lineWidth|secondYAxis|sortBy\w+)$/;

const STEP_NOTE = 'the numbers assume a point each minute: scale them to the step of the series';

/**
 * Returns the expression for a target, or null if the target cannot be translated and must be polled from Graphite. The
 * caller must still check that the expression compiles.
 */
export function expressionOf(target: Target | undefined, into: Translating): string | null {
  if (target?.kind === 'path') {
    const { text } = target;
    const selection = hasTagOperator(text)
      ? selectionOfPattern(text)
      : { pattern: text, exclude: [] };
    return selection && into.input(selection);
  }
  if (target?.kind !== 'call') return null;
  const { args, name } = target;
  if (name === 'seriesByTag') {
    const selection = selectionOfTags(args.map((each) => (each.kind === 'text' ? each.text : '')));
    return selection && into.input(selection);
  }
  if (name === 'groupByNode') return expressionOfGroups(args, into);
  const [first, ...rest] = args;
  const inner = expressionOf(first, into);
  if (inner === null || COSMETIC.test(name)) return inner;
  if (rest.length > 1) return null;
  const [second] = rest;
  return second === undefined
    ? ofOneArgument(name, inner, into)
    : ofTwoArguments(name, inner, second, into);
}

function ofOneArgument(name: string, inner: string, into: Translating): string | null {
  switch (name) {
    case 'absolute':
      return `abs(${inner})`;
    case 'perSecond':
      into.note(STEP_NOTE);
      return `rate(${inner}, 1m)`;
    case 'nonNegativeDerivative':
      into.note(STEP_NOTE);
      return `rate(${inner}, 1m) * 60`;
    case 'derivative':
      into.note(STEP_NOTE);
      return `delta(${inner}, 1m)`;
    case 'keepLastValue':
      into.note('also write stale_after: 10m, or however long a series should keep its last value');
      return inner;
    case 'transformNull':
      return ofTwoArguments(name, inner, { kind: 'number', value: 0 }, into);
    default:
      return overSeries(name, inner, into);
  }
}

function ofTwoArguments(
  name: string,
  inner: string,
  second: Target,
  into: Translating,
): string | null {
  if (Object.hasOwn(OVER_TIME, name)) {
    const duration = durationOf(second, into);
    return duration && `${OVER_TIME[name]}(${inner}, ${duration})`;
  }
  if (name === 'aggregate')
    return second.kind === 'text' ? overSeries(second.text, inner, into) : null;
  if (name === 'transformNull' && second.kind === 'number') {
    into.noteWithoutSteps(
      'also write stale_after: 70s, or a little above the interval of the series: without a window or named inputs, default applies only after stale_after',
    );
    return `default(${inner}, ${second.value})`;
  }
  if (name === 'percentileOfSeries' && second.kind === 'number') {
    into.combinesSeries();
    return `percentile(${inner}, ${second.value})`;
  }
  if (name !== 'asPercent' && !Object.hasOwn(OPERATORS, name)) return null;
  const other = second.kind === 'number' ? String(second.value) : expressionOf(second, into);
  if (other === null) return null;
  const left = asOperand(inner);
  const right = asOperand(other);
  return name === 'asPercent' ? `100 * ${left} / ${right}` : `${left} ${OPERATORS[name]} ${right}`;
}

function overSeries(name: string, inner: string, into: Translating): string | null {
  if (!Object.hasOwn(OVER_SERIES, name)) return null;
  into.combinesSeries();
  return `${OVER_SERIES[name]}(${inner})`;
}

/** Translates `groupByNode(web.*.*.errors, 1, 'sum')`. The node by which it groups becomes a capture. */
function expressionOfGroups(
  [path, node, callback]: readonly Target[],
  into: Translating,
): string | null {
  if (path?.kind !== 'path' || node?.kind !== 'number') return null;
  const parts = path.text.split('.');
  if (parts.at(node.value) !== '*') return null;
  const input = into.input({ pattern: parts.with(node.value, '<group>').join('.'), exclude: [] });
  if (callback === undefined) return overSeries('average', input, into);
  return callback.kind === 'text' ? overSeries(callback.text, input, into) : null;
}

/**
 * Translates a Graphite window into a duration. The window is a number of points, or a string such as `5min`. Returns
 * null for anything else.
 */
function durationOf(window: Target, into: Translating): string | null {
  if (window.kind === 'number') {
    into.note(STEP_NOTE);
    return `${window.value}m`;
  }
  const text = window.kind === 'text' ? window.text : '';
  const [, count, unit] = /^-?(\d+)(s|min|h|d)[a-z]*$/.exec(text) ?? [];
  return count === undefined || unit === undefined ? null : count + unit.charAt(0);
}

/** Puts an expression in parentheses if it has an operator outside of parentheses. */
export function asOperand(expression: string): string {
  let depth = 0;
  for (const char of expression) {
    if (char === '(') depth++;
    else if (char === ')') depth--;
    else if (char === ' ' && depth === 0) return `(${expression})`;
  }
  return expression;
}
