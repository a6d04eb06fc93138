/** Prevents connections between a shadow and clusters that send notifications. */

import { isShadowCluster } from '../../node/cluster/cluster-id.ts';
import type { DaemonOptions } from '../options.ts';
import { StartupError } from '../process/startup-error.ts';

/**
 * Shadows and other nodes are never members of one cluster. Throws a
 * {@link StartupError} when `--shadow` does not fit the cluster.
 */
export function checkShadow(
  clusterId: string,
  { dataDirectory, shadow }: Pick<DaemonOptions, 'dataDirectory' | 'shadow'>,
): void {
  if (isShadowCluster(clusterId) === shadow) return;
  const problem = shadow
    ? `cluster ${clusterId} is not a shadow, but --shadow was given: start it without --shadow, or ` +
      'give the shadow a --data-dir and a --cluster of its own'
    : `cluster ${clusterId} is a shadow and sends no notifications: start it with --shadow, or give the ` +
      'node another --data-dir and --cluster';
  throw new StartupError(`${dataDirectory}: ${problem}.`);
}
