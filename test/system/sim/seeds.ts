/**
 * Declares the tests of a simulation: one test for each seed, and one test of what all runs reach together.
 *
 * Any change of the node or of the simulator can give a seed a different run. So no test may expect that a certain seed
 * reaches a certain condition. If the listed seeds miss a condition, further seeds run until they have reached it.
 */

import { expect, test } from 'vitest';
import { Coverage } from '../../support/simulator/coverage.ts';

/** A run takes seconds, but the search for the shortest trace of a failed run takes minutes. */
export const RUN_MS_MAX = 600_000;
/** A condition that one run in ten reaches stays unreached after this many runs about once in 38,000 times. */
const FURTHER_SEEDS_MAX = 100;
/** No list of seeds goes this high. */
const FIRST_FURTHER_SEED = 501;

export interface SeedPlan {
  /** The seeds that always run. */
  readonly seeds: readonly number[];
  /** The conditions that the runs must reach together, by their names in the coverage table. */
  readonly conditions: readonly string[];
  /** The seeds that run, in this order, while a condition is missing. */
  readonly furtherSeeds?: readonly number[];
  /** The coverage of earlier tests of the file, if their runs count too. */
  readonly total?: Coverage;
}

export function seedsFrom(first: number, length: number): readonly number[] {
  return Array.from({ length }, (_, i) => first + i);
}

/** `run` runs one seed, asserts what must hold for every seed, and returns the coverage of that run. */
export function testSeeds(
  title: string,
  plan: SeedPlan,
  run: (seed: number) => Promise<Coverage>,
): void {
  const { conditions, seeds, total = new Coverage() } = plan;
  const { furtherSeeds = seedsFrom(FIRST_FURTHER_SEED, FURTHER_SEEDS_MAX) } = plan;
  const missing = (): readonly string[] => conditions.filter((each) => countOf(total, each) === 0);

  test.for(seeds)(`${title}: seed %i`, { timeout: RUN_MS_MAX }, async (seed) => {
    total.add(await run(seed));
  });

  test(`${title}: the runs together reach every condition`, { timeout: RUN_MS_MAX }, async () => {
    for (const seed of furtherSeeds.filter((each) => !seeds.includes(each))) {
      if (missing().length === 0) break;
      // If this run fails, only this line names its seed.
      console.log(`seed ${seed} runs too, because no run has reached: ${missing().join(', ')}`);
      total.add(await run(seed));
    }
    expect(missing()).toEqual([]);
  });
}

/** Returns how often a condition was reached. */
export function countOf(coverage: Coverage, condition: string): number {
  return new Map(coverage.entries()).get(condition) ?? 0;
}
