/** The simulated cluster in which tools send events to intakes, and people close alerts and edit the intakes. */

import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { NEWEST_BUILD, OLD_BUILD } from '../../support/simulator/builds.ts';
import { ACTIONS, RECEIVER_ACTIONS } from '../../support/simulator/schedule.ts';
import { simulate, type SimulationResult } from '../../support/simulator/simulation.ts';
import { CONFIG } from './runs.ts';

interface IntakesRun {
  readonly faultyMs?: number;
  /** Receives each committed entry. */
  readonly log?: LogEntry[];
}

/**
 * Every fourth seed has the faults of receivers in place of the other faults. Among the other seeds, every third seed
 * begins with the previous build, which knows no intakes.
 */
export function runIntakes(
  seed: number,
  { faultyMs = 60_000, log = [] }: IntakesRun = {},
): Promise<SimulationResult> {
  const hasReceiverFaults = seed % 4 === 0;
  return simulate(
    {
      seed,
      config: CONFIG,
      hasIntakes: true,
      founder: seed % 3 === 0 && !hasReceiverFaults ? OLD_BUILD : NEWEST_BUILD,
      members: 3,
      faultyMs,
      actionsPerTenSeconds: 1 + (seed % 7),
      clientPauseMsMax: Infinity,
      kinds: hasReceiverFaults ? RECEIVER_ACTIONS : ACTIONS,
    },
    { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
  );
}
