/** An index of many patterns finds what each pattern finds alone. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { GlobIndex } from '../../../src/projections/fold/state/match/glob-index.ts';
import {
  globMatches,
  parseGlob,
  type Glob,
} from '../../../src/projections/fold/state/match/glob.ts';
import { thorough } from '../../support/thorough.ts';

function globOf(text: string): Glob {
  const parsed = parseGlob(text);
  if (!parsed.ok) throw new Error(`${text}: ${parsed.message}`);
  return parsed.glob;
}

/** The expected result: each pattern is matched by itself. */
function oneByOne(globs: readonly Glob[], series: string): readonly number[] {
  return globs.flatMap((glob, place) => (globMatches(glob, series) ? [place] : []));
}

const piece = fc.constantFrom(
  'a',
  'b',
  'aa',
  '.',
  '.',
  '*',
  '**',
  '?',
  '[ab]',
  '[!a]',
  '{a,b*}',
  '{,b}',
  '{a,a*,a}',
);
const path = fc.array(piece, { minLength: 1, maxLength: 6 }).map((pieces) => pieces.join(''));
const tag = fc.constantFrom(
  ';x=a',
  ';x=*',
  ';x={a,*b}',
  ';y=a.b',
  ';y=?.*',
  ';y=[ab]*',
  ';x=a*;x=*b',
  ';z=a',
  ';=a',
);
const tags = fc.array(tag, { maxLength: 3 }).map((all) => all.join(''));
const pattern = fc
  .tuple(path, fc.oneof(fc.constant(''), tags))
  .map((parts) => parts.join(''))
  .filter((text) => parseGlob(text).ok);

const letters = fc.array(fc.constantFrom('a', 'b', 'c', '.'), { maxLength: 6 });
const namePath = letters.map((all) => all.join(''));
/** Also names from monitors whose tags are invalid: without a value, or repeated. */
const nameTag = fc.constantFrom(
  'x=a',
  'x=ab',
  'x=cb',
  'y=a.b',
  'y=ab',
  'z=a',
  'x',
  '',
  'x=',
  '=a',
  'xa',
);
const nameTags = fc.array(nameTag, { maxLength: 4 }).map((all) => all.map((each) => `;${each}`));
const name = fc.tuple(namePath, nameTags).map(([text, all]) => text + all.join(''));

it('an index of patterns gives what each pattern gives alone, in their order', async () => {
  await fc.assert(
    fc.property(
      fc.array(pattern, { maxLength: 12 }),
      fc.array(name, { minLength: 1, maxLength: 12 }),
      (texts, names) => {
        const globs = texts.map(globOf);
        const index = new GlobIndex(globs);
        for (const each of names) expect(index.matching(each)).toEqual(oneByOne(globs, each));
      },
    ),
    { numRuns: thorough(3_000, 600) },
  );
});

it('also for patterns that are too large for the index', () => {
  const long = 'x'.repeat(400);
  const deep = 'a.'.repeat(70);
  const braces = '{a,b,c,d}'.repeat(5);
  const texts = [`a${braces}`, `*${long}`, `${deep}*`, `a;x=b${braces}`, 'a*', `${braces}.b`];
  const globs = texts.map(globOf);
  const index = new GlobIndex(globs);
  const expected = {
    aabcda: [0, 4],
    aabcde: [4],
    [`b${long}`]: [1],
    [`b${long}y`]: [],
    [`${deep}b`]: [2],
    [`b.${deep}`]: [],
    'a;x=bddddd': [3],
    'a;x=bdddd': [],
    'ddddd.b': [5],
    'dddde.b': [],
  };
  for (const [series, positions] of Object.entries(expected)) {
    expect([index.matching(series), oneByOne(globs, series)]).toEqual([positions, positions]);
  }
});

it('also where many patterns share alternatives', async () => {
  const alternative = fc.constantFrom('a', 'a', 'b', 'ab', 'a*', '*b', '*', '?', '');
  const part = fc
    .array(alternative, { minLength: 1, maxLength: 4 })
    .map((all) => `{${all.join()}}`);
  const text = fc.constantFrom('a', 'b', 'ab', 'c');
  const many = (of: fc.Arbitrary<string>) =>
    fc.array(
      fc
        .tuple(of, of, of, fc.nat(2))
        .map(
          ([a, b, c, form]) =>
            [`${a}.${b}.${c}`, `${a};x=${b};y=${c}`, `a;x=${b};x=${c}`][form] as string,
        ),
      { minLength: 20 },
    );
  await fc.assert(
    fc.property(many(part), many(text), (texts, names) => {
      const globs = texts.map(globOf);
      const index = new GlobIndex(globs);
      expect(names.map((each) => index.matching(each))).toEqual(
        names.map((each) => oneByOne(globs, each)),
      );
    }),
    { numRuns: thorough(40, 15) },
  );
});

it.each([
  (i: number) => `{dc1,a${i}}.{web*,b${i}}.m${i}`,
  (i: number) => `cpu;dc={dc1,a${i}};host=*-x${i}`,
])('patterns that share an alternative are not followed one by one: %#', (patternOf) => {
  expect(costOf(500, patternOf, ['dc1.web.m77', 'cpu;dc=dc1;host=a-x77'])).toBeLessThan(100);
});

describe('ten thousand patterns', () => {
  it.each([
    ['that differ in a part without wildcards', (i: number) => `servers.*.disk.d${i}.used`],
    ['that differ in front of a wildcard', (i: number) => `servers.web-${i}-*.cpu`],
    ['that differ behind a wildcard', (i: number) => `servers.*-${i}.cpu`],
    ['that differ between wildcards', (i: number) => `servers.*-${i}-*.cpu`],
    ['that differ in their alternatives', (i: number) => `servers.{web,db}.{cpu,m${i}}`],
    ['that differ in a tag', (i: number) => `cpu;dc=eu*;host=h${i}`],
  ])('%s cost about as much for each name as ten of them', (_, patternOf) => {
    const names = [
      'servers.web-77-x.cpu',
      'servers.db.m99',
      'servers.a.disk.d5.used',
      'servers.a-5-b.cpu',
      'servers.a-5.cpu',
      'cpu;dc=eu-1;host=h99',
      'something.else',
      'servers.web.cpu',
    ];
    const few = costOf(10, patternOf, names);
    const many = costOf(10_000, patternOf, names);
    expect(many).toBeLessThan(few + 500);
  });
});

/** Nodes that the index visits for these names, counted at the maps and lists that it reads. */
function costOf(
  patterns: number,
  patternOf: (i: number) => string,
  names: readonly string[],
): number {
  const globs = Array.from({ length: patterns }, (_, i) => globOf(patternOf(i)));
  const index = new GlobIndex(globs);
  const looks = vi.spyOn(Map.prototype, 'get');
  for (const name of names) index.matching(name);
  const count = looks.mock.calls.length;
  looks.mockRestore();
  return count;
}
