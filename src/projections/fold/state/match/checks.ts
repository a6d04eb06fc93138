/**
 * Compiles plain checks, finds the checks that match a series, and tests whether a value is in breach.
 *
 * The results are pure functions of the applied configuration and the series name. The caches are derived from
 * immutable configuration objects, and never affect a result. The cache by series id belongs to one `Projection`,
 * because two histories that branch from the same state may give the same id to different names.
 */

import type { Check, Condition } from '#commands/config/config.ts';
import { labelsText, withLabel, type Labels } from '#commands/labels.ts';
import { ROW_BYTES } from '../row-bytes.ts';
import type { AppliedConfig, Facts } from '../state.ts';
import { runToCompletion, type Interruptible } from '../store/interruptible.ts';
import { positionsIn } from '../store/list-changes.ts';
import { globOfCheck, patternKey } from './exclusions.ts';
import { GlobList } from './glob-list.ts';
import type { Glob } from './glob.ts';

export interface CompiledCheck {
  /** The id of the check, which stays the same across reloads. */
  readonly id: number;
  readonly check: Check;
  readonly glob: Glob;
}

/** The compiled plain checks of one configuration. */
export class Checks {
  readonly all: readonly CompiledCheck[];
  /** Finds the checks that match a series name. It returns indexes into `all`. */
  readonly index: GlobList;
  /** Caches the checks for each result of `index`, so that series with the same result share one list. */
  readonly lists = new WeakMap<readonly number[], Watching>();
  /** The worst-case bytes of the breaches of one series, among the names that were looked up so far. */
  largestBytes: number;
  #byId: ReadonlyMap<number, CompiledCheck> | null = null;

  constructor(all: readonly CompiledCheck[], index: GlobList, largestBytes: number) {
    this.all = all;
    this.index = index;
    this.largestBytes = largestBytes;
  }

  /**
   * The checks by id. The map is built on first use, because during a run of changes most lists are replaced before
   * they need it.
   */
  get byId(): ReadonlyMap<number, CompiledCheck> {
    return (this.#byId ??= byIdOf(this.all));
  }
}

/** The plain checks that match one series. */
export interface Watching {
  /** The checks, in the order of the configuration. */
  readonly checks: readonly CompiledCheck[];
  /**
   * A value from `low` to `high` changes nothing for a series that has no breach. The range is empty if one of the
   * checks is a `missing` check.
   */
  readonly low: number;
  readonly high: number;
  /** The heap bytes needed if the series is in breach of all these checks. */
  readonly breachBytes: number;
}

/** Returns the heap bytes of one breach. A breach has a timer while it waits for `for`. */
export function breachBytes(hasTimer: boolean): number {
  return ROW_BYTES.breach + (hasTimer ? ROW_BYTES.breachTimer : 0);
}

/** The number of checks to compile before yielding to the event loop. */
const CHECKS_PER_YIELD = 64;

/**
 * A cache of each series' checks, by series id, filled as series are seen. It is valid for one configuration and one
 * `Projection`.
 */
export type Watchers = (Watching | undefined)[];

/** Returns the key that identifies a check across reloads, which consists of the labels of its alerts. */
export function checkKey(check: Check): string {
  return labelsText(check.labels);
}

const NO_CHECKS = runToCompletion(checksWith([], null));
const compiled = new WeakMap<AppliedConfig, Checks>();

/** Returns the compiled plain checks of a configuration, compiling them on first use. */
export function checksOf(config: AppliedConfig | null, facts: Facts): Checks {
  if (config === null) return NO_CHECKS;
  return compiled.get(config) ?? runToCompletion(compileAll(config, facts, NO_CHECKS));
}

/**
 * Compiles the checks of a configuration that replaces `before`. If the checks are unchanged, it returns the same
 * object, so that a reload of other settings keeps the cache of each series' checks.
 */
export function* recompileChecks(
  before: AppliedConfig | null,
  config: AppliedConfig,
  facts: Facts,
): Interruptible<Checks> {
  const known = checksOf(before, facts);
  if (!(yield* areCompiledIn(known, config.command.config.checks))) {
    return yield* compileAll(config, facts, known);
  }
  compiled.set(config, known);
  return known;
}

/**
 * Like {@link recompileChecks}, for a configuration that reuses the objects of most checks. Only the other checks are
 * compiled and indexed.
 */
export function* compileChangedChecks(
  before: AppliedConfig,
  config: AppliedConfig,
  facts: Facts,
): Interruptible<Checks> {
  const known = checksOf(before, facts);
  const last = before.command.config.checks;
  const { checks } = config.command.config;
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

function* areCompiledIn({ all }: Checks, checks: readonly Check[]): Interruptible<boolean> {
  if (all.length !== checks.length) return false;
  for (const [i, { check }] of all.entries()) {
    if (check === checks[i]) continue;
    if (JSON.stringify(check) !== JSON.stringify(checks[i])) return false;
    if (i % CHECKS_PER_YIELD === CHECKS_PER_YIELD - 1) yield;
  }
  return true;
}

/** Compiles all checks. It reuses the parsed patterns of `known`, because parsing is most of the work. */
function* compileAll(config: AppliedConfig, facts: Facts, known: Checks): Interruptible<Checks> {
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
    if (all.length % CHECKS_PER_YIELD === 0) yield;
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

function* checksWith(all: readonly CompiledCheck[], similar: Checks | null): Interruptible<Checks> {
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

/** Returns the checks that match a series, in the order of the configuration. */
export function checksOfSeries(checks: Checks, name: string): readonly CompiledCheck[] {
  return watchingOf(checks, name).checks;
}

/** Like {@link checksOfSeries}, but also returns the range of values that none of the checks reacts to. */
export function watchingOf(of: Checks, name: string): Watching {
  const { all, index, lists } = of;
  const positions = index.matching(name);
  const known = lists.get(positions);
  if (known !== undefined) return known;
  const checks = positions.map((position) => all[position] as CompiledCheck);
  let low = -Infinity;
  let high = Infinity;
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
 * Whether a value is in breach. If the series was in breach before, the `recover` thresholds apply (hysteresis). A
 * reading is never in breach of a `missing` check.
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

/** Whether a value lies between a threshold and its `recover`. Such a value continues a breach, but does not begin one. */
export function isShortOfRecover(condition: Condition, value: number): boolean {
  return inBreach(condition, value, true) && !inBreach(condition, value, false);
}

/** Returns the labels of the alert that a check raises on a series. */
export function alertLabels(check: Check, series: string): Labels {
  return withLabel(check.labels, 'series', series);
}

/**
 * Returns how precisely the time of a series' last reading is stored for its `missing` checks, in milliseconds. It is a
 * tenth of the shortest `missing` duration, so a busy series writes its row ten times in that duration instead of at
 * every reading.
 */
export function seenStepMs(watching: readonly CompiledCheck[]): number {
  let step = Infinity;
  for (const { check } of watching) {
    if (check.condition.kind !== 'missing') continue;
    step = Math.min(step, Math.max(100, Math.floor(check.condition.missingMs / 10)));
  }
  return step;
}
