/** Troubles of members in clusters under random faults: one cause is one alert, which no fault repeats or loses. */

import { afterAll, beforeAll, expect, vi } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { NEWEST_BUILD, PREVIOUS_BUILD } from '../../support/simulator/builds.ts';
import { thorough } from '../../support/thorough.ts';
import { runCluster } from './runs.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 30), [3, 10]);
const CONDITIONS = [
  'new leader during a trouble',
  'one alert for a cause on three members',
  'trouble recovered',
  'troubled member restarted',
  'upgrade finalized during a trouble',
];

beforeAll(() => {
  freezeStates(false);
  // The leader cuts its search for troubles into slices of real time. While that time stands still, a seed decides the whole run.
  const realTime = vi.spyOn(performance, 'now').mockReturnValue(0);
  return () => realTime.mockRestore();
});
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws of troubles',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const { coverage, problem } = await runCluster({
      seed,
      hasTroubles: true,
      founder: seed % 3 === 0 ? PREVIOUS_BUILD : NEWEST_BUILD,
      clientPauseMsMax: Infinity,
    });
    expect(problem).toBeNull();
    return coverage;
  },
);
