/** Starts pushing metrics to Graphite, if the command line asks for it. */

import { EXIT } from '#base/exit.ts';
import { startGraphitePush, type GraphitePushModules } from '../metrics/graphite-push.ts';
import type { DaemonOptions } from './options.ts';
import type { Cleanups } from './process/cleanups.ts';
import { StartupError } from './process/startup-error.ts';

type GraphiteOptions = Pick<DaemonOptions, 'cluster' | 'graphite' | 'graphitePrefix' | 'name'>;

/** Throws a {@link StartupError} if the prefix, the cluster name or the node name is not valid in a metric path. */
export function startGraphite(
  { cluster, graphite, graphitePrefix, name }: GraphiteOptions,
  { cleanups, ...modules }: GraphitePushModules & { readonly cleanups: Cleanups },
): void {
  if (graphite === null) return;
  const options = { ...graphite, prefix: graphitePrefix, cluster, node: name };
  const started = startGraphitePush(options, modules);
  if (!started.ok) throw new StartupError(started.message, EXIT.usage);
  cleanups.add('graphite', () => started.push.close());
}
