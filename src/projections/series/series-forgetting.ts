/**
 * Removes series that no longer get readings, together with all their rows.
 *
 * The alerts of a removed series resolve, so that no alert fires forever for a machine that no longer exists. A series
 * that a `missing` check names without wildcards is required to exist, and is never removed.
 */

import type { ForgetSeries } from '../../commands/input/series.ts';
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

/**
 * Folds the `forgetSeries` command. A series is skipped if a check requires it, or if it had a reading after the leader
 * chose it.
 */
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
    if (watching.some(mustExist) || isRequired(tx, name) || hasReadingSince(tx, id, knownUntil))
      continue;
    for (const compiled of watching) endBreach(tx, id, compiled, 'series forgotten');
    removeSeries(tx, id, name, 'series forgotten');
    freed.push(id);
  }
  freeSeriesIds(tx, freed);
}

/** Removes a series whose breaches have already ended. The caller must free its id. */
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

/**
 * Whether a series may be removed once it has no readings. False if a check requires it, or if it counts the failures
 * of a failing integration.
 */
export function mayForget(state: State, id: number): boolean {
  const name = rowAt(state.series, id);
  if (name === undefined || countsFailures(state, name) || isRequired(state, name)) return false;
  return !checksOfSeries(checksOf(state.config, state.facts), name).some(mustExist);
}

/** Whether a check requires its series to exist. That is true of a `missing` check whose pattern has no wildcards. */
function mustExist({ check, glob }: CompiledCheck): boolean {
  return check.condition.kind === 'missing' && glob.literal !== null;
}

function isRequired(state: Configured, name: string): boolean {
  return expressionChecksOf(state)
    .feedsOf(name)
    .some(([compiled]) => requiredSeries(compiled) !== null);
}

/**
 * Whether the series shows a reading after `knownUntil`. That reading was still being appended when the leader chose
 * the series for removal.
 */
function hasReadingSince(tx: Transaction, id: number, knownUntil: number): boolean {
  const breaches = tx.breachesAt(id) ?? [];
  const readAt = tx.rowAt('tracks', id)?.[0]?.samples[READ_AT_LOG_TIME] ?? 0;
  return readAt > knownUntil || breaches.some(({ since }) => since > knownUntil);
}
