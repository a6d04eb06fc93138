/**
 * Finds the other nodes through etcd. etcd decides once which node creates a cluster, and stores the nodes' addresses.
 * This module does not depend on the node: the caller decides how to use an address.
 *
 * A cluster that has formed does not need etcd. While etcd is unreachable, nothing here waits without a limit except
 * `claim`, which only etcd can answer and which its signal can abort.
 *
 * The keys hold JSON. They are `/tocsin/<cluster>/identity`, and `/tocsin/<cluster>/members/<node id>` with a lease
 * each.
 */

import type { Clock, Logger } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { addressBook, watchBook, type Announced } from './address-book.ts';
import { createAnnouncer } from './announcer.ts';
import { openEtcdCalls, type AnswerLimits } from './etcd-calls.ts';
import type { EtcdTlsFiles } from './etcd-connection.ts';
import { IdentityKey, type Claimed, type Standing } from './identity.ts';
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
  /** How long a fault must last to be reported as a trouble. */
  readonly troubleAfterMs?: number;
  readonly answerLimits?: AnswerLimits | undefined;
}

export interface EtcdDiscoveryModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface EtcdDiscovery {
  /**
   * Returns the cluster's identity. If etcd has neither an identity nor members, stores an identity with this node as
   * its founder. Returns null if this node can only ask the announced members. Retries until etcd answers. If `signal`
   * aborts, rejects with its reason.
   */
  claim(nodeId: string, freshClusterId: string, signal: AbortSignal): Promise<Claimed | null>;
  /**
   * Announces this node from now on, and keeps the cluster's identity in etcd. Call it again when an address changes.
   * Never throws.
   */
  announce(self: Announced, standing: () => Standing): void;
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
  /** Withdraws this node, and stops all watches and requests. Abort the signal of a running `claim` first. */
  close(): Promise<void>;
}

export type EtcdDiscoveryOpened =
  | { readonly ok: true; readonly discovery: EtcdDiscovery }
  | { readonly ok: false; readonly message: string };

const LEASE_SECONDS = 10;

/** A restart of etcd, or an election in etcd, takes less than this. */
const TROUBLE_AFTER_MS = 10_000;

/** Creates the discovery, or returns an error for invalid settings. It does not check whether etcd is reachable. */
export async function openEtcdDiscovery(
  { urls, cluster, tls = {}, answerLimits, ...times }: EtcdDiscoveryOptions,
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
  const { leaseSeconds = LEASE_SECONDS, troubleAfterMs = TROUBLE_AFTER_MS } = times;
  const prefix = `/tocsin/${cluster}/members/`;
  const outage = new Outage({ hosts, troubleAfterMs }, clock);
  const activity = (): Activity => outage.activity();
  const addresses = addressBook(prefix, { calls, logger });
  // Members announce themselves three times during a lease, so half a lease is enough for one announcement.
  const restoreMs = (leaseSeconds * 1_000) / 2;
  const identity = new IdentityKey(
    { key: `/tocsin/${cluster}/identity`, hosts, restoreMs, troubleAfterMs },
    { calls, clock, logger, addresses, activity },
  );
  const announcer = createAnnouncer({ prefix, leaseSeconds }, { calls, clock, identity, activity });
  let isMember = false;
  const watches = new Set<() => void>();

  const discovery: EtcdDiscovery = {
    claim: (nodeId, freshClusterId, signal) => identity.claim(nodeId, freshClusterId, signal),
    announce(self, standing) {
      isMember = standing().clusterId !== '';
      announcer.announce(self, standing);
    },
    addresses,
    watch(listener) {
      const end = watchBook(addresses, listener, { clock, activity: activity() });
      watches.add(end);
      return () => {
        watches.delete(end);
        end();
      };
    },
    troubles: () => [...outage.troubles(isMember), ...identity.troubles()],
    withdraw: () => announcer.withdraw(),
    async close() {
      for (const end of watches) end();
      await announcer.withdraw();
      calls.close();
    },
  };
  return { ok: true, discovery };
}
