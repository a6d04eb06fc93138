/** The labels that a notification has from its route (`labels` of Alertmanager 0.34). */

import type { ApplyConfig } from '../../commands/config.ts';
import { annotationsFromList, type Labels } from '../../commands/labels.ts';
import { routingOf, type RouteNode } from './routing.ts';
import type { Notification } from '../state.ts';

/**
 * The labels of the route and of those above it, as templates. A test has no group, and a reload
 * may have moved the route: then the first route to the receiver counts.
 */
export function routeLabelsOf(
  command: Pick<ApplyConfig, 'config' | 'routeLabels'> | undefined,
  { group, groupText, receiver }: Pick<Notification, 'group' | 'groupText' | 'receiver'>,
): Labels {
  if (command?.routeLabels === undefined) return [];
  const { nodes, root } = routingOf(command.config);
  const isOwn = (node: RouteNode | undefined): boolean =>
    node?.route.receiver === receiver && groupText.startsWith(`${node.key}:`);
  // The key of a group begins with the index of its route.
  const named = nodes[Number.parseInt(group, 10)];
  const { index } =
    (isOwn(named) ? named : nodes.find(isOwn)) ??
    nodes.find(({ route }) => route.receiver === receiver) ??
    root;
  const path = new Set<number>();
  for (let node: RouteNode | undefined = root; node !== undefined;) {
    path.add(node.index);
    node = node.children.findLast((child) => child.index <= index);
  }
  // Parents come before their children, whose labels replace theirs.
  const inherited = command.routeLabels.filter(({ route }) => path.has(route));
  return annotationsFromList(inherited.flatMap(({ labels }) => labels));
}
