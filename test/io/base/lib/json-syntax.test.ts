import fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonProblem, parseJson } from '../../../../src/io/base/lib/text/json-syntax.ts';
import { thorough } from '../../../support/thorough.ts';

test.each([
  ['[\n  {"ü": 1},\n]', '2:11 a comma comes before "]"', 'remove the comma'],
  ['{"a": 1\n "b": 2}', '2:2 expected "," or "}", found a quote', 'add the comma'],
  ["{'a': 1}", `1:2 expected a key, found "'"`, 'use double quotes'],
  ['{a: 1}', '1:2 expected a key, found "a"', 'put the key in double quotes'],
  ['{“a”: 1}', '1:2 expected a key, found a smart quote, U+201C', 'type a straight quote'],
  ['{"a":\u00a01}', '1:6 expected a value, found a no-break space, U+00A0', 'type a normal space'],
  [
    '[\u200b]',
    '1:2 expected a value, found a zero-width space, U+200B',
    'remove the zero-width space',
  ],
  [
    '[]\u001a',
    '1:3 expected the end, found a control character, U+001A',
    'remove the control character',
  ],
  ['["a\tb"]', '1:4 a string holds a tab, U+0009', String.raw`write \t`],
  ['["a,\n"b"]', '1:5 the line ends inside a string', 'close the quote'],
  [String.raw`["C:\data"]`, '1:5 a backslash begins no escape', 'for a backslash'],
  ['[True]', '1:2 True is not a value', 'write true'],
  ['[007]', '1:2 this is not a number', 'write a number as'],
  ['[hunter2]', '1:2 text has no quotes', 'double quotes'],
  ['// all\n[]', '1:1 a comment begins here', 'remove the comment'],
  ['{}\n{}', '2:1 expected the end, found "{"', 'one list'],
  ['[{"a": 1}', '1:10 it ends in the middle', 'up to "]"'],
  [' \n', '1:1 it is empty', 'the command that wrote the JSON'],
])('%j has a position, a cause and a fix', (text, cause, fix) => {
  const json = parseJson(text);
  if (json.ok) throw new Error('it was read');
  expect(`${json.line}:${json.column} ${json.message.replace('is not JSON: ', '')}`).toBe(cause);
  expect(json.hint).toContain(fix);
});

test('an error is found exactly when JSON.parse finds one', () => {
  const piece = fc.constantFrom('', ...Array.from('[]{},:"\\ \n0-.eu\u0000é'), 'null');
  fc.assert(
    fc.property(fc.json(), fc.nat(), fc.nat(2), piece, (json, place, cut, added) => {
      const at = place % (json.length + 1);
      const text = (json.slice(0, at) + added + json.slice(at + cut)).toWellFormed();
      const steps = jsonProblem(Buffer.from(text));
      let step = steps.next();
      while (step.done !== true) step = steps.next();
      if (step.value === null) expect(() => JSON.parse(text) as unknown).not.toThrow();
      else expect(() => JSON.parse(text) as unknown).toThrow(SyntaxError);
    }),
    { seed: 1, numRuns: thorough(3_000, 750) },
  );
});
