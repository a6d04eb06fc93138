/**
 * Finds the routes that can take the same alerts as a subscription, and so surprise its author: a route that drops these
 * alerts on purpose, and a route that pages another policy for them. No such alert needs to have fired yet.
 */

import type { WrittenRoute } from '#commands/config/definitions.ts';
import type { Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import type { DraftRouting } from '#state/match/draft-subscriptions.ts';
import { exampleAlert, matchersTo } from '#state/match/example-alerts.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import { integrationsOf, routesOf, type RouteNode } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { labelsObject } from '#views/views.ts';
import type { SubscriptionPreview } from '../../api/routing.ts';
import { droppedSeverities, isMereSignal, severityOfLabels } from '../alerts/intended-drops.ts';

/** The most routes of each kind that are reported. */
const REPORTED_MAX = 20;

const OPPOSITES = { '=': '!=', '!=': '=', '=~': '!~', '!~': '=~' } as const;

const IS_CRITICAL: Matcher = { name: 'severity', op: '=', value: 'critical' };

type Overlaps = Pick<SubscriptionPreview, 'alsoPaged' | 'dropped'>;

/** `routing` has the subscription as its only draft. */
export function* overlapsOf(routing: DraftRouting, draft: WrittenRoute): Interruptible<Overlaps> {
  const name = routing.drafts[0]?.route.subscription;
  const nodes = [...new Set([...routing.nodes, ...routing.subscriptions.nodes])].filter(
    (node) => node.route.subscription !== name && sourceOfRoute(node) === undefined,
  );
  return {
    alsoPaged: yield* otherPolicies(routing, nodes, draft),
    dropped: yield* droppingRoutes(routing, nodes, draft),
  };
}

/** Returns the other policies that `nodes` page for alerts of the subscription, each with one example. */
function* otherPolicies(
  routing: DraftRouting,
  nodes: readonly RouteNode[],
  draft: WrittenRoute,
): Interruptible<Overlaps['alsoPaged']> {
  const found: Overlaps['alsoPaged'] = [];
  if (draft.escalation === undefined) return found;
  const seen = new Set([draft.escalation]);
  for (const node of nodes) {
    yield;
    const { escalation: policy, subscription = null } = node.route;
    if (policy === undefined || seen.has(policy)) continue;
    const shared = sharedAlert(routing, node, draft);
    if (shared === null) continue;
    seen.add(policy);
    found.push({ policy, subscription, example: labelsObject(shared.labels) });
    if (found.length === REPORTED_MAX) break;
  }
  return found;
}

/** Returns the routes among `nodes` that drop alerts of the subscription on purpose. */
function* droppingRoutes(
  routing: DraftRouting,
  nodes: readonly RouteNode[],
  draft: WrittenRoute,
): Interruptible<Overlaps['dropped']> {
  const found: Overlaps['dropped'] = [];
  const ofCritical = { ...draft, matchers: [...draft.matchers, IS_CRITICAL] };
  for (const node of nodes) {
    yield;
    const matchers = matchersTo(node);
    // A route without matchers only takes what is left over, and a subscription is the way to pick such alerts up.
    if (matchers.length === 0 || !dropsAlertsOf(routing, node, draft)) continue;
    // An exclusion must not also leave out the critical alerts of the route, if the file does not drop these.
    const wouldLoseCritical =
      exampleAlert([...ofCritical.matchers, ...matchers]) !== null &&
      !dropsAlertsOf(routing, node, ofCritical);
    found.push({
      route: `{${matchers.map(matcherText).join(', ')}}`,
      exclusion: wouldLoseCritical ? null : exclusionOf(draft.matchers, matchers),
    });
    if (found.length === REPORTED_MAX) break;
  }
  return found;
}

/** Whether `node` drops an example of the subscription's alerts on purpose. */
function dropsAlertsOf(routing: DraftRouting, node: RouteNode, draft: WrittenRoute): boolean {
  const isSilent = ({ route }: RouteNode): boolean =>
    route.escalation === undefined && integrationsOf(routing, route.receiver).length === 0;
  const shared = isSilent(node) ? sharedAlert(routing, node, draft) : null;
  return (
    shared !== null &&
    !isMereSignal(shared.labels) &&
    droppedSeverities(routing, node).includes(severityOfLabels(shared.labels)) &&
    shared.routes.every((each) => each.route.subscription !== undefined || isSilent(each))
  );
}

/** Makes up an alert that both the subscription and `node` take, with all its routes. Returns null if none is found. */
function sharedAlert(
  routing: DraftRouting,
  node: RouteNode,
  draft: WrittenRoute,
): { readonly labels: Labels; readonly routes: readonly RouteNode[] } | null {
  const labels = exampleAlert([...draft.matchers, ...matchersTo(node)]);
  if (labels === null) return null;
  const routes = routesOf(routing, labels, null);
  const isShared = [node, ...routing.drafts].every((each) => routes.includes(each));
  return isShared ? { labels, routes } : null;
}

/**
 * Returns the one matcher that takes exactly the alerts of a route out of a subscription. Returns null if that needs
 * several conditions, or if the subscription would have no alert left.
 */
function exclusionOf(own: readonly Matcher[], ofRoute: readonly Matcher[]): string | null {
  const [only, ...others] = ofRoute
    .map((matcher): Matcher => ({ ...matcher, op: OPPOSITES[matcher.op] }))
    .filter((opposite) => exampleAlert([...own, opposite]) !== null);
  return only === undefined || others.length > 0 ? null : matcherText(only);
}
