/** The invariant of intakes. */

import { fingerprint } from '../../../src/commands/labels.ts';
import { intakeOriginOf } from '../../../src/projections/fold/alerting/life-cycle/shared-alerts.ts';
import { intakesOf, openAlertKey } from '../../../src/projections/fold/state/config/intakes.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';

/** 21. Only a configured intake has rows. It counts its open alerts, and each of them fires its own alert or is deferred. */
export function* faultsOfIntakes(state: State): Generator<string> {
  const counts = new Map<string, number>();
  for (const [key, { id, intake, isDeferred, labels }] of entries(state.intakeAlerts)) {
    counts.set(intake, (counts.get(intake) ?? 0) + 1);
    if (key !== openAlertKey(intake, id)) yield `the open alert ${key} has another intake or id`;
    const alert = get(state.alerts, fingerprint(labels));
    const fires = alert?.resolved === false && intakeOriginOf(alert)?.intakeId === id;
    if (fires === isDeferred) yield `the open alert ${key} must either fire or be deferred`;
  }
  for (const name of new Set([
    ...counts.keys(),
    ...[...entries(state.intakes)].map(([each]) => each),
  ])) {
    if (!intakesOf(state).has(name)) yield `the intake ${name} is not in the configuration`;
    if (get(state.intakes, name)?.open !== (counts.get(name) ?? 0))
      yield `the intake ${name} miscounts its open alerts`;
  }
}
