/**
 * Manages the etcd key that holds a cluster's id and its founder, which is the node that must create the cluster.
 *
 * At most one asking node becomes the founder, and that node gets the same answer if it asks again. The members of
 * a working cluster restore the key if etcd loses it. A value that cannot be parsed is never replaced.
 */

import { z } from 'zod';
import { jsonValue } from '#base/lib/text/json-values.ts';
import { pause, unlessAborted } from '#base/lib/time/within.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import type { Announced } from './address-book.ts';
import type { EtcdCalls } from './etcd-calls.ts';
import { problemOf, type Activity } from './outage.ts';

export interface Claimed {
  /** True if this node must create the cluster, false if it must join it. */
  readonly founder: boolean;
  readonly clusterId: string;
}

/** The cluster of a node that has data, and the node's present place in that cluster. */
export interface Standing {
  /** Empty while a restored node has not founded its cluster. */
  readonly clusterId: string;
  readonly hasLeader: boolean;
  readonly isRemoved: boolean;
}

export interface IdentityOptions {
  readonly key: string;
  readonly hosts: readonly string[];
  /** The time within which running members announce themselves again, after etcd has lost its data. */
  readonly restoreMs: number;
  /** How long a new node waits for the members of the cluster in the key, before it reports a trouble. */
  readonly troubleAfterMs: number;
}

export interface IdentityModules {
  readonly calls: EtcdCalls;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly addresses: () => Promise<readonly Announced[]>;
  readonly activity: () => Activity;
}

type Explanation = Omit<Trouble, 'kind' | 'since'>;

const IDENTITY = z.object({ clusterId: z.string().min(1), founder: z.string().min(1) });

/** The founder in an identity that a member has written. No node has this id, so no node creates the cluster again. */
const NO_FOUNDER = 'none';

/** How long to wait after a failure: the first delay, which doubles each time up to the maximum. */
const BACK_OFF_MS = { first: 100, most: 2_000 };

export class IdentityKey {
  readonly #options: IdentityOptions;
  readonly #modules: IdentityModules;
  /** Whether etcd has failed, or has shown a cluster. If etcd is empty afterwards, it may have just lost its data. */
  #suspectsLoss = false;
  /** What is wrong with the key, since when, and from which monotonic time that is a trouble. */
  #conflict: { explanation: Explanation; since: number; dueMs: number } | null = null;

  constructor(options: IdentityOptions, modules: IdentityModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /**
   * Returns the stored identity, after creating it if etcd shows no sign of a cluster. Returns null if there is no
   * usable identity, and this node must not create one. Waits until etcd answers.
   */
  async claim(nodeId: string, clusterId: string, signal: AbortSignal): Promise<Claimed | null> {
    const { addresses, calls, clock } = this.#modules;
    const { key, restoreMs } = this.#options;
    const look = async (): Promise<{ text: string | null; hasMembers: boolean }> => {
      const hasMembers = (await addresses()).some((member) => member.nodeId !== nodeId);
      const text = await calls.read(key);
      if (text !== null || hasMembers || this.#suspectsLoss) return { text, hasMembers };
      const wanted = JSON.stringify({ clusterId, founder: nodeId });
      return { text: (await calls.replace(key, null, wanted)).found, hasMembers };
    };
    for (;;) {
      const { text, hasMembers } = await this.#untilAnswered(look, signal);
      this.#suspectsLoss = text !== null || hasMembers;
      if (text !== null) return this.#claimed(nodeId, text, hasMembers);
      this.#note(null);
      // Members without a leader announce themselves without restoring the key.
      if (hasMembers) return null;
      await pause(restoreMs, signal, clock);
    }
  }

  /**
   * Compares the key with this member's cluster. Writes the key if it is missing, or names an earlier epoch. A member
   * without a leader never writes it, because that member may be the remnant of a lost or recovered cluster.
   */
  async restore({ clusterId, hasLeader, isRemoved }: Standing): Promise<void> {
    if (isRemoved || clusterId === '') return this.#note(null);
    const { calls } = this.#modules;
    const { key } = this.#options;
    const isOutdated = (text: string | null): boolean =>
      text === null || isLaterEpoch(clusterId, identityIn(text)?.clusterId ?? clusterId);
    let text = await calls.read(key);
    if (hasLeader && isOutdated(text)) {
      const wanted = JSON.stringify({ clusterId, founder: NO_FOUNDER });
      text = (await calls.replace(key, text, wanted)).found;
    }
    this.#note(text === null || isOutdated(text) ? null : this.#conflictWith(clusterId, text));
  }

  troubles(): readonly Trouble[] {
    const conflict = this.#conflict;
    if (conflict === null || this.#modules.clock.monotonicMs() < conflict.dueMs) return [];
    return [{ kind: 'etcd-other-cluster', since: conflict.since, ...conflict.explanation }];
  }

  #claimed(nodeId: string, text: string, hasMembers: boolean): Claimed | null {
    const identity = identityIn(text);
    if (identity === null) {
      this.#note(this.#unreadable(text));
      return null;
    }
    const { clusterId } = identity;
    const founder = identity.founder === nodeId;
    const explanation = founder || hasMembers ? null : this.#deserted(clusterId);
    this.#note(explanation, this.#options.troubleAfterMs);
    return { founder, clusterId };
  }

  #note(explanation: Explanation | null, afterMs = 0): void {
    const { clock } = this.#modules;
    if (explanation === null) this.#conflict = null;
    else if (explanation.problem !== this.#conflict?.explanation.problem)
      this.#conflict = { explanation, since: clock.now(), dueMs: clock.monotonicMs() + afterMs };
  }

  /** Returns null if `text` names the cluster `own`. */
  #conflictWith(own: string, text: string): Explanation | null {
    const named = identityIn(text)?.clusterId;
    if (named === undefined) return this.#unreadable(text);
    if (named === own) return null;
    return {
      problem: `The key ${this.#options.key} in etcd names the cluster ${shown(named)}, but this node belongs to ${shown(own)}.`,
      consequence:
        'If both clusters run, each sends its own notifications, and a new node may join either.',
      remedy: isLaterEpoch(named, own)
        ? 'The cluster was recovered without this node. Stop this node, and start it with an empty data directory.'
        : `If both clusters should exist, give one of them another --cluster. Otherwise stop all nodes of the unwanted cluster, and then ${this.#deletion()}`,
    };
  }

  #unreadable(text: string): Explanation {
    return {
      problem: `The key ${this.#options.key} in etcd contains ${shown(text)}, which is not the identity of a cluster.`,
      consequence:
        'No node can create a cluster of this name. New nodes can still join running members.',
      remedy: `If another program uses the key, choose another --cluster. Otherwise ${this.#deletion()}`,
    };
  }

  #deserted(named: string): Explanation {
    return {
      problem: `The key ${this.#options.key} in etcd names the cluster ${shown(named)}, but no member of that cluster is announced.`,
      consequence: 'This node waits for that cluster, and does not create a new cluster.',
      remedy: `Start the members of that cluster, and check that they reach etcd. If the cluster is lost for good, ${this.#deletion()}`,
    };
  }

  #deletion(): string {
    const { hosts, key } = this.#options;
    return `delete the key with "etcdctl --endpoints ${hosts.join(',')} del ${key}".`;
  }

  async #untilAnswered<T>(ask: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { clock, logger } = this.#modules;
    const urls = this.#options.hosts;
    const activity = this.#modules.activity();
    const startedMs = clock.monotonicMs();
    try {
      for (let failures = 0; ; failures++) {
        signal.throwIfAborted();
        try {
          const answer = await unlessAborted(ask(), signal);
          const waitedMs = Math.round(clock.monotonicMs() - startedMs);
          if (failures > 0) logger.info('connected to etcd', { urls, waitedMs });
          return answer;
        } catch (error) {
          if (signal.aborted) throw error;
          this.#suspectsLoss = true;
          activity.failed(error);
          if (failures === 0) logger.warn('waiting for etcd', { urls, error: problemOf(error) });
        }
        await pause(Math.min(BACK_OFF_MS.first * 2 ** failures, BACK_OFF_MS.most), signal, clock);
      }
    } finally {
      activity.ended();
    }
  }
}

/** Returns null if `text` is not an identity. */
function identityIn(text: string): z.infer<typeof IDENTITY> | null {
  return IDENTITY.safeParse(jsonValue(text)).data ?? null;
}

/** Quotes and shortens a text from etcd, which any other client of etcd may have written. */
function shown(text: string): string {
  return JSON.stringify(text.slice(0, 80));
}
