/**
 * Finds the escalation policies that the routing tree or a subscription would run for a check or heartbeat, but that its own routes keep
 * its alerts from reaching.
 *
 * The draft is not saved yet, and labels such as `series` differ between its alerts. So the browser walks the routes
 * itself, and a matcher on such a label counts as a matcher that may or may not match.
 */

import type { ListedRoute } from '#service/api/routing.ts';
import { parseFilters, selects, type Filter } from '../../../core/filters.ts';
import { isMap, type Definition } from '../words.ts';
import { boundsOf, fieldText, inputsOf, routesOf } from './draft.ts';

interface Branch {
  readonly matchers: readonly Filter[];
  readonly continue: boolean;
  readonly escalation: string | null;
  readonly children: readonly Branch[];
}

/** The labels of an alert. The value null means that the label differs between the alerts of the check. */
type KnownLabels = ReadonlyMap<string, string | null>;

/**
 * Returns the policies that some alerts of the check lose. An alert loses nothing if one of the own routes escalates it,
 * even by another policy.
 */
export function lostPolicies(check: Definition, routes: readonly ListedRoute[]): readonly string[] {
  const root = treeOf(routes);
  if (root === undefined) return [];
  const own = routesOf(check).map((route) => branchOf(route, root.escalation));
  // Subscriptions are tried unless an own route ends the routing, so they act like a route that follows the own routes.
  const subscribed: Branch = {
    matchers: [],
    continue: true,
    escalation: null,
    children: routes
      .filter(({ subscription }) => subscription !== undefined)
      .map((route) => ({ ...route, continue: true, children: [] })),
  };
  const withOwn = { ...root, children: [...own, ...root.children] };
  const lost = labelsOf(check).flatMap((labels) => {
    const before = [root, subscribed].flatMap((branch) => policiesOf(branch, labels));
    const after = [withOwn, { ...subscribed, children: [...own, subscribed] }].flatMap((branch) =>
      policiesOf(branch, labels),
    );
    return after.length > 0 ? [] : before;
  });
  return [...new Set(lost)];
}

/** Returns the policies of the routes below `branch` that can take an alert which has reached `branch`. */
function policiesOf(branch: Branch, labels: KnownLabels): readonly string[] {
  const policies: string[] = [];
  let canStay = true;
  for (const child of branch.children) {
    const known = child.matchers.filter(({ name }) => labels.get(name) !== null);
    if (!known.every((matcher) => selects(matcher, [labels.get(matcher.name) ?? '']))) continue;
    policies.push(...policiesOf(child, labels));
    if (known.length < child.matchers.length) continue;
    canStay = false;
    if (!child.continue) break;
  }
  return canStay && branch.escalation !== null ? [...policies, branch.escalation] : policies;
}

function treeOf(routes: readonly ListedRoute[]): Branch | undefined {
  const branches = new Map<number | null, Branch & { children: Branch[] }>();
  for (const route of routes) {
    if (route.ownRouteOf !== null || route.subscription !== undefined) continue;
    const branch = { ...route, children: [] };
    branches.get(route.parent)?.children.push(branch);
    branches.set(route.id, branch);
  }
  return branches.get(0);
}

/** Reads a route of the draft. `inherited` is the policy of its parent. */
function branchOf(written: unknown, inherited: string | null): Branch {
  const route = isMap(written) ? written : {};
  const escalation = fieldText(route['escalation'] ?? inherited) || null;
  const texts: readonly unknown[] = Array.isArray(route['matchers']) ? route['matchers'] : [];
  const matchers = [
    ...texts.flatMap((text) => {
      const parsed = parseFilters(fieldText(text));
      return parsed.ok ? parsed.filters : [];
    }),
    ...pairsOf(route['match']).map(([name, value]): Filter => ({ name, operator: '=', value })),
    ...pairsOf(route['match_re']).map(([name, value]): Filter => ({ name, operator: '=~', value })),
  ];
  const children = routesOf(route).map((child) => branchOf(child, escalation));
  return { matchers, continue: route['continue'] === true, escalation, children };
}

/** Returns the labels of the check's alerts: one set for each level, or a single set if the check has no levels. */
function labelsOf(check: Definition): readonly KnownLabels[] {
  const patterns = inputsOf(check).map(([, pattern]) => pattern);
  const captures = patterns.flatMap((pattern) => pattern.match(/(?<=<)\w+/g) ?? []);
  const varying = check['series'] === undefined || captures.length > 0 ? captures : ['series'];
  const common = new Map<string, string | null>([
    ['severity', fieldText(check['severity'])],
    ...pairsOf(check['labels']),
    ...varying.map((name) => [name, null] as const),
    ['alertname', fieldText(check['name'])],
  ]);
  const levels = boundsOf(check).flatMap(({ level }) => level ?? []);
  if (levels.length === 0) return [common];
  return levels.map((level) => new Map([...common, ['severity', level]]));
}

function pairsOf(map: unknown): readonly (readonly [string, string])[] {
  return Object.entries(isMap(map) ? map : {}).map(([name, value]) => [name, fieldText(value)]);
}
