/**
 * Ticks that fall into a running attempt: such a tick decides nothing for that integration, and is
 * decided again when the attempt ends, as in Alertmanager's dispatcher.
 *
 * Promise: the other integrations of the group keep their ticks, so a slow one neither delays them nor
 * makes them notify more often. Where all integrations missed the tick, the next one is a
 * `group_interval` after the late decision.
 */

import { hasRule } from '../rules.ts';
import type { Group } from '../state.ts';
import type { Transaction } from '../transaction.ts';

/** The verdict that leaves a notification unchanged. */
export const STILL_SENDING = 'the last notification is still being sent';

/** Whether the last decision of a group found an attempt of the integration running. */
export function hasMissedTick({ last }: Group, integration: string): boolean {
  const verdict = last?.verdicts.find((each) => each.integration === integration);
  return verdict?.reason === STILL_SENDING;
}

/** Whether the next decision of a group has a verdict for the integration. */
export function isDecidedNext(group: Group, integration: string): boolean {
  return group.regularTick === undefined || hasMissedTick(group, integration);
}

/** Makes a decision due if an integration has missed a tick and its attempt has ended. */
export function catchUp(tx: Transaction, key: string): void {
  const group = hasRule(tx, 'missedTicks') ? tx.get('groups', key) : undefined;
  // After a reload the first tick of the group is still to come.
  if (group === undefined || group.last === null || !group.flushed) return;
  const { last, nextFlush, owed } = group;
  // A tick names one decision, so it must differ from that of the last one.
  const tick = Math.max(tx.at, last.at + 1);
  if (nextFlush <= tick || group.regularTick !== undefined) return;
  const hasEnded = last.verdicts.some(
    ({ integration, reason }) =>
      reason === STILL_SENDING &&
      tx.get('notifications', owed[integration] ?? '')?.status !== 'trying',
  );
  if (!hasEnded) return;
  tx.clearTimer('flushTimers', key, nextFlush);
  tx.setTimer('flushTimers', key, tick);
  tx.put('groups', key, { ...group, nextFlush: tick, regularTick: nextFlush });
}
