/**
 * The incidents of `field-episodes.ts` lose no page. A failure tells the story of its life, and `TOCSIN_TEST_SEED=N` begins
 * with the life of the seed N.
 */

import { expect, test } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { FIELD_LIVES } from './field-episodes.ts';
import { lifeOf } from './generate.ts';
import { noticeFailures } from './notices.ts';
import { Oracle } from './oracle.ts';
import { play } from './play.ts';
import { failuresText } from './story.ts';

const SEEDS = thorough(8, 1);

const CASES = FIELD_LIVES.map(
  (episodes) => [episodes.map(({ name }) => name).join(', '), episodes] as const,
);

test.for(CASES)('a life with the episodes %s loses no page', async ([, episodes]) => {
  for (let played = 0; played < SEEDS; played++) {
    const life = lifeOf(SEED + played, () => episodes);

    const ledger = await play(life, REDUCERS_MAX);

    const oracle = new Oracle(life, ledger);
    const failures = [...oracle.failures(), ...noticeFailures(life, ledger, oracle)];
    if (failures.length > 0) expect.fail(failuresText(life, ledger, failures));
    // Without an acknowledgement, the product would have no reason to keep a page back.
    expect(ledger.answers).not.toEqual([]);
  }
});
