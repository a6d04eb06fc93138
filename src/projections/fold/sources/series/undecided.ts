/**
 * Tracks undecided checks on a shard. A reading between a plain check's threshold and its `recover` level neither
 * begins nor ends a breach. If a shard has seen only such readings of a series, it cannot tell whether the series
 * should have an alert, and the check is *undecided*.
 *
 * A check is undecided from the creation of the series until the first reading outside that range, and never again.
 */

import type { Condition } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { isShortOfRecover, type CompiledCheck } from '#state/match/checks.ts';
import { shardOf } from '#state/match/ownership.ts';
import type { Transaction } from '#state/transaction.ts';

/** Whether a condition has a `recover` level that differs from its threshold. */
export function hasRecover({ high, low, recoverHigh, recoverLow }: Condition): boolean {
  return recoverHigh !== high || recoverLow !== low;
}

/** Whether this cluster is a shard to which another shard may hand over the alert of a new series. */
export function expectsHandOvers(tx: Transaction): boolean {
  return shardOf(tx) !== undefined && hasRule(tx, 'lateTakeOvers');
}

/** Marks each check of a new series that has a `recover` level as undecided. */
export function markUndecided(
  tx: Transaction,
  id: number,
  watching: readonly CompiledCheck[],
): void {
  if (!expectsHandOvers(tx)) return;
  const checkIds = watching.flatMap((each) => (hasRecover(each.check.condition) ? each.id : []));
  if (checkIds.length > 0) tx.setRow('undecided', id, checkIds);
}

/** Removes the checks that this reading decides from the undecided checks of the series. */
export function decideBy(
  tx: Transaction,
  id: number,
  value: number,
  watching: readonly CompiledCheck[],
): void {
  const before = tx.rowAt('undecided', id);
  if (before === undefined) return;
  const after = watching.flatMap(({ check: { condition }, id: checkId }) => {
    const isBetween = isShortOfRecover(condition, value);
    return isBetween && before.includes(checkId) ? checkId : [];
  });
  if (after.length === 0) tx.removeRow('undecided', id);
  else if (after.length < before.length) tx.setRow('undecided', id, after);
}
