/**
 * Finds the alerts that have returned while a failing integration kept their resolution from being delivered. The
 * record of past notifications still lists such an alert as firing, so only its start shows that it is news.
 */

import { usesOnCall } from '#fold/alerting/on-call/group-parts.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';

/** Returns the integrations whose last notification of the group is not delivered yet, or was refused. */
function undeliveredKeys(state: State, { last, owed }: Group): readonly string[] {
  const refused = (last?.verdicts ?? []).filter(
    ({ integration, notify }) => notify && (get(state.failures, integration)?.count ?? 0) > 0,
  );
  return [...Object.keys(owed), ...refused.map(({ integration }) => integration)];
}

/** Whether resolved alerts cannot leave the group, because a notification is held, not delivered yet, or refused. */
export function keepsResolvedAlerts(state: State, group: Group): boolean {
  return group.held !== undefined || undeliveredKeys(state, group).length > 0;
}

/**
 * Whether one of the firing `alerts` has returned since the last delivery to an integration that is now failing.
 * Without on-call keys the answer is no, because Alertmanager does not notify of such a return.
 */
export function hasMissedResolution(
  state: State,
  group: Group,
  key: string,
  alerts: readonly string[],
): boolean {
  const toldAt = group.told[key]?.at;
  if (toldAt === undefined || !usesOnCall(configOf(state).command.config, group)) return false;
  if (!undeliveredKeys(state, group).includes(key)) return false;
  return alerts.some((fingerprint) => {
    const alert = get(state.alerts, fingerprint);
    return alert !== undefined && logTimeOf(alert.startsAt, alert) > toldAt;
  });
}
