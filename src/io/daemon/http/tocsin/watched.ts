/**
 * Serves the routes that show what checks watch: `GET /instances`, `GET /attention`, `GET /series`, `GET /pending` and
 * `GET /alerts/details`.
 */

import type { Context } from 'hono';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { checksWatching, type AnyCheck } from '#fold/sources/conditions/check-census.ts';
import { ALERTS_ASKED_MAX } from '#service/api/alertmanager.ts';
import type { EvaluationAnswer } from '#service/api/evaluations.ts';
import {
  RECENT_READINGS_PATH,
  type RecentQuery,
  type RecentReadings,
} from '#service/api/history.ts';
import { API } from '#service/api/operations.ts';
import type {
  InstancesAnswer,
  PendingListAnswer,
  SeriesSearchAnswer,
} from '#service/api/watched.ts';
import { alertDetailRows } from '#service/queries/alerts/alert-details.ts';
import { firstPending } from '#service/queries/alerts/pending-rows.ts';
import { checkStatuses } from '#service/queries/checks/check-status.ts';
import { instancesOfCheck, plainInstance, plainSeries } from '#service/queries/checks/instances.ts';
import { firstSeries, isSelected, nearestSeries } from '#service/queries/checks/series-search.ts';
import { EXPANSION_HINT, expansionFault, parseGlob, type Glob } from '#state/match/glob.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { State } from '#state/state.ts';
import type { First, Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { filtersOf } from '../alertmanager/query.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { UnknownKeys } from '../intakes/unknown-keys.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';
import { checkFinder, itemsNamed, notFoundText, type DefinitionsOf } from './definitions.ts';
import { attention } from './monitor-status.ts';

export function watchedRoutes(
  serve: Serve,
  modules: HttpModules,
  definitionsOf: DefinitionsOf,
  unknownKeys: Pick<UnknownKeys, 'recent'>,
): void {
  serve(API.watched.instances, (c) => getInstances(c, modules, definitionsOf));
  serve(API.watched.attention, async (c) =>
    c.json(await c.get('work').steps(attention(modules.node.view().state, modules, unknownKeys))),
  );
  serve(API.watched.series, getSeries);
  serve(API.watched.pending, getPending);
  serve(API.alertDetails.list, getAlertDetails);
}

type Range = readonly [min: number, usual: number, max: number];

const LIST = { limit: [1, 100, 1_000] } as const;
const PAGE = { limit: [1, 20, 100], offset: [0, 0, 10_000], position: [0, 0, 65_536] } as const;

/** Parses whole-number query parameters by name. Returns an error message for the first that is out of its range. */
function numbersOf<Name extends string>(
  c: Context<HttpEnv>,
  ranges: Readonly<Record<Name, Range>>,
): Readonly<Record<Name, number>> | string {
  const numbers: Record<string, number> = {};
  for (const [name, [min, usual, max]] of Object.entries<Range>(ranges)) {
    const value = Number(c.req.query(name) || usual);
    if (!Number.isInteger(value) || value < min || value > max) {
      return `${name} must be a number from ${min} to ${max}`;
    }
    numbers[name] = value;
  }
  return numbers as Record<Name, number>;
}

const searchOf = (c: Context<HttpEnv>): string => c.req.query('search')?.toLowerCase() ?? '';

async function getInstances(
  c: Context<HttpEnv>,
  modules: HttpModules,
  definitionsOf: DefinitionsOf,
): Promise<Response> {
  const name = c.req.query('check') ?? '';
  if (name === '') return problem(c, 400, 'check=… is required: give the name of a check');
  const numbers = numbersOf(c, PAGE);
  if (typeof numbers === 'string') return problem(c, 400, numbers);
  const { state } = modules.node.view();
  const now = logTimeNow(modules.node);
  const items = await itemsNamed(state, 'checks', name, modules, definitionsOf);
  const check = items.map(checkFinder(state))[numbers.position];
  if (check === undefined) return problem(c, 404, notFoundText('checks', name));
  const work = c.get('work');
  const status = await work.steps(statusOf(state, check, now));
  const query = { text: searchOf(c), offset: numbers.offset, countMax: numbers.limit };
  let page: First<EvaluationAnswer>;
  let recent: Recent;
  if ('formula' in check) {
    page = await work.steps(instancesOfCheck(state, check, query, now));
    const names = page.items.flatMap(({ inputs }) =>
      inputs.flatMap(({ readings }) => readings[0]?.series ?? []),
    );
    recent = await recentReadings(c, modules, names);
  } else {
    const { count, items: series } = await work.steps(plainSeries(state, check, query, now));
    const names = series.map((each) => each.name);
    recent = await recentReadings(c, modules, names);
    const lastOf = new Map(recent.readings.map((each) => [each.series, each.last ?? undefined]));
    const instances = series.map((each) =>
      plainInstance(state, check, each, now, lastOf.get(each.name)),
    );
    page = { count, items: instances };
  }
  return c.json({
    check: name,
    now: timeOrNull(now),
    status,
    count: page.count,
    instances: page.items,
    points: recent.readings.map(({ at, series, values }) => ({ series, at, values })),
    problem: recent.problem,
  } satisfies InstancesAnswer);
}

function* statusOf(
  state: State,
  check: AnyCheck,
  now: number,
): Interruptible<InstancesAnswer['status']> {
  return yield* (yield* checkStatuses(state, now))(check);
}

interface Recent {
  readonly readings: readonly RecentReadings[];
  readonly problem: string | null;
}

/**
 * Fetches the recent readings of these series from the history thread. The state keeps no readings for plain checks,
 * which keeps those checks fast. The log has them on every member, even after a restart.
 */
async function recentReadings(
  c: Context<HttpEnv>,
  { history, node }: HttpModules,
  names: readonly string[],
): Promise<Recent> {
  if (names.length === 0 || c.req.query('readings') === 'false') {
    return { readings: [], problem: null };
  }
  const { state } = node.view();
  const series = [...new Set(names)].sort().map((name) => {
    const id = node.seriesId(name);
    return { name, id, generation: id < 0 ? 0 : (rowAt(state.generations, id) ?? 0) };
  });
  const query = JSON.stringify({ series } satisfies RecentQuery);
  const url = `${RECENT_READINGS_PATH}?${new URLSearchParams({ query }).toString()}`;
  const answer = await history.ask({ url }, c.get('exchange').endSignal());
  if (!answer.ok) return { readings: [], problem: answer.message };
  try {
    const json: unknown = await new Response(answer.body).json();
    return answer.status === 200
      ? { readings: json as readonly RecentReadings[], problem: null }
      : { readings: [], problem: String(json) };
  } catch (error) {
    return { readings: [], problem: (error as Error).message };
  }
}

/** Parses the parameter `match`. Returns an error message if it is invalid. */
export function globOf(pattern: string): Glob | string {
  if (pattern.length > LIMITS.seriesName) return `match has over ${LIMITS.seriesName} characters`;
  // Replace each capture with wildcards that match one character or more. Keep its length, so that an error reports
  // the right position.
  const parsed = parseGlob(pattern.replaceAll(/<\w+>/g, ({ length }) => '?'.padEnd(length, '*')));
  if (!parsed.ok)
    return `match is not a series pattern: ${parsed.message}, at character ${parsed.position + 1}`;
  const excess = expansionFault([parsed.glob]);
  return excess === null ? parsed.glob : `match: ${excess}: ${EXPANSION_HINT}`;
}

async function getSeries(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const numbers = numbersOf(c, LIST);
  if (typeof numbers === 'string') return problem(c, 400, numbers);
  const pattern = c.req.query('match') ?? '';
  const glob = pattern === '' ? null : globOf(pattern);
  const text = searchOf(c);
  // A name may have characters that are special in a pattern, so that the name does not match itself.
  const isUnmatchedName =
    c.req.query('patternOnly') !== 'true' &&
    node.seriesId(pattern) >= 0 &&
    (typeof glob === 'string' || !isSelected({ glob, text: '' }, pattern));
  if (typeof glob === 'string' && !isUnmatchedName) return problem(c, 400, glob);
  const { state } = node.view();
  const work = c.get('work');
  const found =
    typeof glob === 'string'
      ? { count: 0, items: [] }
      : await work.steps(firstSeries(state, { glob, text }, numbers.limit));
  const named = isUnmatchedName && isSelected({ glob: null, text }, pattern) ? [pattern] : [];
  const count = found.count + named.length;
  const isUnmatched = count === 0 && typeof glob !== 'string' && glob !== null && text === '';
  const nearest = isUnmatched ? await work.steps(nearestSeries(state, glob)) : [];
  const series = [...named, ...found.items.map(({ name }) => name)].sort().slice(0, numbers.limit);
  const watchedBy = await work.steps(watchersOf(state, series));
  return c.json({ count, series, watchedBy, nearest } satisfies SeriesSearchAnswer);
}

const WATCHERS_MAX = 10;

function* watchersOf(
  state: State,
  series: readonly string[],
): Interruptible<SeriesSearchAnswer['watchedBy']> {
  const lists: (readonly string[])[] = [];
  for (const name of series) {
    const names = new Set(checksWatching(state, name).map(({ check }) => check.name));
    lists.push([...names].slice(0, WATCHERS_MAX));
    yield;
  }
  return lists;
}

async function getPending(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const numbers = numbersOf(c, LIST);
  if (typeof numbers === 'string') return problem(c, 400, numbers);
  const matchers = await compileRegexesInTurn(c, () =>
    filtersOf(new QueryText(c.req.url), modules),
  );
  if (!matchers.ok) return problem(c, 400, matchers.message);
  const wants = (labels: Labels): boolean => matchesAll(matchers.value, labels);
  const { state } = modules.node.view();
  const task = firstPending(state, matchers.value.length === 0 ? null : wants, numbers.limit);
  const { count, items } = await c.get('work').steps(task);
  return c.json({ count, pending: items } satisfies PendingListAnswer);
}

async function getAlertDetails(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const query = new QueryText(c.req.url);
  const fingerprints = query.all('fingerprint');
  if (fingerprints.length > ALERTS_ASKED_MAX) {
    const advice = 'or leave it out to get all firing alerts';
    return problem(c, 400, `give fingerprint=… at most ${ALERTS_ASKED_MAX} times, ${advice}`);
  }
  const matchers = await compileRegexesInTurn(c, () => filtersOf(query, modules));
  if (!matchers.ok) return problem(c, 400, matchers.message);
  const seriesId = (name: string): number => modules.node.seriesId(name);
  const wrong = ['reachesNobody', 'dropped', 'hasPolicy'].find(
    (name) => !['', 'true'].includes(query.last(name)),
  );
  if (wrong !== undefined)
    return problem(c, 400, `${wrong} must be true; leave it out to get all firing alerts`);
  const numbers = numbersOf(c, { limit: [0, 0, 10_000] });
  if (typeof numbers === 'string') return problem(c, 400, numbers);
  const asked = {
    limit: numbers.limit,
    matchers: matchers.value,
    fingerprints,
    mustReachNobody: query.last('reachesNobody') !== '',
    mustBeDropped: query.last('dropped') !== '',
    mustHavePolicy: query.last('hasPolicy') !== '',
    paging: query.last('paging'),
    teams: query.all('team'),
    outsideTeams: query.all('outsideTeam'),
  };
  return jsonList(c, alertDetailRows(stateAtTime(modules), asked, seriesId));
}
