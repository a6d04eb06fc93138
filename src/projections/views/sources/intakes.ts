/** Implements `AlertSource` for intakes. An open alert fires or is deferred, and is never pending. */

import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, sameLabels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { entries, pagesOf } from '#state/store/table.ts';
import type { OpenAlert } from '#state/tables/intakes.ts';
import { censusOfTable, hasWaiting, NO_ALERTS, ONE_DEFERRED, type Phased } from './phase-counts.ts';
import type { AlertSource, WaitingAlert } from './source.ts';

function alertsOf({ isDeferred }: OpenAlert): readonly Phased[] {
  return isDeferred ? ONE_DEFERRED : NO_ALERTS;
}

/** Yields the deferred alerts. It skips the pages that have no such alert, and yields undefined for each page. */
function* waiting({ intakeAlerts }: State): Generator<WaitingAlert | undefined> {
  for (const page of pagesOf(intakeAlerts)) {
    yield;
    if (!hasWaiting(page, alertsOf)) continue;
    for (const { intake, isDeferred, labels, since } of page.rows) {
      if (!isDeferred) continue;
      const waits = { since, firesAt: null, deferredAt: since, gapsMs: 0 };
      yield { kind: 'intake', check: intake, labels, value: null, newestValue: 1, ...waits };
    }
  }
}

export const INTAKES: AlertSource = {
  waiting,
  // The labels of an item of a list do not give its id. So this searches, but only among the deferred alerts.
  waitingWith({ state }, labels) {
    if (labelValue(labels, INTAKE_LABEL) === '') return undefined;
    for (const alert of waiting(state)) if (alert && sameLabels(alert.labels, labels)) return alert;
    return undefined;
  },
  ...censusOfTable(({ intakeAlerts }) => intakeAlerts, alertsOf),
  *firing({ intakeAlerts }) {
    for (const [, row] of entries(intakeAlerts)) yield row.isDeferred ? undefined : row.labels;
  },
};
