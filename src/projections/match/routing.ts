/**
 * Evaluation of the route tree: the routes of an alert, and its group on each.
 *
 * Promise: depth first, a matching child ends the search unless it says `continue`, and an alert
 * that matches no child stays with the parent.
 */

import type { Config, Integration, Receiver, Route } from '../../commands/config.ts';
import { definitionKey } from '../../commands/definitions.ts';
import { labelValue, type Labels } from '../../commands/labels.ts';
import { CandidateIndex } from './candidate-index.ts';
import {
  allDefined,
  definedAt,
  definedNodesOf,
  nodesOfOwner,
  type DefinedNodes,
} from './defined-nodes.ts';
import { NeedCounts, needsOf, type Needs } from './demands.ts';
import { matchesAll } from './matching.ts';
import { nodeOf, PREPARED_PER_STEP, type RouteNode } from './route-nodes.ts';
import type { Alert, AppliedConfig, Group } from '../state.ts';
import { finished, type Steps } from '../store/steps.ts';
import type { MergedConfig, OwnRoutes } from '../tables/config.ts';

export { groupKeyOf, groupOf, type GroupIdentity } from './group-identity.ts';
export type { RouteNode };

/** The routes of a file. */
interface Tree {
  readonly root: RouteNode;
  /** The position of each is its index. */
  readonly nodes: readonly RouteNode[];
  /** The indexes of the nodes with many children. */
  readonly indexes: ReadonlyMap<RouteNode, ChildIndex>;
}

export interface Routing extends Tree {
  readonly defined: DefinedNodes;
  readonly receivers: ReadonlyMap<string, Receiver>;
}

/** Gives the children that may match these labels, in their order. */
type ChildIndex = (labels: Labels) => readonly RouteNode[];

/** Fewer children are faster to test one by one. */
const INDEXED_MIN = 16;
/** Alerts that are folded between two pauses, and routes that are tested for them: some milliseconds. */
const ALERTS_PER_STEP = 64;
const ROUTES_PER_STEP = 4_096;

const routings = new WeakMap<Config, Routing>();
// A definition changes one part of a configuration, and the others stay the same objects.
const trees = new WeakMap<Route, Tree>();
const receiversByList = new WeakMap<Config['receivers'], Routing['receivers']>();
const NO_OWN_ROUTES: readonly OwnRoutes[] = [];

/**
 * The configuration to which groups and notifications belong. Throws without one, because then
 * there are none.
 */
export function configOf({ config }: { readonly config: AppliedConfig | null }): AppliedConfig {
  if (config === null) throw new Error('there are groups and no configuration');
  return config;
}

/**
 * The route of a group. Throws when it does not exist, because each configuration creates all
 * groups again.
 */
export function routeOfGroup(
  state: { readonly config: AppliedConfig | null },
  { route, text }: Pick<Group, 'route' | 'text'>,
): RouteNode {
  const node = routeAt(routingOf(configOf(state).command.config), route);
  if (node === undefined) throw new Error(`group ${text} names route ${route}, which is not there`);
  return node;
}

export function routeAt({ defined, nodes }: Routing, index: number): RouteNode | undefined {
  return index < nodes.length ? nodes[index] : definedAt(defined, index);
}

/** The routes of the file, then those of definitions. */
export function allRoutes({ defined, nodes }: Routing): readonly RouteNode[] {
  return [...nodes, ...allDefined(defined)];
}

/** The routing of a configuration, made once for each configuration object. */
export function routingOf(config: Config): Routing {
  return routings.get(config) ?? finished(routingInSteps(config));
}

/** The same in steps, for a configuration that may be new. */
export function* routingInSteps(config: MergedConfig): Steps<Routing> {
  const known = routings.get(config);
  if (known !== undefined) return known;
  const tree = trees.get(config.route) ?? (yield* treeOf(config.route));
  const own = config.defined?.routes ?? NO_OWN_ROUTES;
  const defined = yield* definedNodesOf(own, tree.root);
  const receivers =
    receiversByList.get(config.receivers) ??
    new Map(config.receivers.map((receiver) => [receiver.name, receiver]));
  receiversByList.set(config.receivers, receivers);
  // Another caller may have made it during a pause.
  const routing = routings.get(config) ?? { ...tree, defined, receivers };
  routings.set(config, routing);
  return routing;
}

function* treeOf(route: Route): Steps<Tree> {
  const nodes: RouteNode[] = [];
  const root = yield* nodeOf(route, null, nodes);
  const wide = nodes.filter(({ children }) => children.length >= INDEXED_MIN);
  const indexes = new Map<RouteNode, ChildIndex>();
  for (const node of wide) indexes.set(node, yield* indexOf(node.children));
  const tree = trees.get(route) ?? { root, nodes, indexes };
  trees.set(route, tree);
  return tree;
}

function* indexOf(children: readonly RouteNode[]): Steps<ChildIndex> {
  const all: (readonly [RouteNode, Needs])[] = [];
  const counts = new NeedCounts();
  for (const child of children) {
    const needs = needsOf(child.route.matchers);
    counts.add(needs);
    if (all.push([child, needs]) % PREPARED_PER_STEP === 0) yield;
  }
  const index = new CandidateIndex<RouteNode[]>(counts, () => []);
  for (const [i, [child, { demands, guards }]] of all.entries()) {
    if (i % PREPARED_PER_STEP === 0) yield;
    index.slotOf(counts.rarestOf(demands), guards).push(child);
  }
  return (labels) => {
    const [first = [], ...others] = index.find(labels);
    return others.length === 0 ? first : first.concat(...others).sort((a, b) => a.index - b.index);
  };
}

/** How many alerts may begin to fire between two pauses of the fold. */
export function alertsPerStep({ config }: { readonly config: AppliedConfig | null }): number {
  const routes = config === null ? 1 : routingOf(config.command.config).nodes.length;
  return Math.min(ALERTS_PER_STEP, Math.ceil(ROUTES_PER_STEP / routes));
}

/**
 * The routes that an alert with these labels takes, at least one. An alert of unknown `origin` may be that of a check or
 * a heartbeat with its labels.
 */
export function routesOf(
  routing: Routing,
  labels: Labels,
  origin?: Alert['origin'],
): readonly RouteNode[] {
  const found: RouteNode[] = [];
  const isExternal = origin === null || origin?.kind === 'rule' || origin?.kind === 'sender';
  const own = isExternal ? undefined : ownNodesFor(routing, labels, origin);
  for (const child of own ?? []) {
    if (collect(routing, child, labels, false, found) && !child.route.continue) return found;
  }
  const before = found.length;
  collect(routing, routing.root, labels, isExternal || own !== undefined, found);
  if (before > 0 && found.at(-1) === routing.root) found.pop();
  return found;
}

/** The routes of all sources that have fired this occurrence of an alert. */
export function routesOfAlert(routing: Routing, alert: Alert): readonly RouteNode[] {
  const { formerOrigins, labels, origin, others } = alert;
  if (others === undefined && formerOrigins === undefined) return routesOf(routing, labels, origin);
  const origins = [origin, ...(others ?? []).map((each) => each.origin), ...(formerOrigins ?? [])];
  return [...new Set(origins.flatMap((each) => routesOf(routing, labels, each)))];
}

/** The same for an alert that may have no row, such as a pending alert. */
export function routesOfLabels(
  routing: Routing,
  labels: Labels,
  row: Alert | undefined,
): readonly RouteNode[] {
  return row === undefined ? routesOf(routing, labels) : routesOfAlert(routing, row);
}

/** Undefined unless the API owns what raises the alert. */
function ownNodesFor(
  { defined }: Routing,
  labels: Labels,
  origin: NonNullable<Alert['origin']> | undefined,
): readonly RouteNode[] | undefined {
  if (defined.list.length === 0) return undefined;
  if (origin !== undefined) return nodesOfOwner(defined, ownerOf(origin));
  const name = labelValue(labels, 'alertname');
  return (
    nodesOfOwner(defined, definitionKey('checks', name)) ??
    nodesOfOwner(defined, definitionKey('heartbeats', name))
  );
}

/** The key of the check or heartbeat that raises an alert; empty for a rule. */
export function ownerOf({ check, kind }: NonNullable<Alert['origin']>): string {
  if (kind === 'rule' || kind === 'sender') return '';
  return definitionKey(kind === 'heartbeat' ? 'heartbeats' : 'checks', check);
}

/** Adds the routes of a subtree; answers whether its top matched. */
function collect(
  routing: Routing,
  node: RouteNode,
  labels: Labels,
  isExternal: boolean,
  found: RouteNode[],
): boolean {
  if (isExternal && node.route.isOfDefinition === true) return false;
  if (!matchesAll(node.route.matchers, labels)) return false;
  const before = found.length;
  for (const child of routing.indexes.get(node)?.(labels) ?? node.children) {
    if (collect(routing, child, labels, isExternal, found) && !child.route.continue) break;
  }
  if (found.length === before) found.push(node);
  return true;
}

/**
 * The integrations of a receiver. Files with a route to an undefined receiver are refused, but a
 * log may have such a configuration, and such a route sends no notifications.
 */
export function integrationsOf(routing: Routing, receiver: string): readonly Integration[] {
  return routing.receivers.get(receiver)?.integrations ?? [];
}
