/**
 * Keeps this node announced in etcd for as long as it runs.
 *
 * Promise: the next round repairs a lost lease, a deleted or changed key, and an outdated address;
 * other nodes see the correct entry or none. It never throws; the entry of a node that has ended
 * disappears when its lease expires.
 */

import type { Clock } from '../ports/system.ts';
import type { Announced } from './address-book.ts';
import type { EtcdCalls } from './etcd-calls.ts';
import type { Activity } from './outage.ts';
import { repeat } from './repeat.ts';
import { within } from '../lib/time/within.ts';

export interface AnnouncerOptions {
  /** Keys are this prefix and the node id. */
  readonly prefix: string;
  readonly leaseSeconds: number;
}

export interface AnnouncerModules {
  readonly calls: EtcdCalls;
  readonly clock: Clock;
  /** A new one each time that announcing begins. */
  readonly activity: () => Activity;
}

export interface Announcer {
  announce(self: Announced): void;
  /** Takes the entry out of etcd. Resolves within a bound, also when etcd does not answer. */
  withdraw(): Promise<void>;
}

/** The time from a failure to the next request. */
const RETRY_MS = 1_000;

/** How long a stopping node waits for etcd; otherwise the lease of the entry expires soon. */
const WITHDRAW_MS_MAX = 3_000;

export function createAnnouncer(options: AnnouncerOptions, modules: AnnouncerModules): Announcer {
  let running: Running | null = null;
  return {
    announce(self) {
      if (running === null) running = keepAnnounced(self, options, modules);
      else running.announce(self);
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
  announce(self: Announced): void;
  end(): Promise<void>;
}

function keepAnnounced(
  first: Announced,
  { prefix, leaseSeconds }: AnnouncerOptions,
  { calls, clock, activity }: AnnouncerModules,
): Running {
  const { failed, worked, ended } = activity();
  let self = first;
  let lease: string | null = null;

  /** A lease that cannot be renewed is left to expire; the entry gets a new lease before that. */
  const liveLease = async (): Promise<string> => {
    const isRenewed = lease !== null && (await settles(calls.renew(lease)));
    if (lease === null || !isRenewed) lease = await calls.grant(leaseSeconds);
    return lease;
  };

  const round = async (): Promise<number> => {
    const held = await liveLease();
    await calls.keep(prefix + self.nodeId, JSON.stringify(self), held);
    worked();
    return (leaseSeconds * 1_000) / 3;
  };

  const rounds = repeat(
    () =>
      round().catch((error: unknown) => {
        // A lease that has ended since its renewal is an answer of etcd, and no outage.
        if (!/lease not found/.test(String(error))) failed(error);
        return RETRY_MS;
      }),
    clock,
  );

  return {
    announce(announced) {
      self = announced;
      rounds.hurry();
    },
    async end() {
      ended();
      await rounds.stop();
      if (lease !== null) await calls.revoke(lease);
    },
  };
}

/** Whether the round succeeded. */
function settles(promise: Promise<void>): Promise<boolean> {
  return promise.then(
    () => true,
    () => false,
  );
}
