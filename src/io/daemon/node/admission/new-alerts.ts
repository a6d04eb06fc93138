/**
 * Admits the new alerts of a push, and their groups, within `max_alerts` and the memory limit.
 *
 * Far from the limit it only counts alerts. Near the limit it looks up each alert once, and also routes the new alerts
 * if an alert can match several routes.
 */

import type { Command } from '#commands/command.ts';
import type { PushedAlert } from '#commands/input/alerts.ts';
import { fingerprint, type Labels } from '#commands/labels.ts';
import { groupOf, routesOf, routingOf, type Routing } from '#state/match/routing.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { noMemoryFor, refuse, type AdmissionContext, type Admitted } from './context.ts';

type Push = Extract<Command, { kind: 'alerts' }>;

/** How many rows may be added. */
interface Capacity {
  readonly alerts: number;
  readonly groups: number;
}

/** The accepted alerts of one push, and the keys of the new rows that no earlier pending push has reserved. */
interface Reservation {
  alerts: readonly PushedAlert[];
  readonly alertKeys: string[];
  readonly groupKeys: string[];
}

const UNLIMITED: Capacity = { alerts: Infinity, groups: Infinity };

/** Returns a function that admits the known alerts of a push, and as many new alerts as fit. */
export function alertReservations(): (push: Push, context: AdmissionContext) => Admitted {
  /** The number of alerts that are accepted but not yet folded, whether new or known. */
  let pending = 0;
  const unexamined = new Set<Reservation>();
  const newAlerts = new Set<string>();
  const newGroups = new Set<string>();

  /** Reserves the keys of new rows, and returns the alerts that fit. */
  function examine(reservation: Reservation, state: State, free: Capacity): PushedAlert[] {
    return reservation.alerts.filter(({ labels }) => {
      const key = fingerprint(labels);
      if (get(state.alerts, key) !== undefined || newAlerts.has(key)) return true;
      if (newAlerts.size >= free.alerts) return false;
      const groups = missingGroups(state, labels).filter((group) => !newGroups.has(group));
      if (newGroups.size + groups.length > free.groups) return false;
      newAlerts.add(key);
      reservation.alertKeys.push(key);
      for (const group of groups) newGroups.add(group);
      reservation.groupKeys.push(...groups);
      return true;
    });
  }

  function reserve(alerts: readonly PushedAlert[], state: State, free: Capacity): Reservation {
    const reservation: Reservation = { alerts, alertKeys: [], groupKeys: [] };
    const count = pending + alerts.length;
    if (count <= free.alerts && count * routesMax(state) <= free.groups) {
      unexamined.add(reservation);
    } else {
      for (const each of unexamined) examine(each, state, UNLIMITED);
      unexamined.clear();
      reservation.alerts = examine(reservation, state, free);
    }
    pending += reservation.alerts.length;
    return reservation;
  }

  function end(reservation: Reservation): void {
    pending -= reservation.alerts.length;
    unexamined.delete(reservation);
    for (const key of reservation.alertKeys) newAlerts.delete(key);
    for (const key of reservation.groupKeys) newGroups.delete(key);
  }

  return (push, context) => {
    const state = context.state();
    const max = stateLimitsOf(state).maxAlerts;
    const isFull = context.budget.pressure === 'full';
    const reservation = reserve(push.alerts, state, {
      alerts: isFull ? 0 : max - Math.max(state.alerts.size, state.groups.size),
      groups: max - state.groups.size,
    });
    const { alerts } = reservation;
    const release = (): void => end(reservation);
    const leftOut = push.alerts.length - alerts.length;
    if (leftOut === 0) return { command: push, refusal: null, release };
    const exceeded = `there are at least ${max} alerts or groups already (max_alerts)`;
    const refusal = isFull
      ? refuse(context, 'memory', leftOut, noMemoryFor('alerts'))
      : refuse(context, 'max_alerts', leftOut, exceeded);
    const command = alerts.length === 0 ? null : { ...push, alerts };
    return { command, refusal: { ...refusal, leftOut }, release };
  };
}

/**
 * Returns the keys of the groups that an alert would create. If every alert has only one route it returns none, because
 * the capacity for alerts then never exceeds the capacity for groups.
 */
function missingGroups(state: State, labels: Labels): readonly string[] {
  if (state.config === null || routesMax(state) === 1) return [];
  return routesOf(routingOf(state.config.command.config), labels, null)
    .map((node) => groupOf(node, labels).key)
    .filter((key) => get(state.groups, key) === undefined);
}

const knownRoutesMax = new WeakMap<Routing, number>();

/** Returns the most routes that one alert can match. Each route beyond the first needs a `continue`, or is a subscription. */
function routesMax({ config }: State): number {
  if (config === null) return 1;
  const routing = routingOf(config.command.config);
  const most =
    knownRoutesMax.get(routing) ??
    1 +
      routing.nodes.filter(({ route }) => route.continue).length +
      routing.subscriptions.nodes.length;
  knownRoutesMax.set(routing, most);
  return most;
}
