/** Runs a simulated cluster whose members change windows in place. */

import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { WINDOW_CHECKS } from '../../support/simulator/calm-windows.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { CONFIG } from './runs.ts';

export function runCalmWindows(seed, onCommitted) {
  return simulate(
    {
      seed,
      config: { ...CONFIG, expressionChecks: WINDOW_CHECKS },
      founder: NEWEST_BUILD,
      hasCalmWindows: true,
      members: 3,
      faultyMs: 60_000,
      // A window changes in place only after some seconds without a lost point.
      actionsPerTenSeconds: 1 + (seed % 2),
      clientPauseMsMax: 10_000,
    },
    { digest: nodeDigest, localTimeIn, onCommitted },
  );
}
