/**
 * Decides from the members' fitness whether another member should lead. All functions are pure.
 *
 * A member replaces the leader only if it is clearly better in a measure that hinders the leader, and worse in none. So
 * there is no transfer while all members are equally affected, for example when a receiver is down for all of them.
 * Transfers also cannot go in a circle while the measurements stay the same.
 */

import type { Fitness, TransferReason } from '#base/ports/status.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** A leader whose syncs take longer is unfit, because each notification needs several consecutive commits. */
export const SYNC_MS_MAX = 250;
/**
 * A leader whose event loop lags more is unfit. Heartbeats are due every 200 ms, and decisions and notifications wait
 * for the event loop too.
 */
export const LAG_MS_MAX = 250;
/**
 * A leader with fewer free file descriptors is unfit. This is enough for a few connections to receivers and the next
 * log segment.
 */
export const DESCRIPTORS_MIN = 16;
/** The factor by which a value must be better to count as clearly better. It exceeds the noise of one measurement. */
const CLEARLY = 4;
/**
 * A successor's number of unreachable integrations must be lower than the leader's by at least this factor. Integrations
 * that neither of the two members can reach are not counted.
 */
const CLEARLY_MORE_REACHED = 2;

/** The minimum time between two transfers because of fitness, whichever member leads. */
export const TRANSFER_PAUSE_MS = 60_000;
/**
 * The minimum time after a failed transfer. It is shorter, because the attempt changed nothing and the leader is still
 * unfit.
 */
export const FAILED_TRANSFER_PAUSE_MS = 15_000;
/**
 * How many consecutive rounds must agree before a transfer because of unreachable receivers. A restarting receiver
 * refuses some connections and accepts the next, so one round is not enough.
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
 * Returns the problems that make a leader unfit. `receivers` comes last, because it needs a second measurement and may
 * be caused by the other problems.
 */
export function fitnessProblems(fitness: Fitness): readonly TransferReason[] {
  const { descriptorsFree, lagMs, syncMs, unreachable } = fitness;
  const problems: TransferReason[] = [];
  if (descriptorsFree !== null && descriptorsFree < DESCRIPTORS_MIN) problems.push('descriptors');
  if (syncMs !== null && syncMs > SYNC_MS_MAX) problems.push('disk');
  if (lagMs > LAG_MS_MAX) problems.push('event loop');
  if (unreachable.length > 0) problems.push('receivers');
  return problems;
}

/**
 * Returns the member that should replace a leader whose fitness is `own`, with the reason. Null if no member should.
 */
export function chooseSuccessor(
  own: Fitness,
  others: readonly Candidate[],
): TransferDecision | null {
  const reasons = fitnessProblems(own);
  const fitter = others
    .map(({ node, fitness }) => ({ node, fitness, because: reasonFor(fitness, own, reasons) }))
    .filter(({ because }) => because !== null)
    .toSorted((a, b) => byFitness(a.fitness, b.fitness) || compareStrings(a.node, b.node));
  const [best] = fitter;
  if (best === undefined || best.because === null) return null;
  return { to: best.node, because: best.because };
}

/**
 * Returns the first of `reasons` in which `fitness` is clearly better than `own`. Null if there is none, or if
 * `fitness` is worse in any measure.
 */
function reasonFor(
  fitness: Fitness,
  own: Fitness,
  reasons: readonly TransferReason[],
): TransferReason | null {
  if (isWorse(fitness, own)) return null;
  return reasons.find((reason) => isClearlyBetter(reason, fitness, own)) ?? null;
}

/**
 * Whether `fitness` is worse than `own` in any measure. A difference counts only if the value is beyond the limit for a
 * leader.
 */
function isWorse(fitness: Fitness, own: Fitness): boolean {
  const syncMs = fitness.syncMs ?? 0;
  const ownSyncMs = own.syncMs ?? 0;
  const free = fitness.descriptorsFree ?? Infinity;
  const ownFree = own.descriptorsFree ?? Infinity;
  return (
    fitness.unreachable.length > own.unreachable.length ||
    (syncMs > SYNC_MS_MAX && syncMs > ownSyncMs) ||
    (fitness.lagMs > LAG_MS_MAX && fitness.lagMs > own.lagMs) ||
    (free < DESCRIPTORS_MIN && free < ownFree)
  );
}

function isClearlyBetter(reason: TransferReason, fitness: Fitness, own: Fitness): boolean {
  switch (reason) {
    case 'receivers': {
      // An integration that both members fail says nothing about them, and must not keep another page back.
      const shared = own.unreachable.filter((key) => fitness.unreachable.includes(key)).length;
      const ownOnly = own.unreachable.length - shared;
      return ownOnly > 0 && CLEARLY_MORE_REACHED * (fitness.unreachable.length - shared) <= ownOnly;
    }
    // A missing measurement counts against the member.
    case 'descriptors':
      return (fitness.descriptorsFree ?? 0) >= CLEARLY * DESCRIPTORS_MIN;
    case 'disk':
      return CLEARLY * (fitness.syncMs ?? Infinity) <= (own.syncMs ?? 0);
    case 'event loop':
      return CLEARLY * fitness.lagMs <= own.lagMs;
  }
}

/** Orders members by fewest problems, then by fastest disk. */
function byFitness(a: Fitness, b: Fitness): number {
  return (
    a.unreachable.length - b.unreachable.length ||
    fitnessProblems(a).length - fitnessProblems(b).length ||
    (a.syncMs ?? SYNC_MS_MAX) - (b.syncMs ?? SYNC_MS_MAX)
  );
}

/** The times since the last successful and the last failed transfer. */
export interface Pauses {
  /**
   * The time since the cluster's last transfer because of fitness, as far as this member knows. Infinity if there was
   * none.
   */
  readonly sinceTransferMs: number;
  /** The time since this leader's last failed transfer in its current term. Infinity if there was none. */
  readonly sinceFailureMs: number;
}

export function mayTransfer({ sinceTransferMs, sinceFailureMs }: Pauses): boolean {
  return sinceTransferMs >= TRANSFER_PAUSE_MS && sinceFailureMs >= FAILED_TRANSFER_PAUSE_MS;
}

/**
 * Whether to act on `decision` now. `before` holds the decisions of the previous rounds, newest last. Sync times and
 * lags are already medians, so one round is enough for them. A connection is a single sample, so it is tested twice.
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
