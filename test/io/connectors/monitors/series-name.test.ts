/** One spelling for a series in the lines of senders, in targets, and in the patterns of checks. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { normalizeDots } from '../../../../src/commands/input/series-path.ts';
import {
  monitorSeriesName,
  normalSeriesName,
} from '../../../../src/io/base/lib/text/series-name.ts';
import { globMatches, parseGlob } from '../../../../src/projections/fold/state/match/glob.ts';

const part = fc.stringMatching(/^[a-c]{1,2}$/);
const dots = fc.stringMatching(/^\.{0,3}$/);
/** A path, and the same with more dots than it needs. */
const path = fc
  .tuple(fc.array(part, { minLength: 1, maxLength: 4 }), dots, dots, dots)
  .map(([parts, before, between, after]) => ({
    plain: parts.join('.'),
    dotted: before + parts.join(`.${between}`) + after,
  }));
const tags = fc.constantFrom('', ';v=1..2', ';v=.x.;w=..');

it('a name has the same spelling however many dots its sender writes', async () => {
  await fc.assert(
    fc.property(path, tags, ({ dotted, plain }, tagged) => {
      expect(normalSeriesName(dotted + tagged)).toBe(plain + tagged);
      expect(monitorSeriesName(dotted + tagged)).toBe(plain + tagged);
    }),
  );
});

it('a pattern with the same dots as a name matches it', async () => {
  await fc.assert(
    fc.property(path, path, tags, ({ dotted, plain }, other, tagged) => {
      const glob = parseGlob(normalizeDots(dotted + tagged));
      if (!glob.ok) throw new Error(glob.message);
      expect(globMatches(glob.glob, normalSeriesName(dotted + tagged) ?? '')).toBe(true);
      const meets = globMatches(glob.glob, normalSeriesName(other.dotted + tagged) ?? '');
      expect(meets).toBe(plain === other.plain);
    }),
  );
});

it('normalising a name twice changes nothing', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', maxLength: 12 }), (text) => {
      const name = monitorSeriesName(text);
      if (name !== null) expect(monitorSeriesName(name)).toBe(name);
    }),
    { numRuns: 1_000 },
  );
});

it('an expression that Graphite returns as a name is unchanged, except for its dots', () => {
  expect(monitorSeriesName('sumSeries(a..b,c;x)')).toBe('sumSeries(a.b,c;x)');
  expect(monitorSeriesName('Load average')).toBe('Load average');
});
