/** Lists of matchers that demand no exact value: few are candidates, and none that matches is left out. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Labels } from '../../../src/commands/labels.ts';
import type { Matcher } from '../../../src/commands/matchers.ts';
import { branchesOf, toCaseless } from '../../../src/projections/fold/state/match/branches.ts';
import {
  IndexPart,
  MatcherIndex,
} from '../../../src/projections/fold/state/match/matcher-index.ts';
import { matchesAll } from '../../../src/projections/fold/state/match/matching.ts';
import { compileRegexp, regexpFault } from '../../../src/projections/fold/state/match/regexps.ts';
import {
  routesOf,
  routingOf,
  type Routing,
} from '../../../src/projections/fold/state/match/routing.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { config, matchers, route } from '../../support/scenario-config.ts';

const LONG = 'abcdefghijklmnopqrs';
const TOKENS =
  String.raw`k k K s ks \. \\ . .* .* .+ | | | * + ? *? {0} {1,2} {,1} {01} ^ $ \b \w [kK] [^s] []k] [^]k] [\]|]
[[:alpha:]] (?i) \Q \x6b ſ 😀 ${LONG}`.split(/\s/);
const joined = (unit: fc.Arbitrary<string>) => fc.string({ unit, maxLength: 4 });
const token = fc.constantFrom(...TOKENS);
const group = fc
  .tuple(fc.constantFrom('(', '(?:', '(?i:'), joined(token), joined(token))
  .map(([open, a, b]) => `${open}${a}|${b})`);
const expression = fc
  .tuple(fc.constantFrom('', '(?i)', '(?s)', '.*'), joined(fc.oneof(token, token, group)))
  .map((all) => all.join(''))
  .filter((text) => regexpFault(text) === null);
const UNITS = ['', 'k', 'K', '\u212A', 's', 'ſ', '.', '\\', ']', '\n', '😀', LONG];
const VALUES = UNITS.flatMap((a) => UNITS.map((b) => a + b));

function routingWith(lists: readonly (readonly Matcher[])[]): Routing {
  const routes = lists.map((list) => ({ ...route({ continue: true }), matchers: list }));
  return routingOf(config({ route: route({ routes }) }));
}

function candidatesOf({ indexes, root }: Routing, labels: Labels): readonly number[] | undefined {
  return indexes
    .get(root)?.(labels)
    .map(({ index }) => index - 1);
}

it('an expression matches what its branches match, and that contains their texts', async () => {
  await fc.assert(
    fc.property(expression, (whole) => {
      const branches = branchesOf(whole);
      if (branches === null) return;
      const found = VALUES.filter((value) =>
        branches.some((branch) => compileRegexp(branch.regexp).testExact(value)),
      );
      expect(found).toEqual(VALUES.filter((value) => compileRegexp(whole).testExact(value)));
      const lacksText = (value: string): boolean =>
        !branches.some(({ texts }) => texts.every((text) => toCaseless(value).includes(text)));
      expect(found.filter(lacksText)).toEqual([]);
    }),
    {
      numRuns: 300,
      examples: [
        ['K.|[kK]s'],
        ['[kK]s|K.'],
        ['K.|(?i:k)s'],
        ['(?i:k)s|K.'],
        ['k|[kK]'],
        ['K|[kK]'],
        ['K|(?i:k)'],
      ],
    },
  );
});

it('the index finds the same silences and routes as testing each of them', async () => {
  const name = fc.constantFrom('a', 'b');
  const matcher: fc.Arbitrary<Matcher> = fc.oneof(
    fc.record({ name, op: fc.constantFrom('=~', '!~'), value: expression }),
    fc.record({ name, op: fc.constantFrom('=', '!='), value: fc.constantFrom('', 'k') }),
  );
  const some = fc.array(matcher, { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(some, fc.array(matcher, { minLength: 16, maxLength: 16 }), (shared, own) => {
      const lists = own.flatMap((one) =>
        shared.flatMap((each, i) => [
          [one, each],
          [one, ...shared.slice(0, i)],
        ]),
      );
      const index = runToCompletion(MatcherIndex.of([new IndexPart(lists.entries())]));
      const routing = routingWith(lists);
      for (const [i, value] of VALUES.slice(1, 30).entries()) {
        const labels = i % 3 === 0 ? ['b', value] : ['a', value, 'b', VALUES[i] as string];
        const plain = lists.flatMap((list, place) => (matchesAll(list, labels) ? [place] : []));
        expect(index.matching(labels)).toEqual(plain);
        expect(routesOf(routing, labels).map((node) => node.index - 1)).toEqual(
          plain.length === 0 ? [-1] : plain,
        );
      }
    }),
    { numRuns: 20 },
  );
});

it.each([
  'instance=~.*-N:.*',
  'instance=~(?i)WEB-N:.*',
  'instance=~[a-z]+-N:[0-9]+',
  'job=node instance=~(db|web)-N:.*',
  'instance=~.*b-N:.*example',
  'lN!=',
  'instance!=N job!=JOB',
  'job!~.*(JOB|xN).*',
])('one of many lists like %s is a candidate', (shape) => {
  const lists = Array.from({ length: 100 }, (_, i) =>
    matchers(
      ...shape
        .replace('N', `${i}`)
        .replace('JOB', i === 7 ? 'db' : 'node')
        .split(' '),
    ),
  );
  const labels = ['instance', 'web-7:80.example', 'job', 'node', 'l7', 'x'];
  expect(candidatesOf(routingWith(lists), labels)).toEqual([7]);
});

it('a label that is too long to search leaves out no list', () => {
  const lists = Array.from({ length: 16 }, (_, i) => matchers(`a=~.*${LONG.slice(0, i + 1)}`));
  expect(candidatesOf(routingWith(lists), ['a', 'x'.repeat(5_000)])).toHaveLength(16);
});
