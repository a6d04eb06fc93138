/** What-ifs predict what a shadow with another configuration decides on the same input. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { thorough } from '../../support/thorough.ts';
import { predictShadow } from './shadow-oracle.ts';

const LENGTH_MS = 3 * 60_000;
const TOLERANCE_MS = 250;

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(thorough([1, 2, 3, 6], [6]))('random configurations of seed %i', async (seed) => {
  const { differences, fault, offMs, sent } = await predictShadow(seed, LENGTH_MS, TOLERANCE_MS);

  expect(fault).toBeNull();
  expect(
    differences.differences.map(({ a, at, b, deltaMs, what }) => [
      what,
      new Date(at).toISOString(),
      (a ?? b)?.integration,
      (a ?? b)?.group,
      (a ?? b)?.reason,
      deltaMs,
    ]),
  ).toEqual([]);
  expect(sent).toBeGreaterThan(10);
  expect(offMs[offMs.length >> 1]).toBeLessThanOrEqual(20);
});
