/** The short cuts for long lists give what sets and sorting give. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { difference, mostFrequent } from '../../../src/io/web/core/lists.ts';

it('finds what was added and removed, in any order of the two lists', async () => {
  const list = fc.uniqueArray(fc.nat(12));
  await fc.assert(
    fc.property(list, list, (before, after) => {
      expect(difference(before, after)).toEqual({
        added: after.filter((item) => !before.includes(item)),
        removed: new Set(before.filter((item) => !after.includes(item))),
      });
    }),
  );
});

it('finds the most frequent of the wanted values', async () => {
  const count = fc.integer({ min: 1, max: 5 });
  const isWanted = (value: string): boolean => value.length % 3 > 0;
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.string(), count)), count, (pairs, countMax) => {
      const counts = new Map(pairs);
      const all = [...counts].filter(([value]) => isWanted(value)).sort((a, b) => b[1] - a[1]);
      expect(mostFrequent(counts, countMax, isWanted)).toEqual(all.slice(0, countMax));
    }),
  );
});
