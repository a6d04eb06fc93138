/**
 * Implements `AlertSource` for Prometheus rules. There is one alert for each label set, however many rules produce it.
 */

import { fingerprint } from '#commands/labels.ts';
import { entries } from '#state/store/table.ts';
import type { LabelSet } from '#state/tables/prometheus.ts';
import { waitingSet, waitingSets, type WaitingSet } from '../prometheus/views.ts';
import { censusOfTable, type Phased } from './phase-counts.ts';
import type { AlertSource, WaitingAlert } from './source.ts';

export const PROMETHEUS_RULES: AlertSource = {
  *waiting(state) {
    for (const set of waitingSets(state)) yield set && waitingOf(set);
  },
  waitingWith({ state }, labels) {
    const set = state.labelSets.size === 0 ? undefined : waitingSet(state, fingerprint(labels));
    return set && waitingOf(set);
  },
  ...censusOfTable(({ labelSets }) => labelSets, alertsOfSet),
  *firing({ labelSets }) {
    for (const [, { alerts, labels }] of entries(labelSets)) {
      yield alerts.some(({ phase }) => phase === 'firing') ? labels : undefined;
    }
  },
};

/** Returns the one alert of a label set. If several rules produce the label set, the most advanced phase counts. */
function alertsOfSet({ alerts }: LabelSet): readonly Phased[] {
  if (alerts.length < 2) return alerts;
  const inPhase = (phase: Phased['phase']) => alerts.find((each) => each.phase === phase);
  return [inPhase('firing') ?? inPhase('deferred') ?? inPhase('pending') ?? []].flat();
}

function waitingOf(set: WaitingSet): WaitingAlert {
  const { firesAt, gapsMs, isDeferred, labels, rule, since, value } = set;
  const waits = isDeferred ? { firesAt: null, deferredAt: firesAt } : { firesAt, deferredAt: null };
  const values = { value, newestValue: value ?? 0 };
  return { kind: 'rule', check: rule.name, labels, since, gapsMs, ...values, ...waits };
}
