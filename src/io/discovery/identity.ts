/**
 * Manages the etcd key that holds a cluster's id and its founder, which is the node that must create the cluster.
 *
 * Of all nodes that ask, exactly one becomes the founder, and it gets the same answer if it asks again. An existing
 * value that cannot be parsed is never replaced.
 */

import { z } from 'zod';
import { isLaterEpoch } from '../../log/epoch.ts';
import { jsonValue } from '../lib/text/json-values.ts';
import type { Clock, Logger } from '../ports/system.ts';
import type { EtcdCalls } from './etcd-calls.ts';
import { problemOf } from './outage.ts';
import { pause, unlessAborted } from '../lib/time/within.ts';

export interface Claimed {
  /** True if this node must create the cluster, false if it must join it. */
  readonly founder: boolean;
  readonly clusterId: string;
  /** Node id of the founder. */
  readonly founderId: string;
}

export type Restated =
  | { readonly ok: true }
  /** Another node has stored a conflicting value. Nothing was changed. */
  | { readonly ok: false; readonly message: string };

export interface IdentityModules {
  readonly calls: EtcdCalls;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly hosts: readonly string[];
}

interface Identity {
  readonly clusterId: string;
  readonly founder: string;
}

export interface WantedIdentity {
  readonly key: string;
  readonly nodeId: string;
  readonly clusterId: string;
}

/** Creates the identity if none exists, and returns the stored identity. Waits until etcd answers. */
export function claim(
  { key, nodeId, clusterId }: WantedIdentity,
  signal: AbortSignal,
  modules: IdentityModules,
): Promise<Claimed> {
  const wanted = encodeIdentity({ clusterId, founder: nodeId });
  return untilAnswered(
    async () => {
      const { found } = await modules.calls.replace(key, null, wanted);
      const identity = read(key, found ?? '');
      const { founder: founderId } = identity;
      return { founder: founderId === nodeId, clusterId: identity.clusterId, founderId };
    },
    signal,
    modules,
  );
}

/**
 * Stores that the cluster continues under the id of a later epoch, with this node as its founder, so that new nodes
 * join this node. Waits until etcd answers. It refuses if the stored identity is from another cluster, from a later
 * epoch, or from another node for the same epoch.
 */
export function restate(
  { key, nodeId, clusterId }: WantedIdentity,
  signal: AbortSignal,
  modules: IdentityModules,
): Promise<Restated> {
  const wanted = encodeIdentity({ clusterId, founder: nodeId });
  return untilAnswered<Restated>(
    async () => {
      const before = await modules.calls.read(key);
      if (before === wanted) return { ok: true };
      if (before !== null) {
        const { clusterId: old, founder } = read(key, before);
        if (!isLaterEpoch(clusterId, old)) {
          return { ok: false, message: conflict(key, old, founder, clusterId) };
        }
      }
      const { done } = await modules.calls.replace(key, before, wanted);
      if (!done) throw new Error(`${key} was modified concurrently`);
      return { ok: true };
    },
    signal,
    modules,
  );
}

const IDENTITY = z.object({ clusterId: z.string().min(1), founder: z.string().min(1) });

function encodeIdentity({ clusterId, founder }: Identity): string {
  return JSON.stringify({ clusterId, founder });
}

function read(key: string, text: string): Identity {
  const parsed = IDENTITY.safeParse(jsonValue(text));
  if (parsed.success) return parsed.data;
  throw new Error(
    `${key} in etcd contains ${JSON.stringify(text.slice(0, 80))}, which is not the identity of a ` +
      `cluster: delete that key if no cluster of this name exists, or choose another --cluster`,
  );
}

function conflict(key: string, old: string, founder: string, clusterId: string): string {
  return (
    `${key} in etcd names cluster ${old} of node ${founder}, not ${clusterId} or a predecessor: ` +
    `stop one of the two, or give this one a --cluster name of its own`
  );
}

/** How long to wait after a failure: the first delay, which doubles each time up to the maximum. */
const BACK_OFF_MS = { first: 100, most: 2_000 };

/** How often to log that the node is still waiting. */
const REMIND_MS = 30_000;

async function untilAnswered<T>(
  ask: () => Promise<T>,
  signal: AbortSignal,
  { clock, logger, hosts }: IdentityModules,
): Promise<T> {
  const startedMs = clock.monotonicMs();
  let remindAtMs = -Infinity;
  for (let waitMs = BACK_OFF_MS.first; ; waitMs = Math.min(waitMs * 2, BACK_OFF_MS.most)) {
    signal.throwIfAborted();
    try {
      const answer = await unlessAborted(ask(), signal);
      const waitedMs = Math.round(clock.monotonicMs() - startedMs);
      if (remindAtMs > -Infinity) logger.info('connected to etcd', { urls: hosts, waitedMs });
      return answer;
    } catch (error) {
      if (signal.aborted) throw error;
      const nowMs = clock.monotonicMs();
      if (nowMs >= remindAtMs) {
        remindAtMs = nowMs + REMIND_MS;
        const waitedMs = Math.round(nowMs - startedMs);
        logger.warn('waiting for etcd', { urls: hosts, error: problemOf(error), waitedMs });
      }
    }
    await pause(waitMs, signal, clock);
  }
}
