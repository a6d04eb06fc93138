/** The labels that a person types into the Routing view. */

import { expect, it } from 'vitest';
import { parseLabels } from '../../../src/io/web/views/routing/typed-labels.ts';

it.for<[string, Record<string, string>]>([
  ['', {}],
  ['a=1 b=2', { a: '1', b: '2' }],
  ['a = 1, b=x=y,', { a: '1', b: 'x=y' }],
  [String.raw`{a="x, \"y\"", b=""}`, { a: 'x, "y"', b: '' }],
])('reads %s', ([text, labels]) => {
  expect(parseLabels(text)).toEqual({ ok: true, pairs: Object.entries(labels) });
});

it.for(['critical', 'a=', 'a= b=c', 'a=~x', 'a!=x', 'a="x', "a='x'", 'a=1 a=2'])(
  'refuses %s',
  (text) => {
    expect(parseLabels(text)).toMatchObject({ ok: false });
  },
);
