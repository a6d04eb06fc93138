/**
 * The expression checks of an applied configuration, compiled, and which of their inputs match a series.
 *
 * Promise: a pure function of the configuration and the ids of its checks; the cache changes no result.
 */

import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import { labelPairs, labelsFrom, labelsText, type Labels } from '../../commands/labels.ts';
import { GlobIndex } from '../match/glob-index.ts';
import type { AppliedConfig, State } from '../state.ts';
import { finished, type Steps } from '../store/steps.ts';
import { compileFormula, type Formula } from './formula.ts';

export interface CompiledExpressionCheck {
  /** Stays with the check through reloads. */
  readonly id: number;
  readonly check: ExpressionCheck;
  readonly formula: Formula;
}

/** An input of a check, by its index. */
export type Feed = readonly [compiled: CompiledExpressionCheck, input: number];

export interface ExpressionChecks {
  /** In the order of the configuration. */
  readonly byId: ReadonlyMap<number, CompiledExpressionCheck>;
  readonly feedsOf: (series: string) => readonly Feed[];
}

export type Configured = Pick<State, 'config' | 'facts'>;

/** Checks that are compiled between two pauses: some milliseconds. */
const CHECKS_PER_STEP = 32;

const NONE: ExpressionChecks = { byId: new Map(), feedsOf: () => [] };
const cache = new WeakMap<AppliedConfig, ExpressionChecks>();

/** What makes a check the same one after a reload: all that decides the labels of its alerts. */
export function expressionCheckKey({ inputs, isNamed, labels, levels }: ExpressionCheck): string {
  const captures = inputs.flatMap(({ pattern }) => pattern.match(/<\w+>/g) ?? []);
  const instances = isNamed ? [...new Set(captures)].sort().join('') : 'series';
  return JSON.stringify([labelsText(labels), instances, levels.map(({ severity }) => severity)]);
}

export function expressionChecksOf(state: Configured): ExpressionChecks {
  const { config } = state;
  if (config?.command.config.expressionChecks === undefined) return NONE;
  return cache.get(config) ?? finished(compileExpressionChecks(state));
}

/** The same in steps. A check that is unchanged since `before` is the same object. */
export function* compileExpressionChecks(
  { config, facts }: Configured,
  before: ExpressionChecks = NONE,
): Steps<ExpressionChecks> {
  const checks = config?.command.config.expressionChecks;
  if (config === null || checks === undefined) return NONE;
  const byId = new Map<number, CompiledExpressionCheck>();
  const index = new GlobIndex();
  const feeds: Feed[] = [];
  for (const check of checks) {
    const id = facts.checkIds[expressionCheckKey(check)];
    if (id === undefined) throw new Error(`check ${check.name} has no id`);
    const known = before.byId.get(id);
    const isSame = known !== undefined && JSON.stringify(known.check) === JSON.stringify(check);
    const compiled = isSame ? known : { id, check, formula: formulaOf(check) };
    byId.set(id, compiled);
    for (const [input, { glob }] of compiled.formula.inputs.entries()) {
      index.add(glob, feeds.push([compiled, input]) - 1);
    }
    if (byId.size % CHECKS_PER_STEP === 0) yield;
  }
  const feedsOf = (series: string): readonly Feed[] =>
    index.matching(series).map((position) => feeds[position] as Feed);
  cache.set(config, { byId, feedsOf });
  return { byId, feedsOf };
}

function formulaOf(check: ExpressionCheck): Formula {
  const compiled = compileFormula(check);
  if (compiled.ok) return compiled.formula;
  throw new Error(`check ${check.name}: ${compiled.mistake.message}: the reader refuses this`);
}

/** The check of a row. Throws when there is none, because a reload removes the rows with their check. */
export function checkWithId({ byId }: ExpressionChecks, id: number): CompiledExpressionCheck {
  const compiled = byId.get(id);
  if (compiled === undefined) throw new Error(`a row belongs to check ${id}, which does not exist`);
  return compiled;
}

/** The labels of the alert of one level. `values` is the name of the series, or the values of the captures. */
export function labelsOfLevel(
  { check, formula }: CompiledExpressionCheck,
  values: readonly string[],
  level: number,
): Labels {
  const names = check.isNamed ? formula.captures : ['series'];
  const severity = check.levels[level]?.severity ?? null;
  return labelsFrom([
    ...labelPairs(check.labels),
    ...names.map((name, i) => [name, values[i] ?? ''] as const),
    ...(severity === null ? [] : [['severity', severity] as const]),
  ]);
}

/** The series that must exist for a check, so that it can be missing without ever having had a reading. */
export function requiredSeries({ check, formula }: CompiledExpressionCheck): string | null {
  return !check.isNamed && formula.usesMissing ? (formula.inputs[0]?.glob.literal ?? null) : null;
}
