/** Simulates how full the heaps of a cluster's members are. */

export interface SimulatedHeap {
  readonly bytes: number;
  readonly percentAt: (nowMs: number) => number;
}

/** How full the heap is while it has capacity. */
export const ROOMY_PERCENT = 5;

/**
 * A heap that alternates between having capacity for a few alerts of checks and for none. It is never so full that
 * input is refused.
 */
export const TIGHT_HEAP: SimulatedHeap = {
  bytes: 60_000,
  percentAt: (nowMs) => (nowMs % 20_000 < 12_000 ? 79 : ROOMY_PERCENT),
};
