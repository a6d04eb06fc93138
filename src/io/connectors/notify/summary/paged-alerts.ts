/**
 * Finds out whether a policy pages an alert of a notification. That policy may belong to a subscription or to another
 * route, so the notification itself need not name it.
 */

import { escalatingRoutesOf } from '#fold/alerting/on-call/directory.ts';
import type { Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

/** Routing an alert takes time, so only this many firing alerts and this many resolved alerts are examined. */
const EXAMINED_MAX = 100;

export function hasAlertWithPolicy(state: State, { firing, resolved }: Notification): boolean {
  if (state.config?.command.config.escalations === undefined) return false;
  return [...firing.slice(0, EXAMINED_MAX), ...resolved.slice(0, EXAMINED_MAX)].some((key) => {
    const alert = get(state.alerts, key);
    return alert !== undefined && escalatingRoutesOf(state, alert).length > 0;
  });
}
