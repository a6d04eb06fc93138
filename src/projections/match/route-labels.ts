/** The labels that a notification has from its route (`labels` of Alertmanager 0.34). */

import type { ApplyConfig } from '../../commands/config.ts';
import { annotationsFromList, type Labels } from '../../commands/labels.ts';
import { allRoutes, routeAt, routingOf, type RouteNode } from './routing.ts';
import type { Notification } from '../state.ts';
import type { DefinedRoute } from '../tables/config.ts';

export interface RouteLabelTexts {
  readonly routeLabels: Labels;
  /** The names of the labels that a definition of the API sets. */
  readonly definedLabels: readonly string[];
}

const NONE: RouteLabelTexts = { routeLabels: [], definedLabels: [] };

/**
 * The labels of the route and of those above it, as templates. A test has no group, and a reload
 * may have moved the route: then the first route to the receiver counts.
 */
export function routeLabelsOf(
  command: Pick<ApplyConfig, 'config' | 'routeLabels'> | undefined,
  { group, groupText, receiver }: Pick<Notification, 'group' | 'groupText' | 'receiver'>,
): RouteLabelTexts {
  if (command === undefined) return NONE;
  const routing = routingOf(command.config);
  const { routeLabels = [] } = command;
  if (routeLabels.length + routing.defined.list.length === 0) return NONE;
  const isOwn = (node: RouteNode | undefined): boolean =>
    node?.route.receiver === receiver &&
    // After a reload, a group may be notified under its former key.
    (groupText.startsWith(`${node.key}:`) || group.startsWith(`${node.index} ${node.key}:`));
  // The key of a group begins with the index of its route.
  const named = routeAt(routing, Number.parseInt(group, 10));
  const found =
    (isOwn(named) ? named : allRoutes(routing).find(isOwn)) ??
    allRoutes(routing).find(({ route }) => route.receiver === receiver) ??
    routing.root;
  // Parents come before their children, whose labels replace theirs.
  const labelsOf = ({ index, parent, route }: RouteNode): readonly string[] => [
    ...(parent === null ? [] : labelsOf(parent)),
    ...((route as Partial<DefinedRoute>).labels ??
      routeLabels.find((each) => each.route === index)?.labels ??
      []),
  ];
  const definedIn = ({ parent, route }: RouteNode): readonly string[] => [
    ...(parent === null ? [] : definedIn(parent)),
    ...((route as Partial<DefinedRoute>).labels ?? []).filter((_, i) => i % 2 === 0),
  ];
  return { routeLabels: annotationsFromList(labelsOf(found)), definedLabels: definedIn(found) };
}
