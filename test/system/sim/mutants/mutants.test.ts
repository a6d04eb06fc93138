/** The mutants of the node still apply to the sources; caught.test.ts runs them. */

import { expect, test } from 'vitest';
import { mutated } from './lab.ts';
import { MUTANTS } from './mutants.ts';

test('every mutant of the node has a name of its own, and its text occurs exactly once', () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
  for (const mutant of MUTANTS) expect(() => mutated(mutant)).not.toThrow();
});
