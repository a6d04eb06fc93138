/** Every ordinary check has the right pages in every ordinary situation, also if the cluster is finalized meanwhile. */

import { expect, it } from 'vitest';
import { SEED } from '../../support/seed.ts';
import { sampled } from '../../support/thorough.ts';
import { allLives, faultsOf } from './lives.ts';

/** These numbers give the short form a sample with every check, every situation and both intervals. */
const LIVES = sampled(allLives(), 15, 2);

it.each(LIVES)('%s', (_, build) => {
  expect(faultsOf(build(SEED))).toEqual([]);
});

/** Reducer version 9 has false pages for these checks even on a calm day. */
const WRONG_BEFORE = /^(Backlog|ErrorRatio|ErrorsNow|Exceptions|FewHosts|Lag|NoOrders) /;

const CALM_DAYS = allLives().filter(
  ([name]) => name.endsWith('a calm day') && !WRONG_BEFORE.test(name),
);

it.each(sampled(CALM_DAYS, 5))(
  '%s, with an upgrade before, at the start of, and during the incident',
  (_, build) => {
    const found = [1_503, 2_473, 3_303].map((upgradeAt) => faultsOf({ ...build(SEED), upgradeAt }));
    expect(found.flat()).toEqual([]);
  },
);
