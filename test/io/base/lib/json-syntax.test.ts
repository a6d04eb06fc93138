import { expect, test } from 'vitest';
import { jsonProblem } from '../../../../src/io/base/lib/text/json-syntax.ts';

test.each([
  ['{"ü": 1\n "b": 2}', 'line 2, column 2'],
  ["{'a': 1}", 'line 1, column 2'],
  ['["🔔\tb"]', 'line 1, column 4'],
  ['{}\n{}', 'line 2, column 1'],
])('the error in %j has a cause and a place', (text, place) => {
  expect(jsonProblem(text)).toMatch(new RegExp(`^is not JSON: \\w.+, at ${place}$`));
});

test.each([
  '[hunter2]',
  '{"key": "hunter2", "b": x, "c": "a long text that is left out"}',
  'hunter2 at position 3',
  '["hunter2",]',
  '{"hunter2": 1,}',
  '["hunter2',
])('the error in %j does not quote the text', (text) => {
  expect(jsonProblem(text)).toMatch(/^is not JSON/);
  expect(jsonProblem(text)).not.toMatch(/ter2|'[hx]'/);
});

test('an error without a place quotes the text around it on one line, if that is allowed', () => {
  expect(jsonProblem('[\n1,\n]', { mayQuote: true })).toContain('[ 1, ]');
});

test('JSON has no error', () => {
  expect(jsonProblem('[null]')).toBeNull();
});
