/**
 * The pending and the deferred alerts that are not breaches of plain checks: their number, and whether they have changed.
 *
 * Promise: a page is counted once, so a query reads only the pages that changed since the last one.
 */

import { deferredCount, limitReached } from '../series/deferrals.ts';
import type { State } from '../state.ts';
import { comparedRows, pagesIn, rowAt, withPages, type Page } from '../store/pages.ts';
import { finished, type Steps } from '../store/steps.ts';
import { changedDirectories, changesIn } from '../store/table-changes.ts';
import { pagesOf, type Table } from '../store/table.ts';
import type { LevelAlert, Track } from '../tables/conditions.ts';
import type { HeartbeatRow } from '../tables/heartbeats.ts';
import type { LabelSet } from '../tables/prometheus.ts';

export interface WaitingCounts {
  pending: number;
  deferred: number;
}

type Phased = Pick<LevelAlert, 'phase'>;
type AlertsOf<Row> = (row: Row | undefined) => readonly Phased[];

const NONE: Readonly<WaitingCounts> = { pending: 0, deferred: 0 };
const NO_ALERTS: readonly Phased[] = [];
const DEFERRED: readonly Phased[] = [{ phase: 'deferred' }];

const known = new WeakMap<object, Readonly<WaitingCounts>>();

function countsOf<Row>(
  page: { readonly rows: readonly Row[] },
  alertsOf: AlertsOf<Row>,
): Readonly<WaitingCounts> {
  const before = known.get(page);
  if (before !== undefined) return before;
  const counts = { ...NONE };
  for (const row of page.rows) {
    for (const { phase } of alertsOf(row)) {
      if (phase === 'pending' || phase === 'deferred') counts[phase]++;
    }
  }
  const result = counts.pending + counts.deferred === 0 ? NONE : counts;
  known.set(page, result);
  return result;
}

function alertsOfTracks(tracks: readonly Track[] = []): readonly Phased[] {
  let all = NO_ALERTS;
  for (const { instance } of tracks) {
    if (typeof instance !== 'string' && instance.alerts.length > 0)
      all = [...all, ...instance.alerts];
  }
  return all;
}

function alertsOfRow(row: { readonly alerts: readonly Phased[] } | undefined): readonly Phased[] {
  return row?.alerts ?? NO_ALERTS;
}

/** Rules that give the same labels share one alert. */
function alertsOfSet(row: LabelSet | undefined): readonly Phased[] {
  const alerts = alertsOfRow(row);
  if (alerts.length < 2) return alerts;
  const inPhase = (phase: Phased['phase']) => alerts.find((each) => each.phase === phase);
  return [inPhase('firing') ?? inPhase('deferred') ?? inPhase('pending') ?? []].flat();
}

function alertsOfHeartbeat(row: HeartbeatRow | undefined): readonly Phased[] {
  return row?.down?.isDeferred === true ? DEFERRED : NO_ALERTS;
}

export function* waitingCounts(state: State): Steps<WaitingCounts> {
  const sums = { ...NONE };
  const add = ({ deferred, pending }: WaitingCounts): void => {
    sums.pending += pending;
    sums.deferred += deferred;
  };
  for (const [, page] of pagesIn(state.tracks)) yield add(countsOf(page, alertsOfTracks));
  for (const page of pagesOf(state.instances)) yield add(countsOf(page, alertsOfRow));
  for (const page of pagesOf(state.labelSets)) yield add(countsOf(page, alertsOfSet));
  for (const page of pagesOf(state.heartbeats)) yield add(countsOf(page, alertsOfHeartbeat));
  return sums;
}

/** The deferred alerts of every kind. Without a reached limit nothing is counted: the few that are left fire at their next try. */
export function deferredAlerts(state: State): number {
  const others = limitReached(state) === null ? 0 : finished(waitingCounts(state)).deferred;
  return deferredCount(state) + others;
}

/** The pages of tracks that have a waiting alert. Undefined is a pause. */
export function* waitingTracks({ tracks }: State): Generator<undefined, State['tracks']> {
  const pages = new Map<number, Page<readonly Track[]>>();
  for (const [position, page] of pagesIn(tracks)) {
    if (countsOf(page, alertsOfTracks) !== NONE) pages.set(position, page);
    yield;
  }
  return withPages({}, pages);
}

/** Whether such an alert began, ended or got another value. True also if that needs more than `rowsMax` comparisons. */
export function hasWaitingChanged(before: State, after: State, rowsMax: number): boolean {
  let compared = 0;
  for (const [from, to] of [
    [before.tracks, after.tracks],
    [after.tracks, before.tracks],
  ] as const) {
    for (const [id, isChanged] of comparedRows(from, to)) {
      if (++compared > 2 * rowsMax) return true;
      if (isChanged && hasOther(alertsOfTracks(rowAt(to, id)), alertsOfTracks(rowAt(from, id))))
        return true;
    }
  }
  const differs = <Row>(from: Table<Row>, to: Table<Row>, alertsOf: AlertsOf<Row>): boolean =>
    changedDirectories(from, to).some((position) =>
      changesIn(from, to, position).some((change) => {
        const [old, current] = [alertsOf(change.before), alertsOf(change.after)];
        return ++compared > 2 * rowsMax || hasOther(old, current) || hasOther(current, old);
      }),
    );
  return (
    differs(before.instances, after.instances, alertsOfRow) ||
    differs(before.labelSets, after.labelSets, alertsOfSet) ||
    differs(before.heartbeats, after.heartbeats, alertsOfHeartbeat)
  );
}

/** Whether `alerts` has a waiting one that `others` lacks. */
function hasOther(alerts: readonly Phased[], others: readonly Phased[]): boolean {
  return alerts.some(
    (alert) => (alert.phase === 'pending' || alert.phase === 'deferred') && !others.includes(alert),
  );
}
