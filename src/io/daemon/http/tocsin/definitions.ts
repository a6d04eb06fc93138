/**
 * Serves `GET /definitions/KIND[/NAME]` and its short forms: the definitions of the applied configuration, each with its status.
 * It also serves their short summary, `GET /directory`.
 *
 * Each response shows one consistent state. The configuration file is parsed once per configuration, off the event
 * loop.
 */

import type { WrittenDefinition, WrittenDefinitions } from '#base/ports/definitions.ts';
import { integrationKey } from '#commands/config/config.ts';
import { definitionKey, singular, type DefinitionKind } from '#commands/config/definitions.ts';
import { teamInFile } from '#fold/admin/definitions/teams.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import { isCall } from '#fold/alerting/on-call/urgency.ts';
import { checksByName, checksNamed, type AnyCheck } from '#fold/sources/conditions/check-census.ts';
import { KIND_OPERATIONS, type DirectoryAnswer } from '#service/api/definitions.ts';
import { API } from '#service/api/operations.ts';
import { checkStatuses } from '#service/queries/checks/check-status.ts';
import { peopleOf } from '#service/queries/on-call/schedules.ts';
import { heartbeatStatus, recentPingsOf } from '#service/queries/sources/heartbeats.ts';
import { intakeStatus } from '#service/queries/sources/intakes.ts';
import { definedOfKind } from '#state/config/lists.ts';
import { checkKey } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { jsonText, problem } from '../body/responses.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { monitorStatuses } from './monitor-status.ts';
import { unreachableOf } from './schedules.ts';

export type DefinitionsOf = (state: State) => Promise<WrittenDefinitions>;

interface Item extends WrittenDefinition {
  readonly owner: 'file' | 'api';
  readonly team: string | undefined;
  readonly version: number;
}

/** Computes the status of each item in one response. It must be called for the items in the order of the file. */
type StatusOf = (item: Item) => Interruptible<object>;

const STATUS_OF: Readonly<
  Record<
    DefinitionKind,
    (state: State, modules: HttpModules, searchedMax?: number) => Interruptible<StatusOf>
  >
> = {
  *checks(state, { node }, searchedMax) {
    const statusOf = yield* checkStatuses(state, logTimeNow(node), searchedMax);
    const checkOf = checkFinder(state);
    return function* (item) {
      const check = checkOf(item);
      return check === undefined ? { series: 0, pending: 0, firing: 0 } : yield* statusOf(check);
    };
  },
  heartbeats: (state) => byName((name) => heartbeatStatus(state, name)),
  intakes: (state, { node }) => byName((name) => intakeStatus(state, name, logTimeNow(node))),
  monitors: (state, modules) => byName(monitorStatuses(state, modules)),
  receivers: recipientStatuses,
  time_intervals: () => byName(() => null),
  people: recipientStatuses,
  schedules: () => byName(() => null),
  escalations: () => byName(() => null),
  subscriptions: () => byName(() => null),
  teams: () => byName(() => null),
};

function* recipientStatuses(_state: State, modules: HttpModules): Interruptible<StatusOf> {
  const all = yield* unreachableOf(modules);
  const statuses = new Map(all.map((unreachable) => [unreachable.name, { unreachable }]));
  return yield* byName((name) => statuses.get(name) ?? null);
}

function* byName(statusOf: (name: string) => object | null): Interruptible<StatusOf> {
  yield;
  return function* ({ name }) {
    yield;
    return statusOf(name) ?? {};
  };
}

export function definitionRoutes(
  serve: Serve,
  modules: HttpModules,
  definitionsOf: DefinitionsOf,
): void {
  serve(API.definitions.directory, async (c) =>
    c.json(await c.get('work').steps(directory(modules.node.view().state))),
  );
  for (const [kind, operations] of KIND_OPERATIONS) {
    serve(operations.list, async (c) => {
      const { state } = modules.node.view();
      const ofFile = (await definitionsOf(state))[kind];
      function* items(): Generator<Item> {
        for (const written of ofFile) yield fileItem(state, kind, written);
        for (const row of definedRows(state, kind)) yield definedItem(row, modules);
      }
      return jsonText(c, listText(items(), STATUS_OF[kind](state, modules)));
    });
    serve(operations.get, async (c) => {
      const { state } = modules.node.view();
      const name = c.req.param('name') ?? '';
      const tagKey = c.req.query('tagged') === 'true' ? linkKeyOf(state) : undefined;
      const [item] = await itemsNamed(state, kind, name, modules, definitionsOf, tagKey);
      if (item === undefined) return problem(c, 404, notFoundText(kind, name));
      const text = await c.get('work').steps(oneItemText(state, kind, item, modules, Infinity));
      c.header('ETag', entityTag(item.version));
      return jsonText(c, [text]);
    });
  }
}

function* directory(state: State): Interruptible<DirectoryAnswer> {
  const calls: string[] = [];
  for (const { integrations, name } of state.config?.command.config.receivers ?? []) {
    yield;
    calls.push(...integrations.filter(isCall).map((each) => integrationKey(name, each)));
  }
  return { people: peopleOf(state), calls };
}

export function entityTag(version: number): string {
  return `"${version}"`;
}

export function notFoundText(kind: DefinitionKind, name: string): string {
  return `${singular(kind)} not found: ${name}`;
}

const indexes = new WeakMap<
  readonly WrittenDefinition[],
  ReadonlyMap<string, WrittenDefinition[]>
>();

/** Returns the definitions with this name. There can be several only for checks from the file. */
export async function itemsNamed(
  state: State,
  kind: DefinitionKind,
  name: string,
  modules: HttpModules,
  definitionsOf: DefinitionsOf,
  tagKey?: string,
): Promise<readonly Item[]> {
  const row = get(state.definitions, definitionKey(kind, name));
  if (row !== undefined) return [definedItem(row, modules, tagKey)];
  const all = (await definitionsOf(state))[kind];
  const index = indexes.get(all) ?? Map.groupBy(all, (each) => each.name);
  indexes.set(all, index);
  return (index.get(name) ?? []).map((written) => fileItem(state, kind, written));
}

function fileItem({ config }: State, kind: DefinitionKind, written: WrittenDefinition): Item {
  const team = config === null ? undefined : teamInFile(config.command.config, kind, written.name);
  return { ...written, owner: 'file', team, version: config?.index ?? 0 };
}

export function definedItem(
  {
    kind,
    name,
    team,
    text,
    version,
  }: Pick<DefinitionRow, 'kind' | 'name' | 'team' | 'text' | 'version'>,
  { shownDefinition }: HttpModules,
  tagKey?: string,
): Item {
  const json = shownDefinition(kind, text, tagKey);
  return { name, json, plainKey: null, owner: 'api', team, version };
}

/** Returns the definitions of this kind that the API owns, sorted by name so that two exports can be compared. */
export function definedRows(state: State, kind: DefinitionKind): readonly DefinitionRow[] {
  const config = state.config?.command.config;
  if (config === undefined) return [];
  const names = definedOfKind(config, kind).map(({ name }) => name);
  return names.sort().flatMap((name) => get(state.definitions, definitionKey(kind, name)) ?? []);
}

function* listText(
  items: Iterable<Item>,
  statuses: Interruptible<StatusOf>,
): Generator<string | void> {
  const statusOf = yield* statuses;
  let before = '';
  yield '[';
  for (const item of items) {
    yield before + itemText(item, yield* statusOf(item));
    before = ',';
  }
  yield ']';
}

/**
 * With more series than this, the response to a PUT skips the search for similar series names, which would delay it.
 */
const SEARCHED_AT_ONCE_MAX = 10_000;

export function* oneItemText(
  state: State,
  kind: DefinitionKind,
  item: Item,
  modules: HttpModules,
  searchedMax = SEARCHED_AT_ONCE_MAX,
): Interruptible<string> {
  const statusOf = yield* STATUS_OF[kind](state, modules, searchedMax);
  const status = yield* statusOf(item);
  // Only a single heartbeat is shown with its pings. They would make the list of all heartbeats many times as long.
  const pings = kind === 'heartbeats' ? recentPingsOf(state, item.name) : [];
  return itemText(item, pings.length === 0 ? status : { ...status, pings });
}

function itemText({ json, name, owner, team, version }: Item, status: object): string {
  const head = JSON.stringify({ name, owner, team, version });
  return `${head.slice(0, -1)},"definition":${json},"status":${JSON.stringify(status)}}`;
}

/**
 * Returns a function that finds the compiled check for an item. It must be called for the items in the order of the
 * file. That order tells apart checks with the same name, which the configuration keeps in two lists: plain checks and
 * expression checks.
 */
export function checkFinder(state: State): (item: Item) => AnyCheck | undefined {
  let isFirst = true;
  const cursors = new Map<string, { plain: number; other: number }>();
  return ({ name, owner, plainKey }) => {
    const checks = isFirst ? checksNamed(state, name) : (checksByName(state).get(name) ?? []);
    isFirst = false;
    if (owner === 'api') return checks[0];
    const next = cursors.get(name) ?? {
      plain: 0,
      other: checks.findIndex((each) => 'formula' in each),
    };
    cursors.set(name, next);
    const plain = checks[next.plain];
    const isPlain = plain !== undefined && 'glob' in plain && checkKey(plain.check) === plainKey;
    if (isPlain) return checks[next.plain++];
    return next.other < 0 ? undefined : checks[next.other++];
  };
}
