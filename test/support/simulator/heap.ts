/** Simulates how full the heaps of a cluster's members are. */

import { hasRule } from '../../../src/projections/fold/state/fold-rules.ts';
import { buildAt } from './builds.ts';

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
const TIGHT: SimulatedHeap = {
  bytes: 60_000,
  percentAt: (nowMs) => (nowMs % 20_000 < 12_000 ? 79 : ROOMY_PERCENT),
};

/**
 * Returns the heap for a random run. A cluster that is created by a build that cannot defer alerts gets no simulated
 * heap, so that its known seeds keep giving the same runs.
 */
export function heapFor(founder: number): SimulatedHeap | undefined {
  return hasRule(buildAt(founder).reducersMax, 'deferrals') ? TIGHT : undefined;
}
