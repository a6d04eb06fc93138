/**
 * Finds the other nodes through etcd. etcd decides once which node creates a cluster, and stores the nodes' addresses.
 * This module does not depend on the node: the caller decides how to use an address.
 *
 * A cluster that has formed does not need etcd. While etcd is unreachable, nothing here waits without a limit except
 * `claim` and `restate`, which only etcd can answer and which their signal can abort.
 *
 * The keys hold JSON. They are `/tocsin/<cluster>/identity`, and `/tocsin/<cluster>/members/<node id>` with a lease
 * each.
 */

import type { Clock, Logger } from '../ports/system.ts';
import type { Trouble } from '../ports/troubles.ts';
import { addressBook, watchBook, type Announced } from './address-book.ts';
import { createAnnouncer } from './announcer.ts';
import { openEtcdCalls, type AnswerLimits } from './etcd-calls.ts';
import type { EtcdTlsFiles } from './etcd-connection.ts';
import { claim, restate, type Claimed, type Restated } from './identity.ts';
import { Outage, type Activity } from './outage.ts';
import { parseClusterName, parseEtcdUrls } from './settings.ts';

export interface EtcdDiscoveryOptions {
  /** `URL[,URL]`, as the user wrote it. */
  readonly urls: string;
  /** The name of the cluster. Clusters with different names do not see each other. */
  readonly cluster: string;
  readonly tls?: EtcdTlsFiles | undefined;
  /** How long a dead node stays announced. */
  readonly leaseSeconds?: number;
  readonly answerLimits?: AnswerLimits | undefined;
}

export interface EtcdDiscoveryModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface EtcdDiscovery {
  /**
   * Stores the cluster's identity with this node as its founder, unless an identity exists. Retries until etcd answers.
   * If `signal` aborts, rejects with its reason.
   */
  claim(nodeId: string, freshClusterId: string, signal: AbortSignal): Promise<Claimed>;
  /** Stores the new cluster id after a recovery, so that new nodes join this node's cluster. Retries like `claim`. */
  restate(
    recovered: { readonly nodeId: string; readonly clusterId: string },
    signal: AbortSignal,
  ): Promise<Restated>;
  /** Announces this node from now on. Call it again when an address changes. Never throws. */
  announce(self: Announced): void;
  /** Returns the announced nodes, including this node, sorted by node id. Rejects if etcd does not answer. */
  addresses(): Promise<readonly Announced[]>;
  /**
   * Calls `listener` with the announced nodes, once at the start and after each change, but not while etcd is
   * unreachable. `listener` must not throw. Returns a function that stops the calls.
   */
  watch(listener: (announced: readonly Announced[]) => void): () => void;
  /** Returns this node's present troubles with etcd. */
  troubles(): readonly Trouble[];
  /** Deletes this node's entry. Never rejects, and takes a few seconds at most. */
  withdraw(): Promise<void>;
  /** Withdraws this node, and stops everything else, including running requests. */
  close(): Promise<void>;
}

export type EtcdDiscoveryOpened =
  | { readonly ok: true; readonly discovery: EtcdDiscovery }
  | { readonly ok: false; readonly message: string };

const LEASE_SECONDS = 10;

/** Creates the discovery, or returns an error for invalid settings. It does not check whether etcd is reachable. */
export async function openEtcdDiscovery(
  { urls, cluster, tls = {}, leaseSeconds = LEASE_SECONDS, answerLimits }: EtcdDiscoveryOptions,
  { clock, logger }: EtcdDiscoveryModules,
): Promise<EtcdDiscoveryOpened> {
  const parsed = parseEtcdUrls(urls);
  if (!parsed.ok) return parsed;
  const named = parseClusterName(cluster);
  if (!named.ok) return named;
  const { hosts } = parsed.settings;
  const opened = await openEtcdCalls(parsed.settings, tls, clock, answerLimits);
  if (!opened.ok) return opened;
  const { calls } = opened;
  const identityKey = `/tocsin/${cluster}/identity`;
  const prefix = `/tocsin/${cluster}/members/`;
  const outage = new Outage(hosts, { clock, logger });
  const activity = (): Activity => outage.activity();
  const announcer = createAnnouncer({ prefix, leaseSeconds }, { calls, clock, activity });
  const addresses = addressBook(prefix, { calls, logger });
  const identityModules = { calls, clock, logger, hosts };
  const closed = new AbortController();
  const watches = new Set<() => void>();

  const discovery: EtcdDiscovery = {
    claim: (nodeId, freshClusterId, signal) =>
      claim(
        { key: identityKey, nodeId, clusterId: freshClusterId },
        AbortSignal.any([signal, closed.signal]),
        identityModules,
      ),
    restate: (recovered, signal) =>
      restate(
        { key: identityKey, ...recovered },
        AbortSignal.any([signal, closed.signal]),
        identityModules,
      ),
    announce: (self) => announcer.announce(self),
    addresses,
    watch(listener) {
      const end = watchBook(addresses, listener, { clock, activity: activity() });
      watches.add(end);
      return () => {
        watches.delete(end);
        end();
      };
    },
    troubles: () => outage.troubles(),
    withdraw: () => announcer.withdraw(),
    async close() {
      closed.abort(new Error('discovery is closed'));
      for (const end of watches) end();
      await announcer.withdraw();
      calls.close();
    },
  };
  return { ok: true, discovery };
}
