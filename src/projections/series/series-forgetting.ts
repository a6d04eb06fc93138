/**
 * The removal of series: names without readings are removed from the state with all their rows.
 *
 * Promise: the alerts of a removed series are resolved, so that none fires for ever for a machine
 * that no longer exists; a series that a `missing` check names without wildcards must exist, and is
 * kept.
 */

import type { ForgetSeries } from '../../commands/series.ts';
import {
  expressionChecksOf,
  requiredSeries,
  type Configured,
} from '../conditions/compiled-checks.ts';
import { forgetTracks } from '../conditions/tracks.ts';
import { READ_AT_LOG_TIME } from '../windows/samples.ts';
import { checksOf, checksOfSeries, type CompiledCheck } from '../match/checks.ts';
import { countsFailures } from '../notifications/failures.ts';
import { rowAt } from '../store/pages.ts';
import { hasRule } from '../rules.ts';
import { forgetReadTime } from './read-times.ts';
import { freeSeriesIds } from './series-ids.ts';
import { endBreach } from './breaches.ts';
import { unwatch, watchers } from './series.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import type { RemovalCause } from '../transitions.ts';

/** Folds the removal of series without readings. */
export function* forgetSeries(tx: Transaction, { ids, knownUntil }: ForgetSeries): Steps<void> {
  if (!hasRule(tx, 'stateLimits')) {
    const subject = `${ids.length} series`;
    const why = 'a member may not forget series';
    tx.note({ kind: 'ignored', command: 'forgetSeries', subject, why });
    return;
  }
  const freed: number[] = [];
  for (const id of ids) {
    if (tx.rowAt('tracks', id) !== undefined) yield;
    const name = tx.rowAt('series', id);
    if (name === undefined) continue;
    const watching = watchers(tx, id);
    if (watching.some(mustExist) || isRequired(tx, name) || isNews(tx, id, knownUntil)) continue;
    for (const compiled of watching) endBreach(tx, id, compiled, 'series forgotten');
    removeSeries(tx, id, name, 'series forgotten');
    freed.push(id);
  }
  freeSeriesIds(tx, freed);
}

/** Removes a series that has no breach. The caller frees its id. */
export function removeSeries(tx: Transaction, id: number, name: string, cause: RemovalCause): void {
  forgetTracks(tx, id, cause);
  tx.removeRow('seen', id);
  forgetReadTime(tx, id);
  if (tx.rowAt('undecided', id) !== undefined) tx.removeRow('undecided', id);
  if (tx.rowAt('newestPoints', id) !== undefined) tx.removeRow('newestPoints', id);
  tx.removeRow('series', id);
  tx.series.ids.delete(name);
  unwatch(tx, id);
}

/** Whether the state allows a series without readings to be removed. */
export function mayForget(state: State, id: number): boolean {
  const name = rowAt(state.series, id);
  if (name === undefined || countsFailures(state, name) || isRequired(state, name)) return false;
  return !checksOfSeries(checksOf(state.config, state.facts), name).some(mustExist);
}

/** Whether a check requires a series that it names, and does not only apply to existing ones. */
function mustExist({ check, glob }: CompiledCheck): boolean {
  return check.condition.kind === 'missing' && glob.literal !== null;
}

function isRequired(state: Configured, name: string): boolean {
  return expressionChecksOf(state)
    .feedsOf(name)
    .some(([compiled]) => requiredSeries(compiled) !== null);
}

/** Whether a breach began after the leader had made its list: then a reading was being appended. */
function isNews(tx: Transaction, id: number, knownUntil: number): boolean {
  // A series without a breach has no row.
  const breaches = tx.breachesAt(id) ?? [];
  const readAt = tx.rowAt('tracks', id)?.[0]?.samples[READ_AT_LOG_TIME] ?? 0;
  return readAt > knownUntil || breaches.some(({ since }) => since > knownUntil);
}
