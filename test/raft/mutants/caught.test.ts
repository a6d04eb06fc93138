/**
 * Runs mutants of the core: a fixed sample in `npm run test:all`, and all of them in `npm run test:long`.
 * `node scripts/mutants.mjs` requests a table of all that catches each mutant, by `MUTANTS_TABLE=file`.
 */

import { appendFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { sampled, thorough } from '../../support/thorough.ts';
import { tryMutant } from './lab.ts';
import type { MutantResult } from './lab.ts';
import { MUTANTS } from './mutants.ts';

const table = process.env['MUTANTS_TABLE'];
const SEEDS_MAX = 200;

describe('the tests catch a mutant of the core', () => {
  for (const mutant of sampled(MUTANTS, 6)) {
    test(mutant.name, { timeout: 300_000 }, () => {
      const seeds = mutant.survivesChaos === true ? thorough(SEEDS_MAX, 0) : SEEDS_MAX;
      const result = tryMutant(mutant, seeds, table === undefined ? 'first' : 'all');
      if (table !== undefined) appendFileSync(table, `${row(mutant.name, result)}\n`);
      expect(result.caught, `no test noticed that ${mutant.name} (${mutant.file})`).toBe(true);
    });
  }
});

test('the unchanged core fails no test', { timeout: 300_000 }, () => {
  const result = tryMutant(null, thorough(20, 5), 'all');
  expect(result).toEqual({ caught: false, chaos: null, scenarios: [], tests: [] });
});

function row(name: string, { chaos, scenarios, tests }: MutantResult): string {
  const [scenario = '–', ...more] = scenarios.map((file) => file.replace('.txt', ''));
  const inScenarios = more.length === 0 ? scenario : `${scenario} and ${more.length} more`;
  const inChaos = chaos === null ? '–' : `seed ${chaos.seed}: ${chaos.reason.slice(0, 60)}`;
  return [name, inChaos, inScenarios, tests[0] ?? ''].join('\t');
}
