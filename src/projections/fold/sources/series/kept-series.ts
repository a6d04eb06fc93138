/**
 * Decides whether a series is kept beyond `series_expiry`, because an alert reports that its readings are missing.
 *
 * Forgetting the series would end that alert, although the host is still dead. So the series stays until a person has
 * acknowledged the alert. Other alerts keep no series: the alert of a departed pod would never end.
 */

import { fingerprint, type Labels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertLabels, checksOf } from '#state/match/checks.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import { visitRows } from '#state/store/visited.ts';
import { rowsTaken } from '../../alerting/alerts/deferrals.ts';
import { checkWithId, expressionChecksOf, labelsOfLevel } from '../conditions/compiled-checks.ts';
import { hasFired } from '../conditions/levels.ts';
import { phaseOfBreach } from './breaches.ts';
import { seriesTotal } from './series-ids.ts';

/** Once the series or the alerts fill this share of a limit, no series is kept, so that new hosts still find room. */
const FULL_SHARE = 0.9;

/** Looking up the acknowledgement of an alert takes about as long as visiting this many rows. */
const ROWS_PER_ALERT = 10;

/** Whether the series must not expire, because an alert about its missing readings has no acknowledgement. */
export function isKeptByMissingAlert(state: State, id: number): boolean {
  if (!hasRule(state, 'missingOutlastsExpiry') || isNearlyFull(state)) return false;
  return missingAlertsOf(state, id).some((labels) => {
    visitRows(ROWS_PER_ALERT);
    const ack = get(state.acks, fingerprint(labels));
    // A hold acknowledges an alert that no person may have seen.
    return ack === undefined || ack.isHeld === true;
  });
}

function isNearlyFull(state: State): boolean {
  const { alerts, facts, groups } = state;
  const { maxAlerts, maxSeries } = stateLimitsOf(state);
  return (
    seriesTotal(facts) >= FULL_SHARE * maxSeries ||
    Math.max(alerts.size, groups.size) >= FULL_SHARE * maxAlerts ||
    rowsTaken(alerts.size, groups.size) >= FULL_SHARE * (facts.room ?? Infinity)
  );
}

/** Returns the labels of the firing and deferred alerts that checks with `missing` or `no_data: fire` have for a series. */
function missingAlertsOf(state: State, id: number): readonly Labels[] {
  const name = rowAt(state.series, id) ?? '';
  const alerts: Labels[] = [];
  for (const breach of rowAt(state.breaches, id) ?? []) {
    const check = checksOf(state.config, state.facts).byId.get(breach.checkId)?.check;
    if (check?.condition.kind === 'missing' && phaseOfBreach(breach) !== 'pending')
      alerts.push(alertLabels(check, name));
  }
  for (const { checkId, instance } of rowAt(state.tracks, id) ?? []) {
    const compiled = checkWithId(expressionChecksOf(state), checkId);
    if (!compiled.formula.usesMissing && compiled.check.noData !== 'fire') continue;
    const named = typeof instance === 'string' ? get(state.instances, instance) : undefined;
    // Only the highest level counts. It inhibits the lower levels, so nobody is asked to acknowledge them.
    const highest = (typeof instance === 'string' ? named : instance)?.alerts.findLast(hasFired);
    if (highest !== undefined)
      alerts.push(labelsOfLevel(compiled, named?.captures ?? [name], highest.level));
  }
  return alerts;
}
