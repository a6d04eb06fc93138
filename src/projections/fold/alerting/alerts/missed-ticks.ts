/**
 * Handles missed ticks. If a group's tick comes while an attempt to an integration is running, the decision skips that
 * integration. The group gets an extra tick when the attempt ends, as in Alertmanager's dispatcher.
 *
 * The other integrations of the group keep their regular ticks, so a slow integration neither delays them nor makes
 * them notify more often. If all integrations missed the tick, the next tick is one `group_interval` after the extra
 * tick.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { Group } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';

/** The reason of a verdict that skips an integration because an attempt is running. */
export const STILL_SENDING = 'the last notification is still being sent';

/** Whether the group's last decision skipped the integration because an attempt was running. */
export function hasMissedTick({ last }: Group, integration: string): boolean {
  const verdict = last?.verdicts.find((each) => each.integration === integration);
  return verdict?.reason === STILL_SENDING;
}

/**
 * Whether the group's next decision includes the integration. An extra tick includes only the integrations that missed
 * the last tick.
 */
export function isDecidedNext(group: Group, integration: string): boolean {
  return group.regularTick === undefined || hasMissedTick(group, integration);
}

/** Gives the group an extra tick now, if an integration missed the last tick and its attempt has ended since. */
export function catchUp(tx: Transaction, key: string): void {
  const group = hasRule(tx, 'missedTicks') ? tx.get('groups', key) : undefined;
  // After a reload, `flushed` is false and the group's first tick is still to come, so no extra tick is needed.
  if (group === undefined || group.last === null || !group.flushed) return;
  const { last, owed } = group;
  const hasEnded = last.verdicts.some(
    ({ integration, reason }) =>
      reason === STILL_SENDING &&
      tx.get('notifications', owed[integration] ?? '')?.status !== 'trying',
  );
  if (hasEnded) addExtraTick(tx, key);
}

/** Gives the group an extra tick now and remembers its regular tick, unless a tick is due or it has an extra tick. */
export function addExtraTick(tx: Transaction, key: string): void {
  tx.update('groups', key, (group) => {
    const tick = earliestTick(tx, group);
    if (group.nextFlush <= tick || group.regularTick !== undefined) return;
    group.regularTick = group.nextFlush;
    group.nextFlush = tick;
  });
}

/** A decision is identified by its tick, so a new tick must be later than the group's previous decision. */
export function earliestTick(tx: Transaction, group: Group): number {
  return Math.max(tx.at, (group.last?.at ?? 0) + 1);
}
