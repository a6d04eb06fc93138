/**
 * The expression checks of an applied configuration, compiled, and which of their inputs match a series.
 *
 * Promise: a pure function of the configuration and the ids of its checks; the cache changes no result.
 */

import type { Config } from '../../commands/config.ts';
import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import { labelPairs, labelsFrom, labelsText, type Labels } from '../../commands/labels.ts';
import { GlobIndex } from '../match/glob-index.ts';
import type { AppliedConfig, Facts, State } from '../state.ts';
import { finished, type Steps } from '../store/steps.ts';
import { compileFormula, type Formula } from './formula.ts';
import { quietRangeOf, type QuietRange } from './quiet-series.ts';

export interface CompiledExpressionCheck {
  /** Stays with the check through reloads. */
  readonly id: number;
  readonly check: ExpressionCheck;
  readonly formula: Formula;
  readonly quiet: QuietRange | null;
}

/** An input of a check, by its index. */
export type Feed = readonly [compiled: CompiledExpressionCheck, input: number];

export interface ExpressionChecks {
  readonly checks: readonly ExpressionCheck[];
  /** In the order of the configuration. */
  readonly byId: ReadonlyMap<number, CompiledExpressionCheck>;
  readonly feedsOf: (series: string) => readonly Feed[];
}

export type Configured = Pick<State, 'config' | 'facts'>;

const NONE: ExpressionChecks = { checks: [], byId: new Map(), feedsOf: () => [] };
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
  if (config === null) return NONE;
  const all =
    cache.get(config) ?? (yield* compiledAll(config.command.config, facts.checkIds, before));
  cache.set(config, all);
  return all;
}

/** The checks that a reload would apply; new ones get ids that are valid only in the result. */
export function* plannedChecks(config: Config, state: Configured): Steps<ExpressionChecks> {
  return yield* compiledAll(config, state.facts.checkIds, yield* compileExpressionChecks(state));
}

function* compiledAll(
  { expressionChecks: checks }: Config,
  checkIds: Facts['checkIds'],
  before: ExpressionChecks,
): Steps<ExpressionChecks> {
  if (checks === undefined) return NONE;
  if (checks === before.checks) return before;
  const byId = new Map<number, CompiledExpressionCheck>();
  const index = new GlobIndex();
  const feeds: Feed[] = [];
  const idsBefore = new Map([...before.byId.values()].map(({ check, id }) => [check, id]));
  for (const check of checks) {
    const id = idsBefore.get(check) ?? checkIds[expressionCheckKey(check)] ?? -1 - byId.size;
    const known = before.byId.get(id);
    const isSame = known !== undefined && isSameData(known.check, check);
    const compiled = isSame ? known : compiledCheck(id, check);
    byId.set(id, compiled);
    for (const [input, { glob }] of compiled.formula.inputs.entries()) {
      index.add(glob, feeds.push([compiled, input]) - 1);
    }
    yield;
  }
  const feedsOf = (series: string): readonly Feed[] =>
    index.matching(series).map((position) => feeds[position] as Feed);
  return { checks, byId, feedsOf };
}

function compiledCheck(id: number, check: ExpressionCheck): CompiledExpressionCheck {
  const compiled = compileFormula(check);
  if (!compiled.ok) {
    throw new Error(`check ${check.name}: ${compiled.mistake.message}: the reader refuses this`);
  }
  return { id, check, formula: compiled.formula, quiet: quietRangeOf(check, compiled.formula) };
}

/** Not by their JSON: keys have another order in a snapshot than in the log, and members would disagree. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b;
  const pairs = Object.entries(a);
  return (
    pairs.length === Object.keys(b).length &&
    pairs.every(([key, value]) => isSameData(value, (b as Record<string, unknown>)[key]))
  );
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
