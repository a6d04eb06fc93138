/**
 * Reads the nodes that are announced in etcd.
 *
 * Every returned entry is valid. An invalid entry is skipped and logged once. A missing node is not necessarily down:
 * etcd may have lost its entry, or the node may have lost its connection to etcd.
 */

import { z } from 'zod';
import { jsonValue } from '#base/lib/text/json-values.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { EtcdCalls, Entry } from './etcd-calls.ts';
import type { Activity } from './outage.ts';
import { repeat } from './repeat.ts';

/** A node, and the addresses on which it listens as HOST:PORT. */
export interface Announced {
  readonly nodeId: string;
  readonly name: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
}

/** The most entries that are read. No cluster has this many members. */
const ENTRIES_MAX = 1_000;

const ADDRESS = z
  .string()
  .max(300)
  .regex(/^(?:\[[\da-fA-F:.]+\]|[^\s:/[\]@]+):[1-9]\d{0,4}$/);
const ANNOUNCED = z.object({
  nodeId: z.string().min(1).max(100),
  // Names are printed in logs and on web pages, so they may not contain control characters.
  name: z
    .string()
    .min(1)
    .max(200)
    .regex(/^\P{Cc}*$/u),
  peerAddress: ADDRESS,
  httpAddress: ADDRESS,
});

/** Returns a function that reads the members under `prefix`. That function rejects if etcd does not answer. */
export function addressBook(
  prefix: string,
  { calls, logger }: { readonly calls: EtcdCalls; readonly logger: Logger },
): () => Promise<readonly Announced[]> {
  /** The invalid keys that were already logged, each with its value at that time. */
  let named = new Map<string, string>();
  return async () => {
    const found: Announced[] = [];
    const bad = new Map<string, string>();
    for (const entry of await calls.list(prefix, ENTRIES_MAX)) {
      const { key, value } = entry;
      const member = announcedIn(entry, prefix);
      if (member !== null) {
        found.push(member);
        continue;
      }
      bad.set(key, value);
      if (named.get(key) === value) continue;
      const hint = 'the entry is ignored; delete the key if none of your nodes wrote it';
      logger.warn('invalid entry in etcd', { key, value: value.slice(0, 80), hint });
    }
    named = bad;
    return found;
  };
}

function announcedIn({ key, value }: Entry, prefix: string): Announced | null {
  const { success, data } = ANNOUNCED.safeParse(jsonValue(value));
  return success && key === prefix + data.nodeId ? data : null;
}

/**
 * The polling intervals. Polling is fast for a minute after a change, because nodes wait for each change while a
 * cluster forms.
 */
const POLL_MS = { lively: 500, quiet: 5_000 };
const LIVELY_MS = 60_000;

/**
 * Calls `listener` with the announced nodes, once at the start and after each change. `listener` must not throw.
 * Returns a function that stops the calls.
 *
 * It polls instead of keeping a watch open. A stream that broke without an error would lose all later changes, whereas
 * a failed read costs only half a second.
 */
export function watchBook(
  read: () => Promise<readonly Announced[]>,
  listener: (announced: readonly Announced[]) => void,
  { clock, activity }: { readonly clock: Clock; readonly activity: Activity },
): () => void {
  let isEnded = false;
  let last = '';
  let changedAtMs = clock.monotonicMs();

  const report = (announced: readonly Announced[]): void => {
    const text = JSON.stringify(announced);
    if (isEnded || text === last) return;
    last = text;
    changedAtMs = clock.monotonicMs();
    listener(announced);
  };

  const rounds = repeat(async () => {
    const announced = await read().catch((error: unknown) => {
      activity.failed(error);
      return null;
    });
    if (announced !== null) {
      activity.worked();
      report(announced);
    }
    const isLively = clock.monotonicMs() - changedAtMs < LIVELY_MS;
    return isLively ? POLL_MS.lively : POLL_MS.quiet;
  }, clock);

  return () => {
    isEnded = true;
    activity.ended();
    void rounds.stop();
  };
}
