/**
 * Builds the routes of pages by hand. Such a route is outside the routing tree, so no alert can reach it by its labels.
 * It has no integrations of its own, and only escalates.
 */

import type { Config, Route } from '../../commands/config/config.ts';
import { PAGE_ALERT_NAME } from '../../commands/on-call/pages.ts';
import type { RouteNode } from './route-nodes.ts';

/** The position that the routes of all pages share. It lies between the routes of the file and the routes of the API. */
export const PAGE_ROUTE = 999_999_999;
/** The receiver that views show for the group of a page. The configuration does not define this receiver. */
export const PAGE_RECEIVER = '(page by hand)';
/** How often a page that could not go out is tried again, because it was muted or nobody was on call. */
const PAGE_INTERVAL_MS = 60_000;

export class PageRoutes {
  /** The route of a page without its escalation policy. It serves code that knows only the position of a route. */
  readonly base: RouteNode;
  readonly #config: Config;
  readonly #byName = new Map<string, RouteNode>();
  #names: ReadonlySet<string> | undefined;

  constructor(config: Config, root: RouteNode) {
    const route: Route = {
      receiver: PAGE_RECEIVER,
      matchers: [{ name: 'alertname', op: '=', value: PAGE_ALERT_NAME }],
      groupBy: [],
      groupByAll: true,
      groupWaitMs: 0,
      groupIntervalMs: PAGE_INTERVAL_MS,
      repeatIntervalMs: root.route.repeatIntervalMs,
      continue: false,
      muteIntervals: [],
      activeIntervals: [],
      routes: [],
    };
    const key = `${root.key}/{alertname="${PAGE_ALERT_NAME}"}`;
    this.base = { index: PAGE_ROUTE, key, route, parent: null, children: [] };
    this.#config = config;
  }

  /** The names that can be paged: all escalation policies, schedules and people. */
  get names(): ReadonlySet<string> {
    const { escalations = [], receivers, schedules = [] } = this.#config;
    this.#names ??= new Set(
      [...escalations, ...schedules, ...receivers.filter(({ isPerson }) => isPerson === true)].map(
        ({ name }) => name,
      ),
    );
    return this.#names;
  }

  /** Returns the route of a page to `name`, or undefined if that name cannot be paged. */
  to(name: string): RouteNode | undefined {
    if (!this.names.has(name)) return undefined;
    const node = this.#byName.get(name) ?? {
      ...this.base,
      route: { ...this.base.route, escalation: name },
    };
    this.#byName.set(name, node);
    return node;
  }
}
