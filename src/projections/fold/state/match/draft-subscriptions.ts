/** Builds the routing that would apply if some subscriptions were saved or deleted, for previews, warnings and estimates. */

import type { Config } from '#commands/config/config.ts';
import type { DefinitionChange, WrittenRoute } from '#commands/config/definitions.ts';
import { routeOfSubscription } from '#commands/config/route-inheritance.ts';
import type { Subscription } from '#commands/config/subscriptions.ts';
import type { Labels } from '#commands/labels.ts';
import { runToCompletion } from '../store/interruptible.ts';
import { nodeOf, type RouteNode } from './route-nodes.ts';
import { routingOf, type Routing } from './routing.ts';
import { Yielding } from './yielding.ts';

/** A subscription as it would be saved. If `route` is undefined, the subscription would be deleted. */
export interface DraftSubscription extends Subscription {
  readonly route: WrittenRoute | undefined;
}

export interface DraftRouting extends Routing {
  /** The routes of the drafts that would be saved, in the order of the drafts. */
  readonly drafts: readonly RouteNode[];
}

/** Returns the drafts for those `changes` that save or delete a subscription. */
export function draftsIn(changes: readonly DefinitionChange[]): readonly DraftSubscription[] {
  return changes
    .filter(({ kind }) => kind === 'subscriptions')
    .map(({ definition, name }) => ({
      ...definition?.model.subscriptions,
      name,
      route: definition?.routes[0],
    }));
}

/** Returns the routing of `config`, with each draft in the place of the subscription of its name. */
export function routingWithDrafts(
  config: Config,
  written: readonly DraftSubscription[],
): DraftRouting {
  const routing = routingOf(config);
  const replaced = new Set<string | undefined>(written.map(({ name }) => name));
  const drafts = written.flatMap(({ name, route }) =>
    route === undefined
      ? []
      : runToCompletion(nodeOf(routeOfSubscription(config.route, name, route), routing.root, [])),
  );
  const withDrafts = (nodes: Iterable<RouteNode>): readonly RouteNode[] =>
    [...nodes].filter(({ route }) => !replaced.has(route.subscription)).concat(drafts);
  const subscriptions = [
    ...(config.subscriptions ?? []).filter(({ name }) => !replaced.has(name)),
    ...written.filter(({ route }) => route !== undefined),
  ];
  return {
    ...routing,
    drafts,
    subscriptions: {
      nodes: withDrafts(routing.subscriptions.nodes),
      candidates: (labels: Labels) => withDrafts(routing.subscriptions.candidates(labels)),
    },
    yielding: new Yielding({ ...config, subscriptions }, routing.receivers),
  };
}
