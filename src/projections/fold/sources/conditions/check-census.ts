/**
 * Lists the plain and the expression checks, and counts the series and the alerts of each.
 *
 * Each series name is matched once per configuration file. Later counts read only the names that were added or removed,
 * and the series of changed definitions. The caches never affect a result.
 */

import {
  checksOf,
  checksOfSeries,
  watchingOf,
  type Checks,
  type CompiledCheck,
  type Watching,
} from '#state/match/checks.ts';
import type { Glob } from '#state/match/glob.ts';
import { shardOf } from '#state/match/ownership.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';
import { comparedRows, pagesIn, rowAt } from '#state/store/paged-table.ts';
import { EMPTY_LIST, itemsOf } from '#state/store/sorted-list.ts';
import { get, pagesOf } from '#state/store/table.ts';
import { rowsVisited } from '#state/store/visited.ts';
import type { Instance, Track } from '#state/tables/conditions.ts';
import { FAILURES_SERIES } from '#state/tables/failures.ts';
import type { SeriesBreaches } from '#state/tables/series.ts';
import { forCandidates, SEARCHED_MAX } from '../series/matching-series.ts';
import { isElsewhere } from './check-placement.ts';
import {
  expressionChecksOf,
  type CompiledExpressionCheck,
  type Configured,
  type ExpressionChecks,
} from './compiled-checks.ts';
import { instanceKey } from './instance-rows.ts';

export type AnyCheck = CompiledCheck | CompiledExpressionCheck;

export interface CheckInput {
  readonly name: string;
  /** The pattern as the user wrote it. */
  readonly pattern: string;
  readonly glob: Glob;
}

export function inputsOf(compiled: AnyCheck): readonly CheckInput[] {
  if ('glob' in compiled)
    return [{ name: 'series', pattern: compiled.glob.text, glob: compiled.glob }];
  return compiled.formula.inputs.map(({ glob, name }, i) => ({
    name,
    pattern: compiled.check.inputs[i]?.pattern ?? glob.text,
    glob,
  }));
}

const byNameOf = new WeakMap<AppliedConfig, ReadonlyMap<string, readonly AnyCheck[]>>();

/** Returns all checks, grouped by name. Plain checks come first, and each kind is in the order of the configuration. */
export function checksByName(state: Configured): ReadonlyMap<string, readonly AnyCheck[]> {
  const { config, facts } = state;
  const known = config === null ? undefined : byNameOf.get(config);
  if (known !== undefined) return known;
  const byName = new Map<string, AnyCheck[]>();
  for (const each of [...checksOf(config, facts).all, ...expressionChecksOf(state).byId.values()])
    addToList(byName, each.check.name, each);
  if (config !== null) byNameOf.set(config, byName);
  return byName;
}

/**
 * Returns the checks with one name. Unlike {@link checksByName}, it does not rebuild the whole map after each change of
 * a definition.
 */
export function checksNamed(state: Configured, name: string): readonly AnyCheck[] {
  const isNamed = ({ check }: AnyCheck): boolean => check.name === name;
  const plain = checksOf(state.config, state.facts).all.filter(isNamed);
  return [...plain, ...expressionChecksOf(state).all.filter(isNamed)];
}

/** Returns the checks that match a series. A check appears once for each of its inputs that matches. */
export function checksWatching(state: Configured, series: string): readonly AnyCheck[] {
  const others = expressionChecksOf(state).feedsOf(series);
  return [
    ...checksOfSeries(checksOf(state.config, state.facts), series),
    ...others.map(([each]) => each),
  ];
}

/**
 * The number of series that a check matches, in total and for each input. A series that matches several inputs counts
 * once in `all`.
 */
interface Matches {
  readonly all: number;
  readonly byInput: readonly number[];
}

/** Returns the series counts of the check with this id. */
export type SeriesCounts = (id: number) => Matches;

interface Counted {
  readonly all: readonly AnyCheck[];
  readonly series: State['series'];
  readonly byCheck: ReadonlyMap<number, Matches>;
}

const NO_MATCHES: Matches = { all: 0, byInput: [] };
/**
 * Caches the last counts. The key is the `lineage` of the checks' index, which stays the same when only a few checks
 * change.
 */
const counted = new WeakMap<object, Counted>();

/** The number of names and rows to visit before yielding to the event loop. That takes about a millisecond. */
const WORK_PER_YIELD = 1_024;

/** Counts the series that each check matches. */
export function* seriesCounts(state: State): Interruptible<SeriesCounts> {
  const plain = yield* plainCounts(checksOf(state.config, state.facts), state.series);
  const others = yield* expressionCounts(expressionChecksOf(state), state.series);
  return (id) => plain.get(id) ?? others.get(id) ?? NO_MATCHES;
}

/** Counts the series of one check, without counting the series of all others. */
export function* seriesCountOf(
  compiled: AnyCheck,
  series: State['series'],
): Interruptible<Matches> {
  const countOf = function* (globs: readonly Glob[]): Interruptible<number> {
    let count = 0;
    yield* forCandidates(series, globs, () => count++);
    return count;
  };
  const globs = inputsOf(compiled).map(({ glob }) => glob);
  const byInput: number[] = [];
  for (const glob of globs) byInput.push(yield* countOf([glob]));
  return { all: globs.length > 1 ? yield* countOf(globs) : (byInput[0] ?? 0), byInput };
}

/**
 * Returns a starting point for an incremental count: the counts of these checks among the series that existed at the
 * last count. If many checks are new, it starts from no series.
 */
function* lastCounts(
  { all, index }: Checks | ExpressionChecks,
  series: State['series'],
): Interruptible<Counted> {
  const last = counted.get(index.lineage) ?? { all: [], series, byCheck: new Map() };
  if (last.all === all) return last;
  const { added, removed } = listChanges<AnyCheck>(last.all, all);
  if (added.length > SEARCHED_MAX) return { all, series: {}, byCheck: new Map() };
  const byCheck = new Map(last.byCheck);
  for (const { id } of removed) byCheck.delete(id);
  for (const each of added) byCheck.set(each.id, yield* seriesCountOf(each, last.series));
  const carried = { all, series: last.series, byCheck };
  if (all.length > 0) counted.set(index.lineage, carried);
  return carried;
}

function* plainCounts(checks: Checks, series: State['series']): Interruptible<Counted['byCheck']> {
  const before = yield* lastCounts(checks, series);
  if (before.series === series || checks.all.length === 0) return before.byCheck;
  // Sum the changes for each distinct list of checks first. Series with the same checks share that list, so a thousand
  // checks on one pattern cost no more than one.
  const changes = new Map<Watching, number>();
  yield* forChangedNames(before.series, series, (name, change) => {
    const watching = watchingOf(checks, name);
    changes.set(watching, (changes.get(watching) ?? 0) + change);
  });
  const byCheck = new Map(before.byCheck);
  for (const [watching, change] of changes) {
    for (const { id } of watching.checks) {
      const all = (byCheck.get(id)?.all ?? 0) + change;
      byCheck.set(id, { all, byInput: [all] });
    }
    yield;
  }
  counted.set(checks.index.lineage, { all: checks.all, series, byCheck });
  return byCheck;
}

function* expressionCounts(
  checks: ExpressionChecks,
  series: State['series'],
): Interruptible<Counted['byCheck']> {
  const before = yield* lastCounts(checks, series);
  if (before.series === series || checks.byId.size === 0) return before.byCheck;
  const changed = new Map<number, { all: number; readonly byInput: number[] }>();
  yield* forChangedNames(before.series, series, (name, change) => {
    let lastId = -1;
    for (const [{ id, formula }, input] of checks.feedsOf(name)) {
      let matches = changed.get(id);
      if (matches === undefined) {
        const { all, byInput } = before.byCheck.get(id) ?? NO_MATCHES;
        matches = { all, byInput: formula.inputs.map((_, i) => byInput[i] ?? 0) };
        changed.set(id, matches);
      }
      if (id !== lastId) matches.all += change;
      matches.byInput[input] = (matches.byInput[input] ?? 0) + change;
      lastId = id;
    }
  });
  const byCheck = new Map([...before.byCheck, ...changed]);
  counted.set(checks.index.lineage, { all: checks.all, series, byCheck });
  return byCheck;
}

/** Calls `take` with 1 for each series name that was added, and with -1 for each name that was removed. */
function* forChangedNames(
  before: State['series'],
  after: State['series'],
  take: (name: string, change: number) => void,
): Interruptible<void> {
  let work = 0;
  let yieldAt = 0;
  for (const [from, to, change] of [
    [before, after, 1],
    [after, before, -1],
  ] as const) {
    for (const [id, isChanged] of comparedRows(from, to)) {
      if (isChanged) take(rowAt(to, id) ?? '', change);
      if (++work + rowsVisited() < yieldAt) continue;
      yield;
      yieldAt = work + rowsVisited() + WORK_PER_YIELD;
    }
  }
}

/**
 * Returns the inputs of a check that match no series. Two kinds of input are expected to match nothing, and are left
 * out: the input of `delivery_failures`, and inputs whose series belong to other shards.
 */
export function unmatchedInputs(
  state: Configured,
  compiled: AnyCheck,
  counts: SeriesCounts,
): readonly CheckInput[] {
  const { byInput } = counts(compiled.id);
  return inputsOf(compiled).filter(
    ({ pattern }, i) =>
      (byInput[i] ?? 0) === 0 &&
      !pattern.startsWith(`${FAILURES_SERIES};`) &&
      !isElsewhere(shardOf(state), pattern),
  );
}

/** Returns the distinct names of the checks that have an input which matches no series. */
export function* unmatchedChecks(state: State): Interruptible<readonly string[]> {
  const counts = yield* seriesCounts(state);
  const names: string[] = [];
  let seen = 0;
  for (const [name, checks] of checksByName(state)) {
    if (checks.some((each) => unmatchedInputs(state, each, counts).length > 0)) names.push(name);
    if (++seen % WORK_PER_YIELD === 0) yield;
  }
  return names;
}

export interface AlertCounts {
  /** The number of pending alerts, including deferred alerts. */
  pending: number;
  firing: number;
}

export type AlertTally = ReadonlyMap<number, Readonly<AlertCounts>>;
type Add = (checkId: number, isFiring: boolean) => void;

const NO_TALLY: AlertTally = new Map();
const tallies = new WeakMap<object, AlertTally>();

/** Counts the pending and firing alerts of all checks, by check id. A check without alerts is absent. */
export function* alertCounts(state: State): Interruptible<AlertTally> {
  const sums = new Map<number, AlertCounts>();
  const addPage = <Row>(
    page: { readonly rows: readonly Row[] },
    read: (row: Row, add: Add) => void,
  ): void => {
    for (const [id, { firing, pending }] of tallyOf(page, read)) {
      const sum = countsIn(sums, id);
      sum.firing += firing;
      sum.pending += pending;
    }
  };
  for (const [, page] of pagesIn(state.breaches)) yield addPage(page, addBreaches);
  for (const [, page] of pagesIn(state.tracks)) yield addPage(page, addTracks);
  for (const page of pagesOf(state.instances)) {
    yield addPage(page, (instance, add) => addLevels(instance.checkId, instance, add));
  }
  return sums;
}

/** Counts the pending and firing alerts of one check, reading only the rows of its own series and instances. */
export function* alertCountOf(
  compiled: AnyCheck,
  state: State,
): Interruptible<Readonly<AlertCounts>> {
  const counts = { pending: 0, firing: 0 };
  const add: Add = (id, isFiring) => {
    if (id === compiled.id) counts[isFiring ? 'firing' : 'pending']++;
  };
  if ('formula' in compiled && compiled.check.isNamed) {
    const shared = instanceKey(compiled.id, []);
    const listed = get(state.instances, shared)?.instances ?? EMPTY_LIST;
    for (const key of [shared, ...itemsOf(listed)]) {
      const instance = get(state.instances, key);
      if (instance !== undefined) addLevels(compiled.id, instance, add);
      yield;
    }
    return counts;
  }
  const globs = inputsOf(compiled).map(({ glob }) => glob);
  yield* forCandidates(state.series, globs, (_, id) => {
    addBreaches(rowAt(state.breaches, id) ?? [], add);
    addTracks(rowAt(state.tracks, id) ?? [], add);
  });
  return counts;
}

function addBreaches(breaches: SeriesBreaches, add: Add): void {
  for (const { checkId, firesAt } of breaches) add(checkId, firesAt === 0);
}

function addTracks(tracks: readonly Track[], add: Add): void {
  for (const { checkId, instance } of tracks) {
    if (typeof instance !== 'string') addLevels(checkId, instance, add);
  }
}

function addLevels(checkId: number, { alerts }: Instance, add: Add): void {
  for (const { phase } of alerts) if (phase !== 'clear') add(checkId, phase === 'firing');
}

function tallyOf<Row>(
  page: { readonly rows: readonly Row[] },
  read: (row: Row, add: Add) => void,
): AlertTally {
  const known = tallies.get(page);
  if (known !== undefined) return known;
  const tally = new Map<number, AlertCounts>();
  const add: Add = (id, isFiring) => {
    countsIn(tally, id)[isFiring ? 'firing' : 'pending']++;
  };
  for (const row of page.rows) read(row, add);
  tallies.set(page, tally.size === 0 ? NO_TALLY : tally);
  return tally;
}

function countsIn(all: Map<number, AlertCounts>, id: number): AlertCounts {
  let counts = all.get(id);
  if (counts === undefined) all.set(id, (counts = { pending: 0, firing: 0 }));
  return counts;
}
