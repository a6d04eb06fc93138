/** Begins a merge: records it on disk, and prepares the daemon to restart within the same process. */

import { parseAddress } from '#base/lib/net/addresses.ts';
import type { MergeVerdict } from '#base/ports/peer-list.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { isShadowCluster } from '#log/cluster-id.ts';
import type { NodeAddresses } from '../addresses.ts';
import type { Storage } from '../data/storage.ts';
import type { DaemonOptions, HostPort } from '../options.ts';

/**
 * Whether this node may merge into the cluster of a verdict. Shadows and normal clusters never merge: a shadow would
 * import notifications as sent, and the normal cluster would then not send them.
 */
export function canMerge(
  { clusterId }: Pick<Storage, 'clusterId'>,
  { clusterId: into }: MergeVerdict,
  { shadow }: Pick<DaemonOptions, 'shadow'>,
): boolean {
  return clusterId !== null && isShadowCluster(into) === shadow;
}

/** Records the merge durably, and logs it. */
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

/**
 * Returns the options for the restarted daemon. Ports that the system chose stay the same, because clients know them by
 * now.
 */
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
    // `--standalone` has already taken effect, and it would be refused on an empty directory.
    standalone: false,
    healing: undefined,
  };
}
