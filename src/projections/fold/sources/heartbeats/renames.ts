/** Detects renamed heartbeats: it pairs the heartbeats that an edit removes with the heartbeats that it adds. */

import type { Heartbeat } from '#commands/input/heartbeats.ts';
import { labelPairs } from '#commands/labels.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

function scheduleOf({ cron, intervalMs }: Heartbeat): unknown {
  return [intervalMs, cron?.expression, cron?.zone];
}

function otherLabelsOf({ labels }: Heartbeat): unknown {
  return [...labelPairs(labels)].filter(([name]) => name !== 'alertname');
}

/**
 * Functions that compute a signature of a heartbeat, the most reliable first. A removed and an added heartbeat with the
 * same signature probably watch the same job. Null means that the signature does not apply.
 */
const SIGNATURES: readonly ((heartbeat: Heartbeat) => string | null)[] = [
  ({ keyHash }) => (keyHash === '' ? null : keyHash),
  (each) => JSON.stringify([each.keyHash, scheduleOf(each), otherLabelsOf(each), each.annotations]),
  (each) => JSON.stringify([each.keyHash, scheduleOf(each)]),
];

/**
 * Maps the old name of each renamed heartbeat to its new definition. A signature counts only if the same number of
 * removed and added heartbeats have it. These are then paired in the order of the configuration.
 */
export function* renamedHeartbeats(
  before: ReadonlyMap<string, Heartbeat>,
  after: ReadonlyMap<string, Heartbeat>,
): Interruptible<ReadonlyMap<string, Heartbeat>> {
  const removed = new Set([...before.values()].filter(({ name }) => !after.has(name)));
  const added = new Set([...after.values()].filter(({ name }) => !before.has(name)));
  const renamed = new Map<string, Heartbeat>();
  for (const signatureOf of removed.size === 0 ? [] : SIGNATURES) {
    const addedBySignature = yield* groupBySignature(added, signatureOf);
    for (const [signature, olds] of yield* groupBySignature(removed, signatureOf)) {
      const news = addedBySignature.get(signature) ?? [];
      if (news.length !== olds.length) continue;
      for (const [i, old] of olds.entries()) {
        const heartbeat = news[i] as Heartbeat;
        renamed.set(old.name, heartbeat);
        removed.delete(old);
        added.delete(heartbeat);
      }
    }
  }
  return renamed;
}

function* groupBySignature(
  heartbeats: ReadonlySet<Heartbeat>,
  signatureOf: (heartbeat: Heartbeat) => string | null,
): Interruptible<ReadonlyMap<string, readonly Heartbeat[]>> {
  const all = new Map<string, Heartbeat[]>();
  for (const heartbeat of heartbeats) {
    yield;
    const signature = signatureOf(heartbeat);
    if (signature !== null) addToList(all, signature, heartbeat);
  }
  return all;
}
