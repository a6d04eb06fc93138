/** Acknowledgements, holds, escalations, a fallback and a digest in clusters under random faults. */

import { afterAll, beforeAll, expect } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import type { Coverage } from '../../support/simulator/coverage.ts';
import { thorough } from '../../support/thorough.ts';
import { hasBundles, hasHolds, hasLowUrgency, hasNotices, hasSms, runOnCall } from './on-call.ts';
import { countOf, seedsFrom, testSeeds } from './seeds.ts';

/** The runs of one configuration. A seed chooses its configuration; see `configOf` in `on-call.ts`. */
interface Variant {
  readonly name: string;
  /** The first and the last seed that choose this configuration. */
  readonly range: readonly [first: number, last: number];
  /** The seeds of the long form. */
  readonly long: readonly number[];
  /** The seeds of the short form. */
  readonly short: readonly number[];
  /** The length of the phase with faults for the seeds in `short`, if it is not the full length. */
  readonly shortFaultyMs?: number;
  /** What the runs must reach together, beside `USUAL`. */
  readonly conditions: readonly string[];
}

const USUAL = [
  'tick with an open alert',
  'delivered: hand-over',
  'step taken',
  'delivered: escalation step',
];
const NOTICES = ['delivered: shift', 'delivered: acknowledged'];

const VARIANTS: readonly Variant[] = [
  {
    name: 'webhooks and SMS',
    range: [1, 50],
    long: seedsFrom(1, 40),
    short: [2],
    shortFaultyMs: 40_000,
    conditions: [
      'answer taken',
      'escalation moved',
      'page opened',
      'step taken for a person on call',
      'step requested',
      'step requested in a dip',
      'acknowledgement withdrawn in a dip',
      'unconfirmed: escalation step',
      ...thorough(['paged person told who took the alert', 'delivered: acknowledged'], []),
    ],
  },
  { name: 'a subscription', range: [51, 90], long: seedsFrom(51, 3), short: [], conditions: [] },
  {
    name: 'accounts',
    range: [91, 100],
    long: seedsFrom(91, 4),
    short: [93],
    shortFaultyMs: 20_000,
    conditions: ['audited: redeemInvitation'],
  },
  { name: 'notices', range: [101, 150], long: seedsFrom(101, 12), short: [], conditions: NOTICES },
  {
    name: 'a chain of rotations',
    range: [151, 200],
    long: seedsFrom(151, 6),
    short: [152],
    shortFaultyMs: 20_000,
    conditions: [...NOTICES, 'changed shifts told'],
  },
  {
    name: 'ack_hold',
    range: [201, 250],
    long: seedsFrom(201, 8),
    short: [204],
    conditions: [
      ...NOTICES,
      'alert escalated after its hold',
      'alert held',
      'alert taken over',
      'delivered: covered by acknowledgement',
      'delivered: taken over',
      'held alert acknowledged by hand',
      'held alert released: expired',
      ...thorough(['held alert released: hold ended'], []),
    ],
  },
  {
    name: 'ack_timeout and announced shifts',
    range: [251, 300],
    long: seedsFrom(251, 4),
    short: [252],
    conditions: [
      ...NOTICES,
      'acknowledgement timed out',
      'alert held',
      'start of a shift told to a person',
      'start of a shift told to a receiver',
    ],
  },
  {
    name: 'low urgency',
    range: [301, 400],
    long: seedsFrom(301, 4),
    short: [301],
    shortFaultyMs: 20_000,
    conditions: [...NOTICES, 'attempt of low urgency', 'alert held', 'delivered: digest'],
  },
  {
    name: 'bundles',
    range: [401, 450],
    long: seedsFrom(403, 5),
    short: [404],
    conditions: [
      'bundle accepted',
      'bundle delivered',
      'delivered: acknowledged',
      'test page expired',
      'unconfirmed: escalation step',
    ],
  },
];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

for (const { conditions, long, name, range, short, shortFaultyMs } of VARIANTS) {
  const seeds = thorough(long, short);
  if (seeds.length === 0) continue;
  const [first, last] = range;
  const furtherSeeds = seedsFrom(first, last - first + 1);
  const plan = { seeds, furtherSeeds, conditions: [...USUAL, ...conditions] };

  testSeeds(`a run with ${name} keeps the laws`, plan, async (seed) => {
    const isShortened = thorough(false, short.includes(seed));
    const { coverage, problem } = await runOnCall(seed, isShortened ? shortFaultyMs : undefined);

    expect(problem).toBeNull();
    expect(unconfigured(seed, coverage)).toEqual([]);
    return coverage;
  });
}

/** Returns the conditions that a run has reached although its configuration rules them out. */
function unconfigured(seed: number, coverage: Coverage): readonly string[] {
  const isReached = (condition: string): boolean => countOf(coverage, condition) > 0;
  const isPossible = {
    'alert held': hasHolds(seed),
    'attempt of low urgency': hasLowUrgency(seed),
    'unconfirmed: escalation step': hasSms(seed),
    'delivered: shift': hasNotices(seed),
    // Without `send_acknowledged`, only a person who was paged hears of an acknowledgement.
    'delivered: acknowledged':
      hasNotices(seed) || hasBundles(seed) || isReached('paged person told who took the alert'),
    'bundle accepted': hasBundles(seed),
  };
  return Object.entries(isPossible).flatMap(([condition, canBeReached]) =>
    isReached(condition) && !canBeReached ? [condition] : [],
  );
}
