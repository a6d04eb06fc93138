/** Creates the part that finds a cluster for this node, with the addresses that it can ask. */

import type { BootstrapRecord } from '../../node/peer-list/bootstrap.ts';
import type { EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import type { TcpTransport } from '../../net/transport.ts';
import { emptyClusterId } from '../../node/cluster/cluster-id.ts';
import type { JoinRequest } from '../../ports/membership.ts';
import type { Logger } from '../../ports/system.ts';
import { ClusterJoiner } from './cluster-joiner.ts';
import type { DaemonOptions } from '../options.ts';
import type { Storage } from '../data/storage.ts';
import { realClock, realRandom } from '../process/system-ports.ts';

export interface JoinerModules {
  readonly storage: Storage;
  readonly transport: TcpTransport;
  readonly discovery: EtcdDiscovery | null;
  readonly logger: Logger;
  /** The address of this node for others, once its ports are bound. */
  readonly addresses: () => { readonly http: string; readonly peer: string };
}

export function createJoiner(
  { bootstrapExpect, join, name, shadow }: DaemonOptions,
  { addresses, discovery, logger, storage, transport }: JoinerModules,
): ClusterJoiner {
  const { nodeId, others } = storage.file.facts;
  const votes = {
    read: () => storage.file.facts.bootstrap,
    write: (bootstrap: BootstrapRecord) => storage.file.change({ bootstrap }),
  };
  const self = (): JoinRequest => {
    const { http, peer } = addresses();
    const clusterId = storage.clusterId ?? emptyClusterId(shadow);
    return { nodeId, name, peerAddress: peer, httpAddress: http, clusterId };
  };
  const remembered = others.map(({ address }) => address);
  return new ClusterJoiner(
    { join, remembered, self, isShadow: shadow, bootstrapExpect },
    { clock: realClock, random: realRandom, logger, transport, discovery, votes },
  );
}
