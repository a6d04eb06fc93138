/**
 * A gauge for the URLs of `prometheus` monitors that fail while another URL of the same monitor gives results. All
 * members show the same values.
 */

import { linkOf, urlsById } from '#base/lib/replica-urls.ts';
import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import { isFailing } from '#fold/sources/prometheus/replicas.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { ruleStatus } from '#views/prometheus/views.ts';
import type { MetricSet } from './metric-set.ts';

export type FailingReplica = Readonly<Record<'monitor' | 'url', string>>;

const SHOWN_MAX = 100;

export function* failingReplicas(state: State): Interruptible<readonly FailingReplica[]> {
  const found = new Map<string, FailingReplica>();
  for (const [ruleId, { monitor, urls }] of ruleIndexOf(state).rules) {
    yield;
    for (const { id } of ruleStatus(state, ruleId)?.replicas?.filter(isFailing) ?? []) {
      const key = `${id} ${monitor}`;
      const url = found.has(key) ? undefined : urlsById(urls).get(id);
      if (url !== undefined) found.set(key, { monitor, url: linkOf(url) });
    }
  }
  return [...found.values()].slice(0, SHOWN_MAX);
}

export function replicaGauges(read: () => readonly FailingReplica[], metrics: MetricSet): void {
  metrics.readGauge(
    'tocsin_replica_failing',
    `1 for each of the first ${SHOWN_MAX} URLs of Prometheus monitors that gave no result for a rule twice in a row, while another URL gave one.`,
    ['monitor', 'url'],
    () => read().map((labels) => [labels, 1]),
  );
}
