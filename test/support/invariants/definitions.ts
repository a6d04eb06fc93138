/**
 * Checks invariant 18 of `state.ts`: the rows of definitions, the defined items at the end of the configuration's
 * lists, and the routes of definitions all name the same definitions. A name has one owner, everything that a
 * definition uses exists, each check has an id, and each group has a route.
 */

/* oxlint-disable walks/interruptible -- Tests and the simulator call this, and no node does. */

import { DEFINITION_KINDS, definitionKey } from '../../../src/commands/config/definitions.ts';
import { referenceTestOf } from '../../../src/projections/fold/admin/definitions/references.ts';
import { expressionCheckKey } from '../../../src/projections/fold/sources/conditions/compiled-checks.ts';
import {
  definedOfKind,
  fileConfigOf,
  isInFile,
} from '../../../src/projections/fold/state/config/lists.ts';
import { checkKey } from '../../../src/projections/fold/state/match/checks.ts';
import { positionsOf } from '../../../src/projections/fold/state/match/own-routes.ts';
import { routeAt, routingOf } from '../../../src/projections/fold/state/match/routing.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';

/** Yields one message for each violation. */
export function* faultsOfDefinitions(state: State): Generator<string> {
  const { definitions, facts } = state;
  const config = state.config?.command.config;
  if (config === undefined) return;
  for (const [key, group] of entries(state.groups)) {
    if (routeAt(routingOf(config), group.route) === undefined) yield `${key} has no route`;
    const twice = group.departed?.find((each) => group.alerts.includes(each));
    if (twice !== undefined) yield `${twice} is in ${key} and has left it`;
  }
  const listed = DEFINITION_KINDS.flatMap((kind) =>
    definedOfKind(config, kind).map(({ name }) => definitionKey(kind, name)),
  );
  const rows = [...entries(definitions)];
  if (
    !isSameSet(
      listed,
      rows.map(([key]) => key),
    )
  )
    yield `the lists have ${listed.join()}, and the rows differ`;
  if (config.defined === undefined) return;
  const isKnown = referenceTestOf(config);
  for (const [key, { kind, name, uses }] of rows) {
    if (isInFile(fileConfigOf(config), kind, name)) yield `${key} has two owners`;
    for (const use of uses) if (!isKnown(use)) yield `${key} uses ${use}, which does not exist`;
  }
  const { nextRoute, routes } = config.defined;
  const routed = routes.flatMap((own) =>
    own.routes === null ? [] : definitionKey(own.kind, own.name),
  );
  if (
    !isSameSet(
      routed,
      listed.filter((key) => /^(?:checks|heartbeats|intakes|subscriptions)\//.test(key)),
    )
  )
    yield `there are routes for ${routed.join()}, and other definitions`;
  for (const { kind, name, routes: own } of routes) {
    const written = get(definitions, definitionKey(kind, name))?.routes;
    if (own?.length !== written?.length) yield `${name} has other routes than its row`;
  }
  const positions = routes.flatMap((own) => positionsOf(own.routes ?? []));
  if (new Set(positions).size < positions.length || positions.some((each) => each >= nextRoute))
    yield `the positions ${positions.join()} are not all different and below ${nextRoute}`;
  const keys = [
    ...config.checks.map(checkKey),
    ...(config.expressionChecks ?? []).map(expressionCheckKey),
  ];
  for (const key of keys) if (!Object.hasOwn(facts.checkIds, key)) yield `check ${key} has no id`;
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.toSorted().join('\n') === b.toSorted().join('\n');
}
