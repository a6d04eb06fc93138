/**
 * Generated lives of four teams lose no page, and whoever was paged hears who took the alert. `oracle.ts` and `notices.ts`
 * have the laws and their deadlines. A failure tells the story of its life, and `TOCSIN_TEST_SEED=N` begins with the life of
 * the seed N.
 */

import { expect, test } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { lifeOf } from './generate.ts';
import { noticeFailures } from './notices.ts';
import { Oracle } from './oracle.ts';
import { play } from './play.ts';
import { Situations } from './situations.ts';
import { failuresText } from './story.ts';

const LIVES = thorough(20, 1);

/** If a situation has not occurred yet, at most this many further lives are played. */
const FURTHER_LIVES_MAX = 12;

test('each urgent problem that nobody has answered reaches a person on call, and then a second person', async () => {
  const situations = new Situations();
  for (let played = 0; played < LIVES + FURTHER_LIVES_MAX; played++) {
    if (played >= LIVES && situations.unreached.length === 0) break;
    const life = lifeOf(SEED + played);

    const ledger = await play(life, REDUCERS_MAX);

    const oracle = new Oracle(life, ledger);
    const failures = [...oracle.failures(), ...noticeFailures(life, ledger, oracle)];
    if (failures.length > 0) expect.fail(failuresText(life, ledger, failures));
    situations.add(life, ledger, oracle);
  }
  expect(situations.unreached).toEqual([]);
});
