/** The membership looks after itself without a list of peers. */

import { expect, test } from 'vitest';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { play, SCENARIO_NAMES, SCENARIOS, type ScenarioName } from './turnover.ts';

const PATIENCE = { timeout: 600_000 };
const SEEDS = Array.from({ length: thorough(4, 1) }, (_, i) => SEED + i);
/** Only the long suite has these scenarios. */
const SLOW: readonly ScenarioName[] = ['a long time without a leader forgets nobody'];

test.for(SCENARIO_NAMES.filter((name) => thorough(true, !SLOW.includes(name))))(
  '%s',
  PATIENCE,
  async (name) => {
    for (const seed of SEEDS) expect(await play(SCENARIOS[name], seed), `seed ${seed}`).toBeNull();
  },
);
