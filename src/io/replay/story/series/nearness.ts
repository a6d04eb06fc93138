/**
 * Measures how near a series came to the threshold of one check, during one period.
 *
 * Most checks compare single readings. The value of a window or an expression is not recorded, so it is computed again
 * from the readings, in the same way as for the preview of a check.
 */

import { numbersIn, numberText } from '#base/lib/text/evaluation-text.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import type { Condition } from '#commands/config/config.ts';
import { matcherText } from '#commands/matchers.ts';
import { isNumber, type Term } from '#fold/sources/conditions/formula.ts';
import { capturedIn } from '#fold/sources/conditions/input-patterns.ts';
import { comparedValueText, termText } from '#service/queries/checks/formula-text.ts';
import { withoutSources } from '#service/queries/checks/preview-query.ts';
import { globsOf, type ParsedExpressionCheck } from '#service/queries/explain/explained-series.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { globMatches } from '#state/match/glob.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { levelsOf } from '#views/conditions/check-of-alert.ts';
import { evaluationAt, instancesOf } from '#views/conditions/views.ts';
import type { Inputs } from '../../preview/inputs.ts';
import { PreviewRun, type PreviewRunOptions } from '../../preview/preview-run.ts';
import type { Period } from './periods.ts';
import type { Scanned } from './scan.ts';

/** The value that came nearest to a threshold. `distance` is negative if the value was beyond the threshold. */
interface Nearest {
  readonly value: number;
  readonly at: number;
  readonly distance: number;
  readonly severity: string | null;
  readonly threshold: Condition;
}

export class Nearness {
  readonly period: Period;
  /** The check, if it compares something else than single readings. */
  readonly computed: ParsedExpressionCheck | null = null;
  /** Whether the series had a reading in the period. */
  hasReadings = false;
  readonly #series: string;
  /** For a check with named inputs: the values that the series gives to the captures. */
  readonly #captured = new Map<string, string>();
  /** The nearest of all values, and the nearest of the values for which `when` was true. */
  #nearest: Nearest | null = null;
  #nearestWhen: Nearest | null = null;
  #hasHeld = false;
  /** The lowest and the highest value of each compared term in `when`. */
  readonly #extremes = new Map<Term, readonly [low: number, high: number]>();
  #precision: 'exact' | 'estimated' | 'not computed' = 'exact';
  /** The time of the last reading, moved on by the outages since then. 0 before the first reading. */
  #silentSince = 0;
  #longestSilenceMs = 0;

  constructor(period: Period, series: string) {
    [this.period, this.#series] = [period, series];
    const { compiled } = period;
    if (!('formula' in compiled)) return;
    const { check, formula } = compiled;
    const isCompared = check.levels.some(({ threshold }) => threshold !== null);
    const isOnlyMissing = formula.when?.kind === 'missing' && !isCompared;
    if (check.isNamed || (!isOnlyMissing && (check.value !== null || check.when !== null)))
      this.computed = compiled;
    for (const input of formula.inputs.filter(({ glob }) => globMatches(glob, series))) {
      const values = capturedIn(input, series);
      for (const [i, { name }] of input.captures.entries())
        this.#captured.set(name, values[i] ?? '');
    }
  }

  /** How long before a value its first reading can lie. The buckets of a window reach a tenth further than the window. */
  get warmUpMs(): number {
    if (this.computed === null || this.period.isNew) return 0;
    const { check, formula } = this.computed;
    return Math.ceil(1.1 * formula.longestMs) + (check.isNamed ? check.staleAfterMs : 0);
  }

  /** Whether the computed value needs the readings of a series. */
  readonly needs = (series: string): boolean => {
    if (this.computed?.check.isNamed !== true)
      return this.computed !== null && series === this.#series;
    return this.computed.formula.inputs.some(
      (input) =>
        globMatches(input.glob, series) &&
        this.#agrees(
          input.captures.map(({ name }) => name),
          capturedIn(input, series),
        ),
    );
  };

  #agrees(names: readonly string[], values: readonly string[]): boolean {
    return names.every((name, i) => (this.#captured.get(name) ?? values[i]) === values[i]);
  }

  /** Takes a reading of the series, or a change of the leader. */
  take(row: Scanned): void {
    const { from, to } = this.period;
    if (row.index < (from?.index ?? 0) || row.index >= (to?.index ?? Infinity)) return;
    if ('lead' in row) {
      if (this.#silentSince > 0) this.#silentSince += row.at - row.lead.previousAt;
      return;
    }
    this.hasReadings = true;
    this.endSilence(row.at);
    if (this.computed === null) this.#compare(row.value, row.at, true);
  }

  endSilence(at: number): void {
    if (this.#silentSince > 0)
      this.#longestSilenceMs = Math.max(this.#longestSilenceMs, at - this.#silentSince);
    this.#silentSince = at;
  }

  /** Computes the values of the check from the time `from` on. The check starts at `options.from`, to fill its windows. */
  async compute(
    inputs: Inputs,
    from: number,
    options: Pick<PreviewRunOptions, 'checkpoint' | 'from' | 'isLate' | 'to'>,
  ): Promise<void> {
    if (this.computed === null || !this.hasReadings) return;
    const { check, formula } = this.computed;
    const definition = {
      text: '{}',
      attachment: '',
      model: { expressionChecks: check },
      routes: [],
    };
    const query = { name: check.name, definition, config: withoutSources(this.period.config) };
    const terms = formula.when === null ? [] : termsIn(formula.when);
    const onEntry = (state: State, at: number): void => {
      for (const view of at < from ? [] : instancesOf(state)) {
        if (view === undefined || !this.#agrees(formula.captures, view.values)) continue;
        const evaluation = runToCompletion(evaluationAt(state, view, at));
        const { value, when } = evaluation.resultOf(view.compiled.formula);
        const holds = when !== 0 && !Number.isNaN(when);
        this.#hasHeld ||= holds;
        this.#compare(value, at, holds);
        for (const term of terms) {
          const own = evaluation.valueOf(term);
          const [low, high] = this.#extremes.get(term) ?? [own, own];
          if (Number.isFinite(own))
            this.#extremes.set(term, [Math.min(low, own), Math.max(high, own)]);
        }
      }
    };
    const selects = inputs.names.map(this.needs);
    const start = { before: INITIAL_STATE, query };
    const isComputable = inputs.full === null && from <= options.to;
    const run =
      isComputable &&
      (await new PreviewRun(inputs, { ...options, ...start, selects, onEntry }).run());
    if (run === false || run.limit !== null) this.#precision = 'not computed';
    else if (run.resolutionMs > 0 || run.estimatedMs > 0) this.#precision = 'estimated';
  }

  #compare(value: number, at: number, holds: boolean): void {
    for (const { severity, threshold } of levelsOf(this.period.compiled.check)) {
      if (threshold === null || threshold.kind === 'missing' || !Number.isFinite(value)) continue;
      const distance = Math.min(
        threshold.kind === 'below' ? Infinity : threshold.high - value,
        threshold.kind === 'above' ? Infinity : value - threshold.low,
      );
      const own = { value, at, distance, severity, threshold };
      if (distance < (this.#nearest?.distance ?? Infinity)) this.#nearest = own;
      if (holds && distance < (this.#nearestWhen?.distance ?? Infinity)) this.#nearestWhen = own;
    }
  }

  get nearest(): Nearest | null {
    return this.#precision === 'not computed' ? null : (this.#nearestWhen ?? this.#nearest);
  }

  /** Returns the sentences about the values in the period. `timeOf` formats a log time. */
  sentences(timeOf: (at: number) => string): readonly string[] {
    const { compiled } = this.period;
    const missingMs =
      'formula' in compiled ? compiled.formula.missingMs : compiled.check.condition.missingMs;
    if (!this.hasReadings) {
      const hasWildcard = globsOf(compiled).every(({ literal }) => literal === null);
      return missingMs > 0 && hasWildcard
        ? [
            'With wildcards in its pattern, the check reports a series as missing only after a first reading',
          ]
        : [];
    }
    const silence = `The longest time without a reading was ${spanText(this.#longestSilenceMs)}`;
    return [...this.#valueSentences(timeOf), ...(missingMs > 0 ? [silence] : [])];
  }

  #valueSentences(timeOf: (at: number) => string): readonly string[] {
    const { computed, nearest } = this;
    if (this.#precision === 'not computed')
      return [
        'Its values could not be computed, because they need too many readings or earlier readings',
      ];
    const ofNearest = nearest === null ? [] : [this.#nearestText(nearest, timeOf)];
    if (computed === null) return ofNearest;
    if (computed.formula.when === null || this.#hasHeld) {
      const isCompared = computed.check.levels.some(({ threshold }) => threshold !== null);
      if (!isCompared) return ['Its condition was true at times'];
      return nearest === null
        ? ['It had no value, because its readings were too few or incomplete']
        : ofNearest;
    }
    const thresholds = numbersIn(termText(computed.formula, computed.formula.when));
    const extremes = Array.from(this.#extremes, ([term, ends]) => {
      const texts = new Set(ends.map((each) => numberText(each, thresholds)));
      return `; ${termText(computed.formula, term)} was ${[...texts].join(' to ')}`;
    });
    return [
      `The condition after "when" was never true${[...new Set(extremes)].join('')}`,
      ...ofNearest,
    ];
  }

  #nearestText(
    { at, distance, severity, threshold, value }: Nearest,
    timeOf: (at: number) => string,
  ): string {
    const { check, formula } = this.computed ?? {};
    const extreme = { above: 'highest', below: 'lowest', outside: 'nearest', missing: '' }[
      threshold.kind
    ];
    const what =
      formula && check?.value ? `value of ${termText(formula, formula.value)}` : 'reading';
    const when = formula?.when && this.#nearestWhen ? ' while "when" was true' : '';
    const about = this.#precision === 'estimated' ? 'about ' : '';
    const which = `the threshold${severity === null ? '' : ` of ${severity}`}`;
    const margin =
      distance === 0
        ? `exactly ${which}, which is no breach`
        : `${numberText(Math.abs(distance), [], 3)} ${distance > 0 ? 'short of' : 'beyond'} ${which}`;
    return `The ${extreme} ${what}${when} was ${about}${comparedValueText(value, threshold)} at ${timeOf(at)}: ${margin}`;
  }

  /** For a check with named inputs, says how to ask for its alerts, because they do not have the label `series`. */
  get alertsSentence(): string | null {
    if (this.computed?.check.isNamed !== true) return null;
    const labels = [['alertname', this.computed.check.name] as const, ...this.#captured];
    const matchers = labels.map(([name, value]) => matcherText({ name, op: '=', value }));
    return `The alerts of this check are not named after a series. To see whether one fired, run: tocsin explain ${shellQuoted(matchers.join(','))}`;
  }
}

/** Returns the terms whose values decide a condition: both sides of each comparison, unless a side is a number. */
function termsIn(term: Term): readonly Term[] {
  if (term.kind === 'not' || term.kind === 'held') return termsIn(term.of);
  if (term.kind !== 'binary') return [];
  const sides = [term.left, term.right];
  const isLogical = term.operator === '&&' || term.operator === '||';
  return isLogical
    ? sides.flatMap((each) => termsIn(each))
    : sides.filter((each) => !isNumber(each));
}
