/**
 * Whole clusters of the production node run under faults of every kind, and keep their promises. Some
 * runs are always the same; others follow from the seed of the tests, and print their first seed.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { SEED } from '../../support/seed.ts';
import { NEWEST_BUILD, OLD_BUILD, PREVIOUS_BUILD } from '../../support/simulator/builds.ts';
import { Coverage } from '../../support/simulator/coverage.ts';
import { FIRST_ACTIONS } from '../../support/simulator/schedule.ts';
import { thorough } from '../../support/thorough.ts';
import { campaign } from './main.ts';
import { runCluster } from './runs.ts';
import { RUN_MS_MAX, testSeeds } from './seeds.ts';
import { reportOn } from './shortest.ts';

/** Any seeds would do. These seeds reach rare rows of the coverage table, which saves further runs. */
const FIXED = [20, 81, 96, 510, ...thorough([5, 7, 8, 26, 30, 37, 44, 46, 48, 93, 97, 102], [])];
/**
 * Runs that once failed, each for a reason of its own. They use the kinds of faults that there were then,
 * because others make a different schedule of the same seed.
 */
const ONCE_BROKEN = [
  { seed: 7, founder: PREVIOUS_BUILD },
  { seed: 33, founder: PREVIOUS_BUILD },
  { seed: 45, founder: OLD_BUILD },
  { seed: 118, founder: PREVIOUS_BUILD },
  { seed: 172, founder: PREVIOUS_BUILD },
  { seed: 285, founder: PREVIOUS_BUILD },
  { seed: 1102, founder: OLD_BUILD },
  { seed: 1472, founder: OLD_BUILD },
  { seed: 454_054_591, founder: OLD_BUILD },
];
/** The same faults under the rules of today. */
const WITH_NEWEST_BUILD = ONCE_BROKEN.map(({ seed }) => ({ seed, founder: NEWEST_BUILD }));
const NEW_SEEDS = thorough(6, 1);
const FAULTY_MS = 60_000;

const coverage = new Coverage();

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

describe('a cluster under random faults', () => {
  test.for([...ONCE_BROKEN, ...thorough(WITH_NEWEST_BUILD, [])])(
    'does not fail again: %j',
    { timeout: RUN_MS_MAX },
    async (once) => {
      const run = await runCluster({ ...once, faultyMs: FAULTY_MS, kinds: FIRST_ACTIONS });
      coverage.add(run.coverage);
      await expectClean(run);
    },
  );

  testSeeds(
    'keeps its promises and recovers',
    { seeds: FIXED, conditions: coverage.missing(), total: coverage },
    async (seed) => {
      const run = await runCluster({
        seed,
        faultyMs: FAULTY_MS,
        clientPauseMsMax: thorough(3_000, 12_000),
      });
      await expectClean(run);
      return run.coverage;
    },
  );

  test('does so with new seeds', { timeout: RUN_MS_MAX }, async () => {
    const first = 1_000 + Math.abs(SEED) * NEW_SEEDS;
    console.log(`new seeds: npm run sim -- --seed ${first} --seeds ${NEW_SEEDS}`);
    const lines: string[] = [];
    const { broken } = await campaign({
      firstSeed: first,
      seeds: NEW_SEEDS,
      faultyMs: FAULTY_MS,
      print: (line) => lines.push(line),
    });
    if (broken.length > 0) expect.fail(lines.join('\n'));
  });
});

describe('a seed', () => {
  test('gives one run, to the last frame, frozen or not', { timeout: RUN_MS_MAX }, async () => {
    const faultyMs = thorough(FAULTY_MS, FAULTY_MS / 10);
    const one = await runCluster({ seed: 47, faultyMs });
    const again = await runCluster({ seed: 47, faultyMs });
    expect(again.traceHash).toBe(one.traceHash);
    freezeStates(true);
    const frozen = await runCluster({ seed: 47, faultyMs });
    freezeStates(false);
    expect(frozen.traceHash).toBe(one.traceHash);
    const other = await runCluster({ seed: 48, faultyMs });
    expect(other.traceHash).not.toBe(one.traceHash);
  });
});

async function expectClean(run: Awaited<ReturnType<typeof runCluster>>): Promise<void> {
  if (run.problem === null) return;
  expect.fail((await reportOn(run, run.problem, FAULTY_MS)).join('\n'));
}
