/** Finds the home of a firing. Only firings with the same home can belong to one incident. */

import type { Config } from '#commands/config/config.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { groupOf, routesOf, routingOf } from '#state/match/routing.ts';

export interface Home {
  /** The name of the policy or the receiver, and the labels of the group. A reload that reorders the routes keeps the key. */
  readonly key: string;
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
    return { key: JSON.stringify(labels), labels };
  const routing = routingOf(config);
  const routes = routesOf(routing, labels, isPushed ? null : undefined);
  const escalating = routes.filter(({ route }) => route.escalation !== undefined);
  const node =
    escalating.find(({ route }) => policyOf(config, route.escalation)?.urgency !== 'low') ??
    escalating[0] ??
    routes[0] ??
    routing.root;
  const group = groupOf(node, labels);
  const { escalation, receiver } = node.route;
  return { key: JSON.stringify([escalation ?? receiver, group.labels]), labels: group.labels };
}
