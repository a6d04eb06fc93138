/** Keeps shadow nodes, which send no notifications, out of normal clusters, and normal nodes out of shadow clusters. */

import { isShadowCluster } from '#log/cluster-id.ts';
import type { DaemonOptions } from '../options.ts';
import { StartupError } from '../process/startup-error.ts';

/** Throws a {@link StartupError} if `--shadow` is given for a normal cluster, or is missing for a shadow cluster. */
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
