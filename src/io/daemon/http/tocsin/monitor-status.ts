/** Reports the status of each monitor, and which alerts, integrations, policies, checks, intakes, monitors and rules need attention. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { downConnections } from '#fold/alerting/answers/connections.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import { hasObstacle } from '#fold/alerting/notifications/obstacles.ts';
import { unmatchedChecks } from '#fold/sources/conditions/check-census.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { NodeStatusAnswer } from '#service/api/status.ts';
import { failingChannel, unstaffedAlertNames } from '#service/queries/alerts/alert-details.ts';
import { expiredAlerts } from '#service/queries/alerts/expired-alerts.ts';
import { alertsReachingNobody } from '#service/queries/alerts/reach.ts';
import { intakesInTrouble } from '#service/queries/sources/intakes.ts';
import { monitorStatus } from '#service/queries/sources/monitors.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { failingRuleNames } from '#views/census/rules.ts';
import { unknownChecks } from '#views/census/unknown.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import type { UnknownKeys } from '../intakes/unknown-keys.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import { troublesJson } from '../status-json.ts';
import { unreachableOf } from './schedules.ts';

/**
 * Returns a function that gives the status of a monitor by name, or null if the applied configuration has no such
 * monitor.
 */
export function monitorStatuses(
  state: State,
  { node }: HttpModules,
): (name: string) => DefinitionItem<'monitors'>['status'] | null {
  const { leader } = node.status();
  const byName = new Map(state.config?.command.config.monitors.map((each) => [each.name, each]));
  return (name) => {
    const monitor = byName.get(name);
    if (monitor === undefined) return null;
    const status = monitorStatus(state, monitor, leader);
    const lastPollAt = status.lastPollAt ?? 0;
    const failingSince = status.failingSince ?? 0;
    return {
      ...status,
      lastPollAt: timeOrNull(lastPollAt),
      failingSince: timeOrNull(failingSince),
    };
  };
}

const NAMES_MAX = 10;
/** The web interface marks each of these people, so more of them are listed. */
const UNREACHABLE_MAX = 100;

export function* attention(
  state: State,
  modules: HttpModules,
  unknownKeys: Pick<UnknownKeys, 'recent'>,
): Interruptible<NonNullable<NodeStatusAnswer['attention']>> {
  const unmatched = yield* unmatchedChecks(state);
  const { names: unknown } = yield* unknownChecks(state, logTimeNow(modules.node));
  const statusOf = monitorStatuses(state, modules);
  const failing: string[] = [];
  for (const { name } of state.config?.command.config.monitors ?? []) {
    if (typeof statusOf(name)?.problem === 'string') failing.push(name);
    yield;
  }
  const rules = yield* failingRuleNames(state);
  const first = (all: readonly string[]) => ({ count: all.length, names: all.slice(0, NAMES_MAX) });
  const deliveries = state.failures.size === 0 ? [] : yield* deliveriesInterruptibly(state);
  const undelivered = deliveries.filter(({ failures }) => failures > 0);
  const isObstructed = ({ integration }: { readonly integration: string }): boolean =>
    hasObstacle(state, integration, (key) => get(state.obstacles, key));
  const withoutObstacle =
    state.obstacles.size === 0 ? undelivered : undelivered.filter((each) => !isObstructed(each));
  const longest = (all: typeof undelivered) => ({
    count: all.length,
    first: all.slice(0, NAMES_MAX).map((each) => failingChannel(each)),
  });
  const down = downConnections(state).map((each) => ({ ...each, since: timeOrNull(each.since) }));
  const at = { ...stateAtTime(modules), state };
  const reachingNobody = yield* alertsReachingNobody(at);
  const expired = yield* expiredAlerts(state);
  const unreachable = yield* unreachableOf(modules);
  const unstaffed = [...(yield* unstaffedAlertNames(at))]
    .sort(([a], [b]) => compareStrings(a, b))
    .slice(0, NAMES_MAX)
    .map(([policy, names]) => ({ policy, alerts: first([...names].sort(compareStrings)) }));
  const { full, refusing } = yield* intakesInTrouble(state, at.now);
  const failedReloads = modules.failedReloads().length;
  const unknownIntakeKeys = unknownKeys.recent();
  return {
    ...troublesJson(modules.troubles(), modules.node.status().name),
    ...(failedReloads > 0 && { failedReloads }),
    ...(reachingNobody !== null && { reachingNobody }),
    ...(unstaffed.length > 0 && { unstaffedPolicies: unstaffed }),
    ...(undelivered.length > 0 && {
      failingIntegrations: {
        ...longest(undelivered),
        ...(withoutObstacle.length < undelivered.length && {
          withoutObstacle: longest(withoutObstacle),
        }),
      },
    }),
    ...(unreachable.length > 0 && {
      unreachable: { count: unreachable.length, first: unreachable.slice(0, UNREACHABLE_MAX) },
    }),
    ...(down.length > 0 && { downConnections: down }),
    ...(expired !== null && { expiredAlerts: expired }),
    unmatchedChecks: first(unmatched),
    ...(unknown.length > 0 && { unknownChecks: first(unknown) }),
    ...(full.length > 0 && { fullIntakes: first(full) }),
    ...(refusing.length > 0 && { refusingIntakes: first(refusing) }),
    ...(unknownIntakeKeys !== null && { unknownIntakeKeys }),
    failingMonitors: first(failing),
    failingRules: first(rules),
  };
}
