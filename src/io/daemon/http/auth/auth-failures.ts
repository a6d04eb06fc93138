/**
 * Limits how often one client address may present wrong credentials, with a token bucket for each address.
 *
 * An attempt is counted before its password is checked, so concurrent attempts cannot bypass the limit. The number of
 * remembered addresses is bounded.
 */

import type { Clock } from '#base/ports/system.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { networkOf } from '../server/client-address.ts';

interface Bucket {
  left: number;
  atMs: number;
}

export class FailureLimit {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #buckets = new Map<string, Bucket>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Uses up one attempt. Returns false if `address` has none left. */
  take(address: string): boolean {
    const bucket = this.#bucketOf(networkOf(address));
    if (bucket.left < 1) return false;
    bucket.left -= 1;
    return true;
  }

  /** Refunds an attempt whose credentials were correct. */
  giveBack(address: string): void {
    const bucket = this.#bucketOf(networkOf(address));
    bucket.left = Math.min(HTTP_LIMITS.failuresAtOnce, bucket.left + 1);
  }

  #bucketOf(network: string): Bucket {
    const nowMs = this.#clock.monotonicMs();
    const { failingAddresses, failureEveryMs, failuresAtOnce } = HTTP_LIMITS;
    const entry = this.#buckets.get(network) ?? { left: failuresAtOnce, atMs: nowMs };
    entry.left = Math.min(failuresAtOnce, entry.left + (nowMs - entry.atMs) / failureEveryMs);
    entry.atMs = nowMs;
    // Reinsert the entry to keep the map in order of last use. The least recently used address is evicted first.
    this.#buckets.delete(network);
    this.#buckets.set(network, entry);
    for (const oldest of this.#buckets.keys()) {
      if (this.#buckets.size <= failingAddresses) break;
      this.#buckets.delete(oldest);
    }
    return entry;
  }
}
