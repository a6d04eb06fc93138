/** The filters of the web interface: what is written is read again, and a fault has its place. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  filtersText,
  parseFilters,
  selects,
  type Operator,
} from '../../../src/io/web/core/filters.ts';

const OPERATORS: readonly Operator[] = ['=', '!=', '=~', '!~'];

describe('filters', () => {
  it('reads what it writes, whatever names and values are', async () => {
    const filter = fc.record({
      name: fc.string({ minLength: 1, unit: 'grapheme' }),
      operator: fc.constantFrom(...OPERATORS),
      value: fc.string({ unit: 'grapheme' }),
    });
    await fc.assert(
      fc.property(fc.array(filter, { maxLength: 4 }), (filters) => {
        expect(parseFilters(filtersText(filters))).toEqual({ ok: true, filters });
      }),
    );
  });

  it.each([
    ['severity="info" cluster="eu-1"', 'A comma is missing before cluster="eu-1"', 16],
    ['{severity}', 'One of = != =~ !~ is missing at the end of the filter', 9],
    ['a=b, ="c"', 'The name of a label is missing before ="c"', 5],
    ['a="b', 'The quote that ends the value is missing before "b', 2],
  ])('%s', (text, message, at) => {
    expect(parseFilters(text)).toEqual({ ok: false, message, at });
  });

  it('an alert with several receivers is selected by any, and left out by any', () => {
    const receivers = ['pager', 'chat'];
    const select = (operator: Operator, value: string): boolean =>
      selects({ name: '@receiver', operator, value }, receivers);
    expect(OPERATORS.map((operator) => select(operator, 'chat'))).toEqual([
      true,
      false,
      true,
      false,
    ]);
    expect(select('=~', 'ch')).toBe(false);
    expect(select('=~', '(?i)CHAT|mail')).toBe(true);
    expect(select('!~', '(')).toBe(true);
  });
});
