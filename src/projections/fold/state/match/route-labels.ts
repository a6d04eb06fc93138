/** Finds the labels that a notification gets from its route (`labels` of a route in Alertmanager 0.34). */

import type { ApplyConfig } from '#commands/config/config.ts';
import { annotationsFromList, type Labels } from '#commands/labels.ts';
import type { Notification } from '../state.ts';
import type { DefinedRoute } from '../tables/config.ts';
import { allRoutes, routeAt, routingOf, type RouteNode } from './routing.ts';

export interface RouteLabelTexts {
  readonly routeLabels: Labels;
  /** The names of the labels that a definition of the API sets. */
  readonly definedLabels: readonly string[];
}

const NONE: RouteLabelTexts = { routeLabels: [], definedLabels: [] };

/**
 * Returns the labels of a notification's route and of that route's ancestors, as unrendered templates. If the route
 * cannot be found, the first route to the same receiver is used. That happens for a test notification, which has no
 * group, and after a reload has moved the route.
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
    // Check the row key too, because after a reload a group may still be notified under its old group key.
    (groupText.startsWith(`${node.key}:`) || group.startsWith(`${node.index} ${node.key}:`));
  // The key of a group begins with the index of its route.
  const named = routeAt(routing, Number.parseInt(group, 10));
  const found =
    (isOwn(named) ? named : allRoutes(routing).find(isOwn)) ??
    allRoutes(routing).find(({ route }) => route.receiver === receiver) ??
    routing.root;
  // List the parent's labels first, so that the child's labels override them.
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
