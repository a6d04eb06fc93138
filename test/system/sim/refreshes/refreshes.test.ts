/** Refreshes that are answered from memory: no alert that is still repeated expires, and no resolved alert returns. */

import { expect, test } from 'vitest';
import { thorough } from '../../../support/thorough.ts';
import { RUN_MS_MAX, seedsFrom } from '../seeds.ts';
import { problemOfRefreshes, SITUATION_NAMES } from './runs.ts';

test.for(SITUATION_NAMES)('%s', async (name) => {
  expect(await problemOfRefreshes(SITUATION_NAMES.indexOf(name) + 1)).toBeNull();
});

test.for(seedsFrom(101, thorough(40, 2)))(
  'kills, stops and lagging members: seed %i',
  { timeout: RUN_MS_MAX },
  async (seed) => {
    expect(await problemOfRefreshes(seed)).toBeNull();
  },
);
