/**
 * Finds the alerts that have returned while a failing integration kept their resolution from being delivered. The
 * record of past notifications still lists such an alert as firing, so only its start shows that it is news.
 */

import { configOf } from '../match/routing.ts';
import type { Group, State } from '../state.ts';
import { get } from '../store/table.ts';
import { logTimeOf } from '../time/client-time.ts';
import { usesOnCall } from './group-parts.ts';

/** Whether the integration has a notification of the group that is not delivered yet, or has refused the last one. */
export function isUndelivered(state: State, { last, owed }: Group, key: string): boolean {
  if (owed[key] !== undefined) return true;
  const wasNotified = last?.verdicts.some(
    ({ integration, notify }) => notify && integration === key,
  );
  return wasNotified === true && (get(state.failures, key)?.count ?? 0) > 0;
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
  if (toldAt === undefined || !isUndelivered(state, group, key)) return false;
  if (!usesOnCall(configOf(state).command.config, group)) return false;
  return alerts.some((fingerprint) => {
    const alert = get(state.alerts, fingerprint);
    return alert !== undefined && logTimeOf(alert.startsAt, alert) > toldAt;
  });
}
