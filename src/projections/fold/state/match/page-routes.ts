/**
 * Builds the routes of pages by hand, of reassignments and of last resorts. Such a route is outside the routing tree, so no alert can
 * reach it by its labels. It has no integrations of its own, and only escalates.
 */

import { LAST_RESORTS, type LastResort } from '#commands/cluster/troubles.ts';
import type { Config, Route } from '#commands/config/config.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import type { Group } from '../state.ts';
import type { RouteNode } from './route-nodes.ts';

/** The position that the routes of all pages share. It lies between the routes of the file and the routes of the API. */
export const PAGE_ROUTE = 999_999_999;
/** The receiver that views show for the group of a page. The configuration does not define this receiver. */
export const PAGE_RECEIVER = '(page by hand)';
/** The receiver that views show for the group of a reassignment. */
export const REASSIGNED_RECEIVER = '(reassigned)';
/** The names of the policies of last resort. Views also show such a name as the receiver of the policy's group. */
export const LAST_RESORT_NAMES = { urgent: '(last resort)', quiet: '(quiet last resort)' } as const;
/** How often a page that could not go out is tried again, because it was muted or nobody was on call. */
const PAGE_INTERVAL_MS = 60_000;

export class PageRoutes {
  /** The route of a page without its escalation policy. It serves code that knows only the position of a route. */
  readonly base: RouteNode;
  readonly #config: Config;
  readonly #root: RouteNode;
  readonly #reassignments = new Map<string | undefined, Route>();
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
    this.#root = root;
  }

  /** The names that can be paged: all escalation policies, all schedules, and the people who have a channel. */
  get names(): ReadonlySet<string> {
    if (this.#names !== undefined) return this.#names;
    const { escalations = [], receivers, schedules = [] } = this.#config;
    const people = receivers.filter(
      (each) => each.isPerson === true && each.integrations.length > 0,
    );
    this.#names = new Set([...escalations, ...schedules, ...people].map(({ name }) => name));
    return this.#names;
  }

  /** Returns the route of a page to `name`, or undefined if that name cannot be paged. */
  to(name: string): RouteNode | undefined {
    if (!this.names.has(name)) {
      const lastResort = lastResortNamed(name);
      return lastResort && this.lastResort(lastResort);
    }
    const node = this.#byName.get(name) ?? {
      ...this.base,
      route: { ...this.base.route, escalation: name },
    };
    this.#byName.set(name, node);
    return node;
  }

  lastResort(to: LastResort): RouteNode {
    const name = LAST_RESORT_NAMES[to];
    const node = this.#byName.get(name) ?? {
      ...this.base,
      key: `${this.#root.key}/{last_resort="${to}"}`,
      route: {
        ...this.base.route,
        receiver: name,
        matchers: [],
        groupBy: ['alertname'],
        groupByAll: false,
        escalation: name,
      },
    };
    this.#byName.set(name, node);
    return node;
  }

  /**
   * Returns the route of the alerts that were reassigned to policy `to` at the time `at`. Each reassignment has its own
   * groups, so it begins at step 1 and meets no earlier hold. If the policy is gone, the route does not escalate.
   */
  reassignment(to: string | undefined, at: number): RouteNode {
    const route: Route = this.#reassignments.get(to) ?? {
      ...this.base.route,
      receiver: REASSIGNED_RECEIVER,
      matchers: [],
      groupBy: ['alertname'],
      groupByAll: false,
      groupIntervalMs: this.#root.route.groupIntervalMs,
      ...(to !== undefined &&
        this.#config.escalations?.some(({ name }) => name === to) && { escalation: to }),
    };
    this.#reassignments.set(to, route);
    return { ...this.base, key: `${this.#root.key}/{reassigned="${at}"}`, route };
  }
}

/** Returns the last resort whose policy has this name, or undefined for any other name. */
export function lastResortNamed(name: string): LastResort | undefined {
  return LAST_RESORTS.find((each) => LAST_RESORT_NAMES[each] === name);
}

/** Returns the fields from which a new group on this route finds its route again. Ordinary groups have none. */
export function pageFieldsOf({
  index,
  route,
}: RouteNode): Pick<Group, 'isReassignment' | 'pageTo'> {
  if (index !== PAGE_ROUTE) return {};
  return {
    ...(route.escalation !== undefined && { pageTo: route.escalation }),
    ...(route.receiver === REASSIGNED_RECEIVER && { isReassignment: true }),
  };
}
