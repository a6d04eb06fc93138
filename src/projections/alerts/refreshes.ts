/**
 * What a refresh means: a push of a stored alert, as it is stored, with another end.
 *
 * Promise: where {@link isRefreshOf} holds, the refresh and the full push give the same state.
 */

import {
  NO_TIMES,
  type PushAlerts,
  type PushedAlert,
  type RefreshAlerts,
} from '../../commands/alerts.ts';
import { sameLabels } from '../../commands/labels.ts';
import { clientTimeOf } from '../time/client-time.ts';
import type { Alert, State } from '../state.ts';
import { get } from '../store/table.ts';

/**
 * Whether the fold applies a refresh to this row. Its sender may have seen an older row, so a refresh never revives an alert
 * or takes one from a check, and the end of an earlier occurrence does not resolve it.
 */
export function takesRefresh(row: Alert, endsAt: number): boolean {
  if (row.origin !== null) return false;
  if (endsAt === NO_TIMES) return !row.resolved;
  if (row.resolved) return endsAt === row.endsAt;
  return endsAt === 0 || endsAt > Math.max(row.startsAt, clientTimeOf(row.updatedAt, row));
}

export function pushOf(row: Alert, endsAt: number): PushedAlert {
  const { annotations, generatorUrl, labels, startsAt } = row;
  if (endsAt === NO_TIMES) return { labels, annotations, startsAt: 0, endsAt: 0, generatorUrl };
  return { labels, annotations, startsAt, endsAt, generatorUrl };
}

/** The end that a refresh has for this push. */
export function refreshEndOf({ endsAt, startsAt }: PushedAlert): number {
  return startsAt === 0 && endsAt === 0 ? NO_TIMES : endsAt;
}

/**
 * The push that a refresh stands for, without the alerts that the fold ignores. A leader appends no refresh after a push of the
 * same alert in one entry, so the state before the entry serves, unless that entry ends the alert or a check takes it over.
 */
export function expandRefresh(state: Pick<State, 'alerts'>, refresh: RefreshAlerts): PushAlerts {
  const { ends, fingerprints, offsetMs, source } = refresh;
  const alerts = fingerprints.flatMap((key, i) => {
    const [row, endsAt] = [get(state.alerts, key), ends[i] as number];
    return row !== undefined && takesRefresh(row, endsAt) ? [pushOf(row, endsAt)] : [];
  });
  return { kind: 'alerts', source, alerts, ...(offsetMs === undefined ? {} : { offsetMs }) };
}

/** Whether a push of this row's labels can be written as a refresh. */
export function isRefreshOf(row: Alert, pushed: PushedAlert): boolean {
  return (
    pushed.endsAt !== NO_TIMES &&
    takesRefresh(row, refreshEndOf(pushed)) &&
    keepsStart(row, pushed) &&
    row.generatorUrl === pushed.generatorUrl &&
    sameLabels(row.annotations, pushed.annotations)
  );
}

/**
 * The merge keeps the earlier start, if the later one lies within the stored alert. Without an end that depends on
 * `resolve_timeout`, which a what-if may change.
 */
function keepsStart(row: Alert, { endsAt, startsAt }: PushedAlert): boolean {
  if (startsAt === row.startsAt || (startsAt === 0 && endsAt === 0)) return true;
  const latest = row.resolved ? row.endsAt : clientTimeOf(row.updatedAt, row);
  return endsAt !== 0 && row.startsAt < startsAt && startsAt <= latest;
}
