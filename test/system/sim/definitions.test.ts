/** Definitions that change through any member under random faults: none is overwritten or lost, and all ends are told. */

import { afterAll, beforeAll, expect } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../../io/replay/null-what-if.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { simulate } from '../../support/simulator/simulation.ts';
import { thorough } from '../../support/thorough.ts';
import { CONFIG } from './runs.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 20), [3]);
const OWN_CHECK_FIRED = 'check of the API fired';
const CONDITIONS = [
  ...['created', 'changed', 'deleted', 'refused'].map((each) => `definition ${each}`),
  OWN_CHECK_FIRED,
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws, and a what-if without a change repeats its log',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const log: LogEntry[] = [];
    const { coverage, problem } = await simulate(
      {
        seed,
        config: CONFIG,
        hasEditors: true,
        founder: NEWEST_BUILD,
        members: 3,
        faultyMs: thorough(60_000, 30_000),
        actionsPerTenSeconds: 1 + (seed % 7),
        clientPauseMsMax: 3_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    expect(nullWhatIf(log, new Set(['webhook', 'slack'])).differences).toEqual([]);
    for (const [name, count] of coverage.entries())
      if (/Own\d fired/.test(name)) coverage.count(OWN_CHECK_FIRED, count);
    return coverage;
  },
);
