/**
 * The value of a check's alert or breach: the newest reading of its series while the breach lasts, and
 * the last reading in breach once the alert is resolved.
 *
 * Promise: a new reading changes one number of the table `values`, and no row of a breach or an alert.
 * Before version 8 that table is empty, so the value is the reading with which the breach began.
 */

import { sameLabels } from '../../commands/labels.ts';
import { alertLabels, checksOf } from '../match/checks.ts';
import { rowAt } from '../store/pages.ts';
import type { Alert, State } from '../state.ts';
import type { Breach, SeriesBreaches } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';

type Configured = Pick<State, 'config' | 'facts'>;

/** The `$value` of an alert; null for a pushed one and that of a rule, whose texts are not templates. */
export function valueOf(state: State, alert: Alert): number | null {
  if (alert.origin === null || alert.origin.kind === 'rule') return null;
  const { series, value } = alert.origin;
  const newest = alert.resolved ? undefined : rowAt(state.values, series);
  if (newest === undefined) return value;
  const name = rowAt(state.series, series);
  return isOfMissing(state, alert, name, rowAt(state.breaches, series)) ? value : newest;
}

/** The same while an entry is folded. */
export function valueIn(tx: Transaction, alert: Alert): number | null {
  if (alert.origin === null || alert.origin.kind === 'rule') return null;
  const { series, value } = alert.origin;
  const newest = alert.resolved ? undefined : tx.rowAt('values', series);
  if (newest === undefined) return value;
  return isOfMissing(tx, alert, tx.rowAt('series', series), tx.breachesAt(series)) ? value : newest;
}

/** A `missing` check has no reading, also while another check on its series is in breach. */
function isOfMissing(
  { config, facts }: Configured,
  { labels }: Alert,
  series = '',
  breaches: SeriesBreaches = [],
): boolean {
  const { byId } = checksOf(config, facts);
  return breaches.some(({ checkId }) => {
    const check = byId.get(checkId)?.check;
    return check?.condition.kind === 'missing' && sameLabels(alertLabels(check, series), labels);
  });
}

/** The value of a breach; `newest` is the row of its series in the table `values`. */
export function valueOfBreach(
  { config, facts }: Configured,
  { checkId, value }: Breach,
  newest: number | undefined,
): number {
  if (newest === undefined) return value;
  const kind = checksOf(config, facts).byId.get(checkId)?.check.condition.kind;
  return kind === 'missing' ? value : newest;
}
