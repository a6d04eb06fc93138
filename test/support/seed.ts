/**
 * The seed of all generated cases; vitest loads this file before each file of tests.
 *
 * `npm test` tries the same cases every time, so that its result depends on the commit alone. `TOCSIN_TEST_SEED=N`
 * tries others, and `npm run test:long` new ones in each run. A property that fails prints its seed.
 */

import { randomInt } from 'node:crypto';
import * as fc from 'fast-check';
import { thorough } from './thorough.ts';

// No test, and no program that a test starts, asks the metadata service of a cloud for credentials.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const given = process.env['TOCSIN_TEST_SEED'];

export const SEED = given === undefined ? thorough(randomInt(1e9), 1) : Number(given);

if (!Number.isSafeInteger(SEED)) throw new Error(`TOCSIN_TEST_SEED=${given} is not a whole number`);
fc.configureGlobal({ seed: SEED });
