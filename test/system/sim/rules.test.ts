/** Prometheus rules in clusters under random faults: their state survives, nothing fires early, and nothing is stuck. */

import { afterAll, beforeAll, expect } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { ruleMonitors } from '../../support/rule-groups.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from './runs.ts';
import { countOf, seedsFrom, testSeeds } from './seeds.ts';

const monitors = ruleMonitors(
  '1s',
  { name: 'Quick', for: '2s', keepFiringFor: '3s' },
  { name: 'Slow', for: '20s' },
);

const SEEDS = thorough(seedsFrom(1, 40), [6]);

const TWO_FIRED = 'run in which rules fire at least twice';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws, and a what-if without a change repeats its log',
  { seeds: SEEDS, conditions: [TWO_FIRED] },
  async (seed) => {
    const log: LogEntry[] = [];
    const { coverage, problem } = await simulate(
      {
        seed,
        config: { ...CONFIG, monitors },
        founder: NEWEST_BUILD,
        members: 3,
        faultyMs: 60_000,
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: 10_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
    const fired =
      countOf(coverage, 'rule fired') + countOf(coverage, 'rule fired under another leader');
    coverage.count(TWO_FIRED, Number(fired >= 2));
    return coverage;
  },
);
