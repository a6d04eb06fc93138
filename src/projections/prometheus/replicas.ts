/**
 * What the replicas of a monitor mean for one label set of a rule.
 *
 * Promise: a replica is taken to have a label set unless it is known to lack it. So a replica that a reload has added
 * or renamed, and every replica before reducer version 9, can delay an end but never cause one.
 */

import type { ReplicaStatus } from '../../commands/evaluation.ts';
import type { RuleAlert, RuleRow } from '../tables/prometheus.ts';

/** For so many intervals Alertmanager keeps the alerts of a Prometheus that has stopped sending them. */
export const KEPT_INTERVALS = 4;

/** A replica that is only slow has one failure until its late result is recorded, so it takes two. */
export function isFailing({ failures }: ReplicaStatus): boolean {
  return failures >= 2;
}

type Lacking = Pick<RuleAlert, 'lackedBy'>;

/** Whether a label set that is in no result goes on, because a replica that had it has only begun to fail. */
export function isHeld(replicas: readonly ReplicaStatus[], lackedBy: readonly string[]): boolean {
  return replicas.some(
    ({ failures, id }) => failures > 0 && failures <= KEPT_INTERVALS && !lackedBy.includes(id),
  );
}

/** Whether the last result of some replica has the label set, so that it is not only held. */
export function isConfirmed({ replicas }: RuleRow, { lackedBy = [] }: Lacking): boolean {
  return replicas?.some(({ failures, id }) => failures === 0 && !lackedBy.includes(id)) ?? true;
}

/**
 * The replicas that lack a label set after an evaluation, sorted. `found` is undefined if no result has the label set.
 * A replica without a result stays as it was.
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

/** An empty list is left out, which is the form that earlier builds read. */
export function withLacking<Item extends object>(
  item: Item & Lacking,
  lackedBy: readonly string[],
): Item & Lacking {
  if (lackedBy.length > 0) return { ...item, lackedBy };
  if (item.lackedBy === undefined) return item;
  const { lackedBy: _before, ...others } = item;
  return others as Item & Lacking;
}
