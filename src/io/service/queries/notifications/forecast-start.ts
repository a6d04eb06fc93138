/**
 * Prepares the copy of the state in which a forecast runs. The copy keeps only the timers of the groups that the alert can
 * join. So a forecast costs only as much as these groups, and no check or heartbeat fires for lack of input.
 */

import { fingerprint, type Labels } from '#commands/labels.ts';
import type { Attempt } from '#commands/notifications/delivery.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { ackTimer } from '#fold/alerting/on-call/acks.ts';
import { digestTimer } from '#fold/alerting/on-call/digest-windows.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import {
  configOf,
  groupOf,
  routesOf,
  routingInterruptibly,
  type RouteNode,
} from '#state/match/routing.ts';
import { catchAllsOf } from '#state/match/subscriptions.ts';
import { offTickAt, offTickTimer } from '#state/off-ticks.ts';
import type { Alert, KeptState, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { changedTimersInterruptibly, type Timer, type Timers } from '#state/store/timers.ts';
import { NO_SERIES } from '#state/tables/alerts.ts';
import { isOfIntake } from './routing.ts';

export interface ForecastStart {
  readonly state: KeptState;
  /** The row with which the alert begins to fire. It never expires. */
  readonly alert: Alert;
  /** The attempts that the real leader is making for the groups of the alert. */
  readonly openAttempts: readonly Attempt[];
}

export function* forecastStart(
  { now, state }: StateAtTime,
  labels: Labels,
): Interruptible<ForecastStart> {
  const routing = yield* routingInterruptibly(configOf(state).command.config);
  const routes = routesOf(routing, labels);
  const { groups = [], wakeAt = 0 } = get(state.alerts, fingerprint(labels)) ?? {};
  const possibleRoutes = [...routes, ...catchAllsOf(routing, labels, routes)];
  const keys = new Set([...groups, ...possibleRoutes.map((node) => groupOf(node, labels).key)]);
  const alert: Alert = {
    labels,
    annotations: [],
    generatorUrl: '',
    origin: originOf(state, routes),
    startsAt: now,
    endsAt: 0,
    endsByTimeout: false,
    resolved: false,
    updatedAt: now,
    wakeAt,
    groups,
  };
  return { alert, ...(yield* withTimersOf(state, keys)) };
}

/** Returns the check, heartbeat or intake that owns one of the routes. Without such a route, the alert counts as pushed. */
function originOf(state: State, routes: readonly RouteNode[]): Alert['origin'] {
  for (const node of routes) {
    const check = sourceOfRoute(node);
    if (check === undefined) continue;
    const kind = heartbeatsOf(state).has(check) ? 'heartbeat' : 'expression';
    return { check, kind: isOfIntake(node) ? 'intake' : kind, series: NO_SERIES, value: 0 };
  }
  return null;
}

function* withTimersOf(
  state: State,
  groupKeys: Iterable<string>,
): Interruptible<Omit<ForecastStart, 'alert'>> {
  const ticks: Timer[] = [];
  const ackEnds: Timer[] = [];
  const retries: Timer[] = [];
  const openAttempts: Attempt[] = [];
  for (const [integration, { endsAt }] of entries(state.digests)) {
    yield;
    ticks.push({ key: digestTimer(integration), at: endsAt });
  }
  for (const key of groupKeys) {
    const group = get(state.groups, key);
    if (group === undefined) continue;
    ticks.push({ key, at: group.nextFlush }, { key: offTickTimer(key), at: offTickAt(group) });
    for (const member of group.alerts) {
      yield;
      ackEnds.push({ key: ackTimer(member), at: get(state.acks, member)?.expiresAt ?? 0 });
    }
    for (const id of Object.values(group.owed)) {
      const { node = '', status, tries = 0, wakeAt = 0 } = get(state.notifications, id) ?? {};
      if (status === 'owed') retries.push({ key: id, at: wakeAt });
      else openAttempts.push({ kind: 'attempt', notification: id, try: tries, node });
    }
  }
  const copy = {
    ...state,
    flushTimers: yield* timersOf(ticks),
    foldTimers: yield* timersOf(ackEnds),
    attemptTimers: yield* timersOf(retries),
    scheduleTimers: {},
    reviewTimers: {},
  };
  // In a kept state, no later entry changes the windows of readings. A forecast reads no window, so it needs no copies.
  return { state: copy as KeptState, openAttempts };
}

/** Builds a table of timers. The time 0 means that a row has no timer. */
function timersOf(timers: readonly Timer[]): Interruptible<Timers> {
  const changes = timers.filter(({ at }) => at !== 0).map((timer) => ({ ...timer, set: true }));
  return changedTimersInterruptibly({}, changes);
}
