/** Derives from a check what the rules of steps need to know about it. */

import { STALE_AFTER_MS } from '#commands/config/expression-checks.ts';
import { labelValue } from '#commands/labels.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { ID_ANNOTATION } from '../conditions/composites.ts';
import { isNumber, type Term } from '../conditions/formula.ts';
import { needsFullWindow, takesDifferences } from '../windows/samples.ts';
import { MINUTE_MS } from './intervals.ts';
import { statsdFolderOf } from './statsd.ts';

export interface Traits {
  /**
   * Whether the check is evaluated once for each step. Otherwise it is evaluated at each reading: it has one pattern and
   * no window, or it is an alert of Hosted Graphite's API, whose clients expect a result for each reading.
   */
  readonly usesSteps: boolean;
  /** Whether the check has one input, and no wildcard that an instance would combine. */
  readonly hasOneSeries: boolean;
  /**
   * For each input, whether a series keeps its value during its usual gaps. That is false where `default` says what a
   * missing point means, and for a lone series without a window, which is evaluated only on its points.
   */
  readonly bridgesGaps: readonly boolean[];
  /** Whether a low value can be a breach: a level has `below` or `outside`, or a comparison is not a plain `> NUMBER`. */
  readonly hasLowerThreshold: boolean;
  /** The longest that a learned step can be. */
  readonly stepMsMax: number;
  /** How long an input keeps its last value because `stale_after` is written, or 0. */
  readonly keepsValueMs: number;
  /** Whether a step without points can resolve an alert: the check has `default`, or `sum` or `count` over time. */
  readonly countsEvents: boolean;
  /** Whether all inputs are counters of statsd. */
  readonly readsStatsd: boolean;
  /** Whether a step without points can start a breach. */
  readonly noticesSilence: boolean;
  /** Whether the check has a value although no series has had a point for a long time. */
  readonly hasValueInSilence: boolean;
  /**
   * The totals and extremes that are compared with a number, so that a lack of points or series could mislead. A window
   * maps to true if it is pooled with the windows of other series, so that only the oldest series must have filled it.
   */
  readonly compared: ReadonlyMap<Term, boolean>;
  /** A window whose points all lie in this range is not in breach. The range is empty if single points cannot show that. */
  readonly safeRange: { readonly low: number; readonly high: number };
}

/** The safe range stays this share of a threshold away from it, because an average can be rounded beyond its values. */
export const ROUNDING_SHARE = 1e-9;
/** The sum of larger values could overflow, and the window would then have no value. */
const MAGNITUDE_MAX = 1e100;

const cache = new WeakMap<CompiledExpressionCheck, Traits>();
/** The last lookup. One reading asks for the traits of its check several times. */
let lastCheck: CompiledExpressionCheck | undefined;
let lastTraits: Traits;

export function traitsOf(compiled: CompiledExpressionCheck): Traits {
  if (compiled !== lastCheck) lastTraits = cache.getOrInsertComputed(compiled, deriveTraits);
  lastCheck = compiled;
  return lastTraits;
}

function safeRangeOf(quiet: CompiledExpressionCheck['quiet']): Traits['safeRange'] {
  if (!quiet?.window || needsFullWindow(quiet.window) || takesDifferences(quiet.window))
    return { low: Infinity, high: -Infinity };
  const low = Math.max(quiet.low, -MAGNITUDE_MAX);
  const high = Math.min(quiet.high, MAGNITUDE_MAX);
  return {
    low: low + Math.abs(low) * ROUNDING_SHARE,
    high: high - Math.abs(high) * ROUNDING_SHARE,
  };
}

function deriveTraits({ check, formula, quiet }: CompiledExpressionCheck): Traits {
  const compared = new Map<Term, boolean>();
  const found = { hasDefault: false, sumsPoints: false, sumsSeries: false, hasLowerBound: false };
  const defaulted = new Set<number>();
  let defaultDepth = 0;
  const visit = (term: Term, isCompared: boolean, isPooled: boolean): void => {
    if (term.kind === 'input' && defaultDepth > 0) defaulted.add(term.input);
    if (term.kind === 'binary') {
      const { left, operator, right } = term;
      const isArithmetic = '+-*/'.includes(operator);
      const isUpperBound = operator.startsWith('>') && isNumber(right);
      found.hasLowerBound ||= /^[<>=!]/.test(operator) && !isUpperBound;
      // In a ratio or a difference of two totals, both totals lack the same points. So they are used as they are.
      const beside = (other: Term): boolean =>
        isArithmetic
          ? isCompared && (operator === '+' || isNumber(other))
          : operator === '&&' || operator === '||' || isNumber(other);
      visit(left, beside(right), isPooled && isArithmetic);
      visit(right, beside(left), isPooled && isArithmetic);
    } else if (term.kind === 'aggregate') {
      const { name, of } = formula.aggregates[term.slot] ?? { name: 'sum', of: term };
      found.sumsSeries ||= term.isTotal;
      if (isCompared && name !== 'avg' && name !== 'median') compared.set(term, false);
      visit(of, isCompared, name === 'sum' || name === 'avg' || name === 'median');
    } else if ('of' in term) {
      const depth = Number(term.kind === 'default');
      found.hasDefault ||= depth > 0;
      found.hasLowerBound ||= term.kind === 'not';
      defaultDepth += depth;
      visit(term.of, isCompared, isPooled);
      defaultDepth -= depth;
    }
    if (!('window' in term)) return;
    found.sumsPoints ||= term.window.name === 'sum' || term.window.name === 'count';
    if (isCompared && needsFullWindow(term.window)) compared.set(term, isPooled);
  };
  visit(formula.value, true, false);
  if (formula.when !== null) visit(formula.when, true, false);
  const { hasDefault, sumsPoints, sumsSeries } = found;
  const { annotations, isNamed, noData, staleAfterMs } = check;
  const isWritten = staleAfterMs !== STALE_AFTER_MS || check.keepsLastValue === true;
  const hasWindow = formula.shortestWindowMs !== Infinity;
  return {
    usesSteps: (isNamed || hasWindow) && labelValue(annotations, ID_ANNOTATION) === '',
    hasOneSeries: formula.inputs.length === 1 && formula.inputs[0]?.hasWildcards === false,
    bridgesGaps: formula.inputs.map(
      ({ isStepped, keepMs }, i) => (isStepped || keepMs > 0) && !defaulted.has(i),
    ),
    hasLowerThreshold:
      found.hasLowerBound ||
      check.levels.some(
        ({ threshold }) => threshold?.kind === 'below' || threshold?.kind === 'outside',
      ),
    stepMsMax: Math.min(
      formula.shortestWindowMs,
      hasWindow ? MINUTE_MS : Infinity,
      isWritten ? staleAfterMs : Infinity,
    ),
    keepsValueMs: isWritten ? staleAfterMs : 0,
    countsEvents: hasDefault || sumsPoints,
    readsStatsd: formula.inputs.every(({ glob }) => statsdFolderOf(glob.text) !== undefined),
    noticesSilence: hasDefault || sumsPoints || sumsSeries,
    // `no_data: fire` asks for an alert on silence, so there a sum of nothing must not pass as a value.
    hasValueInSilence: hasDefault || (sumsPoints && noData !== 'fire'),
    compared,
    safeRange: safeRangeOf(quiet),
  };
}
