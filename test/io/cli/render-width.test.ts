/** Tables, cuts and wraps count the columns of a terminal, not the characters of a text. */

import * as fc from 'fast-check';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { fitLine, wrapLine } from '../../../src/io/cli/shared/render-cells.ts';
import { tableLines } from '../../../src/io/cli/shared/render-table.ts';
import { truncateToWidth, widthOf } from '../../../src/io/cli/shared/render-width.ts';

const CLUSTERS = [
  'a',
  ' ',
  '×',
  '日',
  'ｱ',
  '한',
  '\u1112\u1161\u11ab',
  'e\u0301',
  '🔥',
  '⚠️',
  '1️⃣',
  '👍🏽',
  '🇩🇪',
  '👩‍👩‍👧',
];

test('a text is as wide as string-width says, and a cut divides no cluster', async () => {
  const clusters = fc.array(fc.constantFrom(...CLUSTERS), { maxLength: 40 });
  await fc.assert(
    fc.property(clusters, (parts) => {
      const text = parts.join('');
      expect(widthOf(text)).toBe(stringWidth(text));
      const beginnings = parts.map((_, i) => `${parts.slice(0, i).join('')}…`);
      expect([text, ...beginnings]).toContain(truncateToWidth(text, 20));
      expect(stringWidth(fitLine(text, 21))).toBeLessThanOrEqual(21);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('the columns of a table begin at the same place in each row', () => {
  const columns = [
    { title: 'NAME', text: (name: string) => name },
    { title: '|', text: () => '|' },
  ];
  const lines = tableLines(columns, ['ディスク満杯', '🔥 hot', 'cafe\u0301', 'plain']);
  expect(lines.map((line) => stringWidth(line))).toEqual([15, 15, 15, 15, 15]);
});

test('wide text is wrapped by its width, also where it has no spaces', () => {
  expect([...wrapLine('磁盘 已满 磁盘 已满 磁盘 已满', 20)]).toEqual([
    '磁盘 已满 磁盘 已满',
    '      磁盘 已满',
  ]);
  expect([...wrapLine('満'.repeat(20), 20)]).toEqual([
    '満'.repeat(10),
    `      ${'満'.repeat(7)}`,
    `      ${'満'.repeat(3)}`,
  ]);
});
