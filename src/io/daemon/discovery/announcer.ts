/**
 * Keeps this node announced in etcd for as long as it runs. It never throws.
 *
 * Each round repairs a lost lease, a deleted or changed key, and an outdated address, so other nodes see the correct
 * entry or none. It first restores the cluster's identity. The entry of a dead node disappears when its lease expires,
 * and a node that was removed from its cluster deletes its entry.
 */

import { within } from '#base/lib/time/within.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Announced } from './address-book.ts';
import type { EtcdCalls } from './etcd-calls.ts';
import type { IdentityKey, Standing } from './identity.ts';
import type { Activity } from './outage.ts';
import { repeat } from './repeat.ts';

export interface AnnouncerOptions {
  /** A node's key is this prefix followed by the node id. */
  readonly prefix: string;
  readonly leaseSeconds: number;
}

export interface AnnouncerModules {
  readonly calls: EtcdCalls;
  readonly clock: Clock;
  readonly identity: Pick<IdentityKey, 'restore'>;
  /** Creates the activity that reports outages. Called each time announcing begins. */
  readonly activity: () => Activity;
}

export interface Announcer {
  announce(self: Announced, standing: () => Standing): void;
  /** Removes this node's entry from etcd. Resolves within a bounded time, even if etcd does not answer. */
  withdraw(): Promise<void>;
}

/** The pause after a failed request. */
const RETRY_MS = 1_000;

/** How long a stopping node waits for etcd to remove its entry. If that fails, the lease expires soon anyway. */
const WITHDRAW_MS_MAX = 3_000;

export function createAnnouncer(options: AnnouncerOptions, modules: AnnouncerModules): Announcer {
  let running: Running | null = null;
  return {
    announce(self, standing) {
      if (running === null) running = keepAnnounced(self, standing, options, modules);
      else running.announce(self, standing);
    },
    async withdraw() {
      const ending = running;
      running = null;
      if (ending === null) return;
      await settles(within(ending.end(), WITHDRAW_MS_MAX, modules.clock));
    },
  };
}

interface Running {
  announce(self: Announced, standing: () => Standing): void;
  end(): Promise<void>;
}

function keepAnnounced(
  first: Announced,
  firstStanding: () => Standing,
  { prefix, leaseSeconds }: AnnouncerOptions,
  { calls, clock, identity, activity }: AnnouncerModules,
): Running {
  const { failed, worked, ended } = activity();
  let self = first;
  let standing = firstStanding;
  let lease: string | null = null;

  /**
   * Returns a live lease. If the old lease cannot be renewed it is left to expire, and the entry moves to a new lease
   * before that.
   */
  const liveLease = async (): Promise<string> => {
    const isRenewed = lease !== null && (await settles(calls.renew(lease)));
    if (lease === null || !isRenewed) lease = await calls.grant(leaseSeconds);
    return lease;
  };

  const round = async (): Promise<number> => {
    const present = standing();
    await identity.restore(present);
    if (!present.isRemoved) {
      await calls.keep(prefix + self.nodeId, JSON.stringify(self), await liveLease());
    } else if (lease !== null) {
      // If this fails, the lease expires soon anyway.
      await settles(calls.revoke(lease));
      lease = null;
    }
    worked();
    return (leaseSeconds * 1_000) / 3;
  };

  const rounds = repeat(
    () =>
      round().catch((error: unknown) => {
        // If the lease has expired since its renewal, etcd did answer, so this is not an outage.
        if (!/lease not found/.test(String(error))) failed(error);
        return RETRY_MS;
      }),
    clock,
  );

  return {
    announce(announced, newStanding) {
      [self, standing] = [announced, newStanding];
      rounds.hurry();
    },
    async end() {
      ended();
      await rounds.stop();
      if (lease !== null) await calls.revoke(lease);
    },
  };
}

/** Resolves to whether `promise` was fulfilled. */
function settles(promise: Promise<void>): Promise<boolean> {
  return promise.then(
    () => true,
    () => false,
  );
}
