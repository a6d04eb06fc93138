/** Edits and second sources under random faults: no receiver is told that all is clear before the data recovers. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { thorough } from '../../support/thorough.ts';
import { runRelabelled } from './relabelled.ts';

const SEEDS = thorough(
  Array.from({ length: 20 }, (_, i) => i + 1),
  [1],
);
const CONDITIONS = [
  'alert replaced',
  'alert with two sources',
  'check not evaluated since its edit',
  'end of a replaced alert notified',
  'reload that changes nothing',
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test('every run keeps the laws of the life cycle', { timeout: 600_000 }, async () => {
  const reached = new Set<string>();
  for (const seed of SEEDS) {
    const { coverage, problem } = await runRelabelled(seed);
    expect(problem, `seed ${seed}`).toBeNull();
    for (const [condition, count] of coverage.entries()) if (count > 0) reached.add(condition);
  }
  expect(CONDITIONS.filter((each) => !reached.has(each))).toEqual([]);
});
