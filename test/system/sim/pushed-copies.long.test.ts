/** A client that pushes every alert to every member, under random faults and upgrades: nothing acknowledged is lost. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { NEWEST_BUILD, OLD_BUILD } from '../../support/simulator/builds.ts';
import { Coverage } from '../../support/simulator/coverage.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { CONFIG } from './runs.ts';
import { countOf, seedsFrom } from './seeds.ts';

const SEEDS = seedsFrom(1, 30);

/** The coverage of the runs that have the newest build from the start. */
const total = new Coverage();

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(SEEDS)('seed %i', { timeout: 600_000 }, async (seed) => {
  const log: LogEntry[] = [];
  const founder = seed % 3 === 0 ? OLD_BUILD : NEWEST_BUILD;
  const { coverage, problem } = await simulate(
    {
      seed,
      config: CONFIG,
      hasPushers: true,
      founder,
      members: 3,
      faultyMs: 60_000,
      actionsPerTenSeconds: 1 + (seed % 7),
      clientPauseMsMax: 3_000,
    },
    { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
  );

  expect(problem).toBeNull();
  expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
  if (founder === NEWEST_BUILD) total.add(coverage);
});

test('over all runs, the log has fewer copies than the members have acknowledged', () => {
  const acknowledged = countOf(total, 'pushed alert acknowledged');
  const full = countOf(total, 'pushed alert in the log');
  const refreshed = countOf(total, 'refresh in the log');
  expect(refreshed).toBeGreaterThan(0);
  expect(full + refreshed).toBeLessThan(0.8 * acknowledged);
});
