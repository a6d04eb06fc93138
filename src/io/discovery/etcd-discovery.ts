/**
 * Finds the other nodes through etcd.
 *
 * Promise: etcd decides once which node creates a cluster, and stores addresses. A cluster that has
 * formed does not need it: when etcd is unreachable, nothing here throws or waits without a limit,
 * except for two calls that only etcd can answer, and their signals end those. Boundary: it does
 * not depend on the node; the caller decides how to use an address.
 *
 * Keys, as JSON: `/tocsin/<cluster>/identity` and, each under a lease, `/tocsin/<cluster>/members/<node id>`.
 */

import type { Clock, Logger } from '../ports/system.ts';
import { addressBook, watchBook, type Announced } from './address-book.ts';
import { createAnnouncer } from './announcer.ts';
import { openEtcdCalls, type AnswerLimits } from './etcd-calls.ts';
import type { EtcdTlsFiles } from './etcd-connection.ts';
import { claim, restate, type Claimed, type Restated } from './identity.ts';
import { outageLog } from './outage.ts';
import { parseClusterName, parseEtcdUrls } from './settings.ts';

export interface EtcdDiscoveryOptions {
  /** `URL[,URL]`, as the user wrote it. */
  readonly urls: string;
  /** Clusters of different names do not see one another. */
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
   * Creates the identity of the cluster with this node as its founder, unless one exists. Tries
   * until etcd answers; rejects with the reason of `signal` when that is aborted.
   */
  claim(nodeId: string, freshClusterId: string, signal: AbortSignal): Promise<Claimed>;
  /** After a recovery: new nodes are to join this node's cluster. Tries as `claim` does. */
  restate(
    recovered: { readonly nodeId: string; readonly clusterId: string },
    signal: AbortSignal,
  ): Promise<Restated>;
  /** Announces this node from now on; call it again when an address has changed. Never throws. */
  announce(self: Announced): void;
  /**
   * The announced nodes, including this one, sorted by node id. Rejects when etcd does not answer.
   */
  addresses(): Promise<readonly Announced[]>;
  /**
   * Calls `listener` with the announced nodes, at first and after each change, until the returned
   * function is called. While etcd is unreachable the listener is not called. The listener may not
   * throw.
   */
  watch(listener: (announced: readonly Announced[]) => void): () => void;
  /** Deletes this node's entry. Never rejects, and takes seconds at most. */
  withdraw(): Promise<void>;
  /** Withdraws, and ends everything else, including running requests. */
  close(): Promise<void>;
}

export type EtcdDiscoveryOpened =
  | { readonly ok: true; readonly discovery: EtcdDiscovery }
  | { readonly ok: false; readonly message: string };

const LEASE_SECONDS = 10;

/** Refuses invalid settings; it does not check whether etcd is reachable. */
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
  const activity = outageLog(hosts, { clock, logger });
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
