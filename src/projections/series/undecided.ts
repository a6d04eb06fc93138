/**
 * A reading between the threshold of a plain check and its `recover` neither begins nor ends a breach. So a shard that has
 * had only such readings of a series cannot tell whether the series has an alert: the check is *undecided*.
 *
 * Promise: a check is undecided from the creation of a series until its first reading outside that range, and never again.
 */

import type { Condition } from '../../commands/config.ts';
import { inBreach, type CompiledCheck } from '../match/checks.ts';
import { hasRule } from '../rules.ts';
import { shardOf } from '../match/ownership.ts';
import type { Transaction } from '../transaction.ts';

export function hasRecover({ high, low, recoverHigh, recoverLow }: Condition): boolean {
  return recoverHigh !== high || recoverLow !== low;
}

/** Whether a series that is new here may have an alert on another shard, which this shard must be able to take over. */
export function expectsTakeOvers(tx: Transaction): boolean {
  return shardOf(tx) !== undefined && hasRule(tx, 'lateTakeOvers');
}

/** Called for a new series. */
export function markUndecided(
  tx: Transaction,
  id: number,
  watching: readonly CompiledCheck[],
): void {
  if (!expectsTakeOvers(tx)) return;
  const checkIds = watching.flatMap((each) => (hasRecover(each.check.condition) ? each.id : []));
  if (checkIds.length > 0) tx.setRow('undecided', id, checkIds);
}

/** Removes the checks that this reading decides. */
export function decideBy(
  tx: Transaction,
  id: number,
  value: number,
  watching: readonly CompiledCheck[],
): void {
  const before = tx.rowAt('undecided', id);
  if (before === undefined) return;
  const after = watching.flatMap(({ check: { condition }, id: checkId }) => {
    const isBetween = inBreach(condition, value, true) && !inBreach(condition, value, false);
    return isBetween && before.includes(checkId) ? checkId : [];
  });
  if (after.length === 0) tx.removeRow('undecided', id);
  else if (after.length < before.length) tx.setRow('undecided', id, after);
}
