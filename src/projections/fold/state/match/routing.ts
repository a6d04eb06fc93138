/**
 * Routes alerts through the routing tree.
 *
 * As in Alertmanager, the search is depth first. A matching child ends the search among its siblings unless it has
 * `continue`. An alert that matches no child stays with the parent.
 *
 * An alert also takes each subscription that it matches, unless an own route of its source replaces the tree.
 */

import type { Config, Integration, Receiver, Route } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { INTAKE_LABEL, type Intake } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { intakesIn } from '../config/intakes.ts';
import type { Alert, AppliedConfig, Group } from '../state.ts';
import { runToCompletion, type Interruptible } from '../store/interruptible.ts';
import type { MergedConfig, OwnRoutes } from '../tables/config.ts';
import { INDEXED_MIN, indexOf, type ChildIndex } from './child-index.ts';
import {
  allDefined,
  definedAt,
  definedNodesOf,
  nodesOfOwner,
  type DefinedNodes,
} from './defined-nodes.ts';
import { matchesAll } from './matching.ts';
import { PAGE_ROUTE, PageRoutes } from './page-routes.ts';
import { nodeOf, type RouteNode } from './route-nodes.ts';
import {
  catchAllsOf,
  collectSubscribed,
  subscriptionsOf,
  type Subscriptions,
} from './subscriptions.ts';
import { Yielding } from './yielding.ts';

export { groupKeyOf, groupOf, type GroupIdentity } from './group-identity.ts';
export type { RouteNode };

/** The routing tree of a configuration file. */
interface Tree {
  readonly root: RouteNode;
  /** All nodes. Each is at the position that its `index` gives. */
  readonly nodes: readonly RouteNode[];
  /** A lookup structure for the children of each node that has many. */
  readonly indexes: ReadonlyMap<RouteNode, ChildIndex>;
  /** The nodes that belong to the subscriptions of the file. */
  readonly subscribed: readonly RouteNode[];
}

export interface Routing extends Tree {
  readonly defined: DefinedNodes;
  readonly pages: PageRoutes;
  readonly subscriptions: Subscriptions;
  readonly yielding: Yielding;
  readonly receivers: ReadonlyMap<string, Receiver>;
  readonly intakes: ReadonlyMap<string, Intake>;
}

/**
 * The most alerts to fold before yielding to the event loop. `ROUTES_PER_YIELD` also limits the number of routes tested
 * for them.
 */
const ALERTS_PER_YIELD = 64;
const ROUTES_PER_YIELD = 4_096;

const routings = new WeakMap<Config, Routing>();
// The tree and the receivers are cached separately, because a change of a definition replaces the configuration but
// leaves most of its parts the same objects.
const trees = new WeakMap<Route, Tree>();
const receiversByList = new WeakMap<Config['receivers'], Routing['receivers']>();
const NO_OWN_ROUTES: readonly OwnRoutes[] = [];

/**
 * Returns the applied configuration, for code that handles groups or notifications. Throws if there is none, because
 * groups cannot exist without a configuration.
 */
export function configOf({ config }: { readonly config: AppliedConfig | null }): AppliedConfig {
  if (config === null) throw new Error('there are groups and no configuration');
  return config;
}

/**
 * Returns the route of a group. Throws if it does not exist, which cannot normally happen, because every reload
 * rebuilds all groups.
 */
export function routeOfGroup(
  state: { readonly config: AppliedConfig | null },
  group: Pick<Group, 'isReassignment' | 'pageTo' | 'route' | 'text'>,
): RouteNode {
  const { pageTo, route, text } = group;
  const routing = routingOf(configOf(state).command.config);
  // The time of a reassignment matters only for the key of a group, which this group has already.
  if (group.isReassignment === true && route === PAGE_ROUTE)
    return routing.pages.reassignment(pageTo, 0);
  const node =
    (pageTo === undefined ? undefined : routing.pages.to(pageTo)) ?? routeAt(routing, route);
  if (node === undefined) throw new Error(`group ${text} names route ${route}, which is not there`);
  return node;
}

export function routeAt({ defined, nodes, pages }: Routing, index: number): RouteNode | undefined {
  if (index === PAGE_ROUTE) return pages.base;
  return index < nodes.length ? nodes[index] : definedAt(defined, index);
}

/** Returns the routes of the file, followed by the routes of the API's definitions. */
export function allRoutes({ defined, nodes }: Routing): readonly RouteNode[] {
  return [...nodes, ...allDefined(defined)];
}

/** Returns the routing of a configuration. It is built once for each configuration object. */
export function routingOf(config: Config): Routing {
  return routings.get(config) ?? runToCompletion(routingInterruptibly(config));
}

/** Like {@link routingOf}, but yields while it builds. Use it for a configuration that may be new. */
export function* routingInterruptibly(config: MergedConfig): Interruptible<Routing> {
  const known = routings.get(config);
  if (known !== undefined) return known;
  const tree = trees.get(config.route) ?? (yield* treeOf(config.route));
  const own = config.defined?.routes ?? NO_OWN_ROUTES;
  const defined = yield* definedNodesOf(own, tree.root);
  const subscriptions = yield* subscriptionsOf(tree.root, tree.subscribed, defined);
  const receivers =
    receiversByList.get(config.receivers) ??
    new Map(config.receivers.map((receiver) => [receiver.name, receiver]));
  receiversByList.set(config.receivers, receivers);
  // Another caller may have built the routing while this one had yielded.
  const routing = routings.get(config) ?? {
    ...tree,
    defined,
    receivers,
    intakes: intakesIn(config),
    subscriptions,
    yielding: new Yielding(config, receivers),
    pages: new PageRoutes(config, tree.root),
  };
  routings.set(config, routing);
  return routing;
}

function* treeOf(route: Route): Interruptible<Tree> {
  const nodes: RouteNode[] = [];
  const root = yield* nodeOf(route, null, nodes);
  const wide = nodes.filter(({ children }) => children.length >= INDEXED_MIN);
  const indexes = new Map<RouteNode, ChildIndex>();
  for (const node of wide) indexes.set(node, yield* indexOf(node.children));
  const subscribed = nodes.filter((node) => node.route.subscription !== undefined);
  const tree = trees.get(route) ?? { root, nodes, indexes, subscribed };
  trees.set(route, tree);
  return tree;
}

/**
 * Returns how many alerts the fold may fire before it yields to the event loop. The number is smaller if there are many
 * routes.
 */
export function alertsPerYield({ config }: { readonly config: AppliedConfig | null }): number {
  if (config === null) return ALERTS_PER_YIELD;
  const { nodes, subscribed, subscriptions } = routingOf(config.command.config);
  const routes = nodes.length - subscribed.length + subscriptions.nodes.length;
  return Math.min(ALERTS_PER_YIELD, Math.ceil(ROUTES_PER_YIELD / routes));
}

/**
 * Returns the routes that an alert with these labels takes; there is always at least one. If `origin` is omitted, the
 * alert is assumed to come from the intake that its label `intake` names, or else from the check or heartbeat that its
 * `alertname` names, if there is one.
 */
export function routesOf(
  routing: Routing,
  labels: Labels,
  origin?: Alert['origin'],
): readonly RouteNode[] {
  const found: RouteNode[] = [];
  const isExternal = origin === null || (origin !== undefined && ownerOf(origin) === '');
  const intake = intakeOf(routing, labels, origin);
  const own = isExternal ? undefined : ownNodesFor(routing, labels, origin, intake);
  for (const child of own ?? []) {
    if (collect(routing, child, labels, 'none', found) && !child.route.continue) return found;
  }
  const before = found.length;
  const ofFile = intake === undefined ? 'checks' : 'intakes';
  collect(routing, routing.root, labels, isExternal || own !== undefined ? 'none' : ofFile, found);
  if (before > 0 && found.at(-1) === routing.root) found.pop();
  if (!isEndedByOwnRoute(found.at(-1))) collectSubscribed(routing, labels, found);
  return found;
}

/** Returns the name of the intake that raises the alert, or undefined if the alert has another source. */
function intakeOf(
  { intakes }: Routing,
  labels: Labels,
  origin?: Alert['origin'],
): string | undefined {
  if (origin === undefined) return intakes.get(labelValue(labels, INTAKE_LABEL))?.name;
  return origin?.kind === 'intake' ? origin.check : undefined;
}

/** Whether a route is, or lies below, an own route of a definition of the file that has no `continue`. */
function isEndedByOwnRoute(node: RouteNode | null = null): boolean {
  if (node === null) return false;
  return node.route.isOfDefinition === true ? !node.route.continue : isEndedByOwnRoute(node.parent);
}

/**
 * Returns the routes of an alert, combined over all sources that have fired its current occurrence. A page by hand has
 * its own route. If the paged name is no longer configured, the page takes the routing tree, so that it is not lost.
 * A reassigned alert keeps these routes for their receivers, and has the route of its reassignment as the last route.
 */
export function routesOfAlert(routing: Routing, alert: Alert): readonly RouteNode[] {
  const routes = ownRoutesOf(routing, alert);
  const { reassigned } = alert;
  if (reassigned === undefined) return routes;
  return [...routes, routing.pages.reassignment(reassigned.to, reassigned.at)];
}

/** Returns the routes of an alert as if it were not reassigned. */
export function ownRoutesOf(routing: Routing, alert: Alert): readonly RouteNode[] {
  const { formerOrigins, isWithCatchAll, labels, lastResort, origin, others, page } = alert;
  const ofPage = page === undefined ? undefined : routing.pages.to(page.to);
  if (ofPage !== undefined) return [ofPage];
  let routes = routesOf(routing, labels, origin);
  if (others !== undefined || formerOrigins !== undefined) {
    const origins = [...(others ?? []).map((each) => each.origin), ...(formerOrigins ?? [])];
    routes = [
      ...new Set([...routes, ...origins.flatMap((each) => routesOf(routing, labels, each))]),
    ];
  }
  if (isWithCatchAll) routes = [...routes, ...catchAllsOf(routing, labels, routes)];
  return lastResort === undefined ? routes : [...routes, routing.pages.lastResort(lastResort)];
}

/** Like {@link routesOfAlert}, for an alert that may have no row, such as a pending alert. */
export function routesOfLabels(
  routing: Routing,
  labels: Labels,
  row: Alert | undefined,
): readonly RouteNode[] {
  return row === undefined ? routesOf(routing, labels) : routesOfAlert(routing, row);
}

/**
 * Returns the routes of the check, heartbeat or intake that raises the alert, or undefined if the API does not own
 * that definition.
 */
function ownNodesFor(
  { defined }: Routing,
  labels: Labels,
  origin: NonNullable<Alert['origin']> | undefined,
  intake: string | undefined,
): readonly RouteNode[] | undefined {
  if (defined.list.length === 0) return undefined;
  if (intake !== undefined) return nodesOfOwner(defined, definitionKey('intakes', intake));
  if (origin !== undefined) return nodesOfOwner(defined, ownerOf(origin));
  const name = labelValue(labels, 'alertname');
  return (
    nodesOfOwner(defined, definitionKey('checks', name)) ??
    nodesOfOwner(defined, definitionKey('heartbeats', name))
  );
}

/**
 * Returns the definition key of the check, heartbeat or intake that raises an alert. The key is empty for the alert of a
 * Prometheus rule, and for each alert about Tocsin itself.
 */
export function ownerOf({ check, kind }: NonNullable<Alert['origin']>): string {
  if (kind === 'rule' || kind === 'sender' || kind === 'schedule' || kind === 'trouble') return '';
  if (kind === 'intake') return definitionKey('intakes', check);
  return definitionKey(kind === 'heartbeat' ? 'heartbeats' : 'checks', check);
}

/**
 * Which own routes of the file's definitions an alert can take. `checks` includes heartbeats. The alert of an intake may
 * have the `alertname` of a check, and must not take the routes of that check.
 */
type OwnRoutesTaken = 'none' | 'checks' | 'intakes';

/** Adds the matching routes of a subtree to `found`. Returns whether `node` itself matched. */
function collect(
  routing: Routing,
  node: RouteNode,
  labels: Labels,
  taken: OwnRoutesTaken,
  found: RouteNode[],
): boolean {
  const { intake, isOfDefinition } = node.route;
  if (isOfDefinition === true && taken !== (intake === undefined ? 'checks' : 'intakes'))
    return false;
  if (!matchesAll(node.route.matchers, labels)) return false;
  const before = found.length;
  for (const child of routing.indexes.get(node)?.(labels) ?? node.children) {
    if (collect(routing, child, labels, taken, found) && !child.route.continue) break;
  }
  if (found.length === before) found.push(node);
  return true;
}

/**
 * Returns the integrations of a receiver, or none if the receiver is not defined. A file that routes to an undefined
 * receiver is refused, but a log may still contain such a configuration.
 */
export function integrationsOf(routing: Routing, receiver: string): readonly Integration[] {
  return routing.receivers.get(receiver)?.integrations ?? [];
}
