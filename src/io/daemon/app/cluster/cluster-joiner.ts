/**
 * Finds this node's cluster, using addresses from the command line, from etcd and from `node.json`.
 *
 * The search does not delay the rest of the daemon, and stops when the abort signal fires. If a cluster rejects the
 * node, the node logs the reason and tries again: most reasons are temporary, and an operator can fix the others on
 * either side.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import { pause } from '#base/lib/time/within.ts';
import type { JoinRequest } from '#base/ports/membership.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import { newClusterId } from '#log/cluster-id.ts';
import type { EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import { isRemovalRefusal } from '../../node/cluster/isolation.ts';
import type { Node } from '../../node/node.ts';
import type { FoundCluster } from '../../node/peer-list/creation.ts';
import type { PeerList } from '../../node/peer-list/peer-list.ts';
import type { DaemonOptions } from '../options.ts';
import { StartupError } from '../process/startup-error.ts';

export interface ClusterJoinerOptions {
  /** The addresses given with `--join`. */
  readonly join: readonly string[];
  /** The addresses of other members, as stored in `node.json`. */
  readonly remembered: readonly string[];
  /** Returns the id, name and advertised addresses of this node. */
  readonly self: () => JoinRequest;
  /** Whether a cluster that this node creates is a shadow cluster, which sends no notifications. */
  readonly isShadow: boolean;
  /** See {@link DaemonOptions}. */
  readonly bootstrapExpect: DaemonOptions['bootstrapExpect'];
}

export interface ClusterJoinerModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly peerList: Pick<PeerList, 'find' | 'guard' | 'view'>;
  readonly discovery: EtcdDiscovery | null;
}

/** An address at which a member may listen. */
interface Target {
  readonly address: string;
  /**
   * The ids of the nodes that announced this address in etcd. Empty if the address is also known from another source.
   */
  readonly nodeIds: readonly string[];
}

/** The time between two rounds of join requests. */
const ROUND_MS = 500;
/** How often the same reason for a rejected join request is logged again. */
const REMIND_MS = 30_000;

export class ClusterJoiner {
  readonly #options: ClusterJoinerOptions;
  readonly #modules: ClusterJoinerModules;
  readonly #limitedLog: LogLimiter;
  /** The message with which a member of a later epoch rejected this node, or null if no such member has answered. */
  #superseded: string | null = null;
  /** Why the latest join request failed, with the address that was asked. Null before the first failure. */
  lastRejection: string | null = null;

  constructor(options: ClusterJoinerOptions, modules: ClusterJoinerModules) {
    this.#options = options;
    this.#modules = modules;
    this.#limitedLog = new LogLimiter(modules, REMIND_MS);
  }

  /** Whether this node knows no other address and does not use etcd. Such a node creates its own cluster. */
  get isAlone(): boolean {
    const { join, remembered } = this.#options;
    return join.length + remembered.length === 0 && this.#modules.discovery === null;
  }

  /** Finds the cluster that a node without data should join or create. If `signal` aborts, rejects with its reason. */
  async find(signal: AbortSignal): Promise<FoundCluster> {
    const { clock, discovery, peerList, random } = this.#modules;
    const newId = newClusterId(this.#options.isShadow, random.uuid());
    if (this.isAlone) return { clusterId: newId, founds: true };
    if (this.#options.bootstrapExpect !== null && discovery === null) return peerList.find(signal);
    for (;;) {
      // Claim in every round, because the identity of a lost cluster may be deleted while this node waits.
      const claimed = await discovery?.claim(this.#options.self().nodeId, newId, signal);
      if (claimed?.founder === true) return { clusterId: claimed.clusterId, founds: true };
      const clusterId = await this.#askAll(await this.#targets());
      if (clusterId !== null) return { clusterId, founds: false };
      await pause(ROUND_MS, signal, clock);
    }
  }

  /** Returns the address of any reachable member that knows a leader, or null if there is none. */
  async findReachableMember(): Promise<string | null> {
    const asked = (await this.#targets()).map(async ({ address, nodeIds }) => {
      const answer = await this.#modules.peerList.guard.askToJoin(address, nodeIds);
      // Only a leader answers a join request with the refusal of a removed node.
      if (answer.ok || isRemovalRefusal(answer.message, this.#options.self().nodeId))
        return address;
      throw new Error(answer.message);
    });
    return Promise.any(asked).catch(() => null);
  }

  /**
   * Sends the current address of a node that already has data to the other members, until the node knows a leader. Both
   * sides may have changed their addresses since they were last connected, and then only these requests reconnect them.
   *
   * Rejects with a {@link StartupError} if the cluster was recovered elsewhere. Otherwise old members that found each
   * other would form a second cluster, which would also send notifications.
   */
  async rejoin(node: Pick<Node, 'onRefused' | 'status'>, signal: AbortSignal): Promise<void> {
    while (node.status().leader === null && !signal.aborted) {
      // The log may have newer addresses than were stored when this process started.
      const logged = node.status().members.map(({ peerAddress }) => peerAddress);
      const targets = await this.#targets(logged);
      if (targets.length > 0) await this.#askAll(targets, node);
      else if (this.isAlone) return;
      // If the peer list defines the desired membership, a superseded node merges into the recovered cluster instead of
      // exiting.
      const merges = this.#modules.peerList.view()?.isWanted === true;
      if (this.#superseded !== null && !merges) throw new StartupError(this.#superseded);
      await pause(ROUND_MS, signal, this.#modules.clock).catch(() => undefined);
    }
  }

  /** Keeps this node and its cluster registered in etcd, and passes the registered addresses to `node` as hints. */
  announce(
    node: Pick<Node, 'hint' | 'status' | 'troubles'>,
    { http, peer }: { readonly http: string; readonly peer: string },
  ): void {
    const { discovery } = this.#modules;
    if (discovery === null) return;
    const { name, nodeId } = this.#options.self();
    discovery.announce({ nodeId, name, peerAddress: peer, httpAddress: http }, () => {
      const { clusterId, leader } = node.status();
      const isRemoved = node.troubles().some(({ kind }) => kind === 'removed');
      return { clusterId, hasLeader: leader !== null, isRemoved };
    });
    discovery.watch((announced) => {
      for (const each of announced) node.hint(each.nodeId, each.peerAddress);
    });
  }

  async #targets(more: readonly string[] = []): Promise<readonly Target[]> {
    const { join, remembered, self } = this.#options;
    const own = self();
    const announced = (await this.#modules.discovery?.addresses().catch(() => [])) ?? [];
    const others = announced.filter(({ nodeId }) => nodeId !== own.nodeId);
    const known = [...join, ...remembered, ...more];
    const announcersOf = (address: string): readonly string[] =>
      others.filter(({ peerAddress }) => peerAddress === address).map(({ nodeId }) => nodeId);
    return [...new Set([...known, ...others.map(({ peerAddress }) => peerAddress)])]
      .filter((address) => address !== '' && address !== own.peerAddress)
      .map((address) => ({
        address,
        nodeIds: known.includes(address) ? [] : announcersOf(address),
      }));
  }

  /**
   * Asks all `targets` to admit this node, and passes their refusals to `node`. Returns the id of the first cluster
   * that admits this node, or null if none does.
   */
  async #askAll(
    targets: readonly Target[],
    node?: Pick<Node, 'onRefused'>,
  ): Promise<string | null> {
    const { guard } = this.#modules.peerList;
    const asked = targets.map(async ({ address, nodeIds }) => {
      const answer = await guard.askToJoin(address, nodeIds);
      if (answer.ok) return answer.clusterId;
      if (answer.code === 'superseded') this.#superseded = answer.message;
      if (answer.code === 'refused') node?.onRefused(answer.message);
      this.#logRejection(address, answer.code, answer.message);
      throw new Error(answer.message);
    });
    // If the peer list names only this node, there is no other member to wait for.
    const waits = asked.length === 0 && this.#options.bootstrapExpect !== 'listed';
    if (waits) this.#logRejection('', 'retry', 'no members are registered yet');
    return Promise.any(asked).catch(() => null);
  }

  #logRejection(address: string, code: 'retry' | 'refused' | 'superseded', problem: string): void {
    this.lastRejection = address === '' ? problem : `${address}: ${problem}`;
    const key = `${address} ${problem}`;
    if (code !== 'retry')
      this.#limitedLog.error('join request rejected', { address, problem }, key);
    else this.#limitedLog.warn('waiting for the cluster', { address, problem }, key);
  }
}
