/**
 * Warns of checks that are valid but cannot mean what their author intended, such as `when: 10 < load < 20`.
 *
 * A condition that depends on its inputs and uses its operators in the usual way never gets a warning.
 */

import { durationText } from '#base/lib/time/durations.ts';
import type { Path } from '#base/schema/tree.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Operator } from '#fold/sources/conditions/expression.ts';
import type { Formula, Term } from '#fold/sources/conditions/formula.ts';
import { statsdFolderOf } from '#fold/sources/steps/statsd.ts';
import type { Reader } from '../reader.ts';

type Warning = readonly [message: string, hint: string];
type Binary = Extract<Term, { kind: 'binary' }>;

const COMPARISONS: Partial<Record<Operator, (left: number, right: number) => boolean>> = {
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
};

/** Common names of levels, from the least to the most severe. */
const SEVERITIES = [/^(?:info|low|minor)$/i, /^warn(?:ing)?$/i, /^(?:crit(?:ical)?|page|fatal)$/i];

/**
 * How many operands of a chain of `&&` or `||` are compared. The search takes quadratic time, and only programs write
 * longer chains.
 */
const COMPARED_MAX = 32;

export function warnOfConditions(
  reader: Reader,
  check: ExpressionCheck,
  formula: Formula,
  path: Path,
): void {
  const warn = (key: string, warning: Warning | undefined): void => {
    if (warning !== undefined) reader.warning([...path, key], ...warning);
  };
  const { aggregates, value, when } = formula;
  if (when !== null) warn('when', isConstant(when) ? CONSTANT : firstWarning(when, aggregates));
  if (check.value !== null)
    warn('value', firstWarning(value, aggregates) ?? warningForThreshold(check, value));
  warn(check.levels[0]?.threshold?.kind ?? 'when', warningForLevels(check));
  for (const { glob, name, windows } of formula.inputs) {
    const rate = windows.find((window) => window.name === 'rate');
    const warning = rate && warningForStatsd(glob.text, name, durationText(rate.ms));
    const at = [...path, 'series', ...(check.isNamed ? [name] : [])];
    if (warning !== undefined) reader.warning(at, ...warning);
  }
}

/** Warns if the input `name`, of which the check takes a `rate` over `window`, is a counter of statsd. */
function warningForStatsd(pattern: string, name: string, window: string): Warning | undefined {
  const folder = statsdFolderOf(pattern);
  if (folder === undefined) return undefined;
  const wrong = 'and no running total, so rate() of it is wrong: steady traffic gives 0';
  const average = `avg(${name}, ${window})`;
  if (/\.rate(?:;|$)/.test(pattern))
    return [`is statsd's own rate ${wrong}`, `write ${average} in place of rate()`];
  const rateSeries =
    folder === 'stats_counts' ? 'under stats in place of stats_counts' : 'that ends in .rate';
  return [
    `is statsd's count for each flush ${wrong}`,
    `write sum(${name}, ${window}) for the number of events; for events a second, write ${average} of the series ${rateSeries}`,
  ];
}

const CONSTANT: Warning = ['uses no input, so it never changes', 'name an input, as in load > 5'];

/**
 * Warns if the names of the levels contradict their thresholds, as when `critical` is reached before `warning`.
 * `levels` is sorted by threshold, with the most extreme last.
 */
function warningForLevels({ levels }: ExpressionCheck): Warning | undefined {
  const ranked = levels
    .map(({ severity }) => ({
      severity,
      rank: SEVERITIES.findIndex((each) => each.test(severity ?? '')),
    }))
    .filter(({ rank }) => rank >= 0);
  const at = ranked.findIndex(({ rank }, i) => rank > (ranked[i + 1]?.rank ?? Infinity));
  const worse = ranked[at]?.severity;
  const milder = ranked[at + 1]?.severity;
  if (at < 0) return undefined;
  return [
    `${worse} is reached before ${milder}, so the worst values are only ${milder}`,
    'swap the two thresholds',
  ];
}

/** Warns if `value` is a condition that can never cross the threshold, as with `value: errors > 10` and `above: 10`. */
function warningForThreshold({ levels }: ExpressionCheck, value: Term): Warning | undefined {
  const isUnreachable = levels.some(({ threshold }) => {
    if (threshold === null) return false;
    const { high, kind, low } = threshold;
    return (kind === 'below' || high >= 1) && (kind === 'above' || low <= 0);
  });
  if (!isTruthValue(value) || !isUnreachable) return undefined;
  return [
    'is true (1) or false (0), so it never crosses the threshold',
    'write the number to compare as value, or write this condition as when and remove the threshold',
  ];
}

function firstWarning(root: Term, aggregates: Formula['aggregates']): Warning | undefined {
  const open = [root];
  for (let term = open.pop(); term !== undefined; term = open.pop()) {
    if (term.kind !== 'binary') {
      const inner = term.kind === 'aggregate' ? aggregates[term.slot] : term;
      if (inner !== undefined && 'of' in inner) open.push(inner.of);
      continue;
    }
    const isLogical = term.operator === '&&' || term.operator === '||';
    const operands = isLogical ? operandsOf(term) : [term.left, term.right];
    const warning = isLogical
      ? warningForChain(term.operator, operands)
      : warningForOperation(term);
    if (warning !== undefined) return warning;
    open.push(...operands);
  }
  return undefined;
}

function warningForOperation({ left, operator, right }: Binary): Warning | undefined {
  if (operator === '/' && numberOf(right) === 0)
    return ['divides by 0, which gives no value', 'correct the divisor'];
  const compare = COMPARISONS[operator];
  if (compare === undefined) return undefined;
  if (isOrder(operator) && left.kind === 'binary' && isOrder(left.operator)) {
    return [
      'has a chain of comparisons: the second one compares the result of the first, which is 1 or 0',
      'for A < B < C, write A < B && B < C',
    ];
  }
  const bound = numberOf(right);
  if (bound !== null && isTruthValue(left) && compare(0, bound) === compare(1, bound)) {
    const message = `compares true (1) or false (0) with ${bound}, which is always ${compare(0, bound)}`;
    const hint = `"!" binds more tightly than "${operator}": write !(A ${operator} ${bound})`;
    return [
      message,
      left.kind === 'not'
        ? hint
        : 'remove this comparison; a time belongs inside held() or missing()',
    ];
  }
  if (left.kind === 'binary' || JSON.stringify(left) !== JSON.stringify(right)) return undefined;
  return [`compares a value with itself, which is always ${compare(0, 0)}`, 'correct one side'];
}

/**
 * Warns of a chain of `&&` that is never true, or a chain of `||` that is always true. It tests the comparisons of each
 * value at their bounds, between the bounds and beyond them.
 */
function warningForChain(operator: Operator, operands: readonly Term[]): Warning | undefined {
  if (operands.some((each) => numberOf(each) !== null) && operands.some(isTruthValue)) {
    return [
      `has a bare number beside ${operator}`,
      'repeat the comparison, as in code == 500 || code == 503',
    ];
  }
  const tests = operands.slice(0, COMPARED_MAX).flatMap((each) => comparisonOf(each) ?? []);
  for (const subject of new Set(tests.map((test) => test.subject))) {
    const own = tests.filter((test) => test.subject === subject);
    const bounds = own.map(({ bound }) => bound);
    const samples = [
      -Infinity,
      Infinity,
      ...bounds.flatMap((a) => bounds.map((b) => a / 2 + b / 2)),
    ];
    if (operator === '&&' && !samples.some((x) => own.every(({ holds }) => holds(x)))) {
      return [
        'has comparisons that are never true together',
        'join them with ||, or correct their signs',
      ];
    }
    if (operator === '||' && samples.every((x) => own.some(({ holds }) => holds(x)))) {
      return [
        'has comparisons of which one is always true',
        'join them with &&, or correct their signs',
      ];
    }
  }
  return undefined;
}

/** If a term compares some value (the `subject`) with a number, returns that comparison. Otherwise returns null. */
function comparisonOf(term: Term) {
  const compare = term.kind === 'binary' ? COMPARISONS[term.operator] : undefined;
  if (term.kind !== 'binary' || compare === undefined) return null;
  const left = numberOf(term.left);
  const right = numberOf(term.right);
  const bound = right ?? left;
  if (bound === null) return null;
  return {
    subject: JSON.stringify(right === null ? term.right : term.left),
    bound,
    holds: (value: number) => (right === null ? compare(bound, value) : compare(value, bound)),
  };
}

/** Returns the operands of a chain such as `a && b && c`. */
function operandsOf(chain: Binary): readonly Term[] {
  const operands: Term[] = [];
  let term: Term = chain;
  for (; term.kind === 'binary' && term.operator === chain.operator; term = term.left)
    operands.push(term.right);
  return [...operands, term];
}

function isOrder(operator: Operator): boolean {
  return /^[<>]/.test(operator);
}

function isTruthValue(term: Term): boolean {
  if (term.kind === 'binary') return !['+', '-', '*', '/'].includes(term.operator);
  return term.kind === 'not' || term.kind === 'missing' || term.kind === 'held';
}

function isConstant(term: Term): boolean {
  if (term.kind === 'binary') return isConstant(term.right) && isConstant(term.left);
  return term.kind === 'number' || ('of' in term && isConstant(term.of));
}

function numberOf(term: Term): number | null {
  if (term.kind === 'negate' && term.of.kind === 'number') return -term.of.value;
  return term.kind === 'number' ? term.value : null;
}
