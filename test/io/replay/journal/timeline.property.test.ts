/** On random histories, `tocsin replay` prints the same timeline from the journal as from a fold of the log. */

import * as fc from 'fast-check';
import { test } from 'vitest';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import * as outside from '../../../support/scenario-histories.ts';
import { SEED } from '../../../support/seed.ts';
import { thorough } from '../../../support/thorough.ts';
import { foldWithoutFreezing } from '../../../system/blackbox/in-process.ts';
import { companyHistory } from '../redaction/histories.ts';
import { expectSameTimelines } from './same-timeline.ts';

const SEEDS = Array.from({ length: thorough(20, 1) }, (_, i) => SEED + i);
const questions = thorough(12, 5);

test.for(SEEDS)('the history %i of a company, with every kind of command', (seed) => {
  foldWithoutFreezing();
  const { log } = companyHistory(seed, REDUCERS_MAX);
  return expectSameTimelines(log, { title: 'company', seed, questions });
});

test.for(SEEDS)('the history %i with crashes and races', async (seed) => {
  foldWithoutFreezing();
  const { calm, ends, people, races, rules, trouble } = outside;
  const histories = outside.histories(calm, calm, people, ends, rules, trouble, races(calm));
  const [actions] = await fc.sample(histories, { seed, numRuns: 1 });
  const { log } = outside.play(actions!, REDUCERS_MAX);
  return expectSameTimelines(log, { title: 'crashes', seed, questions });
});
