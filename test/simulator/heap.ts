/** The heaps of a simulated cluster. */

import { hasRule } from '../../src/projections/rules.ts';
import { buildAt } from './builds.ts';

export interface SimulatedHeap {
  readonly bytes: number;
  readonly percentAt: (nowMs: number) => number;
}

/** In turn it has room for a few alerts of checks and for none, and is never so full that input is refused. */
const TIGHT: SimulatedHeap = {
  bytes: 60_000,
  percentAt: (nowMs) => (nowMs % 20_000 < 12_000 ? 79 : 5),
};

/** The heaps in a random run. Clusters that cannot defer alerts have none, so that their known seeds give the same runs. */
export function heapFor(founder: number): SimulatedHeap | undefined {
  return hasRule(buildAt(founder).reducersMax, 'deferrals') ? TIGHT : undefined;
}
