/** For a slow test among quick ones, whose subject a quicker test also covers. */

import { it } from 'vitest';
import { thorough } from './thorough.ts';

/** Like `it`, but only `npm run test:long` has the test. */
export const longIt = thorough<unknown>(it, () => undefined) as typeof it;
