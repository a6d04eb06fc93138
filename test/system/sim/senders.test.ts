/** Shards that live, pause, die and retire while the notifying cluster has random faults. */

import { afterAll, beforeAll, expect } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { thorough } from '../../support/thorough.ts';
import { runCluster } from './runs.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 20), [3]);
const CONDITIONS = [
  'sender down',
  'sender expired',
  'alert held',
  'alert released',
  'forwarded alert expired',
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'only the dead are down, and no alert ends early or is stuck',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const { coverage, problem } = await runCluster({
      seed,
      hasSenders: true,
      clientPauseMsMax: thorough(3_000, 20_000),
      founder: NEWEST_BUILD,
    });
    expect(problem).toBeNull();
    return coverage;
  },
);
