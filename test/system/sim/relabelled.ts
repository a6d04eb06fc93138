/** The simulated cluster in which people relabel and rename what fires, and a client pushes the same labels. */

import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { SimulationResult } from '../../support/simulator/simulation.ts';
import { runCluster } from './runs.ts';

export function runRelabelled(seed: number): Promise<SimulationResult> {
  return runCluster({
    seed,
    hasRelabellers: true,
    founder: NEWEST_BUILD,
    clientPauseMsMax: 20_000,
  });
}
