/** Opens discovery through etcd, if the command line asks for it. */

import { EXIT } from '#base/exit.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { openEtcdDiscovery, type EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import type { DaemonOptions } from '../options.ts';
import type { Cleanups } from '../process/cleanups.ts';
import { StartupError } from '../process/startup-error.ts';

export interface DiscoveryModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly cleanups: Cleanups;
}

/** Returns null without `--etcd`. Rejects with a {@link StartupError} if the value of the flag is invalid. */
export async function openDiscovery(
  { cluster, etcd, etcdTls: tls }: Pick<DaemonOptions, 'cluster' | 'etcd' | 'etcdTls'>,
  { clock, logger, cleanups }: DiscoveryModules,
): Promise<EtcdDiscovery | null> {
  if (etcd === null) return null;
  const opened = await openEtcdDiscovery({ urls: etcd, cluster, tls }, { clock, logger });
  if (!opened.ok) throw new StartupError(opened.message, EXIT.usage);
  const { discovery } = opened;
  cleanups.add('discovery', () => discovery.close());
  return discovery;
}
