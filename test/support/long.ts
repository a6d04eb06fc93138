/** For a slow test among quick ones, whose subject a quicker test also covers. */

import { describe, it } from 'vitest';
import { thorough } from './thorough.ts';

/** Like `it`, but only `npm run test:long` has the test. */
export const longIt = thorough<unknown>(it, () => undefined) as typeof it;

/** The same for a whole suite. Vitest fails a suite without tests, so `longIt` cannot be its only content. */
export const longDescribe = thorough<unknown>(describe, () => undefined) as typeof describe;
