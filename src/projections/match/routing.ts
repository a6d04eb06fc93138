/**
 * Evaluation of the route tree: the routes of an alert, and its group on each.
 *
 * Promise: depth first, a matching child ends the search unless it says `continue`, and an alert
 * that matches no child stays with the parent; group keys are written as Alertmanager writes them.
 */

import type { Config, Integration, Receiver, Route } from '../../commands/config.ts';
import { definitionKey } from '../../commands/definitions.ts';
import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelValue,
  labelsText,
  type Labels,
} from '../../commands/labels.ts';
import { LIMITS } from '../../commands/limits.ts';
import { matcherText } from '../../commands/matchers.ts';
import { CandidateIndex } from './candidate-index.ts';
import { NeedCounts, needsOf, type Needs } from './demands.ts';
import { matchesAll } from './matching.ts';
import type { Alert, AppliedConfig, Group } from '../state.ts';
import { listChanges } from '../store/list-changes.ts';
import { finished, type Steps } from '../store/steps.ts';
import type { DefinedRoute, MergedConfig, OwnRoutes } from '../tables/config.ts';

export interface RouteNode {
  /** Its position in the tree of the file, depth first, where the root is 0; or that of a definition's route. */
  readonly index: number;
  /** The matchers from the root down to here: `{}/{team="x"}`. */
  readonly key: string;
  readonly route: Route;
  readonly parent: RouteNode | null;
  readonly children: readonly RouteNode[];
}

/** The routes of a file. */
interface Tree {
  readonly root: RouteNode;
  /** The position of each is its index. */
  readonly nodes: readonly RouteNode[];
  /** The indexes of the nodes with many children. */
  readonly indexes: ReadonlyMap<RouteNode, ChildIndex>;
}

interface NodeMaps {
  /** By the key of each check and heartbeat. */
  readonly byOwner: Map<string, readonly RouteNode[] | null>;
  /** With the removed ones that may still have groups. */
  readonly byIndex: Map<number, RouteNode | null>;
}

/** The routes of the API's definitions, which are children of the root that it does not list. */
interface DefinedNodes extends NodeMaps {
  readonly list: readonly OwnRoutes[];
  /** If there is one, the maps have only what differs from it, and null for what is gone. */
  readonly base: DefinedNodes | null;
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
/** Routes that are prepared between two pauses: some milliseconds. */
const PREPARED_PER_STEP = 128;

/** Definitions that may differ from the base of their maps. */
const DIFFERING_MAX = 64;

const routings = new WeakMap<Config, Routing>();
// A definition changes one part of a configuration, and the others stay the same objects.
const trees = new WeakMap<Route, Tree>();
const receiversByList = new WeakMap<Config['receivers'], Routing['receivers']>();
const definedByList = new WeakMap<readonly OwnRoutes[], DefinedNodes>();
/** The last maps without a base, by the root of their file. */
const lastBases = new WeakMap<RouteNode, DefinedNodes>();
const nodesOfOwners = new WeakMap<OwnRoutes, OwnNodes>();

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
  if (index < nodes.length) return nodes[index];
  return (defined.byIndex.has(index) ? defined : defined.base)?.byIndex.get(index) ?? undefined;
}

/** The routes of the file, then those of definitions. */
export function allRoutes({ defined, nodes }: Routing): readonly RouteNode[] {
  const own = defined.list.flatMap((each) => nodesOfOwners.get(each)?.all ?? []);
  return [...nodes, ...new Map(own.map((node) => [node.index, node])).values()];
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
  const defined = definedByList.get(own) ?? (yield* definedNodesOf(own, tree.root));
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

interface OwnNodes {
  readonly key: string;
  readonly children: readonly RouteNode[];
  /** A route that is also among the removed ones comes after them. */
  readonly all: readonly RouteNode[];
}

function* definedNodesOf(list: readonly OwnRoutes[], root: RouteNode): Steps<DefinedNodes> {
  // The empty list is a constant, which must not keep the routes of one file.
  const last = list.length === 0 ? undefined : lastBases.get(root);
  const changes = listChanges(last?.list ?? [], list);
  const isNear = changes.added.length + changes.removed.length <= DIFFERING_MAX;
  const base = isNear ? (last ?? null) : null;
  const defined: DefinedNodes = { list, base, byOwner: new Map(), byIndex: new Map() };
  for (const own of base === null ? [] : changes.removed) {
    const { all, key } = nodesOfOwners.get(own) as OwnNodes;
    defined.byOwner.set(key, null);
    for (const node of all) defined.byIndex.set(node.index, null);
  }
  for (const own of base === null ? list : changes.added) {
    const { all, children, key } = nodesOfOwners.get(own) ?? (yield* ownNodesOf(own, root));
    if (own.routes !== null) defined.byOwner.set(key, children);
    for (const node of all) defined.byIndex.set(node.index, node);
  }
  definedByList.set(list, defined);
  if (base === null && list.length > 0) lastBases.set(root, defined);
  return defined;
}

function* ownNodesOf(own: OwnRoutes, root: RouteNode): Steps<OwnNodes> {
  yield;
  const [all, children]: [RouteNode[], RouteNode[]] = [[], []];
  for (const route of own.removed.toReversed()) yield* nodeOf(route, root, all);
  for (const route of own.routes ?? []) children.push(yield* nodeOf(route, root, all));
  const nodes = { key: definitionKey(own.kind, own.name), children, all };
  nodesOfOwners.set(own, nodes);
  return nodes;
}

function* nodeOf(
  route: Route | DefinedRoute,
  parent: RouteNode | null,
  nodes: RouteNode[],
): Steps<RouteNode> {
  const own = `{${route.matchers.map(matcherText).sort().join(',')}}`;
  const key = parent === null ? own : `${parent.key}/${own}`;
  const index = 'position' in route ? route.position : nodes.length;
  const children: RouteNode[] = [];
  const node: RouteNode = { index, key, route, parent, children };
  if (nodes.push(node) % PREPARED_PER_STEP === 0) yield;
  for (const child of route.routes) children.push(yield* nodeOf(child, node, nodes));
  return node;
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
  const isExternal = origin === null || origin?.kind === 'rule';
  const own = isExternal ? undefined : ownNodesFor(routing, labels, origin);
  for (const child of own ?? []) {
    if (collect(routing, child, labels, false, found) && !child.route.continue) return found;
  }
  const before = found.length;
  collect(routing, routing.root, labels, isExternal || own !== undefined, found);
  if (before > 0 && found.at(-1) === routing.root) found.pop();
  return found;
}

/** Undefined unless the API owns what raises the alert. */
function ownNodesFor(
  { defined }: Routing,
  labels: Labels,
  origin: NonNullable<Alert['origin']> | undefined,
): readonly RouteNode[] | undefined {
  if (defined.list.length === 0) return undefined;
  const nodesOf = (key: string): readonly RouteNode[] | undefined =>
    (defined.byOwner.has(key) ? defined : defined.base)?.byOwner.get(key) ?? undefined;
  if (origin !== undefined) return nodesOf(ownerOf(origin));
  const name = labelValue(labels, 'alertname');
  return nodesOf(definitionKey('checks', name)) ?? nodesOf(definitionKey('heartbeats', name));
}

/** The key of the check or heartbeat that raises an alert; empty for a rule. */
export function ownerOf({ check, kind }: NonNullable<Alert['origin']>): string {
  if (kind === 'rule') return '';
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

export interface GroupIdentity {
  /** The key of its row: unique, even where two routes have equal matchers. */
  readonly key: string;
  /** The key that receivers see. */
  readonly text: string;
  readonly labels: Labels;
}

/** How many groups of a route are cached; with more, the cache is cleared. */
const IDENTITIES_MAX = 4_096;

/** Groups by the values of the labels that make them, one label after the other. */
interface Identities {
  readonly byValue: Map<string, Identities>;
  identity: GroupIdentity | null;
}

interface KnownGroups {
  readonly first: Identities;
  count: number;
}

/** Nearly all alerts join an existing group. */
const knownGroups = new WeakMap<RouteNode, KnownGroups>();

export function groupOf(node: RouteNode, labels: Labels): GroupIdentity {
  const { groupBy, groupByAll } = node.route;
  if (groupByAll) return identityOf(node, labels);
  let known = knownGroups.get(node);
  if (known === undefined || known.count >= IDENTITIES_MAX) {
    known = { first: noIdentities(), count: 0 };
    knownGroups.set(node, known);
  }
  let at = known.first;
  for (const name of groupBy) {
    const value = labelValue(labels, name);
    let next = at.byValue.get(value);
    if (next === undefined) {
      next = noIdentities();
      at.byValue.set(value, next);
    }
    at = next;
  }
  if (at.identity === null) {
    const own = [...labelPairs(labels)].filter(([name]) => groupBy.includes(name));
    at.identity = identityOf(node, labelsFrom(own));
    known.count++;
  }
  return at.identity;
}

function noIdentities(): Identities {
  return { byValue: new Map(), identity: null };
}

function identityOf(node: RouteNode, own: Labels): GroupIdentity {
  const text = `${node.key}:${labelsText(own)}`;
  return { key: rowKey(groupKeyOf(node, text), own), text, labels: own };
}

/** The key of the group of a route whose text is known; a long one is found by its labels only. */
export function groupKeyOf(node: RouteNode, text: string): string {
  return `${node.index} ${text}`;
}

/** Labels may be of any length and a decision names its group, so a long key is cut. */
function rowKey(whole: string, labels: Labels): string {
  if (whole.length <= LIMITS.groupKey) return whole;
  const suffix = `… ${fingerprint(labels)}`;
  return whole.slice(0, LIMITS.groupKey - suffix.length).toWellFormed() + suffix;
}

/**
 * The integrations of a receiver. Files with a route to an undefined receiver are refused, but a
 * log may have such a configuration, and such a route sends no notifications.
 */
export function integrationsOf(routing: Routing, receiver: string): readonly Integration[] {
  return routing.receivers.get(receiver)?.integrations ?? [];
}
