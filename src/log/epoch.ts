/**
 * Parses and advances the epoch in a cluster id. When one member continues alone, `<id>` becomes `<id>~1`, and the next
 * time `<id>~2`. Only this module knows that structure.
 */

/** The exclusive upper limit of an incarnation. Incarnations count a node's starts, so they never reach it. */
export const INCARNATION_LIMIT = 0x1_0000_0000_0000;

export interface Epoch {
  /** The id without the epoch, which all epochs of a cluster share. */
  readonly origin: string;
  /** The number of the epoch, starting at 0. */
  readonly epoch: number;
}

export function epochOf(clusterId: string): Epoch {
  // An id without a suffix does not match, and is epoch 0.
  const [, origin = clusterId, epoch = '0'] = /^(.*)~(\d+)$/.exec(clusterId) ?? [];
  return { origin, epoch: Number(epoch) };
}

/** Returns the id under which a cluster continues after a recovery. */
export function nextEpoch(clusterId: string): string {
  const { epoch, origin } = epochOf(clusterId);
  return `${origin}~${epoch + 1}`;
}

/** Whether `clusterId` is a later epoch of the same cluster as `old`. */
export function isLaterEpoch(clusterId: string, old: string): boolean {
  const after = epochOf(clusterId);
  const before = epochOf(old);
  return after.origin === before.origin && after.epoch > before.epoch;
}
