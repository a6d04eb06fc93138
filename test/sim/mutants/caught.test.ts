/**
 * Runs mutants of the node: a fixed sample in `npm run test:all`, and all of them in `npm run test:long`.
 * `node scripts/mutants.mjs` requests a table of the seed that catches each mutant, by `MUTANTS_TABLE=file`.
 */

import { appendFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { MUTANTS } from './mutants.ts';
import { Lab } from './lab.ts';

const table = process.env['MUTANTS_TABLE'];
const SEEDS_MAX = 200;
const TRIAL_MS_MAX = 900_000;

const lab = new Lab();

afterAll(() => lab.close());

describe('the simulator catches a mutant of the node', () => {
  for (const mutant of thorough(
    MUTANTS,
    MUTANTS.filter(({ isInSample }) => isInSample === true),
  )) {
    test(mutant.name, { timeout: TRIAL_MS_MAX }, async () => {
      const found = await lab.tryMutant(mutant, SEEDS_MAX);
      if (table !== undefined) {
        const seen = found === null ? '–' : `seed ${found.seed}: ${found.reason.slice(0, 60)}`;
        appendFileSync(table, `node: ${mutant.name}\t${seen}\t\t\n`);
      }
      expect(found, `no run within ${SEEDS_MAX} seeds noticed that ${mutant.name}`).not.toBeNull();
    });
  }
});
