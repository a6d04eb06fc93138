/** Folds the command `reducers`: switches the version, and converts the rows that new fold rules read differently. */

import type { SetReducers } from '#commands/cluster/membership.ts';
import { hasRule, type FoldRule } from '#state/fold-rules.ts';
import { setReducers, type Build } from '#state/reducers.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { countCheckAlerts } from '../../alerting/alerts/deferrals.ts';
import { shortenImported } from '../../alerting/notifications/imported.ts';
import { narrowHolds } from '../../alerting/on-call/ack-holds.ts';
import { upgradeConditions } from '../../sources/legacy/upgrade.ts';

export function* switchVersion(
  tx: Transaction,
  command: SetReducers,
  build: Build,
): Interruptible<void> {
  const before = tx.reducers.version;
  setReducers(tx, command, build);
  const isNew = (rule: FoldRule): boolean => !hasRule(before, rule) && hasRule(tx, rule);
  if (isNew('steps')) yield* upgradeConditions(tx);
  if (isNew('alikeEnvironments') || isNew('alikeMachines') || isNew('sameProblem'))
    yield* narrowHolds(tx);
  yield* shortenImported(tx);
  yield* countCheckAlerts(tx);
}
