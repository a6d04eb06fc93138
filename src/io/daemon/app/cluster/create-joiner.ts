/** Creates the parts that find a cluster for this node and follow its list of peers. */

import type { JoinRequest } from '#base/ports/membership.ts';
import { LABEL_LENGTH_MAX, type PeerListNetwork, type Verdict } from '#base/ports/peer-list.ts';
import type { Logger } from '#base/ports/system.ts';
import { emptyClusterId } from '#log/cluster-id.ts';
import type { EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import { resolveAll } from '../../net/survey.ts';
import type { TcpTransport } from '../../net/transport.ts';
import { PeerList } from '../../node/peer-list/peer-list.ts';
import type { NodeAddresses } from '../addresses.ts';
import type { Storage } from '../data/storage.ts';
import type { DaemonOptions } from '../options.ts';
import { realClock, realRandom } from '../process/system-ports.ts';
import { ClusterJoiner } from './cluster-joiner.ts';
import { confirmRestore } from './restored-start.ts';

export interface JoinerModules {
  readonly storage: Storage;
  readonly transport: TcpTransport;
  readonly discovery: EtcdDiscovery | null;
  readonly logger: Logger;
  /** The addresses of this node. They are valid once its ports are bound. */
  readonly addresses: NodeAddresses;
}

export interface ClusterParts {
  readonly joiner: ClusterJoiner;
  readonly peerList: PeerList;
  /**
   * Asks the named nodes, before a node with data may send notifications. Returns null if the node should start as a
   * member of its cluster. Rejects with a `StartupError` if a restored node must not start.
   */
  readonly beforeStart: (signal: AbortSignal) => Promise<Verdict | null>;
}

export function createJoiner(
  options: DaemonOptions,
  { addresses, discovery, logger, storage, transport }: JoinerModules,
): ClusterParts {
  const { bootstrapExpect, clusterLabel = '', join, listsOnlySelf = false, name, shadow } = options;
  const { nodeId, others } = storage.file.facts;
  const self = (): JoinRequest => {
    // Without `--advertise`, keep a wildcard address as it is. The peer replaces it with the source address of the
    // connection.
    const { http, peer } = options.advertise === null ? addresses.bound : addresses.advertised();
    const clusterId = storage.clusterId ?? emptyClusterId(shadow);
    return { nodeId, name, peerAddress: peer, httpAddress: http, clusterId };
  };
  const remembered = others.map(({ address }) => address);
  const network: PeerListNetwork = {
    resolve: (address) => resolveAll(address, realClock),
    survey: (address, asker) => transport.survey(address, asker),
    askToJoin: (address, applicant) => transport.askToJoin(address, applicant),
    askToBootstrap: (address, request) => transport.askToBootstrap(address, request),
  };
  const system = { clock: realClock, random: realRandom, logger };
  const peerList = new PeerList(
    {
      addresses: join,
      expect: discovery === null ? bootstrapExpect : null,
      forcesRecovery: listsOnlySelf,
      isShadow: shadow,
      // Truncate the label: `tocsin alertmanager` accepts labels that are too long for a survey message.
      label: clusterLabel.slice(0, LABEL_LENGTH_MAX).toWellFormed(),
      mergesInto: storage.merges.at(-1)?.into,
      self,
    },
    { ...system, network, store: storage.file },
  );
  transport.answerWith(peerList);
  const joiner = new ClusterJoiner(
    { join, remembered, self, isShadow: shadow, bootstrapExpect },
    { ...system, discovery, peerList },
  );
  const beforeStart = async (signal: AbortSignal): Promise<Verdict | null> => {
    // A start without any address can ask nobody, so a later start must still ask.
    if (storage.file.facts.isRestored === true && !joiner.isAlone) {
      const { http: httpAddress, peer: peerAddress } = addresses.advertised();
      const undecided = { clusterId: '', hasLeader: false, isRemoved: false };
      discovery?.announce({ nodeId, name, peerAddress, httpAddress }, () => undecided);
      // `tocsin restore` records no release. The first node that runs on the data does.
      const hasWorked = storage.file.facts.release !== undefined;
      const start = { dataDirectory: options.dataDirectory, hasWorked, join, self: self() };
      await confirmRestore(start, { ...system, discovery, network }, signal);
      await storage.file.change({ isRestored: false });
    }
    return peerList.beforeStart(signal);
  };
  return { joiner, peerList, beforeStart };
}
