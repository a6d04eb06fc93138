/** Implements `AlertSource` for expression checks, which have one alert for each level of each instance. */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Labels } from '#commands/labels.ts';
import { expressionCheckKey, labelsOfLevel } from '#fold/sources/conditions/compiled-checks.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import { firesAtOf } from '#fold/sources/conditions/levels.ts';
import type { State } from '#state/state.ts';
import {
  comparedRows,
  pagesIn,
  rowAt,
  withPages,
  type StorePage,
} from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import type { Instance, LevelAlert, Track } from '#state/tables/conditions.ts';
import { gapsSince } from '#state/time/gaps.ts';
import { checkOfAlert, isPlain } from '../conditions/check-of-alert.ts';
import { instancesOf } from '../conditions/views.ts';
import {
  addCounts,
  censusOfTable,
  countPages,
  differInWaiting,
  hasWaiting,
  isSpent,
  NO_ALERTS,
  type Phased,
} from './phase-counts.ts';
import type { AlertSource, RowBudget, StateView, WaitingAlert } from './source.ts';

const NAMED = censusOfTable(
  ({ instances }) => instances,
  ({ alerts }) => alerts,
);

export const EXPRESSION_CHECKS: AlertSource = {
  *waiting(state) {
    const tracks = yield* waitingTracks(state);
    for (const view of instancesOf({ ...state, tracks })) {
      yield undefined;
      if (view === undefined) continue;
      for (const alert of view.instance.alerts.filter(isWaiting)) {
        const labels = labelsOfLevel(view.compiled, view.values, alert.level);
        yield waitingOf(state, view.compiled.check, labels, alert);
      }
    }
  },
  waitingWith(view, labels) {
    const found = checkOfAlert(view.state.config?.command.config, labels);
    if (found === undefined || isPlain(found.check)) return undefined;
    const { check, level, values } = found;
    const alert = instanceOf(view, check, values)?.alerts.find((each) => each.level === level);
    return alert && isWaiting(alert) ? waitingOf(view.state, check, labels, alert) : undefined;
  },
  *countWaiting(state) {
    const pages = Array.from(pagesIn(state.tracks), ([, page]) => page);
    return addCounts(yield* countPages(pages, alertsOfTracks), yield* NAMED.countWaiting(state));
  },
  hasWaitingChanged: (before, after, budget) =>
    haveTracksChanged(before.tracks, after.tracks, budget) ||
    haveTracksChanged(after.tracks, before.tracks, budget) ||
    NAMED.hasWaitingChanged(before, after, budget),
  *firing(state) {
    for (const view of instancesOf(state)) {
      yield undefined;
      if (view === undefined) continue;
      for (const { level, phase } of view.instance.alerts) {
        if (phase === 'firing') yield labelsOfLevel(view.compiled, view.values, level);
      }
    }
  },
};

function isWaiting({ phase }: LevelAlert): boolean {
  return phase === 'pending' || phase === 'deferred';
}

function alertsOfTracks(tracks: readonly Track[]): readonly Phased[] {
  let all = NO_ALERTS;
  for (const { instance } of tracks) {
    if (typeof instance !== 'string' && instance.alerts.length > 0)
      all = [...all, ...instance.alerts];
  }
  return all;
}

/** Returns only the pages of `tracks` that have a pending or deferred alert. Yields after each page. */
function* waitingTracks({ tracks }: State): Generator<undefined, State['tracks']> {
  const pages = new Map<number, StorePage<readonly Track[]>>();
  for (const [position, page] of pagesIn(tracks)) {
    if (hasWaiting(page, alertsOfTracks)) pages.set(position, page);
    yield;
  }
  return withPages({}, pages);
}

/**
 * Whether a pending or deferred alert differs between two tables of tracks. Only the rows that exist in `to` are
 * compared.
 */
function haveTracksChanged(from: State['tracks'], to: State['tracks'], budget: RowBudget): boolean {
  for (const [id, isChanged] of comparedRows(from, to)) {
    if (isSpent(budget)) return true;
    if (isChanged && differInWaiting(rowAt(from, id), rowAt(to, id), alertsOfTracks)) return true;
  }
  return false;
}

function instanceOf(
  view: StateView,
  check: ExpressionCheck,
  values: readonly string[],
): Instance | undefined {
  const { facts, instances, tracks } = view.state;
  const checkId = facts.checkIds[expressionCheckKey(check)] ?? 0;
  if (check.isNamed) return get(instances, instanceKey(checkId, values));
  const id = view.seriesId(values[0] ?? '');
  const own = id < 0 ? undefined : rowAt(tracks, id)?.find((each) => each.checkId === checkId);
  return typeof own?.instance === 'object' ? own.instance : undefined;
}

function waitingOf(
  { facts }: State,
  check: ExpressionCheck,
  labels: Labels,
  alert: LevelAlert,
): WaitingAlert {
  const { changedAt, coolsUntil, phase, since, value } = alert;
  const lastedAt = changedAt + check.forMs;
  const gapsMs = gapsSince(facts, since);
  const about = { check: check.name, labels, since, value, newestValue: value, gapsMs };
  if (phase === 'deferred') {
    const deferredAt = Math.max(lastedAt, coolsUntil) + gapsSince(facts, 0);
    return { kind: 'expression', ...about, firesAt: null, deferredAt };
  }
  const firesAt = firesAtOf(facts, check, alert);
  const waitsFor = firesAt === null ? 'readings' : coolsUntil > lastedAt ? 'cooldown' : undefined;
  return { kind: 'expression', ...about, firesAt, waitsFor, deferredAt: null };
}
