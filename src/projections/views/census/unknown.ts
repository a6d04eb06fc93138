/**
 * Counts the unknown instances of each check. An instance is unknown if it has no value, or has not been evaluated
 * since its check was edited. The count evaluates every instance, so it also collects the notes (`notes.ts`).
 *
 * A count of all checks reads each series once, and matches only the names whose last reading is old. With many series
 * the result is reused for a while, so that frequent queries use only a small share of the processor.
 */

import {
  checksByName,
  inputsOf,
  seriesCounts,
  unmatchedInputs,
  type AnyCheck,
} from '#fold/sources/conditions/check-census.ts';
import {
  expressionChecksOf,
  type CompiledExpressionCheck,
} from '#fold/sources/conditions/compiled-checks.ts';
import { engineOf } from '#fold/sources/conditions/engines.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import {
  rowsOfState,
  seriesOfInputs,
  type SharedResults,
} from '#fold/sources/conditions/instance-series.ts';
import { forCandidates } from '#fold/sources/series/matching-series.ts';
import { readSince, readTimeOf, staleAgeOf } from '#fold/sources/series/read-times.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { READ_AT_LOG_TIME } from '#fold/sources/windows/samples.ts';
import { hasRule } from '#state/fold-rules.ts';
import { checksOf, watchingOf, type Checks, type Watching } from '#state/match/checks.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { idAt, pagesIn, rowAt, type StorePage } from '#state/store/paged-table.ts';
import { EMPTY_LIST, itemsOf } from '#state/store/sorted-list.ts';
import { get } from '#state/store/table.ts';
import { rowsVisited, visitRows } from '#state/store/visited.ts';
import type { NamedInstance, Track } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';
import { addNotes, type Notes } from './notes.ts';
import {
  isNamedEvaluated,
  isSeriesEvaluated,
  isUnknown,
  levelStatuses,
  mostUrgent,
  plainStatus,
  statusWithoutBreach,
  type UnknownCause,
  type InstanceStatus,
} from './statuses.ts';

export interface UnknownInstances {
  count: number;
  /** One unknown instance as an example: the id of its series, or its captured values. */
  readonly example: number | readonly string[];
  readonly cause: UnknownCause;
}

export interface UnknownTally {
  /** The unknown instances of each check, by check id. A check without unknown instances is absent. */
  readonly unknown: ReadonlyMap<number, Readonly<UnknownInstances>>;
  readonly notes: Notes;
}

/** The number of rows to visit before yielding to the event loop. That takes about a millisecond. */
const ROWS_PER_YIELD = 1_024;
/** With more series than this, a count is reused for one millisecond per `SERIES_PER_REUSED_MS` series. */
const EXACT_SERIES_MAX = 50_000;
const SERIES_PER_REUSED_MS = 100;
/** A series of an expression check counts as this many further series, because the count evaluates its windows. */
const TRACK_WEIGHT = 10;

interface LastCount {
  readonly at: number;
  readonly tally: UnknownTally;
  /** The number of series that expression checks had, counted once for each check. */
  readonly tracks: number;
}

const lastCounts = new WeakMap<AppliedConfig, LastCount>();

/** Computes the status of the instances of checks, in one state and at one log time. */
export class InstanceStatuses {
  /** The notes about the instances whose status has been computed. */
  readonly notes: Notes = new Map();
  readonly #state: State;
  readonly #now: number;
  readonly #shared: SharedResults = new Map();

  constructor(state: State, at: number) {
    this.#state = state;
    this.#now = listeningTime(state.facts, at);
  }

  /** Returns the status of a series under a plain check, or under an expression check with a single pattern. */
  ofSeries(compiled: AnyCheck, id: number): InstanceStatus {
    if ('glob' in compiled) return plainStatus(this.#state, compiled, id, this.#now);
    const track = rowAt(this.#state.tracks, id)?.find(({ checkId }) => checkId === compiled.id);
    return track === undefined ? 'ok' : this.ofTrack(compiled, id, track);
  }

  ofTrack(
    compiled: CompiledExpressionCheck,
    id: number,
    { instance, samples }: Track,
  ): InstanceStatus {
    if (typeof instance === 'string') throw new Error(`series ${id} belongs to ${instance}`);
    visitRows(compiled.formula.cost);
    const evaluation = engineOf(this.#state).evaluationOfSeries(
      compiled,
      id,
      samples,
      instance,
      this.#now,
      this.#state.facts,
    );
    const readAt = samples[READ_AT_LOG_TIME] as number;
    const isEvaluated = isSeriesEvaluated(this.#state, compiled, readAt, this.#now);
    const statuses = levelStatuses({ compiled, instance, evaluation, isEvaluated });
    addNotes(this.notes, compiled, instance, evaluation, id);
    return mostUrgent(statuses);
  }

  *ofNamed(
    compiled: CompiledExpressionCheck,
    instance: NamedInstance,
  ): Interruptible<InstanceStatus> {
    const rows = rowsOfState(this.#state);
    const evaluation = yield* engineOf(this.#state).evaluationOfNamed(
      rows,
      compiled,
      instance,
      this.#now,
      this.#shared,
    );
    const seriesOf = seriesOfInputs(rows, compiled, instance);
    const isEvaluated = yield* isNamedEvaluated(this.#state, compiled, instance, seriesOf);
    const statuses = levelStatuses({ compiled, instance, evaluation, isEvaluated });
    addNotes(this.notes, compiled, instance, evaluation, instance.captures);
    return mostUrgent(statuses);
  }
}

/** Yields the instances of a check with named inputs. */
export function* namedInstancesOf(
  { instances }: State,
  { formula, id }: CompiledExpressionCheck,
): Generator<NamedInstance> {
  const shared = get(instances, instanceKey(id, []));
  if (shared !== undefined && formula.captures.length === 0) yield shared;
  for (const key of itemsOf(shared?.instances ?? EMPTY_LIST)) {
    const instance = get(instances, key);
    if (instance !== undefined) yield instance;
  }
}

/** Returns the number of instances of a check, given the number of its series. */
export function instanceCountOf({ instances }: State, compiled: AnyCheck, series: number): number {
  if ('glob' in compiled || !compiled.check.isNamed) return series;
  if (compiled.formula.captures.length === 0) return 1;
  const chunks = get(instances, instanceKey(compiled.id, []))?.instances ?? EMPTY_LIST;
  return chunks.reduce((sum, chunk) => sum + chunk.length, 0);
}

type Tally = Map<number, UnknownInstances>;

function add(
  tally: Tally,
  checkId: number,
  status: InstanceStatus,
  example: UnknownInstances['example'],
  count = 1,
): void {
  if (!isUnknown(status)) return;
  const known = tally.get(checkId);
  if (known === undefined) tally.set(checkId, { count, example, cause: status });
  else known.count += count;
}

/**
 * Counts the unknown instances of one check at log time `at`, reading only the rows of its own series and instances.
 */
export function* unknownCountOf(
  state: State,
  compiled: AnyCheck,
  at: number,
): Interruptible<UnknownTally> {
  const tally: Tally = new Map();
  const statuses = new InstanceStatuses(state, at);
  if ('formula' in compiled && compiled.check.isNamed) {
    yield* addNamed(tally, state, compiled, statuses);
    return { unknown: tally, notes: statuses.notes };
  }
  const globs = inputsOf(compiled).map(({ glob }) => glob);
  yield* forCandidates(state.series, globs, (_, id) =>
    add(tally, compiled.id, statuses.ofSeries(compiled, id), id),
  );
  return { unknown: tally, notes: statuses.notes };
}

/** Counts the unknown instances of all checks at log time `at`. */
export function* unknownCounts(state: State, at: number): Interruptible<UnknownTally> {
  const tally: Tally = new Map();
  if (state.config === null) return { unknown: tally, notes: new Map() };
  const last = lastCounts.get(state.config);
  if (last !== undefined && at >= last.at) {
    const weight = seriesTotal(state.facts) + TRACK_WEIGHT * last.tracks;
    if (weight > EXACT_SERIES_MAX && at - last.at < weight / SERIES_PER_REUSED_MS)
      return last.tally;
  }
  const statuses = new InstanceStatuses(state, at);
  yield* addPlain(tally, state, listeningTime(state.facts, at));
  const tracks = yield* addTracks(tally, state, statuses);
  for (const compiled of expressionChecksOf(state).all) {
    if (compiled.check.isNamed) yield* addNamed(tally, state, compiled, statuses);
  }
  const result = { unknown: tally, notes: statuses.notes };
  lastCounts.set(state.config, { at, tally: result, tracks });
  return result;
}

function* addNamed(
  tally: Tally,
  state: State,
  compiled: CompiledExpressionCheck,
  statuses: InstanceStatuses,
): Interruptible<void> {
  for (const instance of namedInstancesOf(state, compiled)) {
    yield add(tally, compiled.id, yield* statuses.ofNamed(compiled, instance), instance.captures);
  }
}

/** Counts the instances of the expression checks with a single pattern. Returns the number of tracks of all checks. */
function* addTracks(tally: Tally, state: State, statuses: InstanceStatuses): Interruptible<number> {
  let tracks = 0;
  const { byId } = expressionChecksOf(state);
  let yieldAt = rowsVisited() + ROWS_PER_YIELD;
  for (const [position, page] of pagesIn(state.tracks)) {
    yield;
    for (let row = 0; row < page.rows.length; row++) {
      const id = idAt(position, page, row);
      for (const track of page.rows[row] ?? []) {
        tracks++;
        const compiled = typeof track.instance === 'string' ? undefined : byId.get(track.checkId);
        if (compiled !== undefined)
          add(tally, compiled.id, statuses.ofTrack(compiled, id, track), id);
      }
      if (rowsVisited() < yieldAt) continue;
      yield;
      yieldAt = rowsVisited() + ROWS_PER_YIELD;
    }
  }
  return tracks;
}

/**
 * Caches which checks match each name of a page. It is filled on demand, and takes at most 8 MB for a million series.
 */
const matched = new WeakMap<Checks, WeakMap<StorePage<string>, (Watching | undefined)[]>>();

/** A set of series that have the same checks and the same read time, and so the same status. */
interface Alike {
  count: number;
  readonly firstId: number;
}

function* addPlain(tally: Tally, state: State, now: number): Interruptible<void> {
  const checks = checksOf(state.config, state.facts);
  if (checks.all.length === 0 || !hasRule(state, 'readTimes')) return;
  const staleAge = checks.all.reduce((ms, { check }) => Math.min(ms, staleAgeOf(check)), Infinity);
  const isRecent = readSince(state, Math.max(state.facts.editReadTime ?? 0, now - staleAge));
  const byPage = matched.get(checks) ?? new WeakMap<StorePage<string>, (Watching | undefined)[]>();
  matched.set(checks, byPage);
  const groups = new Map<Watching, Map<number, Alike>>();
  let yieldAt = rowsVisited() + ROWS_PER_YIELD;
  for (const [position, page] of pagesIn(state.series)) {
    yield;
    let ofNames = byPage.get(page);
    for (let row = 0; row < page.rows.length; row++) {
      const id = idAt(position, page, row);
      if (isRecent(id)) continue;
      const readTime = readTimeOf(state, id);
      if (ofNames === undefined) byPage.set(page, (ofNames = page.rows.map(() => undefined)));
      const watching = (ofNames[row] ??= watchingOf(checks, page.rows[row] as string));
      if (rowAt(state.breaches, id) === undefined) {
        if (watching.checks.length > 0) addAlike(groups, watching, readTime, id);
      } else {
        visitRows(watching.checks.length);
        for (const each of watching.checks)
          add(tally, each.id, plainStatus(state, each, id, now), id);
      }
      if (rowsVisited() < yieldAt) continue;
      yield;
      yieldAt = rowsVisited() + ROWS_PER_YIELD;
    }
  }
  for (const [watching, byTime] of groups) {
    for (const [readTime, { count, firstId }] of byTime) {
      for (const each of watching.checks)
        add(tally, each.id, statusWithoutBreach(state, each, readTime, now), firstId, count);
      yield;
    }
  }
}

function addAlike(
  groups: Map<Watching, Map<number, Alike>>,
  watching: Watching,
  readTime: number,
  id: number,
): void {
  let byTime = groups.get(watching);
  if (byTime === undefined) groups.set(watching, (byTime = new Map()));
  const alike = byTime.get(readTime);
  if (alike === undefined) byTime.set(readTime, { count: 1, firstId: id });
  else alike.count++;
}

export interface UnknownChecks {
  /** The distinct names of the checks whose instances are all unknown. A check that matches no series is left out. */
  readonly names: readonly string[];
  /** The number of unknown instances, by the name of the check. A check without any is absent. */
  readonly instances: ReadonlyMap<string, number>;
}

export function* unknownChecks(state: State, at: number): Interruptible<UnknownChecks> {
  const { unknown: tally } = yield* unknownCounts(state, at);
  const series = yield* seriesCounts(state);
  const names = new Set<string>();
  const instances = new Map<string, number>();
  for (const [name, checks] of tally.size === 0 ? [] : checksByName(state)) {
    yield;
    for (const each of checks) {
      const { all } = series(each.id);
      const count = all === 0 ? 0 : (tally.get(each.id)?.count ?? 0);
      if (count === 0) continue;
      instances.set(name, (instances.get(name) ?? 0) + count);
      const isMatched = unmatchedInputs(state, each, series).length === 0;
      if (isMatched && count >= instanceCountOf(state, each, all)) names.add(name);
    }
  }
  return { names: [...names], instances };
}
