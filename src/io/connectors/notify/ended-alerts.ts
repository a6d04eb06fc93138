/** Finds the alerts of a notification that have ended without a recovery, so that no channel reports them as a recovery. */

import { endingOf } from '#base/lib/text/endings.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import type { OnCallData } from '#base/template/on-call-data.ts';
import { senderOf } from '#commands/input/senders.ts';
import { hasOwnKeys } from '#state/config/trouble-alerts.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/**
 * Returns the ending of each such alert by its fingerprint, or undefined if there is none.
 *
 * A configuration with only Alertmanager's keys keeps Alertmanager's notifications, so its pushed alerts are left out.
 */
export function* endedAlertsOf({
  notification,
  state: stateNow,
}: Pick<Delivery, 'notification' | 'state'>): Interruptible<OnCallData['ended']> {
  const state = stateNow?.();
  if (state === undefined || state.config === null) return undefined;
  const includesPushed = hasOwnKeys(state.config.command);
  let ended: Record<string, string> | undefined;
  for (const { fingerprint, resolved } of notification.alerts) {
    yield;
    const row = resolved ? get(state.alerts, fingerprint) : undefined;
    if (row === undefined || (isFromClient(row) && !includesPushed)) continue;
    const ending = endingOf(row);
    if (ending !== 'resolved') (ended ??= {})[fingerprint] = ending;
  }
  return ended;
}

/** Whether a client such as Prometheus has pushed the alert, as opposed to a Tocsin that forwards it. */
function isFromClient({ generatorUrl, origin }: Alert): boolean {
  return origin === null && senderOf(generatorUrl) === null;
}
