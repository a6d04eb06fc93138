/** Acknowledgements, escalations, a fallback and a digest in clusters under random faults. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../src/projections/transaction.ts';
import { thorough } from '../support/thorough.ts';
import { hasNotices, hasSms, runOnCall } from './on-call.ts';

const SEEDS = thorough(
  [
    ...Array.from({ length: 40 }, (_, i) => i + 1),
    ...Array.from({ length: 12 }, (_, i) => i + 101),
  ],
  [2],
);

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(SEEDS)('seed %i', { timeout: 600_000 }, async (seed) => {
  const { coverage, problem } = await runOnCall(seed);
  const counts = new Map(coverage.entries());

  expect(problem).toBeNull();
  expect(counts.get('tick with an open alert')).toBeGreaterThan(5);
  expect(counts.get('delivered: hand-over')).toBeGreaterThan(0);
  expect(counts.get('step taken')).toBeGreaterThan(5);
  expect(counts.get('delivered: escalation step')).toBeGreaterThan(5);
  // Not every run has these.
  const rare = [
    'answer taken',
    'escalation moved',
    'page opened',
    'step requested',
    'step requested in a dip',
    'acknowledgement withdrawn in a dip',
  ];
  if (seed === 2) expect(rare.filter((each) => !counts.has(each))).toEqual([]);
  expect(counts.has('unconfirmed: escalation step')).toBe(hasSms(seed));
  expect(counts.has('delivered: shift')).toBe(hasNotices(seed));
  expect(counts.has('delivered: acknowledged')).toBe(hasNotices(seed));
});
