/**
 * Builds the plot of a preview: it chooses the instances that matter most, and records the values that the check
 * compares with its thresholds.
 */

import { PREVIEW_LIMITS } from '#base/ports/preview.ts';
import type { Condition } from '#commands/config/config.ts';
import { labelValue } from '#commands/labels.ts';
import { compileFormula, type Formula } from '#fold/sources/conditions/formula.ts';
import { capturedIn } from '#fold/sources/conditions/input-patterns.ts';
import type { PreviewPlot } from '#service/api/preview.ts';
import { globMatches } from '#state/match/glob.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { evaluationAt, instancesOf } from '#views/conditions/views.ts';
import type { Inputs } from './inputs.ts';
import { PreviewRun, type PreviewRunOptions } from './preview-run.ts';

/** The number of intervals that the plotted time is divided into. */
const INTERVALS = 300;

/** An instance, given as the name of its series or as the values of its captures. */
type Instance = readonly string[];

/**
 * Returns the plot for a finished `run`. If the check computes its value, the plotted instances are folded a second
 * time, because only the end of the first run shows which instances fire.
 */
export async function plotOf(
  run: PreviewRun,
  inputs: Inputs,
  options: PreviewRunOptions,
): Promise<PreviewPlot> {
  const { checks, expressionChecks: check } = options.query.definition.model;
  const compiled = check && compileFormula(check);
  const formula = compiled?.ok === true ? compiled.formula : null;
  const named = check?.isNamed === true ? formula : null;
  const threshold = checks?.condition ?? check?.levels[0]?.threshold ?? null;
  const isComputed = check !== undefined && (check.isNamed || check.value !== null);
  const nameOf = (instance: Instance): string =>
    named?.captures.map((name, i) => `${name}=${instance[i] ?? ''}`).join(', ') ??
    instance[0] ??
    '';

  // The alerts that still fire come first, and then the newest alerts.
  const fired = run.firings
    .toReversed()
    .toSorted((a, b) => Number(a.endsAt !== null) - Number(b.endsAt !== null))
    .map(({ labels }) => (named?.captures ?? ['series']).map((name) => labelValue(labels, name)));
  const others = byNearness(run, inputs, isComputed ? null : threshold).flatMap((series) =>
    named === null ? [[series]] : instancesWith(named, series),
  );
  const all = new Map([...fired, ...others].map((instance) => [nameOf(instance), instance]));
  const chosen = [...all.values()].slice(0, PREVIEW_LIMITS.plotted);
  const belongsTo = (instance: Instance, series: string): boolean =>
    named === null ? instance[0] === series : isInputOf(named, instance, series);
  const series = new Set(
    chosen.flatMap((instance) => inputs.names.filter((name) => belongsTo(instance, name))),
  );
  const lines = new Map(chosen.map((instance) => [nameOf(instance), new Line()]));
  const { from, to } = options;
  const firstAt = inputs.rowTimes.find((at) => at >= from) ?? from;
  const stepMs = Math.max(1_000, Math.ceil((to - firstAt) / INTERVALS));
  const hasValues = isComputed && threshold !== null;
  if (hasValues) {
    const onEntry = (state: State, at: number): void => {
      for (const [instance, value] of valuesIn(state, at))
        lines.get(nameOf(instance))?.add(at - ((at - firstAt) % stepMs), value);
    };
    const selects = inputs.names.map((name) => series.has(name));
    await new PreviewRun(inputs, { ...options, selects, onEntry }).run();
  }
  return {
    instances: all.size,
    fired: [...new Set(fired.map(nameOf))].slice(0, PREVIEW_LIMITS.plotted),
    series: [...series].slice(0, PREVIEW_LIMITS.plotted),
    values: hasValues
      ? Array.from(lines, ([name, line]) => ({ series: name, from, to, stepMs, ...line.columns }))
      : [],
  };
}

/** Returns the series of the run, the nearest to `threshold` first. Without a threshold they are sorted by name. */
function byNearness(run: PreviewRun, inputs: Inputs, threshold: Condition | null): string[] {
  const { names, rowEnds, series, values } = inputs;
  const excess = new Float64Array(names.length).fill(-Number.MAX_VALUE);
  if (threshold !== null && threshold.kind !== 'missing') {
    const high = threshold.kind === 'below' ? Infinity : threshold.high;
    const low = threshold.kind === 'above' ? -Infinity : threshold.low;
    for (let i = 0; i < (rowEnds.at(-1) ?? 0); i++) {
      const position = series[i] as number;
      const value = values[i] as number;
      excess[position] = Math.max(excess[position] as number, value - high, low - value);
    }
  }
  return Array.from(run.series, (at) => [names[at] as string, excess[at] as number] as const)
    .sort(([a, x], [b, y]) => y - x || compareStrings(a, b))
    .map(([name]) => name);
}

/** Returns the instances that a series creates. An input that lacks a capture creates none. */
function instancesWith({ captures, inputs }: Formula, series: string): readonly Instance[] {
  return inputs
    .filter((input) => input.captures.length === captures.length && globMatches(input.glob, series))
    .map((input) => capturedIn(input, series));
}

function isInputOf({ captures, inputs }: Formula, instance: Instance, series: string): boolean {
  return inputs.some(
    (input) =>
      globMatches(input.glob, series) &&
      capturedIn(input, series).every(
        (value, i) => value === instance[captures.indexOf(input.captures[i]?.name ?? '')],
      ),
  );
}

/** Yields the value of each instance that has a value. */
function* valuesIn(state: State, at: number): Generator<readonly [Instance, number]> {
  for (const view of instancesOf(state)) {
    if (view === undefined) continue;
    const evaluation = runToCompletion(evaluationAt(state, view, at));
    const { value } = evaluation.resultOf(view.compiled.formula);
    if (Number.isFinite(value)) yield [view.values, value];
  }
}

/** Collects the values of one instance, with one point for each interval. */
class Line {
  readonly columns: Record<'at' | 'min' | 'max' | 'last', number[]> = {
    at: [],
    min: [],
    max: [],
    last: [],
  };

  add(intervalAt: number, value: number): void {
    const { at, last, max, min } = this.columns;
    if (at.at(-1) !== intervalAt) at.push(intervalAt);
    const i = at.length - 1;
    min[i] = Math.min(min[i] ?? value, value);
    max[i] = Math.max(max[i] ?? value, value);
    last[i] = value;
  }
}
