/** Turns a refresh back into a push, so that a test can compare the two. */

import type { PushAlerts, RefreshAlerts } from '../../../src/commands/input/alerts.ts';
import { acceptsRefresh, pushOf } from '../../../src/projections/fold/alerting/alerts/refreshes.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';

/**
 * Returns the full push that a refresh stands for, without the alerts that the fold ignores.
 *
 * `state` can be the state before the entry, because a leader never puts a refresh after a push of the same alert in
 * one entry. The result is inexact only if that entry resolves the alert or a check fires it.
 */
export function expandRefresh(state: Pick<State, 'alerts'>, refresh: RefreshAlerts): PushAlerts {
  const { ends, fingerprints, offsetMs, source } = refresh;
  const alerts = fingerprints.flatMap((key, i) => {
    const row = get(state.alerts, key);
    const endsAt = ends[i] as number;
    return row !== undefined && acceptsRefresh(row, endsAt) ? [pushOf(row, endsAt)] : [];
  });
  return { kind: 'alerts', source, alerts, ...(offsetMs === undefined ? {} : { offsetMs }) };
}
