/**
 * The header with which a notification names the cluster that sends it. An intake refuses the id of its own cluster.
 * Otherwise a channel that points at an intake would cause notifications without end.
 */

import type { Delivery } from '../ports/notifier.ts';

export const CLUSTER_HEADER = 'tocsin-cluster';

export function clusterHeaderOf({ idempotencyKey }: Delivery): Readonly<Record<string, string>> {
  // An idempotency key begins with the id of the cluster.
  const [clusterId = ''] = idempotencyKey.split('/', 1);
  return { [CLUSTER_HEADER]: clusterId };
}
