/**
 * How a node finds its cluster: through addresses of the command line, through etcd, and through
 * stored addresses.
 *
 * Promise: nothing here delays the rest of the daemon, and everything ends with the signal. A node
 * that is not admitted logs the reason and tries again: most reasons are temporary, and an operator
 * can fix the others on either side.
 */

import {
  bootstrapRound,
  NO_VOTE,
  voteOn,
  type BootstrapRecord,
} from '../../node/peer-list/bootstrap.ts';
import type { EtcdDiscovery } from '../../discovery/etcd-discovery.ts';
import { pause } from '../../lib/time/within.ts';
import { LogLimiter } from '../../lib/log-limiter.ts';
import type { TcpTransport } from '../../net/transport.ts';
import type { Node } from '../../node/node.ts';
import { newClusterId } from '../../node/cluster/cluster-id.ts';
import type { BootstrapRequest, BootstrapVote, JoinRequest } from '../../ports/membership.ts';
import type { Clock, Logger, Random } from '../../ports/system.ts';
import type { DaemonOptions } from '../options.ts';
import { StartupError } from '../process/startup-error.ts';

export interface ClusterJoinerOptions {
  /** From `--join`. */
  readonly join: readonly string[];
  /** From `node.json`. */
  readonly remembered: readonly string[];
  /** This node as others may reach it. */
  readonly self: () => JoinRequest;
  /** Whether a cluster that this node creates has only shadows. */
  readonly isShadow: boolean;
  /** See {@link DaemonOptions}. */
  readonly bootstrapExpect: DaemonOptions['bootstrapExpect'];
}

/** Where the vote of this node on who creates the cluster is stored. */
export interface BootstrapStore {
  readonly read: () => BootstrapRecord | undefined;
  /** Durable when it resolves. */
  readonly write: (record: BootstrapRecord) => Promise<void>;
}

export interface ClusterJoinerModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly transport: Pick<TcpTransport, 'askToBootstrap' | 'askToJoin' | 'onBootstrap'>;
  readonly votes: BootstrapStore;
  readonly discovery: EtcdDiscovery | null;
}

/** The cluster that a node without data belongs to from now on. */
export interface FoundMember {
  readonly clusterId: string;
  /** Whether this node creates it. */
  readonly founds: boolean;
}

/** The time between two rounds of join requests. */
const ROUND_MS = 500;
/** How often the reason for which a node is not admitted is logged again. */
const REMIND_MS = 30_000;

export class ClusterJoiner {
  readonly #options: ClusterJoinerOptions;
  readonly #modules: ClusterJoinerModules;
  readonly #limitedLog: LogLimiter;
  /** The node that answered the last request for votes, by address. */
  #voters: ReadonlyMap<string, string> = new Map();
  /** The answer of a member of a later epoch. */
  #superseded: string | null = null;

  constructor(options: ClusterJoinerOptions, modules: ClusterJoinerModules) {
    this.#options = options;
    this.#modules = modules;
    this.#limitedLog = new LogLimiter(modules, REMIND_MS);
  }

  /** A node without any address creates its own cluster. */
  get isAlone(): boolean {
    return this.#options.join.length === 0 && this.#modules.discovery === null;
  }

  /** For a node without data. Rejects with the reason of the signal. */
  async find(signal: AbortSignal): Promise<FoundMember> {
    const { clock, discovery, random } = this.#modules;
    const newId = newClusterId(this.#options.isShadow, random.uuid());
    if (this.isAlone) return { clusterId: newId, founds: true };
    if (discovery !== null) {
      const { nodeId } = this.#options.self();
      const claimed = await discovery.claim(nodeId, newId, signal);
      if (claimed.founder) return { clusterId: claimed.clusterId, founds: true };
    }
    const { bootstrapExpect } = this.#options;
    if (bootstrapExpect !== null) {
      this.#modules.transport.onBootstrap((request) => this.#vote(request));
    }
    let round = 0;
    for (;;) {
      const clusterId = await this.#askAll(await this.#addresses());
      if (clusterId !== null) return { clusterId, founds: false };
      if (bootstrapExpect !== null) {
        const { creator, seen } = await this.#bootstrap(round + 1);
        if (creator === this.#options.self().nodeId) return { clusterId: newId, founds: true };
        round = seen;
      }
      // The pause is random, because two nodes with equal pauses could raise their rounds against
      // each other for ever.
      const jitterMs = bootstrapExpect === null ? 0 : random.next() * ROUND_MS;
      await pause(ROUND_MS + jitterMs, signal, clock);
    }
  }

  /** Lets the nodes of the list vote on which of them creates the cluster. */
  async #bootstrap(
    number: number,
  ): Promise<{ readonly creator: string | null; readonly seen: number }> {
    const { nodeId } = this.#options.self();
    const { join } = this.#options;
    const promised = this.#modules.votes.read()?.promised.number ?? 0;
    const outcome = await bootstrapRound(Math.max(number, promised + 1), {
      self: nodeId,
      ask: (request) => this.#votesOn(request),
      size: () => this.#bootstrapSize(),
    });
    if (outcome.creator === null) {
      const size = this.#bootstrapSize();
      const others = join.filter((address) => this.#nodeAt(address) !== nodeId).join(', ');
      const problem = `a majority of the ${size} empty nodes must agree on which one creates the cluster`;
      this.#logRejection(others, 'retry', problem);
    }
    return outcome;
  }

  #bootstrapSize(): number {
    const { bootstrapExpect, join } = this.#options;
    if (typeof bootstrapExpect === 'number') return bootstrapExpect;
    const listed = join.map((address) => this.#nodeAt(address));
    return new Set([this.#options.self().nodeId, ...listed]).size;
  }

  /** The id of the node at an address. An address that does not answer counts as a node of its own. */
  #nodeAt(address: string): string {
    const { nodeId, peerAddress } = this.#options.self();
    return address === peerAddress ? nodeId : (this.#voters.get(address) ?? address);
  }

  async #votesOn(request: BootstrapRequest): Promise<readonly BootstrapVote[]> {
    const own = await this.#vote(request);
    const voters = new Map<string, string>();
    const asked = (await this.#addresses()).map(async (address) => {
      const vote = await this.#modules.transport.askToBootstrap(address, request);
      if (vote !== null) voters.set(address, vote.nodeId);
      return vote;
    });
    const votes = (await Promise.all(asked)).filter((vote) => vote !== null);
    this.#voters = voters;
    // Several addresses may belong to one node, including this one.
    return [...new Map([...votes, own].map((vote) => [vote.nodeId, vote])).values()];
  }

  async #vote(request: BootstrapRequest): Promise<BootstrapVote> {
    const { votes } = this.#modules;
    const before = votes.read() ?? NO_VOTE;
    const after = voteOn(before, request);
    if (after !== before) await votes.write(after);
    return { nodeId: this.#options.self().nodeId, ...after };
  }

  /** The address of a member that knows a leader, of those that can be reached. */
  async findReachableMember(): Promise<string | null> {
    const asked = (await this.#addresses()).map(async (address) => {
      const answer = await this.#modules.transport.askToJoin(address, this.#options.self());
      if (!answer.ok) throw new Error(answer.message);
      return address;
    });
    return Promise.any(asked).catch(() => null);
  }

  /**
   * For a node with data: announces its present address to the others until there is a leader. Both
   * sides may have new addresses since they were connected, and then only these requests reconnect
   * them. Rejects with a {@link StartupError} when the cluster was recovered elsewhere: old members
   * that found each other would form a second cluster, which would also notify.
   */
  async rejoin(node: Pick<Node, 'status'>, signal: AbortSignal): Promise<void> {
    while (node.status().leader === null && !signal.aborted) {
      // The log may have newer addresses than those that were stored when this process started.
      const logged = node.status().members.map(({ peerAddress }) => peerAddress);
      const addresses = await this.#addresses(logged);
      if (addresses.length > 0) await this.#askAll(addresses);
      else if (this.isAlone) return;
      if (this.#superseded !== null) throw new StartupError(this.#superseded);
      await pause(ROUND_MS, signal, this.#modules.clock).catch(() => undefined);
    }
  }

  /** Keeps the entry of this node in etcd, and reports the other entries to the node. */
  announce(
    node: Pick<Node, 'hint'>,
    { http, peer }: { readonly http: string; readonly peer: string },
  ): void {
    const { discovery } = this.#modules;
    if (discovery === null) return;
    const { name, nodeId } = this.#options.self();
    discovery.announce({ nodeId, name, peerAddress: peer, httpAddress: http });
    discovery.watch((announced) => {
      for (const each of announced) node.hint(each.nodeId, each.peerAddress);
    });
  }

  /** Sets in etcd which cluster new nodes join: this one, if etcd names none or an older epoch. */
  async register(clusterId: string, signal: AbortSignal): Promise<void> {
    const { discovery, logger } = this.#modules;
    if (discovery === null) return;
    const { nodeId } = this.#options.self();
    const claimed = await discovery.claim(nodeId, clusterId, signal);
    if (claimed.clusterId === clusterId) return;
    const restated = await discovery.restate({ nodeId, clusterId }, signal);
    if (!restated.ok) logger.error('etcd lists a different cluster', { problem: restated.message });
  }

  async #addresses(more: readonly string[] = []): Promise<readonly string[]> {
    const { join, remembered, self } = this.#options;
    const own = self();
    const announced = (await this.#modules.discovery?.addresses().catch(() => [])) ?? [];
    const others = announced.filter(({ nodeId }) => nodeId !== own.nodeId);
    const all = [...join, ...others.map(({ peerAddress }) => peerAddress), ...remembered, ...more];
    return [...new Set(all)].filter((address) => address !== '' && address !== own.peerAddress);
  }

  /** The cluster that admits this node, or null when none does at present. */
  async #askAll(addresses: readonly string[]): Promise<string | null> {
    const { transport } = this.#modules;
    const asked = addresses.map(async (address) => {
      const answer = await transport.askToJoin(address, this.#options.self());
      if (answer.ok) return answer.clusterId;
      if (answer.code === 'superseded') this.#superseded = answer.message;
      this.#logRejection(address, answer.code, answer.message);
      throw new Error(answer.message);
    });
    // A list that names only this node leaves nobody to wait for.
    const waits = asked.length === 0 && this.#options.bootstrapExpect !== 'listed';
    if (waits) this.#logRejection('', 'retry', 'no members are registered yet');
    return Promise.any(asked).catch(() => null);
  }

  #logRejection(address: string, code: 'retry' | 'refused' | 'superseded', problem: string): void {
    const key = `${address} ${problem}`;
    if (code !== 'retry')
      this.#limitedLog.error('join request rejected', { address, problem }, key);
    else this.#limitedLog.warn('waiting for the cluster', { address, problem }, key);
  }
}
