/**
 * Evaluation of the route tree: the routes of an alert, and its group on each.
 *
 * Promise: depth first, a matching child ends the search unless it says `continue`, and an alert
 * that matches no child stays with the parent; group keys are written as Alertmanager writes them.
 */

import type { Config, Integration, Receiver, Route } from '../../commands/config.ts';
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
import { finished, type Steps } from '../store/steps.ts';

export interface RouteNode {
  /** Its position in the tree, depth first; the root is 0. */
  readonly index: number;
  /** The matchers from the root down to here: `{}/{team="x"}`. */
  readonly key: string;
  readonly route: Route;
  readonly children: readonly RouteNode[];
}

export interface Routing {
  readonly root: RouteNode;
  /** All nodes; the position of each is its index. */
  readonly nodes: readonly RouteNode[];
  readonly receivers: ReadonlyMap<string, Receiver>;
  /** The indexes of the nodes with many children. */
  readonly indexes: ReadonlyMap<RouteNode, ChildIndex>;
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

const routings = new WeakMap<Config, Routing>();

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
  const node = routingOf(configOf(state).command.config).nodes[route];
  if (node === undefined) throw new Error(`group ${text} names route ${route}, which is not there`);
  return node;
}

/** The routing of a configuration, made once for each configuration object. */
export function routingOf(config: Config): Routing {
  return routings.get(config) ?? finished(routingInSteps(config));
}

/** The same in steps, for a configuration that may be new. */
export function* routingInSteps(config: Config): Steps<Routing> {
  const known = routings.get(config);
  if (known !== undefined) return known;
  const nodes: RouteNode[] = [];
  const root = yield* nodeOf(config.route, '', nodes);
  const receivers = new Map(config.receivers.map((receiver) => [receiver.name, receiver]));
  const wide = nodes.filter(({ children }) => children.length >= INDEXED_MIN);
  const indexes = new Map<RouteNode, ChildIndex>();
  for (const node of wide) indexes.set(node, yield* indexOf(node.children));
  // Another caller may have made it during a pause.
  const routing = routings.get(config) ?? { root, nodes, receivers, indexes };
  routings.set(config, routing);
  return routing;
}

function* nodeOf(route: Route, parentKey: string, nodes: RouteNode[]): Steps<RouteNode> {
  const own = `{${route.matchers.map(matcherText).sort().join(',')}}`;
  const key = parentKey === '' ? own : `${parentKey}/${own}`;
  const index = nodes.length;
  const children: RouteNode[] = [];
  const node: RouteNode = { index, key, route, children };
  if (nodes.push(node) % PREPARED_PER_STEP === 0) yield;
  for (const child of route.routes) children.push(yield* nodeOf(child, key, nodes));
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
  collect(routing, routing.root, labels, origin === null || origin?.kind === 'rule', found);
  return found;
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
