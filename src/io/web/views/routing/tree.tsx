/** Shows the routing tree, the subscriptions and the own routes of checks as nested lists, and marks the routes of an alert. */

import type { ListedRoute, RoutingAnswer, TakenRoute } from '#service/api/routing.ts';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { NameLink } from '../../components/name-link.tsx';
import { spanText } from '../../core/time.ts';
import { hasReceiver, Matchers, Recipient } from './parts.tsx';

interface TreesProps {
  readonly routing: RoutingAnswer;
  readonly taken: readonly TakenRoute[];
}

interface Tree {
  readonly routing: RoutingAnswer;
  readonly byId: ReadonlyMap<number, ListedRoute>;
  readonly children: ReadonlyMap<number | null, readonly ListedRoute[]>;
  /** The ids of the routes that take the alert. */
  readonly taken: ReadonlySet<number>;
  /** The ids of the routes above a route that takes the alert. */
  readonly passed: ReadonlySet<number>;
}

export function Trees({ routing, taken }: TreesProps) {
  const { count, routes } = routing;
  const byId = new Map(routes.map((route) => [route.id, route]));
  const isBesideTree = ({ ownRouteOf, parent, subscription }: ListedRoute) =>
    (ownRouteOf !== null || subscription !== undefined) && parent === 0;
  const children = new Map<number | null, ListedRoute[]>();
  for (const route of routes.filter((each) => !isBesideTree(each))) {
    const siblings = children.get(route.parent) ?? [];
    siblings.push(route);
    children.set(route.parent, siblings);
  }
  const passed = new Set<number>();
  for (const route of taken) {
    let at: ListedRoute | undefined = route;
    while (at !== undefined && at.parent !== null && !isBesideTree(at)) {
      passed.add(at.parent);
      at = byId.get(at.parent);
    }
  }
  const tree = { routing, byId, children, passed, taken: new Set(taken.map(({ id }) => id)) };
  const beside = routes.filter(isBesideTree);
  const own = beside.filter(({ subscription }) => subscription === undefined);
  const subscriptions = beside.filter(({ subscription }) => subscription !== undefined);
  return (
    <>
      <section class="card">
        <h2>Routing tree</h2>
        <p class="soft small">
          An alert takes the first child route that matches, and stays with the parent if no child
          matches. To change the tree, edit <code>route</code> in the configuration file.
        </p>
        <Branches routes={children.get(null) ?? []} tree={tree} />
      </section>
      {subscriptions.length > 0 && (
        <section class="card" aria-label="Subscriptions">
          <h2>Subscriptions</h2>
          <p class="soft small">
            An alert also takes every subscription that it matches.
            {subscriptions.some(({ otherwise }) => otherwise) &&
              ' Only a catch-all may join later, or not at all.'}
          </p>
          <Branches routes={subscriptions} tree={tree} />
        </section>
      )}
      {own.length > 0 && (
        <section class="card">
          <h2>Own routes of checks, heartbeats and intakes</h2>
          <p class="soft small">These routes are tried before the routing tree.</p>
          <Branches routes={own} tree={tree} />
        </section>
      )}
      {count > routes.length && (
        <p class="soft">
          Only {routes.length} of {count} routes are shown. Typed labels are tried on all routes.
        </p>
      )}
    </>
  );
}

interface BranchesProps {
  readonly routes: readonly ListedRoute[];
  readonly tree: Tree;
}

function Branches({ routes, tree }: BranchesProps) {
  if (routes.length === 0) return null;
  return (
    <ol class="branches">
      {routes.map((route) => {
        const isTaken = tree.taken.has(route.id);
        const state = isTaken ? 'taken' : tree.passed.has(route.id) ? 'passed' : '';
        const settings = settingsOf(route, tree.byId.get(route.parent ?? -1));
        return (
          <li key={route.id}>
            <div class={`branch ${state}`}>
              {route.subscription !== undefined && (
                <NameLink kind="subscriptions" name={route.subscription} />
              )}
              <Matchers route={route} />
              <Icon name="right" />
              {hasReceiver(route) && <Recipient name={route.receiver} routing={tree.routing} />}
              {route.escalation !== null && (
                <span>
                  {hasReceiver(route) && 'and '}the policy{' '}
                  <strong>
                    <bdi>{route.escalation}</bdi>
                  </strong>
                </span>
              )}
              {isTaken && (
                <Mark tone="good" icon="check">
                  takes the alert
                </Mark>
              )}
              {settings.length > 0 && <p class="soft small">{settings.join(' · ')}</p>}
            </div>
            <Branches routes={tree.children.get(route.id) ?? []} tree={tree} />
          </li>
        );
      })}
    </ol>
  );
}

/** Describes the settings of a route. A setting that is the same as in the parent route is left out. */
function settingsOf(route: ListedRoute, parent: ListedRoute | undefined): readonly string[] {
  const inherited = parent === undefined ? [] : groupingOf(parent);
  return [
    ...(route.continue ? ['continues to the next route'] : []),
    ...(route.otherwise ? ['catch-all'] : []),
    ...groupingOf(route).filter((text) => !inherited.includes(text)),
    ...route.muteTimeIntervals.map((name) => `muted in ${name}`),
    ...(route.activeTimeIntervals.length > 0
      ? [`active only in ${route.activeTimeIntervals.join(', ')}`]
      : []),
  ];
}

function groupingOf(route: ListedRoute): readonly string[] {
  const names = route.groupBy.join(', ').replace(/^\.\.\.$/, 'all labels');
  return [
    names === '' ? 'one group' : `groups by ${names}`,
    `group wait ${spanText(route.groupWaitMs)}`,
    `group interval ${spanText(route.groupIntervalMs)}`,
    `repeats every ${spanText(route.repeatIntervalMs)}`,
  ];
}
