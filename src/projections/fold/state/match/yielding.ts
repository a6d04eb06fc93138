/**
 * Decides to which subscriptions a subscription with `otherwise` yields an alert that both match.
 *
 * It yields only to a subscription that pages people at least as urgently: a subscription without
 * `otherwise` and without time intervals, whose policy names a person or a schedule. So a team that copies alerts to its
 * chat, or that takes them only by day, takes nothing away from the catch-all.
 *
 * A catch-all with a quiet policy wakes nobody itself. So it also yields to a quiet policy that names only chats.
 *
 * This file reads only the configuration. If the policy can wake nobody or gets no answer, the leader gives the alert to the
 * catch-all too: see `on-call/work/catch-alls.ts`.
 */

import type { Receiver } from '#commands/config/config.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { isChatPolicy } from '../config/chats.ts';
import { itemNamed } from '../config/lists.ts';
import type { MergedConfig } from '../tables/config.ts';
import { sourceOfRoute } from './own-routes.ts';
import type { RouteNode } from './route-nodes.ts';

/**
 * The urgencies of catch-alls as numbers, so that they can be compared. A catch-all without a policy ranks above a quiet
 * catch-all, because its receiver may be a pager.
 */
const URGENCY = { low: 0, withoutPolicy: 1, high: 2 } as const;

export class Yielding {
  readonly #config: MergedConfig;
  readonly #receivers: ReadonlyMap<string, Receiver>;
  /** The names of the subscriptions that have `otherwise`. */
  readonly #otherwise = new Set<string | undefined>();
  /** Caches {@link takesUpTo}, because a policy can have thousands of names. */
  readonly #takenUpTo = new Map<RouteNode, number>();
  readonly #byIntakeId = new Map<RouteNode, RouteNode>();
  /** Whether any subscription has `otherwise`. */
  readonly isInUse: boolean;

  constructor(config: MergedConfig, receivers: ReadonlyMap<string, Receiver>) {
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

  /** Whether catch-alls can yield to the route, although its policy names only chats. */
  isChatTaker(node: RouteNode): boolean {
    return this.isTaker(node) && this.takesUpTo(node) === URGENCY.low;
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

  /** Returns the urgency of a catch-all, or Infinity if the subscription has no `otherwise`. */
  yieldsFrom(node: RouteNode): number {
    if (!this.isOtherwise(node)) return Infinity;
    const policy = this.#policyOf(node);
    return policy === undefined ? URGENCY.withoutPolicy : URGENCY[policy.urgency ?? 'high'];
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
      policy !== undefined;
    const urgency = takes ? this.#policyTakesUpTo(policy) : -1;
    this.#takenUpTo.set(node, urgency);
    return urgency;
  }

  #policyTakesUpTo(policy: EscalationPolicy): number {
    if (policy.steps.some(({ notify }) => notify.some((name) => this.#isPersonOrSchedule(name))))
      return policy.urgency === 'low' ? URGENCY.withoutPolicy : URGENCY.high;
    return this.#config.yieldsToChats && isChatPolicy(this.#config, policy) ? URGENCY.low : -1;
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
