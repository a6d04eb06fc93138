/**
 * Decides to which subscriptions a subscription with `otherwise` yields an alert that both match.
 *
 * It yields only to a subscription that pages people at least as urgently: a subscription without
 * `otherwise` and without time intervals, whose policy names a person or a schedule. So a team that copies alerts to its
 * chat, or that takes them only by day, takes nothing away from the catch-all.
 *
 * This file reads only the configuration. If the policy can wake nobody or gets no answer, the leader gives the alert to the
 * catch-all too: see `on-call/work/catch-alls.ts`.
 */

import type { Config, Receiver } from '#commands/config/config.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { itemNamed } from '../config/lists.ts';
import { sourceOfRoute } from './own-routes.ts';
import type { RouteNode } from './route-nodes.ts';

/** The urgencies of subscriptions as numbers, so that they can be compared. */
const URGENCY = { withoutPolicy: 0, low: 1, high: 2 } as const;

export class Yielding {
  readonly #config: Config;
  readonly #receivers: ReadonlyMap<string, Receiver>;
  /** The names of the subscriptions that have `otherwise`. */
  readonly #otherwise = new Set<string | undefined>();
  /** Caches {@link takesUpTo}, because a policy can have thousands of names. */
  readonly #takenUpTo = new Map<RouteNode, number>();
  readonly #byIntakeId = new Map<RouteNode, RouteNode>();
  /** Whether any subscription has `otherwise`. */
  readonly isInUse: boolean;

  constructor(config: Config, receivers: ReadonlyMap<string, Receiver>) {
    this.#config = config;
    this.#receivers = receivers;
    for (const { isOtherwise, name } of config.subscriptions ?? [])
      if (isOtherwise === true) this.#otherwise.add(name);
    this.isInUse = this.#otherwise.size > 0;
  }

  isOtherwise({ route }: RouteNode): boolean {
    return this.#otherwise.has(route.subscription);
  }

  /**
   * Whether catch-alls can yield to the route. It must be a subscription, or an own route of a check, a heartbeat or an
   * intake. A route of the tree takes no alert from a subscription.
   */
  isTaker(node: RouteNode): boolean {
    if (!this.isInUse || this.takesUpTo(node) < 0) return false;
    return node.route.subscription !== undefined || sourceOfRoute(node) !== undefined;
  }

  /** Returns the route of a catch-all, changed so that each alert of an intake has a group of its own. */
  byIntakeId(node: RouteNode): RouteNode {
    const groupBy = [...node.route.groupBy, INTAKE_LABEL, INTAKE_ID_LABEL];
    const changed = this.#byIntakeId.get(node) ?? { ...node, route: { ...node.route, groupBy } };
    this.#byIntakeId.set(node, changed);
    return changed;
  }

  /** Whether the subscription `from` yields an alert that the subscription `to` matches too. */
  yieldsTo(from: RouteNode, to: RouteNode): boolean {
    return this.yieldsFrom(from) <= this.takesUpTo(to);
  }

  /** Returns the lowest urgency to which a subscription yields, or Infinity if it has no `otherwise`. */
  yieldsFrom(node: RouteNode): number {
    return this.isOtherwise(node) ? urgencyOf(this.#policyOf(node)) : Infinity;
  }

  /** Returns the highest urgency of the subscriptions that yield to this subscription, or -1 if none yields to it. */
  takesUpTo(node: RouteNode): number {
    const known = this.#takenUpTo.get(node);
    if (known !== undefined) return known;
    const { activeIntervals, muteIntervals } = node.route;
    const policy = this.#policyOf(node);
    const takes =
      !this.isOtherwise(node) &&
      activeIntervals.length + muteIntervals.length === 0 &&
      policy?.steps.some(({ notify }) => notify.some((name) => this.#isPersonOrSchedule(name)));
    const urgency = takes === true ? urgencyOf(policy) : -1;
    this.#takenUpTo.set(node, urgency);
    return urgency;
  }

  #policyOf({ route: { escalation } }: RouteNode): EscalationPolicy | undefined {
    if (escalation === undefined) return undefined;
    return itemNamed(this.#config, 'escalations', escalation) as EscalationPolicy | undefined;
  }

  #isPersonOrSchedule(name: string): boolean {
    const receiver = this.#receivers.get(name);
    if (receiver !== undefined) return receiver.isPerson === true;
    return itemNamed(this.#config, 'schedules', name) !== undefined;
  }
}

function urgencyOf(policy: EscalationPolicy | undefined): number {
  return policy === undefined ? URGENCY.withoutPolicy : URGENCY[policy.urgency ?? 'high'];
}
