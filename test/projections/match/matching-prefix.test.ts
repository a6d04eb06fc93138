/** A value that is refused by its first characters is one that RE2 refuses, too. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { matches } from '../../../src/projections/fold/state/match/matching.ts';
import { compileRegexp, regexpFault } from '../../../src/projections/fold/state/match/regexps.ts';

const VALUES = ['', 'a', 'b', 'A', 'aa', 'ab', 'ba', 'Ab', 'bb', 'aab', 'a\n'];
const unit = fc.constantFrom('a', 'b', '.', '.*', '[ab]', '|', '*', '?', '{0}', '(?i)');

it('matches what the engine alone matches', async () => {
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 4 }), (rest) => {
      const matcher = { name: 'host', op: '=~', value: `a${rest}` } as const;
      fc.pre(regexpFault(matcher.value) === null);
      const engine = compileRegexp(matcher.value);
      expect(VALUES.filter((value) => matches(matcher, value))).toEqual(
        VALUES.filter((value) => engine.testExact(value)),
      );
    }),
    { numRuns: 2_000 },
  );
});
