/** The operator's sequences with many seeds, most of them with faults. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { runRollout, SEQUENCE_NAMES } from './rollouts.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const SEEDS = Array.from({ length: 8 * SEQUENCE_NAMES.length }, (_, seed) => seed);

test.for(SEEDS)('a rollout breaks no law: seed %i', async (seed) => {
  expect((await runRollout(seed)).problem).toBeNull();
});
