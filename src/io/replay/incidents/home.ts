/** Finds the home of a firing. Only firings with the same home can belong to one incident. */

import type { Config, Route } from '#commands/config/config.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { groupOf, routeAt, routesOf, routingOf } from '#state/match/routing.ts';

export interface Home {
  /** Consists of `target` and `labels`, so a reload that reorders the routes keeps the key. */
  readonly key: string;
  /** The name of the route's policy, or else of its receiver. Null if the alert takes no route. */
  readonly target: string | null;
  /** The labels of the group. */
  readonly labels: Labels;
}

/**
 * Returns the alert's group on its first route with an urgent policy, or else on its first route with any policy, or else
 * on its first route. It needs no row of the state, because a thin file of the journal must give the same home.
 */
export function homeOf(config: Config | undefined, labels: Labels, isPushed: boolean): Home {
  // A page by hand has a random id among its labels, and so a group of its own.
  if (config === undefined || labelValue(labels, 'alertname') === PAGE_ALERT_NAME)
    return { key: JSON.stringify(labels), target: null, labels };
  const routing = routingOf(config);
  const routes = routesOf(routing, labels, isPushed ? null : undefined);
  const escalating = routes.filter(({ route }) => route.escalation !== undefined);
  const node =
    escalating.find(({ route }) => policyOf(config, route.escalation)?.urgency !== 'low') ??
    escalating[0] ??
    routes[0] ??
    routing.root;
  const group = groupOf(node, labels);
  const target = node.route.escalation ?? node.route.receiver;
  return { key: JSON.stringify([target, group.labels]), target, labels: group.labels };
}

/** Returns the route of a group. The key of a group begins with the position of its route. */
export function routeOfKey(config: Config | undefined, groupKey: string): Route | undefined {
  return config && routeAt(routingOf(config), Number.parseInt(groupKey, 10))?.route;
}
