/**
 * Compares a definition of the API with the definition of the same name in a configuration file.
 *
 * The comparison is by meaning. It ignores the order of keys, matchers and inputs, the spelling of durations and
 * expressions, and whether defaults are written out.
 */

import type { ApplyConfig, Config, Receiver, Route } from '#commands/config/config.ts';
import { isRouted, KINDS, type ListName } from '#commands/config/definitions.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Heartbeat } from '#commands/input/heartbeats.ts';
import type { Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { RESUME_WITHIN_MS_DEFAULT, type EscalationPolicy } from '#commands/on-call/escalations.ts';
import { definedIn, itemsIn, LIST_NAMES } from '#state/config/lists.ts';
import { RouteResolver } from '#state/match/own-routes.ts';
import { nodeOf, type RouteNode } from '#state/match/route-nodes.ts';
import { addToList, isSameData } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { DefinedRoute, MergedConfig } from '#state/tables/config.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { compileFormula } from '../../sources/conditions/formula.ts';
import { teamInFile } from './teams.ts';

interface Named {
  readonly name: string;
}

/** Items keyed by `LIST/NAME`. Each value is a list, because several checks in a file can have the same name. */
type ItemsByName = ReadonlyMap<string, readonly Named[]>;

const ITEMS_PER_YIELD = 2_048;

/** Returns a function that tells whether a definition of the API means the same as its namesake in the new `file`. */
export function* fileComparison(
  applied: MergedConfig,
  file: Config,
  routeLabels: ApplyConfig['routeLabels'] = [],
): Interruptible<(row: DefinitionRow) => boolean> {
  const ofApi = yield* itemsByName((list) => definedIn(applied, list));
  const ofFile = yield* itemsByName((list) => itemsIn(file, list));
  const nodes: RouteNode[] = [];
  const ownRoutes = yield* ownRoutesByName(yield* nodeOf(file.route, null, nodes));
  const subscribed = new Map<string | undefined, readonly RouteNode[]>(
    nodes.map((node) => [node.route.subscription, [node]]),
  );
  const ofIntakes = new Map<string, RouteNode[]>();
  for (const node of nodes)
    if (node.route.intake !== undefined) addToList(ofIntakes, node.route.intake, node);
  const nodesByKind = {
    checks: ownRoutes,
    heartbeats: ownRoutes,
    intakes: ofIntakes,
    subscriptions: subscribed,
  };
  const labelsAt = new Map(routeLabels.map(({ labels, route }) => [route, labels]));
  const ofNode = ({ children, index, route }: RouteNode): object =>
    routeMeaning(route, labelsAt.get(index) ?? [], children.map(ofNode));
  const ofDefined = (route: DefinedRoute): object =>
    routeMeaning(route, route.labels, route.routes.map(ofDefined));
  return ({ kind, name, routes, team }) => {
    if (team !== teamInFile(file, kind, name)) return false;
    const meaningIn = (items: ItemsByName): readonly object[] =>
      KINDS[kind].lists.flatMap((list) =>
        (items.get(`${list}/${name}`) ?? []).map((item) => meaningOf(list, item)),
      );
    if (!isSameData(meaningIn(ofApi), meaningIn(ofFile))) return false;
    if (!isRouted(kind)) return true;
    const resolved = new RouteResolver(file.route, 0).resolve({ kind, name }, routes, []);
    const inFile = nodesByKind[kind].get(name) ?? [];
    return isSameData(resolved.map(ofDefined), inFile.map(ofNode));
  };
}

function* itemsByName(itemsOf: (list: ListName) => readonly Named[]): Interruptible<ItemsByName> {
  const byName = new Map<string, Named[]>();
  for (const list of LIST_NAMES) {
    for (const [i, item] of itemsOf(list).entries()) {
      if (i % ITEMS_PER_YIELD === 0) yield;
      addToList(byName, `${list}/${item.name}`, item);
    }
  }
  return byName;
}

/**
 * Returns the routes that belong to the file's checks and heartbeats, by name. The name is taken from the route's
 * `alertname` matcher.
 */
function* ownRoutesByName(
  root: RouteNode,
): Interruptible<ReadonlyMap<string, readonly RouteNode[]>> {
  const byName = new Map<string, RouteNode[]>();
  for (const node of root.children) {
    if (node.route.isOfDefinition !== true || node.route.intake !== undefined) continue;
    yield;
    const selector = node.route.matchers.find(({ name, op }) => name === 'alertname' && op === '=');
    if (selector !== undefined) addToList(byName, selector.value, node);
  }
  return byName;
}

function meaningOf(list: ListName, item: Named): object {
  if (list === 'expressionChecks') return checkMeaning(item as ExpressionCheck);
  if (list === 'heartbeats') {
    const { cron } = item as Heartbeat;
    return { ...item, cron: cron && [cron.zone, ...cron.expression.trim().split(/\s+/)] };
  }
  if (list === 'escalations') return policyMeaning(item as EscalationPolicy);
  if (list !== 'receivers') return item;
  const { integrations } = item as Receiver;
  return { ...item, integrations: integrations.toSorted((a, b) => compareStrings(a.type, b.type)) };
}

function policyMeaning(policy: EscalationPolicy): object {
  const { resumeWithinMs = RESUME_WITHIN_MS_DEFAULT } = policy;
  const steps = policy.steps.map((step) => ({
    ...step,
    notify: step.notify.toSorted(compareStrings),
  }));
  return { ...policy, resumeWithinMs, steps };
}

function checkMeaning(check: ExpressionCheck): object {
  const sorted = {
    ...check,
    inputs: check.inputs.toSorted((a, b) => compareStrings(a.name, b.name)),
  };
  const compiled = compileFormula(sorted);
  if (!compiled.ok) return sorted;
  const { aggregates, value, when } = compiled.formula;
  return { ...sorted, aggregates, value, when };
}

function routeMeaning(route: Route, labels: Labels, routes: readonly object[]): object {
  const { escalation = '', groupByAll, groupIntervalMs, groupWaitMs, receiver } = route;
  const lists = [
    route.matchers.map(matcherText),
    route.groupBy,
    route.muteIntervals,
    route.activeIntervals,
  ];
  return {
    lists: lists.map((list) => list.toSorted(compareStrings)),
    timing: [groupWaitMs, groupIntervalMs, route.repeatIntervalMs],
    others: [receiver, escalation, groupByAll, route.continue],
    labels,
    routes,
  };
}
