/** The difference of two configurations, as the web interface shows it. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { diffLines } from '../../../src/io/web/core/diff.ts';

const text = fc
  .array(fc.constantFrom('a', 'b', 'c', ''), { maxLength: 12 })
  .map((lines) => lines.join('\n'));

function isPartOf(part: readonly string[], whole: readonly string[]): boolean {
  let at = 0;
  for (const line of whole) if (at < part.length && part[at] === line) at++;
  return at === part.length;
}

it('shows lines of both texts in their order, and each line that differs', async () => {
  await fc.assert(
    fc.property(text, text, (before, after) => {
      const lines = diffLines(before, after);
      const of = (...kinds: readonly string[]) =>
        lines.filter(({ kind }) => kinds.includes(kind)).map((line) => line.text);
      expect(isPartOf(of('same', 'removed'), before.split('\n'))).toBe(true);
      expect(isPartOf(of('same', 'added'), after.split('\n'))).toBe(true);
      const growth = after.split('\n').length - before.split('\n').length;
      expect(of('added').length - of('removed').length).toBe(growth);
      expect(lines.length === 0).toBe(before === after);
    }),
  );
});

it('leaves out lines that are far from a change', () => {
  const lines = Array.from({ length: 40 }, (_, line) => `line ${line}`);
  const changed = lines.with(20, 'other');
  expect(diffLines(lines.join('\n'), changed.join('\n'))).toHaveLength(3 + 2 + 3);
});

it('shows the changed part as replaced if thousands of lines differ', () => {
  const textOf = (word: string) =>
    ['same', ...Array.from({ length: 1_100 }, (_, line) => `${word} ${line}`)].join('\n');
  expect(diffLines(textOf('old'), textOf('new')).map(({ kind }) => kind)).toEqual([
    'same',
    ...Array(1_100).fill('removed'),
    ...Array(1_100).fill('added'),
  ]);
});
