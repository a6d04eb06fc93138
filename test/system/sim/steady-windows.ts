/** Runs a simulated cluster whose members change windows in place. */

import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { STEADY_CHECKS } from '../../support/simulator/steady-windows.ts';
import { CONFIG } from './runs.ts';

export function runSteady(seed, onCommitted) {
  return simulate(
    {
      seed,
      config: { ...CONFIG, expressionChecks: STEADY_CHECKS },
      founder: NEWEST_BUILD,
      hasSteadySeries: true,
      members: 3,
      faultyMs: 60_000,
      // A series becomes steady only after some seconds without a lost point.
      actionsPerTenSeconds: 1 + (seed % 2),
      clientPauseMsMax: 10_000,
    },
    { digest: nodeDigest, localTimeIn, onCommitted },
  );
}
