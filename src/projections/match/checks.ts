/**
 * Evaluation of checks: which of them apply to a series, and whether a value is in breach.
 *
 * Promise: a pure function of the applied configuration and a name. The caches are derived from
 * configuration objects, which never change; clearing them changes no result (a test folds with and
 * without them). The cache by series id belongs to one projection, because two histories that
 * continue from one state give the same id to different names.
 */

import type { Check, Condition } from '../../commands/config.ts';
import { labelPairs, labelsFrom, labelsText, type Labels } from '../../commands/labels.ts';
import { globOfCheck, patternKey } from './exclusions.ts';
import { GlobList } from './glob-list.ts';
import type { Glob } from './glob.ts';
import { ROW_BYTES } from '../row-bytes.ts';
import type { AppliedConfig, Facts } from '../state.ts';
import { positionsIn } from '../store/list-changes.ts';
import { finished, type Steps } from '../store/steps.ts';

export interface CompiledCheck {
  /** Stays with the check through reloads. */
  readonly id: number;
  readonly check: Check;
  readonly glob: Glob;
}

export class Checks {
  readonly all: readonly CompiledCheck[];
  /** Finds them by series; its positions are those of `all`. */
  readonly index: GlobList;
  /** The checks for each answer of the index, so that series with the same answer share one list. */
  readonly lists = new WeakMap<readonly number[], Watching>();
  /** The most that the breaches of one series can take, among the names that were looked up so far. */
  largestBytes: number;
  #byId: ReadonlyMap<number, CompiledCheck> | null = null;

  constructor(all: readonly CompiledCheck[], index: GlobList, largestBytes: number) {
    this.all = all;
    this.index = index;
    this.largestBytes = largestBytes;
  }

  /** Made on first use, which a list between two changes seldom has. */
  get byId(): ReadonlyMap<number, CompiledCheck> {
    return (this.#byId ??= byIdOf(this.all));
  }
}

/** The checks of a series. */
export interface Watching {
  /** In the order of the configuration. */
  readonly checks: readonly CompiledCheck[];
  /** Values from `low` to `high` change nothing in a series without a breach. With a `missing` check there are none. */
  readonly low: number;
  readonly high: number;
  /** What a breach of each of the checks takes of the heap. */
  readonly breachBytes: number;
}

/** What a breach takes of the heap; it has a timer while `for` runs. */
export function breachBytes(hasTimer: boolean): number {
  return ROW_BYTES.breach + (hasTimer ? ROW_BYTES.breachTimer : 0);
}

/** Checks that are compiled between two pauses: some milliseconds. */
const CHECKS_PER_STEP = 64;

/** Checks by series id, filled as series are seen: of one configuration and one projection. */
export type Watchers = (Watching | undefined)[];

/** What makes a check the same one after a reload: the labels of its alerts. */
export function checkKey(check: Check): string {
  return labelsText(check.labels);
}

const NO_CHECKS = finished(checksWith([], null));
const compiled = new WeakMap<AppliedConfig, Checks>();

export function checksOf(config: AppliedConfig | null, facts: Facts): Checks {
  if (config === null) return NO_CHECKS;
  return compiled.get(config) ?? finished(compileAll(config, facts, NO_CHECKS));
}

/**
 * Compiles the checks of a configuration that replaces another one. If the checks are the same, the
 * result is the same object, so the cache by series is kept when a reload changes only other parts.
 */
export function* recompileChecks(
  before: AppliedConfig | null,
  config: AppliedConfig,
  facts: Facts,
): Steps<Checks> {
  const known = checksOf(before, facts);
  if (!(yield* areCompiledIn(known, config.command.config.checks))) {
    return yield* compileAll(config, facts, known);
  }
  compiled.set(config, known);
  return known;
}

/** The same for a configuration that has kept the objects of most checks: only the others are compiled and indexed. */
export function* compileChangedChecks(
  before: AppliedConfig,
  config: AppliedConfig,
  facts: Facts,
): Steps<Checks> {
  const known = checksOf(before, facts);
  const [last, { checks }] = [before.command.config.checks, config.command.config];
  if (checks === last) {
    compiled.set(config, known);
    return known;
  }
  const positions = positionsIn(last, checks);
  if (positions === null) return yield* recompileChecks(before, config, facts);
  const all = checks.map((check, i) => {
    const position = positions[i] as number;
    return position < 0 ? compiledCheck(check, facts) : (known.all[position] as CompiledCheck);
  });
  const after = yield* checksWith(all, known);
  compiled.set(config, after);
  return after;
}

function* areCompiledIn({ all }: Checks, checks: readonly Check[]): Steps<boolean> {
  if (all.length !== checks.length) return false;
  for (const [i, { check }] of all.entries()) {
    if (check === checks[i]) continue;
    if (JSON.stringify(check) !== JSON.stringify(checks[i])) return false;
    if (i % CHECKS_PER_STEP === CHECKS_PER_STEP - 1) yield;
  }
  return true;
}

/** Reuses the parsed patterns of `known`, which are most of the work. */
function* compileAll(config: AppliedConfig, facts: Facts, known: Checks): Steps<Checks> {
  const globs = new Map(known.all.map(({ glob }) => [glob.key, glob]));
  const unchanged = new Map(known.all.map((each) => [each.check, each]));
  const all: CompiledCheck[] = [];
  for (const check of config.command.config.checks) {
    const same = unchanged.get(check);
    if (same !== undefined) {
      all.push(same);
      continue;
    }
    all.push(compiledCheck(check, facts, globs.get(patternKey(check))));
    if (all.length % CHECKS_PER_STEP === 0) yield;
  }
  const checks = yield* checksWith(all, null);
  compiled.set(config, checks);
  return checks;
}

function compiledCheck(
  check: Check,
  { checkIds }: Facts,
  glob = globOfCheck(check),
): CompiledCheck {
  const id = checkIds[checkKey(check)];
  if (id === undefined) throw new Error(`check ${check.name} has no id: the fold gives one first`);
  return { id, check, glob };
}

function* checksWith(all: readonly CompiledCheck[], similar: Checks | null): Steps<Checks> {
  const globs = all.map(({ glob }) => glob);
  return new Checks(all, yield* GlobList.of(globs, similar?.index), similar?.largestBytes ?? 0);
}

export function byIdOf<Item extends { readonly id: number }>(
  all: readonly Item[],
): ReadonlyMap<number, Item> {
  const byId = new Map<number, Item>();
  for (const each of all) byId.set(each.id, each);
  return byId;
}

/** The checks that watch a series, in the order of the configuration. */
export function checksOfSeries(checks: Checks, name: string): readonly CompiledCheck[] {
  return watchingOf(checks, name).checks;
}

/** The same with the values that none of them reacts to. */
export function watchingOf(of: Checks, name: string): Watching {
  const { all, index, lists } = of;
  const positions = index.matching(name);
  const known = lists.get(positions);
  if (known !== undefined) return known;
  const checks = positions.map((position) => all[position] as CompiledCheck);
  let [low, high] = [-Infinity, Infinity];
  for (const { check } of checks) {
    const { condition } = check;
    if (condition.kind === 'missing') low = Infinity;
    if (condition.kind !== 'above') low = Math.max(low, condition.low);
    if (condition.kind !== 'below') high = Math.min(high, condition.high);
  }
  const bytes = checks.reduce((sum, { check }) => sum + breachBytes(check.forMs > 0), 0);
  const watching = { checks, low, high, breachBytes: bytes };
  lists.set(positions, watching);
  of.largestBytes = Math.max(of.largestBytes, bytes);
  return watching;
}

/**
 * Whether a value is in breach, given whether the series was in breach before (hysteresis). A
 * reading always ends a breach of `missing`.
 */
export function inBreach(condition: Condition, value: number, wasInBreach: boolean): boolean {
  const low = wasInBreach ? condition.recoverLow : condition.low;
  const high = wasInBreach ? condition.recoverHigh : condition.high;
  switch (condition.kind) {
    case 'above':
      return value > high;
    case 'below':
      return value < low;
    case 'outside':
      return value < low || value > high;
    case 'missing':
      return false;
  }
}

/** The labels of the alert that a check raises on a series. */
export function alertLabels(check: Check, series: string): Labels {
  return labelsFrom([...labelPairs(check.labels), ['series', series]]);
}

/**
 * The resolution of the time of the last reading for a `missing` check, in milliseconds: a tenth
 * of its period, so that a busy series writes its row ten times a period and not every reading.
 */
export function seenStepMs(watching: readonly CompiledCheck[]): number {
  let step = Infinity;
  for (const { check } of watching) {
    if (check.condition.kind !== 'missing') continue;
    step = Math.min(step, Math.max(100, Math.floor(check.condition.missingMs / 10)));
  }
  return step;
}
