/** How the web interface rearranges rotations, and joins the shared shifts of a person. */

import { expect, test } from 'vitest';
import { namesText } from '../../../../src/io/web/core/names.ts';
import {
  keptItems,
  movedUp,
} from '../../../../src/io/web/views/definitions/forms/rotation-order.ts';
import { periodsOnCall } from '../../../../src/io/web/views/on-call/periods.ts';

/** In `a +b c`, the rotation b is on call together with the rotation a. */
const rotations = (text: string) =>
  text.split(' ').map((word) => ({ id: word.at(-1), ...(word[0] === '+' && { together: true }) }));

test.each([
  ['a +b +c', 0, 'b +c'],
  ['a +b +c', 1, 'a +c'],
  ['a b +c', 1, 'a c'],
  ['a +b c', 1, 'a c'],
])('removing from "%s" the rotation at %i leaves "%s"', (before, removed, after) => {
  expect(keptItems(rotations(before), (i) => i !== removed)).toEqual(rotations(after));
});

test.each([
  ['a b c', 2, 'a c b', 1],
  ['a +b', 1, 'b +a', 0],
  ['a b +c', 2, 'a c +b', 1],
  ['a +b +c', 2, 'a +c +b', 1],
  ['a +b c', 2, 'c a +b', 0],
  ['a b +c d +e f', 3, 'a d +e b +c f', 1],
])('moving in "%s" the rotation at %i up gives "%s"', (before, moved, after, position) => {
  expect(movedUp(rotations(before), moved)).toEqual([rotations(after), position]);
});

test('turns move and stay as they are, also empty turns', () => {
  expect(movedUp(['mia', ['raj', 'noa'], []], 2)).toEqual([['mia', [], ['raj', 'noa']], 1]);
  expect(keptItems(['mia', [], 'raj'], (i) => i > 0)).toEqual([[], 'raj']);
});

const period = (from: number, to: number, ...people: string[]) => ({
  people,
  startsAt: `2027-01-0${from}T00:00:00.000Z`,
  endsAt: `2027-01-0${to}T00:00:00.000Z`,
});
const SHIFTS = [
  period(1, 2, 'mia', 'raj'),
  period(2, 3, 'mia', 'noa'),
  period(3, 4, 'mia'),
  period(4, 5, 'raj'),
  period(5, 6, 'mia'),
];

test('the shift of a person goes on while their colleagues change', () => {
  expect(periodsOnCall(SHIFTS, 'mia')).toEqual([period(1, 4, 'mia'), period(5, 6, 'mia')]);
});

test.each([
  ['', 'nobody'],
  ['abc', 'a, b and c'],
  ['abcdefghijk', 'a, b, c, d, e, f, g, h and 3 more'],
])('the people "%s" are listed as "%s"', (letters, text) => {
  expect(namesText(letters.split(''))).toBe(text);
});
