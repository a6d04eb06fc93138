/**
 * Chooses a successor, or none, from the figures of the members.
 *
 * Promise: pure. A member replaces the leader only if it is clearly better in a figure that
 * prevents the leader's work, and worse in none. So there is no transfer while all members are
 * alike, for example when a receiver is down for all, and no cycle of transfers while the figures
 * stay the same.
 */

import { compareStrings } from '../../../projections/store/compare-strings.ts';
import type { Fitness, TransferReason } from '../../ports/status.ts';

/** A leader commits several entries, one after the other, for each notification. */
export const SYNC_MS_MAX = 250;
/** Heartbeats are sent every 200 ms; decisions and notifications also wait for the event loop. */
export const LAG_MS_MAX = 250;
/** Enough for a few connections to receivers and the next segment of the log. */
export const DESCRIPTORS_MIN = 16;
/** The factor for a clearly better value, which is more than the noise of one measurement. */
const CLEARLY = 4;
/**
 * The largest share of the leader's unreachable integrations that a successor may also not reach.
 */
const CLEARLY_MORE_REACHED = 2;

/** The shortest time between two transfers because of fitness, whichever member leads. */
export const TRANSFER_PAUSE_MS = 60_000;
/**
 * A failed transfer is repeated sooner, because the leader still cannot work and the attempt had no
 * effect.
 */
export const FAILED_TRANSFER_PAUSE_MS = 15_000;
/**
 * A receiver that restarts refuses some connections and accepts the next, so one measurement is not
 * enough.
 */
const SAME_VERDICTS = 2;

export interface Candidate {
  readonly node: string;
  readonly fitness: Fitness;
}

export interface TransferDecision {
  readonly to: string;
  readonly because: TransferReason;
}

/**
 * The problems of a leader; last the one that needs a second measurement, and that the others may
 * cause.
 */
export function troublesOf(fitness: Fitness): readonly TransferReason[] {
  const { descriptorsFree, lagMs, syncMs, unreachable } = fitness;
  const troubles: TransferReason[] = [];
  if (descriptorsFree !== null && descriptorsFree < DESCRIPTORS_MIN) troubles.push('descriptors');
  if (syncMs !== null && syncMs > SYNC_MS_MAX) troubles.push('disk');
  if (lagMs > LAG_MS_MAX) troubles.push('event loop');
  if (unreachable.length > 0) troubles.push('receivers');
  return troubles;
}

/**
 * The member that should replace a leader with the figures `own`, and the reason; null for none.
 */
export function successor(own: Fitness, others: readonly Candidate[]): TransferDecision | null {
  const reasons = troublesOf(own);
  const fitter = others
    .map(({ node, fitness }) => ({ node, fitness, because: reasonFor(fitness, own, reasons) }))
    .filter(({ because }) => because !== null)
    .toSorted((a, b) => byFitness(a.fitness, b.fitness) || compareStrings(a.node, b.node));
  const [best] = fitter;
  if (best === undefined || best.because === null) return null;
  return { to: best.node, because: best.because };
}

/** The figure in which a member is clearly better, if it is worse in none. */
function reasonFor(
  fitness: Fitness,
  own: Fitness,
  reasons: readonly TransferReason[],
): TransferReason | null {
  if (isWorse(fitness, own)) return null;
  return reasons.find((reason) => isClearlyBetter(reason, fitness, own)) ?? null;
}

/** Differences between figures with which a leader can work do not count. */
function isWorse(fitness: Fitness, own: Fitness): boolean {
  const [syncMs, ownSyncMs] = [fitness.syncMs ?? 0, own.syncMs ?? 0];
  const [free, ownFree] = [fitness.descriptorsFree ?? Infinity, own.descriptorsFree ?? Infinity];
  return (
    fitness.unreachable.length > own.unreachable.length ||
    (syncMs > SYNC_MS_MAX && syncMs > ownSyncMs) ||
    (fitness.lagMs > LAG_MS_MAX && fitness.lagMs > own.lagMs) ||
    (free < DESCRIPTORS_MIN && free < ownFree)
  );
}

function isClearlyBetter(reason: TransferReason, fitness: Fitness, own: Fitness): boolean {
  switch (reason) {
    case 'receivers':
      return CLEARLY_MORE_REACHED * fitness.unreachable.length <= own.unreachable.length;
    // A figure that a member does not have counts against it.
    case 'descriptors':
      return (fitness.descriptorsFree ?? 0) >= CLEARLY * DESCRIPTORS_MIN;
    case 'disk':
      return CLEARLY * (fitness.syncMs ?? Infinity) <= (own.syncMs ?? 0);
    case 'event loop':
      return CLEARLY * fitness.lagMs <= own.lagMs;
  }
}

/** The fewest problems come first, then the fastest disk. */
function byFitness(a: Fitness, b: Fitness): number {
  return (
    a.unreachable.length - b.unreachable.length ||
    troublesOf(a).length - troublesOf(b).length ||
    (a.syncMs ?? SYNC_MS_MAX) - (b.syncMs ?? SYNC_MS_MAX)
  );
}

/** The times since the last transfer and since the last failed one. */
export interface Pauses {
  /** Since the last transfer because of fitness in the cluster, as far as this member knows; Infinity for none. */
  readonly sinceTransferMs: number;
  /** Since the last failed transfer of this leader in its present term; Infinity for none. */
  readonly sinceFailureMs: number;
}

export function mayTransfer({ sinceTransferMs, sinceFailureMs }: Pauses): boolean {
  return sinceTransferMs >= TRANSFER_PAUSE_MS && sinceFailureMs >= FAILED_TRANSFER_PAUSE_MS;
}

/**
 * Whether it is time to act on a decision, given those of the rounds before it, the newest last. Figures
 * of disks and event loops are medians already; a connection is made or not, so it is tried twice.
 */
export function isSettled(
  decision: TransferDecision,
  before: readonly (TransferDecision | null)[],
): boolean {
  if (decision.because !== 'receivers') return true;
  const last = before.slice(1 - SAME_VERDICTS);
  return (
    last.length === SAME_VERDICTS - 1 && last.every((each) => each?.because === decision.because)
  );
}
