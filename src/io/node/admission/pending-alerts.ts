/**
 * The alerts that this node has accepted and not yet folded, so that requests that arrive together
 * share the room that `max_alerts` leaves.
 *
 * Promise: far from the limit it only counts; near the limit it looks up each alert once, and routes the new ones if
 * an alert can have several routes.
 */

import type { PushedAlert } from '../../../commands/alerts.ts';
import { fingerprint, type Labels } from '../../../commands/labels.ts';
import { groupOf, routesOf, routingOf, type Routing } from '../../../projections/match/routing.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';

type Alerts = readonly PushedAlert[];

/** How many rows may be added. */
export interface Room {
  readonly alerts: number;
  readonly groups: number;
}

/** Keys of rows that are not in the state yet. */
interface Reserved {
  readonly alerts: string[];
  readonly groups: string[];
}

const UNLIMITED: Room = { alerts: Infinity, groups: Infinity };

export class PendingAlerts {
  /** Of all pending alerts, new or not. */
  #count = 0;
  readonly #unexamined = new Set<Alerts>();
  /** The keys of the new alerts and groups: all of them, and by the list that brought them first. */
  readonly #fresh = new Set<string>();
  readonly #freshGroups = new Set<string>();
  readonly #freshOf = new Map<Alerts, Reserved>();

  /** The known alerts and as many new ones as fit; pending until the result is released. */
  take(state: State, alerts: Alerts, room: Room): Alerts {
    const count = this.#count + alerts.length;
    if (count <= room.alerts && count * routesMax(state) <= room.groups) {
      this.#unexamined.add(alerts);
      this.#count = count;
      return alerts;
    }
    for (const each of this.#unexamined) {
      this.#freshOf.set(each, this.#reserve(state, each, UNLIMITED).reserved);
    }
    this.#unexamined.clear();
    const { reserved, taken } = this.#reserve(state, alerts, room);
    this.#freshOf.set(taken, reserved);
    this.#count += taken.length;
    return taken;
  }

  release(taken: Alerts): void {
    this.#count -= taken.length;
    this.#unexamined.delete(taken);
    const reserved = this.#freshOf.get(taken);
    for (const key of reserved?.alerts ?? []) this.#fresh.delete(key);
    for (const key of reserved?.groups ?? []) this.#freshGroups.delete(key);
    this.#freshOf.delete(taken);
  }

  #reserve(state: State, alerts: Alerts, room: Room) {
    const reserved: Reserved = { alerts: [], groups: [] };
    const taken = alerts.filter(({ labels }) => {
      const key = fingerprint(labels);
      if (get(state.alerts, key) !== undefined || this.#fresh.has(key)) return true;
      if (this.#fresh.size >= room.alerts) return false;
      const groups = this.#newGroups(state, labels);
      if (this.#freshGroups.size + groups.length > room.groups) return false;
      this.#fresh.add(key);
      reserved.alerts.push(key);
      for (const group of groups) this.#freshGroups.add(group);
      reserved.groups.push(...groups);
      return true;
    });
    return { reserved, taken };
  }

  /** None where each alert has one route: then the room for alerts is never more than that for groups. */
  #newGroups(state: State, labels: Labels): readonly string[] {
    if (state.config === null || routesMax(state) === 1) return [];
    return routesOf(routingOf(state.config.command.config), labels)
      .map((node) => groupOf(node, labels).key)
      .filter((key) => get(state.groups, key) === undefined && !this.#freshGroups.has(key));
  }
}

const knownRoutesMax = new WeakMap<Routing, number>();

/** No alert has more routes: each beyond the first needs a `continue`. */
function routesMax({ config }: State): number {
  if (config === null) return 1;
  const routing = routingOf(config.command.config);
  const most =
    knownRoutesMax.get(routing) ?? 1 + routing.nodes.filter(({ route }) => route.continue).length;
  knownRoutesMax.set(routing, most);
  return most;
}
