/** Builds the tables of a report, and the sentence that stands for a table without rows. */

import { countedWithCommas, withCommas } from '#base/lib/text/counted.ts';
import type { Block, Cell } from './blocks.ts';
import type { Report } from './report.ts';

/** The most rows in one table. Further rows are counted, and appear only in the JSON. */
export const ROWS_MAX = 250;

/** Returns the text of an empty list. `claim` is true only if all of the range is known, and had no outage. */
export function nothingBlock({ facts, outages }: Report, claim: string): Block {
  if (facts.problems.length + outages.length === 0) return { kind: 'text', text: claim };
  const doubt =
    facts.problems.length > 0
      ? 'not all of the range is known'
      : `Tocsin had ${countedWithCommas(outages.length, 'outage')}: see "The cluster"`;
  return { kind: 'text', text: `Nothing is recorded, but ${doubt}.`, tone: 'warn' };
}

/**
 * Returns a table. `more` counts the rows that only the JSON has, and `unlisted` counts the rows that the JSON lacks
 * too.
 */
export function table(
  columns: readonly string[],
  rows: readonly (readonly Cell[])[],
  more: number,
  unlisted = 0,
): Block {
  const inJson = unlisted === 0 ? 'all' : `${withCommas(more)} of them`;
  const count = countedWithCommas(more + unlisted, 'more row');
  const text = more + unlisted > 0 ? `${count}: tocsin report -o json has ${inJson}.` : '';
  return { kind: 'table', columns, rows, more: text };
}
