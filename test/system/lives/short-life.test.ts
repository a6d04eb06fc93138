/** One short life, with an absence, a hold, a storm and a team without a night shift. `lives.test.ts` has whole lives. */

import { expect, test } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { SEED } from '../../support/seed.ts';
import { fourEpisodes, lifeOf } from './generate.ts';
import { Oracle } from './oracle.ts';
import { play } from './play.ts';
import { failuresText } from './story.ts';

test('a short life of three teams loses no page', async () => {
  const life = lifeOf(SEED, fourEpisodes);

  const ledger = await play(life, REDUCERS_MAX);

  const failures = new Oracle(life, ledger).failures();
  if (failures.length > 0) expect.fail(failuresText(life, ledger, failures));
  expect(ledger.messages.filter(({ isPage }) => isPage)).not.toEqual([]);
});
