/**
 * Warns if an alert can take two routes through `continue`, and both routes have the same escalation policy. Each route
 * has its own group and so its own escalation, which notifies the same people a second time.
 *
 * A warning always names an example alert that the real routing sends to both routes. The work for one file is limited,
 * and routes beyond the limit get no warning.
 */

import type { Path } from '#base/schema/tree.ts';
import type { Config, Route } from '#commands/config/config.ts';
import { labelsText } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { exampleAlert } from '#state/match/example-alerts.ts';
import { routesOf, routingOf } from '#state/match/routing.ts';
import { pathText } from '../problems.ts';
import type { Reader } from '../reader.ts';
import type { AlertSource } from '../sections/own-routes.ts';
import type { RouteTree } from '../sections/routes.ts';

/**
 * The limit on the work for one file. Each pair of routes counts as 1, and so does each of its matchers, and each route
 * against which an example alert is tested.
 */
const WORK_MAX = 200_000;

type Timed = Pick<Route, 'activeIntervals' | 'muteIntervals'>;

/** A route that has an escalation policy. */
interface EscalatingRoute {
  readonly route: Route;
  readonly path: Path;
  /** The matchers of the route and of its ancestors. */
  readonly matchers: readonly Matcher[];
  /** True if the route or one of its ancestors has `continue`. */
  readonly continues: boolean;
  /** The check or heartbeat in whose `routes` the route is written; undefined for a route of the section `route`. */
  readonly source: AlertSource | undefined;
}

export function warnOfDoubleEscalations(
  reader: Reader,
  config: Config,
  written: RouteTree['written'],
  sources: readonly AlertSource[],
): void {
  const continuingByPolicy = new Map<string | undefined, EscalatingRoute[]>();
  let work = 0;
  for (const later of escalatingRoutes(config.route, written, sources)) {
    const { escalation } = later.route;
    const continuing = continuingByPolicy.get(escalation) ?? [];
    for (const earlier of continuing) {
      work += 1 + earlier.matchers.length + later.matchers.length;
      if (work > WORK_MAX) return;
      const labels = mayBeActiveTogether(earlier.route, later.route)
        ? exampleAlert([...earlier.matchers, ...later.matchers], earlier.source)
        : null;
      if (labels === null) continue;
      const routing = routingOf(config);
      work += routing.nodes.length;
      const taken = routesOf(routing, labels).map(({ route }) => route);
      if (!taken.includes(earlier.route) || !taken.includes(later.route)) continue;
      const alert =
        labels.length === 0
          ? 'an alert that takes both routes'
          : `an alert such as ${labelsText(labels)}`;
      reader.warning(
        later.path,
        `${alert} pages twice through the policy "${escalation}": by ${pathText(earlier.path)} and, because of continue, by this route`,
        "write escalation: '' on one of the two routes",
      );
      break;
    }
    if (later.continues) continuing.push(later);
    continuingByPolicy.set(escalation, continuing);
  }
}

/** Returns the routes below the root that have an escalation policy, in the order in which routing visits them. */
function escalatingRoutes(
  root: Route,
  written: RouteTree['written'],
  sources: readonly AlertSource[],
): readonly EscalatingRoute[] {
  const sourceAt = new Map(sources.map((source) => [pathText(source.path), source]));
  const below = (parent: Omit<EscalatingRoute, 'path'>): readonly EscalatingRoute[] =>
    parent.route.routes.flatMap((route) => {
      if (route.subscription !== undefined) return [];
      const path = written.get(route)?.path ?? [];
      const own = {
        route,
        path,
        matchers: [...parent.matchers, ...route.matchers],
        continues: parent.continues || route.continue,
        source: parent.source ?? sourceAt.get(pathText(path.slice(0, -2))),
      };
      return [...(route.escalation === undefined ? [] : [own]), ...below(own)];
    });
  return below({ route: root, matchers: [], continues: false, source: undefined });
}

/**
 * Returns whether two routes may be active at the same time. Routes with different time intervals are assumed never to
 * overlap, like office hours and nights.
 */
export function mayBeActiveTogether(a: Timed, b: Timed): boolean {
  const [first, second] = [a, b].map(({ activeIntervals, muteIntervals }) =>
    activeIntervals.length + muteIntervals.length === 0
      ? null
      : JSON.stringify([activeIntervals.toSorted(), muteIntervals.toSorted()]),
  );
  return first === null || second === null || first === second;
}
