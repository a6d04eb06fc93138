/**
 * Combines the results of several Prometheus replicas for one label set of a rule.
 *
 * A replica is assumed to have a label set unless it is known to lack it. So a replica about which nothing is recorded
 * can delay a resolution, but never cause one. That applies to replicas that a reload has added or renamed, and to all
 * replicas before reducer version 9.
 */

import type { ReplicaStatus } from '#commands/input/evaluation.ts';
import type { RuleAlert, RuleRow } from '#state/tables/prometheus.ts';

/**
 * The number of evaluation intervals for which Alertmanager keeps the alerts of a Prometheus that has stopped sending
 * them.
 */
export const KEPT_INTERVALS = 4;

/**
 * Whether a replica counts as failing. That takes two failures, because a replica that is merely slow has one failure
 * until its late result is recorded.
 */
export function isFailing({ failures }: ReplicaStatus): boolean {
  return failures >= 2;
}

type Lacking = Pick<RuleAlert, 'lackedBy'>;

/**
 * Whether to keep a label set that is in no result, because a replica that had it has been failing for only a few
 * intervals.
 */
export function awaitsReplica(
  replicas: readonly ReplicaStatus[],
  lackedBy: readonly string[],
): boolean {
  return replicas.some(
    ({ failures, id }) => failures > 0 && failures <= KEPT_INTERVALS && !lackedBy.includes(id),
  );
}

/**
 * Whether a healthy replica returned the label set in its last result, as opposed to the label set being kept for a
 * failing replica.
 */
export function isConfirmed({ replicas }: RuleRow, { lackedBy = [] }: Lacking): boolean {
  return replicas?.some(({ failures, id }) => failures === 0 && !lackedBy.includes(id)) ?? true;
}

/**
 * Returns the sorted ids of the replicas that lack a label set after an evaluation. `found` is undefined if no replica
 * returned the label set. A replica that did not answer keeps its previous status.
 */
export function lackingReplicas(
  replicas: readonly ReplicaStatus[],
  found: Lacking | undefined,
  lackedBefore: readonly string[],
): readonly string[] {
  const others = replicas
    .filter(({ failures, id }) => (failures > 0 ? lackedBefore.includes(id) : found === undefined))
    .map(({ id }) => id);
  return [...(found?.lackedBy ?? []), ...others].sort();
}

/** Returns `item` with `lackedBy` set. An empty list is omitted, so that earlier builds can read the item. */
export function withLacking<Item extends object>(
  item: Item & Lacking,
  lackedBy: readonly string[],
): Item & Lacking {
  if (lackedBy.length > 0) return { ...item, lackedBy };
  if (item.lackedBy === undefined) return item;
  const { lackedBy: _before, ...others } = item;
  return others as Item & Lacking;
}
