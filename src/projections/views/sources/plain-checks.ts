/** Implements `AlertSource` for plain checks, which have one alert for each breach. */

import type { Check } from '#commands/config/config.ts';
import { valueOfBreach } from '#fold/alerting/alerts/values.ts';
import { phaseOfBreach } from '#fold/sources/series/breaches.ts';
import { alertLabels, checkKey, checksOf } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import { pagesIn, rowAt, rowsOf } from '#state/store/paged-table.ts';
import { breachOf, isDeferred, type Breach } from '#state/tables/series.ts';
import { firesAt } from '#state/time/gaps.ts';
import { checkOfAlert, isPlain } from '../conditions/check-of-alert.ts';
import { countPages } from './phase-counts.ts';
import type { AlertSource, WaitingAlert } from './source.ts';

export const PLAIN_CHECKS: AlertSource = {
  *waiting(state) {
    for (const [check, id, breach] of breachesOf(state)) {
      yield breach.firesAt === 0 ? undefined : waitingOf(state, check, id, breach);
    }
  },
  waitingWith(view, labels) {
    const { state } = view;
    const found = checkOfAlert(state.config?.command.config, labels);
    if (found === undefined || !isPlain(found.check)) return undefined;
    const id = view.seriesId(found.values[0] ?? '');
    const checkId = state.facts.checkIds[checkKey(found.check)] ?? 0;
    const breach = id < 0 ? undefined : breachOf(rowAt(state.breaches, id), checkId);
    if (breach === undefined || breach.firesAt === 0) return undefined;
    return waitingOf(state, found.check, id, breach);
  },
  countWaiting: ({ breaches }) =>
    countPages(
      Array.from(pagesIn(breaches), ([, page]) => page),
      (row) => row.map((breach) => ({ phase: phaseOfBreach(breach) })),
    ),
  hasWaitingChanged: (before, after) => before.breaches !== after.breaches,
  *firing(state) {
    for (const [check, id, breach] of breachesOf(state)) {
      yield breach.firesAt === 0 ? alertLabels(check, nameOf(state, id)) : undefined;
    }
  },
};

/** Yields every breach with its check and its series id, in the order of series ids. */
function* breachesOf(state: State): Generator<readonly [Check, series: number, Breach]> {
  const { byId } = checksOf(state.config, state.facts);
  // oxlint-disable-next-line walks/interruptible -- the callers yield at each breach
  for (const [id, breaches] of rowsOf(state.breaches)) {
    for (const breach of breaches) {
      const check = byId.get(breach.checkId)?.check;
      if (check !== undefined) yield [check, id, breach];
    }
  }
}

function nameOf({ series }: State, id: number): string {
  const name = rowAt(series, id);
  if (name === undefined) throw new Error(`series ${id} is in breach and has no name`);
  return name;
}

function waitingOf(state: State, check: Check, id: number, breach: Breach): WaitingAlert {
  const { gapsMs = 0, since, value } = breach;
  const labels = alertLabels(check, nameOf(state, id));
  const newestValue = valueOfBreach(state, breach, rowAt(state.values, id));
  const waits = isDeferred(breach)
    ? { firesAt: null, deferredAt: since + gapsMs + check.forMs }
    : { firesAt: firesAt(state.facts, breach), deferredAt: null };
  return { kind: 'plain', check: check.name, labels, since, value, newestValue, gapsMs, ...waits };
}
