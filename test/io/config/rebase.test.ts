/** The edits between two versions of a configuration, applied to a third version. */

import { expect, test } from 'vitest';
import { rebased } from '../../../src/io/config/rebase.ts';

const named = (text: string) => text.split(' ').map((each) => ({ name: each[0], value: each }));
const route = (matchers: string, receiver: string) => ({ matchers, receiver });

test.for([
  ['other keys stay', { a: 1, b: 1 }, { a: 2, b: 1 }, { a: 1, b: 3 }, { a: 2, b: 3 }],
  ['the edit wins', { a: 1 }, { a: 2 }, { a: 3 }, { a: 2 }],
  ['a removed key stays absent', { a: [], b: 1 }, { b: 1 }, { b: 2 }, { b: 2 }],
  [
    'an item is found at another position',
    named('a1 b1'),
    named('a1 b2'),
    named('b1'),
    named('b2'),
  ],
  [
    'an item that did not exist stays absent',
    named('a1 b1'),
    named('a1 b2'),
    named('a3'),
    named('a3'),
  ],
  [
    'a new item follows its predecessor',
    named('a b'),
    named('a n b'),
    named('x a b y'),
    named('x a n b y'),
  ],
  ['a new order applies', named('a b'), named('b a'), named('a1 x b'), named('b a1 x')],
  [
    'an item that is added again replaces the old one',
    named('a'),
    named('a b2'),
    named('a b1'),
    named('a b2'),
  ],
  [
    'a route with other matchers is found behind a route that was removed since',
    [route('a', 'x'), route('b', 'y')],
    [route('a', 'x'), route('typo', 'y')],
    [route('old', 'z'), route('a', 'x'), route('b', 'former')],
    [route('old', 'z'), route('a', 'x'), route('typo', 'former')],
  ],
] as const)('%s', ([, base, edited, onto, expected]) => {
  expect(rebased(base, edited, onto)).toEqual(expected);
});
