/** Edits and second sources under random faults: no receiver is told that all is clear before the data recovers. */

import { afterAll, beforeAll, expect } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { thorough } from '../../support/thorough.ts';
import { runRelabelled } from './relabelled.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 20), [1]);
const CONDITIONS = [
  'alert replaced',
  'alert with two sources',
  'check not evaluated since its edit',
  'end of a replaced alert notified',
  'reload that changes nothing',
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'a run keeps the laws of the life cycle',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    const { coverage, problem } = await runRelabelled(seed);
    expect(problem).toBeNull();
    return coverage;
  },
);
