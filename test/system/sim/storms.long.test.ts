/**
 * Everything fires at once, thousands of silences and rules are in force, one receiver is slow, and
 * there are no faults, so that only the load could cause another election.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { runStorm, stormOf } from './storms.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const LIMIT_MS = 600_000;

describe('a storm', () => {
  test.for([1, 2, 3])(
    'causes no election, and everybody is notified in time: seed %i',
    { timeout: LIMIT_MS },
    async (seed) => {
      const result = await runStorm(seed);
      expect(result.problem).toBeNull();
    },
  );

  test('of 600 groups for the slow receiver is sent in three rounds', async () => {
    const slow = { silences: 0, groups: 700, alertsPerGroup: 1, slowGroups: 600 };
    const result = await runStorm(1, { ...stormOf(1), ...slow, isRegrouped: false, slowness: 1 });
    expect(result.problem).toBeNull();
    expect(Math.round(result.latestMs.slow / 5_000)).toBe(2);
  }, 600_000);

  test('of 20,000 alerts that are grouped anew on slow machines does neither', async () => {
    // For as long as all of them take, a leader would send no heartbeats, and lose its place.
    const many = {
      silences: 0,
      groups: 1_000,
      alertsPerGroup: 20,
      slowGroups: 0,
      isRegrouped: true,
    };
    const result = await runStorm(1, { ...stormOf(1), ...many, slowness: 10 });
    expect(result.problem).toBeNull();
  }, 600_000);
});
