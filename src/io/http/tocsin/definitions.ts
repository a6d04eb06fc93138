/**
 * The definitions of the applied configuration with their status: `GET /KIND` and `GET /KIND/NAME`.
 *
 * Promise: an answer shows one state. The file is parsed once for each configuration, and not on the event loop.
 */

import type { Hono } from 'hono';
import { checksByName, type AnyCheck } from '../../../projections/census/checks.ts';
import { checkKey } from '../../../projections/match/checks.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { DEFINITION_KINDS, type DefinitionKind } from '../../api/definitions.ts';
import type { WrittenDefinition, WrittenDefinitions } from '../../ports/definitions.ts';
import { checkStatuses } from '../../queries/check-status.ts';
import { heartbeatStatus } from '../../queries/heartbeats.ts';
import { jsonText, problem } from '../body/answers.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { monitorStatuses } from './monitor-status.ts';

export type DefinitionsOf = (state: State) => Promise<WrittenDefinitions>;

/** Gives the status of each item of one answer. It must be called in the order of the file. */
type StatusOf = (item: WrittenDefinition) => Steps<object>;

const STATUS_OF: Readonly<
  Record<DefinitionKind, (state: State, modules: HttpModules) => Steps<StatusOf>>
> = {
  *checks(state) {
    const statusOf = yield* checkStatuses(state);
    const checkOf = checkFinder(state);
    return function* (item) {
      const check = checkOf(item);
      return check === undefined ? { series: 0, pending: 0, firing: 0 } : yield* statusOf(check);
    };
  },
  heartbeats: (state) => byName((name) => heartbeatStatus(state, name)),
  monitors: (state, modules) => byName(monitorStatuses(state, modules)),
  receivers: () => byName(() => null),
  time_intervals: () => byName(() => null),
};

function* byName(statusOf: (name: string) => object | null): Steps<StatusOf> {
  yield;
  return function* ({ name }) {
    yield;
    return statusOf(name) ?? {};
  };
}

export function definitionRoutes(
  app: Hono<HttpEnv>,
  modules: HttpModules,
  definitionsOf: DefinitionsOf,
): void {
  for (const kind of DEFINITION_KINDS) {
    app.get(`/${kind}`, async (c) => {
      const { state } = modules.node.view();
      const items = (await definitionsOf(state))[kind];
      return jsonText(c, listText(state, items, STATUS_OF[kind](state, modules)));
    });
    app.get(`/${kind}/:name`, async (c) => {
      const { state } = modules.node.view();
      const name = c.req.param('name');
      const item = (await definitionsOf(state))[kind].find((each) => each.name === name);
      if (item === undefined) return problem(c, 404, notFoundText(kind, name));
      const work = c.get('work');
      const statusOf = await work.steps(STATUS_OF[kind](state, modules));
      return jsonText(c, [itemText(state, item, await work.steps(statusOf(item)))]);
    });
  }
}

export function notFoundText(kind: DefinitionKind, name: string): string {
  return `${kind.slice(0, -1).replace('_', ' ')} not found: ${name}`;
}

function* listText(
  state: State,
  items: readonly WrittenDefinition[],
  statuses: Steps<StatusOf>,
): Generator<string | void> {
  const statusOf = yield* statuses;
  yield '[';
  for (const [i, item] of items.entries()) {
    const status = yield* statusOf(item);
    yield (i === 0 ? '' : ',') + itemText(state, item, status);
  }
  yield ']';
}

function itemText({ config }: State, { json, name }: WrittenDefinition, status: object): string {
  const head = JSON.stringify({ name, owner: 'file', version: config?.index ?? 0 });
  return `${head.slice(0, -1)},"definition":${json},"status":${JSON.stringify(status)}}`;
}

/**
 * Finds the check of each item, if it is called in the order of the file. Several may have one name, and the
 * configuration keeps plain checks and expression checks in two lists.
 */
export function checkFinder(state: State): (item: WrittenDefinition) => AnyCheck | undefined {
  const all = checksByName(state);
  const cursors = new Map<string, { plain: number; other: number }>();
  return ({ name, plainKey }) => {
    const checks = all.get(name) ?? [];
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
