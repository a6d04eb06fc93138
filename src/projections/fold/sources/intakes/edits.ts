/** Follows an edit of the intakes, by a reload or through the API, in their open alerts. */

import { INTAKE_LABEL, type Intake } from '#commands/input/intakes.ts';
import { labelPairs, labelsFrom, labelValue, type Labels } from '#commands/labels.ts';
import { intakesOf, intakeWithKey } from '#state/config/intakes.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { OpenAlert } from '#state/tables/intakes.ts';
import type { Transaction } from '#state/transaction.ts';
import { closeAlert, replaceWith, statusOf, store } from './open-alerts.ts';

/**
 * Ends the alerts of removed intakes, passes the alerts of a renamed intake to successors, and applies a shorter
 * `close_after`. An intake counts as renamed if a new name has its key. `before` has the intakes from before the edit.
 */
export function* followIntakes(
  tx: Transaction,
  before: ReadonlyMap<string, Intake>,
): Interruptible<void> {
  const after = intakesOf(tx);
  if (after === before) return;
  /** The intake that continues each edited intake; undefined for a removed intake. */
  const edited = new Map<string, Intake | undefined>();
  for (const [name, { closeAfterMs, keyHash }] of before) {
    yield;
    const sameKey = intakeWithKey(tx, keyHash);
    const next = after.get(name) ?? (sameKey && !before.has(sameKey.name) ? sameKey : undefined);
    if (next?.name !== name || next.closeAfterMs < closeAfterMs) edited.set(name, next);
  }
  if (edited.size === 0) return;
  const rows = yield* tx.selected('intakeAlerts', ({ intake }) => edited.has(intake));
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...rows.keys()], compareStrings)) {
    yield* tx.yieldWithTimers('foldTimers');
    const row = rows.get(key) as OpenAlert;
    const next = edited.get(row.intake);
    if (next === undefined) closeAlert(tx, row, { cause: 'check changed' });
    else if (next.name === row.intake) store(tx, next, row);
    else replaceWith(tx, next, row, renamed(row, next.name));
  }
  for (const [name, next] of edited) {
    yield;
    const status = tx.get('intakes', name);
    if (status === undefined || next?.name === name) continue;
    if (next !== undefined)
      tx.put('intakes', next.name, { ...status, open: statusOf(tx, next.name).open });
    tx.remove('intakes', name);
  }
}

/** Returns an alert's labels with the intake's new name, also in `alertname` unless the sender has set that label. */
export function withIntakeName(labels: Labels, from: string, to: string): Labels {
  const names = [INTAKE_LABEL, 'alertname'].filter((name) => labelValue(labels, name) === from);
  return labelsFrom([...labelPairs(labels), ...names.map((name) => [name, to] as const)]);
}

function renamed(row: OpenAlert, intake: string): OpenAlert {
  return { ...row, intake, labels: withIntakeName(row.labels, row.intake, intake) };
}
