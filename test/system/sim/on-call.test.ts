/** Acknowledgements, holds, escalations, a fallback and a digest in clusters under random faults. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { thorough } from '../../support/thorough.ts';
import { hasBundles, hasHolds, hasLowUrgency, hasNotices, hasSms, runOnCall } from './on-call.ts';

const seedsFrom = (first: number, length: number) => Array.from({ length }, (_, i) => first + i);

const SEEDS = thorough(
  [
    ...seedsFrom(1, 40),
    ...seedsFrom(51, 3),
    ...seedsFrom(91, 4),
    ...seedsFrom(101, 12),
    ...seedsFrom(151, 6),
    ...seedsFrom(201, 8),
    ...seedsFrom(251, 4),
    ...seedsFrom(301, 4),
    ...seedsFrom(403, 5),
  ],
  [2, 93, 152, 204, 252, 301, 404],
);

/** The length of the phase with faults in the short form, by seed. Other seeds need the full length for their coverage. */
const SHORT_FAULTY_MS: Readonly<Record<number, number>> = {
  2: 40_000,
  93: 20_000,
  152: 20_000,
  301: 20_000,
};

/** Not every run reaches these rows of the coverage table. They are listed under a seed that must reach them. */
const RARE: Readonly<Record<number, readonly string[]>> = {
  1: ['paged person told who took the alert', 'delivered: acknowledged'],
  2: [
    'answer taken',
    'escalation moved',
    'page opened',
    'step taken for a person on call',
    'step requested',
    'step requested in a dip',
    'acknowledgement withdrawn in a dip',
  ],
  93: ['audited: redeemInvitation'],
  152: ['changed shifts told'],
  204: [
    'alert escalated after its hold',
    'alert held',
    'alert taken over',
    'delivered: covered by acknowledgement',
    'delivered: taken over',
    'held alert acknowledged by hand',
    'held alert released: expired',
  ],
  208: ['held alert released: hold ended'],
  252: [
    'acknowledgement timed out',
    'alert held',
    'start of a shift told to a person',
    'start of a shift told to a receiver',
  ],
  301: ['alert held', 'delivered: digest'],
  404: ['bundle accepted', 'bundle delivered', 'test page expired'],
};

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

test.for(SEEDS)('seed %i', { timeout: 600_000 }, async (seed) => {
  const { coverage, problem } = await runOnCall(seed, thorough(undefined, SHORT_FAULTY_MS[seed]));
  const counts = new Map(coverage.entries());

  expect(problem).toBeNull();
  expect(counts.get('tick with an open alert')).toBeGreaterThan(5);
  expect(counts.get('delivered: hand-over')).toBeGreaterThan(0);
  expect(counts.get('step taken')).toBeGreaterThan(5);
  expect(counts.get('delivered: escalation step')).toBeGreaterThan(5);
  expect((RARE[seed] ?? []).filter((each) => !counts.has(each))).toEqual([]);
  expect(counts.has('alert held') && !hasHolds(seed)).toBe(false);
  expect(counts.has('attempt of low urgency')).toBe(hasLowUrgency(seed));
  expect(counts.has('unconfirmed: escalation step')).toBe(hasSms(seed));
  expect(counts.has('delivered: shift')).toBe(hasNotices(seed));
  // Without `send_acknowledged`, only a person who was paged hears of an acknowledgement. That person may also hear
  // only of a reassignment, so such a run need not deliver an acknowledgement.
  const isAckDelivered = counts.has('delivered: acknowledged');
  const isPagedPersonTold = isAckDelivered && counts.has('paged person told who took the alert');
  expect(isAckDelivered).toBe(hasNotices(seed) || hasBundles(seed) || isPagedPersonTold);
  expect(counts.has('bundle accepted')).toBe(hasBundles(seed));
});
