/**
 * Compiles the expression checks of the applied configuration, and finds the inputs that match a series.
 *
 * The result depends only on the configuration and on the ids of its checks. The cache never changes a result.
 */

import type { Config } from '#commands/config/config.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { labelPairs, labelsFrom, labelsText, type Labels } from '#commands/labels.ts';
import { byIdOf } from '#state/match/checks.ts';
import { GlobList } from '#state/match/glob-list.ts';
import type { Glob } from '#state/match/glob.ts';
import type { AppliedConfig, Facts, State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { positionsIn } from '#state/store/list-changes.ts';
import { compileFormula, type Formula } from './formula.ts';
import { quietRangeOf, type QuietRange } from './quiet-range.ts';

export interface CompiledExpressionCheck {
  /** The id stays the same across reloads. */
  readonly id: number;
  readonly check: ExpressionCheck;
  readonly formula: Formula;
  readonly quiet: QuietRange | null;
}

/** A check, and the index of one of its inputs. */
export type Feed = readonly [compiled: CompiledExpressionCheck, input: number];

export interface ExpressionChecks {
  readonly checks: readonly ExpressionCheck[];
  /** `checks` and `all` are in the order of the configuration. */
  readonly all: readonly CompiledExpressionCheck[];
  readonly byId: ReadonlyMap<number, CompiledExpressionCheck>;
  /** The index over the patterns of all inputs. */
  readonly index: GlobList;
  readonly feedsOf: (series: string) => readonly Feed[];
}

export type Configured = Pick<State, 'config' | 'facts'>;

const NONE: ExpressionChecks = { ...runToCompletion(buildIndex([], [], null)), feedsOf: () => [] };
const cache = new WeakMap<AppliedConfig, ExpressionChecks>();

/**
 * Returns the key that identifies a check across reloads. It covers everything that determines the labels of its
 * alerts.
 */
export function expressionCheckKey({ inputs, isNamed, labels, levels }: ExpressionCheck): string {
  const captures = inputs.flatMap(({ pattern }) => pattern.match(/<\w+>/g) ?? []);
  const instances = isNamed ? [...new Set(captures)].sort().join('') : 'series';
  return JSON.stringify([labelsText(labels), instances, levels.map(({ severity }) => severity)]);
}

export function expressionChecksOf(state: Configured): ExpressionChecks {
  const { config } = state;
  if (config?.command.config.expressionChecks === undefined) return NONE;
  return cache.get(config) ?? runToCompletion(compileExpressionChecks(state));
}

/**
 * What changed the checks. A change of one definition leaves most checks as the same objects, so their index can be
 * extended.
 */
export type ChangedBy = 'reload' | 'definition';

/** Like `expressionChecksOf`, but yields. A check that has not changed since `before` remains the same object. */
export function* compileExpressionChecks(
  { config, facts }: Configured,
  before: ExpressionChecks = NONE,
  by: ChangedBy = 'reload',
): Interruptible<ExpressionChecks> {
  if (config === null) return NONE;
  const all =
    cache.get(config) ?? (yield* compileAll(config.command.config, facts.checkIds, before, by));
  cache.set(config, all);
  return all;
}

/**
 * Compiles the checks of a change that is not applied yet. New checks get temporary ids, which are valid only in the
 * result.
 */
export function* plannedChecks(
  config: Config,
  state: Configured,
  by: ChangedBy,
): Interruptible<ExpressionChecks> {
  const before = yield* compileExpressionChecks(state);
  return yield* compileAll(config, state.facts.checkIds, before, by);
}

function* compileAll(
  { expressionChecks: checks }: Config,
  checkIds: Facts['checkIds'],
  before: ExpressionChecks,
  by: ChangedBy,
): Interruptible<ExpressionChecks> {
  if (checks === undefined) return NONE;
  if (checks === before.checks) return before;
  const positions = positionsIn(before.checks, checks);
  const all: CompiledExpressionCheck[] = [];
  for (let i = 0; i < checks.length; i++) {
    const position = positions?.[i] ?? -1;
    if (position >= 0) {
      all.push(before.all[position] as CompiledExpressionCheck);
      continue;
    }
    const check = checks[i] as ExpressionCheck;
    const id = checkIds[expressionCheckKey(check)] ?? -1 - i;
    const known = before.byId.get(id);
    const isSame = known !== undefined && isSameData(known.check, check);
    all.push(isSame ? known : compileCheck(id, check));
    yield;
  }
  return yield* buildIndex(checks, all, by === 'definition' ? before.index : null);
}

function* buildIndex(
  checks: readonly ExpressionCheck[],
  all: readonly CompiledExpressionCheck[],
  similar: GlobList | null,
): Interruptible<ExpressionChecks> {
  const [feeds, globs] = inputsIn(all);
  const index = yield* GlobList.of(globs, similar);
  const feedsOf = (series: string): readonly Feed[] =>
    index.matching(series).map((position) => feeds[position] as Feed);
  return { checks, all, byId: byIdOf(all), index, feedsOf };
}

function inputsIn(all: readonly CompiledExpressionCheck[]): readonly [Feed[], Glob[]] {
  const feeds: Feed[] = [];
  const globs: Glob[] = [];
  for (const compiled of all) {
    let input = 0;
    for (const { glob } of compiled.formula.inputs) {
      feeds.push([compiled, input++]);
      globs.push(glob);
    }
  }
  return [feeds, globs];
}

export function globsOf({ formula }: CompiledExpressionCheck): readonly Glob[] {
  return formula.inputs.map(({ glob }) => glob);
}

export function compileCheck(id: number, check: ExpressionCheck): CompiledExpressionCheck {
  const compiled = compileFormula(check);
  if (!compiled.ok) {
    throw new Error(`check ${check.name}: ${compiled.mistake.message}: the reader refuses this`);
  }
  return { id, check, formula: compiled.formula, quiet: quietRangeOf(check, compiled.formula) };
}

/**
 * Returns the check that a row belongs to. Throws if there is none, which is a bug: a reload removes a check's rows
 * with it.
 */
export function checkWithId({ byId }: ExpressionChecks, id: number): CompiledExpressionCheck {
  const compiled = byId.get(id);
  if (compiled === undefined) throw new Error(`a row belongs to check ${id}, which does not exist`);
  return compiled;
}

/**
 * Returns the labels of the alert of one level. `values` holds the name of the series, or the values of the captures.
 */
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

/**
 * Returns the series that a check with `missing` names in full, or null. That series is created without a reading, so
 * that it can be reported as missing even if it never reports.
 */
export function requiredSeries({ check, formula }: CompiledExpressionCheck): string | null {
  return !check.isNamed && formula.usesMissing ? (formula.inputs[0]?.glob.literal ?? null) : null;
}
