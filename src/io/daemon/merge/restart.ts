/** The first step of a merge: the order is stored, and the daemon starts again in the same process. */

import { parseAddress } from '../../net/addresses.ts';
import { isShadowCluster } from '../../node/cluster/cluster-id.ts';
import type { MergeVerdict } from '../../ports/peer-list.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import type { NodeAddresses } from '../addresses.ts';
import type { Storage } from '../data/storage.ts';
import type { DaemonOptions, HostPort } from '../options.ts';

/** A shadow would tell production that notifications were sent, and production would send no more. */
export function canMerge(
  { clusterId }: Pick<Storage, 'clusterId'>,
  { clusterId: into }: MergeVerdict,
  { shadow }: Pick<DaemonOptions, 'shadow'>,
): boolean {
  return clusterId !== null && isShadowCluster(into) === shadow;
}

/** Durable when it resolves. */
export async function orderMerge(
  storage: Storage,
  { because: reason, clusterId: into }: MergeVerdict,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<void> {
  const from = storage.clusterId ?? '';
  const { folder } = await storage.beginMerge({ from, into, reason, at: clock.now() });
  logger.warn('merging: this node sets its data aside and joins as a new node', {
    clusterId: into,
    before: from,
    reason,
    oldData: folder,
  });
}

/** Ports that the system has chosen stay the same, because clients know them by now. */
export function optionsAfterRestart(
  options: DaemonOptions,
  { bound }: NodeAddresses,
): DaemonOptions {
  const same = ({ host, port }: HostPort, address: string): HostPort => {
    return { host, port: parseAddress(address)?.port ?? port };
  };
  return {
    ...options,
    http: same(options.http, bound.http),
    peer: same(options.peer, bound.peer),
    carbon: same(options.carbon, bound.carbon),
    pickle: options.pickle && same(options.pickle, bound.pickle ?? ''),
    // It has taken effect, and an empty directory would refuse it.
    standalone: false,
    healing: undefined,
  };
}
