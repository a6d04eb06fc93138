/**
 * Folds the `acceptHandOver` command, which hands over the alerts of series that have moved here from another shard.
 *
 * No alert is started if the readings on this shard have already shown its recovery, so the command is safe to repeat.
 */

import type { MovedSeries, HandOverSeries } from '#commands/input/senders.ts';
import { fingerprint } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertLabels, checksOf, checksOfSeries } from '#state/match/checks.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { breachOf } from '#state/tables/series.ts';
import type { Transaction } from '#state/transaction.ts';
import { expressionChecksOf } from '../conditions/compiled-checks.ts';
import { continueLevels } from '../conditions/continued-levels.ts';
import { seriesTotal } from '../series/series-ids.ts';
import { continueBreach, requireSeries, watchers } from '../series/series.ts';

export function* acceptHandOver(tx: Transaction, command: HandOverSeries): Interruptible<void> {
  for (const moved of command.series) {
    yield;
    const { alerts, name } = moved;
    const known = tx.series.ids.get(name);
    if (known !== undefined) continueBreaches(tx, known, moved, tx.rowAt('undecided', known) ?? []);
    if (known !== undefined && hasRule(tx, 'heldMoves')) continueLevels(tx, known, alerts);
    if (known !== undefined || !isChecked(tx, name)) continue;
    if (seriesTotal(tx.facts) >= stateLimitsOf(tx).maxSeries) {
      const why = 'there are as many series as max_series allows';
      return tx.note({ kind: 'ignored', command: 'takeOver', subject: 'series', why });
    }
    requireSeries(tx, name);
    const id = tx.series.ids.get(name);
    if (id === undefined) continue;
    continueBreaches(tx, id, moved);
    continueLevels(tx, id, alerts);
  }
}

/**
 * Continues the handed-over alerts of plain checks. If `only` is given, just the checks with these ids are considered.
 */
function continueBreaches(
  tx: Transaction,
  id: number,
  { alerts, name }: MovedSeries,
  only?: readonly number[],
): void {
  for (const compiled of watchers(tx, id)) {
    if (only?.includes(compiled.id) === false) continue;
    if (breachOf(tx.breachesAt(id), compiled.id) !== undefined) continue;
    const own = fingerprint(alertLabels(compiled.check, name));
    const alert = alerts.find((each) => each.fingerprint === own);
    if (alert !== undefined) continueBreach(tx, id, compiled, alert.value);
  }
}

function isChecked(tx: Transaction, name: string): boolean {
  const plain = checksOfSeries(checksOf(tx.config, tx.facts), name);
  return plain.length > 0 || expressionChecksOf(tx).feedsOf(name).length > 0;
}
